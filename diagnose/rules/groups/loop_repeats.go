package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// alignRepeatedLosses gives evictions that repeat each other the same cause, unless their own clues differ. A member
// that inherits a slow batch never commits, and so leaves few clues of its own. Causes are passed from earlier
// evictions to later ones first, and then the other way.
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

// adoptCommonestCauses gives the losses of each loop the cause that most of them have. In a long loop, the timing of
// some loss fits another cause by chance. A loss keeps its own cause if its clues exclude the common one, or clearly
// show another, such as a deploy.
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

// listRepetitionChains splits the window's losses into chains. Each loss of a chain, except the first, repeats an
// earlier loss of that chain.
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

// findCommonestLoss looks for a recurring cause that fits more than half of a chain's losses. It returns the last loss
// with that cause, or nil.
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

// adoptCauseOf takes another loss's cause, and keeps the alternatives that explain both losses. A deploy is never
// kept: it doesn't repeat on a timer.
func (l *loss) adoptCauseOf(other *loss) {
	shared := slices.DeleteFunc(slices.Clone(other.decision.alternatives), func(a assessment) bool {
		return !l.mayBeCausedBy(a.Class) || a.Class == diagnose.RollingDeploy
	})

	l.decision.lossCause = other.decision.lossCause
	l.decision.alternatives = shared
	l.decision.contested = l.decision.contested && len(shared) > 0
}

// canShareCauseOf reports whether the other loss has a recurring cause, and no cause fits this loss better.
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

// traceRepetitions builds the loop from the window's evictions, adds the evictions from before the window that they
// repeat, and measures the loop's period.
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

// followsRollbackSince reports whether, between an earlier loss and this one, all members ran with a longer timeout
// than this member had. Then somebody fixed the earlier trouble and the fix was rolled back, so this loss starts a new
// loop.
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

// passesOnTo reports whether the cause of this loss can also have stopped the member next, which last made progress at
// stopped. That is so if next is the same consumer after its return, or holds one of the lost member's partitions. If
// the lost member wasn't back before by, only its records can have carried the cause. Then next must have stopped as
// soon as it got them.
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

// passesOnToStall reports whether the cause of this loss can also be what stalls a partition now. It applies passesOnTo
// to the partition's present owner, and holds if that owner is unknown.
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

// mayBeSpareInDeploy reports whether the member may be an extra one that a deploy closed: it had no partitions,
// so its silence means nothing.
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
