package rules

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/topicwatch"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// listSilentPartitions compares the partitions of the question's topic. Silent and written ones must have been steady side
// by side: a sticky partitioner and rare keys leave partitions out for minutes. An error that is tied to the topic says more.
func listSilentPartitions(f *facts.Facts, errors []anomaly) []anomaly {
	all, now := f.Evidence.Basics.Activity.Partitions, f.At()
	since := topicwatch.FindLastRest(all, now)
	var silent, written []diagnose.WrittenPartition

	for _, p := range all {
		switch pause := time.Duration(p.PauseSeconds) * time.Second; {
		case pause == 0 || 4*pause > now.Sub(since):
		case topicwatch.IsResting(p, now):
			silent = append(silent, p)
		case topicwatch.IsWritten(p, now):
			written = append(written, p)
		}
	}

	isExplained := slices.ContainsFunc(errors, func(a anomaly) bool { _, isTied := a.asFinding().Fact("topic"); return isTied })
	if !isTopicQuestion(f) || len(silent) == 0 || len(written) == 0 || isExplained {
		return nil
	}

	return []anomaly{describeSilentPartitions(f, silent, since)}
}

func describeSilentPartitions(f *facts.Facts, silent []diagnose.WrittenPartition, since time.Time) anomaly {
	a := f.Evidence.Basics.Activity
	topic := f.Evidence.Target.Topic
	n := len(silent)
	var names []string

	for _, p := range silent {
		names = append(names, diagnose.TopicPartition{Topic: topic, Partition: p.Partition}.Name())
	}

	share := fmt.Sprintf("%d of %d partitions", n, len(a.Partitions))
	if len(a.Partitions) == diagnose.MaxProgress {
		share = "some partitions"
	}

	seen := say.Some(names, n) + say.Fitting(n, " has", " have") + " had no write since " + say.Clock(since)
	o := diagnose.Outcome{
		Subject: "topic " + topic, At: since, Facts: []diagnose.Fact{diagnose.FactText("topic", topic)},
		Headline: "Topic " + topic + " gets no writes on " + share, Past: "Topic " + topic + " got no writes on " + share,
		Summary:   seen + ", after steady ones. The others still get some.",
		Citations: []diagnose.Citation{facts.Restated(facts.Cite("basics.activity.partitions", seen, a.Writes.Reading))},
	}

	leader := silent[0].Leader
	isSetApart := !slices.ContainsFunc(silent, func(p diagnose.WrittenPartition) bool { return p.Leader != leader }) &&
		!slices.ContainsFunc(a.Partitions, func(p diagnose.WrittenPartition) bool { return p.Leader == leader && topicwatch.IsWritten(p, f.At()) })

	if isSetApart {
		o.Summary += fmt.Sprintf(" Broker %d leads %s, and none of those.", leader, say.Fitting(n, "it", "them"))
		o.Facts = append(o.Facts, diagnose.FactText("broker", fmt.Sprint(leader)))
	} else {
		o.Summary += " No leader sets " + say.Fitting(n, "it", "them") + " apart."
	}

	return anomaly{diagnose.ObservedSilentPartitions, o}
}
