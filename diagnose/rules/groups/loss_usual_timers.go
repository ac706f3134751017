package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// Only __consumer_offsets has the members' timeouts. Without that topic, the length of a stall shows how long the
// timeout was, but not which timeout it was. So this file names a timer only if the stall matches that timer's default,
// or if two other signs agree.

// longestUsualSession is how long a member with default settings can stay listed without a heartbeat.
const longestUsualSession = defaultSession + defaultKIP848Heartbeat

// knowsBothTimers reports whether the member's session timeout is known, and its max.poll.interval.ms is known too or
// doesn't exist.
func (l *loss) knowsBothTimers() bool {
	return l.sessionTimeout() > 0 && (l.rebalanceTimeout() > 0 || l.lacksPollLimit())
}

// likelySession returns the best guess at the lost member's session timeout. That is the real value if it is known.
// Otherwise it is the default of the member's client library in a classic group, or else Kafka's default of 45 s.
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

// hasOnlyStallAsEvidence reports whether the only hint at which timeout evicted the member is for how long its offsets
// had stood still in the watcher's samples. There is better evidence if the group waited for its leader's assignment,
// if the client's metrics show what went wrong, or if a SyncGroup was rejected.
func (l *loss) hasOnlyStallAsEvidence() bool {
	if !l.stall.isEviction() || l.wentAmidLeaderStall() || l.client.trouble != noTrouble {
		return false
	}

	return !l.logsLateSync() && !l.returnedWithRejectedSync()
}

