package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A partition's usual pause between commits lengthens its stall timeout. But a pause may only mean that the topic was idle,
// and then says nothing about the consumer. This file finds the pause, and takes it away again in those cases.

// sampleInterval is how far apart the watcher samples a group's lag by default.
const sampleInterval = time.Minute

// findUsualPause returns the usual time between two moves of a partition's offset, 0 when unknown.
func (t *Timeline) findUsualPause(progress diagnose.PartitionProgress) time.Duration {
	if pause := t.findMeasuredPause(progress); pause != 0 {
		return pause
	}

	// A new group's pause is how long it took for its only commit so far. The history must reach back to its start,
	// or that commit may just be the only one that compaction has left.
	hasCommittedOnce := t.isInFirstRun && progress.StillLonger && progress.Still.After(t.Started)
	if hasCommittedOnce && !t.group.History.CompleteFrom.After(t.Started) {
		return progress.Still.Sub(t.Started)
	}

	return 0
}

// findMeasuredPause returns the longer of the pause that a partition's commits show and the one that the watcher has
// learned for the group.
func (t *Timeline) findMeasuredPause(progress diagnose.PartitionProgress) time.Duration {
	return fromSeconds(max(progress.PauseSeconds, t.group.Schedule.CommitPauseSeconds))
}

// limitPausesByWait cuts the partitions' pauses down to how long records used to wait for their commit. The rest of a
// pause was only the topic's.
func limitPausesByWait(partitions []Partition, group *diagnose.Group, now time.Time) {
	// Only the time before the first partition came to rest shows what is usual.
	usualUntil := now
	for _, partition := range partitions {
		if !partition.WaitingSince.IsZero() {
			usualUntil = Earlier(usualUntil, partition.WaitingSince)
		}
	}

	wait, known := measureUsualWait(withComparableLag(group).Lag, usualUntil)
	learned := fromSeconds(group.Schedule.CommitPauseSeconds)
	commitsWithin := max(wait, learned) + sampleInterval

	if (!known && learned == 0) || commitsWithin >= OutageWait {
		return
	}

	for i := range partitions {
		partition := &partitions[i]

		// A learned wait vouches for a pause of its own length. Two minutes of work after each burst don't vouch for
		// the ten minutes between the bursts.
		if learned > 0 && partition.Pause <= commitsWithin {
			continue
		}

		partition.commitsWithin = commitsWithin
		partition.Pause = max(min(partition.Pause, commitsWithin), partition.lastBatch)
	}
}

// measureUsualWait returns how long records waited for their commit before a moment. That tells a consumer that
// commits rarely from a topic that is rarely written to, which the pauses between commits don't.
func measureUsualWait(samples []diagnose.LagPoint, until time.Time) (_ time.Duration, known bool) {
	var waits []time.Duration

	// Waits count only once the group was seen to commit or to have no lag. One that began before the samples may be
	// the end of a long one.
	hasSeenCycleBegin := false

	for i := 1; i < len(samples) && samples[i].At.Before(until); i++ {
		previous := samples[i-1]
		sample := samples[i]

		hadCommitted := i > 1 && previous.CommittedTotal > samples[i-2].CommittedTotal
		if previous.Total == 0 || hadCommitted {
			hasSeenCycleBegin = true
		}

		// The first records of a backlog wait longest, so only those are followed.
		beginsBacklog := sample.EndTotal > previous.EndTotal && sample.CommittedTotal >= previous.EndTotal
		followsGap := sample.At.Sub(previous.At) > 2*sampleInterval
		if !hasSeenCycleBegin || !beginsBacklog || followsGap {
			continue
		}

		committedAt, found := findCommitOf(samples[i:], sample.EndTotal)
		if found && committedAt.Before(until.Add(sampleInterval)) {
			waits = append(waits, committedAt.Sub(sample.At))
		}
	}

	return median(waits), len(waits) > 0
}

// findCommitOf returns the time of the first sample at which the group had committed up to a sum of offsets.
func findCommitOf(samples []diagnose.LagPoint, total int64) (at time.Time, found bool) {
	for _, sample := range samples {
		if sample.CommittedTotal >= total {
			return sample.At, true
		}
	}
	return time.Time{}, false
}

// dropTopicPauses forgets the pause of a quiet partition whose owner has since read another to its end. That consumer
// doesn't let records wait, so the pause was the topic's.
func dropTopicPauses(partitions []Partition, schedule diagnose.Schedule) {
	if schedule.CommitPauseSeconds != 0 {
		return
	}

	for i, partition := range partitions {
		if partition.Owner == "" || !partition.mayPauseForRecords() {
			continue
		}

		isFinished := func(other *Partition) bool { return other.Lag == 0 }
		if slices.ContainsFunc(partition.listOwnersMoves(SmoothPause), isFinished) {
			partitions[i].Pause = 0
		}
	}
}

// mayPauseForRecords reports whether the partition's pause may be the topic's rather than the consumer's: the consumer
// had kept up, and committed a single record.
func (p Partition) mayPauseForRecords() bool {
	committedOneRecord := p.lastCommitSize > 0 && p.lastCommitSize <= 1+MarkerLag
	return committedOneRecord && p.Arrived.After(p.Still)
}
