package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// sickLeader is the cause in which the group's leader never sends the assignment. The followers look guilty: Kafka
// reads one request of a connection at a time, so their heartbeats queue behind their SyncGroup, and they give up after
// their own session timeout.
var sickLeader = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.SickLeader,
		Needs:         []diagnose.Need{diagnose.NeedAdmin, diagnose.NeedWatcher, diagnose.NeedOffsets},
		Corroboration: []string{"REBALANCE_IN_PROGRESS on Heartbeat rises: the followers' heartbeats went on"},
		Source:        "Kafka SocketServer mutes a connection while a request of it is answered; measured: Heartbeat 27 rose by 11, error 25 stayed 0, the leader ended as “haven't joined”",
		Explains:      []diagnose.Class{diagnose.RebalanceStorm, diagnose.LagStableGroup, diagnose.SessionTimeout, diagnose.ClientUnreachable},
	},
	timer:         joinTimer,
	rare:          true,
	recurs:        true,
	defaultReason: "nothing points to a rebalance that waited for its leader",
	describeWait: func(l *loss) string {
		wait := l.findAssignmentWait().length
		if wait == 0 {
			wait = max(l.sessionTimeout(), l.silence.longest)
		}

		waited := "The others waited for their leader"
		if wait > 0 {
			waited = "The others waited " + say.Ago(wait) + " for their leader"
		}

		return waited
	},
	cause: says("it", "each", "sent no assignment as group leader"),
	describeCheck: func(l *loss) string {
		check := fmt.Sprintf("The consumers' logs around %s, for a leader that held up the others.", say.Clock(l.droppedBy))

		return l.addBrokersLine(check, "Removed dynamic members who haven't joined")
	},
	cites: citeWaitForLeader,
	lookAlike: func(l *loss) string {
		heartbeats, _ := l.countRebalanceInProgress()
		if heartbeats == 0 && !l.rejoinedFromSameHost() && l.mayBeCausedBy(diagnose.ProcessGone) {
			return "a leader that was stopped during the rebalance"
		}
		return ""
	},
	missing: func(l *loss) []string {
		if heartbeats, _ := l.countRebalanceInProgress(); heartbeats > 0 {
			return nil
		}
		return []string{l.describeMissingLog() + "no REBALANCE_IN_PROGRESS at the coordinator can be told to be this group's"}
	},
}

// citeWaitForLeader returns the evidence for a finding that the group's leader never sent its partition assignment. It
// cites that the group sat in CompletingRebalance, or that a rebalance ended without an assignment. It also cites any
// heartbeats that show the other members to have been alive meanwhile.
func citeWaitForLeader(l *loss) []diagnose.Citation {
	var citations []diagnose.Citation

	if wait := l.findAssignmentWait(); wait.at >= 0 {
		snapshot := l.history.listings[wait.at]
		words := fmt.Sprintf("CompletingRebalance for %s from %s", say.Span(wait.length), say.Clock(snapshot.From))
		if wait.length < time.Second { // only one reading saw it
			words = "CompletingRebalance at " + say.Clock(snapshot.From)
		}

		citations = append(citations, facts.Cite(snapshot.Path, words, snapshot.Reading))
	} else if l.skippedGeneration() {
		const words = "it led a rebalance that ended without an assignment"
		path := diagnose.PathOfGroup(l.history.group.ID, "history.records")
		citations = append(citations, facts.Cite(path, words, l.history.group.History.Reading))
	}

	if heartbeats, citation := l.countRebalanceInProgress(); heartbeats > 0 {
		citations = append(citations, citation)
	}

	return citations
}

// wasGroupLeader reports whether the lost member was its group's leader, the consumer that computes the partition
// assignment in a classic rebalance. A leader that hangs holds up the whole group. The answer comes from the last group
// record in __consumer_offsets that precedes the drop and names a leader.
func (l *loss) wasGroupLeader() bool {
	leader, found := diagnose.FindLeader(l.history.group, l.droppedBy, l.record)
	return found && leader == l.member.ID
}

