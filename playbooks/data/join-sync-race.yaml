class: join-sync-race
meaning: A member sent JoinGroup but never SyncGroup, so the coordinator evicted it after its session or rebalance timeout.
impact: >-
  Nobody read the member's partitions until it was evicted. The group looked Stable meanwhile, because it becomes Stable as
  soon as the leader has sent the assignment.
symptoms:
  names: [eviction trigger, join/sync race]
  errors: [UNKNOWN_MEMBER_ID]
  logs: ["SyncGroup failed", "on heartbeat expiration", "on pending sync request expiration"]
  alerts: [KafkaGroupMemberLost, KafkaGroupUnknownMember]
runbook:
  prevent:
    - Make the consumer the last thing that the application starts, and poll without a break from then on.
    - Give a starting instance enough CPU. A tight limit slows it down most while it joins.
    - From Kafka 4.0 on, `group.protocol=consumer` (KIP-848) has no SyncGroup, and so no such race.
  spring:
    - Set `spring.kafka.listener.auto-startup=false`, and start the listener containers once the warm-up is done.
    - The new protocol is `spring.kafka.consumer.properties.group.protocol=consumer`.
conditions:
  session_ended_it: >-
    not (has(protocol) and protocol == "consumer")
    and (not has(pending_seconds) or pending_seconds < rebalance_timeout_seconds)
steps:
  - id: look-at-the-newcomer
    title: Read the log of `{who}`{on_host} from {joined_at}
    safety: look
    if: always
    when: not has(host)
    asks: &delayed
      name: own_work
      question: Did startup work or an assignor delay it?
      yes: slow work held the consumer up while it joined
      no: no work of its own held the consumer up
    text: &newcomer >-
      Look for startup work or an assignor that delayed its SyncGroup. `{member}` joined at {joined_at} and was evicted
      {pending_seconds} later, without having asked for its assignment. If it led the group, its assignor may be slow.
      Otherwise look for slow startup work, or a long gap between two polls.
    avoid: &notsession
      remedy: raise session.timeout.ms
      text: Don't just raise `session.timeout.ms`.
      why: The stall would stay.
      happened: true
    general:
      title: Read the evicted consumer's log from the time that it joined
      text: >-
        Look for what delayed its SyncGroup: slow startup work, a long gap between two polls, or the assignor of a group
        leader. The coordinator logs `on heartbeat expiration` one session timeout after the member joined. It logs
        `on pending sync request expiration` instead only if the heartbeats went on, or the rebalance timeout is shorter.
    verify: &joined
      read: The group's members and commits.
      shows: The member joins, stays and commits.
      wait: 10m
  - id: look-at-the-newcomer-on-host
    title: Read the log of `{who}`{on_host} from {joined_at}
    safety: look
    if: always
    when: has(host)
    asks: *delayed
    text: *newcomer
    avoid: *notsession
    general:
      title: Read the evicted consumer's log from the time that it joined
      text: Look for what delayed its SyncGroup.
    verify: *joined
  - id: warm-up-first
    title: Finish slow startup work before calling subscribe()
    safety: change-client
    if: slow work held the consumer up while it joined
    unless: own_work == "no"
    text: >-
      Open connections and fill caches first. Then call subscribe(), and right after it poll() with a timeout above zero.
      If the member led the group, keep calls to other systems out of its assignor.
    libraries:
      - for: [sarama]
        title: Finish slow startup work before calling Consume()
        text: >-
          Open connections and fill caches first, then call Consume(), in a loop. The member joins and asks for its
          assignment in one go there, before Setup() runs: look for what held the process between the two.
        avoid: &longer
          remedy: raise max.poll.interval.ms
          text: Don't raise the rebalance timeout ({rebalance_setting}).
          why: It leaves the partitions unread for longer.
      - for: [franz-go, kafka-go, aiokafka, kafkajs]
        title: Finish slow startup work before the client joins
        text: >-
          Open connections and fill caches before the consumer is made or run. It joins in the background and asks for
          its assignment by itself: look for what held the process between the two, such as a custom assignor or a
          blocked event loop.
        avoid: *longer
    avoid:
      text: Don't expect a longer timeout in Java's poll() to be enough.
      why: >-
        Even poll(Duration.ZERO) joins the group if it is called in a tight loop. The harm comes from a long time without
        any poll().
    verify: *joined
  - id: look-for-a-pause
    title: Check GC logs, CPU throttling and the network{on_host} for that time
    tells: If it started anew, its last lines say why.
    safety: look
    if: no work of its own held the consumer up
    when: own_work == "no"
    text: >-
      A pause, a crash or a lost connection between JoinGroup and SyncGroup looks the same to the coordinator. A tight CPU
      limit slows a process down most while it starts.
    general:
      title: Check its GC log, its CPU throttling and its network for that time
    verify: *joined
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
    verify: *joined
