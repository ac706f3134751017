package rules

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/basics"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// describeHiddenGroup says why the group that was asked about can't be judged, if its coordinator
// or one of its leaders is a broker that only the bot can't reach.
func describeHiddenGroup(f *facts.Facts) (diagnose.Outcome, bool) {
	g := f.Group(f.Evidence.Target.Group)
	for _, b := range health.CutOffBrokers(f) {
		leads := func(p diagnose.PartitionProgress) bool { return p.Leader == b.ID }
		if g == nil || (g.Coordinator != b.ID && !slices.ContainsFunc(g.Progress.Partitions, leads)) {
			continue
		}

		w := health.Describe(facts.OfBroker(b.ID), health.CutOffSign(b), f.At())
		o := diagnose.Outcome{
			Answer: diagnose.Unknown, Subject: f.TargetSubject(), Headline: "I can't see how " + f.TargetSubject() + " is doing",
			Summary: w.Headline + ". It leads some of the group's partitions.",
			Facts:   append(undecidedFacts(true), diagnose.FactText("sign", string(diagnose.SignCutOff))),
		}

		if g.Coordinator == b.ID {
			o.Summary = w.Headline + ". It is the group's coordinator."
		}

		citeCutOff(f, b, &o)
		return o, true
	}

	return diagnose.Outcome{}, false
}

// citeCutOff adds what shows that only the bot can't reach a broker, and what to check.
func citeCutOff(f *facts.Facts, b diagnose.SilentBroker, o *diagnose.Outcome) {
	path := fmt.Sprintf("basics.silent[%d]", slices.Index(f.Evidence.Basics.Silent, b))
	a := b.Advance
	o.Decides = "the route from my host to " + basics.FormatAddress(b)
	o.Citations = []diagnose.Citation{
		facts.Cite(path, basics.FormatAddress(b)+": "+b.Error, b.Reading),
		{Path: path + ".advance", Source: "kafka: __consumer_offsets", Value: fmt.Sprintf("group %s advanced on %s, which broker %d leads, at %s", a.Group, a.Name(), b.ID, say.Clock(a.At))},
	}
}