// stalledForSession reports whether the watcher's samples point to an expired session: the member's offsets stood still
// for one session timeout before its drop. An unknown max.poll.interval.ms can be just as short. So unless a poll
// timeout is ruled out, nothing may point to a slow batch: the member had no backlog, and its records don't stop their
// next owner.
func (l *loss) stalledForSession() bool {
	if !l.hasOnlyStallAsEvidence() || l.stall.isCoarse || !l.likelySessionDeadline().isDue() {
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

// stalledForPollLimit reports whether the watcher's samples point to a poll timeout: the member's offsets stood still
// for one max.poll.interval.ms before its drop, and that time doesn't match the session timeout. It doesn't count if
// the offsets stopped with the start of a rebalance, since the rebalance timeout is just as long.
func (l *loss) stalledForPollLimit() bool {
	if !l.hasOnlyStallAsEvidence() || l.stalledWithRebalance() {
		return false
	}

	return l.likelyPollDeadline().isDue() && !l.likelySessionDeadline().isDue()
}

// stalledOnItsRecords reports whether the watcher's samples point to a slow batch as the reason for the eviction. That
// takes two of three signs: the member had a backlog, the same records stop their next owner too, and the member stayed
// without a commit for longer than its session timeout. It is false if a new process joined before the drop, as one
// does when a record crashes the consumer.
func (l *loss) stalledOnItsRecords() bool {
	if !l.hasOnlyStallAsEvidence() || l.lacksPollLimit() || l.pollDeadline().isMissed() {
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

// mayHaveMissedFirstSync reports whether a classic member joined, never committed, and went after a usual session
// timeout. It may have sent no SyncGroup, or have frozen on its first records, which looks the same. The answer is
// false if this consumer or these records had a poll timeout before, because another slow batch is then likelier.
func (l *loss) mayHaveMissedFirstSync() bool {
	neverCommitted := !l.findLastAbsence().IsZero() && l.stall.Commit.To.IsZero()
	if !l.history.isClassic() || !neverCommitted || !l.hasOnlyStallAsEvidence() || !l.likelySessionDeadline().isDue() {
		return false
	}

	wasPollTimeout := func(before *loss) bool {
		return before != nil && cmp.Or(before.decision.class(), before.stored.Class).Trigger() == diagnose.PollInterval
	}

	return !wasPollTimeout(l.stall.inheritedFrom) && !wasPollTimeout(l.findPreviousLoss())
}

// returnedWithRejectedSync reports whether the member was probably evicted for a late SyncGroup. It committed nothing
// after its last rebalance, and the coordinator rejected a SyncGroup just as the member came back. The broker's count
// of those rejections names no group. But a client whose SyncGroup is rejected joins again at once, so the timing ties
// the rejection to this member.
func (l *loss) returnedWithRejectedSync() bool {
	broker := l.history.coordinator()
	if broker == nil || !l.stall.isEviction() || !l.rejoinedFromSameHost() {
		return false
	}

	rejections := l.listPossiblyOwnErrors(broker.Counter(diagnose.SignalSyncGroup25).Steps...)

	return slices.ContainsFunc(rejections, l.returnedWith) && l.wasLastSeenJoining() && !l.history.hasForeignSyncRejections()
}

// hasForeignSyncRejections reports whether another group of the coordinator seems to have its SyncGroup requests
// rejected, so that no rejection can be attributed to this group. A rejected client rejoins at once. So the sign is a
// rejection, since this group's first loss, at a time when none of this group's members came back.
func (s *groupHistory) hasForeignSyncRejections() bool {
	lost := slices.Concat(s.earlier, s.losses)

	return slices.ContainsFunc(s.coordinator().Counter(diagnose.SignalSyncGroup25).Steps, func(step facts.Step) bool {
		isOwn := func(l *loss) bool { return l.returnedWith(step) }
		followsLoss := func(l *loss) bool { return step.At.After(l.droppedAfter) }

		return slices.ContainsFunc(lost, followsLoss) && !slices.ContainsFunc(lost, isOwn)
	})
}

// wasLastSeenJoining reports whether the last thing known of the member is that it joined a rebalance, after which it
// neither committed nor sent LeaveGroup. It applies only if __consumer_offsets wasn't read, and the group wasn't
// waiting for its leader's assignment.
func (l *loss) wasLastSeenJoining() bool {
	hasOnlySnapshots := !l.history.hasRecords() && l.lastListing >= 0

	return hasOnlySnapshots && l.mayHaveJustJoined() && !l.sawLeaderStall() && !l.sentLeave()
}

// showsRestartsOnHost reports whether a KIP-848 consumer's process was restarted on its host, at this loss or at its
// previous one. The sign is a new member id from that host while the old one was still listed. A KIP-848 client keeps
// its member id for life, so a new id is a new process.
func (l *loss) showsRestartsOnHost() bool {
	wasReplacedOnHost := func(lost *loss) bool {
		return lost != nil && lost.successor != "" && lost.findSuccessorsHost() == l.member.Host
	}

	return !l.history.isClassic() && (wasReplacedOnHost(l) || wasReplacedOnHost(l.findPreviousLoss()))
}

// noteTimersUnknown returns a note for the finding's list of missing evidence, if the cause rests on assuming that the
// member has the default timeouts.
func noteTimersUnknown(l *loss, cause *lossCause) []string {
	isGuessed := l.stall.isSampled || l.client.trouble != noTrouble
	if !isGuessed || l.knowsBothTimers() || cause.timer == noTimer || l.decision.isStated {
		return nil
	}

	return []string{"its timeouts: give me its log, or state them under groups in my configuration"}
}

// heldUpRebalanceForLong reports whether the member held up a rebalance, for a member whose rebalance timeout is
// unknown. Snapshots must list it in one rebalance for about a default session timeout or more, right up to its
// eviction. So its heartbeats went on, although it didn't rejoin.
func (l *loss) heldUpRebalanceForLong() bool {
	if l.rebalanceTimeout() > 0 || l.lastListing < 0 {
		return false
	}

	return l.measureTimeInRebalance() >= longestUsualSession-watcherInterval/2
}

// measureTimeInRebalance returns how long the member's group had been rebalancing, with the member in it, right before
// the member was dropped. It goes by the bot's periodic snapshots of the group's state and members. A long time
// suggests that the member held up the rebalance.
func (l *loss) measureTimeInRebalance() time.Duration {
	if l.history.isClassic() {
		return l.wait.listedFor
	}

	last := l.history.listings[l.lastListing]
	began := last.Until

	for i := l.lastListing; i >= 0; i-- {
		listed := l.history.listings[i]
		if listed.State != diagnose.GroupReconciling || !listed.Has(l.member.ID) {
			break
		}

		began = listed.From
	}

	return last.Until.Sub(began)
}
