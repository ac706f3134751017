package lost

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Between two evictions of a loop, the group shows a stall, a skew or a rebalance that waits. Those are the loop's phases,
// and a check must give the same answer in whichever it runs.

// minDeaths is how many processes must die in a row to make a loop. A deploy and its rollback may kill two.
const minDeaths = 3

// Loop is a group's evictions of one class, and whether they will go on.
type Loop struct {
	// losses are oldest first, and include those from before the window that later ones repeat.
	losses Losses
	// period is the longest time that an eviction took to be repeated, or 0.
	period time.Duration
	// stuck are the evicted members' partitions that have lag, and haven't moved since.
	stuck []diagnose.PartitionProgress
	// GoesOn says that another eviction is to be expected.
	GoesOn bool
}

// FindLoop returns the loop of a class, which is zero without a harmful eviction of it.
func (g *Group) FindLoop(class diagnose.Class) (loop Loop) {
	evictions := g.ListEvictions(class)
	if evictions.All((*Loss).IsHarmless) || evictions[0].isFromLogOnly() || !evictions[0].namesTimer() {
		return loop
	}
	if class.Is(diagnose.ProcessDied) {
		return traceDeaths(evictions)
	}

	loop = traceRepeats(evictions, func(l *Loss) bool { return l.Row.Cause == evictions[0].Row.Cause && !l.IsHarmless() })

	lastDrop := map[diagnose.TopicPartition]time.Time{}
	for _, l := range loop.losses {
		for _, partition := range l.Member.Partitions {
			lastDrop[partition] = l.Out.To
		}
	}

	for _, partition := range g.Timeline.Partitions {
		if !partition.RestingSince.IsZero() && partition.RestingSince.Before(lastDrop[partition.TopicPartition]) && !loop.isQueued(partition) {
			loop.stuck = append(loop.stuck, partition.PartitionProgress)
		}
	}

	loop.GoesOn = (loop.isWithinPeriod() && !loop.hasRecovered()) || loop.expectsNextEviction() || !loop.findNextWait().IsZero()
	return loop
}

// traceRepeats adds to some evictions the earlier ones that they repeat, as far as those count.
func traceRepeats(evictions Losses, counts func(*Loss) bool) (loop Loop) {
	isIn := map[*Loss]bool{}

	for _, l := range evictions {
		for ; l != nil && !isIn[l]; l = l.repeated {
			isIn[l], loop.losses = true, append(loop.losses, l)
			if l.repeated == nil || !counts(l.repeated) || l.followsRollback() {
				break
			}

			loop.period = max(loop.period, l.Out.To.Sub(l.repeated.Out.To))
		}
	}

	loop.losses = loop.losses.OldestFirst()
	return loop
}

// followsRollback reports whether all members had longer timeouts for a while since the eviction that this one repeats.
func (l *Loss) followsRollback() bool {
	hasNoMoreTime := func(member diagnose.RecordMember) bool {
		return member.RebalanceTimeoutMS <= l.Member.RebalanceTimeoutMS && member.SessionTimeoutMS <= l.Member.SessionTimeoutMS
	}
	if !l.Rebalance.Known || !l.repeated.isListed() || l.last <= l.repeated.last {
		return false
	}

	return slices.ContainsFunc(l.group.Listings[l.repeated.last+1:l.last], func(listing timeline.Listing) bool {
		return len(listing.Members) > 0 && !slices.ContainsFunc(listing.Members, hasNoMoreTime)
	})
}

// traceDeaths finds the consumers that keep dying. Kubernetes waits longer before each restart, so the first deaths look
// like replaced processes, and only the latest pauses predict the next. One that hung may have been killed for that.
func traceDeaths(deaths Losses) (loop Loop) {
	for _, last := range deaths.Consumers() {
		var chain Losses
		for l := last; l != nil && l.Class().Is(diagnose.ProcessDied) && !l.IsHarmless(); l = l.previous {
			chain = append(chain, l)
		}

		isSudden := func(l *Loss) bool { return l.AtSession != TooLong }
		if !isSudden(last) || len(chain.keep(isSudden)) < minDeaths {
			continue
		}

		loop.losses = append(loop.losses, chain...)
		for i := 1; i < minDeaths; i++ {
			loop.period = max(loop.period, chain[i-1].Out.To.Sub(chain[i].Out.To))
		}
	}

	loop.losses = loop.losses.OldestFirst()
	loop.GoesOn = loop.isWithinPeriod() && !loop.hasRecovered()

	return loop
}

