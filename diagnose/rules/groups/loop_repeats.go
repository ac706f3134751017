package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// alignRepeatedLosses gives evictions that repeat each other the same cause, unless an eviction's own clues point
// elsewhere. For example, a consumer that takes over a slow batch never commits, and so leaves few clues. It gets the
// cause of the eviction before. Causes are passed from earlier evictions to later ones first, and then the other way.
func (s *groupHistory) alignRepeatedLosses() {
	all := slices.Concat(s.earlier, s.losses)

	for range 2 {
		for i, l := range all {
			for _, other := range slices.Backward(all[max(0, i-maxEarlier):i]) {
				if !l.canShareCauseOf(other) { // checked first because it is cheaper
					continue
				}

				if l.repeatsLoss(other) || other.repeatsLoss(l) {
					l.adoptCauseOf(other)
					break
				}
			}
		}

		slices.Reverse(all)
	}
}

// adoptCommonestCauses gives all evictions that repeat each other the cause that most of them have. Among many such
// evictions, the timing of one or another fits a different cause by chance. A loss keeps its own cause if its clues
// exclude the common one, or clearly show another, such as a deploy.
func (s *groupHistory) adoptCommonestCauses() {
	for _, chain := range s.listRepetitionChains() {
		model := findCommonestLoss(chain)
		if model == nil {
			continue
		}

		for _, l := range chain {
			isExcluded := l.decision.assessmentOf(model.decision.class()).fit == excluded
			isOther := !l.decision.is(model.decision.class())
			showsOwnCause := l.decision.is(diagnose.RollingDeploy) || l.neverWokeUp() || l.decision.contradiction.isSet() || l.committedUntilItLeft()

			if isOther && !isExcluded && !showsOwnCause {
				l.adoptCauseOf(model)
			}
		}
	}
}

// listRepetitionChains groups the window's losses into series of evictions that repeat each other, because they hit the
// same consumer or the same partitions. A loss that repeats no earlier one begins a new series.
func (s *groupHistory) listRepetitionChains() [][]*loss {
	var chains [][]*loss
	chainOf := make([]int, len(s.losses))

	for i, l := range s.losses {
		chainOf[i] = len(chains)

		for k := i - 1; k >= max(0, i-maxEarlier); k-- {
			if !l.decision.is(diagnose.RollingDeploy) && l.repeatsLoss(s.losses[k]) {
				chainOf[i] = chainOf[k]
				break
			}
		}

		if chainOf[i] == len(chains) {
			chains = append(chains, nil)
		}

		chains[chainOf[i]] = append(chains[chainOf[i]], l)
	}

	return chains
}

// findCommonestLoss looks for the majority cause in a series of evictions that hit the same consumer or the same
// partitions, so that the others in the series can be given that cause too. The evidence must point to the cause in
// more than half of the evictions. The result is the last loss with that cause, or nil. Only causes that a process
// survives count, such as a poll timeout.
func findCommonestLoss(chain []*loss) *loss {
	votes := map[diagnose.Class]int{}
	var model *loss

	for _, l := range chain {
		cause := l.decision.lossCause
		if cause == nil || !cause.recurs || l.decision.assessmentOf(cause.Class).fit < fits {
			continue
		}

		votes[cause.Class]++
		if 2*votes[cause.Class] > len(chain) {
			model = l
		}
	}

	return model
}

// adoptCauseOf gives this loss the cause of another loss that it repeats, or that repeats it. Only the alternatives
// that are possible for both losses remain. A deploy is never among them, since a deploy doesn't keep coming back the
// way a timeout does.
func (l *loss) adoptCauseOf(other *loss) {
	shared := slices.DeleteFunc(slices.Clone(other.decision.alternatives), func(a assessment) bool {
		return !l.mayBeCausedBy(a.Class) || a.Class == diagnose.RollingDeploy
	})

	l.decision.lossCause = other.decision.lossCause
	l.decision.alternatives = shared
	l.decision.contested = l.decision.contested && len(shared) > 0
}

// canShareCauseOf reports whether this loss may be given the cause of another. That cause must be one that can evict
// the same process again, such as a poll timeout, and no other cause may fit this loss better. If no clue of this loss
// points to it, both members must have been silent for about equally long before their drops.
func (l *loss) canShareCauseOf(other *loss) bool {
	cause := other.decision.lossCause
	if cause == nil || !cause.recurs {
		return false
	}

	isGuess := other.decision.assessmentOf(cause.Class).fit < fits && len(other.decision.alternatives) > 0
	if isGuess {
		return false
	}

	ownFit := l.decision.assessmentOf(cause.Class).fit
	fitsBetter := func(a assessment) bool { return a.fit > ownFit }
	if ownFit == excluded || slices.ContainsFunc(l.decision.assessments, fitsBetter) {
		return false
	}

	if ownFit >= fits {
		return true
	}

	// No clue of this loss points to that cause. It is shared only if both members were silent for about equally long.
	if l.assignedAt().IsZero() && !l.stall.isEviction() {
		return false
	}

	ownSilence := l.droppedBy.Sub(l.lastActive())
	otherSilence := other.droppedBy.Sub(other.lastActive())

	return (ownSilence - otherSilence).Abs() <= otherSilence/5
}

