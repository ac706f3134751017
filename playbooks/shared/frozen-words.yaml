# The runbook's words of release bbcfa1090, which users' older copies borrow (see borrow.go). Don't edit this file.
playbooks:
  - class: access-denied
    steps:
      - {id: list-the-acls, condition: "79c246fa", if: "always", words: "7d430e4b", general: {title: "List the ACLs of the topic that the line names"}}
      - {id: restore-the-acl, condition: "cbe5cfdf", if: "an operation that the client needs is denied"}
  - class: advertised-address
    steps:
      - {id: check-the-listeners, condition: "69368427", if: "always", words: "5df7a98c", general: {text: "The setting is in the broker's configuration file, and must name a host and port that clients can reach. If it looks right, check DNS and firewalls for that address."}}
      - {id: fix-the-listeners, condition: "cbe5cfdf", if: "clients can't reach the advertised address"}
  - class: anomaly
    steps:
      - {id: check-the-producers, condition: "4c66d280", if: "a topic's writes fell", words: "2833d188", general: {title: "Check that all producers of the topic run, and read their logs from the time of the fall"}}
      - {id: check-the-way-to-the-leader, condition: "f20ce46c", if: "only the partitions of one leader get no writes", words: "0df050f8", general: {title: "Read the producers' logs, and look for errors about the leader of those partitions"}}
      - {id: check-the-keys, condition: "bae7dc60", if: "some partitions get no writes, and no leader sets them apart", words: "e418e82c", general: {title: "Check that all producers of the topic run, and whether their keys or their partitioner have changed"}}
      - {id: find-the-stale-client, condition: "0f84899a", if: "a broker keeps rejecting requests long after a leader or a coordinator has moved", words: "ecf4f051", general: {title: "Search your clients' logs for the error, and have the one that logs it restarted", text: "A restart makes it read the metadata again. If the error comes back, check whether a proxy or `advertised.listeners` leads it to the wrong broker."}}
      - {id: find-the-client, condition: "eb2241ab", if: "a broker keeps rejecting requests with another routine error", words: "d97ba680", general: {title: "Search your clients' logs for the error"}}
      - {id: catch-a-stall, condition: "f8fb8a1b", if: "a group stalls again and again"}
  - class: application-error
    steps:
      - {id: check-the-format, condition: "d63b2c51", if: "the log shows a record that can't be deserialized"}
      - {id: await-the-restore, condition: "bd98795a", if: "the log shows that Kafka Streams rebuilds its state"}
      - {id: read-the-cause, condition: "cbe5cfdf", if: "you don't know yet why it failed", words: "e2be3721", general: {title: "Read the last `Caused by` of the stack trace", text: "That is the root cause. Fix it, then restart the consumer or task if it has stopped."}}
  - class: broker-down
    steps:
      - {id: save-the-log, condition: "f8f15d1b", if: "there was an unclean election while the broker was down", words: "b610d64c", general: {title: "Back up the broker's log directories, then start it", text: "When it starts, it truncates the records that only it has."}}
      - {id: wait-for-the-restart, condition: "6a1bf90b", if: "the broker may just be restarting", words: "aeb5ac0a", general: {title: "Watch the broker's log, and start it if it isn't back soon"}}
      - {id: find-what-ends-it, condition: "aaab4ee7", if: "the broker keeps restarting or hanging"}
      - {id: start-it-on-host, condition: "ecb2d2a4", if: "the broker stays down", words: "33be31b3", general: {title: "Read the end of the broker's `server.log`, then start it"}}
      - {id: start-it, condition: "f5b5ef4c", if: "the broker stays down", words: "2d54052b", general: {title: "Read the end of the broker's `server.log`, then start it"}}
      - {id: restart-it-if-it-hangs, condition: "ecb2d2a4", if: "the broker stays down"}
  - class: broker-overloaded
    steps:
      - {id: find-the-stall, condition: "1d53ac61", if: "the broker was fenced, and lost its leaderships without a restart"}
      - {id: spread-the-leaders, condition: "c4969a86", if: "the broker leads far more partitions than its peers, and writes don't wait for followers"}
      - {id: add-handlers, condition: "fc931855", if: "requests wait for a request handler"}
      - {id: add-network-threads, condition: "ca1508a9", if: "requests wait for a network thread", words: "362b6379", general: {text: "More threads help only with CPU to spare. Note the present value, so that you can go back."}}
      - {id: check-the-disk, condition: "f4d79430", if: "requests wait for the disk"}
      - {id: find-the-follower, condition: "32b47026", if: "writes wait for followers"}
      - {id: read-the-gc-log, condition: "0f089ab5", if: "requests wait for garbage collection"}
      - {id: batch-the-writes, condition: "cbe5cfdf", if: "one topic gets most of the Produce requests", words: "67d27072", general: {title: "Raise `linger.ms` of that topic's producers"}}
      - {id: check-the-cpu, words: "8fc8027e", general: {text: "If the broker has no CPU to spare, give it more, or move partitions to other brokers."}}
  - class: broker-unresponsive
    steps:
      - {id: dump-threads, words: "7f098a5c", general: {title: "Take a thread dump on the broker"}}
      - {id: restart-it, condition: "1192ac27", if: "the broker still doesn't answer at all", words: "3c6703e3", general: {title: "Restart the broker", text: "Once it stops, in-sync replicas elsewhere take over its partitions. Partitions without such a replica are offline until the broker is back."}}
  - class: cache-near-limit
    order: [plan-slots, plan-slots-by-sessions, ask-the-platform]
    steps:
      - {id: count-who-fetches, condition: "b795ef9e", if: "the cache is full, and the bot can't count who needs a session", words: "c42e2082", general: {title: "Run `kafka-oncall check`, and grant the bot only the ACLs that it prints", text: "The bot can then count the clients that need a slot. An ACL on `*` can lock other clients out. Without ACLs, the number of sessions 10 min after the next restart is the best measure."}}
      - {id: clients-outside-groups, condition: "6788f871", if: "the cache is full, and the consumers in groups don't account for that", words: "0254c2dd", general: {text: "The other sessions may be stale, or belong to Flink, Spark, or consumers that call `assign()`. Their connections show in the broker's metric `socket-server-metrics`."}}
      - {id: ask-the-platform, condition: "53bec471", if: "the clients need more than 10,000 slots", words: "a8b96514", general: {text: "That is the limit on some managed platforms, such as Aiven. There, spread the partitions over more brokers, or run fewer consumers."}}
      - {id: plan-slots, condition: "23b3a302", if: "the clients need 80 % of the slots or more", words: "f2545f66", general: {title: "Raise `max.incremental.fetch.session.cache.slots` with the next planned restart", text: "Count 1.25 slots for each consumer of the broker, since deploys overlap, and 2 for each follower. Add half again, because the cache's 8 shards fill unevenly. Add 120 for each short-lived client that starts every second. Set that on all brokers, in a rolling restart. Each consumer then gets one harmless `FETCH_SESSION_ID_NOT_FOUND` per broker."}}
      - {id: plan-slots-by-sessions, condition: "a1a722d9", if: "the clients need 80 % of the slots or more", words: "2effc672", general: {title: "Raise `max.incremental.fetch.session.cache.slots` with the next planned restart", text: "Count 1.25 slots for each consumer of the broker, since deploys overlap, and 2 for each follower. Add half again, because the cache's 8 shards fill unevenly. Add 120 for each short-lived client that starts every second. Set that on all brokers, in a rolling restart. Each consumer then gets one harmless `FETCH_SESSION_ID_NOT_FOUND` per broker."}}
  - class: cache-saturated
    order: [compare-with-the-slots, count-the-consumers, compare-the-other-brokers, raise-slots, raise-slots-by-connections, biggest-group, clients-outside-groups, ask-the-platform, spread-the-sessions]
    steps:
      - {id: ask-the-platform, optional: true, condition: "53bec471", if: "the clients need more than 10,000 slots", words: "a8b96514", general: {text: "That is the limit on some managed platforms, such as Aiven. There, spread the partitions over more brokers, or run fewer consumers."}}
      - {id: spread-the-sessions, optional: true, condition: "da270b93", if: "the platform allows at most 10,000 slots"}
      - {id: raise-slots, condition: "23b3a302", if: "more clients need a session than the cache has slots", words: "9b792a1d", general: {title: "Raise `max.incremental.fetch.session.cache.slots` with the next planned restart", text: "Count 1.25 slots for each consumer of the broker, since deploys overlap, and 2 for each follower. Add half again, because the cache's 8 shards fill unevenly. Add 120 for each short-lived client that starts every second. Set that on all brokers, in a rolling restart. Each consumer then gets one harmless `FETCH_SESSION_ID_NOT_FOUND` per broker."}}
      - {id: raise-slots-by-connections, condition: "a0bb3bff", if: "more clients need a session than the cache has slots", words: "27b1f6d7", general: {title: "Raise `max.incremental.fetch.session.cache.slots` with the next planned restart", text: "Count 1.25 slots for each consumer of the broker, since deploys overlap, and 2 for each follower. Add half again, because the cache's 8 shards fill unevenly. Add 120 for each short-lived client that starts every second. Set that on all brokers, in a rolling restart. Each consumer then gets one harmless `FETCH_SESSION_ID_NOT_FOUND` per broker."}}
      - {id: compare-with-the-slots, optional: true, condition: "a92c7d96", if: "always"}
      - {id: count-the-consumers, optional: true, condition: "f08b9589", if: "the fetch session cache is full, or nearly"}
      - {id: compare-the-other-brokers, optional: true, condition: "fceb9e45", if: "the fetch session cache isn't full"}
      - {id: biggest-group, condition: "f9d92a10", if: "more clients need a session than the cache has slots", words: "99336ccf", general: {title: "Ask whether the largest group needs all its consumers", text: "Each consumer takes a slot on every broker that it fetches from. So the same partitions need fewer slots if fewer consumers read them."}}
      - {id: clients-outside-groups, condition: "19804028", if: "the consumers in groups don't account for the sessions", words: "4729dc51", general: {text: "Flink, Spark, and consumers that call `assign()` need a slot too, but no group lists them. Their connections show in the broker's metric `socket-server-metrics`, by client library."}}
      - {id: count-who-fetches, condition: "49362f1d", if: "the bot can't count the consumers that need a session", words: "95dcc1e1", general: {title: "Run `kafka-oncall check`, and grant the bot only the ACLs that it prints", text: "A full cache proves nothing by itself, because stale sessions keep their slots until somebody needs them. With `Describe` on the hidden groups and topics, the bot counts who needs a session. An ACL on `*` can lock other clients out."}}
  - class: cache-thrash
    order: [compare-with-the-slots, count-the-consumers, look-beyond-the-cache, nothing-to-do, wait-after-the-leaders-left, wait-for-the-second-wave, tell-them-apart, fix-the-other-cause, raise-slots, raise-slots-by-connections, ask-the-platform, spread-the-sessions, biggest-group, clients-outside-groups, who-needs-sessions, short-lived-clients]
    steps:
      - {id: nothing-to-do, condition: "becf8c87", if: "the errors ended more than 4 minutes ago"}
      - {id: wait-after-the-leaders-left, condition: "19233356", if: "the errors came while the broker led another broker's partitions, which have moved back"}
      - {id: wait-for-the-second-wave, condition: "c06c1270", if: "you have seen only one wave of evictions", words: "433e2cd2", general: {title: "Check again in a few minutes whether the evictions go on"}}
      - {id: update-the-broker, condition: "c5d117f1", if: "the brokers are older than 2.5", words: "489414db", general: {text: "Older versions evict sessions that are in use (KAFKA-9137). Until the upgrade, more slots make it rarer."}}
      - {id: compare-with-the-slots, optional: true, condition: "a92c7d96", if: "you have only a client's log to go by"}
      - {id: count-the-consumers, optional: true, condition: "f08b9589", if: "the fetch session cache is full, or nearly"}
      - {id: look-beyond-the-cache, optional: true, condition: "fceb9e45", if: "the fetch session cache isn't full"}
      - {id: tell-them-apart, optional: true, condition: "bde529c9", if: "the errors go on, but it isn't certain that the cache is too small", words: "d3c44a2f", general: {title: "Rule out the other causes of this error", text: "Check that each broker's advertised address leads to that broker only, that no follower keeps reconnecting, and that no client opens a session with every fetch."}}
      - {id: fix-the-other-cause, optional: true, condition: "88ce448c", if: "the errors have another cause than a small cache"}
      - {id: ask-the-platform, optional: true, condition: "53bec471", if: "the clients need more than 10,000 slots", words: "a8b96514", general: {text: "That is the limit on some managed platforms, such as Aiven. There, spread the partitions over more brokers, or run fewer consumers."}}
      - {id: spread-the-sessions, optional: true, condition: "da270b93", if: "the platform allows at most 10,000 slots"}
      - {id: raise-slots, condition: "23b3a302", if: "the evictions go on, and more clients need a session than the cache has slots", words: "9b792a1d", general: {title: "Raise `max.incremental.fetch.session.cache.slots` with the next planned restart", text: "Count 1.25 slots for each consumer of the broker, since deploys overlap, and 2 for each follower. Add half again, because the cache's 8 shards fill unevenly. Add 120 for each short-lived client that starts every second. Set that on all brokers, in a rolling restart. Each consumer then gets one harmless `FETCH_SESSION_ID_NOT_FOUND` per broker."}}
      - {id: raise-slots-by-connections, condition: "2807a2f8", if: "the evictions go on, and more clients need a session than the cache has slots", words: "27b1f6d7", general: {title: "Raise `max.incremental.fetch.session.cache.slots` with the next planned restart", text: "Count 1.25 slots for each consumer of the broker, since deploys overlap, and 2 for each follower. Add half again, because the cache's 8 shards fill unevenly. Add 120 for each short-lived client that starts every second. Set that on all brokers, in a rolling restart. Each consumer then gets one harmless `FETCH_SESSION_ID_NOT_FOUND` per broker."}}
      - {id: biggest-group, condition: "f9d92a10", if: "you want the broker to need fewer slots", words: "99336ccf", general: {title: "Ask whether the largest group needs all its consumers", text: "Each consumer takes a slot on every broker that it fetches from. So the same partitions need fewer slots if fewer consumers read them."}}
      - {id: clients-outside-groups, condition: "3669fa4f", if: "the consumers in groups don't account for the sessions", words: "4729dc51", general: {text: "Flink, Spark, and consumers that call `assign()` need a slot too, but no group lists them. Their connections show in the broker's metric `socket-server-metrics`, by client library."}}
      - {id: who-needs-sessions, condition: "f9d92a10", if: "you want the broker to need fewer slots"}
      - {id: short-lived-clients, condition: "876688ae", if: "you want the broker to need fewer slots"}
  - class: client-misconfigured
    steps:
      - {id: use-classic, condition: "bbf94b96", if: "the brokers don't support the client's group protocol"}
      - {id: use-a-known-assignor, condition: "3c31e9dc", if: "the brokers don't have the assignor that the client asks for"}
      - {id: postpone-the-migration, condition: "5cd0fa19", if: "the coordinator refuses to move the group to the new protocol"}
      - {id: compare-the-assignors, condition: "e04e26d7", if: "the members have no protocol or assignor in common"}
      - {id: own-state-dir, condition: "4010f323", if: "the log shows a locked state directory"}
      - {id: own-transactional-id, condition: "2d06a588", if: "the log shows a fenced producer"}
  - class: client-unreachable
    order: [look-at-the-network, look-at-the-network-of-host, read-the-client-log, commit-less-often, ride-out-short-gaps]
    steps:
      - {id: commit-less-often, condition: "de1c94c5", if: "librdkafka logs that a heartbeat was \"possibly held back\" by a commit", words: "4f03a158", general: {title: "If the consumer commits after each message, commit once a second instead", text: "Its log says that a heartbeat waited behind a commit. They share one connection, and the coordinator answers them in order. Commit only what was processed; a crash then repeats up to a second of messages. If it commits rarely already, go on with the next step."}}
      - {id: look-at-the-network, condition: "79a251b3", if: "always", words: "b4200d3f", general: {title: "Check the network between the consumer and the brokers at the time of the eviction", text: "Look for packet loss, and for drops by a firewall or NAT. The client's address or node may also have changed. Check whether other clients on that network were evicted in the same minute."}}
      - {id: look-at-the-network-of-host, condition: "04c24972", if: "always", words: "ee1a8ec0", general: {title: "Check the network between the consumer and the brokers at the time of the eviction", text: "Look for packet loss, and for drops by a firewall or NAT."}}
      - {id: read-the-client-log, words: "756ed9df", general: {title: "Search the client's log for `session timed out` (Java) or `SESSTMOUT` (librdkafka)", text: "If the client logged that, or failed requests, during the outage, the network had failed. A paused process logs nothing until it resumes. Sarama, kafka-go and franz-go log nothing until you give them a logger."}}
      - {id: ride-out-short-gaps, condition: "51abd623", if: "the outages recur, and last less than 5 minutes", words: "d8a55cb1", general: {title: "Raise `session.timeout.ms` to 1.5 times the longest outage", text: "Take at least Kafka's default of 45 s, and at most 5 min, within the brokers' `group.max.session.timeout.ms`. If `max.poll.interval.ms` is lower, raise it too, or librdkafka won't start. Keep Sarama's `Net.ReadTimeout` and aiokafka's `request_timeout_ms` above the session. Leave `heartbeat.interval.ms` unchanged. In a KIP-848 group, change the group's `consumer.session.timeout.ms` instead, because its clients refuse a timeout of their own."}}
  - class: connect-task-failed
    steps:
      - {id: fix-the-converter, condition: "bba509b3", if: "a converter or a transform failed"}
      - {id: raise-the-size-limit, condition: "998db0bb", if: "the task failed with `RecordTooLargeException`"}
      - {id: read-the-trace, condition: "d68fbc7c", if: "the task failed for another reason"}
      - {id: restart-failed-tasks, condition: "cbe5cfdf", if: "the cause is fixed"}
  - class: controller-trouble
    steps:
      - {id: start-the-controllers, condition: "d1ecc437", if: "the KRaft quorum has elected no controller"}
      - {id: check-zookeeper, condition: "3b9f90bf", if: "a cluster with ZooKeeper has no controller"}
      - {id: look-at-the-controller, condition: "531ecc9b", if: "a controller lags behind the others", words: "d444a979", general: {title: "Check that this controller is running", text: "If it is, read its log for why it falls behind."}}
  - class: coordinator-trouble
    steps:
      - {id: look-at-the-pause, condition: "b974fa2a", if: "the coordinator froze", words: "aa0dd48d", general: {text: "Its groups lose members when the broker resumes after the pause. A frozen virtual machine, or CPU throttling of the broker's container, can cause such a pause too."}}
      - {id: after-the-start, condition: "ac48ee3e", if: "the coordinator had just started", words: "39ffcda8", general: {text: "The consumers rejoin by themselves. After loading its groups, a coordinator gives each member one session timeout to send a heartbeat."}}
      - {id: relieve-the-broker, condition: "998b8885", if: "the coordinator was overloaded", words: "1e213383", general: {text: "Check its request queue and network threads too, and which client sends most requests."}}
      - {id: look-at-the-broker, condition: "e96e32d0", if: "several groups of this coordinator lost members together", words: "4e167bbb", general: {text: "Look for a pause in its log and metrics, a lost connection to the controller, or a network fault on its side."}}
      - {id: look-at-the-coordinator, condition: "d9890a1d", if: "you don't know what happened to the coordinator"}
      - {id: see-them-return, words: "1b280906", general: {text: "If one is still missing after a few minutes, read that application's log."}}
      - {id: longer-session, condition: "bceb067d", if: "the group's session timeout is below 45 s, and the brokers allow a longer one", words: "d361af2f", general: {title: "As a stopgap, raise `session.timeout.ms` to three times its value, and at least to 45 s", text: "The members then stay in their groups through a broker's pause of nearly that long. Stay within the brokers' `group.max.session.timeout.ms`. If `max.poll.interval.ms` is lower, raise it too, or librdkafka won't start. In a KIP-848 group, change the group's `consumer.session.timeout.ms` instead, because its clients refuse a timeout of their own."}}
  - class: crash-loop
    steps:
      - {id: read-its-last-lines, words: "5d0edf61", general: {title: "Read the last error that the consumer logged before it crashed"}}
      - {id: see-where-it-blocks, condition: "b5453d41", if: "nothing shows whether the processes end", words: "fcd77a7d", general: {text: "A consumer that logs a rejected heartbeat or commit didn't crash. Take a thread dump or a profile while it holds the partition."}}
      - {id: fix-what-stops-it, condition: "47a710ce", if: "the consumer doesn't fail on a record"}
      - {id: read-the-logged-record, condition: "0f7a67ad", if: "the log names a later offset than the committed one", words: "793d312a", general: {title: "Read the record that the log names, and keep a copy", text: "The records before it in the batch may not have been processed."}}
      - {id: read-the-record, condition: "0aff8718", if: "the crashes come at the same offset", words: "20f0a2e8", general: {title: "Read the record at the group's committed offset, and keep a copy", text: "A later record may be the bad one. If the consumer's log names an offset, read that one instead."}}
      - {id: go-back-a-version, condition: "cbe5cfdf", if: "the consumers were just deployed", words: "333eaf71", general: {title: "Roll them back"}}
      - {id: find-the-record, condition: "f8b371f9", if: "it isn't shown that one record causes the crashes", words: "9741793f", general: {text: "The brokers don't show whether a record is bad or the program can't start. If the log names the same record each time, fix the consumer, or [skip the record](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#skip-a-record)."}}
      - {id: handle-the-record, condition: "71909d4d", if: "every crash names the same record"}
      - {id: fix-the-common-error, condition: "28940b7a", if: "the crashes don't name the same record"}
      - {id: skip-the-record, condition: "cb88eb4a", if: "the log names the same record at each crash, other partitions move on, and no offset is out of range", words: "113249d2", general: {title: "As a last resort, skip the record", text: "The group never gets that one record. Stop all consumers first, because a reset needs an empty group. Then [reset its offset past the record](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#skip-a-record), and start them again."}}
  - class: dead-session-turnover
    steps:
      - {id: nothing-to-do, condition: "5ff15148", if: "no new client is refused a session", words: "c5ea1ec9", general: {text: "Nearly all evicted sessions were stale. The cache looks full, but that includes stale sessions, so it doesn't show how many slots are needed."}}
      - {id: find-the-short-lived, condition: "b5f4ea23", if: "new clients are refused a session, because stale ones hold the slots", words: "cf4d57dc", general: {text: "Cron jobs, console consumers, health checks and Java clients before 3.5 leave a session behind at each run. Run them as one long-lived consumer, or update them: from 3.5 on, close() ends the session."}}
      - {id: raise-slots-for-newcomers, condition: "9d2a0524", if: "new clients are refused a session, and the short-lived ones must stay", words: "b70de8bd", general: {title: "Raise `max.incremental.fetch.session.cache.slots` on all brokers", text: "A stale session holds its slot for 120 s, so one short-lived client a second needs 120 slots besides those of the clients that stay. The change takes a rolling restart. Plan it, since this is no outage."}}
      - {id: add-slots-for-each, condition: "f93f120d", if: "new clients are refused a session, and the short-lived ones must stay", words: "2729060d", general: {title: "Raise `max.incremental.fetch.session.cache.slots` on all brokers", text: "A stale session holds its slot for 120 s, so one short-lived client a second needs 120 more slots."}}
  - class: disk-full
    order: [replace-the-disk, make-room-and-start, make-room, shorten-retention]
    steps:
      - {id: replace-the-disk, condition: "ef9e558e", if: "the broker has taken a log directory offline", words: "a2002278", general: {title: "Find out why, from the exception in the broker's `server.log`", text: "The disk may be full, lack permissions or have I/O errors, which the command shows. Fix that, and restart the broker. Replace a disk only if other brokers have in-sync replicas of all its partitions."}}
      - {id: make-room-and-start, condition: "90996d54", if: "the full disk has stopped the broker"}
      - {id: shorten-retention, condition: "5e3e5331", if: "the disk is still filling up", words: "daad1acc", general: {title: "Enlarge the disk, or lower `retention.ms` of its largest topic", text: "A lower retention deletes the oldest records, even unread ones. What is deleted can't be restored."}}
      - {id: make-room, condition: "5e3e5331", if: "the disk is still filling up", words: "2695d549", general: {title: "Enlarge the disk, or lower `retention.ms` of its largest topic", text: "The command lists the partitions' sizes. A lower retention deletes the oldest records, even unread ones. What is deleted can't be restored."}}
  - class: duplicate-static-id
    order: [find-the-twin, find-both]
    steps:
      - {id: find-both, condition: "28741558", if: "always", words: "dcfcc273", general: {title: "Search the consumers' logs for `FENCED_INSTANCE_ID` or `UNRELEASED_INSTANCE_ID`", text: "They lead to the two processes that share a `group.instance.id`."}}
      - {id: find-the-twin, condition: "32660c7e", if: "always", words: "f00d0d9a", general: {text: "They lead to the two processes that share a `group.instance.id`. The first error is the classic protocol's, the second KIP-848's."}}
      - {id: stop-the-surplus}
      - {id: unique-ids}
  - class: epoch-mismatch
    order: [nothing-to-do]
    steps:
      - {id: name-the-client, condition: "369d1b8e", if: "the error keeps coming, and a client library with its own fetch session code is connected", words: "3de48802", general: {title: "Find the service that uses that library, and check for a newer version", text: "This error comes from libraries that implement fetch sessions themselves. Ask the service's owner for the library's version and its change log."}}
      - {id: nothing-to-do, condition: "14050a69", if: "the error came only a few times"}
      - {id: look-at-the-version, condition: "df8a331c", if: "a log names the client", words: "62f5f995", general: {title: "Look up that client's version of `kafka-clients`"}}
      - {id: find-the-client, condition: "81d4d0a8", if: "the error keeps coming, and no client stands out", words: "0c2c1480", general: {text: "Then upgrade that client. Candidates are Java clients before 2.3 (KAFKA-8052), other libraries than Apache Kafka's, and a proxy that sends a request again. The broker writes \"Possible duplicate request\" only when two connections share a session."}}
      - {id: look-at-the-path, condition: "1636341b", if: "the error comes at least once a minute"}
  - class: follower-churn
    steps:
      - {id: nothing-to-do-now, condition: "becf8c87", if: "the evictions ended more than 4 minutes ago"}
      - {id: nothing-to-do, condition: "12afa759", if: "the evictions came with a single restart of another broker", words: "93d2d744", general: {text: "They come once at each restart of a follower while the cache is full. The slots of its old sessions go back to consumers 120 s later."}}
      - {id: look-at-replication, condition: "e245442c", if: "no broker was seen to restart or to leave the ISR", words: "87f64fab", general: {text: "On the broker that is missing from `Isr`, search `server.log` for `ReplicaFetcher`. Look for disconnects, request timeouts and a saturated network. The evictions end when replication is steady."}}
      - {id: find-the-broker, condition: "971f67f4", if: "the evictions came whenever a follower left the ISR", words: "c83090f7", general: {text: "The command lists that broker under `Replicas` but not under `Isr`. Search its `server.log` for restarts and `ReplicaFetcher` errors. If it restarted, check its memory and liveness probe. Otherwise check its network."}}
      - {id: stop-the-restarts, condition: "9542941a", if: "the evictions came with several restarts of other brokers", words: "a8ddbd47", general: {title: "Read those brokers' `server.log` for why they restarted", text: "A planned rolling restart needs no action. Otherwise check their memory and the liveness probe too."}}
      - {id: room-for-rolls, condition: "c6c23935", if: "the cache has fewer slots than its consumers and followers need", words: "ff426595", general: {title: "Raise `max.incremental.fetch.session.cache.slots` with the next planned restart", text: "More slots protect the consumers' sessions, but don't fix replication. Followers count twice, because after a restart their old sessions hold slots for another 120 s. A broker reads the setting only at startup."}}
  - class: group-metadata-lost
    steps:
      - {id: check-offsets, words: "0d76734a", general: {text: "If `CURRENT-OFFSET` is missing or has jumped, stop the consumers. Find out what the application last processed. Only then set the offsets to that point, and start the consumers again."}}
      - {id: check-offsets-first, condition: "7b4066b0", if: "always", words: "cbf92064", general: {title: "Check the group's committed offsets"}}
      - {id: restart-consumers, condition: "fd590f44", if: "it is a KIP-848 group, and has fewer members than before", words: "7a946d3c", general: {title: "Restart its consumers", text: "Java consumers of the new protocol stop for good when the coordinator doesn't know their group (`GroupIdNotFoundException`)."}}
      - {id: find-the-loss, words: "a29e1126", general: {title: "Find out why the coordinator lost the metadata"}}
      - {id: protect-the-topic, condition: "cbe5cfdf", if: "`__consumer_offsets` has fewer than three replicas", words: "2508e557", general: {title: "Add replicas to it"}}
  - class: group-without-members
    steps:
      - {id: find-the-service, words: "8c5478cb", general: {text: "Read the last error in its log, then restart it. Even if the process still runs, an exception may have stopped its consumer or Connect task. After a restart, the consumer resumes from the committed offsets."}}
  - class: hot-partition
    steps:
      - {id: count-the-keys, words: "bd1896f9", general: {text: "A hot key is one that far more records have than any other. The command counts the keys of the next 1,000 records, and shows the busiest ones first."}}
      - {id: handle-it-faster, words: "c9772896", general: {text: "Set `enable.auto.commit=false`, and commit only what was processed, or a crash skips records. Usually the consumer is slow because it calls another system for each record. Make one call for many records instead."}}
      - {id: spread-the-key, condition: "cbe5cfdf", if: "the records of that key needn't stay in order"}
  - class: isr-flapping
    order: [read-the-shrinks]
    steps:
      - {id: check-the-follower, condition: "95c14e9b", if: "the same follower keeps leaving the ISR", words: "8855da19", general: {title: "Search that follower's `kafkaServer-gc.log` for long pauses", text: "A follower that pauses stops fetching, and falls behind. If the log shows no long pause, check that broker's disk, CPU limit and network."}}
      - {id: check-the-leader, condition: "5995fc26", if: "the ISR keeps shrinking on the partitions of one leader", words: "8d856867", general: {title: "Check that leader's disk latency, request queue, GC pauses and network"}}
      - {id: read-the-shrinks}
  - class: join-sync-race
    steps:
      - {id: look-at-the-newcomer, condition: "79a251b3", if: "always", words: "7e3c6c46", general: {title: "Read the evicted consumer's log from the time that it joined", text: "Look for what delayed its SyncGroup: slow startup work, a long gap between two polls, or the assignor of a group leader. The coordinator logs `on heartbeat expiration` one session timeout after the member joined. It logs `on pending sync request expiration` instead only if the heartbeats went on, or the rebalance timeout is shorter."}}
      - {id: look-at-the-newcomer-on-host, condition: "04c24972", if: "always", words: "7e3c6c46", general: {title: "Read the evicted consumer's log from the time that it joined", text: "Look for what delayed its SyncGroup."}}
      - {id: warm-up-first, condition: "cbe5cfdf", if: "slow work held the consumer up while it joined"}
      - {id: look-for-a-pause, condition: "a01c4711", if: "no work of its own held the consumer up", words: "091e3f15", general: {title: "Check its GC log, its CPU throttling and its network for that time"}}
      - {id: outlast-the-stall, condition: "feac4eff", if: "the stall can't be shortened, and lasts longer than the session timeout", words: "1b6c55da", general: {title: "Raise `session.timeout.ms` to 1.5 times the stall, on every consumer", text: "That only hides the stall, because each rebalance still waits for it. Stay within the rebalance timeout, which is `max.poll.interval.ms` in Java and librdkafka, and within the brokers' `group.max.session.timeout.ms`. Keep the clients' request timeouts above the stall. A KIP-848 group has no such phase."}}
  - class: kafka-unreachable
    steps:
      - {id: check-the-name, condition: "59ea36d6", if: "the error is about the host name", words: "ef30c660", general: {title: "Check that the name is right", text: "It doesn't resolve on the machine where the bot runs."}}
      - {id: check-the-settings, condition: "77abeae0", if: "the error points to the address or its security settings", words: "e5a4ec56", general: {text: "The port must be that of a listener for clients, and the TLS and SASL settings must match that listener."}}
      - {id: check-the-disk, condition: "bffe22dc", if: "a broker's disk was short of room when the bot last read it", words: "ed5d8882", general: {title: "Check that disk's free space, and the end of the broker's `server.log`"}}
      - {id: dump-threads, condition: "0de8de46", if: "the port accepts connections, and nothing answers", words: "b3a6cfc1", general: {title: "Take a thread dump of the broker"}}
      - {id: check-this-machine, condition: "c3240249", if: "the address is that of the bot's own machine", words: "9a90be5b", general: {title: "Check whether Kafka runs on that machine, on that port"}}
      - {id: try-from-another-machine, condition: "00a067dc", if: "the connection is refused or times out", words: "1698d656", general: {text: "If that connects, only the bot is cut off, so check the bot's network. If it doesn't connect, start Kafka."}}
  - class: lag-stable-group
    order: [check-the-leader, compare-the-consumers, compare-the-records, find-the-producer, stop-the-extra-writes, find-the-slow-call, find-the-overload, stuck-consumers, fix-the-dependency, slow-the-producers, restart-the-stuck-consumers, find-what-got-slower, add-consumers-on-trial, count-the-consumers, add-consumers, more-partitions, cheaper-records, one-slow-partition]
    steps:
      - {id: count-the-consumers, condition: "0472dfb2", if: "consumers left and aren't back, or the coordinator rejects joins", words: "1c462cbd", general: {text: "More may be running than the group has members. Look for errors in the logs of those that aren't members. New ones would fail in the same way."}}
      - {id: check-the-leader, condition: "db5af668", if: "only the partitions of one leader lag", words: "890d38eb", general: {title: "Check that broker, and the network from the consumers to it", text: "Compare its fetch times with another broker's. Look for a slow disk, a saturated or lossy link, and throttling."}}
      - {id: compare-the-consumers, condition: "5f60fad7", if: "only one consumer lags, or those of one host or client id", words: "01e8d2da", general: {title: "Compare the slow consumer with one that keeps up", text: "Look at version, CPU, GC and log. If the lag stays with its partitions when they get another owner, it is their records."}}
      - {id: compare-the-records, condition: "0d71dd62", if: "only some partitions lag, and their consumers keep up on others", words: "7fceee09", general: {title: "Compare the records of a partition that lags with those of one that keeps up", text: "Look for keys that are larger, slower or retried. The application may also pause those partitions."}}
      - {id: ask-kafka-itself, condition: "decbd722", if: "only an exporter shows the bot the lag", words: "910f10c2", general: {text: "That says which partitions lag, whether offsets move, and whether the members stay the same. It needs a Describe ACL on the group."}}
      - {id: stuck-consumers, optional: true, condition: "7f0455b4", if: "the group commits nothing", words: "c3e98c03", general: {text: "The thread that calls poll() shows where it blocks. A poison pill looks like this too."}}
      - {id: find-the-producer, optional: true, condition: "77953402", if: "writes rose, and reads didn't fall", words: "10be421a", general: {text: "Look for a deploy, a backfill, a retry loop or a changed log level. The newest records show who writes them. If the writes are intended, the group needs more capacity."}}
      - {id: stop-the-extra-writes, optional: true, condition: "350507ab", if: "the extra writes aren't intended"}
      - {id: find-the-slow-call, optional: true, condition: "570ea169", if: "reads fell, and writes didn't rise", words: "05dc2cf0", general: {text: "Look for what got slower at that time. If the consumers were deployed then, compare the versions. Otherwise a thread dump shows the call that they wait in."}}
      - {id: find-the-overload, optional: true, condition: "3c8a8472", if: "writes rose and reads fell", words: "1bbfc1a7", general: {text: "If so, slow the producers down. The new records may also cost more than the old ones. A thread dump shows where a consumer's time goes."}}
      - {id: slow-the-producers, optional: true, condition: "47f70ce7", if: "the database or service is overloaded, and writes rose"}
      - {id: fix-the-dependency, optional: true, condition: "a4ea499d", if: "the database or service is slow, or the consumers wait for it"}
      - {id: restart-the-stuck-consumers, optional: true, condition: "b29c2c1e", if: "the group commits nothing, and waits for no database or service"}
      - {id: add-consumers-on-trial, optional: true, condition: "ee97ba96", if: "reads fell, and you can't tell whether the database or service is slow", words: "24e24830", general: {title: "Ask its owner whether it has spare capacity, and add consumers only then", text: "More consumers help only if what they call keeps up. Scale back unless the group reads faster."}}
      - {id: add-consumers, condition: "55fcc210", if: "what the consumers call keeps up, and the group needs more capacity and has enough partitions for more consumers", words: "0d9f0dc5", general: {title: "Add consumers until the group reads 1.25 times as fast as producers write", text: "That works if the partitions get equal shares, and if what the consumers call keeps up."}}
      - {id: more-partitions, condition: "58c2cdda", if: "what the consumers call keeps up, and the group needs more consumers than it has partitions", words: "fb51a792", general: {title: "Run one consumer for each partition, and add partitions or speed up processing", text: "To speed up processing, first turn off auto-commit (`enable.auto.commit=false`) and commit only what was processed, or a crash skips records. A share consumer has no such setting, and must acknowledge each record explicitly. Then batch the calls that each record waits for, or hand them to threads. Adding partitions changes which partition a key goes to."}}
      - {id: one-slow-partition, condition: "7ac57743", if: "you don't know which partitions lag", words: "fb791b4b", general: {text: "If a few hold it all, the keys are uneven or one consumer is slow, and more consumers don't help."}}
      - {id: cheaper-records, condition: "243469ed", if: "each partition already has its own consumer, or one alone is too much for it", words: "2f139da5", general: {text: "More consumers won't help without more partitions. The usual cause is one remote call per record. First turn off auto-commit (`enable.auto.commit=false`) and commit only what was processed, or a crash skips records. A share consumer has no such setting, and must acknowledge each record explicitly. Then batch or parallelise those calls."}}
      - {id: find-what-got-slower, optional: true, condition: "ff055eaa", if: "reads fell, and the database or service isn't slow"}
  - class: leaking-client
    steps:
      - {id: nothing-to-do, condition: "becf8c87", if: "no new session was opened for more than 4 minutes"}
      - {id: stop-the-suspect, condition: "369d1b8e", if: "a client library that is known to leak sessions is connected", words: "dfc1279a", general: {title: "Find the service that uses that library, and upgrade it", text: "Sarama 1.26.0 and 1.26.1 open a session with every fetch, and 1.26.2 doesn't (IBM/sarama#1644). Tools built on them, such as Burrow 1.3.2 and 1.3.3, have flooded caches."}}
      - {id: update-the-client, condition: "df8a331c", if: "a log names the client", words: "e4769f21", general: {title: "Upgrade that client, or stop it"}}
      - {id: ask-the-likely, condition: "81d4d0a8", if: "no client library stands out"}
      - {id: find-the-client, condition: "81d4d0a8", if: "no client library stands out", words: "fd52b8a6", general: {text: "First [turn on the request log](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#turn-on-the-request-log). The command then counts the new sessions per connection, and shows each client id and address. A healthy client opens one or two. Upgrade or stop the client at the top of the list."}}
      - {id: let-it-expire, condition: "cbe5cfdf", if: "the client is fixed or stopped"}
  - class: limit-reached
    order: [resize-the-logged-group, resize-the-group]
    steps:
      - {id: resize-the-group, condition: "7aa42d70", if: "the group is full", words: "0c9b7efe", general: {title: "Run fewer consumers, or raise the brokers' `group.max.size`"}}
      - {id: resize-the-logged-group, condition: "c7d14eba", if: "the group is full"}
      - {id: raise-open-files, condition: "c77183e2", if: "a process has too many open files"}
      - {id: raise-fetch-size, condition: "ca07271b", if: "a record is too large to fetch"}
      - {id: fit-the-timeout, condition: "6db28c79", if: "the brokers refuse the client's timeout"}
      - {id: raise-read-timeout, condition: "9927047c", if: "Sarama logs a read timeout"}
      - {id: raise-flush-timeout, condition: "53dff412", if: "Connect times out while it flushes offsets"}
  - class: login-failed
    order: [find-the-failure]
    steps:
      - {id: check-the-certificate, condition: "78cd3f01", if: "the TLS handshake fails"}
      - {id: find-the-failure}
      - {id: fix-the-credentials, condition: "cbe5cfdf", if: "the client's credentials or security settings are wrong"}
  - class: misrouted-sessions
    steps:
      - {id: compare-the-addresses, words: "959c78a3", general: {text: "From a client's network, resolve every advertised name and connect to it. The answer must come from the broker that advertises that name. The command prints the advertised addresses."}}
      - {id: past-the-proxy, condition: "a92c7d96", if: "you have only a client's log to go by"}
      - {id: one-address-each, condition: "69368427", if: "one address leads to several brokers"}
  - class: no-coordinator
    steps:
      - {id: start-brokers, condition: "a04e9ffe", if: "`offsets.topic.replication.factor` exceeds the number of brokers", words: "8f43e0f3", general: {title: "Start more brokers, or lower that setting to their number", text: "Kafka can't create `__consumer_offsets` until that many brokers run. If you lower the setting, restart the broker."}}
      - {id: find-the-leader, condition: "635169f0", if: "there are enough brokers"}
  - class: offset-out-of-range
    order: [resume-at-log-start, start-at-the-beginning, let-it-reset-itself]
    steps:
      - {id: resume-at-log-start, condition: "ca43900e", if: "the committed offset is below the log's start, because retention deleted that record", words: "4dc71e7d", general: {text: "With `auto.offset.reset=none` a consumer fails at such an offset. The reset skips no record that still exists."}}
      - {id: start-at-the-beginning, condition: "b277b22e", if: "the topic was recreated: the offset is past its end, and every record is younger than that commit", words: "b09519c7", general: {title: "Stop the consumers, reset the affected offsets to earliest, then start them", text: "A reset needs an empty group. Affected is each partition whose committed offset is from the old topic."}}
      - {id: see-whether-it-reads, condition: "bd508c30", if: "the committed offset is past the log's end, and the log may have been truncated"}
      - {id: resume-where-it-stopped, condition: "bd508c30", if: "the committed offset is past the log's end, and the log may have been truncated", words: "29447327", general: {title: "If they have stopped, shut them down and reset their offsets to a minute before they stopped", text: "Older records are skipped, so if a consumer logged `OFFSET_OUT_OF_RANGE` earlier, use the time of that log line. Start the consumers again afterwards."}}
      - {id: let-it-reset-itself, condition: "b277b22e", if: "the topic was recreated: the offset is past its end, and every record is younger than that commit"}
  - class: offset-rewound
    steps:
      - {id: find-who-rewound, condition: "40971e8b", if: "always", words: "010a98d6", general: {text: "If so, stop the consumers now. If not, let them catch up. Then search their logs for what rewound the offsets. `Resetting offset` (Java) or `offset reset` (librdkafka) means that the client got `OFFSET_OUT_OF_RANGE` and applied `auto.offset.reset=earliest`. `Seeking to` (Java), or a commit of an old offset, means that the application went back itself. If you find neither, ask who ran `--reset-offsets`."}}
      - {id: review-replay, condition: "f8998589", if: "the group has passed its former offsets again", words: "7cb61d18", general: {text: "Stopping the consumers would prevent nothing now. Search their logs for `Resetting offset`, `offset reset` or `Seeking to`. If you find none of them, ask who ran `--reset-offsets`."}}
      - {id: stop-if-duplicates-hurt, condition: "40971e8b", if: "duplicates would do harm", words: "a31aa58c", general: {title: "Stop the consumers", text: "Stopping them undoes nothing: once restarted, they go on where they stopped."}}
  - class: open-transaction
    steps:
      - {id: see-whose-it-is, condition: "5d58d44b", if: "you don't know the transaction's producer or its timeout", words: "d3d27949", general: {title: "Check which producer began the transaction"}}
      - {id: find-the-producer, condition: "487b9ffd", if: "the transaction has been open far longer than usual, and its coordinator will still end it", words: "26aaff86", general: {title: "Restart the producer that has its `transactional.id`", text: "If it is a Flink job, restore it from its checkpoint, or its output is lost. A restored Flink job commits the open transaction. Other applications abort it, and must send its records again."}}
      - {id: wait-for-its-end, condition: "487b9ffd", if: "the transaction has been open far longer than usual, and its coordinator will still end it", words: "a61ce8c0", general: {title: "If you can't find the producer, wait for the transaction's timeout"}}
      - {id: see-whether-it-hangs, condition: "76865a49", if: "the transaction may hang", words: "dd2d5251", general: {text: "A hanging transaction is one that no coordinator will end."}}
      - {id: abort-it, condition: "3bac1865", if: "Kafka lists the transaction as hanging", words: "22947ade", general: {title: "Abort the transaction", text: "[Abort it](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#abort-a-transaction) by its start offset. Consumers then skip the transaction's records in this partition, and read on."}}
  - class: partitions-offline
    steps:
      - {id: find-the-last-copy, words: "53a31bf7", general: {text: "The command lists the partitions without a leader, and that broker under `Isr` or `LastKnownElr`. If its disk failed, bring the disk back with its data, then restart the broker. It may hold the only replica of some records, so don't wipe it. Without disk errors, check the active controller's log for a failed election."}}
  - class: poll-interval-static
    order: [confirm-in-the-log, look-for-another-reason, cap-the-batch, scale-the-batch, one-slow-record, more-time, time-a-batch, take-fewer-records, dump-the-next-owner, find-the-blocked-call, limit-the-call, shorten-the-back-off, move-work-off, see-whether-it-helped]
    steps:
      - {id: let-it-catch-up, condition: "e24f3e0d", if: "batches finish in time again", words: "f5bcc29e", general: {title: "Let the group catch up", text: "Watch that its lag shrinks."}}
      - {id: see-whether-it-helped, condition: "0249b112", if: "the group had a backlog, and somebody restarted it after the eviction", words: "d8be1e7f", general: {text: "If the restart changed nothing, a consumer will be evicted again."}}
      - {id: dump-the-next-owner, condition: "f9acb4fb", if: "no backlog explains the delay, so a call probably blocks", words: "8afc02ef", general: {title: "Take a thread dump of the consumer that has the records now", text: "Use `jstack PID` for Java, or `py-spy dump --pid PID` for Python. The thread that calls poll() shows what it waits for."}}
      - {id: confirm-in-the-log, optional: true, condition: "de392055", if: "it isn't certain that it was a poll timeout", words: "c015f396", general: {title: "Search the consumer's log for `poll timeout has expired` (Java) or `MAXPOLL` (librdkafka)", text: "Without that line, the consumer was lost in another way, such as a session timeout."}}
      - {id: look-for-another-reason, optional: true, condition: "120f03bd", if: "the consumer logged no poll timeout", words: "6f5ea826", general: {text: "After a gap, check its GC log and CPU throttling. After failed requests, check the network to the coordinator. After a restart, its last lines say why it ended."}}
      - {id: find-the-blocked-call, optional: true, condition: "1c20c844", if: "no backlog explains the delay, so a call probably blocks", words: "10159a6c", general: {title: "Search the evicted consumer's log for the call that blocked", text: "The usual reasons are a call without a timeout, a lock, a stalled database, or retries with a back-off. A timeout on every outside call ends it."}}
      - {id: cap-the-batch, condition: "0bead8d5", if: "the group had a backlog, and a full batch takes too long", words: "b7fec921", general: {title: "Lower `max.poll.records` until a batch fits into half of `max.poll.interval.ms`", text: "With the default limit of 5 min and one second a record, that is 150 records instead of Java's 500. librdkafka has no such setting, so take fewer messages before you poll again. That can't cure one slow record, and makes no record faster."}}
      - {id: one-slow-record, condition: "ce1797fd", if: "a single record takes over half of the limit", words: "b8f8ac58", general: {title: "Raise `max.poll.interval.ms` to twice the slowest record's time, and take one record per poll", text: "Smaller batches alone can't cure one slow record. No record gets faster, so add consumers if lag still grows. If pauses of over 2 minutes are then normal, give the group a `max_lag` in the bot's configuration."}}
      - {id: scale-the-batch, condition: "e8571f55", if: "the group had a backlog, and a full batch takes too long", words: "b172611d", general: {title: "Lower `max.poll.records` until a batch fits into half of `max.poll.interval.ms`", text: "With the default limit of 5 min and one second a record, that is 150 records instead of Java's 500. librdkafka has no such setting, so take fewer messages before you poll again. That can't cure one slow record, and makes no record faster."}}
      - {id: more-time, condition: "41a5c075", if: "the group had a backlog, and the client is librdkafka, which has no setting for a batch", words: "45726bc1", general: {title: "Raise `max.poll.interval.ms` to 1.5 times the slowest batch", text: "A consumer that hangs then keeps its partitions for that long. If pauses of over 2 minutes are then normal, give the group a `max_lag` in the bot's configuration."}}
      - {id: time-a-batch, optional: true, condition: "a4d3f9f0", if: "the batch may have been large, and you don't know how long a record takes", words: "d02ddd72", general: {title: "Time a batch from one poll to the next", text: "Java has that in `time-between-poll-max`. Divide it by the records in the batch. That tells how many fit into the limit. Also look in the consumer's log for a call that blocked."}}
      - {id: limit-the-call, optional: true, condition: "80175c3f", if: "a call blocked the consumer"}
      - {id: take-fewer-records, optional: true, condition: "fe7db571", if: "no call blocked the consumer, and you don't know how long a record takes"}
      - {id: shorten-the-back-off, condition: "8f2fc91b", if: "Spring retries a failing record with a back-off"}
      - {id: move-work-off, condition: "cbe5cfdf", if: "the evictions keep coming back", words: "5f5ff957", general: {text: "Set `enable.auto.commit=false`, and commit only what was processed, or a crash skips records. A framework that commits for you must wait too. Hand the batch to worker threads, and pause() its partitions. Keep calling poll() with a timeout above zero until the batch is done. Then commit the batch's offsets, and resume(). This matters more for a static member, because each batch that is too slow costs it an extra session timeout."}}
  - class: poll-interval
    order: [tell-them-apart, look-for-another-reason, cap-the-batch, scale-the-batch, one-slow-record, time-a-batch, take-fewer-records, more-time-by-polls, more-time, dump-the-next-owner, check-what-they-call, fix-the-dependency, find-the-blocked-call, limit-the-call, restart-the-last-consumer, one-slow-call, shorten-the-back-off, move-work-off, see-whether-it-helped]
    steps:
      - {id: let-it-catch-up, condition: "e24f3e0d", if: "batches finish in time again", words: "28abb6ac", general: {title: "Let the group catch up", text: "Watch that its lag shrinks."}}
      - {id: see-whether-it-helped, condition: "0249b112", if: "the group had a backlog, and somebody restarted it after the eviction", words: "d8be1e7f", general: {text: "If the restart changed nothing, a consumer will be evicted again."}}
      - {id: restart-the-last-consumer, condition: "c30601f5", if: "the group's only consumer hangs, and hasn't come back", words: "94d12423", general: {text: "It rejoins only when it polls again. If the dump shows that it waits for a database or service, get that fixed first."}}
      - {id: dump-the-next-owner, condition: "f9acb4fb", if: "no backlog explains the delay, so a call probably blocks", words: "8afc02ef", general: {title: "Take a thread dump of the consumer that has the records now", text: "Use `jstack PID` for Java, or `py-spy dump --pid PID` for Python. The thread that calls poll() shows what it waits for."}}
      - {id: check-what-they-call, optional: true, condition: "38660bf5", if: "no backlog explains the delay, so a call probably blocks", words: "c7e41b51", general: {text: "If it is unhealthy, call its owner. Otherwise restart the consumers. A restart helps only once that call is answered."}}
      - {id: fix-the-dependency, optional: true, condition: "d4e50ad6", if: "the database or service is slow or down"}
      - {id: tell-them-apart, optional: true, condition: "54d3a940", if: "it isn't certain that it was a poll timeout", words: "899f16a0", general: {title: "Search the consumer's log for `poll timeout has expired` (Java) or `MAXPOLL` (librdkafka)", text: "Without that line, the consumer was lost in another way, such as a session timeout."}}
      - {id: look-for-another-reason, optional: true, condition: "120f03bd", if: "the consumer logged no poll timeout", words: "6f5ea826", general: {text: "After a gap, check its GC log and CPU throttling. After failed requests, check the network to the coordinator. After a restart, its last lines say why it ended."}}
      - {id: find-the-blocked-call, optional: true, condition: "1c20c844", if: "no backlog explains the delay, so a call probably blocks", words: "10159a6c", general: {title: "Search the evicted consumer's log for the call that blocked", text: "The usual reasons are a call without a timeout, a lock, a stalled database, or retries with a back-off. A timeout on every outside call ends it."}}
      - {id: cap-the-batch, condition: "0bead8d5", if: "the group had a backlog, and a full batch takes too long", words: "c6fec0a8", general: {title: "Lower `max.poll.records` until a batch fits into half of `max.poll.interval.ms`", text: "With the default limit of 5 min and one second a record, that is 150 records instead of Java's 500. librdkafka has no such setting, so take fewer messages before you poll again. That can't cure one slow record, and makes no record faster."}}
      - {id: one-slow-record, condition: "ce1797fd", if: "a single record takes over half of the limit", words: "b8f8ac58", general: {title: "Raise `max.poll.interval.ms` to twice the slowest record's time, and take one record per poll", text: "Smaller batches alone can't cure one slow record. No record gets faster, so add consumers if lag still grows. If pauses of over 2 minutes are then normal, give the group a `max_lag` in the bot's configuration."}}
      - {id: one-slow-call, optional: true, condition: "a3fa039a", if: "a full batch usually finishes in time, and this one didn't", words: "ba230905", general: {title: "Search the consumer's log for a call that blocked", text: "Something in this batch took far longer than usual. A thread dump shows it while it happens, and a timeout on every outside call ends it."}}
      - {id: scale-the-batch, condition: "fa9b4df5", if: "the group had a backlog, and a full batch takes too long", words: "f2765176", general: {title: "Lower `max.poll.records` until a batch fits into half of `max.poll.interval.ms`", text: "With the default limit of 5 min and one second a record, that is 150 records instead of Java's 500. librdkafka has no such setting, so take fewer messages before you poll again. That can't cure one slow record, and makes no record faster."}}
      - {id: time-a-batch, optional: true, condition: "4c16eee9", if: "the batch may have been large, and you don't know how long a record takes", words: "7c3959a6", general: {title: "Time a batch from one poll to the next", text: "Java has that in `time-between-poll-max`. Divide it by the records in the batch. That tells how many fit into the limit. Also look in the consumer's log for a call that blocked."}}
      - {id: limit-the-call, optional: true, condition: "8acec4b1", if: "a call blocked the consumer, or it hangs although the database or service is healthy"}
      - {id: take-fewer-records, condition: "1bb8c940", if: "no call blocks, and you don't know how long a record takes", words: "55978b61", general: {title: "Lower `max.poll.records` to a few records", text: "Raise it again while a batch stays under half of `max.poll.interval.ms`."}}
      - {id: more-time-by-polls, condition: "ce1797fd", if: "batches can't be made smaller or faster", words: "5a44a4bd", general: {title: "Raise `max.poll.interval.ms` to 1.5 times the slowest batch", text: "A consumer that hangs then keeps its partitions for that long. If pauses of over 2 minutes are then normal, give the group a `max_lag` in the bot's configuration."}}
      - {id: more-time, condition: "ce1797fd", if: "batches can't be made smaller or faster", words: "12bf7aff", general: {title: "Raise `max.poll.interval.ms` to 1.5 times the slowest batch", text: "A consumer that hangs then keeps its partitions for that long. If pauses of over 2 minutes are then normal, give the group a `max_lag` in the bot's configuration."}}
      - {id: shorten-the-back-off, condition: "8f2fc91b", if: "Spring retries a failing record with a back-off"}
      - {id: move-work-off, condition: "cbe5cfdf", if: "the evictions keep coming back", words: "1f45a36a", general: {text: "Set `enable.auto.commit=false`, and commit only what was processed, or a crash skips records. A framework that commits for you must wait too. Hand the batch to worker threads, and pause() its partitions. Keep calling poll() with a timeout above zero until the batch is done, and also pause any partitions that a rebalance adds. Then commit the batch's offsets, and resume()."}}
  - class: process-gone
    order: [find-why-it-died, find-why-it-died-on-host]
    steps:
      - {id: killed-for-memory, condition: "0922d60d", if: "Kubernetes killed the consumer for lack of memory (`OOMKilled`)", words: "89a65b2b", general: {text: "See whether its use climbs until it is killed, or jumps. A climb points to a leak, a cache without bound, or too many records fetched at once. A jump points to one large batch."}}
      - {id: read-the-last-log, condition: "fce988de", if: "its pod shows that the process ended for another reason", words: "1581cb1d", general: {text: "Its last lines and the pod's events say why: an exception, a failed probe, an eviction or a lost node."}}
      - {id: find-why-it-died, condition: "a085a104", if: "always", words: "68915d71", general: {title: "Check whether the consumer's process is running", text: "If it isn't, find out how it ended: its exit code, an OOM kill, or a lost node. If it runs, it froze, or in kafkajs and aiokafka a handler blocks its heartbeats."}}
      - {id: find-why-it-died-on-host, condition: "c9da6a89", if: "always", words: "b45bf993", general: {title: "Check whether the consumer's process is running", text: "If it isn't, check its exit code and restart it."}}
      - {id: bring-members-back, condition: "67f47b99", if: "the group has fewer members than before", words: "715cfd4d", general: {title: "Start the missing consumers", text: "Until they run, any that are left have to do their work too."}}
      - {id: find-why-they-stay-away, condition: "67f47b99", if: "the group has fewer members than before"}
      - {id: close-on-sigterm, condition: "cbe5cfdf", if: "the process was stopped on purpose, as in a deploy or a scale-in", words: "f30a7994", general: {text: "Otherwise each restart leaves its partitions unread for a session timeout. Give it a longer grace period, or call close() in its shutdown hook. For Kafka Streams a missing LeaveGroup is normal, because it sends none when it closes."}}
  - class: process-replaced
    steps:
      - {id: ask-the-platform, words: "2b9baa53", general: {text: "Look for a deploy at that time, `OOMKilled`, exit code 137 (killed after the grace period), or a rising restart count."}}
      - {id: end-the-crashes, condition: "af031a28", if: "one process after another ends", words: "fe1b528e", general: {title: "Fix what ends it, or roll back the last deploy", text: "Look for an exception in the last log lines of the previous process. A log that simply stops suggests a kill, so check the memory limit and the liveness probe."}}
      - {id: close-in-time, condition: "cbe5cfdf", if: "the process was stopped on purpose, as in a deploy"}
      - {id: streams-and-static, condition: "e050b18c", if: "the application is Kafka Streams, without static members", words: "6fbf1415", general: {title: "Give each instance a fixed `group.instance.id`", text: "By design, Kafka Streams sends no LeaveGroup on close(). An instance with a fixed id keeps its tasks without a rebalance, if it restarts within its session timeout."}}
  - class: quiet
    steps:
      - {id: check-the-reader, condition: "ba02728f", if: "you asked about a topic, and the bot can't tell whether it is read", words: "c760fb58", general: {title: "Check the status of whatever should read the topic"}}
      - {id: ask-about-earlier, condition: "cbe5cfdf", if: "the trouble was earlier, and is over", words: "781ed33f", general: {title: "Ask about that time", text: "Add a period such as `since 3h` to your question."}}
  - class: rebalance-storm
    order: [read-the-reasons, read-the-reasons-first]
    steps:
      - {id: find-short-lived-members, condition: "883f8d12", if: "members leave within seconds of joining", words: "fb68bb00", general: {title: "Find what starts short-lived consumers with this `group.id`"}}
      - {id: stop-the-scaling, condition: "912b75f5", if: "the number of members keeps changing", words: "c23cdccc", general: {text: "Let it move several members at once, with a longer pause between two steps."}}
      - {id: look-at-the-topics, condition: "5a79d3d6", if: "the topics that the group subscribes to keep changing", words: "55238b91", general: {text: "A group that subscribes by pattern rebalances whenever a matching topic is created or deleted, and any group does when a topic gets more partitions. Narrow the pattern, or create the topics all at once. To see which topics come and go, compare a few runs of `kafka-topics.sh --list`."}}
      - {id: finish-the-rollout, condition: "1df2aea6", if: "the group's assignor keeps changing", words: "5a43cc23", general: {text: "While members with different assignors run side by side, each restart changes the choice. Bring all of them to one version."}}
      - {id: read-the-reasons, condition: "439041c7", if: "always", words: "d0826194", general: {text: "The coordinator writes such a line for each rebalance. Its reason names the member and what it asked for."}}
      - {id: read-the-reasons-first, condition: "9404bc7c", if: "always"}
      - {id: gentler-rebalances, condition: "416c0adf", if: "the rebalances can't be avoided, and should cost less", words: "2181f2df", general: {title: "Use a cooperative assignor, or static members", text: "A cooperative assignor moves only the partitions that have to move, as a KIP-848 group does anyway. In Java the switch takes two rolling restarts: first add `CooperativeStickyAssignor` to `partition.assignment.strategy`, then remove the old assignor. With librdkafka, stop all consumers, and start them with `cooperative-sticky`. With a fixed `group.instance.id`, a restart needs no rebalance."}}
  - class: rebalance-timeout
    steps:
      - {id: hear-of-it-sooner, condition: "30a93e69", if: "the heartbeat interval is nearly as long as the rebalance timeout, or longer", words: "9c49911b", general: {title: "Lower `heartbeat.interval.ms` to its default of 3 s", text: "A member learns of a rebalance only at its next heartbeat, however quick its handler is."}}
      - {id: dump-its-threads, condition: "79a251b3", if: "always", words: "35931993", general: {title: "Take a thread dump of the consumer that the group waited for", text: "In Java, `jstack PID` prints it. Usually `onPartitionsRevoked` blocks on a flush, a commit, a lock or another system. Or the thread that polls is still busy with a batch."}}
      - {id: dump-its-threads-on-host, condition: "04c24972", if: "always", words: "14a6359f", general: {title: "Take a thread dump of the consumer that the group waited for"}}
      - {id: shorten-the-batch, condition: "d191b012", if: "the consumer is still processing a batch", words: "72724438", general: {title: "Give a call that blocks a timeout; without one, take fewer records per poll"}}
      - {id: short-callback, condition: "cbe5cfdf", if: "the consumer is slow to give up its partitions", words: "881f5189", general: {text: "First turn off auto-commit (`enable.auto.commit=false`) and commit only what was processed, or unfinished records are skipped. The whole group waits for onPartitionsRevoked. In that callback, stop the workers with a time limit, commit what is done, and return. Do long flushes earlier, or split them into small batches."}}
      - {id: more-time-to-rejoin, condition: "f54a07ee", if: "the work in hand can't be cut short", words: "00bbdbf8", general: {title: "Raise the rebalance timeout to twice the time that the member needed", text: "Set it on every consumer, and keep Sarama's `Net.ReadTimeout` and aiokafka's `request_timeout_ms` above it. The evictions then end, but each rebalance may wait that long."}}
      - {id: cooperative, condition: "556aa1e2", if: "a classic group uses an eager assignor, and its client library has a cooperative one", words: "c8d91b06", general: {text: "The other members then keep reading their partitions during a rebalance. In Java the switch takes two rolling restarts: first add `CooperativeStickyAssignor` to `partition.assignment.strategy`, then remove the old assignor. With librdkafka, stop all consumers, and start them with `cooperative-sticky`. From Kafka 4.0 on, `group.protocol=consumer` has the same effect."}}
  - class: records-expiring
    steps:
      - {id: keep-them-longer, condition: "cbe5cfdf", if: "the topic reaches `retention.ms` first", words: "4dcfa3a8", general: {text: "That buys as much time again to catch up. The topic takes up to twice the disk space. If an operator such as Strimzi manages the topic, change it there."}}
      - {id: keep-more-of-them, condition: "cbe5cfdf", if: "the topic reaches `retention.bytes` first", words: "d54045c0", general: {text: "That buys time to catch up. Each replica of each partition takes up to twice the disk space. If an operator such as Strimzi manages the topic, change it there."}}
      - {id: check-the-retention, condition: "ab2f0b73", if: "the group has moved on past the deleted records by itself"}
      - {id: send-them-again, condition: "a40dcb16", if: "unread records are deleted already", words: "34ebd828", general: {title: "Ask the producers to send those records again", text: "Kafka can't restore them."}}
      - {id: put-it-back, condition: "2dd31672", if: "you have raised the retention"}
  - class: removed-by-admin
    order: [find-who]
    steps:
      - {id: bring-them-back, condition: "67f47b99", if: "the group has fewer members than before", words: "a351e0b9", general: {title: "Check why the removed consumers aren't back"}}
      - {id: find-who}
  - class: restart-burst
    steps:
      - {id: wait, condition: "caf0ead6", if: "the broker leads partitions again, and the burst may not be over", words: "cdd094e9", general: {text: "Each client opens a new session with its next fetch. Give it 4 minutes, because a cache that is too small shows itself in waves 120 s apart. If the errors go on, the restart wasn't their cause."}}
      - {id: expect-one-each, condition: "47a1e24a", if: "the broker leads partitions again, and the burst may not be over"}
      - {id: wait-for-leaders, condition: "4468f2d6", if: "the broker is up, but leads no partitions yet", words: "6af6b317", general: {text: "The burst comes when it gets its partitions back: within about 6 min if `auto.leader.rebalance.enable` is on. Expect at most one error for each consumer that uses fetch sessions. Java does, and librdkafka and Sarama don't. The command lists the partitions that it can't lead yet, because its replicas are still catching up."}}
      - {id: nothing-to-do, condition: "20a5fe2c", if: "the errors have ended", words: "9f3b3ae8", general: {text: "Each broker of a rolling restart gives one burst of its own."}}
  - class: rolling-deploy
    order: [nothing-to-do, nothing-to-do-static, wait-for-members, finish-the-deploy, see-them-return]
    steps:
      - {id: find-why-it-stalled, condition: "cbe5cfdf", if: "a consumer stalled before it left", words: "e12df518", general: {title: "Read that consumer's log from the time that it stalled"}}
      - {id: nothing-to-do, condition: "4218c32b", if: "all consumers are back", words: "bf85287e", general: {text: "They left cleanly, or restarted as static members."}}
      - {id: nothing-to-do-static, condition: "b73e619e", if: "all consumers are back", words: "883b80c3", general: {text: "They restarted as static members."}}
      - {id: see-them-return, condition: "47fb8cd8", if: "you don't know whether all consumers are back"}
      - {id: wait-for-members, condition: "c09f8bb0", if: "consumers are still missing", words: "5ffadd02", general: {title: "Check the rollout if they aren't back in 10 min", text: "The deploy is then stuck, or was meant to scale in."}}
      - {id: finish-the-deploy, condition: "c09f8bb0", if: "consumers are still missing", words: "415d9688", general: {text: "The rollout says why new replicas don't start. If the group was meant to shrink, there is nothing to do."}}
      - {id: cheaper-deploys, condition: "6ee90903", if: "you want the next deploy to cause no rebalance", words: "c7b33fac", general: {title: "Give each instance a fixed `group.instance.id`", text: "Such a static member keeps its partitions if it is back within its session timeout. Make `session.timeout.ms` twice as long as a restart takes, and at least 45 s, within the brokers' `group.max.session.timeout.ms`. An instance that doesn't come back leaves its partitions unread for that long. If `max.poll.interval.ms` is lower, raise it too, or librdkafka won't start. In a KIP-848 group, change the group's `consumer.session.timeout.ms` instead, because its clients refuse a timeout of their own."}}
  - class: session-timeout
    order: [find-the-process, start-the-process, dump-the-process, read-the-client-log, compare-with-the-session-timeout, read-before-the-line, explain-the-gap, check-the-way, unblock-the-heartbeats, unblock-an-unknown-client, find-the-pause, find-the-freeze, long-collections, cpu-throttling, look-at-the-network, end-the-pauses]
    steps:
      - {id: find-the-process, optional: true, condition: "a07d7793", if: "the consumer hasn't come back", words: "f0dc5394", general: {text: "If its process is gone, find what killed it, and start it. If it runs, take a thread dump."}}
      - {id: start-the-process, optional: true, condition: "59d22cb4", if: "the consumer's process has ended"}
      - {id: dump-the-process, optional: true, condition: "7157eff6", if: "the consumer's process is running, and hasn't come back"}
      - {id: commit-less-often, condition: "de1c94c5", if: "librdkafka logs that a heartbeat was \"possibly held back\" by a commit", words: "4f03a158", general: {title: "If the consumer commits after each message, commit once a second instead", text: "Its log says that a heartbeat waited behind a commit. They share one connection, and the coordinator answers them in order. Commit only what was processed; a crash then repeats up to a second of messages. If it commits rarely already, go on with the next step."}}
      - {id: unblock-the-heartbeats, condition: "c1483287", if: "a handler can block the heartbeats, as in kafkajs and aiokafka", words: "e10cc5d0", general: {title: "Keep the handler from blocking the heartbeats"}}
      - {id: read-the-client-log, optional: true, condition: "65c42958", if: "you don't know why its heartbeats stopped", words: "4d32548d", general: {title: "Read its log for the minute before the eviction", text: "If it has a gap, the process froze. If one call of a kafkajs or aiokafka handler ran all that time, that call blocked the heartbeats. If the application went on logging while requests failed, the network to the coordinator failed. If it started anew, it crashed. Sarama, kafka-go and franz-go log nothing until you give them a logger."}}
      - {id: read-before-the-line, optional: true, condition: "c5639160", if: "its log has the session timeout, which doesn't say why the heartbeats stopped", words: "2ac0d9d1", general: {title: "Read what it logged in the minute before that line", text: "A gap suggests a freeze or a blocked handler. Failed requests suggest the network."}}
      - {id: explain-the-gap, optional: true, condition: "0e488d45", if: "the consumer's log has a gap before the eviction"}
      - {id: check-the-way, optional: true, condition: "184c94db", if: "the consumer went on logging before the eviction"}
      - {id: long-collections, condition: "145a39e0", if: "garbage collection paused it for long enough to end its session", words: "7a549fb2", general: {title: "Read its GC log for that pause", text: "A full collection means that the heap is too small for what the consumer keeps, or that it leaks."}}
      - {id: cpu-throttling, condition: "3708adcf", if: "its container's CPU was throttled while the heartbeats were missing", words: "20073ef2", general: {text: "A limit that is used up stops the heartbeat thread as well. Compare it with what the container uses when it is busy."}}
      - {id: find-the-pause, condition: "e88e3c22", if: "the whole process paused", words: "6d8f887a", general: {title: "Check its GC log, its container's CPU throttling and its host for that minute", text: "A pause can be one heartbeat interval shorter than the session timeout and still end the session, because the timeout counts from the last heartbeat."}}
      - {id: find-the-freeze, condition: "cbf6c34a", if: "the whole process paused", words: "e91ac62f", general: {title: "Check its GC log, its container's CPU throttling and its host for that minute"}}
      - {id: look-at-the-network, condition: "90912139", if: "the consumer kept running, so it didn't pause", words: "b4892388", general: {text: "Its heartbeats didn't arrive. Look for lost packets, a firewall that drops idle connections, or a change of node."}}
      - {id: compare-with-the-session-timeout, condition: "23559d49", if: "you don't know why its heartbeats stopped", words: "39887259", general: {title: "In Java, compare its `time-between-poll-max` with the session timeout", text: "If it is about as long, the process paused. If it is much shorter, the network failed."}}
      - {id: longer-session, condition: "dd5c6d27", if: "you know how long the pauses last, and need time to find their cause", words: "e3461658", general: {title: "As a stopgap, raise `session.timeout.ms` to 1.5 times the longest pause", text: "Take at most 5 min, within the brokers' `group.max.session.timeout.ms`. If `max.poll.interval.ms` is lower, raise it too, or librdkafka won't start. Keep Sarama's `Net.ReadTimeout` and aiokafka's `request_timeout_ms` above the session, and kafkajs's `rebalanceTimeout` at least as long. Leave `heartbeat.interval.ms` as it is. In a KIP-848 group, change the group's `consumer.session.timeout.ms` instead, because its clients refuse a timeout of their own."}}
      - {id: default-session, condition: "639ce8be", if: "the session timeout is under 30 s, and the pause was brief", words: "24a9b2ca", general: {title: "Raise `session.timeout.ms` to Kafka's default of 45 s", text: "With a short timeout, one full garbage collection is enough for an eviction. Stay within the brokers' `group.max.session.timeout.ms`. If `max.poll.interval.ms` is lower, raise it too, or librdkafka won't start. Keep Sarama's `Net.ReadTimeout` and aiokafka's `request_timeout_ms` above the session. In a KIP-848 group, change the group's `consumer.session.timeout.ms` instead, because its clients refuse a timeout of their own."}}
      - {id: unblock-an-unknown-client, condition: "c4a749b5", if: "a handler can block the heartbeats, as in kafkajs and aiokafka", words: "16d34f0a", general: {title: "Keep the handler from blocking the heartbeats"}}
      - {id: end-the-pauses, condition: "f01a614d", if: "the process freezes again and again", words: "812f089e", general: {title: "End its pauses", text: "Long pauses in its GC log call for more heap, and throttling for a higher CPU limit. If there is neither, move it to another host."}}
      - {id: export-poll-metrics, condition: "25c851af", if: "a Java consumer's poll metrics aren't in Prometheus", words: "78b2bbe4", general: {text: "With `time-between-poll-max`, the bot tells a pause from a network failure by itself. The JMX exporter on the consumer, without rules, is enough."}}
  - class: sessions-disabled
    steps:
      - {id: ask-whether-meant, condition: "69368427", if: "always", words: "af265b54", general: {title: "Check whether the low `max.incremental.fetch.session.cache.slots` is intended", text: "Somebody may have lowered the setting to silence fetch session errors. The history of the broker's configuration should show why."}}
      - {id: set-the-default, condition: "c6c23935", if: "nobody meant to turn fetch sessions off", words: "03278a3b", general: {title: "Restore the default of 1,000 slots with the next planned restart, or more if the clients need them"}}
  - class: share-lock-short
    steps:
      - {id: read-the-lock, condition: "6ca3b1c6", if: "always", words: "e7e828b1", general: {text: "It must be longer than a batch takes."}}
      - {id: longer-lock, condition: "d5eed10e", if: "a lock of up to 60 s, the brokers' default limit, would outlast a batch", words: "7d87ca33", general: {title: "Raise `share.record.lock.duration.ms` to twice as long as a batch takes"}}
      - {id: smaller-batches, condition: "84af35b9", if: "a batch needs a longer lock than the brokers allow", words: "6420baf6", general: {title: "Lower `max.poll.records`, and set `share.acquire.mode=record_limit`", text: "Without the second setting, a consumer still gets whole producer batches. To go back, restore both."}}
      - {id: dead-letter-topic, condition: "c292c1a8", if: "the brokers run Kafka 4.4 or newer, and the group has no dead-letter topic", words: "43af79ee", general: {text: "After its last delivery attempt, the broker silently archives a record, and this group never gets it again. A dead-letter topic keeps such records."}}
  - class: sick-leader
    steps:
      - {id: look-at-the-leader, condition: "79a251b3", if: "always", words: "3d5ff34b", general: {title: "Take a thread dump of the group leader, or read its log for a gap after JoinGroup", text: "The usual causes are a custom assignor that blocks, metadata of very many partitions, or a poll thread stuck between JoinGroup and SyncGroup."}}
      - {id: look-at-the-leader-on-host, condition: "04c24972", if: "always", words: "371ad902", general: {title: "Take a thread dump of the group leader, or read its log for a gap after JoinGroup"}}
      - {id: restart-the-leader, condition: "298299e0", if: "the group leader has rejoined, and hangs again", words: "8257859b", general: {text: "Take the thread dump first. Another member leads then."}}
      - {id: outlast-the-stall, condition: "feac4eff", if: "the stall can't be shortened, and lasts longer than the session timeout", words: "1b6c55da", general: {title: "Raise `session.timeout.ms` to 1.5 times the stall, on every consumer", text: "That only hides the stall, because each rebalance still waits for it. Stay within the rebalance timeout, which is `max.poll.interval.ms` in Java and librdkafka, and within the brokers' `group.max.session.timeout.ms`. Keep the clients' request timeouts above the stall. A KIP-848 group has no such phase."}}
  - class: slow-batch
    order: [read-its-log, check-what-they-share, dump-threads, check-what-it-waits-for, give-the-call-a-timeout, smaller-batches, allow-long-batches]
    steps:
      - {id: see-whether-it-commits, condition: "93e67bad", if: "the consumers have committed nothing since they started"}
      - {id: check-what-they-share, condition: "011de1ee", if: "no consumer of the group commits", words: "43163350", general: {text: "Consumers that stop together usually wait for the same thing. They go on once it answers."}}
      - {id: check-what-sets-them-apart, condition: "b80c7afc", if: "only the partitions of one leader, host or client id have stopped", words: "370bf87f", general: {title: "Check the broker, host or client that only those partitions share", text: "For a broker, check that the consumers reach its advertised address. Otherwise compare network, version and settings."}}
      - {id: read-its-log, words: "d9bffcae", general: {title: "Read the log of the consumer that hangs", text: "If the log has an error, fix that. It names the failing record, at the committed offset or soon after. If it has none, the consumer is blocked in a call."}}
      - {id: dump-threads, condition: "cbe5cfdf", if: "its log shows no error", words: "8665f812", general: {title: "Take a thread dump of the consumer"}}
      - {id: check-what-it-waits-for, condition: "cbe5cfdf", if: "its log shows no error"}
      - {id: give-the-call-a-timeout, condition: "cbe5cfdf", if: "a call hangs"}
      - {id: smaller-batches, condition: "cbe5cfdf", if: "nothing hangs, and the batch is only slow", words: "c329d15f", general: {title: "Halve the batch size", text: "A Java consumer logs its `max.poll.records` as it starts, and the default is 500. Note the value, so that you can go back. librdkafka has no such setting, so take fewer messages before you poll again."}}
      - {id: allow-long-batches, condition: "cbe5cfdf", if: "batches that long are normal", words: "b6d83564", general: {title: "Give the group a `max_lag` in kafka-oncall's configuration"}}
  - class: stray-commits
    order: [find-the-outsider, own-group-id]
    steps:
      - {id: move-the-subscriber, condition: "79c246fa", if: "a reader that doesn't join, such as Flink, shares its group with a subscriber", words: "e85e9724", general: {text: "Copy its offsets to the new group first. The other reader can commit again once this group has no members."}}
      - {id: find-the-outsider, words: "74fdd771", general: {text: "Usually it picks its partitions with `assign()`, so it never joins the group whose id it uses. It may also be a second application with the same `group.id`, or a tool that resets or mirrors offsets."}}
      - {id: own-group-id}
      - {id: name-it-in-the-broker, condition: "cbe5cfdf", if: "you can't find the client", words: "75aa0f5a", general: {title: "Set the coordinator's request log to TRACE for a minute", text: "[The request log](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#turn-on-the-request-log) names the client id and address of each OffsetCommit. The error counter can't name them, because it counts for the whole broker."}}
  - class: streams-not-ready
    steps:
      - {id: create-the-topic, condition: "04b5c81b", if: "a topic that the application reads doesn't exist", words: "37738109", general: {title: "Create that topic"}}
      - {id: reset-the-internal-topics, condition: "bdd9edcc", if: "an internal topic of a streams group (KIP-1071) has the wrong number of partitions", words: "b62dbb19", general: {title: "Stop the application, delete its internal topics, and reset it to the start of its input", text: "Kafka creates the internal topics again when the application starts. The application rebuilds its state from its source topics, but only from the records that they still hold. It also writes its results a second time."}}
      - {id: confirm-invalid-partitions, condition: "844771ea", if: "an internal topic of a classic group has the wrong number of partitions", words: "efdc1377", general: {title: "Search the application's log for `invalid partitions`", text: "If that line names the topic, the internal topics no longer fit the application's input."}}
      - {id: reset-the-application, condition: "844771ea", if: "an internal topic of a classic group has the wrong number of partitions"}
      - {id: same-partitions, condition: "78268f7d", if: "topics that the application joins differ in their number of partitions", words: "38d6170b", general: {title: "In its code, call `repartition()` on one of them before the join", text: "Or copy one into a new topic with as many partitions as the other has."}}
      - {id: fewer-copies, condition: "7c694ace", if: "the application asks for more replicas than the cluster has brokers", words: "862c0c4b", general: {title: "Lower its `replication.factor` to the number of brokers", text: "Or start the missing brokers. Its topics keep the lower factor until somebody reassigns them."}}
      - {id: list-the-acls, condition: "342cea57", if: "an internal topic wasn't created, although there are enough brokers", words: "2279b9cf", general: {title: "List the ACLs that match that topic", text: "If the brokers have `allow.everyone.if.no.acl.found=true` (Amazon MSK's default), leave out the next step unless this lists an ACL on `*`, or on a prefix that covers all the application's topics."}}
      - {id: right-to-create, condition: "342cea57", if: "an internal topic wasn't created, although there are enough brokers", words: "aadae7c5", general: {title: "If ACLs deny it, let the application create its internal topics", text: "[Allow its principal the operation Create](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#let-a-streams-application-create-its-topics) on the topics that begin with its `application.id`. To go back, remove that ACL."}}
      - {id: look-again, condition: "b1b731d4", if: "nothing is wrong with its topics", words: "d2d5ab9e", general: {text: "If it still isn't ready, its log says why."}}
  - class: stuck-partition
    order: [read-the-log, read-the-log-there, restart-one-client, read-the-record, skip-the-record]
    steps:
      - {id: resume-at-log-start, condition: "ca43900e", if: "retention has deleted the record at the committed offset", words: "729e2d18", general: {text: "With `auto.offset.reset=none` a consumer fails at such an offset. The reset skips no record that still exists. Start the consumers again afterwards."}}
      - {id: see-whether-it-commits, condition: "93e67bad", if: "the consumers have committed nothing since they started"}
      - {id: check-what-sets-them-apart, condition: "b80c7afc", if: "only the partitions of one leader, host or client id have stopped", words: "370bf87f", general: {title: "Check the broker, host or client that only those partitions share", text: "For a broker, check that the consumers reach its advertised address. Otherwise compare network, version and settings."}}
      - {id: read-the-log-there, words: "f4018bd6", general: {title: "Search the consumer's log for errors from the time that the partition stopped", text: "Start at the first error."}}
      - {id: read-the-log, condition: "79a251b3", if: "always", words: "5bf85b6a", general: {title: "Search the consumer's log for errors from the time that the partition stopped", text: "Start at the first error, and call the application's owner. Java retries a record that it can't deserialize. With librdkafka, the application may log the error only once, and read on without committing."}}
      - {id: check-fetch-min-bytes, condition: "39a7134c", if: "the consumer gets no other records from that broker either", words: "9f840eb2", general: {text: "If both are large, the broker delays its response until enough data has arrived, and nothing is wrong."}}
      - {id: read-the-record, condition: "5a1ae774", if: "a record may fail, and Kafka still has it", words: "3b525278", general: {title: "Read the record at the committed offset, and keep a copy"}}
      - {id: restart-one-client, condition: "cbe5cfdf", if: "the consumer's log shows no error", words: "5c7098dc", general: {title: "Restart that consumer", text: "The application has probably called pause() and never resume(). The consumer restarts from the committed offset, so whatever it read without committing is processed twice."}}
      - {id: skip-the-record, condition: "cb88eb4a", if: "the log shows that this very record fails, and the consumer gets other records from the same broker", words: "9ef8f327", general: {title: "As a last resort, skip the record", text: "The group never gets that one record. Stop all consumers first, because a reset needs an empty group. Then [reset its offset past the record](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#skip-a-record), and start them again. If the log names an earlier offset than the committed one, don't reset: a restart alone skips that record."}}
  - class: throttled-client
    steps:
      - {id: see-the-quotas, condition: "ad325577", if: "no user's quota fits the client", words: "1a7b10b8", general: {text: "If the command lists no entry for this client id, the default quota applies."}}
      - {id: see-the-user-quotas, condition: "473d5cf3", if: "a user's quota may apply to the client", words: "f12d1a1a", general: {text: "Add `--entity-type clients` for the quotas of a user with a client id."}}
      - {id: raise-it-where-it-is-set, condition: "adfcd195", if: "the quota is a user's or a default, and nobody meant to slow this client down", words: "f67aaa69", general: {title: "Raise `consumer_byte_rate` where it is set, once you know that it applies"}}
      - {id: raise-the-quota, condition: "04361830", if: "the quota is set for this client id, and nobody meant to slow this client down", words: "acc7f8d8", general: {title: "Double its `consumer_byte_rate`"}}
  - class: topic-missing
    order: [check-the-name]
    steps:
      - {id: check-the-dead-letter-topic, condition: "8db0d44a", if: "a log shows a failed write to a share group's dead-letter topic"}
      - {id: check-the-deleted-topic, condition: "4f5483cb", if: "a topic that the group read has gone", words: "455e715b", general: {title: "Check whether it exists, and who deleted it"}}
      - {id: check-the-name, words: "627a0e96", general: {text: "If the topic exists, check that an ACL allows the client to Describe it. Check `bootstrap.servers` too, since it may point to another cluster."}}
  - class: topic-silent
    order: [check-the-producers]
    steps:
      - {id: allow-the-records, condition: "452a242d", if: "brokers reject the writes with `MESSAGE_TOO_LARGE`", words: "319ad097", general: {text: "The command shows the present limit. Note it, so that you can go back. Producers don't retry these records, so they must be sent again."}}
      - {id: check-the-timestamps, condition: "e9a5935d", if: "brokers reject the writes with `INVALID_TIMESTAMP`"}
      - {id: check-the-producers}
  - class: unclean-election
    steps:
      - {id: save-the-log, condition: "cbe5cfdf", if: "the former leader is still down", words: "bc4191ed", general: {title: "Back up those partitions' directories on that broker, then start it", text: "Each partition has a directory of its name under the broker's `log.dirs`. `kafka-dump-log.sh` can read the backup."}}
      - {id: ask-who-moved-leaders, condition: "3b12425c", if: "no topic allows unclean elections, and no ISR was seen to be replaced", words: "1b308c1e", general: {title: "Check whether partitions were reassigned at the time of the election"}}
      - {id: find-the-lost-offsets, condition: "2b2730a9", if: "a topic allows unclean elections, or an ISR was seen to be replaced"}
      - {id: forbid-it, condition: "cbe5cfdf", if: "a topic allows unclean elections, and must not lose records", words: "0e2e91e5", general: {title: "Set `unclean.leader.election.enable=false` for that topic", text: "A partition that has no in-sync replica then stays offline until one returns. To go back, set `true`."}}
  - class: undecided
    steps:
      - {id: check-the-name, condition: "5b94bee3", if: "what you asked about doesn't exist"}
      - {id: connect-prometheus, condition: "bcf39511", if: "only broker metrics could tell more, and no Prometheus is set up", words: "a628d13c", general: {title: "Give the bot a Prometheus URL", text: "Use `--prometheus URL`, or the cluster's `prometheus` in its configuration."}}
      - {id: watch-it, condition: "a3219d7a", if: "only watching for a while could tell more", words: "b98d6a01", general: {text: "The bot sees members join and leave only while it watches."}}
      - {id: add-the-logs, condition: "72fedec4", if: "you ask about a past moment, and Kafka has kept too little of it"}
      - {id: wait-for-more, condition: "6baaeea8", if: "it is too early to tell"}
      - {id: allow-reading, condition: "4b1c7fb5", if: "the bot couldn't read a source, and the card names the fix", words: "7b1dcec5", general: {title: "Give the bot access to that source", text: "`kafka-oncall check` prints the ACLs and settings that it lacks."}}
      - {id: find-out-why-not, condition: "66b110e2", if: "the bot couldn't read a source, and the card names no fix", words: "4506879a", general: {title: "Run `kafka-oncall check` to see why"}}
      - {id: check-my-route, condition: "28341365", if: "only the bot can't reach a broker", words: "6ec992f9", general: {title: "Check the bot's route to that broker", text: "Look at DNS, firewalls and network policies on the bot's side. If consumers use another listener, check `advertised.listeners` for the bot's."}}
      - {id: check-what-sets-them-apart, condition: "b80c7afc", if: "only the partitions of one leader, host or client id have stopped", words: "370bf87f", general: {title: "Check the broker, host or client that only those partitions share", text: "For a broker, check that the consumers reach its advertised address. Otherwise compare network, version and settings."}}
      - {id: find-their-reader, condition: "14549477", if: "only some partitions suffer", words: "f8c2f43e", general: {title: "Find the task or consumer that reads those partitions, and read its log", text: "Look for a record that keeps failing. If no task has those partitions, check how the application assigns them."}}
      - {id: follow-the-sign, condition: "3c65b175", if: "trouble is measured, and no cause explains it", words: "0a68cdfb", general: {title: "Check what the card names", text: "The brokers show the symptom, but the evidence fits none of the causes that the bot knows."}}
      - {id: get-what-decides, condition: "cb3b2f8e", if: "something odd was seen, and several causes are left", words: "d4c537ba", general: {title: "Check what the card names", text: "The possible causes need different fixes, and that check tells them apart."}}
      - {id: make-it-visible, condition: "6dd55d1c", if: "the bot read the cluster, and that didn't decide it", words: "a5090d17", general: {title: "Run `kafka-oncall check`, and fix what the bot couldn't read"}}
  - class: under-replicated
    steps:
      - {id: wait-for-the-move, condition: "dfbb29a8", if: "a reassignment is moving the replicas"}
      - {id: look-at-the-slow-broker, condition: "86db974e", if: "one broker lags, without a reassignment", words: "908ceead", general: {text: "An earlier reassignment may have left this throttle behind. If the command doesn't list it, search the broker's `server.log` for `ReplicaFetcher`, and check its disk and network."}}
      - {id: list-the-copies, condition: "070fdcd5", if: "several brokers lag, without a reassignment", words: "dca4f4e7", general: {title: "Start with the broker that is missing from `Isr` most often", text: "Read its `server.log`."}}
  - class: unexplained-alert
    steps:
      - {id: check-the-data-source, condition: "4bf11276", if: "Grafana couldn't evaluate the alert's rule", words: "55c02cc7", general: {text: "Check the rule's data source, and whether the exporter is still scraped."}}
      - {id: ask-connect, condition: "a3565c31", if: "the alert is about Kafka Connect, whose status wasn't read", words: "cb8e6f1d", general: {text: "A FAILED task has its error in `trace`. The bot asks by itself where its configuration names a worker that answers."}}
      - {id: open-the-runbook, condition: "74b7acf6", if: "the alert has a runbook", words: "758847ac", general: {text: "The card links it if `link_hosts` allows its host."}}
      - {id: check-the-outlier, condition: "b3f5327c", if: "a broker, topic or group stands out from its peers", words: "ed03bded", general: {title: "Check what changed for it"}}
      - {id: open-the-graph, condition: "b8e97090", if: "the alert has no runbook", words: "5938d3b5", general: {text: "See when its value began to change, and what was changed then."}}
      - {id: open-the-rule, condition: "b63acff0", if: "the alert has neither a graph nor a runbook", words: "93cc27ff", general: {text: "The rule says what the alert measures, and when it fires."}}
  - class: unowned-partition
    order: [wait-for-a-consumer, restart-one-by-one, find-the-service, own-group-id, save-its-offsets, delete-its-offsets]
    steps:
      - {id: find-the-early-member, condition: "815b2265", if: "MirrorMaker synced these offsets until the group got members"}
      - {id: wait-for-a-consumer, condition: "91aff4ca", if: "a consumer may still take the partition by itself", words: "0f1630d0", general: {title: "Wait a few minutes, then check the service that reads the topic"}}
      - {id: find-the-service, condition: "759a0589", if: "no consumer of the group subscribes to the topic"}
      - {id: restart-one-by-one, condition: "01d063ce", if: "all consumers seem to subscribe to the topic"}
      - {id: own-group-id, condition: "e55b35ab", if: "two services share the group id", words: "5c0ccd5d", general: {title: "Give one of them its own"}}
      - {id: save-its-offsets, condition: "ec61a0c6", if: "no consumer subscribes to the topic, and nobody wants its records any more", words: "adfefa36", general: {title: "Save the group's offsets on that topic"}}
      - {id: delete-its-offsets, condition: "ec61a0c6", if: "no consumer subscribes to the topic, and nobody wants its records any more", words: "630b656d", general: {title: "Delete the group's offsets on that topic"}}
  - class: writes-rejected
    steps:
      - {id: find-the-large-records, condition: "3656fcfc", if: "the error is `MESSAGE_TOO_LARGE`"}
      - {id: check-the-isr, condition: "381c5e42", if: "the error is `NOT_ENOUGH_REPLICAS` or `NOT_ENOUGH_REPLICAS_AFTER_APPEND`"}
      - {id: find-the-fenced-producer, condition: "3c34d3ea", if: "the error is `INVALID_PRODUCER_EPOCH`"}
