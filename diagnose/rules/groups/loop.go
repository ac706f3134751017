package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// An eviction loop: a cause that leaves the process alive can evict it again, or evict whoever inherits its
// records. Between two evictions the group shows a stall, a skew or a rebalance that waits. While the loop lasts,
// those are its phases, and get no findings of their own.

const (
	// maxEarlier is how many losses from before the window are kept. A group with more members than this keeps one for
	// each member.
	maxEarlier = 50
	// minDeaths is how many processes must die in a row to make a loop. A deploy and its rollback may kill two.
	minDeaths = 3
	// firstCommitDelay is how long the next owner of a partition may take for its first commit.
	firstCommitDelay = 30 * time.Second
)

// loop is a group's evictions for one cause, together with whether they repeat and will go on. In a typical loop, a
// batch takes longer than max.poll.interval.ms, its consumer is evicted, and the next owner of the partition is evicted
// on the same batch.
type loop struct {
	cause *lossCause
	// losses are the evictions, oldest first. They include those from before the window that later ones repeat.
	losses []*loss
	// period is the longest time between an eviction and the next one that repeats it. It is 0 if no eviction was
	// repeated.
	period time.Duration
	// stuck are the evicted members' partitions that have lag and haven't moved since.
	stuck []diagnose.PartitionProgress
	// ongoing says that another eviction is to be expected.
	ongoing bool
}

// forgetTransientMembers removes losses that cost the group no working consumer. One kind is a member id that joined
// during a rebalance, and was dropped with a real member before it ever got partitions. It belongs to a JoinGroup that
// its client gave up, or to a newcomer that was stopped with the rest.
//
// The other kind follows a rebalance that timed out. The coordinator then assigns partitions even to an id whose
// JoinGroup was given up, and that id expires one session timeout later.
func (s *groupHistory) forgetTransientMembers() {
	dropsOwner := map[int]bool{} // by group record: whether it drops a member that held partitions
	var timedOut []time.Time     // the ends of the rebalances that waited for a member in vain

	for _, l := range s.losses {
		if len(l.member.Partitions) > 0 {
			dropsOwner[l.record] = true
		}
		if l.record >= 0 && l.decision.is(diagnose.RebalanceTimeout) {
			timedOut = append(timedOut, l.dropRecord().From)
		}
	}

	s.losses = slices.DeleteFunc(s.losses, func(l *loss) bool {
		wentWithOwner := s.isClassic() && l.record > 0 && dropsOwner[l.record]
		wasNeverAssigned := len(l.member.Partitions) == 0 && l.assignedAt().IsZero()
		wasAbandoned := slices.ContainsFunc(timedOut, l.assignedAt().Equal) && l.hasActiveTwin()

		return (wentWithOwner && wasNeverAssigned) || wasAbandoned
	})
}

// hasActiveTwin reports whether the member never committed, while a second member id of the same client and host was
// listed beside it and stayed. The client has then probably given up a JoinGroup and joined again, and the lost id was
// never a working consumer.
func (l *loss) hasActiveTwin() bool {
	if l.silence.known || l.dropListing < 0 || l.joined.IsZero() {
		return false
	}

	past := l.history

	return slices.ContainsFunc(past.listings[l.dropListing].Members, func(other diagnose.RecordMember) bool {
		return keyOfClientOnHost(other) == keyOfClientOnHost(l.member) && past.listings[l.lastListing].Has(other.ID)
	})
}

// findLoop returns the group's evictions for a cause that can repeat, such as a poll timeout. The result says how far
// apart they are, which partitions have been stuck since, and whether another eviction is to be expected. It is empty
// if the window has no harmful eviction for that cause.
func (s *groupHistory) findLoop(cause *lossCause) loop {
	decided := s.listEvictions(cause.Class)
	canRepeat := cause.recurs || cause.endsProcess
	if !canRepeat || lossScope(decided).areHarmless() || decided[0].isFromLogOnly() {
		return loop{}
	}

	if cause.endsProcess {
		return s.findRestartLoop(cause)
	}

	found := s.traceRepetitions(cause, decided)
	holders := indexByPartition(found.losses)

	for _, partition := range timeline.Of(s.facts, s.group).Partitions {
		if found.isStuck(partition, holders[partition.TopicPartition]) {
			found.stuck = append(found.stuck, partition.PartitionProgress)
		}
	}

	found.ongoing = (found.isWithinPeriod() && !found.hasRecovered()) || found.expectsNextEviction() || found.waitsAgain()

	return found
}

// isStuck reports whether a partition has unread records, and its committed offset hasn't moved since before one of its
// owners was evicted. holders are the evicted members that held the partition, as indexes into p.losses.
func (p loop) isStuck(partition timeline.Partition, holders []int) bool {
	if partition.RestingSince.IsZero() || p.isQueued(partition) {
		return false
	}

	return slices.ContainsFunc(holders, func(i int) bool { return partition.RestingSince.Before(p.losses[i].droppedBy) })
}

