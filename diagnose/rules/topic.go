package rules

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/basics"
	"github.com/kafka-oncall/kafka-oncall/diagnose/topicwatch"
)

// summariseTopic returns how the topic of a question stands; nil for any other question.
func summariseTopic(f *facts.Facts) *diagnose.TopicSummary {
	if !isTopicQuestion(f) || basics.Unreachable(f.Evidence) {
		return nil
	}

	a := f.Evidence.Basics.Activity
	t := &diagnose.TopicSummary{Name: f.Evidence.Target.Topic, Partitions: a.Partitions}
	for _, g := range f.GroupsAsked() {
		t.Readers = append(t.Readers, g.ID)
	}

	codes, visible := basics.ListProduceErrors(f)
	if t.Errors = codes; a.Writes.Rejected || (visible && len(codes) == 0) {
		t.Rejected = new(a.Writes.Rejected)
	}

	flows := listFlows(f)
	i := slices.IndexFunc(flows, func(flow citedFlow) bool { return flow.Topic == t.Name })
	if i < 0 {
		return t
	}

	const lately, earlier, day = 3 * time.Minute, 61 * time.Minute, 24 * time.Hour
	measure := func(ends []diagnose.Sample, from, to time.Time) *float64 {
		if rate, known := topicwatch.MeasureRate(ends, from, to); known {
			return &rate
		}
		return nil
	}

	flow, now := flows[i], f.At()
	t.Writes, t.Earlier = measure(flow.Ends, now.Add(-lately), now), measure(flow.Ends, now.Add(-earlier), now.Add(-time.Minute))
	t.Yesterday = measure(flow.DayBefore, now.Add(-day-15*time.Minute), now.Add(-day+15*time.Minute))

	if fall, fell := topicwatch.FindFall(flow.Ends); fell {
		t.Writes = &fall.After
		t.Earlier = &fall.Before
	}

	return t
}
