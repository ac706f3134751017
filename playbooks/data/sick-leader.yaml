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
runbook:
  example:
    session_now_ms: 45000
    session_needed_ms: 90000
    session_needed_by: Take 1.5 times the silence. This example is for a silence of one minute.
conditions:
  fate_decides: process_fate == "unknown" and has(session_needed_ms)
  process_lived: process_fate == "lived" or restarted == "no"
steps:
  - id: look-at-the-leader
    was: [look-at-the-leader-on-host]
    title: Read the log of `{who}`{on_host} for a gap or a restart after JoinGroup
    tells: A gap points to a long batch or a blocked assignor.
    safety: look
    asks:
      name: restarted
      question: Has it restarted or exited since?
      yes: the consumer's process has restarted or exited
      no: the consumer's process lived through its eviction
      when: fate_decides
    text: >-
      The usual causes are a custom assignor, metadata of very many partitions, or a poll thread stuck between JoinGroup and
      SyncGroup. With cooperative rebalancing or Kafka Streams, the leader may only be working through a long batch, and
      then fewer records per poll help. If it still hangs, take {stack_dump}.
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
  - id: outlast-the-stall
    uses: longer-session
    when: process_lived
    if: the stall ends by itself, but outlasts the session
    text: >-
      A member sends no heartbeats between JoinGroup and SyncGroup. Set it on every consumer, within the rebalance timeout
      and the brokers' `group.max.session.timeout.ms`. Each rebalance still waits for the stall. If the leader stalls for
      over 30 s, raise the other members' request timeouts too.
    libraries:
      # The followers of these clients wait for their SyncGroup only for the request timeout, and then begin another rebalance.
      - for: [java]
        diff: |-
          - session.timeout.ms={session_now_ms}
          + session.timeout.ms={session_needed_ms}
          + request.timeout.ms={session_needed_ms}  # keep a longer one; the default is 30000
      - for: [kafkajs]
        diff: |-
          - session.timeout.ms={session_now_ms}
          + session.timeout.ms={session_needed_ms}
          + requestTimeout: {session_needed_ms}  // in new Kafka()
  - id: end-the-crashes
    uses: end-the-crashes
    when: restarted == "yes"
    if: the leader's process has restarted or exited
  - id: restart-the-leader
    remedy: restart-consumer
    title: Restart only the group leader
    safety: restart
    if: the group leader has rejoined, and hangs again
    when: has(return_seconds)
    unless: restarted == "yes"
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