// groupWaitedForAssignment reports whether snapshots show the group in CompletingRebalance for about a session
// timeout, after which followers give up on their leader.
func (l *loss) groupWaitedForAssignment() bool {
	minWait := watcherInterval
	if l.sessionTimeout() > 0 {
		minWait = max(l.minSilenceToExpire(), time.Second)
	}

	wait := l.findAssignmentWait()
	waitedLongEnough := wait.at >= 0 && wait.most >= minWait && wait.length >= minWait/2

	// When a deploy stops all members at once, the group waits for an assignment too. Only the leader can be blamed for
	// that.
	allWentTogether := l.together > 1 && l.survivors == 0
	isFollowerInDeploy := allWentTogether && !l.wasGroupLeader() && l.wentInDeploy()

	return l.history.isClassic() && waitedLongEnough && !isFollowerInDeploy
}

// assignmentWait is a time that the group spent in the state CompletingRebalance, waiting for its leader to send the
// assignment.
type assignmentWait struct {
	// length is the time from the first snapshot that shows this state to the last. The wait took at least that long.
	length time.Duration
	// most is the time from the last snapshot before the wait to the first one after it. The wait took at most that
	// long.
	most time.Duration
	// at is the index of the listing that shows the wait, or -1 if none was seen.
	at int
}

// findAssignmentWait returns the longest time for which snapshots show the group in CompletingRebalance, with this
// member in it, before the member's drop. In that state the group waits for its leader to send the assignment.
func (l *loss) findAssignmentWait() assignmentWait {
	longest := assignmentWait{at: -1}
	since := l.earliestWaitStart()

	for i, listed := range l.history.listings {
		if listed.State != diagnose.GroupCompletingRebalance {
			continue
		}
		if listed.From.After(l.droppedBy) || listed.Until.Before(since) || !listed.Has(l.member.ID) {
			continue
		}

		if length := listed.Until.Sub(listed.From); longest.at < 0 || length > longest.length {
			longest = assignmentWait{length: length, most: l.history.spanAroundSnapshot(i), at: i}
		}
	}

	return longest
}

// spanAroundSnapshot is the longest that the group can have been in the state which member list i shows. That is the
// time from the last snapshot before that list to the first snapshot after it.
func (s *groupHistory) spanAroundSnapshot(i int) time.Duration {
	from := s.listings[i].From
	to := s.listings[i].Until
	for k := i - 1; k >= 0; k-- {
		if s.listings[k].Record < 0 {
			from = s.listings[k].Until
			break
		}
	}

	for k := i + 1; k < len(s.listings); k++ {
		if s.listings[k].Record < 0 {
			to = s.listings[k].From
			break
		}
	}

	return to.Sub(from)
}

// earliestWaitStart is how far back to look for a wait for the leader's assignment that may explain this loss. That is
// the member's session timeout, its rebalance timeout and a further minute before the drop. If the rebalance timeout is
// unknown, it is the start of the window.
func (l *loss) earliestWaitStart() time.Time {
	if l.rebalanceTimeout() == 0 {
		return timeline.Earlier(l.droppedBy, l.history.facts.From())
	}
	return l.droppedBy.Add(-l.sessionTimeout() - l.rebalanceTimeout() - time.Minute)
}

// countRebalanceInProgress counts the heartbeats that the coordinator answered with REBALANCE_IN_PROGRESS around the
// loss. They show that the followers were alive while they waited for the leader. The count is 0 if the errors may be
// another group's.
func (l *loss) countRebalanceInProgress() (float64, diagnose.Citation) {
	coordinator := l.history.coordinator()
	if coordinator == nil || l.history.noisyErrors {
		return 0, diagnose.Citation{}
	}

	counter := coordinator.Counter(diagnose.SignalHeartbeat27)
	heartbeats := counter.Increase(l.earliestWaitStart(), l.droppedBy.Add(time.Minute))
	words := fmt.Sprintf("%s REBALANCE_IN_PROGRESS on Heartbeat at broker %d: followers were alive and waiting",
		say.Count(heartbeats), coordinator.ID)

	return heartbeats, coordinator.Cite(diagnose.SignalHeartbeat27, words)
}

