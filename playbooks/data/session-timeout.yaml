class: session-timeout
meaning: >-
  The coordinator got no heartbeat from this member for session.timeout.ms, and evicted it. Kafka doesn't show why: the
  process may have frozen or crashed, a handler may have blocked its heartbeats, or the network may have failed.
impact: >-
  Nobody reads the member's partitions until the session has timed out and the group has rebalanced. Records since its last
  commit are processed twice.
symptoms:
  names: [eviction trigger]
  errors: [UNKNOWN_MEMBER_ID, CommitFailedException]
  logs: ["session timed out without receiving a heartbeat response", SESSTMOUT, "has failed, removing it from the group"]
  alerts: [KafkaGroupMemberLost, KafkaGroupUnknownMember, KafkaConsumerHeartbeatStale]
runbook:
  sign: >-
    The consumer's log has a gap, failed requests, or a restart just before. The broker logs `on heartbeat expiration`
    while the group is stable.
  fix: >-
    End the pause: more heap for long GC, more CPU for throttling. After failed requests, check the network. Only if the
    process lived through it, raise `session.timeout.ms`.
  libraries:
    - for: [kafkajs]
      sign: A handler ran longer than `session.timeout.ms`, and kafkajs sends no heartbeats meanwhile. One slow record is enough.
      fix: >-
        Call `heartbeat()` every few seconds while a slow handler works, and split synchronous work. If the handlers are
        quick, check CPU throttling and the network.
    - for: [aiokafka]
      sign: A handler blocked the event loop, and with it the heartbeats, for longer than `session.timeout.ms`.
      fix: >-
        Set `{auto_commit_off}`, commit only what was processed, and await a slow handler's blocking calls with
        `asyncio.to_thread()`. If nothing blocks, check CPU throttling and the network.
  example:
    gc_seconds: 50
    throttled_percent: 90
    session_now_ms: 45000
    session_needed_ms: 90000
    session_needed_by: Take 1.5 times the silence. This example is for a silence of one minute.
  same_as:
    long-collections: find-the-pause
    cpu-throttling: find-the-pause
    end-the-pauses: find-the-pause
    outlast-the-restart: longer-session
    outlast-the-handler: longer-session
    ride-out-short-gaps: longer-session
    unblock-an-unknown-client: unblock-the-heartbeats
  prevent:
    - Alert on garbage collections and CPU throttling long before they near the session timeout.
    - Keep the session timeout at 45 s or more, and the heartbeat interval at a third of that or less.
    - Export Java's `time-between-poll-max`, by which the bot tells a pause from a network failure.
    - >-
      Use cooperative rebalancing (a cooperative assignor, or `group.protocol=consumer` from Kafka 4.0 on). It prevents no
      eviction, but the other consumers keep reading during one.
    - >-
      Rehearse it in a test environment: pause a consumer with `kill -STOP PID` for longer than its session, and resume it
      with `kill -CONT PID`. It should rejoin, and the records that it processes twice should do no harm.
  spring:
    - >-
      `session.timeout.ms` is `spring.kafka.consumer.properties.session.timeout.ms`, and `heartbeat.interval.ms` is
      `spring.kafka.consumer.heartbeat-interval`. Set neither in a KIP-848 group, whose clients refuse them.

