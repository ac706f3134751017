package probe

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/topicwatch"
)

// TopicLogs looks up the past of some topics.
type TopicLogs struct {
	prober *Prober
	topo   *cluster.Topology
	ends   map[diagnose.TopicPartition]int64
	// horizons are from when on each topic has all its records. One that didn't answer has none.
	horizons map[string]time.Time
	readAt   time.Time
}

// OpenLogs reads where the logs of some topics begin and end.
func (pr *Prober) OpenLogs(ctx context.Context, topo *cluster.Topology, topics []string) TopicLogs {
	l := TopicLogs{prober: pr, topo: topo, horizons: map[string]time.Time{}, readAt: time.Now()}
	firsts := map[string]time.Time{}
	l.ends, _ = cluster.AskLeaders(ctx, cluster.ByLeader(topo, cluster.ListPartitions(topo, topics)), pr.client.AtTimestamp(readkafka.AtEnd), cluster.PickOffset)

	for _, name := range topics {
		firsts[name] = time.UnixMilli(0)
	}

	for name, oldest := range pr.FindRecords(ctx, topo, firsts) {
		if !slices.ContainsFunc(topo.PartitionsOf(name), func(tp diagnose.TopicPartition) bool { return known(l.ends, tp) < 0 }) {
			l.horizons[name] = topicwatch.FindHorizon(oldest)
		}
	}

	return l
}

// SumPresentEnds sums a topic's ends as they were when the logs were opened.
func (l TopicLogs) SumPresentEnds(topic string, now time.Time) diagnose.Sample {
	sum := diagnose.Sample{T: now}
	for _, tp := range l.topo.PartitionsOf(topic) {
		sum.V += float64(l.ends[tp])
	}
	return sum
}

// SumEndsAt returns each topic's summed ends at those of its moments for which it has the records. It leaves out a topic
// of which a partition didn't answer.
func (l TopicLogs) SumEndsAt(ctx context.Context, moments map[string][]time.Time) map[string][]diagnose.Sample {
	out := map[string][]diagnose.Sample{}
	var rounds []map[string]time.Time
	for name, all := range moments {
		horizon, answered := l.horizons[name]
		if !answered {
			continue
		}

		out[name] = nil
		for i, at := range keepFrom(horizon, all) {
			if i == len(rounds) {
				rounds = append(rounds, map[string]time.Time{})
			}
			rounds[i][name] = at
		}
	}

	answers := make([]map[diagnose.TopicPartition]int64, len(rounds))
	var wg source.Group
	for i, at := range rounds {
		wg.Go(func() {
			parts := cluster.ByLeader(l.topo, cluster.ListPartitions(l.topo, slices.Collect(maps.Keys(at))))
			answers[i], _ = cluster.AskLeaders(ctx, parts, l.prober.client.AtMoments(func(tp diagnose.TopicPartition) time.Time { return at[tp.Topic] }), cluster.PickOffset)
		})
	}

	wg.Wait()
	for i, round := range rounds {
		for name, at := range round {
			if sum, whole := l.sumAnswers(name, answers[i]); !whole {
				delete(out, name)
			} else if ends, wanted := out[name]; wanted {
				out[name] = append(ends, diagnose.Sample{T: at, V: sum})
			}
		}
	}

	return out
}

// keepFrom returns the moments from a horizon on, which stands for those before it. A zero one leaves none.
func keepFrom(horizon time.Time, moments []time.Time) []time.Time {
	kept := slices.DeleteFunc(slices.Clone(moments), func(at time.Time) bool { return horizon.IsZero() || at.Before(horizon) })
	if len(kept) > 0 && len(kept) < len(moments) {
		return slices.Insert(kept, 0, horizon)
	}
	return kept
}

