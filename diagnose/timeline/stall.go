package timeline

import (
	"slices"
	"time"
)

// This file is the only one that says when a partition has stalled. An offset that stands still while records wait
// goes through three stages:
//
//   - It is resting from half of its stall timeout. It is no longer known to be well.
//   - It has stalled after its stall timeout. The rules then name a cause.
//   - It is an outage once neither a long batch nor a restart explains the wait.

const (
	// firstCommitWait is how long a group may take for a commit while its pace is unknown: checkpoints of 10 minutes are
	// common.
	firstCommitWait = 12 * time.Minute
	// newPartitionWait is how long consumers may take to see a new partition (metadata.max.age.ms).
	newPartitionWait = 5 * time.Minute
	// LongestBatch is how long a consumer that has fetched many records may go without a commit. One that hangs is
	// evicted after OutageWait, and people should hear of it before then.
	LongestBatch = 3*time.Minute + 30*time.Second
)

// StallTimeout is how long the partition may rest, given its delay, its usual pause and the commits that failovers have
// cost it.
func (p Partition) StallTimeout() time.Duration {
	usual := max(p.Delay+MinStallTimeout, allowForPause(p.Pause))
	if p.timeline == nil || p.RestingSince.IsZero() {
		return usual
	}

	// A failover excuses no partition that had stalled before it.
	failovers := p.timeline.countFailovers(Span{From: p.RestingSince, To: p.RestingSince.Add(usual)})
	lost := time.Duration(failovers) * min(p.Pause, longestFailoverCost)

	return max(usual, allowForPause(p.Pause)+lost)
}

// allowForPause lets a partition miss a commit or two, but rest for no more than an hour longer than usual.
func allowForPause(usual time.Duration) time.Duration { return min(UsualPauses*usual, usual+time.Hour) }

// LongestPause is how long the partition's owner may go without a commit there, whatever it has fetched and however
// often it is replaced.
func (p Partition) LongestPause() time.Duration {
	if p.commitsWithin > 0 && !p.HiddenDelay {
		needed := max(LongestBatch, p.commitsWithin+sampleInterval, p.lastBatch*3/2)
		return p.Delay + min(OutageWait, needed)
	}
	return max(p.Delay+LongestBatch, p.AllowWait())
}

// isWaiting reports whether records wait at an unchanged offset, and not just for their turn.
func (p Partition) isWaiting() bool { return !p.RestingSince.IsZero() && !p.Queued }

// hasRestedFor reports whether records have waited at an unchanged offset for at least some time.
func (p Partition) hasRestedFor(least time.Duration) bool {
	return !p.RestingSince.IsZero() && p.timeline.now.Sub(p.RestingSince) >= least
}

// Resting reports whether the partition has rested for half of its stall timeout, or is in an outage. It is then no longer
// known to be well, and Out is the pace of an earlier time.
func (p Partition) Resting() bool {
	// The delay doesn't count here: it is known only by the topic's name, which proves no health.
	stallTimeout := max(MinStallTimeout, UsualPauses*p.Pause)

	// Only a consumer that was seen to let records wait earns more than the shortest stall timeout.
	if p.mayPauseForRecords() && p.timeline.group.Schedule.CommitPauseSeconds == 0 {
		stallTimeout = MinStallTimeout
	}

	return (p.isWaiting() && p.hasRestedFor(max(stallTimeout/2, p.timeline.MaxLag))) || p.IsOutage()
}

// AwaitsTurn reports whether the partition would be resting, if its owner didn't work off another backlog.
func (p Partition) AwaitsTurn() bool { return p.Queued && p.hasRestedFor(MinStallTimeout/2) }

// Stalled reports whether records have waited at an unchanged offset for the partition's stall timeout, or it is in an
// outage.
func (p Partition) Stalled() bool {
	return (p.isWaiting() && p.hasRestedFor(p.StallTimeout())) || p.IsOutage()
}

// IsOutage reports whether records have waited for longer than a full batch or a restart would explain.
func (p Partition) IsOutage() bool { return p.isWaiting() && !p.OutageAt().After(p.timeline.now) }

// OutageAt is when a resting partition becomes an outage.
func (p Partition) OutageAt() time.Time {
	due := p.findUsualOutage()
	if p.DeclaredBatch > 0 && p.timeline.MaxLag == 0 {
		return Later(due, p.WaitingSince.Add(p.DeclaredBatch))
	}
	return due
}

