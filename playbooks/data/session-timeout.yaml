class: session-timeout
meaning: >-
  The coordinator got no heartbeat from this member for session.timeout.ms, and evicted it. The process was still alive, but
  it had paused or its network had failed.
impact: >-
  Nobody reads the member's partitions until the session has timed out and the group has rebalanced. Records since its last
  commit are processed twice.
symptoms:
  names: [eviction trigger]
  errors: [UNKNOWN_MEMBER_ID, CommitFailedException]
  logs: ["session timed out without receiving a heartbeat response", SESSTMOUT, "has failed, removing it from the group"]
  alerts: [KafkaGroupMemberLost, KafkaGroupUnknownMember, KafkaConsumerHeartbeatStale]
runbook:
  first: >-
    Check that the consumer's process still runs. Then find out why its heartbeats stopped: either the whole process
    paused, or the network failed. Slow processing alone doesn't stop heartbeats in most clients.
  order:
    - find-the-process
    - read-the-client-log
    - compare-with-the-session-timeout
    - find-the-pause
    - long-collections
    - cpu-throttling
    - look-at-the-network
    - end-the-pauses
  prevent:
    - Keep the longest garbage collection far below the session timeout, and alert on it before it gets near.
    - Give consumers the CPU that they need, without a tight limit. Throttling stops the heartbeat thread too.
    - >-
      Keep the session timeout at its default of 45 s or more, and the heartbeat interval at a third of that or less. Keep
      `max.poll.interval.ms` at least as long as the session timeout.
  spring:
    - >-
      `session.timeout.ms` is `spring.kafka.consumer.properties.session.timeout.ms`, and `heartbeat.interval.ms` is
      `spring.kafka.consumer.heartbeat-interval`. Set neither in a KIP-848 group, whose clients refuse them.
conditions:
  # The session runs from the last heartbeat, which may have gone out an interval before the pause.
  stood_still: stall_seconds >= pause_needed(session_timeout_seconds, heartbeat_interval_seconds)
  kept_polling: has(metrics_cover_drop) and stall_seconds < pause_needed(session_timeout_seconds, heartbeat_interval_seconds)
  nobody_saw_it_poll: >-
    not has(stall_seconds)
    or not has(metrics_cover_drop) and stall_seconds < pause_needed(session_timeout_seconds, heartbeat_interval_seconds)
  timeout_unknown: has(metrics_cover_drop) and not has(session_timeout_seconds)
  # Only a member that came back was alive: for a dead one a longer session delays the failover.
  session_is_short: >-
    session_timeout_seconds > 0
    and max(session_timeout_seconds, longest_silence_seconds) < min(30, has(session_max_seconds) ? session_max_seconds : 30)
    and (not has(stall_seconds) or stall_seconds < pause_needed(session_timeout_seconds, heartbeat_interval_seconds))
  pause_is_known: >-
    has(stall_seconds) and stall_seconds >= pause_needed(session_timeout_seconds, heartbeat_interval_seconds)
    or longest_silence_seconds >= 30
  java_without_poll_metrics: not has(stall_seconds) and (not has(library) or library == "java")
