package groups

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// rebalanceTimeout is the cause in which a member doesn't rejoin in time during a rebalance. Such a member stays listed
// all through the rebalance that it holds up, unlike a member whose session runs out.
var rebalanceTimeout = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.RebalanceTimeout,
		Needs:         []diagnose.Need{diagnose.NeedAdmin, diagnose.NeedWatcher},
		Corroboration: []string{"it was seen in the rebalance: records or client metrics alone make it likely"},
		Source:        "Kafka GroupCoordinator: “removed dynamic members who haven't joined”; measured: a blocking revoke callback ends so for the Java client, exactly one rebalance timeout after the rebalance began",
		Provides: append(lossSpecs(),
			diagnose.FactSpec{Name: "assignor", Unit: diagnose.UnitText, Meaning: "the group's assignor, as it was last seen", Optional: true},
		),
	},
	timer:         rebalanceTimer,
	recurs:        true,
	defaultReason: "whether the group waited for it isn't visible",
	describeWait: func(l *loss) string {
		waited := " waited for the consumer"
		if timeout := l.rebalanceTimeout(); timeout > 0 {
			waited = " waited up to " + say.Ago(timeout) + " for the consumer"
		}

		if l.history.rebalancesIncrementally() {
			return "The partitions that had to move" + waited
		}
		return "The other members" + waited
	},
	cause: func(l *loss, n int) clause {
		if l.history.isClassic() {
			return clause{itOrThey(n), "didn't rejoin within the rebalance timeout"}
		}
		return clause{itOrThey(n), "didn't revoke " + say.Fitting(n, "its", "their") + " partitions in time"}
	},
	describeCheck: describeLateJoinCheck,
	ownFacts: func(l *loss) []diagnose.Fact {
		var v facts.Values
		v.Text("assignor", l.history.lastAssignor())
		return v
	},
	cites: func(l *loss) []diagnose.Citation {
		if l.wait.at < 0 {
			return nil
		}

		first := l.history.listings[l.wait.at]
		words := fmt.Sprintf("the group waited for %s in PreparingRebalance from %s",
			l.distinctName(), say.Clock(first.From))

		return []diagnose.Citation{facts.Cite(first.Path, words, first.Reading)}
	},
}

// blockedRebalance reports whether the member held up a rebalance, by sending heartbeats without rejoining. Snapshots
// must list it during the rebalance for longer than its session timeout, which proves the heartbeats. And the rebalance
// must have lasted about as long as the member's rebalance timeout.
func (l *loss) blockedRebalance() bool {
	timeout := l.rebalanceTimeout()
	if timeout <= 0 || l.wait.listedFor <= l.sessionTimeout()+clockSkew {
		return false
	}

	if !l.wait.begun { // the rebalance's start wasn't seen, so snapshots must cover nearly the whole timeout
		return l.wait.least >= timeout*8/10
	}

	return l.wait.most >= timeout-pollSlack
}

// committedWithinRebalanceTimeout reports whether the member committed less than one rebalance timeout before its drop.
// A member that misses a rebalance has normally been stuck for that whole timeout, so such a commit speaks against that
// cause.
func (l *loss) committedWithinRebalanceTimeout() bool {
	return l.silence.known && l.rebalanceTimeout() > 0 && l.silence.longest < l.rebalanceTimeout()-l.lastCommitDelay()
}

// rebalanceWasShort reports whether the rebalance that dropped the member took less than its rebalance timeout, by
// snapshots or by the other members' commits. The member then wasn't dropped for missing that timeout.
func (l *loss) rebalanceWasShort() bool {
	if l.wait.begun && l.wait.most < l.rebalanceTimeout()-watcherInterval {
		return true
	}

	nearlyTimeout := l.rebalanceTimeout() * 8 / 10
	if !l.history.isClassic() || nearlyTimeout <= 0 || l.wasAwaitedByNewcomers() {
		return false
	}

	survivorsRejoinedSoon := l.silence.rejoinTime >= 0 && l.silence.rejoinTime < nearlyTimeout
	snapshotsShowLongWait := l.wait.at >= 0 && l.wait.least >= nearlyTimeout

	return survivorsRejoinedSoon && !snapshotsShowLongWait
}

// wentWithoutRebalanceWait reports whether no rebalance can have waited long for the member: one snapshot shows it in a
// group that isn't rebalancing, and it was gone seconds later. It applies only if the member's rebalance timeout is
// unknown.
func (l *loss) wentWithoutRebalanceWait() bool {
	if l.rebalanceTimeout() > 0 || l.lastListing < 0 {
		return false
	}

	return l.history.listings[l.lastListing].IsSettled() && l.droppedBy.Sub(l.droppedAfter) <= exactWithin
}

// beganItsRebalance reports whether the member's own departure started the rebalance in which it was dropped. Nobody
// else joined or left, and nothing shows the group waiting before. So there was no earlier rebalance whose timeout the
// member could have missed.
func (l *loss) beganItsRebalance() bool {
	if !l.history.isClassic() || l.record < 1 {
		return false
	}
	if l.together > 1 || l.skippedGeneration() {
		return false
	}

	wasAwaited := l.wait.at >= 0 || l.commitsShowBlockedRebalance()

	return !wasAwaited && !l.history.compareRecords(l.record).hasNewMember
}

