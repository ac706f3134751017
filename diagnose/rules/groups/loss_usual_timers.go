package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline/groupstate"
)

// Only a group's records have its members' timeouts. Without them, a stall is as long as the timer that ran out, but
// which timer is that long is a guess. So a timer is named only if the stall fits its default, or two signs agree.

// longestUsualSession is how long a member with default settings can stay listed without a heartbeat.
const longestUsualSession = defaultSession + defaultKIP848Heartbeat

// knowsBothTimers reports whether nothing about the member's session timeout and poll limit is left to guess.
func (l *loss) knowsBothTimers() bool {
	return l.sessionTimeout() > 0 && (l.rebalanceTimeout() > 0 || l.lacksPollLimit())
}

// likelySession is the member's session timeout, or else the default of its library or protocol.
func (l *loss) likelySession() time.Duration {
	if !l.history.isClassic() {
		return cmp.Or(l.sessionTimeout(), defaultSession)
	}

	return cmp.Or(l.sessionTimeout(), l.profile().DefaultSession(l.member.ClientID), defaultSession)
}

// likelyPollLimit is the member's max.poll.interval.ms, or else the default.
func (l *loss) likelyPollLimit() time.Duration { return cmp.Or(l.rebalanceTimeout(), defaultPollLimit) }

func (l *loss) likelySessionDeadline() deadline { return l.sampledSessionDeadline(l.likelySession()) }

func (l *loss) likelyPollDeadline() deadline {
	if l.lacksPollLimit() {
		return deadline{}
	}

	return l.sampledPollDeadline(l.likelyPollLimit())
}

// isLeftToItsStall reports whether only the member's stall can tell which timer ran out. A wait for the group's leader,
// the client's own metrics and a rejected SyncGroup go first.
func (l *loss) isLeftToItsStall() bool {
	if !l.stall.isEviction() || l.wentAmidLeaderStall() || l.client.trouble != noTrouble {
		return false
	}

	return !l.logsLateSync() && !l.returnedWithRejectedSync()
}

// stalledForSession reports whether the stall fits the session timeout, and nothing blames the records. A poll limit
// can be just as short.
func (l *loss) stalledForSession() bool {
	if !l.isLeftToItsStall() || l.stall.isCoarse || !l.likelySessionDeadline().isDue() {
		return false
	}
	if l.likelyPollDeadline().isDue() || l.heldUpRebalanceForLong() || l.mayHaveMissedFirstSync() {
		return false
	}
	if l.lacksPollLimit() || l.pollDeadline().isTooEarly() {
		return true
	}

	_, wasBehind := l.measureBacklog()
	nextOwnerStalls := l.checkNextOwnerStalls()
	hadNoNextOwner := nextOwnerStalls == diagnose.Unknown && l.survivors == 0

	return wasBehind != diagnose.Yes && (nextOwnerStalls == diagnose.No || hadNoNextOwner)
}

// stalledForPollLimit reports whether the stall fits max.poll.interval.ms and not the session. One that began with a
// rebalance fits the rebalance timeout as well.
func (l *loss) stalledForPollLimit() bool {
	if !l.isLeftToItsStall() || l.stalledWithRebalance() {
		return false
	}

	return l.likelyPollDeadline().isDue() && !l.likelySessionDeadline().isDue()
}

// stalledOnItsRecords reports whether two of three signs blame the member's records: they were a backlog, they stop
// their next owner too, and the stall outlasted the session. A process that crashes on them has a successor sooner.
func (l *loss) stalledOnItsRecords() bool {
	if !l.isLeftToItsStall() || l.lacksPollLimit() || l.pollDeadline().isMissed() {
		return false
	}
	if l.successorWaited || l.showsRestartsOnHost() || l.stalledWithRebalance() || l.mayHaveMissedFirstSync() {
		return false
	}

	_, wasBehind := l.measureBacklog()
	signs := 0

	for _, holds := range [...]bool{
		wasBehind == diagnose.Yes,
		l.checkNextOwnerStalls() == diagnose.Yes,
		l.likelySessionDeadline().isOutlived(),
	} {
		if holds {
			signs++
		}
	}

	return signs >= 2
}

