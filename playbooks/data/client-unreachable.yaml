class: client-unreachable
meaning: The consumer kept running, but its heartbeats didn't reach the coordinator for the whole session timeout.
impact: >-
  Nobody read its partitions until the session had timed out and the group had rebalanced. Records since its last commit are
  processed twice.
symptoms:
  errors: [UNKNOWN_MEMBER_ID]
  logs: ["session timed out without receiving a heartbeat response", SESSTMOUT]
  alerts: [KafkaGroupMemberLost, KafkaConsumerHeartbeatStale]
runbook:
  order: [look-at-the-network, look-at-the-network-of-host, read-the-client-log, commit-less-often, ride-out-short-gaps]
steps:
  - id: commit-less-often
    title: If `{who}`{on_host} commits after each message, commit once a second instead
    tells: A slow link or coordinator holds heartbeats back too.
    safety: change-client
    if: librdkafka logs that a heartbeat was "possibly held back" by a commit
    when: has(behind_commits)
    text: &commit-queue >-
      Its log says that a heartbeat waited behind a commit. They share one connection, and the coordinator answers them in
      order. Commit only what was processed; a crash then repeats up to a second of messages. If it commits rarely
      already, go on with the next step.
    general:
      title: If the consumer commits after each message, commit once a second instead
      text: *commit-queue
    verify:
      read: The group's membership.
      shows: No member is evicted.
      wait: 15m
  - id: look-at-the-network
    title: Check the network between `{who}`{on_host} and the brokers around {dropped_at}
    tells: Look for packet loss, firewall or NAT drops.
    safety: look
    if: always
    when: not has(host)
    text: >-
      The member was `{member}`. The client's address or node may also have changed. Check whether other clients on that
      network were evicted in the same minute.
    avoid: &notgc
      remedy: add-cpu, add-memory
      text: Don't tune GC or CPU limits.
      why: The process kept running.
      happened: true
    general:
      title: Check the network between the consumer and the brokers at the time of the eviction
      text: >-
        Look for packet loss, and for drops by a firewall or NAT. The client's address or node may also have changed.
        Check whether other clients on that network were evicted in the same minute.
    verify: &gone
      read: The group's membership.
      shows: No member is evicted.
      wait: 30m
  - id: look-at-the-network-of-host
    title: Check the network between {host} and the brokers around {dropped_at}
    tells: Look for packet loss, firewall or NAT drops.
    safety: look
    if: always
    when: has(host)
    text: >-
      The client's address or node may also have changed. Check whether other clients on {host} were evicted in the same
      minute.
    avoid: *notgc
    general:
      title: Check the network between the consumer and the brokers at the time of the eviction
      text: Look for packet loss, and for drops by a firewall or NAT.
    verify: *gone
  - id: read-the-client-log
    title: Search the client's log for `{session_timeout_line}`{session_log_needs} before {dropped_at}
    safety: look
    unless: has(session_timeout_logged)
    text: >-
      If the client logged heartbeat timeouts **during** the outage, the network had failed. A paused process logs them only
      when it resumes.
    libraries:
      - for: [franz-go, sarama, kafka-go, aiokafka, kafkajs]
        title: &search-after Search the client's log for `{session_timeout_line}`{session_log_needs} after {dropped_at}
        text: &after-the-answer >-
          It is logged when the coordinator answers again. If timeouts and disconnects precede it, the network failed. A
          paused process logs nothing until it resumes.
    kip848:
      title: *search-after
      text: *after-the-answer
    avoid:
      text: Don't trust the text of CommitFailedException.
      why: It blames slow processing for every eviction, whatever the cause.
    general:
      title: Search the client's log for `session timed out` (Java) or `SESSTMOUT` (librdkafka)
      text: >-
        If the client logged that, or failed requests, during the outage, the network had failed. A paused process logs
        nothing until it resumes. Sarama, kafka-go and franz-go log nothing until you give them a logger.
    verify:
      read: The log of this client.
      shows: Heartbeats that got no answer.
      wait: 10m
  - id: ride-out-short-gaps
    remedy: raise session.timeout.ms
    title: If the outages recur, set `session.timeout.ms={session_ms}` (now {session_timeout_seconds})
    safety: change-client
    if: the outages recur, and last less than 5 minutes
    when: session_ms > outage_ms
    compute:
      - name: outage_ms
        expr: max(session_timeout_seconds, longest_silence_seconds) * 1000
        unit: ms
      - name: longest
        expr: 'min(300, has(session_max_seconds) ? session_max_seconds : 300.0)'
        unit: s
      - name: session_ms
        expr: min(longest * 1000, max(45000, ceil(outage_ms * 1.5 / 5000) * 5000))
        unit: ms
        show: "longest outage {outage_ms} × 1.5, rounded up, at least the default of 45 s, at most {longest} → `{session_ms}` ms"
    text: >-
      The new timeout outlasts outages of {outage_ms}, but nothing is read during them. Leave `heartbeat.interval.ms`
      unchanged.
    command: session.timeout.ms={session_ms}
    kip848:
      safety: change-broker
      text: >-
        In a KIP-848 group the session timeout is a setting of the group (from Kafka 4.0 on), at most
        `group.consumer.max.session.timeout.ms` of the brokers; without it `group.consumer.session.timeout.ms` of the
        brokers holds. Clients refuse a session timeout of their own. It holds from the next heartbeat on; nobody restarts.
      command: >-
        kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type groups --entity-name {group}
        --add-config consumer.session.timeout.ms={session_ms}
    avoid:
      text: Don't treat that as the fix.
      why: A dead consumer then holds its partitions unread for {session_ms}.
    general:
      title: Raise `session.timeout.ms` to 1.5 times the longest outage
      text: >-
        Take at least Kafka's default of 45 s, and at most 5 min, within the brokers' `group.max.session.timeout.ms`. If
        `max.poll.interval.ms` is lower, raise it too, or librdkafka won't start. Keep Sarama's `Net.ReadTimeout` and
        aiokafka's `request_timeout_ms` above the session. Leave `heartbeat.interval.ms` unchanged.
        In a KIP-848 group, change the group's `consumer.session.timeout.ms` instead, because its clients refuse a timeout
        of their own.
    verify: *gone
