package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A consumer commits none of its partitions before its batch is done, and Kafka can't tell a long batch from a hang.
// This file measures the last batches, and finds the owners that may be in a long one.

// lastBatches has the longest of the batches that were committed last, for each owner and for each topic.
type lastBatches struct {
	byOwner, byTopic map[string]time.Duration
}

// measureLastBatches measures the batches of several records that the owners' last commits finished.
func (t *Timeline) measureLastBatches(assigned []diagnose.PartitionProgress) lastBatches {
	batches := lastBatches{byOwner: map[string]time.Duration{}, byTopic: map[string]time.Duration{}}

	for _, partition := range assigned {
		if partition.Owner == "" {
			continue
		}

		movedWithLastCommit := t.findOwnersLastCommit(partition.Owner, t.now).Sub(partition.Still) < time.Second
		if !movedWithLastCommit || measureLastCommitSize(t.index.commitsTo[partition.TopicPartition]) <= 1 {
			continue
		}

		took := t.measureLastBatch(partition)
		batches.byOwner[partition.Owner] = max(batches.byOwner[partition.Owner], took)
		batches.byTopic[partition.Topic] = max(batches.byTopic[partition.Topic], took)
	}

	return batches
}

// measureLastBatch returns how long a partition's owner took for the batch that it committed last. Full batches take
// longer than the group's usual pause from the time when it kept up. The result is 0 unless the batch's records were
// waiting when it began, and it ended within the rebalance timeout: a longer pause was an outage.
func (t *Timeline) measureLastBatch(partition diagnose.PartitionProgress) time.Duration {
	ended := partition.Still
	if partition.Waiting() <= MarkerLag || ended.IsZero() {
		return 0
	}
	if !wasBatchWrittenBy(partition, ended.Add(-SmoothPause)) {
		return 0
	}

	began := t.findBatchStart(partition)
	if began.IsZero() {
		return 0
	}

	// A batch is timed from the last rebalance.
	var rebalanceTimeout time.Duration
	for _, record := range t.group.History.Records {
		if record.At.Before(ended) && len(record.Members) > 0 {
			began = Later(began, record.At)
			rebalanceTimeout = time.Duration(record.Members[0].RebalanceTimeoutMS) * time.Millisecond
		}
	}

	took := ended.Sub(began)
	if !wasBatchWrittenBy(partition, began) || took <= SmoothPause || took >= rebalanceTimeout {
		return 0
	}

	return took.Truncate(time.Second)
}

// wasBatchWrittenBy reports whether all records that are committed now were in the log at a moment. The next record's
// timestamp shows that, or a sample of the log's end.
func wasBatchWrittenBy(partition diagnose.PartitionProgress, at time.Time) bool {
	if !partition.Misdated && !partition.Oldest.IsZero() && partition.Oldest.Before(at) {
		return true
	}

	return slices.ContainsFunc(partition.Ends, func(end diagnose.Sample) bool {
		return !end.T.After(at) && end.V >= float64(partition.Committed)
	})
}

// findBatchStart returns the time of the commit before a partition's last move, by the member that held it then.
func (t *Timeline) findBatchStart(partition diagnose.PartitionProgress) time.Time {
	beforeLastMove := partition.Still.Add(-time.Second)

	// If the group has rebalanced since, the last record before the move has the owner of that time.
	records := t.group.History.Records
	next := slices.IndexFunc(records, func(record diagnose.GroupRecord) bool { return !record.At.Before(partition.Still) })

	for _, held := range t.index.holdings[partition.TopicPartition] {
		if held.record != next-1 {
			continue
		}
		if at := t.findLastCommit(held.member.Partitions, beforeLastMove); !at.IsZero() {
			return at
		}
	}

	return t.findOwnersLastCommit(partition.Owner, beforeLastMove)
}

// findOwnersLastCommit returns the time of the last commit before a moment to any partition of a member. It looks at
// all of them, because of a busy group the evidence keeps only one partition of each request.
func (t *Timeline) findOwnersLastCommit(owner string, before time.Time) time.Time {
	earlier, _ := t.index.splitCommitTimes(owner, before)
	if len(earlier) == 0 {
		return time.Time{}
	}

	return earlier[len(earlier)-1]
}

// findLastCommit returns the time of the last commit before a moment to any of some partitions, zero without one.
func (t *Timeline) findLastCommit(partitions []diagnose.TopicPartition, before time.Time) (last time.Time) {
	for _, partition := range partitions {
		for _, commit := range slices.Backward(t.index.commitsTo[partition]) {
			if commit.At.Before(before) {
				last = Later(last, commit.At)
				break
			}
		}
	}

	return last
}

