package groups

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// This file has the signs that a member's session ran out.

// stoppingThrottleShare is the share of throttled CPU periods from which the CPU limit alone explains an expired
// session.
const stoppingThrottleShare = 0.9

// rejoinWithin is how soon a running client is back once its late heartbeat is rejected (measured: 0.2 to 0.6 s).
const rejoinWithin = time.Second

// rejoinedOnExpiry reports whether the member's session ran out, and its client joined again within a second after
// that. This shows that the process was running, and reacted to a rejected heartbeat. A restarted process would join
// before the expiry, or at some unrelated time.
func (l *loss) rejoinedOnExpiry() bool {
	drop, isRecorded := l.history.membership.StepTo(l.record)
	next, hasNext := l.history.membership.StepTo(l.record + 1)
	if !l.history.isClassic() || !isRecorded || !hasNext {
		return false
	}
	if l.sentLeave() || l.oldIDUse.answer == diagnose.No {
		return false
	}

	sessionRenewed := timeline.Later(drop.Before.At(), l.silence.lastCommit)
	silentFor := drop.After.At().Sub(sessionRenewed)
	sessionRanOut := (silentFor - l.sessionTimeout()).Abs() <= rejoinWithin

	isBack := l.history.hasJoinedIn(l.record+1, l.member)
	isBackAtOnce := isBack && next.After.At().Sub(drop.After.At()) <= rejoinWithin

	rejectedSyncs, _ := l.countRejectedSyncs()

	return sessionRanOut && isBackAtOnce && rejectedSyncs == 0
}

// wentWithinSession reports whether a classic member was dropped before its session can have run out. The coordinator
// renews the session at each commit that it accepts, and at the end of each rebalance.
func (l *loss) wentWithinSession() bool {
	return l.history.isClassic() && l.sessionDeadline().isTooEarly()
}

// wasFencedAndReturned reports whether the coordinator fenced a KIP-848 member, and the same process came back: a
// request with the member's id was rejected after the drop, and the member then rejoined under that id.
func (l *loss) wasFencedAndReturned() bool {
	isBack := l.rejoin != nil && l.rejoin.sameID

	return isBack && l.usedOldID() && l.reactionToPollTimeout() != clients.PollTimerSilent
}

// matchesSession reports whether a member that committed regularly was dropped one session timeout after its last
// commit.
func (l *loss) matchesSession() bool { return l.hasReliableSilence() && l.wasSilentForSession() }

// onlySessionFits reports whether the timing of a loss points to missed heartbeats rather than slow processing: the
// member was dropped just when its session timeout would have run out, and max.poll.interval.ms can't have made it
// leave then.
func (l *loss) onlySessionFits() bool {
	return l.matchesSession() && l.cantHavePolledLate()
}

// stayedPastShortPollLimit reports whether the member was dropped as its session expired, well after its
// max.poll.interval.ms had run out. A running client would have left by then, so its heartbeat thread stood still too.
func (l *loss) stayedPastShortPollLimit() bool {
	wouldHaveLeft := l.leavesAtPollLimit() && !l.mayStaySilentAtPollLimit()
	if !wouldHaveLeft || l.sentLeave() || !l.matchesSession() {
		return false
	}

	limit := l.declaredPollLimit()

	return limit > 0 && l.silence.shortest > limit+l.detectionDelay()
}
