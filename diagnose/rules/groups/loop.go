package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline/history"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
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

// loop is a group's evictions for one cause, with what shows whether they repeat and will go on.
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

// forgetTransientMembers removes the losses of member ids that came and went within a rebalance that lost another
// member. Such an id belongs to a JoinGroup that its client gave up, or to a newcomer that was stopped with the rest.
//
// If that rebalance timed out, the coordinator still assigns partitions to the abandoned id, which expires one session
// later. That loss is removed too.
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
// listed beside it and stayed. The lost id is then probably that of an abandoned JoinGroup.
func (l *loss) hasActiveTwin() bool {
	if l.silence.known || l.dropListing < 0 || l.joined.IsZero() {
		return false
	}

	past := l.history

	return slices.ContainsFunc(past.listings[l.dropListing].Members, func(other diagnose.RecordMember) bool {
		return keyOfClientOnHost(other) == keyOfClientOnHost(l.member) && past.listings[l.lastListing].Has(other.ID)
	})
}

// findLoop returns the group's evictions for a recurring cause, and whether they go on. The loop is empty if none
// of them lies in the window.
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

// isStuck reports whether the partition's committed offset hasn't moved since before the eviction of one of its owners.
// holders are the indexes in p.losses of the evicted members that held the partition.
func (p loop) isStuck(partition timeline.Partition, holders []int) bool {
	if partition.RestingSince.IsZero() || p.isQueued(partition) {
		return false
	}

	return slices.ContainsFunc(holders, func(i int) bool { return partition.RestingSince.Before(p.losses[i].droppedBy) })
}

// findRestartLoop returns the loop of a process that keeps dying and being restarted. The loop is empty unless one
// consumer died at least minDeaths times in a row, the last time in the window.
//
// Kubernetes waits longer before each restart. The early deaths then look like a replaced process and the later ones
// like a process that is gone, so both causes count. A process that hung first may have been killed for hanging. Its
// death isn't counted, but doesn't break the chain either.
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

// traceRestartChain returns the indexes of deaths[last] and of its client's earlier processes, newest first.
func traceRestartChain(deaths lossIndex, last int) []int {
	death := deaths.losses[last]
	for _, i := range slices.Backward(deaths.byNextID[death.member.ID]) {
		if i < last && deaths.losses[i].rejoinedAs(death) {
			return append([]int{last}, traceRestartChain(deaths, i)...)
		}
	}

	return []int{last}
}

// isWithinPeriod reports whether the loop's next eviction may still come: at most one and a half periods, and the time
// for a first commit, have passed since the last one.
func (p loop) isWithinPeriod() bool {
	return p.period > 0 && p.lastLoss().timeSinceDrop() <= p.period*3/2+firstCommitDelay
}

// isQueued reports whether the partition stands still only because its owner is busy with another partition. That is so
// if the group is catching up. It is also so if the owner has committed elsewhere since the last eviction, either on a
// larger backlog or in slow batches that do finish.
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

// hasRecovered reports whether no partition is stuck, and either the group was restarted after the last eviction
// or a new owner got through the batch.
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

// countCommitsSince counts the group's commit requests after a moment.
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

	stuckSince := moment.Later(last.droppedBy, stall.Since)
	if record, found := history.LastRecord(past.group); found {
		stuckSince = moment.Later(stuckSince, record.At)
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

// explainsClass reports whether a finding of that class is an effect of the loop.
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

// rewoundPastLoss reports whether a later commit lies below the offset at which the member was lost. A stale commit
// doesn't go back that far, but an offset reset does.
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

// restartsBatch reports whether the slow batch of an evicted member also stops the member that inherited it. Either
// that member was evicted too, or it has had the batch for a while without a commit.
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

// nextOwner is the member that holds an evicted one's stuck records now.
type nextOwner struct {
	diagnose.RecordMember
	// joined is when the member first appeared in a member list.
	joined time.Time
	// isNew says that the member joined too recently to have committed, so it isn't known to be stuck.
	isNew bool
}

// findNextOwner returns the owner of a partition that is stuck, or has stalled again. It prefers an owner that is
// known to be stuck to one that is new.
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

// batchesFinish reports whether restarted consumers now finish their batches, and lag shrinks.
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

	return behind.PerMinute < 0 && behind.HabitSeconds > 0 && movedSinceRestart
}

// declareLoopEffects lets a recurring cause explain the group's stalls, lag and rewinds while its loop goes on.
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

// listRepetitionFacts returns the fact loop_seconds, which is the longest time between two evictions. It returns
// nothing unless evictions keep coming, whatever their causes, and the next one isn't overdue.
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
