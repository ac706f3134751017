package basics

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func kafkaUnreachableRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class:      diagnose.KafkaUnreachable,
		Needs:      []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{"no bootstrap server answered as Kafka does"},
		Source:     "measured: a dead broker's port refuses within a millisecond, a host that drops packets never answers",
		Provides: []diagnose.FactSpec{
			{Name: "host", Unit: diagnose.UnitText, Meaning: "its host"},
			{Name: "port", Unit: diagnose.UnitText, Meaning: "its port"},
			{Name: "look_at", Unit: diagnose.UnitText, Meaning: "where the trouble is: name, settings, process (it accepts connections), this machine (the address is its own), or network"},
			{Name: "check", Unit: diagnose.UnitText, Meaning: "what to check", Optional: true},
			{Name: "broker", Unit: diagnose.UnitText, Meaning: "a broker whose disk was short of room when it was last read", Optional: true},
			{Name: "dir", Unit: diagnose.UnitText, Meaning: "the log directory on that disk", Optional: true},
		},
	}, Judge: judgeKafkaUnreachable, Settle: doubtMetricsAlone, Signs: []diagnose.SignKind{diagnose.SignUnreachable}}
}

// faultWords say what each way of failing leaves open.
var faultWords = map[diagnose.ConnectionFault]string{
	diagnose.ConnectionRefused: "Nothing is listening on that port.",
	diagnose.ConnectionDropped: "Not even a connection comes about: the host is down, or the network drops my packets.",
	diagnose.ConnectionHung:    "The port accepts connections, so a process is there: Kafka hangs, or a proxy before it can't reach it.",
}

// judgeKafkaUnreachable reports an outage if no broker answers.
// The bot can't tell its own network problem from Kafka's.
func judgeKafkaUnreachable(f *facts.Facts) []diagnose.Outcome {
	all := f.Evidence.Basics.Addresses
	if len(all) == 0 {
		return nil
	}

	// One broker that refuses the login shows that Kafka runs, whatever the others do.
	first := all[max(0, slices.IndexFunc(all, func(a diagnose.Address) bool { return a.Fault == diagnose.ConnectionLoginRefused }))]
	host := first.Address
	port := ""

	if i := strings.LastIndex(first.Address, ":"); i >= 0 {
		host = first.Address[:i]
		port = first.Address[i+1:]
	}

	o := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: SubjectCluster(f), Headline: "I can't reach Kafka at " + first.Address,
		Past:             "I couldn't reach Kafka",
		Summary:          say.Upper(first.Said) + ". " + cmp.Or(faultWords[first.Fault], "Either Kafka is down, or only I can't get through."),
		NextCheckSeconds: diagnose.DefaultNextCheck,
		Facts: []diagnose.Fact{
			diagnose.FactText("host", host), diagnose.FactText("port", port),
			diagnose.FactText("look_at", locateAddressFault(first, host)),
		},
	}

	if first.Open && first.Hint != "" { // something answered, so the settings are the suspect
		o.Summary = say.Upper(first.Said) + "."
	}
	if first.Hint != "" {
		o.Facts = append(o.Facts, diagnose.FactText("check", first.Hint))
	}
	if first.Fault == diagnose.ConnectionHung {
		o.Headline = "Kafka at " + first.Address + " accepts connections, and doesn't answer"
	}

	if len(all) > 1 {
		o.Headline = fmt.Sprintf("I can't reach Kafka: none of %d addresses answers", len(all))
	}

	if first.Fault == diagnose.ConnectionLoginRefused {
		o.Headline = "Kafka at " + first.Address + " refuses my login"
		o.Past = "Kafka refused my login"
		o.Summary += " It runs, so other clients may be fine."
	}

	for i, a := range all {
		o.Citations = append(o.Citations, diagnose.Citation{Path: fmt.Sprintf("basics.addresses[%d]", i), Value: a.Address + ": " + a.Said, Source: "kafka: connection", Restated: len(all) == 1})
	}

	return []diagnose.Outcome{o}
}

// locateAddressFault says where to look for the reason why an address doesn't answer: its name, the client's settings, the
// process behind it, this machine or the network.
func locateAddressFault(a diagnose.Address, host string) string {
	switch {
	case a.Said == "no such host":
		return "name"
	case a.Open && a.Hint != "":
		return "settings"
	case a.Fault == diagnose.ConnectionHung:
		return "process"
	case host == "localhost" || strings.HasPrefix(host, "127."):
		return "this machine"
	default:
		return "network"
	}
}