// findRestartLoop looks for a process that keeps dying and being restarted. The result is empty unless one consumer
// died at least minDeaths times in a row, the last time in the window.
//
// Kubernetes waits longer before each restart. At first the new process joins before the old session expires, so that
// the loss looks like a replaced process. Later it looks like a process that is gone, so both causes count. A process
// that hung before it died may have been killed for hanging. Its death isn't counted, but the deaths before and after
// it still count as being in a row.
func (s *groupHistory) findRestartLoop(cause *lossCause) loop {
	deaths := slices.DeleteFunc(slices.Concat(s.earlier, s.losses), func(l *loss) bool {
		return l.decision.lossCause == nil || !l.decision.lossCause.endsProcess || l.didNoHarm()
	})
	hungFirst := func(i int) bool { return deaths[i].outlivedSession() }

	found := loop{cause: cause}
	index := newLossIndex(deaths)
	inLoop := make([]bool, len(deaths))

	for last, death := range slices.Backward(deaths) {
		if death.droppedBy.Before(s.facts.From()) {
			break
		}
		if inLoop[last] || !death.decision.is(cause.Class) || hungFirst(last) {
			continue
		}

		chain := traceRestartChain(index, last)
		sudden := slices.DeleteFunc(slices.Clone(chain), hungFirst)
		if len(sudden) < minDeaths {
			continue
		}

		oldestSudden := slices.Min(sudden)
		for i := 1; i < len(chain) && chain[i] >= oldestSudden; i++ {
			if i < minDeaths { // only the latest pauses predict the next death, since back-offs grow
				pause := deaths[chain[i-1]].droppedBy.Sub(deaths[chain[i]].droppedBy)
				found.period = max(found.period, pause)
			}

			inLoop[last] = true
			inLoop[chain[i]] = true
		}
	}

	for i, death := range deaths {
		if inLoop[i] {
			found.losses = append(found.losses, death)
		}
	}

	found.ongoing = found.isWithinPeriod() && !found.hasRecovered()

	return found
}

// traceRestartChain follows one consumer back through its restarts. It begins at the death with index last, finds the
// death after which that process was started, and so on. It returns the indexes into deaths.losses, newest first.
func traceRestartChain(deaths lossIndex, last int) []int {
	death := deaths.losses[last]
	for _, i := range slices.Backward(deaths.byNextID[death.member.ID]) {
		if i < last && deaths.losses[i].rejoinedAs(death) {
			return append([]int{last}, traceRestartChain(deaths, i)...)
		}
	}

	return []int{last}
}

// isWithinPeriod reports whether the last eviction is so recent that the next one may still come. It allows one and a
// half times the longest interval between two evictions, and the time that a new owner needs for its first commit.
func (p loop) isWithinPeriod() bool {
	return p.period > 0 && p.lastLoss().timeSinceDrop() <= p.period*3/2+firstCommitDelay
}

// isQueued reports whether a partition stands still only because its owner is busy with another partition, so that it
// isn't stuck. That is so while the group works off a backlog. It is also so if the owner has committed on another
// partition since the last eviction, and either that partition has more lag or the owner's batches are slow but do
// finish.
func (p loop) isQueued(partition timeline.Partition) bool {
	if partition.Owner == "" {
		return false
	}
	if partition.WaitsInCatchUp() {
		return true
	}

	last := p.lastLoss()
	batchesFinish := partition.Queued && partition.Pause > firstCommitDelay

	return slices.ContainsFunc(last.history.indexProgress().byOwner[partition.Owner], func(i int) bool {
		other := last.history.group.Progress.Partitions[i]
		isWorkedOn := other.Still.After(last.droppedBy)
		hasMoreLag := other.End-other.Committed > partition.End-partition.Committed

		return isWorkedOn && (hasMoreLag || batchesFinish)
	})
}

func (p loop) lastLoss() *loss { return p.losses[len(p.losses)-1] }

// hasRecovered reports whether the repeated evictions are over. None of the evicted members' partitions may still be
// stuck. Also, either the group was restarted after the last eviction, or the consumer that took over the slow batch
// has finished it and commits again.
func (p loop) hasRecovered() bool {
	if len(p.stuck) > 0 {
		return false
	}

	last := p.lastLoss()
	if last.findLaterDeploy() != nil || !last.findLaterRestart().IsZero() {
		return true
	}

	batchWasInherited := p.cause.causedByBatch && p.period > 0 && last.expiredAtSyncDeadline()

	return batchWasInherited && last.history.countCommitsSince(last.droppedBy.Add(firstCommitDelay)) >= 2
}

