package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// lossSpecs are the facts that every rule about lost members provides: first
// about the member that the finding is about, then about the group.
func lossSpecs() []diagnose.FactSpec {
	specs := []diagnose.FactSpec{
		{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
		protocolSpec(),
		{Name: "member", Unit: diagnose.UnitText, Meaning: "member id of the lost member (of several: the newest that is still gone, else the newest)"},
		{Name: "who", Unit: diagnose.UnitText, Meaning: "the name that people know it by: its client id, else its member id"},
		{Name: "client_id", Unit: diagnose.UnitText, Meaning: "its client id", Optional: true},
		{Name: "look_alike", Unit: diagnose.UnitText, Meaning: "another cause that leaves the very same traces, in words", Optional: true},
		{Name: "host", Unit: diagnose.UnitText, Meaning: "its host as the broker saw it", Optional: true},
		{Name: "instance_id", Unit: diagnose.UnitText, Meaning: "its group.instance.id, for a static member", Optional: true},
		{Name: "library", Unit: diagnose.UnitText, Meaning: "its client library: java, librdkafka, franz-go, sarama, kafka-go, kafka-python, aiokafka or kafkajs", Optional: true},
		{Name: "library_by", Unit: diagnose.UnitText, Meaning: "what shows the library, as in: its client id", Optional: true},
		{Name: "framework", Unit: diagnose.UnitText, Meaning: "spring, where its log shows that", Optional: true},
		{Name: "dropped_at", Unit: diagnose.UnitTime, Meaning: "when it was evicted, at the latest"},
		{Name: "first_at", Unit: diagnose.UnitTime, Meaning: "when the first member of a loop was evicted", Optional: true},
		{Name: "delta_seconds", Unit: diagnose.UnitSeconds, Meaning: "last commit to drop, at most", Optional: true},
		{Name: "session_timeout_seconds", Unit: diagnose.UnitSeconds, Meaning: "its session timeout: session.timeout.ms from the group's own record; of a KIP-848 group consumer.session.timeout.ms of the group, else group.consumer.session.timeout.ms of the broker", Optional: true},
		{Name: "heartbeat_interval_seconds", Unit: diagnose.UnitSeconds, Meaning: "its heartbeat interval where a setting shows it (KIP-848), else the longest to reckon with", Optional: true},
		{Name: "heartbeat_interval_by", Unit: diagnose.UnitText, Meaning: "where that is from, as in: the setting of the group or its broker", Optional: true},
		{Name: "session_max_seconds", Unit: diagnose.UnitSeconds, Meaning: "the longest session timeout that the broker takes, its default where the setting was not read", Optional: true},
		pollLimitSpec(),
		reasonSpec(),
		pollTimeoutOpenSpec(),
		{Name: "behind_commits", Unit: diagnose.UnitText, Meaning: "yes where librdkafka logs that a heartbeat timed out behind a commit, unless its commits are known to be rare", Optional: true},
		{Name: "rebalance_timeout_seconds", Unit: diagnose.UnitSeconds, Meaning: "its rebalance timeout = max.poll.interval.ms for Java and librdkafka, from the group's own record", Optional: true},
		{Name: "return_seconds", Unit: diagnose.UnitSeconds, Meaning: "drop to its return as a member; missing while it is away", Optional: true},
		{Name: "longest_silence_seconds", Unit: diagnose.UnitSeconds, Meaning: "the session timeout and the time until the member was back, the longest of those lost alike", Optional: true},
		{Name: "away_seconds", Unit: diagnose.UnitSeconds, Meaning: "how long it has been away; missing once it is back", Optional: true},
		{Name: "stall_seconds", Unit: diagnose.UnitSeconds, Meaning: "longest time between two polls in its own metrics", Optional: true},
		{Name: "metrics_cover_drop", Unit: diagnose.UnitText, Meaning: "yes where its own metrics were scraped all through its silence, or after its return while the longest poll is remembered", Optional: true},
		{Name: "gc_seconds", Unit: diagnose.UnitSeconds, Meaning: "garbage collection of its JVM while it was silent, without concurrent collectors", Optional: true},
		{Name: "throttled_percent", Unit: diagnose.UnitPercent, Meaning: "share of its CPU periods that were throttled while it was silent", Optional: true},
		{Name: "namespace", Unit: diagnose.UnitText, Meaning: "the namespace of its pod", Optional: true},
		{Name: "pod", Unit: diagnose.UnitText, Meaning: "its pod", Optional: true},
		{Name: "ended", Unit: diagnose.UnitText, Meaning: "what its pod shows of the end of the process, as in: container app of pod shop/orders-0 was restarted by 02:27:15 (OOMKilled)", Optional: true},
		{Name: "end_reason", Unit: diagnose.UnitText, Meaning: "the reason that Kubernetes gives, as in OOMKilled, Error", Optional: true},
		{Name: "lost_members", Unit: diagnose.UnitCount, Meaning: "how many members were lost alike in the window"},
		{Name: "lost_consumers", Unit: diagnose.UnitCount, Meaning: "how many consumers those were, where one rejoined and was lost again", Optional: true},
		{Name: "loop_seconds", Unit: diagnose.UnitSeconds, Meaning: "the longest time between two evictions of a loop, while the next one is to be expected", Optional: true},
		{Name: "deployed_at", Unit: diagnose.UnitTime, Meaning: "when the last member to go was closed normally, where that was after this loss", Optional: true},
		{Name: "members", Unit: diagnose.UnitCount, Meaning: "members of the group now"},
		{Name: "baseline_members", Unit: diagnose.UnitCount, Meaning: "members before the first loss"},
		{Name: "per_record_seconds", Unit: diagnose.UnitSeconds, Meaning: "its processing time a record, from its commits while the group had a backlog", Optional: true},
		{Name: "per_record_by", Unit: diagnose.UnitText, Meaning: "where that is from", Optional: true},
		{Name: "per_record_at_most_seconds", Unit: diagnose.UnitSeconds, Meaning: "the time a record by its commits where it may have waited for records: an upper bound", Optional: true},
		{Name: "per_record_missing", Unit: diagnose.UnitText, Meaning: "why the processing time a record is not known; missing where it is", Optional: true},
	}

	return append(specs, lossLogSpecs()...)
}

// protocolSpec is the fact by which steps name the settings that exist there.
func protocolSpec() diagnose.FactSpec {
	return diagnose.FactSpec{Name: "protocol", Unit: diagnose.UnitText, Meaning: "classic, or consumer (KIP-848), whose session is a setting of the group and not of its clients", Optional: true}
}

// pollLimitSpec is the fact that a longer session timeout has to fit.
func pollLimitSpec() diagnose.FactSpec {
	return diagnose.FactSpec{
		Name:     "poll_limit_seconds",
		Unit:     diagnose.UnitSeconds,
		Meaning:  "max.poll.interval.ms of the lost members, where they may have one and all have the same",
		Optional: true,
	}
}

func reasonSpec() diagnose.FactSpec {
	return diagnose.FactSpec{
		Name:     "reason",
		Unit:     diagnose.UnitText,
		Meaning:  "why its heartbeats stopped, where evidence shows that: froze, gc, throttled, blocked, network or crash",
		Optional: true,
	}
}

func pollTimeoutOpenSpec() diagnose.FactSpec {
	return diagnose.FactSpec{
		Name:     "poll_timeout_open",
		Unit:     diagnose.UnitText,
		Meaning:  "yes while a poll timeout is among the other causes that are left",
		Optional: true,
	}
}

func lossLogSpecs() []diagnose.FactSpec {
	return []diagnose.FactSpec{
		{
			Name:     "poll_timeout_logged",
			Unit:     diagnose.UnitText,
			Meaning:  "yes where one of the lost members has logged what its library writes after a poll timeout",
			Optional: true,
		},
		{
			Name:     "session_timeout_logged",
			Unit:     diagnose.UnitText,
			Meaning:  "yes where one of them has logged what its library writes after a session timeout",
			Optional: true,
		},
		{
			Name:     "process_in_log",
			Unit:     diagnose.UnitText,
			Meaning:  "ran or froze, where the log of one of them shows what its process did while it was silent",
			Optional: true,
		},
	}
}

// listFacts returns the values that lossSpecs declares.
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
	values.Library(l.findLibrary())
	values.Text("framework", l.findFramework())
	values.Time("dropped_at", l.droppedBy)
	l.addTimingFacts(&values)
	lost.addPollLimit(&values)
	l.addRejoinFacts(&values)

	if longest := longestSilence(lost); longest > 0 {
		values.Seconds("longest_silence_seconds", longest)
	}

	l.addPodFacts(&values)
	values.Count("lost_members", len(lost))
	if consumers := len(lost.keepLatest()); consumers < len(lost) {
		values.Count("lost_consumers", consumers)
	}

	values.Count("members", max(0, l.history.countMembers()))
	values.Count("baseline_members", max(0, l.history.countMembersBefore()))

	return values
}

