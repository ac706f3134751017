package basics

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A listed broker that doesn't answer has one of two causes, told by whether its address
// takes a connection. Neither holds while it serves others: that is a sign without a class, so
// that no group's trouble is put down to it.

var brokerFact = diagnose.FactSpec{Name: "broker", Unit: diagnose.UnitText, Meaning: "the broker's id", Optional: true}

func advertisedAddressRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.AdvertisedAddress,
		Needs: []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{
			"a bootstrap server answers, and a broker that it lists takes no connection at its advertised address",
			"no commit is seen to advance on a partition that it leads",
			"provisional while other brokers answer: a killed broker stays listed for about 9 s",
		},
		Source:   "Metadata returns advertised.listeners; measured on 3.9.2 with a closed port",
		Explains: []diagnose.Class{diagnose.RestartBurst},
		Provides: []diagnose.FactSpec{brokerFact},
	}, Judge: judgeAdvertisedAddress, Signs: []diagnose.SignKind{diagnose.SignUnreachable}}
}

func brokerUnresponsiveRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.BrokerUnresponsive,
		Needs: []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{
			"a listed broker takes connections, and answers neither ListGroups nor DescribeConfigs in time, also on a new connection, and no commit is seen to advance on a partition that it leads",
			"or a client logs request timeouts",
			"or Metadata and DescribeLogDirs each take 500 ms, and another request times out",
		},
		Source:   "measured on 3.9.2 with SIGSTOP; once the controller fences the broker it is broker-down",
		Provides: []diagnose.FactSpec{brokerFact, {Name: "leads", Unit: diagnose.UnitCount, Meaning: "the partitions that it leads, if it doesn't answer at all", Optional: true}},
	}, Judge: judgeBrokerUnresponsive, Signs: []diagnose.SignKind{diagnose.SignUnreachable}}
}

func judgeAdvertisedAddress(f *facts.Facts) []diagnose.Outcome {
	return judgeSilentBrokers(f, diagnose.StatusUnreachable, func(s diagnose.SilentBroker, o *diagnose.Outcome) {
		o.Headline = fmt.Sprintf("Broker %d is unreachable at its advertised address", s.ID)
		o.Past = fmt.Sprintf("Broker %d was unreachable at its advertised address", s.ID)
		o.Summary = fmt.Sprintf("The bootstrap server answers, and sends clients to %s: %s.", FormatAddress(s), s.Error)
		o.Citations[0].Restated = true

		if f.Evidence.GroupsReading.Usable() {
			o.Provisional = true
			o.NextCheckSeconds = 15
			o.Alternatives = []diagnose.Alternative{{Class: diagnose.BrokerDown, Because: "a killed broker stays listed for a few seconds"}}
			o.Decides = "whether the cluster still lists it in 15 seconds"
		}
	})
}

func judgeBrokerUnresponsive(f *facts.Facts) []diagnose.Outcome {
	if subject, slow := health.FindSlowAnswers(f); slow {
		return []diagnose.Outcome{describeSlowAnswers(f, subject)}
	}

	return judgeSilentBrokers(f, diagnose.StatusTimeout, func(s diagnose.SilentBroker, o *diagnose.Outcome) {
		o.Headline, o.Past = fmt.Sprintf("Broker %d doesn't answer requests", s.ID), fmt.Sprintf("Broker %d didn't answer requests", s.ID)
		o.Summary = fmt.Sprintf("Requests to %s time out. The cluster still lists it, so no other broker takes over its partitions.", FormatAddress(s))
		b := f.Broker(s.ID)

		if b != nil && b.Leading != nil {
			o.Facts = append(o.Facts, diagnose.FactCount("leads", float64(*b.Leading)))
		}
		if b != nil && !b.Counter(diagnose.SignalProduceRequests).Known {
			o.Alternatives = []diagnose.Alternative{{Class: diagnose.BrokerOverloaded, Because: "I can't see whether it completes other requests"}}
		}
	})
}

// describeSlowAnswers gives no leads fact, and so no advice to restart: the broker still works.
func describeSlowAnswers(f *facts.Facts, subject string) diagnose.Outcome {
	e := f.Evidence
	took := fmt.Sprintf("%.1f s", float64(e.Cluster.DurationMS)/1000)

	return diagnose.Outcome{
		Answer: diagnose.Yes, Subject: subject, Urgency: diagnose.Today, NextCheckSeconds: diagnose.DefaultNextCheck,
		Headline: say.Upper(subject) + " answers slowly", Past: say.Upper(subject) + " answered slowly",
		Summary:   "Metadata took " + took + ", and other requests of mine timed out. What they would have shown is unknown.",
		Citations: []diagnose.Citation{facts.Cite("cluster", "Metadata took "+took, e.Cluster.Reading)},
		Missing:   []string{"whether clients on other hosts wait as long"}, Decides: "whether a client on another host gets its answers in time",
	}
}

func judgeSilentBrokers(f *facts.Facts, status diagnose.Status, describe func(diagnose.SilentBroker, *diagnose.Outcome)) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, s := range health.SilentBrokers(f) {
		if s.Status != status {
			continue
		}

		path := fmt.Sprintf("brokers[%d].slots", s.ID)
		if i := slices.Index(f.Evidence.Basics.Silent, s); i >= 0 {
			path = fmt.Sprintf("basics.silent[%d]", i)
		}

		// A group's lag can't be read whole where the broker leads one of its partitions.
		g := f.Group(f.Evidence.Target.Group)
		o := diagnose.Outcome{
			Answer: diagnose.Yes, Subject: facts.OfBroker(s.ID), Aside: !asksForBroker(f, s.ID) && (g == nil || g.LagReading.OK()),
			Facts:     []diagnose.Fact{diagnose.FactText("broker", fmt.Sprint(s.ID))},
			Citations: []diagnose.Citation{facts.Cite(path, FormatAddress(s)+": "+s.Error, s.Reading)},
			Missing:   []string{"whether clients on other hosts get through"}, Decides: "whether a client on another host gets an answer there",
		}

		describe(s, &o)
		out = append(out, o)
	}

	return out
}

// FormatAddress writes what a broker advertises.
func FormatAddress(s diagnose.SilentBroker) string {
	switch {
	case s.Port == 0:
		return s.Host
	case strings.Contains(s.Host, ":"):
		return fmt.Sprintf("[%s]:%d", s.Host, s.Port)
	}
	return fmt.Sprintf("%s:%d", s.Host, s.Port)
}