// wasAwaitedByNewcomers reports whether the group record that dropped the member lists only new members. Those
// newcomers may have been waiting for the member in a long rebalance. That can't be measured, since no record shows
// when they sent their JoinGroup.
func (l *loss) wasAwaitedByNewcomers() bool {
	if l.record < 1 {
		return false
	}

	change := l.history.compareRecords(l.record)

	return len(change.stayed) == 0 && change.hasNewMember
}

// wentAtRebalanceDeadline reports whether snapshots show a rebalance that listed the member, and ended without it
// about one rebalance timeout after it began.
func (l *loss) wentAtRebalanceDeadline() bool { return l.listedRebalanceDeadline().isDue() }

// workedThroughRebalance reports whether the member kept committing while a rebalance timed out on it, as happens with
// Sarama. The other members give up their JoinGroup after 30 s (Net.ReadTimeout), so that generation gets no record in
// __consumer_offsets. The next record comes one session timeout after the member's last commit, which makes the loss
// look like an expired session.
//
// The other members' commits must show that they waited. If there are no such commits, the library must be Sarama, or
// be unknown and have Sarama's default rebalance timeout of 60 s.
func (l *loss) workedThroughRebalance() bool {
	if !l.skippedGeneration() || l.sentLeave() {
		return false
	}

	committedSteadily := l.silence.known && l.silence.commitInterval != 0
	if !committedSteadily || l.rebalanceTimeout() <= l.sessionTimeout() {
		return false
	}

	silentFor := l.dropRecord().From.Sub(l.silence.lastCommit)
	if silentFor < l.minSilenceToExpire() || silentFor > l.sessionTimeout()+l.detectionDelay() {
		return false
	}

	if l.standstill.known {
		workedAloneFor := l.silence.lastCommit.Sub(l.standstill.since)
		return workedAloneFor >= l.rebalanceTimeout()-l.lastCommitDelay()
	}

	library, _ := l.findLibrary()
	mayBeSarama := library == diagnose.LibrarySarama || (library == "" && l.rebalanceTimeout() == defaultRebalance)

	return l.survivors == 0 && l.history.compareRecords(l.record).hasNewMember && mayBeSarama
}

// blockedOthersRebalance reports whether the member held up a rebalance that something else had started, such as
// another member's join. The sign is that nobody in the group committed for one rebalance timeout before the member's
// drop.
func (l *loss) blockedOthersRebalance() bool {
	return l.commitsShowBlockedRebalance() && l.rebalanceBeganBeforeLoss()
}

// leftAfterRebalanceTimeout reports whether the member sent its LeaveGroup only after a rebalance had timed out on it,
// so that the request is no sign of a poll timeout.
//
// A Java client does this if its revoke callback blocks. Its poll timer starts a heartbeat later than the rebalance,
// and so runs out just after it (measured: 0.3 to 1.9 s after the drop). If both timers fit, the rebalance timeout wins
// when the rebalance had another cause and was seen to wait for most of that time.
func (l *loss) leftAfterRebalanceTimeout() bool {
	if !l.sentLeave() {
		return false
	}

	rebalanceCameFirst := l.rebalanceBeganBeforeLoss()
	if l.cantHavePolledLate() {
		return l.blockedRebalance() || (l.commitsShowBlockedRebalance() && rebalanceCameFirst)
	}

	if !l.blockedRebalance() || !rebalanceCameFirst {
		return false
	}

	committedWithinTimeout := l.silence.known && l.silence.longest < l.rebalanceTimeout()
	sawMostOfWait := l.wait.least >= l.rebalanceTimeout()*8/10

	return committedWithinTimeout && sawMostOfWait
}

// timeSinceRevokeRequest returns how long before its drop the coordinator had asked a KIP-848 member to give up
// partitions. It is 0 if no such request was pending. known is false if the group's records don't show the member's
// state.
func (l *loss) timeSinceRevokeRequest() (elapsed time.Duration, known bool) {
	member, i := l.findLastKIP848State()
	switch {
	case i < 0 || member.State == "":
		return 0, false
	case member.State != diagnose.MemberUnrevoked:
		return 0, true
	default:
		return l.droppedBy.Sub(member.StateAt), true
	}
}

// missedRevokeDeadline reports whether a KIP-848 member was dropped one rebalance timeout after it had been asked to
// give up partitions, which is when the coordinator fences a member that hasn't done so.
func (l *loss) missedRevokeDeadline() bool { return l.revokeDeadline().isDue() }

// hadNothingToRevoke reports whether a KIP-848 member's drop can't be due to a slow revocation of partitions. That is
// so if the coordinator hadn't asked it to give up any, or had asked less than a session timeout before the drop. An
// older request may be the cause: in franz-go a revoke callback that blocks also stops the heartbeats, and the session
// expires.
func (l *loss) hadNothingToRevoke() bool {
	elapsed, known := l.timeSinceRevokeRequest()
	if !known || l.missedRevokeDeadline() {
		return false
	}

	return elapsed < cmp.Or(l.minSilenceToExpire(), defaultSession-defaultKIP848Heartbeat)
}
