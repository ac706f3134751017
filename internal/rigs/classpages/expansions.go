package classpages

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/markdown"
)

// An expansion spells out words that are short to fit a card, or that lean on the card around them.
type expansion struct{ short, full string }

// wordText returns a step's text as its page has it. An expansion fails once the playbook's words change, so that it can't go stale.
func (p *page) wordText(s step) string {
	text := inline(s.view.Text)
	if e, ok := expansions[p.key(s.def.ID)]; ok {
		if !strings.Contains(text, e.short) {
			p.failf("step %s no longer says %q: update its expansion", s.def.ID, e.short)
		}
		text = strings.Replace(text, e.short, e.full, 1)
	}
	return text
}

// expansions are by "class: step id".
var expansions = map[string]expansion{
	"advertised-address: check-the-listeners": {
		"If it is right, check DNS and firewalls for that address.",
		"The setting is in the broker's configuration file. It must name a host and port that clients can reach. " +
			"If it looks right, check DNS and firewalls for that address.",
	},
	"application-error: read-the-cause": {
		"Fix that, then",
		"Find the card's exception in the application's log. The last `Caused by` below it is the root cause. Fix that cause, then",
	},
	"broker-overloaded: check-the-cpu": {
		"Without spare CPU, add some or",
		"If the broker has no CPU to spare, give it more, or",
	},
	"client-misconfigured: compare-the-assignors": {
		"If it was changed, stop all old consumers.",
		"If a deploy changed the setting, stop all consumers that still have the old value.",
	},
	"controller-trouble: look-at-the-controller": {
		"If so, read its log. The command shows its lag.",
		"If it is running, read its log for why it falls behind. The command shows how far each controller lags behind the leader's metadata log.",
	},
	"coordinator-trouble: see-them-return": {
		"2 of 2 are back.",
		"Here both evicted consumers are back.",
	},
	"crash-loop: find-the-record": {
		"follow \"Skip a record\" in kafka-oncall's page on commands",
		"[skip the record](../commands.md#skip-a-record)",
	},
	"crash-loop: read-the-record": {
		"A later record may be the bad one. Prefer the log's offset. This is for",
		"Offset 12 is the group's committed offset, but a later record may be the bad one. If the consumer's log names an offset, read that one instead. " +
			"The command covers",
	},
	"disk-full: make-room": {
		"The command lists",
		"This replaces step 1 if you don't know yet which topics fill the disk. The command lists",
	},
	"disk-full: shorten-retention": {
		"That deletes unread records too.",
		"A lower retention frees disk space by deleting the oldest records, even unread ones.",
	},
	"duplicate-static-id: find-both": {
		"Stop one, or give it a unique id. The id last changed hands at 13:24:00 UTC (1 in all).",
		"One of them has to stop (step 2) or get its own id (step 3). Here the id changed hands once, at 13:24:00 UTC.",
	},
	"follower-churn: find-the-broker": {
		"Search its `server.log` for restarts and `ReplicaFetcher` errors. The command lists that broker under `Replicas` but not under `Isr`.",
		"The command lists that broker under `Replicas` but not under `Isr`. Search that broker's `server.log` for restarts and `ReplicaFetcher` errors.",
	},
	"group-without-members: find-the-service": {
		"Read its last error, then restart it.",
		"Read the last error in the service's log, then restart the service.",
	},
	"hot-partition: count-the-keys": {
		"Spread it, unless order matters.",
		"A hot key is a record key that far more records have than any other. Step 3 spreads it over several partitions, unless its records must stay in order.",
	},
	"isr-flapping: check-the-follower": {
		"If there are none, check its",
		"A follower that pauses stops fetching, and falls behind. If the log shows no long pause, check that broker's",
	},
	"join-sync-race: look-at-the-newcomer-on-host": {
		"`payments-arhj-c-bd08dbe0-d056-4bb8-963e-c792de62c461` joined at 04:08:20 UTC and was evicted 12 s later, without having asked for its assignment. " +
			"",
		"The consumer joined at that time and was evicted 12 s later, without having asked for its assignment. " +
			"Its member id was `payments-arhj-c-bd08dbe0-d056-4bb8-963e-c792de62c461`.\n\n",
	},
	"kafka-unreachable: try-from-another-machine": {
		"If that connects, check my network; if not, start Kafka.",
		"Run the command on a machine other than the bot's. If it connects, only the bot is cut off, so check the bot's network. " +
			"If it doesn't connect, start Kafka.",
	},
	"lag-stable-group: find-the-producer": {
		"If so, the group needs more capacity.",
		"If the writes are intended, the group needs more capacity (step 2).",
	},
	"leaking-client: find-the-client": {
		" The `sed` command counts new sessions per connection, and shows each client id and address. A healthy client opens one or two.",
		"",
	},
	"limit-reached: resize-the-group": {
		"Raising it takes a rolling restart.",
		"`group.max.size` is a broker setting that limits the members of each group. Raising it takes a rolling restart of the brokers.",
	},
	"misrouted-sessions: compare-the-addresses": {
		"These signs point to misrouting: 8 responses told clients to bootstrap again (REBOOTSTRAP_REQUIRED); 36 NOT_LEADER_OR_FOLLOWER while leaders were constant; 1,292 FETCH_SESSION_ID_NOT_FOUND on several brokers, and no eviction explains them.",
		"[Detection](#detection) lists the signs of misrouting in this example.\n\nThis prints the advertised addresses:",
	},
	"misrouted-sessions: one-address-each": {
		" Change the setting in",
		"\n\nChange the setting in",
	},
	"no-coordinator: start-brokers": {
		"The setting is 3 now. Changing it needs a restart.",
		"This broker setting is 3 now, so Kafka can't create `__consumer_offsets` until 3 brokers run. If you lower the setting instead, restart the broker.",
	},
	"offset-out-of-range: resume-at-log-start": {
		" Start the consumers again afterwards.",
		"",
	},
	"offset-rewound: find-who-rewound": {
		"If so, stop the consumers now. If not,",
		"If duplicates do harm, stop the consumers now (step 2). Otherwise",
	},
	"open-transaction: find-the-producer": {
		"If it's Flink, restore from its checkpoint, or its output is lost.",
		"A producer that starts with the same transactional id ends the open transaction. " +
			"If the producer is a Flink job, restore the job from its checkpoint, or the records in the transaction are lost.",
	},
	"open-transaction: wait-for-its-end": {
		"If Flink writes",
		"Without its producer, the transaction ends only at its timeout. If Flink writes",
	},
	"partitions-offline: find-the-last-copy": {
		"The command lists that broker under `Isr` or `LastKnownElr`.",
		"The command lists the partitions without a leader. For each, the broker to look at is under `Isr` or `LastKnownElr` (last known eligible leader replicas).\n\n" +
			"If its disk failed, bring it back with its data, then restart the broker. Don't wipe or replace it: it may hold the only copy of some records. Without disk errors, check the active controller's log for a failed election.",
	},
	"poll-interval: scale-the-batch": {
		"42 % of that batch can be processed in half of the limit.",
		"Its 500 records took up to 6 min, and the limit is 5 min. To leave room, aim at half the limit. That allows 210 records, or 42 % of the batch.",
	},
	"poll-interval: time-a-batch": {
		blockedCallShort,
		blockedCallFull,
	},
	"poll-interval-static: time-a-batch": {
		blockedCallShort,
		blockedCallFull,
	},
	"process-gone: bring-members-back": {
		"It has 0 now.",
		"The group has no consumer now.",
	},
	"process-gone: find-why-it-died-on-host": {
		"If not, check its exit code and restart it.",
		"On Kubernetes, the command finds the pod with that address. If the process isn't running, check its exit code and restart it.",
	},
	"quiet: ask-about-earlier": {
		"For example with `since 3h`. I looked at the last 10 min.",
		"The bot looked only at the last 10 min. To look further back, add a period such as `since 3h` to your question.",
	},
	"rebalance-storm: look-at-the-topics": {
		": the number of assigned partitions of orders-b9ts changed.",
		". Meanwhile the number of partitions that the group reads in topic `orders-b9ts` changed.",
	},
	"session-timeout: find-the-pause": {
		"Its own metrics",
		"The consumer's whole process stood still. Its own metrics",
	},
	"sessions-disabled: ask-whether-meant": {
		"If not, restore the default of 1000 with the next planned restart.",
		"If nobody meant to turn fetch sessions off, restore the default of 1000 (step 2).",
	},
	"share-lock-short: longer-lock": {
		"It works without a restart. If a consumer hangs, its records stay locked for that long.",
		"The new lock of 18 s is twice as long as a batch takes. The change works without a restart. " +
			"If a consumer hangs, its records stay locked for those 18 s.",
	},
	"slow-batch: read-its-log": {
		"Fix any error; without one, take a thread dump and restart it. " +
			"If the log has an error, it names the failing record, at offset 146 of stock-14-3-in-0 or soon after. " +
			"If it has none, the consumer is blocked in a call.",
		"If the log has an error, fix that. The error names the failing record, at offset 146 of `stock-14-3-in-0` or soon after. " +
			"If the log has no error, the consumer is blocked in a call. Take a thread dump (step 2), and only then restart the consumer.",
	},
	"stray-commits: find-the-outsider": {
		"Usually it uses `assign()` and needs its own `group.id`. " +
			"240 commits were rejected at broker 1 from 10:14:00 UTC to 10:14:39 UTC, counting one for each partition.",
		"Search your applications' logs from 10:14:00 to 10:14:39 UTC. In that time broker 1 rejected 240 commits, counting one for each partition.\n\n" +
			"Usually the client picks its partitions with `assign()`, so it never joins the group whose id it uses.",
	},
	"stray-commits: name-it-in-the-broker": {
		"Set the request log of broker 1 to TRACE for a minute. It names",
		"The request log names",
	},
	"stuck-partition: read-the-log-there": {
		"If there are any, call the application's owner. Otherwise restart the consumer. The consumer runs on 127.0.0.1. Start at the first error. ",
		"The consumer runs on 127.0.0.1. If its log has errors, start at the first one and fix its cause. " +
			"If it has none, restart the consumer (step 3).\n\n",
	},
	"throttled-client: see-the-quotas": {
		"Raise it unless it is intended.",
		"Unless somebody meant to slow this client down, raise the quota (step 2).",
	},
	"topic-missing: check-the-name": {
		"If it is right, check the client's Describe ACL.",
		"Compare the name with the cluster's topics. If the topic exists, check that an ACL allows the client to Describe it.",
	},
	"unclean-election: save-the-log": {
		"`kafka-dump-log.sh` can",
		"Broker 2, the former leader, may still hold the records that the new leader lacks. " +
			"Each partition has a directory of its name under the broker's `log.dirs`. `kafka-dump-log.sh` can",
	},
	"undecided: follow-the-sign": {
		"none of the causes that I know fits the evidence that I could read",
		"what the bot could read fits none of the causes that it knows",
	},
	"under-replicated: look-at-the-slow-broker": {
		"Without one, search its `server.log` for `ReplicaFetcher`. A reassignment may have left the throttle behind.",
		"This setting throttles replication, and a reassignment may have left it behind. " +
			"If the command doesn't list it, search the broker's `server.log` for `ReplicaFetcher`.",
	},
	"unexplained-alert: open-the-runbook": {
		"runbooks.example.org/mirrormaker",
		"The card has the runbook's address, here `runbooks.example.org/mirrormaker`.",
	},
	"unowned-partition: own-group-id": {
		"A member of one service may assign the partitions without knowing the other service's topics. Note the group's offsets first,",
		"One consumer assigns the partitions for the whole group, and it may not know the other service's topics. " +
			"The command shows the group's consumers and offsets. Note those offsets first,",
	},
	"writes-rejected: find-the-large-records": {
		"Send smaller records, or raise `max.message.bytes` of the topic they write to.",
		"That shows which producer is affected. Make it send smaller records, or raise `max.message.bytes` of the topic that it writes to.",
	},
}