steps:
  - id: find-the-process
    title: Check whether `{who}`{on_host} is running
    tells: Start it if it is down; otherwise take {stack_dump}.
    safety: look
    if: the consumer hasn't come back
    when: has(away_seconds)
    text: Member `{member}` on {host} was evicted {away_seconds} ago. If its process is gone, find what killed it.
    avoid: &notpoll
      remedy: lower max.poll.records
      text: Don't shrink its batches.
      why: Heartbeats stopped, which slow processing doesn't cause.
      happened: true
    general:
      text: If its process is gone, find what killed it, and start it. If it runs, take a thread dump.
    verify:
      read: The members of the group.
      shows: It is back, or its replacement is.
      condition: holds("process-gone")
      wait: 5m
  - id: read-the-client-log
    title: Search the consumer's log{on_host} for `{session_timeout_line}`{session_log_needs} around {dropped_at}
    tells: A logging pause before it suggests a freeze; otherwise, network trouble or a crash.
    safety: look
    if: you don't know whether it paused or lost the network
    when: nobody_saw_it_poll
    text: >-
      Logged **during** the outage, the network to the coordinator failed. Logged only **at its end**, the process had
      paused.
    libraries:
      - for: [librdkafka]
        text: >-
          It says "after N ms". With N close to the session timeout, the process ran and got no answer. With N well above
          it, the process had paused.
    kip848:
      text: >-
        It is logged when the coordinator answers again. If the application went on logging until then, the network to the
        coordinator failed. If it logged nothing, the process had paused.
    avoid: *notpoll
    general:
      title: Search its log for `session timed out` (Java) or `SESSTMOUT` (librdkafka)
      text: >-
        If the application went on logging during the outage, the network to the coordinator failed. If it logged nothing
        until the end, the process had paused.
    verify:
      read: The log of this client.
      shows: You know which of the two it was.
      wait: 10m
  - id: long-collections
    title: Read the consumer's GC log for the pause of {gc_seconds}
    safety: look
    if: garbage collection paused it for long enough to end its session
    when: gc_seconds >= pause_needed(session_timeout_seconds, heartbeat_interval_seconds)
    text: >-
      The JVM of client `{client_id}` spent {gc_seconds} in garbage collection while its heartbeats were missing. Its GC
      log shows which collection it was: a full one means that the heap is too small for what the consumer keeps, or that
      it leaks.
    avoid:
      remedy: raise session.timeout.ms
      text: Don't just raise `session.timeout.ms`.
      why: The pauses would stay, and failover would take longer.
    general:
      title: Read its GC log for that pause
      text: A full collection means that the heap is too small for what the consumer keeps, or that it leaks.
    verify:
      read: Garbage collection of this client, and the group's membership.
      shows: No pause that long, and no member evicted.
      wait: 30m
  - id: cpu-throttling
    remedy: add-cpu
    title: Raise or lift the CPU limit of its container
    safety: change-client
    if: its container's CPU was throttled while the heartbeats were missing
    when: throttled_percent > 25
    text: >-
      While its heartbeats were missing its container was throttled in {throttled_percent} of the CPU periods. A limit
      that is used up stops the heartbeat thread as well. Compare it with what the container uses when it is busy.
    avoid: *notpoll
    general:
      text: >-
        A limit that is used up stops the heartbeat thread as well. Compare it with what the container uses when it is
        busy.
    verify:
      read: Throttled CPU periods of the pod, and the group's membership.
      shows: Hardly any throttling, and no member evicted.
      wait: 30m
  - id: find-the-pause
    title: Check GC logs and CPU throttling{on_host} for the pause of {stall_seconds}
    safety: look
    if: the whole process paused
    when: stood_still
    compute:
      - name: least
        expr: pause_needed(session_timeout_seconds, heartbeat_interval_seconds)
        unit: s
        show: "{session_timeout_seconds} session timeout − {heartbeat_interval_seconds} heartbeat interval ({heartbeat_interval_by}) = {least}"
    text: >-
      Its own metrics show {stall_seconds} between two polls. Check the same minute for a long garbage collection, CPU
      throttling of its container, or a frozen host. Only a pause of {least} or more can have caused this eviction, because
      the session timeout counts from the last heartbeat before the pause.
    avoid:
      remedy: raise session.timeout.ms
      text: Don't just raise `session.timeout.ms`.
      why: The pauses would stay, and failover would take longer.
    general:
      title: Check its GC log, its container's CPU throttling and its host for that minute
      text: >-
        A pause can be one heartbeat interval shorter than the session timeout and still end the session, because the
        timeout counts from the last heartbeat.
    verify:
      read: time-between-poll-max of this client, and the group's membership.
      shows: No long pause between polls, and no member evicted.
      wait: 30m
  - id: look-at-the-network
    title: Check the network between this client and its coordinator
    safety: look
    if: the consumer kept polling, so it didn't pause
    when: kept_polling
    text: >-
      The process of `{member}` kept polling (at most {stall_seconds} between two polls), so it didn't pause: its
      heartbeats didn't arrive. Look for lost packets, a firewall that drops idle connections, a node change.
    avoid:
      remedy: add-cpu, add-memory
      text: Don't tune GC or CPU limits.
      why: The process kept polling.
      happened: true
    general:
      text: Its heartbeats didn't arrive. Look for lost packets, a firewall that drops idle connections, or a change of node.
    verify:
      read: The group's membership.
      shows: No member is evicted.
      wait: 30m
  - id: compare-with-the-session-timeout
    title: Compare {stall_seconds} with the group's session timeout
    safety: look
    if: you don't know whether it paused or lost the network
    when: timeout_unknown
    text: >-
      The longest time between two polls of this client was {stall_seconds}. As long as the session timeout
      (`session.timeout.ms`): the process paused. Much shorter: its network failed.
    kip848:
      text: >-
        The longest time between two polls of this client was {stall_seconds}. As long as the session timeout: the process
        paused. Much shorter: its network failed. The timeout is `consumer.session.timeout.ms` of the group, else
        `group.consumer.session.timeout.ms` of the broker.
      command: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --describe --all --entity-type groups --entity-name {group}
      avoid:
        text: Don't set `session.timeout.ms` in the client.
        why: A client of the new protocol refuses it.
    general:
      title: Compare its `time-between-poll-max` with the session timeout
      text: If it is about as long, the process paused. If it is much shorter, the network failed.
    verify:
      read: The group's settings.
      shows: You know which of the two it was.
      wait: 10m
  - id: longer-session
    remedy: raise session.timeout.ms
    title: As a stopgap, set `session.timeout.ms={session_ms}` (now {session_timeout_seconds})
    safety: change-client
    if: you know how long the pauses last, and need time to find their cause
    when: session_ms > pause_ms
    compute:
      - name: pause_ms
        when: pause_is_known
        expr: 'max(session_timeout_seconds, has(stall_seconds) && stood_still ? stall_seconds : longest_silence_seconds) * 1000'
        unit: ms
      - name: longest # after a pause beyond their poll limit these libraries leave anyway
        expr: >-
          min(300, has(session_max_seconds) ? session_max_seconds : 300.0,
          has(library) && library in ["java", "kafka-python"] && has(rebalance_timeout_seconds) ? rebalance_timeout_seconds : 300.0)
        unit: s
      - name: session_ms
        expr: min(longest * 1000, ceil(pause_ms * 1.5 / 5000) * 5000)
        unit: ms
        show: "longest pause {pause_ms} × 1.5, rounded up, at most {longest} → `{session_ms}` ms"
    text: >-
      The consumer then stays in its group through pauses of {pause_ms}, while you look for their cause. Leave
      `heartbeat.interval.ms` as it is, because more heartbeats per timeout are safer.
    command: session.timeout.ms={session_ms}
    kip848:
      safety: change-broker
      title: As a stopgap, set `consumer.session.timeout.ms={session_ms}` for the group (now {session_timeout_seconds})
      text: >-
        In a KIP-848 group the session timeout is a setting of the group (from Kafka 4.0 on), at most
        `group.consumer.max.session.timeout.ms` of the brokers; without it `group.consumer.session.timeout.ms` of the
        brokers holds. Clients refuse a session timeout of their own. It holds from the next heartbeat on; nobody restarts.
      command: &set-session >-
        kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type groups --entity-name {group}
        --add-config consumer.session.timeout.ms={session_ms}
    avoid:
      text: Don't keep the longer timeout.
      why: A dead process then holds its partitions unread for {session_ms}.
    general:
      title: As a stopgap, raise `session.timeout.ms` to 1.5 times the longest pause
      text: >-
        Take at most 5 min, within the brokers' `group.max.session.timeout.ms`. If `max.poll.interval.ms` is lower, raise
        it too, or librdkafka won't start. Leave `heartbeat.interval.ms` as it is. In a KIP-848 group, change the group's
        `consumer.session.timeout.ms` instead, because its clients refuse a timeout of their own.
    verify:
      read: The group's membership.
      shows: No member is evicted.
      wait: 30m
  - id: default-session
    remedy: raise session.timeout.ms
    title: Set `session.timeout.ms={session_ms}` (now {session_timeout_seconds})
    safety: change-client
    if: the session timeout is under 30 s, and the pause was brief
    when: session_is_short
    compute:
      - name: least
        expr: pause_needed(session_timeout_seconds, heartbeat_interval_seconds)
        unit: s
        show: >-
          a pause of {session_timeout_seconds} − {heartbeat_interval_seconds} heartbeat interval ({heartbeat_interval_by}) =
          {least} is enough to lose a member
      - name: session_ms
        expr: 'has(session_max_seconds) ? min(45.0, session_max_seconds) * 1000 : 45000.0'
        unit: ms
        show: "Kafka's default, 45 s, or the most that is accepted → `{session_ms}` ms"
    text: >-
      This member had a session of {session_timeout_seconds}. A pause of {least} can end that: a full garbage
      collection, or a throttled container. A dead process then holds its partitions unread for {session_ms}.
    command: session.timeout.ms={session_ms}
    kip848:
      safety: change-broker
      title: Set `consumer.session.timeout.ms={session_ms}` for the group (now {session_timeout_seconds})
      text: >-
        This member had a session of {session_timeout_seconds}. A pause of {least} can end that: a full garbage
        collection, or a throttled container. In a KIP-848 group it is a setting of the group (from Kafka 4.0 on), not of
        its clients, which refuse it. Keep `consumer.heartbeat.interval.ms` at a third of it or below.
      command: *set-session
    avoid:
      remedy: raise heartbeat.interval.ms
      text: Don't raise `heartbeat.interval.ms` together with it.
      why: More heartbeats per session survive more lost ones.
    general:
      title: Raise `session.timeout.ms` to Kafka's default of 45 s
      text: >-
        With a short timeout, one full garbage collection is enough for an eviction. Stay within the brokers'
        `group.max.session.timeout.ms`. If `max.poll.interval.ms` is lower, raise it too, or librdkafka won't start. In a
        KIP-848 group, change the group's `consumer.session.timeout.ms` instead, because its clients refuse a timeout of
        their own.
    verify:
      read: The group's membership.
      shows: No member is evicted.
      wait: 30m
  - id: end-the-pauses
    remedy: add-memory, add-cpu
    title: End the pauses of `{who}`{on_host}
    tells: Give it more heap or CPU, or move it to another host.
    safety: change-client
    if: the consumer is evicted again and again
    when: has(loop_seconds)
    text: >-
      It is evicted about every {loop_seconds}. Long pauses in its GC log call for more heap, throttling for a higher CPU
      limit. If there is neither, suspect its host or its network.
    general:
      title: End its pauses
      text: >-
        Long pauses in its GC log call for more heap, and throttling for a higher CPU limit. If there is neither, move it
        to another host.
    verify:
      read: The group's membership.
      shows: No member is evicted.
      wait: 30m
  - id: export-poll-metrics
    title: Export the client's poll metrics
    safety: change-client
    if: a Java consumer's poll metrics aren't in Prometheus
    when: java_without_poll_metrics
    text: >-
      With `time-between-poll-max` of this client in Prometheus I tell a process that paused from a network failure by
      myself. For a Java client the JMX exporter on the consumer, without rules, is enough.
    general:
      text: >-
        With `time-between-poll-max`, the bot tells a pause from a network failure by itself. The JMX exporter on the
        consumer, without rules, is enough.
    verify:
      read: Client metrics of the group.
      shows: They are there for this client.
      condition: can_tell("client-unreachable")
      wait: 10m