// markLongBatches finds the partitions whose owner has far more waiting than it used to read in that time. It may be at
// work on a full batch, unless it has just committed another partition.
func markLongBatches(partitions []Partition, now time.Time) {
	const farMore = 2

	waitingByOwner := map[string]float64{}
	usualByOwner := map[string]float64{}
	for _, partition := range partitions {
		if !partition.RestingSince.IsZero() && partition.Owner != "" {
			waitingByOwner[partition.Owner] += partition.Scale(float64(partition.Lag))
			usualByOwner[partition.Owner] += partition.Scale(partition.estimateUsualReads(now))
		}
	}

	for i, partition := range partitions {
		waiting := waitingByOwner[partition.Owner]
		hasBurstInHand := waiting >= FewRecords && waiting > farMore*usualByOwner[partition.Owner]
		if !hasBurstInHand {
			continue
		}

		moves := partition.listOwnersMoves(SmoothPause)
		ownerJustCommitted := len(moves) > 0 && now.Sub(moves[0].Still) < SmoothPause
		partitions[i].MayBeInBatch = !ownerJustCommitted
	}
}

// estimateUsualReads returns how many records the owner would have read at its earlier pace, in the time that the
// partition has waited. Without such a pace it returns the lag, as nothing shows that the lag is more than usual.
func (p Partition) estimateUsualReads(now time.Time) float64 {
	for _, earlier := range p.Commits {
		span := p.WaitingSince.Sub(earlier.T)
		if span >= shortestRate {
			read := float64(p.Committed) - earlier.V
			return read * now.Sub(p.WaitingSince).Seconds() / span.Seconds()
		}
	}

	return float64(p.Lag)
}

// awaitFirstBatch restarts the clock of a partition that waited behind slow batches until its group grew. Its first
// batch begins then, and takes as long as those of its topic. Members that only replace lost ones restart nothing.
func (p *Partition) awaitFirstBatch(records []diagnose.GroupRecord, topicBatch time.Duration) {
	if topicBatch == 0 || p.RestingSince.IsZero() || p.Owner == "" {
		return
	}

	largestSize := 0
	for _, record := range records {
		hasGrown := largestSize > 0 && len(record.Members) > largestSize
		if hasGrown && record.At.After(p.RestingSince) {
			p.WaitingSince = record.At
			p.RestingSince = record.At
			p.Pause = max(p.Pause, topicBatch)
			p.lastBatch = max(p.lastBatch, topicBatch)
		}

		largestSize = max(largestSize, len(record.Members))
	}
}

// measureRatesSinceRebalance keeps former members out of the pace of slow batches. A rate spans five of them, which may
// reach back to an outage, or to before a scale-up. So the pace is that of the batches finished since the last
// rebalance, and a group that grew has none until the first is.
func (p *Partition) measureRatesSinceRebalance() {
	const maxPartitions = 400 // of more, the evidence lacks the offsets at the rebalance

	t := p.timeline
	group := t.group
	now := t.now

	records := group.History.Records
	if len(records) < 2 || p.Owner == "" || len(group.Progress.Partitions) > maxPartitions {
		return
	}

	previous := records[len(records)-2]
	rebalance := records[len(records)-1]

	sinceRebalance := now.Sub(rebalance.At)
	if sinceRebalance >= p.Out.Span {
		return
	}

	atRebalance, _ := t.FindCommit(p.TopicPartition, rebalance.At)
	knowsProgress := atRebalance.Offset >= 0 && atRebalance.Offset <= p.Committed
	untilLastCommit := t.findOwnersLastCommit(p.Owner, now).Sub(rebalance.At)
	hasGrown := len(previous.Members) > 0 && len(rebalance.Members) > len(previous.Members)

	switch {
	case untilLastCommit > SmoothPause && knowsProgress:
		took := max(untilLastCommit, sinceRebalance-p.Pause) // an overdue batch counts

		// Under KIP-848 a batch goes on through a rebalance, so its time before that counts too.
		joined, _ := t.FindFirstListed(p.Owner)
		batchBegan := t.findOwnersLastCommit(p.Owner, rebalance.At)
		if batchBegan.After(joined) {
			took += min(p.Pause, rebalance.At.Sub(batchBegan))
		}

		p.In = p.ArrivalOver(sinceRebalance, now)
		p.Out = Rate{PerMinute: float64(p.Committed-atRebalance.Offset) / took.Minutes(), Span: sinceRebalance}
		p.Rebalanced = true

	case untilLastCommit <= 0 && hasGrown:
		p.Out = Rate{}
		p.Rebalanced = true
	}
}

// AwaitsPace reports whether the partition's first batch after a scale-up isn't done. The partition was behind, so that
// shows no health.
func (p Partition) AwaitsPace() bool { return p.Rebalanced && !p.Out.Known() }

// RatesSinceRebalance sums the records written and read a second. It reports false unless all partitions were measured
// since the last rebalance.
func (t *Timeline) RatesSinceRebalance() (written, read float64, ok bool) {
	for _, partition := range t.Partitions {
		if !partition.Rebalanced || !partition.In.Known() || partition.AwaitsPace() {
			return 0, 0, false
		}

		written += partition.Scale(partition.In.PerMinute) / 60
		read += partition.Scale(partition.Out.PerMinute) / 60
	}

	return written, read, read > 0
}
