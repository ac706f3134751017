package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A successor is started without the old process leaving. A kill after the grace
// period, a crash loop and a Kafka Streams deploy look the same to every source of
// Kafka.
var processReplaced = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.ProcessReplaced,
		Corroboration: []string{"pod or node evidence: killed after its grace period, crash loop, or a Kafka Streams deploy"},
		Source:        "measured: kill -9 and start again, and a Kafka Streams restart (no LeaveGroup on close): old and new member listed together for one session timeout, UNKNOWN_MEMBER_ID errors and LeaveGroup 0",
	},
	timer: sessionTimer,
	rare:  true, restarts: true, defaultReason: "nothing points to a successor that came before it was evicted",
	cause:         says("it", "they", "restarted without a LeaveGroup"),
	describeCheck: func(*loss) string { return "Whether its pod was killed, crashes again and again, or was redeployed." },
	cites: func(l *loss) []diagnose.Citation {
		for _, x := range l.history.listings {
			if l.successor != "" && x.Has(l.member.ID) && x.Has(l.successor) {
				return []diagnose.Citation{facts.Cite(x.Path, "a new consumer joined by "+say.Clock(x.From)+", before the old one timed out", x.Reading)}
			}
		}

		if l.awaited {
			x := l.history.listings[l.dropListing]
			return []diagnose.Citation{facts.Cite(x.Path, "a new consumer waited to join until the old one timed out", x.Reading)}
		}

		return nil
	},
	missing: noteProcessEndUnknown,
	lookAlike: func(l *loss) string {
		if l.sharesClientID() && l.oldIDUse.answer == diagnose.Unknown && l.mayBeCausedBy(diagnose.SessionTimeout) {
			return "a freeze while another consumer started"
		}
		return ""
	},
}

// wasTakenOver reports whether a new process of the same client joined before this member was dropped, and the
// old one neither left nor used its id again. After a frozen coordinator the same process does that too, so it
// doesn't count then.
func (l *loss) wasTakenOver() bool {
	hasOwnSuccessor := l.silence.known && l.successor != "" && !l.sharesClientID()
	oldIDUnused := l.oldIDUse.answer == diagnose.No || (l.history.noisyErrors && hasOwnSuccessor) || (l.awaited && !l.usedOldID()) // noisy or unread errors can't show it
	if !oldIDUnused || l.sentLeave() || l.staticExceededPollLimit() || l.coordinator.kind == coordFrozen || l.rejoinedOnExpiry() {
		return false
	}
	sessionExpired := l.sentNoLeave() && l.silence.known && !l.silence.idle && l.sessionTimeout() > 0 && l.silence.longest >= l.minSilenceToExpire()
	return l.successor != "" || (l.wasSwappedInOneRecord() && sessionExpired)
}

// wasSwappedInOneRecord reports whether the record that dropped the member has a new one of the same client.
func (l *loss) wasSwappedInOneRecord() bool {
	return l.rejoin != nil && l.rejoin.sameRecord && !l.rejoin.sameID
}

// wentAtSessionEnd is wasSilentForSession, also for a member that didn't live long enough to show its commit interval.
func (l *loss) wentAtSessionEnd() bool {
	brief := l.silence.known && !l.silence.idle && l.silence.commitInterval == 0 && !l.joined.IsZero()
	return l.wasSilentForSession() || (brief && l.silence.longest >= l.silenceSureToExpire() && l.silence.longest <= l.sessionTimeout()+l.detectionDelay())
}

// findWaitingSuccessor looks for a member of the same client that joined while this one's session was running out. That
// is another process: one that froze takes a new id only after its eviction. No record of a classic group lists both, so
// without snapshots it shows in a rebalance that was under way before the session ended.
func (l *loss) findWaitingSuccessor() {
	if l.lastListing < 0 || !l.wentAtSessionEnd() {
		return
	}

	for i, x := range l.history.listings[:l.lastListing+1] {
		for _, id := range l.history.newMembers[i] {
			if x.From.After(l.silence.lastCommit) && sameClient(l.member, x.Member(id)) && id != l.member.ID {
				l.successor = id
				l.awaited = true
				return
			}
		}
	}

	if l.history.isClassic() && l.wasSwappedInOneRecord() && l.othersWaitedForDrop() {
		l.successor = l.rejoin.id
		l.awaited = true
	}
}

