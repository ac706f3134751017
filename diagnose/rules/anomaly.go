package rules

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// An observation needs no rule about any cause. It is always listed, and is a finding of the class anomaly unless a cause says the same.

func anomalyRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.Anomaly,
		Needs: []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{
			"a topic's steady writes fell to a third or less within minutes, 3 min to 2 h ago, and didn't at this time yesterday or last week",
			"or some partitions of the topic asked about have had no write for 3 min to 2 h, and they and others that still get some had no pause a quarter as long",
			"or a broker has answered with an error for 3 min that healthy clients get only for a moment, as after a leader election",
			"or a group stopped committing for 45 s or more while records came, 3 times in at least 8 min and for 3 min in all",
		},
		Source: "ListOffsets by timestamp, ErrorsPerSec and __consumer_offsets, each compared with its own past",
		Provides: []diagnose.FactSpec{
			{Name: "observed", Unit: diagnose.UnitText, Meaning: "writes-fell, partitions-silent, lasting-error or repeated-stalls"},
			{Name: "since", Unit: diagnose.UnitTime, Meaning: "when it began", Optional: true},
			{Name: "topic", Unit: diagnose.UnitText, Meaning: "the topic whose writes fell or stopped, or that the error seems to be about", Optional: true},
			{Name: "broker", Unit: diagnose.UnitText, Meaning: "the broker that answers with the error, or that leads only the silent partitions", Optional: true},
			{Name: "error", Unit: diagnose.UnitText, Meaning: "Kafka's name of that error", Optional: true},
			{Name: "excuse", Unit: diagnose.UnitText, Meaning: "after what it is routine: leader moved, coordinator moved, topic created or deleted, offset reset, or transaction ends", Optional: true},
			{Name: "clients", Unit: diagnose.UnitText, Meaning: "who gets it: producers, consumers or clients", Optional: true},
		},
	}, Signs: []diagnose.SignKind{diagnose.SignRepeatedStalls, diagnose.SignBehind}, Spares: spareOtherObservations}
}

// anomaly is an observation, worded as a finding.
type anomaly struct {
	kind diagnose.ObservationKind
	diagnose.Outcome
}

func (a anomaly) asFinding() diagnose.Finding {
	values := facts.Values(slices.Clone(a.Facts))
	values.Text("observed", string(a.kind))
	values.Time("since", a.At)
	a.Answer = diagnose.Yes
	a.Facts = values
	return diagnose.NewFinding(diagnose.Anomaly, a.Outcome, nil)
}

func (a anomaly) asObservation() diagnose.Observation {
	return diagnose.Observation{Kind: a.kind, Subject: a.Subject, Since: a.At, Text: a.Headline + ". " + a.Summary}
}

func listObservations(all ...[]anomaly) (out []diagnose.Observation) {
	for _, a := range slices.Concat(all...) {
		out = append(out, a.asObservation())
	}
	return out
}

var observedMeasures = map[diagnose.ObservationKind]alertrule.Measure{
	diagnose.ObservedFall:             alertrule.Silence,
	diagnose.ObservedSilentPartitions: alertrule.Silence,
	diagnose.ObservedError:            alertrule.RequestErrors,
	diagnose.ObservedStalls:           alertrule.Lag,
}

// spareOtherObservations returns the measures that only other kinds of anomalies move.
func spareOtherObservations(c diagnose.Finding) alertrule.Measure {
	kind, _ := c.Fact("observed")
	moved := observedMeasures[diagnose.ObservationKind(kind.Text)]
	if _, ofTopic := c.Fact("topic"); ofTopic {
		moved |= observedMeasures[diagnose.ObservedFall]
	}
	return ^moved
}

func isTopicQuestion(f *facts.Facts) bool {
	return f.Evidence.Target.Topic != "" && f.Evidence.Target.Group == ""
}

// comparesWrites reports whether a person asks, or an alert on a topic's writes does. See [diagnose.Request.ComparesWrites].
func comparesWrites(f *facts.Facts) bool {
	return f.Evidence.Basics.Activity.FlowsReading.Known() != diagnose.StatusSkipped
}