func (s *groupHistory) countCommitsSince(t time.Time) int {
	i, _ := slices.BinarySearchFunc(s.commitTimes, t, time.Time.Compare)
	return len(s.commitTimes) - i
}

// expectsNextEviction reports whether a partition is stuck again, so that its owner will probably be evicted next. Once
// the partition has been stuck for longer than an eviction takes, it must be stuck for another reason, and the answer
// is false.
func (p loop) expectsNextEviction() bool {
	last := p.lastLoss()
	past := last.history
	stall, stalled := past.facts.HealthOf(facts.OfGroup(past.group.ID)).Sign(diagnose.SignStalled)

	stuckSince := timeline.Later(last.droppedBy, stall.Since)
	if record, found := diagnose.LastRecord(past.group); found {
		stuckSince = timeline.Later(stuckSince, record.At)
	}

	timeToEviction := last.droppedBy.Sub(last.lastActive())
	if p.cause.causedByBatch {
		timeToEviction = cmp.Or(last.pollLimit(), defaultPollLimit) + last.sessionTimeout()
	}

	mayBeInBatch := stalled && p.cause.causedByBatch
	stallsAgain := mayBeInBatch && (p.period > 0 || last.passesOnToStall(stall))
	isOverdue := past.facts.At().Sub(stuckSince) > timeToEviction+exactWithin

	return (len(p.stuck) > 0 || stallsAgain) && !isOverdue
}

// explainsClass reports whether the repeated evictions explain a finding of the given class about the same group. While
// they go on, they explain effects such as a slow batch. They explain a stuck partition only if a slow batch causes
// them, and offsets that went back only if that happened when an evicted member rejoined.
func (p loop) explainsClass(class diagnose.Class) bool {
	if class == diagnose.OffsetRewound {
		return p.rewoundAtReturn()
	}
	if class == diagnose.StuckPartition {
		return p.ongoing && len(p.stuck) > 0 && p.cause.causedByBatch
	}

	return p.ongoing
}

// rewoundAtReturn reports whether committed offsets went back just when an evicted member rejoined. That happens when
// the member commits the offsets of its old batch, which the next owner had already passed.
func (p loop) rewoundAtReturn() bool {
	return slices.ContainsFunc(p.losses, func(l *loss) bool {
		rewind, rewound := l.history.findSign(diagnose.SignRewound)
		if !rewound || l.rejoin == nil {
			return false
		}

		return rewind.Since.Sub(l.rejoin.at).Abs() <= exactWithin && !l.rewoundPastLoss()
	})
}

// rewoundPastLoss reports whether the group's offsets were later moved back to before where they stood when the member
// was lost. That points to an offset reset. An evicted member's late commit also moves offsets back, but not that far.
func (l *loss) rewoundPastLoss() bool {
	return timeline.Of(l.history.facts, l.history.group).WasRewoundPast(l.droppedAfter)
}

// isHandingOver reports whether the stuck partitions may only be waiting for their new owners' first commit. That is so
// if the last eviction was seconds ago, other partitions are moving, and the stuck ones have moved since all earlier
// evictions. A large group that loses many members at once nearly always has such a partition.
func (p loop) isHandingOver() bool {
	last := p.lastLoss()
	stall, _ := last.history.findSign(diagnose.SignStalled)
	if last.timeSinceDrop() >= firstCommitDelay || !stall.Partial {
		return false
	}

	restsSince := slices.MinFunc(p.stuck, compareLastMove).Still

	return !slices.ContainsFunc(p.losses, func(l *loss) bool {
		return l.timeSinceDrop() >= firstCommitDelay && l.droppedBy.After(restsSince)
	})
}

// restartsBatch reports whether the batch that got a member evicted also stops the consumer that took it over, so that
// the group makes no progress. Either that consumer was evicted too, or it has had a backlog for a while without a
// commit.
func (p loop) restartsBatch() bool {
	if !p.ongoing || len(p.stuck) == 0 || !p.cause.causedByBatch {
		return false
	}
	if p.period > 0 {
		return !p.isHandingOver()
	}

	last := p.lastLoss()
	nextOwnerHadTime := last.timeSinceDrop() >= firstCommitDelay && last.history.countMembers() > 0

	return nextOwnerHadTime && p.findBacklog() == diagnose.Yes
}

// nextOwner is the member that has taken over the records on which an evicted member was stuck.
type nextOwner struct {
	diagnose.RecordMember
	// joined is when the member first appeared in a member list.
	joined time.Time
	// isNew says that the member joined too recently to have committed, so it isn't known to be stuck.
	isNew bool
}