verify: {read: The group's membership., shows: No member is evicted., wait: 30m}

conditions:
  nobody_returned: has(away_seconds) and not has(longest_silence_seconds) and not has(loop_seconds)
  may_have_restarted: >-
    process_fate == "unknown" and (not has(away_seconds) or has(longest_silence_seconds) or has(loop_seconds))
  process_lived: process_fate == "lived" or restarted == "no"
  fix_is_known: is_running == "no" or reason in ["gc", "throttled"]
  log_has_told: log_shows != "unknown"
  runs_outside_the_group: >-
    has(away_seconds) and
    (is_running == "yes" or (log_shows == "gap" and not has(longest_silence_seconds) and not has(loop_seconds)))
  needs_a_start: >-
    is_running == "no" or
    (log_shows in ["restart", "gap"] and has(away_seconds) and not has(longest_silence_seconds) and not has(loop_seconds))
  nothing_shows_a_pause: is_running == "no" and not has(reason) and process_fate != "lived"
  silence_ended: has(return_seconds) or has(longest_silence_seconds) or process_fate == "lived" or basis == "logs"
  handler_is_not_stuck: >-
    has(return_seconds) or has(longest_silence_seconds) or process_fate == "lived" or basis == "logs" or is_running == "no"
  pause_is_unproven: evictions_go_on == "yes" and not has(reason)
  keeps_pausing: evictions_go_on == "yes" and (has(reason) or log_has_gap == "yes")
  group_session_is_unread: >-
    protocol in ["consumer", "streams"] and not has(session_now_ms) and not has(raised_session_seconds) and
    (process_fate == "lived" or restarted == "no")
  any_library_may_block: not has(reason) and not has(heartbeats) and not has(stall_seconds)

steps:
  - id: wait-for-the-new-session
    when: has(raised_session_seconds)
    unless: reason == "crash"
    if: the session has been raised since
    title: Wait to see whether the longer session is enough
    text: It is now {raised_session_seconds}. If the process crashes, go back.
    safety: look
    remedy: wait
  - id: find-the-process
    when: nobody_returned
    unless: log_has_told
    if: the consumer hasn't come back
    title: Check whether `{who}`{on_host} is running
    text: A process that has ended looks the same to Kafka as one that is paused.
    safety: look
    asks:
      name: is_running
      question: Is it running?
      yes: the consumer's process is running
      no: the consumer's process has ended
    verify:
      read: The members of the group.
      shows: It is back, or its replacement is.
      condition: holds("process-gone")
      wait: 5m
  - id: dump-the-process
    when: runs_outside_the_group
    if: its process runs, and hasn't come back
    title: Find and end what holds `{who}`{on_host}, with {stack_dump}
    tells: Check GC and CPU throttling too. If it hangs or has exited, restart it.
    text: A stopped process has state T in `ps`. If it can't connect to the brokers, a restart won't help.
    safety: look
    remedy: dump-threads
    verify: &back {read: The members of the group., shows: "It is back, or its replacement is.", wait: 5m}
  - id: start-the-process
    when: needs_a_start
    if: its process has ended
    title: Unless it was stopped on purpose, start `{who}`{on_host}, and end what paused or killed it
    tells: After a rejected commit, check GC and throttling. After exit code 137, check memory.
    text: Its last log lines say which it was.
    safety: restart
    remedy: restart-consumer
    avoid:
      remedy: raise session.timeout.ms
      text: Don't raise `session.timeout.ms`.
      why: Failover would take longer.
    verify: *back
  - id: ask-about-a-restart
    uses: ask-about-a-restart
    when: may_have_restarted
    unless: fix_is_known
    asks:
      name: restarted
      question: Has it restarted or exited since?
      yes: the consumer's process has restarted or exited
      no: the consumer's process lived through its eviction
      if_yes: restarted
  - id: commit-less-often
    uses: commit-less-often
    unless: is_running == "no"

decide_by: silence_cause
branches:
  - id: paused
    if: the whole process paused (its log has a gap)
    steps:
      - id: long-collections
        when: reason == "gc"
        if: garbage collection paused it
        title: Give `{who}`{on_host} more heap, or a collector with short pauses
        tells: Garbage collection took {gc_seconds}.
        text: Full collections in its GC log mean that the heap is too small, or that it leaks. Raise the container's limit with it.
        safety: change-client
        remedy: add-memory
      - id: cpu-throttling
        when: throttled_percent > 25
        if: its container's CPU was throttled
        title: Raise or lift the CPU limit of its container
        tells: It was throttled in {throttled_percent} of the periods.
        text: A limit that is used up stops the heartbeat thread as well.
        safety: change-client
        remedy: add-cpu
      - id: find-the-pause
        was: [find-the-freeze, explain-the-gap, compare-with-the-session-timeout, export-poll-metrics]
        unless: nothing_shows_a_pause
        if: always
        title: Find and end the pause of `{who}`{on_host}
        tells: Long GC needs more heap; throttling needs more CPU. Otherwise check host and network.
        text: >-
          A pause leaves a gap in its log just before the eviction. Swapping, a suspended VM, SIGSTOP and a debugger cause one
          too. If it went on logging failed requests, the network failed instead.
        general:
          text: >-
            After long garbage collections, give it more heap, or a collector with short pauses, and raise the container's
            limit with the heap. If its CPU was throttled, raise or lift the container's CPU limit. If it lacks neither,
            move it to another host, since a busy or swapping host pauses every process. A suspended VM, SIGSTOP and a
            debugger leave such a gap too.
        safety: look
      - id: longer-session
        was: [default-session]
        uses: longer-session
        title: If the pauses go on, lengthen the session as a stopgap
        when: process_lived
        unless: is_running == "no"
        if: always
      - id: longer-group-session
        when: group_session_is_unread
        unless: is_running == "no"
        if: the group uses KIP-848
        title: As a stopgap, raise the group's `consumer.session.timeout.ms` above the pause
        tells: Set it with kafka-configs.sh, because these clients refuse a session timeout of their own.
        general:
          title: Set that `consumer.session.timeout.ms` with kafka-configs.sh
          text: >-
            These clients refuse a session timeout of their own. Note today's value to go back. The default is 45 s, and
            `group.consumer.max.session.timeout.ms` allows 60 s by default.
        text: >-
          Note today's value to go back. The default is 45 s, and `group.consumer.max.session.timeout.ms` allows 60 s by
          default. In return, a crash is noticed later.
        safety: change-broker
        remedy: raise session.timeout.ms
      - id: read-the-client-log
        was: [read-before-the-line]
        when: pause_is_unproven
        if: the evictions go on, and you have found no pause
        title: Read what it logged before `{session_timeout_line}`{session_log_needs}
        text: A gap suggests a pause or a blocked handler. Failed requests suggest the network.
        safety: look
        asks:
          name: log_has_gap
          question: Does the log have a gap just before?
          yes: the consumer's log has a gap before the eviction
          no: the consumer went on logging before the eviction
          yes_when: process_in_log == "froze"
          no_when: process_in_log == "ran"
          if_no: network
      - id: unblock-an-unknown-client
        when: any_library_may_block
        unless: is_running == "no"
        if: you don't know its library
        title: Check whether its library is kafkajs or aiokafka
        tells: There, a slow handler blocks the heartbeats.
        general: {text: "If it is, a slow handler may block the heartbeats, and needs a fix."}
        text: &either-library >-
          In kafkajs, call `heartbeat()` every few seconds while the handler works. In aiokafka, set
          `enable_auto_commit=False`, commit only what was processed, and await blocking calls with `asyncio.to_thread()`.
        safety: look
      - id: end-the-pauses
        when: keeps_pausing
        if: it pauses again and again
        title: Give `{who}`{on_host} more memory and CPU
        tells: If it lacks neither, move it to another host.
        text: A busy or swapping host pauses every process on it.
        safety: change-client
        remedy: add-memory, add-cpu

  - id: restarted
    if: the process crashed or restarted
    steps:
      - id: outlast-the-restart
        uses: longer-session
        when: has(instance_id)
        unless: needs_a_start
        if: a static member's restart takes longer than its session
        title: Give static members a session that outlasts their restart
        text: A member that returns in time with its `group.instance.id` causes no rebalance. If it crashed, fix that instead.
      - id: end-the-crashes
        uses: end-the-crashes
        tells: "`OutOfMemoryError` or code 137 needs more memory. A normal stop needs close() on SIGTERM."
        text: >-
          Smaller fetches save memory too. On Kubernetes, use `kubectl logs --previous`. If it died of a rejected commit, it
          had paused before, so check GC and CPU throttling.

  - id: blocked-handler
    if: a slow handler blocks the heartbeats (kafkajs and aiokafka)
    steps:
      - id: outlast-the-handler
        uses: longer-session
        when: process_lived
        unless: is_running == "no"
        if: the handler ends by itself
        title: Make the session outlast the slowest handler
        text: Its library sends no heartbeats while a handler blocks. Set it on every consumer.
      - id: limit-the-handler
        unless: handler_is_not_stuck
        if: the handler may never end
        title: Give the handler's calls a timeout, and restart the consumer that hangs
        tells: Don't commit a record whose call timed out.
        text: Heartbeats from a handler that hangs would keep its partitions unread for good.
        safety: restart
        remedy: restart-consumer
      - id: unblock-the-heartbeats
        when: silence_ended
        unless: nothing_shows_a_pause
        if: always
        title: Call kafkajs's `heartbeat()` in the handler, or move it off aiokafka's event loop
        tells: In aiokafka, first turn off auto-commit, and commit only what was processed.
        text: *either-library
        general: {text: *either-library}
        libraries:
          - for: [kafkajs]
            title: Call `heartbeat()` every few seconds while the handler works
            tells: Split synchronous work, because no timer fires during it.
            text: >-
              eachMessage and eachBatch both get that function. In a rebalance the handler must still end within
              `{rebalance_setting}`. If the handler is quick, check CPU throttling and the network instead.
            diff: |-
              - await handle(message)
              + const until = Date.now() + 120_000 // a hang must still lose its session
              + const timer = setInterval(() => Date.now() < until && heartbeat().catch(console.warn), 3000)
              + await handle(message).finally(() => clearInterval(timer))
              + await heartbeat()
          - for: [aiokafka]
            title: Await blocking calls with `asyncio.to_thread()`
            tells: First set `{auto_commit_off}`, and commit only what was processed.
            text: >-
              Otherwise auto-commit would commit a record while it is processed, and a crash would skip it. The work must
              still end within `max.poll.interval.ms`. `PYTHONASYNCIODEBUG=1` logs blocking calls. If there are none, check
              CPU throttling and the network instead.
            diff: |-
              - handle(message)
              + await asyncio.to_thread(handle, message)
        safety: change-client

  - id: network
    if: it went on logging, and its requests failed
    steps:
      - id: look-at-the-network
        was: [check-the-way]
        title: Check the network between the consumer{on_host} and its coordinator
        tells: Look for a restart of that broker, packet loss, firewall or NAT drops.
        text: >-
          If other clients lost that broker in the same minute, check the broker. If no request failed, check that
          `heartbeat.interval.ms` is at most a third of the session timeout.
        safety: look
        avoid: {remedy: "add-cpu, add-memory", text: Don't tune GC or CPU limits., why: The process kept running., happened: true}
      - id: ride-out-short-gaps
        uses: longer-session
        when: process_lived
        unless: silence_cause == "paused"
        if: the outages recur
