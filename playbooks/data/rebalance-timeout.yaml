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
  first: >-
    Find out what kept the member from rejoining. Java, librdkafka, kafka-python, Sarama and kafkajs rejoin only once the
    work in hand is done. franz-go, kafka-go and aiokafka rejoin in the background, unless a callback holds them up. Every
    library learns of a rebalance only at its next heartbeat.
conditions:
  # Most libraries refuse a heartbeat interval above the session, so only then can it reach the rebalance timeout.
  heartbeat_may_be_late: >-
    not (has(protocol) and protocol == "consumer")
    and (has(library) and library == "kafka-go" or rebalance_timeout_seconds < session_timeout_seconds)
  cooperative_would_help: >-
    not (has(protocol) and protocol == "consumer") and assignor in ["range", "roundrobin", "sticky"]
    and not (has(library) and library in ["sarama", "kafka-go", "aiokafka", "kafkajs"])
  # The others rejoin in the background, or have one cure for both answers.
  rejoins_in_poll: not has(library) or library in ["java", "librdkafka", "kafka-python"]
steps:
  - id: hear-of-it-sooner
    remedy: lower heartbeat.interval.ms
    title: If its heartbeat interval is longer, set `heartbeat.interval.ms={heartbeat_ms}`
    tells: It learns of a rebalance only at its next heartbeat.
    safety: change-client
    if: the heartbeat interval is nearly as long as the rebalance timeout, or longer
    when: heartbeat_may_be_late
    compute:
      - name: heartbeat_ms
        expr: min(3, rebalance_timeout_seconds / 3, session_timeout_seconds / 3) * 1000
        unit: ms
        round: down 1
        show: >-
          the default of 3 s, at most a third of the rebalance timeout ({rebalance_timeout_seconds}) and of the session
          ({session_timeout_seconds}) → `{heartbeat_ms}` ms
    text: >-
      The group waits {rebalance_timeout_seconds} for it, however quick its handler is. Kafka doesn't show the interval, so
      note today's value to go back. If it is short already, go on with the next step.
    command: heartbeat.interval.ms={heartbeat_ms}
    general:
      title: Lower `heartbeat.interval.ms` to its default of 3 s
      text: A member learns of a rebalance only at its next heartbeat, however quick its handler is.
    verify:
      read: The group's state and its membership.
      shows: Rebalances end within seconds and nobody is evicted.
      wait: 15m
  - id: dump-its-threads
    remedy: dump-threads
    title: Take a thread dump of `{who}`{on_host}
    safety: look
    if: always
    when: not has(host)
    asks: &busy
      name: busy_with_batch
      question: Is it still processing a batch?
      yes: the consumer is still processing a batch
      no: the consumer isn't processing a batch
      when: rejoins_in_poll
    text: &held >-
      Look for a blocked rebalance listener or a slow batch. The coordinator waited for this member until {dropped_at}.
      Usually onPartitionsRevoked blocks on a flush, a commit, a lock or another system. Or the thread that polls is still
      busy with a batch.
    libraries:
      - for: [sarama]
        title: Take a goroutine dump of `{who}`{on_host}
        text: &sarama-held >-
          The coordinator waited for it until {dropped_at}. Usual reasons: ConsumeClaim() goes on after the session's context
          has ended, or Cleanup() blocks (a flush, a lock, another system). `/debug/pprof/goroutine?debug=2` shows it;
          SIGQUIT does too and ends the process.
      - for: [kafka-go]
        title: Take a goroutine dump of `{who}`{on_host}
        text: &kafka-go-held >-
          The coordinator waited for it until {dropped_at}. kafka-go joins again by itself in the background, whatever your code
          does with a message. `/debug/pprof/goroutine?debug=2` shows whether its last commit, a fetch that waits for
          `ReaderConfig.MaxWait`, or the way to the coordinator held it.
      - for: [franz-go]
        title: Take a goroutine dump of `{who}`{on_host}
        text: &go-held >-
          The coordinator waited for it until {dropped_at}. Usual reasons: a rebalance callback blocks (a flush, a commit, a
          lock), or a batch is worked on while the rebalance waits (with `kgo.BlockRebalanceOnPoll`, until
          AllowRebalance()). `/debug/pprof/goroutine?debug=2` shows it; SIGQUIT does too and ends the process.
      - for: [aiokafka]
        tells: Look for a blocked rebalance listener.
        text: &aiokafka-held >-
          The coordinator waited for it until {dropped_at}. aiokafka joins again in the background, unless
          onPartitionsRevoked waits for a flush, a commit or a lock that the handler holds.
      - for: [kafkajs]
        title: Check what blocks the handler of `{who}`{on_host}
        text: &js-held >-
          The coordinator waited for it until {dropped_at}. Usual reason: eachMessage or eachBatch doesn't return (a call
          without a timeout, a batch that is too long), so the member could not join again. A stack with `node --inspect`
          or a log line at the beginning and the end of the handler shows it.
    avoid: &notsession
      remedy: raise session.timeout.ms
      text: Don't raise `session.timeout.ms`.
      why: Its heartbeats were fine. What expired is the rebalance timeout ({rebalance_setting}).
      happened: true
    general:
      title: Take a thread dump of the consumer that the group waited for
      text: >-
        In Java, `jstack PID` prints it. Usually `onPartitionsRevoked` blocks on a flush, a commit, a lock or another
        system. Or the thread that polls is still busy with a batch.
    verify: &rejoins
      read: The group's state and its membership.
      shows: Rebalances end within seconds and nobody is evicted.
      wait: 15m
  - id: dump-its-threads-on-host
    remedy: dump-threads
    title: Take {stack_dump} of `{who}`{on_host}
    safety: look
    if: always
    when: has(host)
    asks: *busy
    text: *held
    libraries:
      - for: [sarama]
        title: Take a goroutine dump of the member on {host}
        text: *sarama-held
      - for: [kafka-go]
        title: Take a goroutine dump of the member on {host}
        text: *kafka-go-held
      - for: [franz-go]
        title: Take a goroutine dump of the member on {host}
        text: *go-held
      - for: [aiokafka]
        tells: Look for a blocked rebalance listener.
        text: *aiokafka-held
      - for: [kafkajs]
        title: Check what blocks the handler of the member on {host}
        text: *js-held
    avoid: *notsession
    general:
      title: Take a thread dump of the consumer that the group waited for
    verify: *rejoins
  - id: shorten-the-batch
    remedy: lower max.poll.records
    title: Give a call that blocks a timeout; without one, {poll_timeout_fix}
    tells: It rejoins only when its batch is done.
    safety: change-client
    if: the consumer is still processing a batch
    when: busy_with_batch == "yes"
    text: A batch should take at most half of the rebalance timeout. Smaller batches can't cure one slow record.
    avoid: *notsession
    general:
      title: Give a call that blocks a timeout; without one, take fewer records per poll
    verify: *rejoins
  - id: short-callback
    title: Keep the revoke callback short
    safety: change-client
    if: the consumer is slow to give up its partitions
    unless: busy_with_batch == "yes"
    text: >-
      First turn off auto-commit (`{auto_commit_off}`) and commit only what was processed, or unfinished records are
      skipped. The whole group waits for onPartitionsRevoked. In that callback, stop the workers with a time limit, commit
      what is done, and return. Do long flushes earlier, or split them into small batches.
    general:
      text: >-
        First turn off auto-commit (`enable.auto.commit=false`) and commit only what was processed, or unfinished records
        are skipped. The whole group waits for onPartitionsRevoked. In that callback, stop the workers with a time limit,
        commit what is done, and return. Do long flushes earlier, or split them into small batches.
    kip848:
      text: >-
        First turn off auto-commit (`{auto_commit_off}`) and commit only what was processed, or unfinished records are
        skipped. In onPartitionsRevoked stop the workers with a time limit, commit what is done and return. Long flushes belong
        before it or into small batches: nobody reads the partitions that it has to give up until it returns. The other
        members go on.
      avoid:
        remedy: raise max.poll.interval.ms
        text: Don't just raise the rebalance timeout ({rebalance_setting}) to give the callback more time.
        why: The partitions that it has to give up then aren't consumed for that much longer.
    libraries:
      - for: [franz-go]
        text: >-
          First turn off auto-commit (`{auto_commit_off}`) and commit only what was processed, or unfinished records are
          skipped. In `kgo.OnPartitionsRevoked` stop the workers with a time limit, commit what is done and return: the
          whole group waits for this one call. With `kgo.BlockRebalanceOnPoll` it waits for AllowRebalance() as well: call
          that after each batch, and bound the batch with PollRecords(ctx, n).
      - for: [sarama]
        title: Let ConsumeClaim() end when the session does
        text: >-
          Call MarkMessage() only after a message is processed, because Sarama commits what is marked.
          Leave the loop over messages as soon as the session's Context() is done, with a time limit for what is in
          hand, and keep Cleanup() short: both and the last commit have to fit into `Consumer.Group.Rebalance.Timeout`
          (60 s unless it is set). `Consumer.MaxProcessingTime` doesn't help: it only pauses fetching.
      - for: [kafkajs]
        title: Let the handler end when the group rebalances
        text: >-
          Work on small batches and call heartbeat() between messages: while the group rebalances it throws, and that
          error has to end the handler. The whole group waits for it, up to `rebalanceTimeout`.
      - for: [kafka-go]
        title: Check the network from this client to the coordinator
        text: >-
          The whole group waits until this member has joined again, up to `ReaderConfig.RebalanceTimeout` (30 s unless it
          is set). It does so in the background, with no callback of yours in between: a commit that is retried or a slow
          network is what holds it.
    avoid:
      remedy: raise max.poll.interval.ms
      text: Don't just raise the rebalance timeout ({rebalance_setting}) to give the callback more time.
      why: The rebalance takes that much longer, and with an eager assignor every other member waits for it.
    verify: *rejoins
  - id: more-time-to-rejoin
    remedy: raise max.poll.interval.ms
    title: If its work can't be cut short, raise its rebalance timeout to {timeout_ms} (now {rebalance_timeout_seconds})
    safety: change-client
    if: the work in hand can't be cut short
    when: timeout_ms <= 1800000
    compute:
      - name: away
        expr: 'has(return_seconds) ? return_seconds : longest_silence_seconds - session_timeout_seconds'
        unit: s
      - name: needed
        expr: rebalance_timeout_seconds + away
        unit: s
        show: "it was back {away} after the group had waited {rebalance_timeout_seconds}, so it needed {needed}"
      - name: timeout_ms
        expr: needed * 2 * 1000
        unit: ms
        round: up 10000
        show: "× 2 for work that has only just begun = {timeout_ms.exact} → `{timeout_ms}` ms"
      - name: session_ms
        when: has(session_timeout_seconds)
        expr: max(timeout_ms, session_timeout_seconds * 1000)
        unit: ms
        show: "for kafka-go, a session at least as long: `{session_ms}` ms"
    text: >-
      In Java and librdkafka that is `max.poll.interval.ms={timeout_ms}`. Most other libraries have a setting of their own.
      Keep Sarama's `Net.ReadTimeout` and aiokafka's `request_timeout_ms` above it, and give kafka-go as long a session.
      Set it on every consumer. The evictions then end, but each rebalance may wait that long.
    libraries:
      - for: [java, librdkafka, kafka-python]
        title: If its work can't be cut short, set `max.poll.interval.ms={timeout_ms}` (now {rebalance_timeout_seconds})
        text: &waits-longer >-
          Set it on every consumer. The evictions then end, but each rebalance may wait that long, and with an eager assignor
          nobody reads meanwhile.
        command: max.poll.interval.ms={timeout_ms}
      - for: [kafka-go]
        title: If its work can't be cut short, set `rebalance.timeout.ms={timeout_ms}` and `session.timeout.ms={session_ms}`
        text: >-
          They are {rebalance_timeout_seconds} and {session_timeout_seconds} now. kafka-go sends no heartbeats while it
          finishes a generation, so its session must last as long. Set both on every consumer. The evictions then end,
          but a rebalance or a dead consumer may hold up partitions for that long.
        command: |-
          rebalance.timeout.ms={timeout_ms}
          session.timeout.ms={session_ms}
      - for: [franz-go, sarama, aiokafka, kafkajs]
        title: If its work can't be cut short, set `rebalance.timeout.ms={timeout_ms}` (now {rebalance_timeout_seconds})
        text: *waits-longer
        command: rebalance.timeout.ms={timeout_ms}
    general:
      title: Raise the rebalance timeout to twice the time that the member needed
      text: >-
        Set it on every consumer, and keep Sarama's `Net.ReadTimeout` and aiokafka's `request_timeout_ms` above it. The
        evictions then end, but each rebalance may wait that long.
    verify: *rejoins
  - id: cooperative
    remedy: change partition.assignment.strategy
    title: Use a cooperative assignor (now `{assignor}`)
    safety: change-client
    if: a classic group uses an eager assignor, and its client library has a cooperative one
    when: cooperative_would_help
    text: >-
      With a cooperative assignor (Java's CooperativeStickyAssignor, or `group.protocol=consumer` from Kafka 4.0 on), the
      other members keep reading their partitions instead of stopping for up to {rebalance_timeout_seconds}. In Java, the
      switch of assignors takes two rolling restarts.
    libraries:
      - for: [librdkafka]
        text: >-
          With `partition.assignment.strategy=cooperative-sticky` (or `group.protocol=consumer` from 4.0 on) the others go
          on with the partitions they keep, instead of stopping for up to {rebalance_timeout_seconds}. librdkafka can't
          have cooperative and eager assignors in one list: stop all members, then start them with it.
      - for: [franz-go]
        text: >-
          CooperativeStickyBalancer is what franz-go takes unless `kgo.Balancers` names others: with it the others go on
          with the partitions they keep, instead of stopping for up to {rebalance_timeout_seconds}. A change from an eager
          one takes the two restarts of KIP-429.
      - for: [kafka-python]
        text: >-
          With CooperativeStickyAssignor the others go on with the partitions they keep, instead of stopping for up to
          {rebalance_timeout_seconds}. A change from an eager one takes the two restarts of KIP-429.
    avoid:
      text: Don't switch assignors in a single rolling restart.
      why: Members with no assignor in common can't form a group.
    general:
      text: >-
        The other members then keep reading their partitions during a rebalance. In Java the switch takes two rolling
        restarts: first add `CooperativeStickyAssignor` to `partition.assignment.strategy`, then remove the old assignor.
        With librdkafka, stop all consumers, and start them with `cooperative-sticky`. From Kafka 4.0 on,
        `group.protocol=consumer` has the same effect.
    verify: *rejoins
