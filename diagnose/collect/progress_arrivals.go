package collect

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// arrivalRounds bounds the requests to a leader that look for records which came after members' last commits.
const arrivalRounds = 8

// addArrivals looks up which record came next after the last commits of members that have gone, the newest first. A member
// that had nothing to commit is silent before any clean close, and samples a minute apart can't tell that.
func (c *collection) addArrivals(ctx context.Context, groups []diagnose.Group) []diagnose.Group {
	open := map[diagnose.TopicPartition][]nextRecord{}
	for _, g := range groups {
		past := timeline.Build(&g, g.Progress.AsOf)

		for i := range g.Progress.Partitions {
			p := &g.Progress.Partitions[i]
			for _, after := range past.ListCommitsBeforeDepartures(*p) {
				open[p.TopicPartition] = append(open[p.TopicPartition], nextRecord{after, func(m cluster.Mark) {
					a := diagnose.Arrival{After: after, Offset: p.End}
					if m.Offset >= 0 {
						a.Offset = m.Offset
						a.At = m.At
					}

					p.Arrivals = slices.Insert(p.Arrivals, 0, a)
				}})
			}
		}
	}

	c.findNextRecords(ctx, open)
	return groups
}

// nextRecord asks for a partition's first record after a moment.
type nextRecord struct {
	after  time.Time
	answer func(cluster.Mark)
}

// findNextRecords answers each partition's questions in their order, one in each request.
func (c *collection) findNextRecords(ctx context.Context, open map[diagnose.TopicPartition][]nextRecord) {
	ctx, cancel := source.HalfOf(ctx)
	defer cancel()

	for round := 0; round < arrivalRounds && len(open) > 0 && ctx.Err() == nil; round++ {
		after := map[diagnose.TopicPartition]time.Time{}
		for tp, questions := range open {
			after[tp] = questions[round].after
		}

		for tp, m := range c.prober().FindNextRecords(ctx, c.topo.Without(c.deaf()), after) {
			if round < len(open[tp]) {
				open[tp][round].answer(m)
			}
		}

		maps.DeleteFunc(open, func(_ diagnose.TopicPartition, all []nextRecord) bool { return len(all) <= round+1 })
	}
}