// othersWaitedForDrop reports whether every member that stayed had missed two commits when this one was dropped; a rebalance
// that the drop begins is over sooner. It holds if none stayed, as an empty group gets a record of its own.
func (l *loss) othersWaitedForDrop() bool {
	stayed := l.history.compareRecords(l.record).stayed
	waited := len(stayed) == 0
	for _, m := range stayed {
		commits := l.listCommitTimes(m.ID)
		if len(commits) < minCommitRequests {
			continue
		}

		if waited = l.droppedBy.Sub(commits[len(commits)-1]) > 2*facts.MedianGap(commits)+defaultHeartbeat; !waited {
			break
		}
	}

	return waited
}

// dropReturnsOfReplaced forgets the return of members whose successor came first: a later member of that client follows
// the successor.
func (s *groupHistory) dropReturnsOfReplaced() {
	for _, l := range s.losses {
		if l.awaited && l.wasReplaced() {
			l.rejoin = nil
		}
	}
}

// wasReplacedWhileHung reports whether a member that heartbeated without committing went soon after its successor
// came, and not at its poll limit. Its long silence then tells of the hang, and nothing of how it ended.
func (l *loss) wasReplacedWhileHung() bool {
	succeeded := l.successor != "" || l.wasSwappedInOneRecord()
	missedPollLimit := l.lacksPollLimit() || l.tooSoonForPollLimit() || l.gotRecordsTooLateForPollLimit() ||
		(l.missedCommits() && l.silence.shortest > l.longestSilenceAtPollLimit())
	endedByItself := l.sentLeave() || l.usedOldID() || l.staticExceededPollLimit() || l.blockedRebalance()
	return succeeded && l.outlivedSession() && missedPollLimit && !endedByItself
}

// wasReplacedLikeOthers reports whether its client rejoined as a new process soon after the drop, and another
// member was taken over within 5 minutes: the same deploy, with a slower start.
func (l *loss) wasReplacedLikeOthers() bool {
	restartedSoon := l.rejoin != nil && !l.rejoin.sameID && !l.usedOldID() && l.rejoin.at.Sub(l.droppedBy) <= max(l.sessionTimeout(), time.Minute)
	if !restartedSoon || l.rejoinedOnExpiry() || l.sentLeave() || l.leftRightAfterCommit() {
		return false
	}
	return slices.ContainsFunc(l.history.takenOver, func(x *loss) bool {
		return x != l && x.droppedBy.Sub(l.droppedBy).Abs() <= 5*time.Minute
	})
}

// sharesClientID says that other members have its client id as well, so that a
// new one with that id need not be its successor.
func (l *loss) sharesClientID() bool {
	if l.lastListing < 0 {
		return false
	}

	for _, m := range l.history.listings[l.lastListing].Members {
		if m.ID != l.member.ID && m.ID != l.successor && m.ClientID == l.member.ClientID && m.InstanceID == "" {
			return true
		}
	}

	return false
}

// returnedBesideSuccessor reports whether the member's client came back on its host, although a successor from another
// host had joined. That one was added to the group, and replaced nobody.
func (l *loss) returnedBesideSuccessor() bool {
	if l.successor == "" || !l.isBackOnItsHost() || l.rejoin.id == l.successor {
		return false
	}

	return l.findSuccessorsHost() != l.member.Host
}

// mayHaveSucceededItself reports whether the successor can be the member's own process. librdkafka joins under a new id
// when its coordinator doesn't answer in time, and the old id then expires beside it.
func (l *loss) mayHaveSucceededItself() bool {
	isLibrdkafka := l.profile().Library == diagnose.LibraryLibrdkafka
	mayBeLibrdkafka := isLibrdkafka || (!l.profile().IsKnown() && l.mayCommitByTimer())

	return mayBeLibrdkafka && l.pod.ended != diagnose.Yes && l.findSuccessorsHost() == l.member.Host
}

func (l *loss) findSuccessorsHost() string {
	for _, listed := range l.history.listings {
		if successor, found := listed.Find(l.successor); found {
			return successor.Host
		}
	}

	return ""
}
