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
	// maxEarlier bounds the losses from before the window that are weighed, unless the group has more members.
	maxEarlier = 50
	// minDeaths is how many processes must die in a row to make a loop. A deploy and its rollback may kill two.
	minDeaths = 3
	// firstCommitDelay is how long the next owner of a partition may take for its first commit.
	firstCommitDelay = 30 * time.Second
)

// loop is a group's evictions for one cause.
type loop struct {
	cause *lossCause
	// losses begin before the window where the records reach that far; oldest first.
	losses []*loss
	// period is the longest time from an eviction to the next that repeats it, 0 if none does.
	period time.Duration
	// stuck are the evicted members' partitions that have lag and haven't moved since.
	stuck []diagnose.PartitionProgress
	// ongoing says that the next eviction is to be expected.
	ongoing bool
}

// dropTransientMembers forgets members that came and went within the rebalance which lost another: a
// JoinGroup that its client gave up on, or a newcomer that was stopped with the rest. If that rebalance timed out, the id
// of such a JoinGroup is still assigned partitions, and expires a session later.
func (s *groupHistory) dropTransientMembers() {
	dropsOwner := map[int]bool{} // by record: it drops a member that held partitions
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

// hasActiveTwin reports whether the member never committed, while its client had a second id on the same host, which
// stayed.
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

// isStuck reports whether an evicted member held the partition, which hasn't moved since before that eviction.
func (p loop) isStuck(partition timeline.Partition, holders []int) bool {
	if partition.RestingSince.IsZero() || p.isQueued(partition) {
		return false
	}

	return slices.ContainsFunc(holders, func(i int) bool { return partition.RestingSince.Before(p.losses[i].droppedBy) })
}

// findRestartLoop returns the deaths of processes that followed each other. The loop is empty unless a chain of
// minDeaths of them reaches into the window.
//
// A restart delay that backs off changes how the deaths look, so both causes that end a process count. A process
// that hung first may have been killed for that: it doesn't count, but the chain goes on through it.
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
			if i < minDeaths { // an older pause says nothing of the next death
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

// isWithinPeriod reports whether the next eviction isn't overdue.
func (p loop) isWithinPeriod() bool {
	return p.period > 0 && p.lastLoss().timeSinceDrop() <= p.period*3/2+firstCommitDelay
}

// isQueued reports whether the partition only waits because its owner has been working off another backlog
// since the last eviction: a larger one, in batches that finish, or so that the group's lag falls.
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

	batchWasInherited := p.cause.causedByBatch && p.period > 0 && last.expiredAtRebalanceTimeout()

	return batchWasInherited && last.history.countCommitsSince(last.droppedBy.Add(firstCommitDelay)) >= 2
}

// countCommitsSince counts the group's commit requests after a moment.
func (s *groupHistory) countCommitsSince(t time.Time) int {
	i, _ := slices.BinarySearchFunc(s.commitTimes, t, time.Time.Compare)
	return len(s.commitTimes) - i
}

// expectsNextEviction reports whether a partition is stuck again, and not yet for longer than the last eviction
// took. After that time it is stuck for another reason.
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

// rewoundAtReturn reports whether offsets went back just when an evicted member rejoined, because it committed
// what it had fetched before.
func (p loop) rewoundAtReturn() bool {
	return slices.ContainsFunc(p.losses, func(l *loss) bool {
		rewind, rewound := l.history.findSign(diagnose.SignRewound)
		if !rewound || l.rejoin == nil {
			return false
		}

		return rewind.Since.Sub(l.rejoin.at).Abs() <= exactWithin && !l.rewoundPastLoss()
	})
}

// rewoundPastLoss says that a later commit lies below the offset at which the member was lost, as after a reset.
func (l *loss) rewoundPastLoss() bool {
	return timeline.Of(l.history.facts, l.history.group).WasRewoundPast(l.droppedAfter)
}

// isHandingOver reports whether the stuck partitions may only await their next owners' first commit: the group reads
// on, and each of them got past the earlier evictions. The more members a group loses at once, the more likely a check
// is to find such a partition.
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

// restartsBatch reports whether the same slow batch stops its next owner too: that one was evicted as well, or
// has had it for a while without a commit.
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
	// joined is when it was first listed.
	joined time.Time
	// isNew says that it has had no time for a commit, so it isn't known to be stuck.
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

	// Loops are cached by subject, since ranking asks again for every sign and every other finding.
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

// listRepetitionFacts returns the fact loop_seconds while evictions keep coming, whatever their causes, and the next
// one isn't overdue.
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