func (p Loop) group() *Group { return p.losses[0].group }

func (p Loop) isOfBatches() bool {
	return len(p.losses) > 0 && p.losses[0].Row.Cause == diagnose.PollInterval
}

func (p Loop) isWithinPeriod() bool {
	return p.period > 0 && p.losses.Last().Age() <= p.period*3/2+firstCommitDelay
}

// isQueued reports whether a partition stands still only because its owner works on another.
func (p Loop) isQueued(partition timeline.Partition) bool {
	batchesFinish := partition.Queued && partition.Pause > firstCommitDelay
	isWorkedOn := func(other diagnose.PartitionProgress) bool {
		hasMoreLag := other.End-other.Committed > partition.End-partition.Committed
		return other.Still.After(p.losses.Last().Out.To) && (hasMoreLag || batchesFinish)
	}

	owned := p.group().listProgress(p.group().Present().Member(partition.Owner).Partitions)
	return partition.Owner != "" && (partition.WaitsInCatchUp() || slices.ContainsFunc(owned, isWorkedOn))
}

// hasRecovered reports whether nothing is stuck, and the group was restarted or the slow batch's heir commits again.
func (p Loop) hasRecovered() bool {
	last := p.losses.Last()
	commits := p.group().commits.RequestTimes
	commitsSince := len(commits) - len(timeline.TimesUntil(commits, last.Out.To.Add(firstCommitDelay)))
	hasFinishedBatch := p.isOfBatches() && p.period > 0 && last.LastCommit.IsZero() && commitsSince >= 2

	return len(p.stuck) == 0 && (last.findLaterDeploy() != nil || !last.findLaterRestart().IsZero() || hasFinishedBatch)
}

// expectsNextEviction reports whether a partition is stuck again, and not yet for longer than an eviction takes.
func (p Loop) expectsNextEviction() bool {
	last, g := p.losses.Last(), p.group()
	stall, isStalled := g.Health().Sign(diagnose.SignStalled)
	lastRecord, _ := diagnose.LastRecord(g.Group)

	takes := last.Stall.Max
	if p.isOfBatches() {
		takes = last.Poll.Duration + last.Session.Duration
	}

	isItsPartition := stall.Partition.Topic == "" || slices.Contains(last.Member.Partitions, stall.Partition) || last.stoppedItsHeir()
	isItsConsumer := last.IsBack() && slices.Contains(g.Present().Member(last.Back.Member.ID).Partitions, stall.Partition)
	isPassedOn := isItsConsumer || (isItsPartition && (last.IsBack() || stall.Since.Sub(last.Out.To) <= firstCommitDelay))
	stallsAgain := isStalled && p.isOfBatches() && (p.period > 0 || isPassedOn)

	stuckSince := timeline.Later(timeline.Later(last.Out.To, stall.Since), lastRecord.At)
	return (len(p.stuck) > 0 || stallsAgain) && g.now().Sub(stuckSince) <= takes+sameMoment
}

// stoppedItsHeir reports whether one of the member's partitions has lag, and hasn't moved since it was handed over.
func (l *Loss) stoppedItsHeir() bool {
	return slices.ContainsFunc(l.group.Timeline.Partitions, func(partition timeline.Partition) bool {
		stoppedAtDrop := !partition.RestingSince.IsZero() && partition.RestingSince.Sub(l.Out.To).Abs() <= heartbeat
		return stoppedAtDrop && !partition.Queued && slices.Contains(l.Member.Partitions, partition.TopicPartition)
	})
}

// findNextWait returns since when the group has been stuck in a rebalance again, after one that timed out.
func (p Loop) findNextWait() (since time.Time) {
	if len(p.losses) == 0 || !p.losses.Last().Is(diagnose.RebalanceTimeout) {
		return since
	}

	last, g := p.losses.Last(), p.group()
	lastRecord, _ := diagnose.LastRecord(g.Group)

	stall, isStalled := g.FindSign(diagnose.SignStalled)
	since = timeline.Later(last.Out.To, lastRecord.At)
	for _, partition := range g.Progress.Partitions {
		if !isStalled {
			stall.Since = timeline.Later(stall.Since, partition.Still)
		}
	}
	since = timeline.Later(since, stall.Since)

	waited := g.now().Sub(since)
	if !g.Timeline.Rebalancing || g.Timeline.CountUnread() == 0 || waited < timeline.UsualRebalance || waited > cmp.Or(last.Rebalance.known(), DefaultPollLimit)+sameMoment {
		return time.Time{}
	}

	return since
}