func (l TopicLogs) sumAnswers(topic string, offsets map[diagnose.TopicPartition]int64) (sum float64, whole bool) {
	for _, tp := range l.topo.PartitionsOf(topic) {
		offset, answered := offsets[tp]
		if !answered {
			return 0, false
		}

		if offset < 0 { // nothing was written since
			offset = l.ends[tp]
		}

		sum += float64(min(offset, l.ends[tp]))
	}

	return sum, true
}

// ReadPrecedents looks up the days before some falls. A topic that didn't answer is left out.
func (l TopicLogs) ReadPrecedents(ctx context.Context, falls map[string]topicwatch.Fall) (dayBefore, weekBefore map[string][]diagnose.Sample) {
	days := map[string][]time.Time{}
	weeks := map[string][]time.Time{}
	for name, f := range falls {
		days[name], weeks[name] = f.ListPrecedentMoments()
	}

	dayBefore = l.SumEndsAt(ctx, days)
	weekBefore = l.SumEndsAt(ctx, weeks)
	maps.DeleteFunc(dayBefore, func(name string, _ []diagnose.Sample) bool { _, answered := weekBefore[name]; return !answered })

	return dayBefore, weekBefore
}

// AddPrecedents adds the day and the week before to the flows that have fallen.
func (l TopicLogs) AddPrecedents(ctx context.Context, flows []diagnose.TopicFlow, falls map[string]topicwatch.Fall) {
	days, weeks := l.ReadPrecedents(ctx, falls)
	for i, f := range flows {
		if _, fell := falls[f.Topic]; fell {
			flows[i].DayBefore, flows[i].WeekBefore = days[f.Topic], weeks[f.Topic]
		}
	}
}

// MarkMisdated reads those topics again whose timestamps show a fall to nothing. Records with old timestamps look the same.
func (l TopicLogs) MarkMisdated(ctx context.Context, flows []diagnose.TopicFlow, now time.Time) {
	var doubted []string
	for _, f := range flows {
		rate, _ := topicwatch.MeasureRate(f.Ends, now.Add(-time.Minute), now)
		if _, fell := topicwatch.FindFall(f.Ends); fell && rate == 0 && f.ObservedFrom.IsZero() {
			doubted = append(doubted, f.Topic)
		}
	}

	if len(doubted) == 0 {
		return
	}

	select {
	case <-ctx.Done():
		return
	case <-time.After(recheckAfter - time.Since(l.readAt)):
	}

	parts := cluster.ByLeader(l.topo, cluster.ListPartitions(l.topo, doubted))
	ends, _ := cluster.AskLeaders(ctx, parts, l.prober.client.AtTimestamp(readkafka.AtEnd), cluster.PickOffset)
	current := topicsWithRecord(l.prober.client.MarksAt(ctx, parts, now.Add(-clockSlack)))

	for tp, end := range ends {
		if end > l.ends[tp] && !current[tp.Topic] {
			flows[slices.IndexFunc(flows, func(f diagnose.TopicFlow) bool { return f.Topic == tp.Topic })] = diagnose.TopicFlow{Topic: tp.Topic, Misdated: true}
		}
	}
}

// FindRecords is a [topicwatch.Ask].
func (pr *Prober) FindRecords(ctx context.Context, topo *cluster.Topology, at map[string]time.Time) map[string][]topicwatch.Record {
	all := cluster.ListPartitions(topo, slices.Collect(maps.Keys(at)))
	out := map[string][]topicwatch.Record{}
	marks, _ := cluster.AskLeaders(ctx, cluster.ByLeader(topo, all), pr.client.AtMoments(func(tp diagnose.TopicPartition) time.Time { return at[tp.Topic] }), cluster.PickMark)

	for tp, m := range marks {
		records := out[tp.Topic]
		if m.Offset >= 0 {
			records = append(records, topicwatch.Record{Offset: m.Offset, At: m.At})
		}
		out[tp.Topic] = records
	}

	for _, tp := range all {
		if _, answered := marks[tp]; !answered {
			delete(out, tp.Topic)
		}
	}

	return out
}
