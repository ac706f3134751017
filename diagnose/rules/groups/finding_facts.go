package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// lossSpecs declares the facts that every finding about lost members gives its playbook. Most describe the one member
// that the finding is mainly about, such as its host and its timeouts. The rest describe the group.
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
		possibleLibrariesSpec(),
		{Name: "framework", Unit: diagnose.UnitText, Meaning: "spring or connect-worker, where its log shows that", Optional: true},
		{Name: "dropped_at", Unit: diagnose.UnitTime, Meaning: "when it was evicted, at the latest"},
		{Name: "first_at", Unit: diagnose.UnitTime, Meaning: "when the first member of a loop was evicted", Optional: true},
		{Name: "first_joined_at", Unit: diagnose.UnitTime, Meaning: "when it joined, at the earliest; in a loop, when the first evicted member did", Optional: true},
		{Name: "delta_seconds", Unit: diagnose.UnitSeconds, Meaning: "last commit to drop, at most", Optional: true},
		{Name: "session_timeout_seconds", Unit: diagnose.UnitSeconds, Meaning: "its session timeout: session.timeout.ms from the group's own record; of a KIP-848 group consumer.session.timeout.ms of the group, else group.consumer.session.timeout.ms of the broker", Optional: true},
		{Name: "heartbeat_interval_seconds", Unit: diagnose.UnitSeconds, Meaning: "its heartbeat interval where a setting shows it (KIP-848), else the longest to reckon with", Optional: true},
		{Name: "session_max_seconds", Unit: diagnose.UnitSeconds, Meaning: "the longest session timeout that the broker takes, its default where the setting was not read", Optional: true},
		{Name: "raised_session_seconds", Unit: diagnose.UnitSeconds, Meaning: "the present members' session timeout, where that has been raised since", Optional: true},
		pollLimitSpec(),
		reasonSpec(),
		sameProcessSpec(),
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
		{Name: "pod_gone", Unit: diagnose.UnitText, Meaning: "yes if that pod has been deleted, so that Kubernetes has no log of it", Optional: true},
		{Name: "lost_members", Unit: diagnose.UnitCount, Meaning: "how many members were lost alike in the window"},
		{Name: "lost_consumers", Unit: diagnose.UnitCount, Meaning: "how many consumers those were, where one rejoined and was lost again", Optional: true},
		{Name: "loop_seconds", Unit: diagnose.UnitSeconds, Meaning: "the longest time between two evictions of a loop, while the next one is to be expected", Optional: true},
		{Name: "deployed_at", Unit: diagnose.UnitTime, Meaning: "when the last member to go was closed normally, where that was after this loss", Optional: true},
		{Name: "members", Unit: diagnose.UnitCount, Meaning: "members of the group now"},
		{Name: "baseline_members", Unit: diagnose.UnitCount, Meaning: "members before the first loss"},
		{Name: "per_record_seconds", Unit: diagnose.UnitSeconds, Meaning: "its processing time a record, from its commits while the group had a backlog", Optional: true},
		{Name: "per_record_at_most_seconds", Unit: diagnose.UnitSeconds, Meaning: "the time a record by its commits where it may have waited for records: an upper bound", Optional: true},
	}

	return slices.Concat(specs, lossLogSpecs(), lateWorkSpecs())
}

// protocolSpec declares the fact "protocol". The playbooks need it because the classic protocol and KIP-848 have
// different settings.
func protocolSpec() diagnose.FactSpec {
	return diagnose.FactSpec{Name: "protocol", Unit: diagnose.UnitText, Meaning: "classic, or else consumer (KIP-848) or streams, whose session is a setting of the group and not of its clients", Optional: true}
}

// pollLimitSpec declares poll_limit_seconds, a value that a finding passes to its playbook of repair steps. The value
// is the lost members' max.poll.interval.ms, if they all have the same. A step that raises session.timeout.ms needs it
// to work out a matching max.poll.interval.ms.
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
		Meaning:  "why its heartbeats stopped, where evidence shows that: froze, gc, throttled, restart, blocked, network or crash",
		Optional: true,
	}
}

func pollTimeoutOpenSpec() diagnose.FactSpec {
	return diagnose.FactSpec{
		Name:     "poll_timeout_open",
		Unit:     diagnose.UnitText,
		Meaning:  "yes while a poll timeout is among the other causes that are left, and worth a search of the log",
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
			Name:     "poll_timeout_not_logged",
			Unit:     diagnose.UnitText,
			Meaning:  "yes where the log of one of them covers its loss, would have a poll timeout's line, and has none",
			Optional: true,
		},
		{
			Name:     "process_log",
			Unit:     diagnose.UnitText,
			Meaning:  "what its log shows of its process: ended (a fatal error or exit, and no start since), restarted or lived",
			Optional: true,
		},
		{
			Name:     "log_gap_seconds",
			Unit:     diagnose.UnitSeconds,
			Meaning:  "how long its otherwise steady log was silent before it learnt of its loss, where its process lived",
			Optional: true,
		},
		{
			Name:     "logged_batch_records",
			Unit:     diagnose.UnitCount,
			Meaning:  "max.poll.records, as the consumer last logged it",
			Optional: true,
		},
		{
			Name:     "logged_poll_limit_seconds",
			Unit:     diagnose.UnitSeconds,
			Meaning:  "max.poll.interval.ms, as the consumer last logged it",
			Optional: true,
		},
		{
			Name:     "logged_session_seconds",
			Unit:     diagnose.UnitSeconds,
			Meaning:  "session.timeout.ms, as the consumer last logged it",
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

func sameProcessSpec() diagnose.FactSpec {
	return diagnose.FactSpec{
		Name:     "same_process",
		Unit:     diagnose.UnitText,
		Meaning:  "yes where Kafka or metrics show that a lost member's process outlived its eviction, no where they show that one ended",
		Optional: true,
	}
}

func makeOptional(specs []diagnose.FactSpec) []diagnose.FactSpec {
	for i := range specs {
		specs[i].Optional = true
	}

	return specs
}
