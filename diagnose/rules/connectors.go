package rules

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/basics"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// classifyConnectors answers only how the connectors that the watcher reported are doing. Trouble of brokers and of other
// connectors has cards of its own, and must neither keep this one open nor end it.
func classifyConnectors(f *facts.Facts) diagnose.Diagnosis {
	e := f.Evidence
	d := diagnose.Diagnosis{
		Schema: diagnose.SchemaVersion, At: e.At, Target: e.Target, RuledOut: []diagnose.RuledOut{}, BlindSpots: []diagnose.BlindSpot{}, NotJudged: []diagnose.Class{},
		NextCheckSeconds: diagnose.DefaultNextCheck, Blast: diagnose.Blast{LagRecords: -1}, Connection: e.Cluster.Connection(),
	}

	for _, name := range e.Connect.Asked {
		found, state := judgeAskedConnector(f, name)
		d.Health = append(d.Health, diagnose.Health{Subject: found.Subject, State: state, Urgency: found.Urgency})
		d.Findings = append(d.Findings, found)
	}

	slices.SortStableFunc(d.Findings, func(a, b diagnose.Finding) int { return diagnose.ByUrgency(a.Urgency, b.Urgency) })
	d.Findings = append(d.Findings[:1], slices.DeleteFunc(d.Findings[1:], func(c diagnose.Finding) bool { return c.Class == diagnose.Quiet })...)
	if !slices.ContainsFunc(d.Findings, func(c diagnose.Finding) bool {
		return c.Class == diagnose.ConnectTaskFailed || c.Urgency == diagnose.UrgencyUnknown
	}) {
		d.RuledOut = append(d.RuledOut, diagnose.RuledOut{Class: diagnose.ConnectTaskFailed, Because: "Connect reports no failed task there"})
	}

	for _, o := range e.Connect.Outputs {
		d.Blast.Topics = append(d.Blast.Topics, o.Topics...)
		d.Blast.Groups = append(d.Blast.Groups, o.Groups...)
	}

	d.Blast.Topics, d.Blast.Groups = slices.Compact(slices.Sorted(slices.Values(d.Blast.Topics))), slices.Compact(slices.Sorted(slices.Values(d.Blast.Groups)))
	d.Findings = nameReaders(f, d.Findings)

	return d
}

func judgeAskedConnector(f *facts.Facts, name string) (diagnose.Finding, diagnose.HealthState) {
	c := f.Evidence.Connect
	title := "Connector " + name
	failed := slices.IndexFunc(c.Failed, func(x diagnose.FailedConnector) bool { return x.Name == name })
	paused := slices.IndexFunc(c.Paused, func(x diagnose.PausedConnector) bool { return x.Name == name })
	class := diagnose.Undecided
	state := diagnose.Unhealthy
	var o diagnose.Outcome

	switch {
	case failed >= 0:
		class = diagnose.ConnectTaskFailed
		o = basics.DescribeFailedConnector(f, failed)
	case paused >= 0:
		o = diagnose.Outcome{
			Answer: diagnose.Unknown, Urgency: diagnose.Today, Headline: title + " is paused", Past: title + " was paused",
			Summary: "Kafka Connect reports it as paused or stopped.", Decides: "whether it is meant to be paused, and else resume it through Connect's API",
			Facts:     append(undecidedFacts(false), diagnose.FactYes("certain", true), diagnose.FactText("sign", string(diagnose.SignPaused))),
			Citations: []diagnose.Citation{facts.Cite(fmt.Sprintf("connect.paused[%d]", paused), "Connect reports it as PAUSED or STOPPED", c.Reading)},
		}
	case !c.Usable() || slices.Contains(c.Unsettled, name):
		state = diagnose.HealthUnknown
		o = diagnose.Outcome{
			Answer: diagnose.Unknown, Urgency: diagnose.UrgencyUnknown, Headline: "I can't tell whether connector " + name + " runs",
			Summary: say.Upper(cmp.Or(c.Error, "it is unassigned or restarting")) + ".", Facts: undecidedFacts(true),
		}
	default:
		class = diagnose.Quiet
		state = diagnose.Healthy
		o = diagnose.Outcome{Answer: diagnose.Yes, Headline: title + " is neither failed nor paused", Facts: []diagnose.Fact{diagnose.FactSeconds("window_seconds", f.Window())}}
	}

	o.Subject = diagnose.ConnectorSubject(name)
	if i := slices.IndexFunc(c.Outputs, func(x diagnose.ConnectorOutput) bool { return x.Name == name }); i >= 0 {
		o.Summary += " " + describeOutput(c.Outputs[i])
	}

	return diagnose.NewFinding(class, o, nil), state
}

func describeOutput(o diagnose.ConnectorOutput) string {
	words := "It feeds " + say.Fitting(len(o.Topics), "topic ", "topics ") + say.Some(o.Topics, len(o.Topics))
	if n := len(o.Groups); n > 0 {
		words += ", read by " + say.Fitting(n, "group ", "groups ") + say.Some(o.Groups, n)
	}
	return words + "."
}
