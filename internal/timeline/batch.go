package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// measureLastBatch is how long a partition's owner took for the batch that it committed last.
// Full batches take longer than the group's habit, which it formed while it kept up. It is 0
// unless the batch's records were waiting when it began, and it ended within the rebalance
// timeout: a longer pause was an outage.
func measureLastBatch(g *diagnose.Group, p diagnose.PartitionProgress) time.Duration {
	if p.Waiting() <= MarkerLag || p.Still.IsZero() {
		return 0
	}

	waited := func(since time.Time) bool {
		return (!p.Misdated && !p.Oldest.IsZero() && p.Oldest.Before(since)) ||
			slices.ContainsFunc(p.Ends, func(e diagnose.Sample) bool { return !e.T.After(since) && e.V >= float64(p.Committed) })
	}

	if !waited(p.Still.Add(-SmoothPause)) {
		return 0
	}

	began := findBatchStart(g, p)
	if began.IsZero() {
		return 0
	}

	var limit time.Duration
	for _, r := range g.History.Records {
		if r.At.Before(p.Still) && len(r.Members) > 0 {
			began = latest(began, r.At)
			limit = time.Duration(r.Members[0].RebalanceTimeoutMS) * time.Millisecond
		}
	}

	if took := p.Still.Sub(began); waited(began) && took > SmoothPause && took < limit {
		return took.Truncate(time.Second)
	}

	return 0
}

// findBatchStart is the commit before a partition's last move, by the member that held it then.
func findBatchStart(g *diagnose.Group, p diagnose.PartitionProgress) time.Time {
	before := p.Still.Add(-time.Second)
	records := g.History.Records
	if next := slices.IndexFunc(records, func(r diagnose.GroupRecord) bool { return !r.At.Before(p.Still) }); next > 0 {
		for _, m := range records[next-1].Members {
			held := func(x diagnose.TopicPartition) bool { return slices.Contains(m.Partitions, x) }
			if !held(p.TopicPartition) {
				continue
			}

			if at := findLastCommit(g, before, held); !at.IsZero() {
				return at
			}
		}
	}

	return findOwnersCommit(g, p.Owner, before)
}

// awaitFirstBatch restarts the clock of a partition that waited behind slow batches until its group grew. Its first
// batch begins then, and takes as long as those of its topic. Members that only replace lost ones restart nothing.
func (p *Partition) awaitFirstBatch(records []diagnose.GroupRecord, batch time.Duration) {
	if batch == 0 || p.Rests.IsZero() || p.Owner == "" {
		return
	}

	most := 0
	for _, r := range records {
		if most > 0 && len(r.Members) > most && r.At.After(p.Rests) {
			p.Waits = r.At
			p.Rests = r.At
			p.Pause = max(p.Pause, batch)
			p.lastBatch = max(p.lastBatch, batch)
		}

		most = max(most, len(r.Members))
	}
}

// measureRatesSinceRebalance keeps former members out of the pace. Five slow batches reach back to an outage, or to
// before a scale-up. So the pace is that of the batches finished since, and a group that grew has none until then.
func (p *Partition) measureRatesSinceRebalance(g *diagnose.Group, now time.Time) {
	const maxPartitions = 400 // of more, the evidence lacks the offsets at the rebalance
	records := g.History.Records
	if len(records) < 2 || p.Owner == "" || len(g.Progress.Partitions) > maxPartitions {
		return
	}

	before := records[len(records)-2]
	last := records[len(records)-1]
	span := now.Sub(last.At)
	offset := int64(-1)

	if span >= p.Out.Span {
		return
	}

	for _, c := range g.History.Commits {
		if c.TopicPartition == p.TopicPartition && !c.At.After(last.At) {
			offset = c.Offset
		}
	}

	switch finished := findOwnersCommit(g, p.Owner, now).Sub(last.At); {
	case finished > SmoothPause && offset >= 0 && offset <= p.Committed:
		took := max(finished, span-p.Pause) // an overdue batch counts

		// Under KIP-848 a batch goes on through a rebalance.
		joined, _ := history.FindJoin(g, p.Owner)
		if began := findOwnersCommit(g, p.Owner, last.At); began.After(joined) {
			took += min(p.Pause, last.At.Sub(began))
		}

		p.In = p.ArrivalOver(span, now)
		p.Out = Rate{float64(p.Committed-offset) / took.Minutes(), span}
		p.Rebalanced = true
	case finished <= 0 && len(before.Members) > 0 && len(last.Members) > len(before.Members):
		p.Out = Rate{}
		p.Rebalanced = true
	}
}

// AwaitsPace says that its first batch after a scale-up isn't done. It was behind, so that is no health.
func (p Partition) AwaitsPace() bool { return p.Rebalanced && !p.Out.Known() }

// RatesSinceRebalance sums the records written and read a second. It reports false unless all partitions were measured that way.
func (t *Timeline) RatesSinceRebalance() (written, read float64, ok bool) {
	for _, p := range t.Partitions {
		if !p.Rebalanced || !p.In.Known() || p.AwaitsPace() {
			return 0, 0, false
		}
		written = written + p.In.PerMinute/60
		read = read + p.Out.PerMinute/60
	}

	return written, read, read > 0
}

// findOwnersCommit is the last commit before a moment to any partition of a member. Of a busy
// group the evidence keeps one partition of each request only.
func findOwnersCommit(g *diagnose.Group, owner string, before time.Time) time.Time {
	var owned []diagnose.TopicPartition
	for i := range g.Progress.Partitions {
		if p := &g.Progress.Partitions[i]; p.Owner == owner {
			owned = append(owned, p.TopicPartition)
		}
	}

	return findLastCommit(g, before, func(x diagnose.TopicPartition) bool { return slices.Contains(owned, x) })
}

func findLastCommit(g *diagnose.Group, before time.Time, fits func(diagnose.TopicPartition) bool) time.Time {
	for _, c := range slices.Backward(g.History.Commits) {
		if c.At.Before(before) && fits(c.TopicPartition) {
			return c.At
		}
	}
	return time.Time{}
}