// findUsualOutage is OutageAt for an owner that has chosen no poll limit.
func (p Partition) findUsualOutage() time.Time {
	t := p.timeline

	switch {
	case t.MaxLag > 0:
		return p.RestingSince.Add(t.MaxLag)
	case p.Committed < 0 && p.Owner == "":
		return p.RestingSince.Add(newPartitionWait)
	case p.Untracked && !t.HasRestartedSince(p.RestingSince):
		return p.RestingSince.Add(firstCommitWait)
	}

	// No excuse reaches beyond the deadline.
	start, isDeploy := p.findFreshStart()
	deadline := start.Add(p.LongestPause())

	// A deploy makes no record younger, so the records' own wait still counts once the new owner has had a chance.
	if isDeploy {
		recordsOverdue := p.WaitingSince.Add(max(p.Delay+warningWait, p.LongestPause()))
		newOwnerHadChance := start.Add(MinStallTimeout/2 + p.Pause)
		deadline = Earlier(deadline, Later(recordsOverdue, newOwnerHadChance))
	}

	// A rebalance waits for each member that was stopped without a LeaveGroup, one after the other.
	awaitsStoppedMembers := t.Rebalancing && t.lastLeft.After(p.RestingSince)
	if p.MayBeInBatch || p.Lag == 1 || awaitsStoppedMembers {
		return deadline
	}

	due := Later(p.RestingSince, start).Add(p.AllowWait())

	if p.mayHavePassedOnUnread() {
		due = Later(due, t.lastLeft.Add(MinStallTimeout/2))
	}

	// The owner's first commit after a slow call covers only what it had in hand.
	if resumed := p.findOwnersNextCommit(); !resumed.IsZero() {
		due = Later(due, resumed.Add(p.Pause+sampleInterval))
	}

	return Earlier(due, deadline)
}

// mayHavePassedOnUnread reports whether the partition may rest because members have left, while the group reads others.
// A scale-down may hand it from one stopped member to the next, and after a deploy its new owner may begin elsewhere.
func (p Partition) mayHavePassedOnUnread() bool {
	t := p.timeline
	if !t.lastLeft.After(p.RestingSince) {
		return false
	}

	isScaleDown := !t.lastJoined.After(p.RestingSince) && t.lastMove.After(p.RestingSince.Add(SmoothPause))
	readsSinceLastLeft := !t.lastJoined.After(t.lastLeft) && t.lastMove.After(t.lastLeft)

	return isScaleDown || readsSinceLastLeft
}

// findOwnersNextCommit returns when the owner first committed any partition after this one came to rest, or zero.
func (p Partition) findOwnersNextCommit() time.Time {
	_, later := p.timeline.index.splitCommitTimes(p.Owner, p.RestingSince)
	if p.Owner == "" || len(later) == 0 {
		return time.Time{}
	}

	return later[0]
}

// findFreshStart returns when the partition's stall timeout began: when it came to rest, when the group came back after
// that, or when its first new owner came after either. It also reports whether that was as soon as in a deploy.
func (p Partition) findFreshStart() (start time.Time, isDeploy bool) {
	t := p.timeline
	start = t.AfterFreshStart(p.WaitingSince)

	groupCameBack := start.After(p.WaitingSince)
	cameBackQuickly := groupCameBack && t.wasDownBriefly()

	if p.handedOver.After(start) && p.handedOver.Sub(start) < p.LongestPause() {
		return p.handedOver, cameBackQuickly || !groupCameBack
	}

	return start, cameBackQuickly
}

// findHandover returns when a resting partition's owner got it, unless it has changed hands more than once since. A
// deploy needn't empty the group, and its consumers get one fresh start too. So do those that join a group which is
// just back: under KIP-848 the first member keeps every partition until its batch is done.
func (p Partition) findHandover() time.Time {
	if p.Owner == "" || !p.hasRestedFor(MinStallTimeout/2) {
		return time.Time{}
	}

	since := p.timeline.AfterFreshStart(p.RestingSince)

	var previousOwner string
	var lastHandover time.Time
	handovers := 0

	for _, held := range p.timeline.index.holdings[p.TopicPartition] {
		at := p.timeline.group.History.Records[held.record].At
		changesHands := previousOwner != "" && held.member.ID != previousOwner

		if changesHands && at.After(since) {
			lastHandover = at
			handovers++
		}
		previousOwner = held.member.ID
	}

	if handovers != 1 {
		return time.Time{}
	}

	return lastHandover
}

// StandsAtRecord reports whether the offset has stood before one record for its stall timeout, whoever has owned the
// partition meanwhile. Unlike Stalled it counts a lag that may be a marker: the last record may be one that crashes
// its readers.
func (p Partition) StandsAtRecord() bool {
	switch {
	case p.Waiting() <= 0:
		return false
	case p.Committed < 0:
		return true
	case p.OffsetDeleted() || p.Still.IsZero():
		return false
	}

	stood := p.timeline.now.Sub(Later(p.Still, p.WaitingSince))
	return stood >= min(p.StallTimeout(), p.LongestPause())
}

// Since returns the partition as a member sees it that got it at a moment: it has rested since then at most.
func (p Partition) Since(at time.Time) Partition {
	p.RestingSince = Later(p.RestingSince, at)
	p.WaitingSince = Later(p.WaitingSince, at)
	return p
}

// CommitsAsUsual reports whether no partition with a backlog has skipped several commits. Skipped commits are too
// little for a sign, and too much to say that the group keeps up.
func (t *Timeline) CommitsAsUsual() bool {
	return !slices.ContainsFunc(t.Partitions, func(p Partition) bool {
		if !p.isWaiting() || p.Pause <= 0 {
			return false
		}

		severalPauses := max(SmoothPause, UsualPauses*p.Pause)
		hasSkippedCommits := t.now.Sub(p.Still) > severalPauses
		hasBacklog := float64(p.Lag) > max(FewRecords, p.In.PerMinute*severalPauses.Minutes())

		return hasSkippedCommits && hasBacklog
	})
}