const (
	blockedCallShort = "Look for a blocked call; without one, take fewer records per poll. The consumer's exact pace is unknown: " +
		"no backlog was seen for long enough, so its commits may only show how fast records arrive."
	blockedCallFull = "Look for a call that blocked, such as one to a database. If there is none, take fewer records per poll.\n\n" +
		"How many depends on the time per record. The bot can only estimate that time."
	switchAssignor = "How to switch depends on the client:\n\n" +
		"- Java takes two rolling restarts. In the first, add `org.apache.kafka.clients.consumer.CooperativeStickyAssignor` to `partition.assignment.strategy`, and keep the old assignor in the list. In the second, remove the old one.\n" +
		"- librdkafka can't list both kinds, so a rolling restart doesn't work. Stop all consumers, and then start them with `cooperative-sticky`."
	threadDump = "For a Java consumer, `jstack PID` prints the dump."
	listTopics = `kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --list`
)

// wordRequestLog says how to turn the request log of broker 1 on and off.
func wordRequestLog(level, period string) string {
	const set = `kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type broker-loggers --entity-name 1 --add-config kafka.request.logger=`
	return "Turn on the request log of broker 1, which needs no restart. The broker then writes every request to `kafka-request.log`, which grows fast.\n\n" +
		markdown.CodeBlock(set+level) + "\n\nAfter " + period + ", turn it off by going back to Kafka's default level:\n\n" + markdown.CodeBlock(set+"WARN")
}

