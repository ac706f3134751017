package classpages

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// limits are the rarer cases in which the bot misses a cause, or mistakes it. docs/limits.md has those that bear on how
// to run the bot.
var limits = map[diagnose.Class][]string{
	diagnose.AccessDenied: {
		"The brokers' counters name no client, so the bot can only infer which one it is.",
	},
	diagnose.AdvertisedAddress: {
		"A broken listener looks like a network problem of the bot's own, as long as consumers keep their connections or still have fetched records.",
		"The bot can't find wrong `advertised.listeners` from metrics alone. Finding them takes a connection to Kafka.",
	},
	diagnose.BrokerDown: {
		"If a consumer dies during its coordinator's outage, or within 90 s after a broker's outage, the bot blames that outage. The group gets a card only if it stops or falls behind.",
		"Only `serve` knows which groups a broker's outage cut off, and it forgets that when it restarts. Without this knowledge or broker metrics, members that expired in the outage can look restarted or frozen.",
	},
	diagnose.BrokerOverloaded: {
		"The card of a broker that is short of CPU can turn green too early. A topic can be green a minute after one of its brokers was fenced.",
	},
	diagnose.BrokerUnresponsive: {
		"A broker that only the bot can't reach is 🔴 until the bot sees a group read from it. Without `__consumer_offsets`, one `diagnose` may be too short to see that.",
	},
	diagnose.CacheThrash: {
		"Without request errors, the bot can't tell thrashing by clients outside groups from a leak or from normal cleanup. It says so.",
	},
	diagnose.CrashLoop: {
		"A service that catches up, dies and restarts at regular intervals looks like a batch job.",
		"Consumers that are killed and restarted repeatedly before they reach a partition can look like a crash loop on that partition.",
		"A job whose runs hang until they are killed is called a crash loop.",
		"Without broker metrics, consumers that crash at their first record can look like a failing join once their partition has moved on.",
	},
	diagnose.GroupWithoutMembers: {
		"If a new service's only consumer fails and closes normally within 5 minutes, the bot mistakes it for a console consumer. If it is evicted, its card is 🟠 and mentions nobody.",
		"If all consumers die a second time soon after a repair, and the bot restarts just then, it can take the group for a batch job. The card turns green and the page resolves until the next run seems overdue.",
	},
	diagnose.HotPartition: {
		"Slow consumers on a skewed topic can look like a hot partition once the bot has forgotten their earlier rate. The watcher remembers it for an hour if the group reads one topic. Otherwise the bot sees about 10 minutes.",
	},
	diagnose.KafkaUnreachable: {
		"If a broker answers nothing within 2 s, the bot says that it can't reach Kafka. While the broker recovers, `serve` may mistake a group that is loading for an empty one.",
	},
	diagnose.LoginFailed: {
		"The brokers' counters name no client, so the bot can only infer which one it is.",
	},
	diagnose.PollInterval: {
		"Killing a hung consumer can look like one more eviction. If you kill it about one session timeout before `max.poll.interval.ms` runs out, it seems to have exceeded that limit.",
		"A consumer that is closed while it works slowly through a backlog can look like a poll timeout, especially if that happens twice on one host.",
		"The advised `max.poll.records` can be too high until the bot has timed a batch.",
	},
	diagnose.RecordsExpiring: {
		"A diagnosis of the whole cluster passes over a group without lag, even if retention deletes its records unread. Ask about that group by name.",
	},
	diagnose.RequestFailed: {
		"The bot connects a broker's request errors to a group only in about their first 15 minutes. A question about one group doesn't consider the stalls of other groups.",
		"Producers that share a `transactional.id` were recognised only while they fenced each other every 30 s.",
	},
	diagnose.NearEviction: {
		"It needs the [metrics of Java consumers](../alerts.md#warnings-before-an-eviction). Without them the bot can't warn, and its answer doesn't say so.",
		"A process counts only if it is scraped at a member's address, or if its client id is Java's default, which names the group.",
		"If the bot can't read a timeout, it compares with the default and says so. It then misses a poll or a pause that is close to a shorter one.",
	},
	diagnose.RestartBurst: {
		"For up to a scrape after a broker's restart, the bot can't see that broker's errors, and may tell you to run `check`.",
		"Without Prometheus, the bot misses a broker's first restart if that falls between two samples.",
	},
	diagnose.RollingDeploy: {
		"A single crash or freeze looks like a deploy if a consumer joins from a new host within a minute, or if a scale-up had just added that process. `diagnose` reports it, but no thread opens.",
		"A deploy that starts new consumers before it closes old ones can seem to lack some, while it lasts or if the bot can't see its beginning. The bot then takes the extra consumers for part of the group's size.",
	},
	diagnose.SessionTimeout: {
		"If a consumer commits less often than its session timeout, a single freeze looks like a clean restart, unless the member returns with the same id.",
		"A longer session is advised only for a process that lived, or a static member that returned. If the bot can't read the present timeout, its value is a guess.",
		"A KIP-848 group gets no longer session for a pause beyond the brokers' `group.consumer.max.session.timeout.ms`, which is 60 s by default.",
	},
	diagnose.SlowBatch: {
		"After a restart that didn't help, the step may name the old consumer for 2 minutes. The card warns of that.",
	},
	diagnose.StuckPartition: {
		"A lag of one looks like a transaction marker, unless the bot has [permission](../kafka.md) to describe the partition's producers.",
		"While a group catches up on a backlog, a starving partition goes unnoticed if its consumer has no other busy partition on the same leader.",
		"A consumer that is stuck on a record too large to fetch can get the wrong cause, although the step leads to its log.",
	},
	diagnose.UncleanElection: {
		"The bot can't name the partitions that an unclean election hit, unless `serve` saw their ISR beforehand. Otherwise it names all partitions that allow such an election.",
	},
	diagnose.UnderReplicated: {
		"If a broker had lagging replicas when the bot started, more of them go unreported until the trouble is *Act now*.",
		"The bot can't find a follower that slows its leader's writes, unless it leaves the ISR or is slow itself. Fetch latency isn't monitored, because it includes the wait for records.",
	},
	diagnose.UnownedPartition: {
		"If a group unsubscribed from a busy topic while the bot wasn't watching, its health is unknown for a day, or until you delete those offsets.",
	},
}
