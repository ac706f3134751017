package health

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// measureLastBatch is how long a partition's owner took for the batch that it committed last.
// Full batches take longer than the group's habit, which it formed while it kept up. It is 0
// unless the batch's records were waiting when it began, and it ended within the rebalance
// timeout: a longer pause was an outage.
func measureLastBatch(g *diagnose.Group, p diagnose.PartitionProgress) time.Duration {
	if p.Waiting() <= markerLag || p.Still.IsZero() {
		return 0
	}
	waited := func(since time.Time) bool {
		return !p.Misdated && !p.Oldest.IsZero() && p.Oldest.Before(since) ||
			slices.ContainsFunc(p.Ends, func(e diagnose.Sample) bool { return !e.T.After(since) && e.V >= float64(p.Committed) })
	}
	if !waited(p.Still.Add(-smoothPause)) {
		return 0
	}
	began := findOwnersCommit(g, p.Owner, p.Still.Add(-time.Second))
	if began.IsZero() {
		return 0
	}
	var limit time.Duration
	for _, r := range g.History.Records {
		if r.At.Before(p.Still) && len(r.Members) > 0 {
			began, limit = facts.Latest(began, r.At), time.Duration(r.Members[0].RebalanceTimeoutMS)*time.Millisecond
		}
	}
	if took := p.Still.Sub(began); waited(began) && took > smoothPause && took < limit {
		return took.Truncate(time.Second)
	}
	return 0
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
			p.Rests, p.Pause = r.At, max(p.Pause, batch)
		}
		most = max(most, len(r.Members))
	}
}

// findOwnersCommit is the last commit before a moment to any partition of a member. Of a busy
// group the evidence keeps one partition of each request only.
func findOwnersCommit(g *diagnose.Group, owner string, before time.Time) time.Time {
	for _, c := range slices.Backward(g.History.Commits) {
		if c.At.Before(before) && slices.ContainsFunc(g.Progress.Partitions, func(p diagnose.PartitionProgress) bool {
			return p.Owner == owner && p.TopicPartition == c.TopicPartition
		}) {
			return c.At
		}
	}
	return time.Time{}
}
