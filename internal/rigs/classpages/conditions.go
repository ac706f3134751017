package classpages

// conditions say in words when a step is offered; the playbook has the exact expression. A key is a step's `when`, for all classes or
// after "class: " for one; "class: step id" is for steps whose `when` doesn't tell them apart.
// Reword an entry whenever its expression changes.
var conditions = map[string]string{
	"has(topic)":                    "the topic is known",
	"has(broker)":                   "the broker is known",
	"has(host)":                     "the consumer's host is known",
	"not has(host)":                 "the bot can't name the consumer's host",
	`basis == "logs"`:               "the bot has only a log to go by",
	`confidence == "provisional"`:   "it is too early to be sure",
	`confidence != "confirmed"`:     "the cause isn't confirmed",
	"members < baseline_members":    "the group has fewer members than before",
	"slots_new > slots":             "the cache has fewer slots than its clients need",
	"has(biggest_group)":            "the group with the most consumers on this broker is known",
	"more_than_platforms_take":      "more than 10,000 slots are needed",
	"demand_outgrows_slots":         "the counted consumers and followers fill at least 80 % of the cache, and need more slots than it has",
	"connections_outgrow_slots":     "the counted consumers don't explain the full cache, and the broker's connections need more slots than it has",
	"has(suspect)":                  "a client library that is known to leak sessions is connected",
	"not has(suspect)":              "no client library stands out",
	"has(client_id)":                "a log names the client",
	`batches == "finishing"`:        "batches finish in time again",
	`batches == "small"`:            "the group had kept up until it stopped",
	"restarted_since":               "the group had a backlog, and was restarted after the eviction",
	"may_be_blocked":                "another consumer now holds the same records, and no backlog explains the delay",
	"smaller_batches_help":          "the time per record is known, and 500 records take too long",
	"pace_unknown":                  "the time per record isn't known, and the batch may have been large",
	"has(started)":                  "the consumers have committed nothing since they started",
	"has(log_start)":                "retention has deleted the record at the committed offset",
	`reason == "unreadable-record"`: "the log shows a record that can't be deserialized",
	`reason == "state-rebuilt"`:     "the log shows that Kafka Streams rebuilds its state",

	`broker-down: diverged == "yes"`:     "the broker may hold records that an unclean election lost",
	`broker-down: restarting == "yes"`:   "the broker may just be restarting",
	"broker-down: has(restarts)":         "the broker keeps restarting",
	"broker-down: stays_down":            "the broker stays down",
	"broker-down: nobody_knows_its_host": "the broker stays down, and its host isn't known",

	`broker-overloaded: waits_for == "its machine"`:        "the broker was fenced",
	"broker-overloaded: leads_too_much":                    "the broker leads 1.5 times as many partitions as its peers and 10 more, and isn't waiting for followers",
	`broker-overloaded: waits_for == "request handlers"`:   "requests wait for a request handler",
	`broker-overloaded: waits_for == "network threads"`:    "requests wait for a network thread",
	`broker-overloaded: waits_for == "the disk"`:           "requests wait for the disk",
	`broker-overloaded: waits_for == "followers"`:          "writes wait for followers",
	`broker-overloaded: waits_for == "garbage collection"`: "requests wait for garbage collection",

	"broker-unresponsive: has(leads)": "the broker doesn't answer at all",

	`cache-near-limit: overflow_visible == "no"`: "the cache is full, and the bot can't count who needs a session",
	"cache-near-limit: sessions_outgrow_slots":   "the consumers can't be counted, and the sessions in the cache call for more slots than it has",

	"cache-saturated: demand_unknown": "the bot can't count the consumers that need a session",

	"cache-thrash: has(broker_version)": "a log names a broker version that evicts sessions in use by mistake",
	"cache-thrash: doubt_left":          "the cause isn't confirmed",

	`client-misconfigured: reason == "group-protocol-unsupported"`: "the brokers don't support the client's group protocol",
	`client-misconfigured: reason == "assignor-unsupported"`:       "the brokers don't have the assignor that the client asks for",
	`client-misconfigured: reason == "group-move-refused"`:         "the coordinator refuses to move the group to the new protocol",
	`client-misconfigured: reason == "group-protocol-mismatch"`:    "the members have no protocol or assignor in common",
	`client-misconfigured: reason == "state-locked"`:               "the log shows a locked state directory",
	`client-misconfigured: reason == "producer-fenced"`:            "the log shows a fenced producer",

	"client-unreachable: session_ms > outage_ms": "a session timeout that is allowed, and at most 5 minutes, would outlast the outage",

	`connect-task-failed: in_converter == "yes"`: "a converter or a transform failed",
	"connect-task-failed: too_large":             "the task failed with `RecordTooLargeException`",
	"connect-task-failed: other_cause":           "neither a converter, a transform nor a record's size made the task fail",

	`controller-trouble: missing == "quorum"`:    "the KRaft quorum has elected no controller",
	`controller-trouble: missing == "ZooKeeper"`: "a cluster with ZooKeeper has no controller",
	"controller-trouble: has(behind)":            "a controller lags behind the others",

	`coordinator-trouble: kind == "frozen"`:         "the coordinator froze",
	`coordinator-trouble: kind == "started"`:        "the coordinator had just started",
	`coordinator-trouble: kind == "overloaded"`:     "the coordinator was overloaded",
	`coordinator-trouble: kind == "several groups"`: "several groups of this coordinator lost members together",
	"coordinator-trouble: not has(kind)":            "the bot doesn't know what happened to the coordinator",
	"coordinator-trouble: session_could_be_longer":  "the session timeout is below 45 s, and the broker allows a longer one",

	"crash-loop: record_exists":      "the offset at which it stops is known",
	"crash-loop: cause_unproven":     "it isn't shown that one record causes the crashes",
	`crash-loop: skippable == "yes"`: "the processes died while other partitions moved on, they held no other stuck partition, and no offset of the group is out of range",

	`dead-session-turnover: refused != "yes"`:          "no new client is refused a session",
	`dead-session-turnover: refused == "yes"`:          "new clients are refused a session, because dead ones hold the slots",
	"dead-session-turnover: newcomers_outgrow_slots":   "new clients are refused a session, and their rate calls for more slots than the cache has",
	"dead-session-turnover: newcomers_are_not_counted": "new clients are refused a session, and their rate isn't known",

	`disk-full: state == "given up"`:           "the broker has taken the log directory offline",
	`disk-full: state == "stopped its broker"`: "the full disk has stopped the broker",
	`disk-full: state == "filling"`:            "the disk is still filling up",

	"duplicate-static-id: has(new_host)":     "the host that took the id over is known",
	"duplicate-static-id: not has(new_host)": "the host that took the id over isn't known",

	"epoch-mismatch: per_minute == 0": "a log shows only a few of these errors",
	"epoch-mismatch: per_minute >= 1": "the error comes at least once a minute",

	"follower-churn: restarts == 1":         "the evictions came with a single restart of another broker",
	"follower-churn: nobody_was_seen_to_go": "no broker was seen to restart or to leave the ISR",
	"follower-churn: has(losses)":           "the evictions came whenever a follower left the ISR, without a restart",
	"follower-churn: restarts > 1":          "the evictions came with several restarts of other brokers",

	"group-metadata-lost: not has(lost_at)": "it isn't known when the group's state was lost",
	"group-metadata-lost: members_gave_up":  "it is a KIP-848 group, and has fewer members than before",

	`isr-flapping: role == "follower"`: "the broker is the follower that keeps leaving the ISR",
	`isr-flapping: role == "leader"`:   "the broker leads the partitions whose ISR keeps shrinking",

	`kafka-unreachable: look_at == "name"`:         "the error is about the host name",
	`kafka-unreachable: look_at == "settings"`:     "the failure points to the address or its security settings",
	`kafka-unreachable: look_at == "this machine"`: "the address is that of the bot's own machine",
	`kafka-unreachable: look_at == "network"`:      "the failure points to the network",

	"lag-stable-group: has(may_lack_members)":            "consumers left and aren't back, or the coordinator rejects joins",
	`lag-stable-group: committing == "unknown"`:          "only an exporter shows the lag, so commits can't be seen",
	`lag-stable-group: committing == "no"`:               "the group commits nothing",
	"lag-stable-group: only_writes_rose":                 "writes rose, and reads didn't fall",
	"lag-stable-group: only_reads_fell":                  "reads fell, and writes didn't rise",
	"lag-stable-group: both_changed":                     "writes rose and reads fell",
	"lag-stable-group: more_consumers_keep_up":           "the group commits, and there are enough partitions for the consumers that it needs",
	"lag-stable-group: more_consumers_fall_behind":       "the group commits and has room for more consumers, but needs more than it has partitions",
	"lag-stable-group: partitions_not_seen":              "the group commits, and the lag of each partition isn't known",
	"lag-stable-group: every_partition_has_its_consumer": "the group commits, and already has a consumer for each partition",

	"limit-reached: has(setting)":                    "the group is full, and the setting that limits it is known",
	`limit-reached: reason == "group-full"`:          "a log says that the group is full",
	`limit-reached: reason == "too-many-open-files"`: "a log says that too many files are open",
	`limit-reached: reason == "record-too-large"`:    "a log shows a record that is too large to fetch",
	`limit-reached: reason == "timeout-refused"`:     "a log says that the brokers refused the client's timeout",
	`limit-reached: reason == "read-timeout"`:        "Sarama's log shows a read timeout",
	`limit-reached: reason == "flush-timeout"`:       "Connect's log shows that flushing offsets timed out",

	`login-failed: reason == "tls-failed"`: "a log shows a failed TLS handshake",

	"no-coordinator: has(replicas)":     "`offsets.topic.replication.factor` exceeds the number of brokers",
	"no-coordinator: not has(replicas)": "the number of brokers isn't the reason",

	`offset-out-of-range: recreated == "yes"`: "the topic was recreated (the committed offset is past its end, and every record is younger than that commit)",
	"offset-out-of-range: has(resume_at)":     "the committed offset is past the log's end, and the log may have been truncated",

	`open-transaction: hangs == "unknown"`: "the transaction's timeout isn't known",
	`open-transaction: hangs == "no"`:      "its coordinator will end the transaction by itself",
	`open-transaction: hangs != "no"`:      "the transaction hangs, or may hang",
	`open-transaction: hangs == "yes"`:     "the transaction hangs, so that nobody will end it",

	"poll-interval-static: not has(stall_seconds)":    "the consumer's own metrics don't show its time between polls",
	"poll-interval-static: batch_was_full":            "the group had a backlog, and the time per record isn't known (not with librdkafka)",
	"poll-interval-static: only_the_limit_can_be_set": "a librdkafka consumer had a backlog, and the time per record isn't known",

	"poll-interval: blocked_now":        "the group is still stuck, and had no backlog before",
	"poll-interval: restart_helps":      "the group's last consumer hangs and hasn't come back",
	"poll-interval: usual_batch_fits":   "even a full batch is usually done in time",
	"poll-interval: batch_was_full":     "the group had a backlog, and the time per record isn't known and may be too long for 500 records (not with librdkafka)",
	"poll-interval: more-time-by-polls": "the consumer's own metrics show the slow poll, and a limit of at most a day covers it",
	"poll-interval: more-time":          "a limit of at most a day covers the slowest batch, as estimated without the consumer's own metrics",

	`process-gone: end_reason == "OOMKilled"`: "Kubernetes killed its container for lack of memory",
	"process-gone: ended_otherwise":           "its pod shows that the process ended, and not for lack of memory",
	"process-gone: nobody_knows_where":        "neither its host nor the end of its process was seen",
	"process-gone: not has(ended)":            "no pod shows how the process ended",

	"process-replaced: has(loop_seconds)": "one process after another ends",
	"process-replaced: may_be_streams":    "it is no static member, and may be a Java client",

	"quiet: no_reader_is_seen": "you asked about a topic, and the bot can't tell whether it is read",

	"rebalance-storm: has(short_lived)":            "members leave within seconds of joining",
	`rebalance-storm: changed == "scaling"`:        "the number of members keeps changing",
	`rebalance-storm: changed == "metadata"`:       "the topics that the group subscribes to keep changing",
	`rebalance-storm: changed == "assignor"`:       "the group's assignor keeps changing",
	`rebalance-storm: changed == "unknown"`:        "the bot can't see what changed between the rebalances",
	"rebalance-storm: not has(changed)":            "the bot couldn't compare the rebalances",
	"rebalance-storm: rebalances_could_be_cheaper": "the group uses an eager assignor or KIP-848, and neither kafka-go nor kafkajs",

	"rebalance-timeout: cooperative_would_help": "a classic group uses an eager assignor, and its library isn't Sarama, kafka-go, aiokafka or kafkajs",

	"records-expiring: has(leapt)":        "the group has moved on past the deleted records by itself",
	"records-expiring: keep-more-of-them": "`retention.bytes` is the limit that the topic reaches first",
	"records-expiring: gone > 0":          "unread records are deleted already",
	"records-expiring: ends_soon":         "the bot has advised a longer retention",

	"restart-burst: errors_came":             "the broker leads partitions again, and the burst isn't confirmed to be over",
	"restart-burst: no_error_yet":            "the broker leads partitions again, and no error has come yet",
	`restart-burst: leadership_back == "no"`: "the broker doesn't lead partitions yet",
	`restart-burst: over == "yes"`:           "the burst is over",

	"rolling-deploy: all_came_back":            "all consumers are back, and none had stalled or restarted as a static member",
	"rolling-deploy: missing_members <= 0":     "all consumers are back",
	"rolling-deploy: not has(missing_members)": "it isn't known whether all consumers are back",
	"rolling-deploy: missing_members > 0":      "consumers are still missing",
	"rolling-deploy: static_ids_would_help":    "all consumers came back within the longest session timeout that the broker allows, are no static members, and use neither kafka-go nor kafkajs",

	"session-timeout: has(away_seconds)":  "the consumer hasn't come back",
	"session-timeout: nobody_saw_it_poll": "the consumer's own metrics don't show whether it paused",
	"session-timeout: gc_seconds >= pause_needed(session_timeout_seconds, heartbeat_interval_seconds)": "garbage collection took long enough to end its session",
	"session-timeout: throttled_percent > 25":                                                          "the consumer's CPU was throttled for more than a quarter of its silence",
	"session-timeout: stood_still":                                                                     "the consumer's own metrics show a pause that was long enough to end its session",
	"session-timeout: kept_polling":                                                                    "the consumer's own metrics show that it kept polling",
	"session-timeout: timeout_unknown":                                                                 "the consumer's own metrics cover the silence, and its session timeout isn't known",
	"session-timeout: session_ms > pause_ms":                                                           "the length of the pause is known, and a session timeout that is allowed would outlast it",
	"session-timeout: session_is_short":                                                                "its session timeout and its silence were both under 30 s and the broker's maximum, and its metrics show no long pause",
	"session-timeout: has(loop_seconds)":                                                               "the consumer is evicted again and again",
	"session-timeout: java_without_poll_metrics":                                                       "the consumer may be a Java client, and its poll metrics aren't in Prometheus",

	"share-lock-short: not has(lock_seconds)": "the group's lock duration couldn't be read",
	"share-lock-short: lock_can_grow":         "a lock of up to 60 s is long enough. That is the default of the brokers' limit, `group.share.max.record.lock.duration.ms`",
	"share-lock-short: lock_cannot_grow":      "the lock would have to exceed 60 s, the default of `group.share.max.record.lock.duration.ms`",
	"share-lock-short: has(dead_letters)":     "the brokers support dead-letter topics (Kafka 4.4 or newer), and the group has none",

	"sick-leader: has(return_seconds)": "the group leader has rejoined",

	`slow-batch: all == "yes"`: "no consumer of the group makes progress",

	"streams-not-ready: has(absent)":        "a topic that it reads doesn't exist",
	"streams-not-ready: has(internal)":      "an internal topic has the wrong number of partitions",
	"streams-not-ready: has(outgrown)":      "an internal topic has the wrong number of partitions, in a classic group",
	"streams-not-ready: has(joined)":        "topics that it joins differ in their number of partitions",
	"streams-not-ready: has(copies)":        "it asks for more replicas than the cluster has brokers",
	"streams-not-ready: no_right_to_create": "an internal topic wasn't created, although there are enough brokers",
	"streams-not-ready: topics_are_there":   "nothing is wrong with its topics",

	"stray-commits: has(topic)": "a reader that doesn't join shares its group with a subscriber",

	"stuck-partition: may_wait_for_bytes": "the consumer may only be waiting for `fetch.min.bytes`",
	"stuck-partition: record_exists":      "the record at the committed offset still exists",
	`stuck-partition: skippable == "yes"`: "Kafka still has the record, and the consumer gets other records from the same broker (so it isn't just waiting for `fetch.min.bytes`)",

	"throttled-client: not has(user)":      "no user's quota fits the client",
	"throttled-client: has(user)":          "a user's quota may apply to the client",
	`throttled-client: own_quota == "no"`:  "the quota isn't this client id's alone, or a user's quota fits too",
	`throttled-client: own_quota == "yes"`: "the quota is set for this client id rather than as a default, and no user's quota could apply instead",

	`topic-missing: reason == "dead-letter-failed"`: "a log shows a failed write to a share group's dead-letter topic",
	"topic-missing: has(deleted_topic)":             "a topic that the group read has gone",

	"topic-silent: records_too_large":   "brokers reject its writes with `MESSAGE_TOO_LARGE`",
	"topic-silent: timestamps_rejected": "brokers reject its writes with `INVALID_TIMESTAMP`",

	"unclean-election: has(disallowed)":     "no topic allows unclean elections, and no ISR was seen to be replaced",
	"unclean-election: not has(disallowed)": "a topic allows unclean elections, or an ISR was seen to be replaced",

	`undecided: absent == "yes"`:       "what you asked about doesn't exist",
	`undecided: lacks == "prometheus"`: "only broker metrics could tell more, and no Prometheus is set up",
	`undecided: lacks == "watcher"`:    "only watching for a while could tell more",
	`undecided: lacks == "time"`:       "it is too early to tell",
	"undecided: has(hint)":             "a source couldn't be read, and the fix is known",
	"undecided: no_hint":               "a source couldn't be read, and the fix isn't known",
	`undecided: sign == "cut-off"`:     "only the bot can't reach a broker",
	"undecided: cause_is_unseen":       "trouble is measured, and no cause explains it",
	"undecided: causes_are_left":       "something odd was seen, and its cause is still open",
	"undecided: more_could_be_read":    "the bot read the cluster, and that didn't decide it",

	`under-replicated: moving == "yes"`:     "a reassignment is moving the replicas",
	`under-replicated: moving == "no"`:      "no reassignment is moving the replicas",
	"under-replicated: several_brokers_lag": "no reassignment is running, and no single broker stands out",

	"unexplained-alert: has(grafana_rule)":   "Grafana couldn't evaluate the alert's rule",
	"unexplained-alert: has(connect_unread)": "the alert is about Kafka Connect, whose status wasn't read",
	"unexplained-alert: has(runbook)":        "the alert has a runbook",
	"unexplained-alert: has(outlier)":        "a broker, topic or group stands out from its peers",
	"unexplained-alert: not has(runbook)":    "the alert has no runbook",
	"unexplained-alert: alert_has_no_link":   "the alert has neither a graph nor a runbook",

	"unowned-partition: has(sync_blocked)":      "MirrorMaker synced these offsets until the group got members",
	"unowned-partition: has(expected_by)":       "a consumer may still take the partition by itself",
	"unowned-partition: subscribers == 0":       "no consumer of the group subscribes to the topic",
	"unowned-partition: somebody_may_subscribe": "all consumers subscribe to the topic, or their subscriptions aren't known",
	"unowned-partition: abandoned":              "no consumer of the group subscribes to the topic, and none is expected to come",

	`writes-rejected: error == "MESSAGE_TOO_LARGE"`:      "the error is `MESSAGE_TOO_LARGE`",
	"writes-rejected: isr_too_small":                     "the error is `NOT_ENOUGH_REPLICAS` or `NOT_ENOUGH_REPLICAS_AFTER_APPEND`",
	`writes-rejected: error == "INVALID_PRODUCER_EPOCH"`: "the error is `INVALID_PRODUCER_EPOCH`",
}
