package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// measureStandstill measures for how long the other members of a classic group had committed nothing when this member
// was dropped. A long time means that a rebalance was waiting for this member, since the others keep committing while a
// session merely runs out.
func (l *loss) measureStandstill() standstill {
	if l.record < 1 || !l.history.isClassic() {
		return standstill{}
	}

	survivors := l.sumUpSurvivors()
	if survivors.Members > 0 && survivors.FewestRequests < timeline.MinRequests {
		return standstill{}
	}

	still := standstill{
		since:          survivors.LastSilent,
		length:         l.dropRecord().From.Sub(survivors.LastSilent),
		commitInterval: time.Duration(survivors.IntervalMS) * time.Millisecond,
	}
	still.known = !still.since.IsZero() && still.length > 3*still.commitInterval

	return still
}

// lastCommitDelay is how long after a rebalance began its members may still commit. They learn of the rebalance at
// their next heartbeat, and may then poll and commit once more.
func (l *loss) lastCommitDelay() time.Duration {
	return l.heartbeatInterval() + max(l.standstill.commitInterval, l.silence.commitInterval) + pollSlack
}

// commitsShowBlockedRebalance reports whether the commits show a rebalance that waited for this member. The member
// stopped committing at about the same time as the others, and nobody committed for one rebalance timeout. That must be
// longer than a session timeout, since a rebalance waits that long for a dead member too.
func (l *loss) commitsShowBlockedRebalance() bool {
	if !l.standstillDeadline().isDue() || !l.silence.known || l.sessionTimeout() == 0 {
		return false
	}

	delay := l.lastCommitDelay()
	stoppedWithOthers := l.standstill.since.Sub(l.silence.lastCommit) <= delay

	return stoppedWithOthers && l.standstill.length > l.sessionTimeout()+delay
}

// rebalanceBeganBeforeLoss reports whether the rebalance that dropped the member was started by something other than
// the end of the member's own session. Either another client joined in that rebalance, or the coordinator answered
// heartbeats with REBALANCE_IN_PROGRESS before the member's session can have run out.
func (l *loss) rebalanceBeganBeforeLoss() bool {
	if l.record < 1 {
		return false
	}

	for _, joined := range l.history.compareRecords(l.record).joined {
		if !sameClient(l.member, joined) {
			return true
		}
	}

	coordinator := l.history.coordinator()
	if coordinator == nil || l.history.noisyErrors || l.history.hasUnknownSenders {
		return false
	}

	earliestExpiry := l.silence.lastCommit.Add(l.minSilenceToExpire())

	return slices.ContainsFunc(coordinator.Counter(diagnose.SignalHeartbeat27).Steps, func(step facts.Step) bool {
		return !step.From.Before(l.silence.lastCommit) && !step.At.After(earliestExpiry)
	})
}

// measureRebalanceWait sets l.wait to what snapshots show of the rebalance before the drop: how long it lasted, and for
// how long it still listed this member. A member that is only slow to rejoin stays listed all through the rebalance. A
// member whose session expires vanishes earlier.
func (l *loss) measureRebalanceWait() {
	wait := rebalanceWait{at: -1, most: -1}
	var lastListed time.Time

	// Walk back from the drop, to the last snapshot before the rebalance.
	for i := l.dropListing; i >= 0; i-- {
		listed := l.history.listings[i]
		if listed.Record >= 0 || (i == l.dropListing && listed.IsSettled()) {
			continue // written, or seen, when the rebalance was over
		}

		if listed.State != diagnose.GroupPreparingRebalance {
			wait.begun = wait.seen
			wait.most = l.droppedBy.Sub(listed.Until)
			break
		}

		wait.seen = true
		wait.least = l.droppedBy.Sub(listed.From)

		if listed.Has(l.member.ID) {
			if lastListed.IsZero() {
				lastListed = listed.Until
			}

			wait.listedFor = lastListed.Sub(listed.From)
			wait.at = i
		}
	}

	l.wait = wait
}
