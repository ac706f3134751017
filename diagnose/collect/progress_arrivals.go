package collect

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
)

// arrivalRounds bounds the requests to a leader that look for records which came after members' last commits.
const arrivalRounds = 8

// addArrivals looks up which record came next after the last commits of members that have gone, the newest first. A member
// that had nothing to commit is silent before any clean close, and samples a minute apart can't tell that.
func (c *collection) addArrivals(ctx context.Context, groups []diagnose.Group) []diagnose.Group {
	open := map[diagnose.TopicPartition][]nextRecord{}
	for _, g := range groups {
		for i := range g.Progress.Partitions {
			p := &g.Progress.Partitions[i]
			for _, after := range listCommitsBeforeDepartures(g, *p) {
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
		next := c.r.cfg.Kafka.client.AtMoments(func(tp diagnose.TopicPartition) time.Time { return open[tp][round].after })
		marks, _ := cluster.AskLeaders(ctx, cluster.ByLeader(c.topo.Without(c.deaf()), slices.Collect(maps.Keys(open))), next, cluster.PickMark)
		for tp, m := range marks {
			if round < len(open[tp]) {
				open[tp][round].answer(m)
			}
		}

		maps.DeleteFunc(open, func(_ diagnose.TopicPartition, all []nextRecord) bool { return len(all) <= round+1 })
	}
}

// listCommitsBeforeDepartures returns, newest first, a partition's last commit before each of its owners went. Where
// none was read, the start of the read stands for it.
func listCommitsBeforeDepartures(g diagnose.Group, p diagnose.PartitionProgress) (moments []time.Time) {
	if p.Misdated || p.End < 0 || g.Progress.Since.IsZero() {
		return nil
	}

	records := g.History.Records
	commits := g.History.Commits
	for i, r := range slices.Backward(records) {
		owner := slices.IndexFunc(r.Members, func(m diagnose.RecordMember) bool { return slices.Contains(m.Partitions, p.TopicPartition) })
		if owner < 0 {
			continue
		}

		id := r.Members[owner].ID
		gone := g.Progress.AsOf
		stays := p.Owner == id

		if i+1 < len(records) {
			gone, stays = records[i+1].At, slices.ContainsFunc(records[i+1].Members, func(m diagnose.RecordMember) bool { return m.ID == id })
		}
		if stays || gone.Before(g.Progress.Since) {
			continue
		}

		for n := len(commits); n > 0 && (commits[n-1].At.After(gone) || commits[n-1].TopicPartition != p.TopicPartition); n-- {
			commits = commits[:n-1]
		}

		after := g.Progress.Since
		if len(commits) > 0 {
			after = commits[len(commits)-1].At
		}

		moments = append(moments, after)
	}

	return slices.CompactFunc(moments, time.Time.Equal)
}
