package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// This file is the only one that says when a partition has stalled. An offset that stands still while records wait is
// first nothing, then resting, then stalled, and then an outage.

const (
	// firstCommit is how long a group without a habit may take for a commit: checkpoints of 10 minutes are common.
	firstCommit = 12 * time.Minute
	// newPartition is how long consumers may take to see one (metadata.max.age.ms).
	newPartition = 5 * time.Minute
	// LongestBatch is how long a consumer with much in hand may go without a commit. One that hangs is evicted after
	// OutageWait, and people should hear of it before then.
	LongestBatch = 3*time.Minute + 30*time.Second
)

// Stalled reports whether records have waited at an unchanged offset for longer than its habit allows. That has a cause.
func (p Partition) Stalled() bool {
	return (p.isWaiting() && p.of.now.Sub(p.Rests) >= p.Patience()) || p.IsOutage()
}

// IsOutage reports whether they have waited for longer than a full batch or a restart would explain.
func (p Partition) IsOutage() bool { return p.isWaiting() && !p.OutageAt().After(p.of.now) }

// StandsAtRecord reports whether the offset has stood before one record for its patience, whoever has owned it meanwhile.
// Unlike Stalled it counts a lag that may be a marker: the last record may be one that crashes its readers.
func (p Partition) StandsAtRecord() bool {
	stood := p.of.now.Sub(latest(p.Still, p.Waits))
	return p.Waiting() > 0 && (p.Committed < 0 || (!p.OffsetDeleted() && !p.Still.IsZero() && stood >= min(p.Patience(), p.LongestPause())))
}

// Since returns the partition as one sees it who got it at a moment.
func (p Partition) Since(at time.Time) Partition {
	p.Rests, p.Waits = latest(p.Rests, at), latest(p.Waits, at)
	return p
}

// Resting holds from half of a partition's patience, and in an outage. It is then no longer known to be well, and
// Out is the pace of an earlier time. Only a consumer that was seen to let records wait earns more than the least patience.
func (p Partition) Resting() bool {
	patience := Partition{Pause: p.Pause}.Patience() // a delay is known only by a name, which proves no health
	if p.pausesForRecords() && p.of.group.Habit.CommitPauseSeconds == 0 {
		patience = MinPatience
	}
	return (p.isWaiting() && p.of.now.Sub(p.Rests) >= max(patience/2, p.of.MaxLag)) || p.IsOutage()
}

// AwaitsTurn reports whether it would be resting, if its owner didn't work off another backlog.
func (p Partition) AwaitsTurn() bool {
	return p.Queued && !p.Rests.IsZero() && p.of.now.Sub(p.Rests) >= MinPatience/2
}

func (p Partition) isWaiting() bool { return !p.Rests.IsZero() && !p.Queued }

// OutageAt is when a resting partition becomes an outage.
func (p Partition) OutageAt() time.Time {
	due := p.findUsualOutage()
	if p.DeclaredBatch > 0 && p.of.MaxLag == 0 {
		return latest(due, p.Waits.Add(p.DeclaredBatch))
	}
	return due
}

