class: rebalance-timeout
meaning: >-
  A member kept sending heartbeats, but didn't rejoin a rebalance within the rebalance timeout. (In a KIP-848 group, it
  didn't give up its partitions in time.) The group went on without that member.
impact: With an eager assignor the whole group stops consuming for up to the rebalance timeout.
symptoms:
  errors: [UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, ILLEGAL_GENERATION]
  logs: ["removed dynamic members who haven't joined", "failed to transition from epoch"]
  alerts: [KafkaGroupNotStable, KafkaGroupMemberLost]
runbook:
  sign: The group was rebalancing, while the consumer was still in a handler or revoke callback.
  fix: >-
    Shorten that work. If it ends by itself and needs the time, raise the rebalance timeout (`{rebalance_setting}`).
  example:
    rebalance_now_ms: 60000
    rebalance_needed_ms: 180000
    rebalance_needed_by: Take twice the time that it needed, here 90 s.
    rebalance_session_ms: 180000
    session_now_ms: 30000
    heartbeat_needed_ms: 3000
    assignor: range
    cooperative_assignor: a cooperative assignor
    cooperative_switch: >-
      In Java, add `org.apache.kafka.clients.consumer.CooperativeStickyAssignor` in one rolling restart, and remove the old
      one in a second. In librdkafka, make rebalance callbacks call incremental_assign(), stop all consumers, and start
      them with `cooperative-sticky`.

