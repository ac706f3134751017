package rules

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/basics"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// classifySilence answers only whether the topics that the watcher reported are written as before. Trouble of their readers
// and brokers has cards of its own, and must neither keep this one open nor end it.
func classifySilence(f *facts.Facts) diagnose.Diagnosis {
	e := f.Evidence
	s := f.Evidence.Silence
	class := diagnose.Quiet
	state := diagnose.Healthy
	o := diagnose.Outcome{Answer: diagnose.Yes, Facts: []diagnose.Fact{diagnose.FactSeconds("window_seconds", f.Window())}}
	fallen := slices.IndexFunc(s.Fallen, func(t diagnose.FallenTopic) bool { return t.Topic == e.Target.Topic })
	var signs []diagnose.Sign
	var anomalies []anomaly

	switch i := slices.IndexFunc(s.Silent, func(t diagnose.SilentTopic) bool { return t.Topic == e.Target.Topic }); {
	case i >= 0:
		class = diagnose.TopicSilent
		state = diagnose.Unhealthy
		o = basics.DescribeReportedSilence(f, s.Silent[i])
	case fallen >= 0:
		state = diagnose.Unhealthy
		anomalies = []anomaly{describeReportedFall(f, s.Fallen[fallen])}
	case len(s.Unread) > 0 || len(s.Written)+len(s.Settled) == 0:
		class = diagnose.Undecided
		state = diagnose.HealthUnknown
		o = diagnose.Outcome{
			Answer: diagnose.Unknown, Headline: "I can't tell whether topic " + e.Target.Topic + " gets writes",
			Summary: "I have too few readings of its end offsets.", Facts: undecidedFacts(true),
		}
	case len(s.Settled) > 0:
		o.Headline = "Writes to topic " + e.Target.Topic + " stay at their new level"
		signs = []diagnose.Sign{{Kind: diagnose.SignNewLevel, State: diagnose.Healthy, Urgency: diagnose.NothingToDo, Since: s.Settled[0].Since}}
	default:
		o.Headline = say.Fitting(len(s.Written), "Topic ", "Topics ") + say.Some(s.Written, len(s.Written)) + say.Fitting(len(s.Written), " gets", " get") + " writes again"
	}

	o.Subject = "topic " + e.Target.Topic
	found := diagnose.NewFinding(class, o, nil)
	if len(anomalies) > 0 {
		found = anomalies[0].asFinding()
	}

	return diagnose.Diagnosis{
		Schema: diagnose.SchemaVersion, At: e.At, Target: e.Target, Findings: nameReaders(f, []diagnose.Finding{found}),
		Health: []diagnose.Health{{Subject: o.Subject, State: state, Urgency: found.Urgency, Signs: signs}}, Observations: listObservations(anomalies),
		RuledOut: []diagnose.RuledOut{}, BlindSpots: []diagnose.BlindSpot{}, NotJudged: []diagnose.Class{}, NextCheckSeconds: diagnose.DefaultNextCheck,
		Blast: diagnose.Blast{LagRecords: -1}, Connection: e.Cluster.Connection(),
	}
}