// mayHaveMissedFirstSync reports whether a classic member was seen to join, never committed, and went when its session
// usually runs out. A member that sends no SyncGroup looks just like one that freezes on its first records. After a
// poll timeout in the same loop, a first batch that is as slow is likelier than either.
func (l *loss) mayHaveMissedFirstSync() bool {
	neverCommitted := !l.findLastAbsence().IsZero() && l.stall.Commit.To.IsZero()
	if !l.history.isClassic() || !neverCommitted || !l.isLeftToItsStall() || !l.likelySessionDeadline().isDue() {
		return false
	}

	wasPollTimeout := func(before *loss) bool {
		return before != nil && cmp.Or(before.decision.class(), before.stored.Class).Trigger() == diagnose.PollInterval
	}

	return !wasPollTimeout(l.stall.inheritedFrom) && !wasPollTimeout(l.findPreviousLoss())
}

// returnedWithRejectedSync reports whether a member stalled from its join on, and its coordinator rejected a SyncGroup
// just as it came back. That count names no group, but a client whose SyncGroup is rejected joins again at once.
func (l *loss) returnedWithRejectedSync() bool {
	broker := l.history.coordinator()
	if broker == nil || !l.stall.isEviction() || !l.isBackOnItsHost() {
		return false
	}

	rejections := l.listPossiblyOwnErrors(broker.Counter(diagnose.SignalSyncGroup25).Steps...)

	return slices.ContainsFunc(rejections, l.returnedWith) && l.wasLastSeenJoining()
}

// wasLastSeenJoining reports whether snapshots show the member join a rebalance that ended, and nothing of it since.
func (l *loss) wasLastSeenJoining() bool {
	hasOnlySnapshots := !l.history.hasRecords() && l.lastListing >= 0

	return hasOnlySnapshots && l.mayHaveJustJoined() && !l.sawLeaderStall() && !l.sentLeave()
}

// showsRestartsOnHost reports whether a second process of the client has run on the member's host, beside it or beside
// the one that was lost there before. A KIP-848 client keeps its member id for life, so a new id is a new process.
func (l *loss) showsRestartsOnHost() bool {
	wasReplacedOnHost := func(lost *loss) bool {
		return lost != nil && lost.successor != "" && lost.findSuccessorsHost() == l.member.Host
	}

	return !l.history.isClassic() && (wasReplacedOnHost(l) || wasReplacedOnHost(l.findPreviousLoss()))
}

// noteTimersUnknown returns an entry for Outcome.Missing if the cause rests on a guess at the member's timeouts.
func noteTimersUnknown(l *loss, cause *lossCause) []string {
	isGuessed := l.stall.isSampled || l.client.trouble != noTrouble
	if !isGuessed || l.knowsBothTimers() || cause.timer == noTimer || l.decision.isStated {
		return nil
	}

	return []string{"its timeouts: give me its log, or state them under groups in my configuration"}
}

// heldUpRebalanceForLong reports whether snapshots list a member, whose timeouts are unknown, in one rebalance for
// longer than a usual session, and that rebalance ended with its eviction.
func (l *loss) heldUpRebalanceForLong() bool {
	if l.rebalanceTimeout() > 0 || l.lastListing < 0 {
		return false
	}

	return l.measureTimeInRebalance() >= longestUsualSession-watcherInterval/2
}

// measureTimeInRebalance is how long the snapshots before its drop list the member in a group that rebalances.
func (l *loss) measureTimeInRebalance() time.Duration {
	if l.history.isClassic() {
		return l.wait.listedFor
	}

	last := l.history.listings[l.lastListing]
	began := last.Until

	for i := l.lastListing; i >= 0; i-- {
		listed := l.history.listings[i]
		if listed.State != groupstate.Reconciling || !listed.Has(l.member.ID) {
			break
		}

		began = listed.From
	}

	return last.Until.Sub(began)
}