// repeatsLoss reports whether this loss can be a repetition of an earlier one: it hit the same consumer, or a member
// that had inherited the earlier one's partitions.
func (l *loss) repeatsLoss(before *loss) bool {
	if l.droppedBy.Sub(before.droppedBy) <= exactWithin {
		return false
	}

	// Several sessions that expire at the same moment have a shared cause, such as a network failure. That doesn't
	// repeat the loss of a single member.
	if l.together > 1 && before.together == 1 && l.wasSilentForSession() {
		return false
	}

	if !before.passesOnTo(l.member, l.lastProgress(), l.droppedBy) {
		return false
	}

	return !l.mayBeSpareInDeploy() && !before.mayBeSpareInDeploy()
}

// traceRepetitions collects the evictions that keep recurring for one cause, such as a poll timeout. It starts with the
// given evictions, from the period that the check examines. It adds older evictions that those repeat, by hitting the
// same consumer or the same partitions. The result's period is the longest time that an eviction took to be repeated.
func (s *groupHistory) traceRepetitions(cause *lossCause, evictions []*loss) loop {
	all := slices.Concat(s.earlier, evictions)
	byID := newLossIndex(all).byID
	holders := indexByPartition(all)

	found := loop{cause: cause}
	inLoop := make([]bool, len(all))

	for i, l := range slices.Backward(all) {
		isEarlier := i < len(s.earlier)
		if isEarlier && (!l.decision.is(cause.Class) || l.didNoHarm()) {
			continue
		}

		// A loss can be repeated only by the same consumer after its return, or by a later owner of its partitions.
		var heirs []int
		for _, partition := range l.member.Partitions {
			heirs = append(heirs, holders[partition]...)
		}
		if l.rejoin != nil {
			heirs = append(heirs, byID[l.rejoin.id]...)
		}

		slices.Sort(heirs)
		heirs = slices.Compact(heirs)

		first := slices.IndexFunc(heirs, func(later int) bool { return inLoop[later] && all[later].repeatsLoss(l) })
		if first >= 0 && all[heirs[first]].followsRollbackSince(l) {
			first = -1
		}
		if first >= 0 {
			found.period = max(found.period, all[heirs[first]].droppedBy.Sub(l.droppedBy))
		}

		if first >= 0 || !isEarlier {
			inLoop[i] = true
			found.losses = append(found.losses, l)
		}
	}

	slices.Reverse(found.losses)

	return found
}

// followsRollbackSince reports whether a fix was rolled back between an earlier loss and this one. The sign is that,
// for a while in between, all members had a longer session or rebalance timeout than this member had. This loss then
// begins a new series of evictions, and doesn't continue the earlier one.
func (l *loss) followsRollbackSince(before *loss) bool {
	if before.dropListing < 0 || l.lastListing <= before.dropListing {
		return false
	}

	hasNoMoreTime := func(member diagnose.RecordMember) bool {
		return member.RebalanceTimeoutMS <= l.member.RebalanceTimeoutMS && member.SessionTimeoutMS <= l.member.SessionTimeoutMS
	}

	return l.rebalanceTimeout() > 0 && slices.ContainsFunc(l.history.listings[before.dropListing:l.lastListing], func(listed listing) bool {
		return len(listed.Members) > 0 && !slices.ContainsFunc(listed.Members, hasNoMoreTime)
	})
}

// passesOnTo reports whether the trouble that evicted this member can also have stopped another member, next, which
// last made progress at the time stopped. That is so if next is the same consumer after its return, or has taken over
// one of the lost member's partitions.
//
// If the lost member wasn't back before the time by, only its records can have carried the trouble on. Then next must
// have stopped as soon as it got them.
func (l *loss) passesOnTo(next diagnose.RecordMember, stopped, by time.Time) bool {
	if l.rejoin != nil && l.rejoin.id == next.ID {
		return true
	}

	handedOver := l.droppedBy
	if l.record >= 0 {
		handedOver = l.dropRecord().At()
	}

	sharesPartition := slices.ContainsFunc(next.Partitions, l.heldPartition)
	isBack := l.rejoin != nil && l.rejoin.at.Before(by)
	stoppedAtOnce := stopped.Sub(handedOver) <= firstCommitDelay

	return sharesPartition && (isBack || stoppedAtOnce)
}

// passesOnToStall reports whether the trouble that evicted this member can also be what stalls a partition now. That is
// so if the partition's present owner is the same consumer, or took over the lost member's records (see
// [loss.passesOnTo]). It also holds if the owner is unknown.
func (l *loss) passesOnToStall(stall diagnose.Sign) bool {
	if stall.Partition.Topic == "" {
		return true
	}

	var owner diagnose.RecordMember
	if listings := l.history.listings; len(listings) > 0 {
		for _, member := range listings[len(listings)-1].Members {
			if slices.Contains(member.Partitions, stall.Partition) {
				owner = member
			}
		}
	}

	return owner.ID == "" || l.passesOnTo(owner, stall.Since, l.history.facts.At())
}

// lastProgress is when the member last committed a new offset, zero if it never did.
func (l *loss) lastProgress() time.Time {
	if !l.silence.known {
		return l.stall.Commit.From
	}
	return l.silence.lastCommit.Add(-l.timeWithoutProgress())
}

// mayBeSpareInDeploy reports whether the member may be a surplus consumer that a deploy closed. Such a member has no
// partitions and commits nothing, so its lack of commits is no sign of an eviction.
func (l *loss) mayBeSpareInDeploy() bool {
	if !l.mayBeCausedBy(diagnose.RollingDeploy) || (l.sentNoHeartbeat() && l.keepsRejoining()) {
		return false
	}

	// l.member has the last partitions that the member ever held. The last group record shows whether it still held
	// any.
	if last, found := l.history.membership.FindLastRecorded(l.member.ID); found {
		return len(last.Partitions) == 0
	}

	return len(l.member.Partitions) == 0
}