// Explains reports whether the loop explains a finding about one of its phases.
func (p Loop) Explains(class diagnose.Class) bool {
	switch class { // a loop that goes on explains the other phases
	case diagnose.OffsetRewound:
		return p.RewoundAtReturn()
	case diagnose.StuckPartition:
		return p.GoesOn && len(p.stuck) > 0 && p.isOfBatches()
	default:
		return p.GoesOn
	}
}

// RewoundAtReturn reports whether offsets went back as an evicted member committed its old batch. A reset goes further.
func (p Loop) RewoundAtReturn() bool {
	return p.losses.Any(func(l *Loss) bool {
		rewind, isRewound := l.group.FindSign(diagnose.SignRewound)
		return isRewound && l.IsBack() && rewind.Since.Sub(l.Back.At).Abs() <= sameMoment && !l.group.Timeline.WasRewoundPast(l.Out.From)
	})
}

// findBacklog is No if even one member had kept up, since each eviction leaves a backlog for the next.
func (p Loop) findBacklog() diagnose.Answer {
	for _, answer := range []diagnose.Answer{no, yes} {
		if p.losses.Any(func(l *Loss) bool { return l.Work.Behind == answer }) {
			return answer
		}
	}

	return diagnose.Unknown
}

func (p Loop) findLongestStuck() diagnose.PartitionProgress {
	return slices.MinFunc(p.stuck, func(a, b diagnose.PartitionProgress) int { return a.Still.Compare(b.Still) })
}

// restartsBatch reports whether the batch that got a member evicted stops its next owner too.
func (p Loop) restartsBatch() bool {
	if !p.GoesOn || len(p.stuck) == 0 || !p.isOfBatches() {
		return false
	}

	last := p.losses.Last()
	if p.period == 0 {
		return last.Age() >= firstCommitDelay && p.group().CountMembers() > 0 && p.findBacklog() == yes
	}

	// A large group that has just lost members nearly always has a partition that awaits its new owner's first commit.
	stall, _ := p.group().FindSign(diagnose.SignStalled)
	restsSince := p.findLongestStuck().Still
	stoodAtEarlierDrop := p.losses.Any(func(l *Loss) bool { return l.Age() >= firstCommitDelay && l.Out.To.After(restsSince) })

	return last.Age() >= firstCommitDelay || !stall.Partial || stoodAtEarlierDrop
}

// neverFinishesBatch stays false after a single commit, so that the headline doesn't change with each eviction.
func (p Loop) neverFinishesBatch() bool {
	if !p.restartsBatch() || p.findBacklog() != yes {
		return false
	}

	evictions := p.group().evictions
	first := cmp.Or(evictions.First, p.losses[0].Out.To)
	if evictions.Restart.Relapses > 0 { // the restart may have brought smaller batches
		first = p.losses.Last().Out.To
	}

	return !evictions.Restart.IsCalm && p.findLongestStuck().Still.Before(first)
}

// batchesFinish reports whether the evictions have ended, and the consumers work off the backlog.
func (p Loop) batchesFinish() bool {
	if !p.isOfBatches() || p.GoesOn || !p.hasRecovered() {
		return false
	}

	g := p.group()
	behind, _ := g.Health().Sign(diagnose.SignBehind)
	hasMoved := func(partition diagnose.PartitionProgress) bool { return partition.Still.After(g.Losses.Last().Out.To) }

	return behind.PerMinute < 0 && behind.UsualPauseSeconds > 0 && slices.ContainsFunc(g.listProgress([]diagnose.TopicPartition{behind.Partition}), hasMoved)
}

// findNextOwner returns who holds a stuck partition now, preferably one that has had time to commit.
func (p Loop) findNextOwner() (owner Arrival) {
	if !p.GoesOn || (p.losses.Last().Age() < firstCommitDelay && !p.group().hasStoppedAsWhole()) {
		return owner
	}

	g := p.group()
	stall, _ := g.FindSign(diagnose.SignStalled)

	for _, partition := range slices.Concat(p.stuck, g.listProgress([]diagnose.TopicPartition{stall.Partition})) {
		if member, isListed := g.Present().Find(partition.Owner); isListed {
			first := slices.IndexFunc(g.Listings, func(listing timeline.Listing) bool { return listing.Has(member.ID) })
			if owner = (Arrival{member, g.Listings[first].From, first}); g.now().Sub(owner.At) >= firstCommitDelay {
				break
			}
		}
	}

	return owner
}