// methods say how to do what a step only names, by "class: step id". They stand between its text and its command.
var methods = map[string]string{
	"leaking-client: find-the-client":             wordRequestLog("DEBUG", "3 min") + "\n\nOn the broker, count the new sessions per connection. The output has each client id and address, and leaves out healthy clients, which open one or two.",
	"rebalance-storm: look-at-the-topics":         "Adding partitions to a topic also starts a rebalance. To see which topics come and go, run this a few times and compare the lists:\n\n" + markdown.CodeBlock(listTopics),
	"rebalance-timeout: dump-its-threads-on-host": threadDump,
	"stray-commits: name-it-in-the-broker":        wordRequestLog("TRACE", "a minute"),
	"topic-missing: check-the-name": "These commands list the cluster's topics, and the ACLs of `TOPIC`, the one that the client asks for. Run them as an admin, who sees all topics.\n\n" +
		markdown.CodeBlock(listTopics+"\n"+`kafka-acls.sh --bootstrap-server "$BOOTSTRAP" --list --topic TOPIC --resource-pattern-type match`),
}

// sequels end a step, after its command and its warning, by "class: step id".
var sequels = map[string]string{
	"leaking-client: find-the-client":     "**Then upgrade or stop the client at the top of that list.** That ends the leak. Sarama has the fix from 1.26.2 on.",
	"rebalance-storm: gentler-rebalances": switchAssignor,
	"rebalance-timeout: cooperative":      switchAssignor,
	"restart-burst: wait": "The wait rules out a cache that is too small. Such a cache *evicts* sessions to make room, which causes the same error. " +
		"Evictions come in waves, because Kafka protects each new session for 120 s. " +
		"So the bot waits for two such periods, and then for Prometheus to scrape the broker once more.",
}
