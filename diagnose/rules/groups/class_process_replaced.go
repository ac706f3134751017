package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// processReplaced is the cause in which a new process joins while the old one, which ended without a LeaveGroup, is
// still listed. To Kafka, a kill after the grace period, a crash loop and a Kafka Streams deploy all look like this.
var processReplaced = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.ProcessReplaced,
		Corroboration: []string{"pod or node evidence: killed after its grace period, crash loop, or a Kafka Streams deploy"},
		Source:        "measured: kill -9 and start again, and a Kafka Streams restart (no LeaveGroup on close): old and new member listed together for one session timeout, UNKNOWN_MEMBER_ID errors and LeaveGroup 0",
	},
	timer:         sessionTimer,
	rare:          true,
	endsProcess:   true,
	defaultReason: "nothing points to a successor that came before it was evicted",
	cause:         says("it", "they", "restarted without a LeaveGroup"),
	describeCheck: func(*loss) string { return "Whether its pod was killed, crashes again and again, or was redeployed." },
	cites:         citeEarlySuccessor,
	missing:       noteProcessEndUnknown,
	lookAlike: func(l *loss) string {
		if l.sharesClientID() && l.oldIDUse.answer == diagnose.Unknown && l.mayBeCausedBy(diagnose.SessionTimeout) {
			return "a freeze while another consumer started"
		}
		return ""
	},
}

// citeEarlySuccessor returns the evidence that a new process of the same client joined before the lost member's session
// had run out, such as a member list that has both.
func citeEarlySuccessor(l *loss) []diagnose.Citation {
	for _, listed := range l.history.listings {
		if l.successor != "" && listed.Has(l.member.ID) && listed.Has(l.successor) {
			words := "a new consumer joined by " + say.Clock(listed.From) + ", before the old one timed out"
			return []diagnose.Citation{facts.Cite(listed.Path, words, listed.Reading)}
		}
	}

	if l.successorWaited {
		const words = "a new consumer waited to join until the old one timed out"
		drop := l.history.listings[l.dropListing]
		return []diagnose.Citation{facts.Cite(drop.Path, words, drop.Reading)}
	}

	return nil
}

// wasTakenOver reports whether the member's process ended without a LeaveGroup, and a new process of the same client
// joined before the old session ran out. A killed pod that restarts quickly does that. The old member id must not have
// been used after the drop, since the old process would then still be alive.
func (l *loss) wasTakenOver() bool {
	if !l.oldIDCountsAsUnused() || l.sentLeave() || l.staticExceededPollLimit() {
		return false
	}

	// A new member id doesn't always mean a new process. The same process takes one after its coordinator froze, or as
	// soon as its session has expired.
	if l.coordinator.kind == coordFrozen || l.rejoinedOnExpiry() {
		return false
	}

	if l.successor != "" {
		return true
	}

	wasSilentLongEnough := l.hasBusySilence() && l.sessionTimeout() > 0 && l.silence.longest >= l.minSilenceToExpire()

	return l.wasSwappedInOneRecord() && l.sentNoLeave() && wasSilentLongEnough
}

// oldIDCountsAsUnused reports whether the member's process can be taken to have sent no request after the drop, which
// means that it ended. The coordinator would answer such a request with UNKNOWN_MEMBER_ID, so its count of that error
// normally decides. If the count wasn't read or other groups raise it too, the evidence is that a new member of the
// same client joined before the drop.
func (l *loss) oldIDCountsAsUnused() bool {
	if l.oldIDUse.answer != diagnose.Unknown {
		return !l.usedOldID()
	}
	if l.successorWaited {
		return true
	}

	hasOwnSuccessor := l.silence.known && l.successor != "" && !l.sharesClientID()

	return l.history.noisyErrors && hasOwnSuccessor
}

// wasSwappedInOneRecord reports whether one and the same rebalance dropped the member and added a new member id of the
// same client, so that a single group record shows both.
func (l *loss) wasSwappedInOneRecord() bool {
	return l.rejoin != nil && l.rejoin.sameRecord && !l.rejoin.sameID
}

// wentAtSessionEnd reports whether the member was dropped one session timeout after its last commit. It also holds for
// a member that was in the group too briefly to show how often it commits, such as a process that crashes soon after
// its start.
func (l *loss) wentAtSessionEnd() bool {
	if l.wasSilentForSession() {
		return true
	}

	wasShortLived := l.silence.commitInterval == 0 && !l.joined.IsZero()
	if !l.hasBusySilence() || !wasShortLived {
		return false
	}

	return l.silence.longest >= l.silenceSureToExpire() && l.silence.longest <= l.sessionTimeout()+l.detectionDelay()
}