// ledUnfinishedRebalance reports whether the member was the group's leader and never sent its assignment. The
// coordinator writes a generation's record only when the assignment arrives. So the signs are a generation that is
// missing from __consumer_offsets, and that nobody committed in that time.
func (l *loss) ledUnfinishedRebalance() bool {
	if !l.skippedGeneration() || !l.wasGroupLeader() || l.sessionTimeout() == 0 {
		return false
	}

	// A leader that hasn't come back may simply have died. It counts only if the group stood still for a rebalance
	// timeout and a session timeout together, which a dead leader doesn't cause.
	if l.isLongGone() {
		waitedForBoth := l.standstill.length >= l.rebalanceTimeout()+l.minSilenceToExpire()
		return l.standstill.known && !l.history.compareRecords(l.record).hasNewMember && waitedForBoth
	}

	if l.survivors <= 0 || !l.silence.known {
		return false
	}

	pause := longestPause(l.history.commitTimes, l.silence.lastCommit, l.droppedBy)

	return pause >= max(l.minSilenceToExpire(), 3*l.history.usualCommitInterval)
}

// wasLostInEndlessRebalance reports whether the member's client joined and was lost more than once without ever getting
// an assignment. A session doesn't expire while its member waits in JoinGroup, so each of those members was lost
// between JoinGroup and the end of SyncGroup.
func (l *loss) wasLostInEndlessRebalance() bool {
	if !l.wasNeverAssigned() || l.sentLeave() {
		return false
	}

	return slices.ContainsFunc(l.listAdjacentLosses(), func(other *loss) bool {
		return other.wasNeverAssigned() && (other.rejoinedAs(l) || l.rejoinedAs(other))
	})
}

// wasNeverAssigned reports whether a member of a classic group was seen to join and was dropped again without ever
// getting partitions, because the group finished no rebalance in between. If that happens to the same consumer twice in
// a row, the group is stuck in an endless rebalance.
func (l *loss) wasNeverAssigned() bool {
	first := l.findFirstListing()
	sawJoinAndDrop := first > 0 && l.dropListing >= 0
	if !l.history.isClassic() || !sawJoinAndDrop || len(l.member.Partitions) > 0 {
		return false
	}

	return !slices.ContainsFunc(l.history.listings[first:l.dropListing+1], listing.IsSettled)
}

// wasRestartedInRebalance reports whether the member's process was restarted at least twice during one rebalance, while
// its old id was still listed. The sign is new members with its client id and host. A process that merely stalls sends
// no JoinGroup, so it can't have added them. A single such newcomer may be a scale-up.
func (l *loss) wasRestartedInRebalance() bool {
	const minRestarts = 2

	past := l.history
	client := keyOfClientOnHost(l.member)
	restarts := 0

	for i := l.lastListing; i > 0 && past.listings[i-1].Has(l.member.ID) && !past.listings[i].IsSettled(); i-- {
		isSameClient := func(id string) bool { return keyOfClientOnHost(past.listings[i].Member(id)) == client }
		if slices.ContainsFunc(past.newMembers[i], isSameClient) {
			restarts++
		}
	}

	return restarts >= minRestarts
}

// sawLeaderStall reports whether the group was seen to wait for an assignment that its leader didn't send. Either
// snapshots show it stuck in CompletingRebalance, or the member was lost in a rebalance that never finished.
func (l *loss) sawLeaderStall() bool {
	return l.groupWaitedForAssignment() || (l.wentInUnfinishedRebalance() && !l.wasRestartedInRebalance())
}

// wentInUnfinishedRebalance reports whether the member was lost in a rebalance that never ended. Either it was that
// rebalance's leader, or its client was lost repeatedly without ever getting an assignment.
func (l *loss) wentInUnfinishedRebalance() bool {
	return l.ledUnfinishedRebalance() || l.wasLostInEndlessRebalance()
}

// skippedGeneration reports whether the generation of a classic group rose by more than one in the record that dropped
// the member. A generation gets no record if its rebalance never finishes, or if two members join at once.
func (l *loss) skippedGeneration() bool {
	drop, isRecorded := l.history.membership.StepTo(l.record)
	return isRecorded && l.history.isClassic() && drop.After.Generation-drop.Before.Generation > 1
}