// addTimingFacts adds the member's timeouts, its silence and its time per record.
func (l *loss) addTimingFacts(values *facts.Values) {
	if l.silence.known {
		values.Seconds("delta_seconds", l.silence.longest)
	}
	if l.sessionTimeout() > 0 && !l.sessionChanged { // a playbook's steps print it as today's value, and to undo a change
		values.Seconds("session_timeout_seconds", l.sessionTimeout())
	}

	values.Seconds("session_max_seconds", l.longestSession())
	if l.sessionTimeout() > 0 {
		interval, source := l.longestHeartbeat()
		values.Seconds("heartbeat_interval_seconds", interval)
		values.Text("heartbeat_interval_by", source)
	}

	limit := l.rebalanceTimeout()
	if cause := l.decision.lossCause; cause != nil && cause.causedByBatch {
		limit = l.pollLimit() // the playbooks of these causes compute with that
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
		values.Text("per_record_by", "its commits while the group had a backlog")
	}

	if speed.atMost > 0 {
		values.Seconds("per_record_at_most_seconds", speed.atMost)
	}

	values.Text("per_record_missing", speed.missing)
}

// longestSession is the longest session timeout that broker and client accept. A classic member has the classic
// limit in a KIP-848 group too.
func (l *loss) longestSession() time.Duration {
	if l.history.isClassic() || l.protocol() == "classic" {
		return min(l.history.longestClassicSession(), longestClientSession())
	}

	return l.history.longestSession()
}

