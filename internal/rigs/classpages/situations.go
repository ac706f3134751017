package classpages

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// A situation is a heading under "In other cases", with the steps that belong to it.
type situation struct {
	heading string
	// intro says what the steps below have in common. For a step that touches data, it has the whole condition.
	intro   string
	choices []choice
}

// A choice is a step of a situation. Its when is one short clause, or empty if the heading says it all.
// The exact condition stays in conditions, for rules.md.
type choice struct{ id, when string }

// situations group the other steps of a class, the most pressing first. A class needs them
// once those steps are many, or a condition is too long for one clause.
var situations = map[diagnose.Class][]situation{
	"broker-down": {
		{heading: "The broker is down after an unclean election", intro: "The broker may hold records that the election lost.", choices: []choice{{"save-the-log", ""}}},
		{heading: "The broker is restarting", choices: []choice{
			{"wait-for-the-restart", "the broker may just be restarting"},
			{"find-what-ends-it", "the broker keeps restarting"},
		}},
	},
	"broker-overloaded": {
		{heading: "Requests wait for something else", choices: []choice{
			{"add-network-threads", "they wait for a network thread"},
			{"check-the-disk", "they wait for the disk"},
			{"find-the-follower", "they wait for followers"},
			{"read-the-gc-log", "they wait for garbage collection"},
		}},
		{heading: "The controller fenced the broker", intro: "The broker lost all its leaderships without a restart.", choices: []choice{{"find-the-stall", ""}}},
		{
			heading: "The broker leads too many partitions",
			intro:   "It leads 1.5 times as many partitions as the other brokers, and at least 10 more. The bot doesn't advise this step if writes wait for followers.",
			choices: []choice{{"spread-the-leaders", ""}},
		},
	},
	"cache-near-limit": {
		{heading: "The cache is full, and the bot can't count the clients", choices: []choice{{"count-who-fetches", ""}}},
		{heading: "The clients need more than 10,000 slots", intro: platformSlots, choices: []choice{{"ask-the-platform", ""}}},
	},
	"cache-saturated": {
		{heading: "The clients need very many slots", choices: []choice{
			{"ask-the-platform", "they need more than 10,000, which is the limit on Aiven"},
			{"biggest-group", "the card names the largest group on the broker"},
		}},
		{heading: "The bot lacks evidence", choices: []choice{
			{"compare-with-the-slots", "the bot has only a log to go by"},
			{"count-who-fetches", "the bot can't count the consumers"},
		}},
	},
	"cache-thrash": {
		{heading: "The bot isn't sure yet", choices: []choice{
			{"wait-for-the-second-wave", "it is too early to tell"},
			{"compare-with-the-slots", "the bot has only a log to go by"},
			{"tell-them-apart", "the cause isn't confirmed"},
		}},
		{heading: "More slots may not be the answer", choices: []choice{
			{"update-the-broker", "a log names a Kafka version that evicts live sessions by mistake"},
			{"ask-the-platform", "the clients need more than 10,000 slots, which is the limit on Aiven"},
		}},
	},
	"client-misconfigured": {
		{heading: "The brokers refuse a group setting", choices: []choice{
			{"use-classic", "they don't support the client's group protocol"},
			{"use-a-known-assignor", "they don't have the client's assignor"},
			{"postpone-the-migration", "they refuse to move the group to the new protocol"},
		}},
		{heading: "Two processes may share what must be unique", choices: []choice{
			{"own-state-dir", "the log shows a locked state directory"},
			{"own-transactional-id", "the log shows a fenced producer"},
		}},
	},
	"crash-loop": {{
		heading: "One record seems to cause the crashes",
		intro: "The bot offers to skip a record only if the consumers crashed while other partitions were still being read. " +
			"The crashed consumers must have held no other stuck partition, and none of the group's offsets may be out of range.",
		choices: []choice{{"skip-the-record", ""}},
	}},
	"dead-session-turnover": {{
		heading: "New clients get no session",
		intro:   "Short-lived clients leave stale sessions behind faster than the sessions expire.",
		choices: []choice{{"find-the-short-lived", ""}, {"raise-slots-for-newcomers", ""}, {"add-slots-for-each", ""}},
	}},
	"group-metadata-lost": {
		{heading: "The bot doesn't know when the state was lost", choices: []choice{{"check-offsets-first", ""}}},
		{heading: "A group with the new consumer protocol (KIP-848) has fewer members than before", choices: []choice{{"restart-consumers", ""}}},
	},
	"lag-stable-group": {
		{heading: "The consumers slowed down", choices: []choice{
			{"find-the-slow-call", "writes didn't rise"},
			{"find-the-overload", "writes rose too"},
			{"stuck-consumers", "the group commits nothing at all"},
		}},
		{heading: "The group has too little capacity", choices: []choice{
			{"count-the-consumers", "consumers are missing or their joins are rejected"},
			{"add-consumers", "there are enough partitions for more consumers"},
			{"cheaper-records", "each partition already has its own consumer"},
		}},
		{heading: "The bot sees only part of the picture", choices: []choice{
			{"ask-kafka-itself", "only an exporter shows the lag"},
			{"one-slow-partition", "the lag of each partition isn't known"},
		}},
	},
	"limit-reached": {
		{heading: "A log names a limit on size or number", choices: []choice{
			{"resize-the-logged-group", "the group is full"},
			{"raise-open-files", "a process has too many open files"},
			{"raise-fetch-size", "a record is too large to fetch"},
		}},
		{heading: "A log names a timeout", choices: []choice{
			{"fit-the-timeout", "the brokers refused the client's timeout"},
			{"raise-read-timeout", "Sarama logs a read timeout"},
			{"raise-flush-timeout", "Connect timed out while flushing offsets"},
		}},
	},
	"offset-out-of-range": {
		{
			heading: "The topic was recreated",
			intro:   "The committed offset is past the topic's end, and every record in the topic was written after that commit.",
			choices: []choice{{"start-at-the-beginning", ""}, {"let-it-reset-itself", ""}},
		},
		{
			heading: "The log may have been truncated",
			intro:   "The committed offset is past the log's end, but nothing shows that the topic is new.",
			choices: []choice{{"see-whether-it-reads", ""}, {"resume-where-it-stopped", ""}},
		},
	},
	"open-transaction": {
		{
			heading: "The transaction hangs",
			intro:   "Waiting won't help. Your card has the commands for both steps: first the check, and only then [the abort](../commands.md#abort-a-transaction).",
			choices: []choice{{"see-whether-it-hangs", ""}, {"abort-it", ""}},
		},
		{
			heading: "The bot can't tell whether the transaction hangs",
			intro:   "The bot may lack [the ACLs](../rights.md#what-the-bot-uses) to look the transaction up. Its card then gives you the full commands for these two checks. If `find-hanging` lists the transaction, [abort it](../commands.md#abort-a-transaction).",
			choices: []choice{{"see-whose-it-is", ""}, {"see-whether-it-hangs", ""}},
		},
	},
	"poll-interval": {
		{heading: "The consumer may be blocked in a call", intro: "Smaller batches don't help a consumer that waits for a database or a service. Take the first line that fits.", choices: []choice{
			{"restart-the-last-consumer", "the only remaining consumer hangs"},
			{"dump-the-next-owner", "the consumer that took over hangs too"},
			{"check-what-they-call", "the group stays stuck"},
			{"find-the-blocked-call", ""},
			{"one-slow-call", ""},
		}},
		{heading: "The time per record is known", intro: "The card then gives a measured value instead of step 1's estimate.", choices: []choice{{"cap-the-batch", ""}}},
		{heading: "The trouble may be over", choices: []choice{
			{"let-it-catch-up", "batches finish in time again"},
			{"see-whether-it-helped", "somebody restarted the group after the eviction"},
		}},
		{heading: "The cause isn't confirmed", choices: []choice{{"tell-them-apart", ""}}},
	},
	"poll-interval-static": {
		{heading: "The consumer may be blocked in a call", intro: "Smaller batches don't help a consumer that waits for a database or a service.", choices: []choice{
			{"dump-the-next-owner", "another consumer has stopped on the same records"},
			{"find-the-blocked-call", "the group had no backlog before it stopped"},
		}},
		{heading: "The batches are too large", choices: []choice{
			{"cap-the-batch", "the bot knows the time per record"},
			{"scale-the-batch", "the bot doesn't know the time per record"},
			{"more-time", "the client is librdkafka, which has no `max.poll.records`"},
		}},
		{heading: "The trouble may be over", choices: []choice{
			{"let-it-catch-up", "batches finish in time again"},
			{"see-whether-it-helped", "somebody restarted the group after the eviction"},
		}},
		{heading: "The consumer's metrics don't show its time between polls", choices: []choice{{"confirm-in-the-log", ""}}},
	},
	"process-gone": {{heading: "The pod shows how the process ended", choices: []choice{
		{"killed-for-memory", "Kubernetes killed the consumer for lack of memory"},
		{"read-the-last-log", "the process ended for another reason"},
	}}},
	"process-replaced": {{heading: "One process after another ends", choices: []choice{{"end-the-crashes", ""}}}},
	"quiet":            {{heading: "The bot can't tell whether a topic is read", choices: []choice{{"check-the-reader", ""}}}},
	"rebalance-storm": {
		{heading: "Something else keeps changing", choices: []choice{
			{"find-short-lived-members", "members leave within seconds of joining"},
			{"stop-the-scaling", "the number of members keeps changing"},
			{"finish-the-rollout", "the assignor keeps changing"},
		}},
		{heading: "The bot can't see what changes", choices: []choice{{"read-the-reasons", ""}, {"read-the-reasons-first", ""}}},
	},
	"restart-burst": {
		{
			heading: "The broker is back, but leads no partitions yet",
			intro:   "The errors may still come, because consumers return to the broker only once it leads their partitions.",
			choices: []choice{{"wait-for-leaders", ""}},
		},
		{heading: "The errors have ended", choices: []choice{{"nothing-to-do", ""}}},
	},
	"rolling-deploy": {
		{heading: "Consumers are still missing", choices: []choice{{"wait-for-members", ""}, {"finish-the-deploy", ""}}},
		{heading: "The bot can't tell whether all consumers are back", choices: []choice{{"see-them-return", ""}}},
		{heading: "One consumer stalled before it left", choices: []choice{{"find-why-it-stalled", ""}}},
	},
	"session-timeout": {
		{heading: "The consumer hasn't come back", choices: []choice{{"find-the-process", ""}}},
		{heading: "The metrics show why the heartbeats stopped", choices: []choice{
			{"long-collections", "garbage collection took too long"},
			{"cpu-throttling", "the consumer's CPU was throttled"},
			{"look-at-the-network", "the consumer kept polling"},
		}},
		{heading: "The bot can't tell a pause from a network failure", choices: []choice{
			{"read-the-client-log", "no metrics cover that moment"},
			{"compare-with-the-session-timeout", "the bot doesn't know the session timeout"},
			{"export-poll-metrics", "the consumer is a Java client"},
		}},
		{heading: "The consumer is evicted again and again", choices: []choice{{"end-the-pauses", ""}}},
		{
			heading: "The session timeout is very short",
			intro:   "With a timeout under 30 s, even a brief pause can get a consumer evicted.",
			choices: []choice{{"default-session", ""}},
		},
	},
	"streams-not-ready": {
		{heading: "A topic is missing", choices: []choice{
			{"create-the-topic", "the application reads a topic that doesn't exist"},
			{"fewer-copies", "the application asks for more replicas than there are brokers"},
			{"list-the-acls", "an internal topic wasn't created for another reason"},
			{"right-to-create", ""},
		}},
		{
			heading: "In a classic group, an internal topic has the wrong number of partitions",
			choices: []choice{{"confirm-invalid-partitions", ""}, {"reset-the-application", ""}},
		},
		{heading: "Joined topics differ in their number of partitions", choices: []choice{{"same-partitions", ""}}},
		{heading: "Nothing is wrong with the topics", choices: []choice{{"look-again", ""}}},
	},
	"throttled-client": {{heading: "The quota may be a user's quota or a default", choices: []choice{
		{"see-the-user-quotas", "a user's quota may apply"},
		{"raise-it-where-it-is-set", ""},
	}}},
	"unclean-election": {{
		heading: "The election may not have been unclean",
		intro:   "No topic allows unclean elections, and the bot saw no ISR being replaced.",
		choices: []choice{{"ask-who-moved-leaders", ""}},
	}},
	"undecided": {
		{heading: "The bot can't read a source", choices: []choice{
			{"allow-reading", "the card names the fix"},
			{"find-out-why-not", "the card names no fix"},
			{"connect-prometheus", "no Prometheus is set up"},
		}},
		{heading: "The bot needs more time", choices: []choice{
			{"wait-for-more", "it is too early to tell"},
			{"watch-it", "only watching for a while could tell more"},
		}},
		{heading: "What you asked about doesn't exist", choices: []choice{{"check-the-name", ""}}},
	},
	"under-replicated": {
		{heading: "A reassignment is moving the replicas", choices: []choice{{"wait-for-the-move", ""}}},
		{heading: "Replicas lag on several brokers, without a reassignment", choices: []choice{{"list-the-copies", ""}}},
	},
	"unexplained-alert": {
		{heading: "The bot has a lead", choices: []choice{
			{"check-the-data-source", "Grafana couldn't evaluate the alert's rule"},
			{"ask-connect", "the alert is about Kafka Connect"},
			{"check-the-outlier", "one broker, topic or group stands out from its peers"},
		}},
		{heading: "The alert has no runbook", choices: []choice{{"open-the-graph", ""}, {"open-the-rule", "the alert has no graph either"}}},
	},
	"unowned-partition": {
		{heading: "A consumer could take the partition", choices: []choice{
			{"wait-for-a-consumer", "a consumer may still take the partition by itself"},
			{"restart-one-by-one", "all consumers seem to subscribe to the topic"},
		}},
		{
			heading: "No consumer of the group subscribes to the topic",
			intro:   "The bot offers to delete offsets only when it no longer expects a consumer to subscribe.",
			choices: []choice{{"find-the-service", ""}, {"delete-its-offsets", ""}},
		},
		{
			heading: "A standby group has got members",
			intro:   "MirrorMaker copies a group's offsets from the source cluster only while the group is empty here.",
			choices: []choice{{"find-the-early-member", ""}},
		},
	},
}

const platformSlots = "Some managed services cap the setting. Aiven, for example, takes at most 10,000."
