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
  sign: >-
    It is evicted right after it joined, often at startup. The consumer logs `SyncGroup failed`, or the broker
    `on pending sync request expiration`.
  fix: >-
    Finish slow startup work before the consumer joins, and then poll without a break.
  example:
    session_now_ms: 45000
    session_needed_ms: 90000
    session_needed_by: Take 1.5 times the silence. This example is for a silence of one minute.
  prevent:
    - Make the consumer the last thing that the application starts, and poll without a break from then on.
    - Give a starting instance enough CPU. A tight limit slows it down most while it joins.
    - From Kafka 4.0 on, `group.protocol=consumer` (KIP-848) has no SyncGroup, and so no such race.
  spring:
    - Set `spring.kafka.listener.auto-startup=false`, and start the listener containers once the warm-up is done.
    - The new protocol is `spring.kafka.consumer.properties.group.protocol=consumer`.

verify: {read: The group's members and commits., shows: "The member joins, stays and commits.", wait: 10m}

conditions:
  fate_decides: process_fate == "unknown" and has(session_needed_ms)
  process_ended: process_fate == "ended" or restarted == "yes"
  startup_explains_it: join_delay == "startup" and own_work != "no" and evictions_go_on == "no"
  process_lived: process_fate == "lived" or restarted == "no"

decide_by: join_delay
branches:
  - id: startup
    if: the consumer had just started
    then: interrupted
    steps:
      - id: look-at-the-newcomer
        was: [look-at-the-newcomer-on-host]
        when: not has(joined_at)
        if: you don't know whether it had just started
        title: Read what `{who}`{on_host} logged after its JoinGroup
        text: Look for slow startup work, a long gap between two polls, or the assignor of a group leader.
        safety: look
        asks:
          name: own_work
          question: Did startup work or an assignor delay it?
          yes: slow work held the consumer up while it joined
          no: no work of its own held the consumer up
          if_no: interrupted
      - id: warm-up-first
        title: Finish slow startup work before subscribe()
        tells: Then poll without a break.
        text: >-
          A longer timeout in poll() isn't enough: the harm comes from a long time without any poll(). Keep calls to other
          systems out of a custom assignor too.
        diff: |-
          + warmUp();
            consumer.subscribe(topics);
          - consumer.poll(Duration.ZERO);
          - warmUp();
          + while (running) handle(consumer.poll(Duration.ofSeconds(1)));
        libraries:
          - for: [librdkafka, kafka-python]
            text: Open connections and fill caches first. Keep calls to other systems out of a custom assignor too.
            diff: |-
              + warm_up()
                consumer.subscribe(topics)
              - warm_up()
          - for: [sarama]
            title: Finish slow startup work before calling Consume()
            text: &joins-by-itself >-
              Open connections and fill caches first. The client asks for its assignment by itself, so look for what held the
              whole process, such as a custom assignor or a blocked event loop.
            diff: none
          - for: [franz-go, kafka-go, aiokafka, kafkajs]
            title: Finish slow startup work before the client joins
            text: *joins-by-itself
            diff: none
        safety: change-client

  - id: interrupted
    if: it had been running, or has no startup work
    steps:
      - id: ask-about-a-restart
        uses: ask-about-a-restart
        when: fate_decides
      - id: end-the-crashes
        uses: end-the-crashes
        when: process_ended
        if: its process has ended
      - id: look-for-a-pause
        unless: startup_explains_it
        if: always
        title: Check GC logs, CPU throttling and the network{on_host} during the rebalance
        tells: If the consumer crashed, the end of its log says why.
        text: A pause, a crash and a lost connection between JoinGroup and SyncGroup look the same to the coordinator.
        safety: look
      - id: outlast-the-stall
        uses: longer-session
        when: process_lived
        if: always
        general: {title: "If its process lived through the stall, lengthen the session as a stopgap"}
        text: >-
          A member sends no heartbeats between JoinGroup and SyncGroup. Set it on every consumer, within the rebalance timeout
          and the brokers' `group.max.session.timeout.ms`. Each rebalance still waits for the stall. If the leader stalls for
          over 30 s, raise the other members' request timeouts too.
        libraries:
          - for: [kafkajs] # its followers wait for a SyncGroup only for the request timeout
            diff: |-
              - session.timeout.ms={session_now_ms}
              + session.timeout.ms={session_needed_ms}
              + requestTimeout: {session_needed_ms}  // in new Kafka()