// addPollLimit adds the max.poll.interval.ms that all lost members share. One value for members that differ would
// lower the limit of some.
func (lost lossScope) addPollLimit(values *facts.Values) {
	limit := lost[0].pollLimit()
	differs := func(l *loss) bool { return l.lacksPollLimit() || l.pollLimit() != limit || l.mayHaveOtherPollLimit() }

	if limit > 0 && !slices.ContainsFunc(lost, differs) {
		values.Seconds("poll_limit_seconds", limit)
	}
}

// longestSilence is the longest time without heartbeats of those who came back; 0 if none did.
func longestSilence(losses []*loss) (longest time.Duration) {
	for _, l := range losses {
		if l.rejoin != nil && l.sessionTimeout() > 0 {
			longest = max(longest, l.sessionTimeout()+max(0, l.rejoin.at.Sub(l.droppedBy)))
		}
	}
	return longest
}

// addRejoinFacts adds how long the member was, or has been, gone.
func (l *loss) addRejoinFacts(values *facts.Values) {
	switch {
	case l.rejoin != nil:
		values.Seconds("return_seconds", max(0, l.rejoin.at.Sub(l.droppedBy)))
	case l.wasReplaced(): // its successor was there already, whatever has become of that one
		values.Seconds("return_seconds", 0)
	default:
		values.Seconds("away_seconds", l.timeSinceDrop())
	}
}