verify: {read: The group's state and its membership., shows: Rebalances end within seconds and nobody is evicted., wait: 15m}

conditions:
  fate_decides: process_fate == "unknown" and has(rebalance_needed_ms)
  process_lived: process_fate == "lived" or restarted == "no"
  # More time would stop the whole group for even longer, at each rebalance.
  keeps_waiting_for_minutes: has(loop_seconds) and has(rebalance_timeout_seconds) and rebalance_timeout_seconds >= 300
  # The others rejoin in the background, or have one cure for both answers.
  rejoins_in_poll: not has(library) or library in ["java", "librdkafka", "kafka-python"]

steps:
  - id: read-the-heartbeat-interval
    when: has(heartbeat_needed_ms)
    if: its rebalance timeout is shorter than its session
    title: Look up the consumer's `heartbeat.interval.ms`
    text: Kafka doesn't show it, and a member learns of a rebalance only at its next heartbeat.
    safety: look
    asks:
      name: slow_heartbeat
      question: Is it above {heartbeat_needed_ms}?
      yes: the consumer's heartbeat interval is long
      no: the consumer's heartbeat interval is short
      if_yes: late-heartbeat

branches:
  - id: slow-work
    if: the member finishes its work late, and rejoins by itself
    then: blocked
    steps:
      - id: ask-about-a-restart
        uses: ask-about-a-restart
        when: fate_decides
        unless: keeps_waiting_for_minutes
        title: Check the uptime of `{who}`{on_host}, which was late
        text: More time helps work that ends by itself. It only prolongs a hang.
      - id: more-time-to-rejoin
        when: process_lived
        unless: keeps_waiting_for_minutes
        if: its process lived, and rebalances don't keep waiting for 5 minutes or more
        title: Raise the rebalance timeout on every consumer
        tells: "{rebalance_needed_by} A hung consumer can then stall the group for the new timeout."
        text: >-
          Libraries other than Java and librdkafka mostly have a setting of their own for it. Keep Sarama's `Net.ReadTimeout`
          and aiokafka's `request_timeout_ms` above it, and give kafka-go as long a session.
        diff: |-
          - max.poll.interval.ms={rebalance_now_ms}
          + max.poll.interval.ms={rebalance_needed_ms}  # or {rebalance_other_names}
        libraries:
          - for: [java, librdkafka, kafka-python]
            text: &others-wait The evictions then end, but with an eager assignor nobody reads while a rebalance waits.
          - for: [franz-go, sarama, aiokafka, kafkajs]
            text: *others-wait
            diff: |-
              - rebalance.timeout.ms={rebalance_now_ms}
              + rebalance.timeout.ms={rebalance_needed_ms}
          - for: [kafka-go]
            text: kafka-go sends no heartbeats while it finishes a generation, so its session must last as long.
            diff: |-
              - rebalance.timeout.ms={rebalance_now_ms}
              - session.timeout.ms={session_now_ms}
              + rebalance.timeout.ms={rebalance_needed_ms}
              + session.timeout.ms={rebalance_session_ms}
        safety: change-client
        remedy: raise max.poll.interval.ms

  - id: blocked
    if: it hangs, or rebalances must be quick
    steps:
      - id: dump-its-threads
        was: [dump-its-threads-on-host]
        title: Take {stack_dump} of `{who}`{on_host} during a rebalance
        text: Usually onPartitionsRevoked blocks on a flush, a commit or a lock. Or the thread that polls is still busy with a batch.
        asks:
          name: busy_with_batch
          question: Is it still processing a batch?
          yes: the consumer is still processing a batch
          no: the consumer isn't processing a batch
          when: rejoins_in_poll
        libraries:
          - for: [sarama]
            text: >-
              Usually ConsumeClaim() goes on after the session's context has ended, or Cleanup() blocks.
              `/debug/pprof/goroutine?debug=2` shows it.
          - for: [kafka-go]
            text: >-
              `/debug/pprof/goroutine?debug=2` shows whether a generation's function, its last commit, or a fetch that waits
              for `ReaderConfig.MaxWait` held it.
          - for: [franz-go]
            text: >-
              Usually a rebalance callback blocks, or `kgo.BlockRebalanceOnPoll` waits for AllowRebalance().
              `/debug/pprof/goroutine?debug=2` shows it.
          - for: [aiokafka]
            tells: Look for a blocked rebalance listener.
            text: aiokafka rejoins in the background, unless onPartitionsRevoked waits for a flush, a commit or a lock.
          - for: [kafkajs]
            title: Check what blocks the handler of `{who}`{on_host}
            text: Usually eachMessage or eachBatch doesn't return. A log line at its beginning and its end shows that.
        safety: look
        remedy: dump-threads
        avoid: &not-the-session
          remedy: raise session.timeout.ms
          text: Don't raise `session.timeout.ms`.
          why: What expired is the rebalance timeout ({rebalance_setting}).
          happened: true
      - id: shorten-the-batch
        when: busy_with_batch == "yes"
        if: it is still processing a batch
        title: "Shorten its batches: {poll_timeout_fix}"
        tells: A call that blocks needs a timeout too.
        text: A batch should take at most half of the rebalance timeout. Smaller batches can't cure one slow record.
        safety: change-client
        remedy: lower max.poll.records
        avoid: *not-the-session
      - id: shorten-the-flush
        when: poll_loop == "framework"
        unless: busy_with_batch == "yes"
        if: Streams or Connect is slow to give up its partitions
        title: Give the call that blocks in the dump a timeout
        tells: Let it fail, because ignoring the error skips records.
        text: A task flushes before it gives up its partitions, so check the store or destination that it writes to.
        safety: change-client
      - id: short-callback
        when: poll_loop == "own"
        unless: busy_with_batch == "yes"
        if: always
        title: Keep the revoke callback short
        tells: First set `{auto_commit_off}` and commit only what was processed, or records are skipped.
        text: >-
          In onPartitionsRevoked, give the work in hand a time limit, commit what is done, and return. Do long flushes earlier,
          or split them.
        libraries:
          - for: [franz-go]
            text: >-
              In `kgo.OnPartitionsRevoked`, stop the workers with a time limit, commit what is done, and return. With
              `kgo.BlockRebalanceOnPoll`, call AllowRebalance() after each batch, and bound it with PollRecords(ctx, n).
          - for: [sarama]
            title: Let ConsumeClaim() end when the session does
            tells: Call MarkMessage() only after a message is processed, because Sarama commits what is marked.
            text: >-
              Leave the loop as soon as the session's Context() is done, limit the work in hand, and keep Cleanup() short.
              `Consumer.MaxProcessingTime` doesn't help: it only pauses fetching.
          - for: [kafkajs]
            title: Let the handler end when the group rebalances
            text: Call heartbeat() between messages. While the group rebalances it throws, and that error has to end the handler.
          - for: [kafka-go]
            title: Let each function of a generation return when its context ends
            tells: Commit only what was processed.
            text: A Reader does that by itself, so there check its commits and the network to the coordinator.
        safety: change-client
      - id: cooperative
        uses: cooperative-assignor

  - id: late-heartbeat
    if: its heartbeat interval is nearly as long as the rebalance timeout
    then: slow-work
    steps:
      - id: hear-of-it-sooner
        title: Send heartbeats more often
        tells: A member learns of a rebalance only at its next heartbeat.
        text: Kafka doesn't show the interval, so note today's value to go back.
        diff: + heartbeat.interval.ms={heartbeat_needed_ms}
        safety: change-client
        remedy: lower heartbeat.interval.ms