// findWaitingSuccessor sets l.successor to a new member of the same client that joined while this member's session was
// running out. Such a member must be a new process, since a process that froze takes a new id only after its eviction.
//
// In a classic group the newcomer's rebalance waits for the old session to end, so no group record lists both members.
// Only snapshots do. Without snapshots, the sign is that the other members had stopped committing before the drop,
// because they were already waiting in that rebalance.
func (l *loss) findWaitingSuccessor() {
	stalledForSession := l.stall.isSampled && !l.wentAmidLeaderStall() && l.likelySessionDeadline().isDue()
	if l.lastListing < 0 || (!l.wentAtSessionEnd() && !stalledForSession) {
		return
	}

	for i, listed := range l.history.listings[:l.lastListing+1] {
		if !listed.From.After(timeline.Later(l.silence.lastCommit, l.stall.start.From)) {
			continue
		}

		if id := l.history.findNewcomerLike(l, i); id != "" {
			l.successor = id
			l.successorWaited = true
			return
		}
	}

	if l.history.isClassic() && l.wasSwappedInOneRecord() && l.othersWaitedForDrop() {
		l.successor = l.rejoin.id
		l.successorWaited = true
	}
}

// othersWaitedForDrop reports whether all other members had missed two commits by the time this member was dropped, so
// that a rebalance was already under way. A rebalance that begins only with the drop is over sooner. Members with too
// few commits to tell are ignored.
func (l *loss) othersWaitedForDrop() bool {
	stayed := l.history.compareRecords(l.record).stayed
	if len(stayed) == 0 {
		return true // had no new member been waiting, the coordinator would have written a record of the empty group
	}

	overdue := l.sumUpSurvivors().Overdue

	return !overdue.IsZero() && l.droppedBy.Sub(overdue) > defaultHeartbeat
}

// forgetReturnsOfReplaced corrects the losses in which a new process had already replaced the member before its drop.
// Suppose process B replaces A, and later C replaces B. All three have the same client id, so C's join was taken for
// A's return. This clears that rejoin of A.
func (s *groupHistory) forgetReturnsOfReplaced() {
	for _, l := range s.losses {
		if l.successorWaited && l.wasReplaced() {
			l.rejoin = nil
		}
	}
}

// wasReplacedWhileHung reports whether a member hung, and was then stopped and replaced. It had sent heartbeats without
// committing, and went soon after a successor joined, at no deadline of its own. Its long silence then shows the hang,
// but not what ended its membership.
func (l *loss) wasReplacedWhileHung() bool {
	hasSuccessor := l.successor != "" || l.wasSwappedInOneRecord()

	missedPollLimit := l.lacksPollLimit() || l.pollDeadline().isMissed()

	sentRequests := l.sentLeave() || l.usedOldID()
	endedByItself := sentRequests || l.staticExceededPollLimit() || l.blockedRebalance()

	hung := l.outlivedSession() && missedPollLimit

	return hasSuccessor && hung && !endedByItself
}

// wasReplacedLikeOthers reports whether the member's loss was part of a deploy, although its new process joined only
// after the drop. That is so if the client came back as a new process, within minutes of another member's replacement
// by a new process. This member's new process then only started more slowly.
func (l *loss) wasReplacedLikeOthers() bool {
	showsNewProcess := l.oldIDUse.answer == diagnose.No || l.rejoinedFromOtherHost()

	return showsNewProcess && l.returnedAmidDeploy()
}

// returnedAmidDeploy reports whether a rolling deploy may have replaced the member, although the loss looks like an
// eviction. Its client must have rejoined soon after the drop, possibly as a new process, and another member must have
// been replaced by a new process within 5 minutes of this loss.
func (l *loss) returnedAmidDeploy() bool {
	mayBeNewProcess := l.rejoin != nil && !l.rejoin.sameID && !l.usedOldID()
	if !mayBeNewProcess || l.rejoin.at.Sub(l.droppedBy) > max(l.sessionTimeout(), time.Minute) {
		return false
	}
	if l.rejoinedOnExpiry() || l.sentLeave() || l.leftRightAfterCommit() {
		return false
	}

	return slices.ContainsFunc(l.history.takenOver, func(other *loss) bool {
		return other != l && other.droppedBy.Sub(l.droppedBy).Abs() <= 5*time.Minute
	})
}

// sharesClientID reports whether other members have the lost member's client id too. A new member with that client id
// then needn't be its successor.
func (l *loss) sharesClientID() bool {
	if l.lastListing < 0 {
		return false
	}

	namesakes := l.history.listMembersOf(clientKey{clientID: l.member.ClientID}, l.lastListing)
	isThirdMember := func(id string) bool { return id != l.member.ID && id != l.successor }

	return slices.ContainsFunc(namesakes, isThirdMember)
}

// returnedBesideSuccessor reports whether the member's client came back on its own host, although a supposed successor
// had joined from another host. That newcomer was then a scale-up, and replaced nobody.
func (l *loss) returnedBesideSuccessor() bool {
	if l.successor == "" || !l.rejoinedFromSameHost() || l.rejoin.id == l.successor {
		return false
	}

	return l.findSuccessorsHost() != l.member.Host
}

// mayHaveSucceededItself reports whether a new member that seems to have replaced the lost one may really be the same
// process, so that nothing was restarted. librdkafka joins under a new member id when its coordinator doesn't answer in
// time, and the old id then expires beside the new one. The new member must be on the same host, and the pod must not
// show that the process ended.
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
