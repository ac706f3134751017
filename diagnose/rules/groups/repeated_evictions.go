package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Each eviction can repeat records. So evictions that keep coming are trouble, even if no record waits.
const (
	minRepeatedEvictions = 3
	repeatedWithin       = 15 * time.Minute
)

// stoppedTogether is how far apart the sessions of clients expire that were stopped at once.
const stoppedTogether = 15 * time.Second

// isRepeatedEviction reports whether the loss is one of several recent evictions of clients that come back. The
// newest counts before its client is back, or the trouble would end with each further eviction.
func (l *loss) isRepeatedEviction() bool {
	past := l.history
	if len(past.earlier)+len(past.losses) < minRepeatedEvictions || !l.looksEvicted() {
		return false
	}

	var returned []*loss
	for _, other := range slices.Concat(past.earlier, past.losses) {
		if other.timeSinceDrop() <= repeatedWithin && other.isBackOnItsHost() && other.looksEvicted() {
			returned = append(returned, other)
		}
	}

	if len(returned) < minRepeatedEvictions || !l.isOfClientIn(returned) || past.findRole().IsJob() {
		return false
	}

	// A deploy also stops the client that kept being evicted, along with those that never were.
	wentWithOthers := !slices.Contains(returned, l) && slices.ContainsFunc(past.losses, func(other *loss) bool {
		return other.droppedBy.Sub(l.droppedBy).Abs() <= stoppedTogether && !other.isOfClientIn(returned)
	})

	return !wentWithOthers && !mayBeRestartsOnPurpose(returned)
}

// isOfClientIn reports whether the loss is one of some losses, or the next of a client that came back from one.
func (l *loss) isOfClientIn(losses []*loss) bool {
	return slices.ContainsFunc(losses, func(other *loss) bool { return other == l || other.rejoinedAs(l) })
}

// looksEvicted reports whether a timer ended the membership, or at least nothing points to a normal close.
func (l *loss) looksEvicted() bool {
	if l.wasLostInOutage() {
		return false
	}
	if l.decision.lossCause == nil {
		return l.decision.assessmentOf(diagnose.RollingDeploy).fit < fits && !l.sentLeave()
	}
	return l.decision.assessmentOf(l.decision.class()).family() == diagnose.FamilyEvictionTrigger
}

// mayBeRestartsOnPurpose reports whether a deploy and its rollback explain the losses. Without a LeaveGroup those
// look like expired sessions, but they end no client more than twice.
func mayBeRestartsOnPurpose(losses []*loss) bool {
	timesLost := map[string]int{}
	withOtherCause := 0

	for _, l := range losses {
		times := timesLost[l.member.ID] + 1
		if times >= minRepeatedEvictions {
			return false
		}

		timesLost[l.rejoin.id] = times // the count follows the client to its new member id

		if l.decision.lossCause != nil && !l.decision.class().Is(diagnose.FollowsRestart) {
			withOtherCause++
		}
	}

	return withOtherCause < minRepeatedEvictions
}
