class: sick-leader
meaning: >-
  The group leader, a consumer, didn't send the assignment (SyncGroup). The other members waited, timed out and rejoined.
impact: >-
  The whole group stopped consuming for up to a session timeout plus a rebalance timeout. The other members log errors, but are
  healthy.
symptoms:
  errors: [REBALANCE_IN_PROGRESS, DisconnectException]
  logs: ["rebalance failed due to", "removed dynamic members who haven't joined"]
  alerts: [KafkaGroupNotStable]
conditions:
  session_ended_it: not (has(protocol) and protocol == "consumer")
steps:
  - id: look-at-the-leader
    remedy: dump-threads
    title: Take {stack_dump} of `{who}`{on_host}
    tells: Look for a blocked assignor.
    safety: look
    if: always
    when: not has(host)
    text: &leader >-
      This consumer was the group leader. The usual causes are a custom assignor, metadata of very many partitions, or a
      poll thread stuck between JoinGroup and SyncGroup.
    avoid: &notfollowers
      remedy: restart-group
      text: Don't restart the other consumers.
      why: They only waited for the leader. That is why they log "rebalance failed due to DisconnectException".
    general:
      title: Take a thread dump of the group leader, or read its log for a gap after JoinGroup
      text: >-
        The usual causes are a custom assignor that blocks, metadata of very many partitions, or a poll thread stuck
        between JoinGroup and SyncGroup.
    verify: &assigned
      read: The group's state and its membership.
      shows: The group leaves CompletingRebalance within seconds.
      wait: 10m
  - id: look-at-the-leader-on-host
    title: Read the log of `{who}`{on_host} for a gap after JoinGroup
    tells: A gap points to a blocked assignor.
    safety: look
    if: always
    when: has(host)
    text: *leader
    avoid: *notfollowers
    general:
      title: Take a thread dump of the group leader, or read its log for a gap after JoinGroup
    verify: *assigned
  - id: restart-the-leader
    remedy: restart-consumer
    title: Restart only the group leader
    safety: restart
    if: the group leader has rejoined, and hangs again
    when: has(return_seconds)
    text: >-
      It is back after {return_seconds}. If it hangs again at the next rebalance, restart this process alone, after the
      thread dump. Another member leads then.
    avoid: *notfollowers
    general:
      text: Take the thread dump first. Another member leads then.
    verify: *assigned
  - id: cheaper-assignment
    title: Make the assignment quick to compute
    safety: change-client
    text: >-
      Keep calls to other systems out of a custom assignor. From Kafka 4.0 on,
      `group.protocol=consumer` (KIP-848) lets the broker compute assignments, so the group has no leader.
    libraries:
      - for: [franz-go, sarama, kafka-go, aiokafka, kafkajs]
        text: >-
          Keep calls to other systems out of a custom assignor: while it runs, nobody in the group gets an assignment.
        avoid:
          remedy: lower max.poll.interval.ms
          text: Don't lower the rebalance timeout ({rebalance_setting}) to cut the wait short.
          why: Members that finish their work first would then be evicted for it.
    avoid:
      remedy: lower max.poll.interval.ms
      text: Don't lower the rebalance timeout ({rebalance_setting}) to cut the wait short.
      why: In Java and librdkafka it also limits the time between polls, so a slow batch would then get its consumer evicted.
    verify: *assigned
  - id: outlast-the-stall
    remedy: raise session.timeout.ms
    title: If the stall can't be shortened, set `session.timeout.ms={session_ms}` (now {session_timeout_seconds})
    safety: change-client
    if: the stall can't be shortened, and lasts longer than the session timeout
    when: session_ms > stall_ms
    compute:
      - name: stall_ms
        when: session_ended_it
        expr: max(session_timeout_seconds, longest_silence_seconds) * 1000
        unit: ms
      - name: longest # the rebalance timeout also limits the wait for a SyncGroup
        expr: 'min(300, rebalance_timeout_seconds, has(session_max_seconds) ? session_max_seconds : 300.0)'
        unit: s
      - name: session_ms
        expr: min(longest * 1000, max(45000, ceil(stall_ms * 1.5 / 5000) * 5000))
        unit: ms
        show: "longest stall {stall_ms} × 1.5, rounded up, at least the default of 45 s, at most {longest} → `{session_ms}` ms"
    text: >-
      A member sends no heartbeats between JoinGroup and SyncGroup. Set it on every consumer, because any can lead. That
      only hides the stall: each rebalance still waits for it. If the leader stalls for over 30 s, raise the other members'
      request timeouts too.
    command: session.timeout.ms={session_ms}
    general:
      title: Raise `session.timeout.ms` to 1.5 times the stall, on every consumer
      text: >-
        That only hides the stall, because each rebalance still waits for it. Stay within the rebalance timeout, which is
        `max.poll.interval.ms` in Java and librdkafka, and within the brokers' `group.max.session.timeout.ms`. Keep the
        clients' request timeouts above the stall. A KIP-848 group has no such phase.
    verify: *assigned
