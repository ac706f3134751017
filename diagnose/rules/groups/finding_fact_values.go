package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// listFacts returns the facts that every finding about lost members gives its playbook: the first member's ids, host,
// library and timeouts, and the numbers of lost and present members. [lossSpecs] declares them.
func (lost lossScope) listFacts() []diagnose.Fact {
	l := lost[0]
	var values facts.Values
	values.Text("group", l.history.group.ID)
	values.Text("protocol", l.protocol())
	values.Text("member", l.member.ID)
	values.Text("who", l.shortName())
	values.Text("client_id", l.member.ClientID)
	values.Text("host", hostOf(l.member))
	values.Text("instance_id", l.member.InstanceID)
	values.Text("library", string(l.findLibraryForSteps()))
	values.Text("possible_libraries", l.describePossibleLibraries())
	values.Text("framework", l.findFramework())
	values.Time("dropped_at", l.droppedBy)
	l.addTimingFacts(&values)
	lost.addPollLimit(&values)
	l.addRejoinFacts(&values)
	values.Text("same_process", lost.describeSameProcess())

	if longest := longestSilence(lost); longest > 0 {
		values.Seconds("longest_silence_seconds", longest)
	}

	l.addPodFacts(&values)
	values.Count("lost_members", len(lost))
	if consumers := len(lost.keepLatest()); consumers < len(lost) {
		values.Count("lost_consumers", consumers)
	}

	values.Count("members", max(0, l.history.countMembers()))
	values.Count("baseline_members", max(0, l.history.countMembersBeforeDeploy()))

	return values
}

// addTimingFacts adds the figures that a playbook's advice on timeouts is filled in with: the lost member's timeouts
// and heartbeat interval, the time from its last commit until the group dropped it, and how long it took to process one
// record.
func (l *loss) addTimingFacts(values *facts.Values) {
	if l.silence.known {
		values.Seconds("delta_seconds", l.silence.longest)
	}
	if l.sessionTimeout() > 0 && !l.sessionChanged { // the steps show this as today's value, and to undo a change
		values.Seconds("session_timeout_seconds", l.sessionTimeout())
	}

	values.Seconds("session_max_seconds", l.longestSession())
	if l.sessionTimeout() > 0 {
		values.Seconds("heartbeat_interval_seconds", l.longestHeartbeat())
	}

	limit := l.rebalanceTimeout()
	if cause := l.decision.lossCause; cause != nil && cause.causedByBatch {
		limit = l.pollLimit() // the playbooks of poll timeouts need max.poll.interval.ms here
	}

	if limit > 0 {
		values.Seconds("rebalance_timeout_seconds", limit)
	}

	if l.client.known && l.client.longestStall() > 0 {
		values.Seconds("stall_seconds", l.client.longestStall())
		if l.metricsCoverSilence() {
			values.Text("metrics_cover_drop", "yes")
		}
	}

	speed := l.measureTimePerRecord()
	if speed.perRecord > 0 {
		values.Seconds("per_record_seconds", speed.perRecord)
	}

	if speed.atMost > 0 {
		values.Seconds("per_record_at_most_seconds", speed.atMost)
	}

}

// longestSession is the longest session timeout that both the broker and the client accept. A classic member of a
// KIP-848 group is bound by the broker's limit for classic groups.
func (l *loss) longestSession() time.Duration {
	if l.history.isClassic() || l.protocol() == "classic" {
		return min(l.history.longestClassicSession(), longestClientSession())
	}

	return l.history.longestSession()
}

// addPollLimit gives the playbook the lost members' max.poll.interval.ms, under the name "poll_limit_seconds", so that
// a step can advise a higher value. It does so only if all of them have the same value. Otherwise a new limit computed
// from one member's value could lower the limit of others.
func (lost lossScope) addPollLimit(values *facts.Values) {
	limit := lost[0].pollLimit()
	differs := func(l *loss) bool { return l.lacksPollLimit() || l.pollLimit() != limit || l.mayHaveOtherPollLimit() }

	if limit > 0 && !slices.ContainsFunc(lost, differs) {
		values.Seconds("poll_limit_seconds", limit)
	}
}

// longestSilence estimates the longest pause in the heartbeats of the members that were evicted and came back. A
// member's pause is its session timeout plus the time from its drop to its return. The result is 0 if no member came
// back.
func longestSilence(losses []*loss) (longest time.Duration) {
	for _, l := range losses {
		if l.rejoin != nil && l.sessionTimeout() > 0 {
			longest = max(longest, l.sessionTimeout()+max(0, l.rejoin.at.Sub(l.droppedBy)))
		}
	}
	return longest
}

// addRejoinFacts adds a fact for the playbook: how long the member took to come back, or for how long it has been away
// if it isn't back.
func (l *loss) addRejoinFacts(values *facts.Values) {
	switch {
	case l.rejoin != nil:
		values.Seconds("return_seconds", max(0, l.rejoin.at.Sub(l.droppedBy)))
	case l.wasReplaced(): // its successor had joined before the drop, so the consumer was never away
		values.Seconds("return_seconds", 0)
	default:
		values.Seconds("away_seconds", l.timeSinceDrop())
	}
}

// findEarliestJoin returns when the lost member had joined its consumer group. If the join wasn't seen, it returns when
// the group was created, since the member can't have joined earlier. It is zero if the group's records in
// __consumer_offsets show neither.
func (l *loss) findEarliestJoin() time.Time {
	past := l.history
	if l.joined.IsZero() && timeline.Of(past.facts, past.group).FromBirth {
		return past.listings[0].From
	}

	return l.joined
}