// findNextOwner returns the present owner of a partition that is stuck after an eviction, while the evictions go on. Of
// several owners it prefers one that has had time to commit and hasn't, to one that has only just joined.
func (p loop) findNextOwner() (owner nextOwner, found bool) {
	if !p.ongoing {
		return owner, false
	}

	past := p.lastLoss().history
	if len(past.listings) == 0 {
		return owner, false
	}

	isTooEarly := p.lastLoss().timeSinceDrop() < firstCommitDelay && !past.hasStoppedAsWhole()
	if isTooEarly {
		return owner, false
	}

	stall, stalled := past.findSign(diagnose.SignStalled)
	candidates := slices.Clone(p.stuck)
	for _, partition := range past.group.Progress.Partitions {
		if stalled && partition.TopicPartition == stall.Partition {
			candidates = append(candidates, partition)
		}
	}

	current := past.listings[len(past.listings)-1]
	for _, partition := range candidates {
		member, isListed := current.Find(partition.Owner)
		if !isListed {
			continue
		}

		first := slices.IndexFunc(past.listings, func(listed listing) bool { return listed.Has(partition.Owner) })
		joined := past.listings[first].From
		owner = nextOwner{RecordMember: member, joined: joined, isNew: past.facts.At().Sub(joined) < firstCommitDelay}
		found = true

		if !owner.isNew {
			break
		}
	}

	return owner, found
}

// batchesFinish reports whether evictions for slow batches have ended, as after a restart with a smaller
// max.poll.records. The consumers now finish their batches, and the lag shrinks.
func (p loop) batchesFinish() bool {
	if len(p.losses) == 0 || !p.cause.causedByBatch {
		return false
	}
	if p.ongoing || !p.hasRecovered() {
		return false
	}

	past := p.lastLoss().history
	behind, _ := past.facts.HealthOf(facts.OfGroup(past.group.ID)).Sign(diagnose.SignBehind)
	restarted := past.losses[len(past.losses)-1].droppedBy

	partitions := past.group.Progress.Partitions
	movedSinceRestart := slices.ContainsFunc(partitions, func(partition diagnose.PartitionProgress) bool {
		return partition.TopicPartition == behind.Partition && partition.Still.After(restarted)
	})

	return behind.PerMinute < 0 && behind.UsualPauseSeconds > 0 && movedSinceRestart
}

// declareLoopEffects tells the rule for a cause that repeats, such as a poll timeout, which other findings it explains.
// While the evictions go on, the group also stalls, lags and has offsets that go back. Those are then reported as
// effects of the evictions, and not as separate troubles.
func (f *Membership) declareLoopEffects(rule *facts.Rule, recurring *lossCause) {
	phases := []diagnose.Class{diagnose.SlowBatch, diagnose.StuckPartition, diagnose.HotPartition, diagnose.OffsetRewound}

	// The loops are cached by group, because ranking the findings asks for them many times.
	loops := map[string]loop{}
	loopOf := func(finding diagnose.Finding) loop {
		if _, known := loops[finding.Subject]; !known {
			group := f.SubjectGroup(finding.Subject)
			loops[finding.Subject] = f.History(group).findLoop(recurring)
		}

		return loops[finding.Subject]
	}

	rule.Explains = slices.Concat(rule.Explains, phases)

	rule.Covers = func(_ *facts.Facts, cause, symptom diagnose.Finding) bool {
		if cause.Subject != symptom.Subject {
			return false
		}

		return !slices.Contains(phases, symptom.Class) || loopOf(cause).explainsClass(symptom.Class)
	}

	rule.LoopSigns = func(finding diagnose.Finding) (signs []diagnose.SignKind) {
		found := loopOf(finding)
		if found.ongoing {
			signs = []diagnose.SignKind{diagnose.SignStalled, diagnose.SignBehind}
		}
		if found.rewoundAtReturn() {
			signs = append(signs, diagnose.SignRewound)
		}

		return signs
	}
}

// listRepetitionFacts tells the playbook that the group's consumers keep being evicted, for whatever causes. It returns
// one fact, named loop_seconds, whose value is the longest time between two successive evictions. It returns nothing if
// the evictions don't repeat, or seem to have ended because the next one is overdue.
func (lost lossScope) listRepetitionFacts() []diagnose.Fact {
	if !slices.ContainsFunc(lost, (*loss).isRepeatedEviction) {
		return nil
	}

	past := lost[0].history
	repeated := slices.DeleteFunc(slices.Concat(past.earlier, past.losses), func(l *loss) bool { return !l.isRepeatedEviction() })
	slices.SortFunc(repeated, func(a, b *loss) int { return a.droppedBy.Compare(b.droppedBy) })

	found := loop{losses: repeated}
	for i := 1; i < len(repeated); i++ {
		found.period = max(found.period, repeated[i].droppedBy.Sub(repeated[i-1].droppedBy))
	}

	if !found.isWithinPeriod() {
		return nil
	}
	return []diagnose.Fact{diagnose.FactSeconds("loop_seconds", found.period)}
}