// findUsualOutage is OutageAt for an owner that has chosen no poll limit.
func (p Partition) findUsualOutage() time.Time {
	t := p.of
	switch {
	case t.MaxLag > 0:
		return p.Rests.Add(t.MaxLag)
	case p.Committed < 0 && p.Owner == "":
		return p.Rests.Add(newPartition)
	case p.Untracked && !t.HasRestartedSince(p.Rests):
		return p.Rests.Add(firstCommit)
	}

	start, isDeploy := p.findFreshStart()
	last := start.Add(p.LongestPause())
	if isDeploy { // it doesn't make a record any younger
		last = earliest(last, latest(p.Waits.Add(max(p.Delay+warningWait, p.LongestPause())), start.Add(MinPatience/2+p.Pause)))
	}

	// A rebalance waits for each member that was stopped without a LeaveGroup, one after the other.
	if p.MayBeInBatch || p.Lag == 1 || (t.Rebalancing && t.lastLeft.After(p.Rests)) {
		return last
	}

	due := latest(p.Rests, start).Add(p.AllowWait())

	// A scale-down may hand it from one stopped member to the next, and after a deploy its new owner may begin elsewhere.
	isScaleDown := !t.lastJoined.After(p.Rests) && t.hasMovedSince(p.Rests.Add(SmoothPause))
	if t.lastLeft.After(p.Rests) && (isScaleDown || (!t.lastJoined.After(t.lastLeft) && t.hasMovedSince(t.lastLeft))) {
		due = latest(due, t.lastLeft.Add(MinPatience/2))
	}

	// The owner's first commit after a slow call covers only what it had in hand.
	if resumed := p.findOwnersNextCommit(); !resumed.IsZero() {
		due = latest(due, resumed.Add(p.Pause+sampleInterval))
	}

	return earliest(due, last)
}

// findOwnersNextCommit returns when its owner first committed any partition after this one came to rest, or zero.
func (p Partition) findOwnersNextCommit() time.Time {
	commits := p.of.group.History.Commits
	first, _ := slices.BinarySearchFunc(commits, p.Rests, func(c diagnose.Commit, at time.Time) int { return c.At.Compare(at) })
	for _, c := range commits[first:] {
		if p.Owner != "" && p.of.owners[c.TopicPartition] == p.Owner {
			return c.At
		}
	}

	return time.Time{}
}

// hasMovedSince reports whether any offset of the group has changed after a moment.
func (t *Timeline) hasMovedSince(at time.Time) bool {
	return slices.ContainsFunc(t.Partitions, func(p Partition) bool { return p.Still.After(at) })
}

// findFreshStart returns when its patience began: when it came to rest, when the group came back after that, or when its
// first new owner came after either. It also reports whether that was as soon as in a deploy.
func (p Partition) findFreshStart() (at time.Time, isDeploy bool) {
	t := p.of
	at = t.AfterFreshStart(p.Waits)
	isBack := at.After(p.Waits)
	n := len(t.Runs)
	isDeploy = isBack && n > 0 && t.Count > 0 && t.Started.Sub(t.Runs[n-1].To) <= MinPatience

	if p.handedOver.After(at) && p.handedOver.Sub(at) < p.LongestPause() {
		return p.handedOver, isDeploy || !isBack
	}

	return at, isDeploy
}

// Patience is how long its habit lets the partition rest.
func (p Partition) Patience() time.Duration { return max(p.Delay+MinPatience, UsualPauses*p.Pause) }

// LongestPause is how long its owner may go without a commit there, whatever it has in hand and however often it is replaced.
func (p Partition) LongestPause() time.Duration {
	if p.commitsWithin > 0 && !p.HiddenDelay {
		return p.Delay + min(OutageWait, max(LongestBatch, p.commitsWithin+sampleInterval, p.lastBatch*3/2))
	}
	return max(p.Delay+LongestBatch, p.AllowWait())
}

// pausesForRecords says that its pause may be the topic's rather than the consumer's: it had kept up, and committed a
// single record.
func (p Partition) pausesForRecords() bool {
	return p.step > 0 && p.step <= 1+MarkerLag && p.Arrived.After(p.Still)
}

// CommitsAsUsual reports whether no partition with a backlog has skipped several commits. That is too little for a
// sign, and too much to say that the group keeps up.
func (t *Timeline) CommitsAsUsual() bool {
	return !slices.ContainsFunc(t.Partitions, func(p Partition) bool {
		long := max(SmoothPause, UsualPauses*p.Pause)
		return p.isWaiting() && p.Pause > 0 && t.now.Sub(p.Still) > long && float64(p.Lag) > max(FewRecords, p.In.PerMinute*long.Minutes())
	})
}
