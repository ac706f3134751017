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
  first: >-
    Search the consumer's log for a poll timeout, because a static or KIP-848 member can lose its session after one. If
    there is none, find out why the heartbeats stopped. In kafkajs and aiokafka, a slow or blocking handler is the usual
    reason. The other libraries send heartbeats in the background, so there the whole process froze or crashed, or the
    network failed.
  order:
    - find-the-process
    - start-the-process
    - dump-the-process
    - read-the-client-log
    - compare-with-the-session-timeout
    - read-before-the-line
    - explain-the-gap
    - check-the-way
    - unblock-the-heartbeats
    - unblock-an-unknown-client
    - find-the-pause
    - find-the-freeze
    - long-collections
    - cpu-throttling
    - look-at-the-network
    - end-the-pauses
  prevent:
    - In kafkajs, call `heartbeat()` in slow handlers. In aiokafka, keep blocking calls off the event loop.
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
  network_failed: >-
    has(reason) ? reason == "network"
    : has(metrics_cover_drop) and stall_seconds < pause_needed(session_timeout_seconds, heartbeat_interval_seconds)
  reason_unknown: >-
    has(reason) ? reason == "crash"
    : not has(stall_seconds)
    or not has(metrics_cover_drop) and stall_seconds < pause_needed(session_timeout_seconds, heartbeat_interval_seconds)
  handler_is_suspect: 'has(reason) ? reason == "blocked" : heartbeats != "own-thread"'
  any_library_may_block: not has(reason) and not has(heartbeats) and not has(stall_seconds)
  froze_for_unknown_time: >-
    reason == "froze" and not (has(stall_seconds) and has(session_timeout_seconds)
    and stall_seconds >= pause_needed(session_timeout_seconds, heartbeat_interval_seconds))
  may_freeze_again: has(loop_seconds) and (not has(reason) or reason in ["froze", "gc", "throttled"])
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
  line_is_known_or_process_ended: has(session_timeout_logged) or is_running == "no"
  gap_is_unexplained: >-
    has(session_timeout_logged) and is_running != "no" and not has(reason) and (not has(stall_seconds)
    or not has(metrics_cover_drop) and stall_seconds < pause_needed(session_timeout_seconds, heartbeat_interval_seconds))
  only_the_log_shows_a_pause: log_has_gap == "yes" and not has(reason)
  only_the_log_shows_it_ran: log_has_gap == "no" and not has(reason)
  did_not_freeze: is_running == "no" or (log_has_gap == "no" and not has(reason))
  runs_outside_the_group: is_running == "yes" and has(away_seconds)
steps:
  - id: find-the-process
    title: Check whether `{who}`{on_host} is running
    safety: look
    if: the consumer hasn't come back
    when: has(away_seconds)
    asks:
      name: is_running
      question: Is it running?
      yes: the consumer's process is running
      no: the consumer's process has ended
    text: >-
      If it is down, start it; otherwise take {stack_dump}. Member `{member}` on {host} was evicted {away_seconds} ago. If
      its process is gone, its exit code and last lines say what ended it. If it runs, the dump shows what it waits for.
    libraries:
      - for: [java, librdkafka, kafka-python, franz-go, sarama, kafka-go]
        avoid: &notpoll
          remedy: lower max.poll.records
          text: Don't shrink its batches.
          why: They don't hold up its heartbeats.
          happened: true
    general:
      text: If its process is gone, find what killed it, and start it. If it runs, take a thread dump.
    verify:
      read: The members of the group.
      shows: It is back, or its replacement is.
      condition: holds("process-gone")
      wait: 5m
  - id: start-the-process
    remedy: restart-consumer
    title: Read the exit code and last log lines of `{who}`{on_host}, and start it
    safety: restart
    if: the consumer's process has ended
    when: is_running == "no"
    text: >-
      Exit code 137 means that it was killed, often for lack of memory. If somebody stopped it on purpose, leave it
      stopped.
    avoid:
      remedy: raise session.timeout.ms
      text: Don't raise `session.timeout.ms`.
      why: Failover would take longer.
    verify: &back
      read: The members of the group.
      shows: It is back, or its replacement is.
      wait: 5m
  - id: dump-the-process
    remedy: dump-threads
    title: Take {stack_dump} of `{who}`{on_host}
    tells: If it hangs, restart it afterwards.
    safety: look
    if: the consumer's process is running, and hasn't come back
    when: runs_outside_the_group
    text: The dump shows what it waits for. If it can't connect to the brokers, a restart won't help.
    verify: *back
  - id: commit-less-often
    title: If `{who}`{on_host} commits after each message, commit once a second instead
    tells: A slow link or coordinator holds heartbeats back too.
    safety: change-client
    if: librdkafka logs that a heartbeat was "possibly held back" by a commit
    when: has(behind_commits)
    unless: is_running == "no"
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
  - id: unblock-the-heartbeats
    title: Keep the handler of `{who}`{on_host} from blocking its heartbeats
    safety: change-client
    if: a handler can block the heartbeats, as in kafkajs and aiokafka
    when: handler_is_suspect
    unless: is_running == "no"
    text: &either-library >-
      If it is kafkajs, call `heartbeat()` every few seconds while the handler works. If it is aiokafka, set
      `enable_auto_commit=False`, commit only what was processed, and await blocking calls with `asyncio.to_thread()`.
      That ends the evictions, but makes no handler faster.
    libraries:
      - for: [kafkajs]
        title: If its handler can take as long as `session.timeout.ms`, call `heartbeat()` in it every few seconds
        tells: kafkajs itself sends heartbeats only between messages.
        text: >-
          eachMessage and eachBatch both get that function. While you await one long call, run it from a timer and catch
          its errors. If the work is synchronous, split it, because no timer fires meanwhile. In a rebalance the handler
          must still end within `{rebalance_setting}`. This makes no handler faster, so if lag still grows, add consumers.
          If the handler is quick, go on with the next step.
      - for: [aiokafka]
        title: If a call blocks its event loop, await that call with `asyncio.to_thread()`
        tells: First set `{auto_commit_off}`, and commit only what was processed.
        text: >-
          aiokafka sends heartbeats on your event loop, so a synchronous query or a long computation stops them.
          `PYTHONASYNCIODEBUG=1` logs such calls. Once the loop is free, auto-commit would commit a record while it is
          processed, and a crash would skip it. The work must still end within `max.poll.interval.ms`. This makes no
          handler faster, so if lag still grows, add consumers. If nothing blocks, go on with the next step.
      - for: [java, librdkafka, kafka-python, franz-go, sarama, kafka-go]
        text: >-
          Its library sends heartbeats in the background. Look for what holds that up too: a rebalance callback that
          doesn't return, or in Python a native call that keeps the interpreter's lock.
    general:
      title: Keep the handler from blocking the heartbeats
    verify:
      read: The group's membership.
      shows: No member is evicted.
      wait: 30m
  - id: read-the-client-log
    title: Read the consumer's log{on_host} before {dropped_at}
    safety: look
    if: you don't know why its heartbeats stopped
    when: reason_unknown
    unless: line_is_known_or_process_ended
    asks: &gap
      name: log_has_gap
      question: Does the log have a gap just before?
      yes: the consumer's log has a gap before the eviction
      no: the consumer went on logging before the eviction
      yes_when: process_in_log == "froze"
      no_when: process_in_log == "ran"
    text: >-
      A gap suggests a freeze or a blocked handler; failed requests, the network. If the process froze, give it more heap
      or CPU. If one call of a kafkajs or aiokafka handler ran all that time, it blocked the heartbeats: send them from
      the handler, or free the event loop. If the application went on logging, fix the network to the coordinator. If it
      started anew, it crashed, and its last lines say why.
    libraries:
      - for: [java, kafka-python]
        title: &search Search the consumer's log{on_host} around {dropped_at} for `{session_timeout_line}`{session_log_needs}
        text: >-
          If it was logged only **at the end** of the outage, the process froze: give it more heap or CPU. If it was
          logged **during** the outage, fix the network to the coordinator. If the application started anew instead, it
          crashed, and its last lines say why.
        avoid: *notpoll
      - for: [librdkafka]
        title: *search
        text: >-
          It says "after N ms". If N is well above the session timeout, the process froze: give it more memory or CPU. If
          N is close to the timeout, it ran and got no answer: check the broker that the line names, then the network. If
          the application started anew instead, it crashed, and its last lines say why.
        avoid: *notpoll
      - for: [franz-go, sarama, kafka-go]
        title: *search
        text: &after-the-answer >-
          That line comes when the coordinator answers again, so only the lines before it tell the reason. If there are
          none, the process froze: give it more memory or CPU. If the application went on logging, fix the network to the
          coordinator. If it started anew, it crashed, and its last lines say why.
        avoid: *notpoll
      - for: [aiokafka, kafkajs]
        title: *search
        tells: If one handler call ran until then, it blocked the heartbeats.
        text: >-
          That line comes when the coordinator answers again, so only the lines before it tell the reason. If the handler
          blocked, make it quicker or let heartbeats through. If the log stops outside a handler, the process froze: give
          it more memory or CPU. If requests failed meanwhile, fix the network to the coordinator. If the application
          started anew, it crashed, and its last lines say why.
    kip848:
      title: *search
      text: *after-the-answer
    general:
      title: Read its log for the minute before the eviction
      text: >-
        If it has a gap, the process froze. If one call of a kafkajs or aiokafka handler ran all that time, that call
        blocked the heartbeats. If the application went on logging while requests failed, the network to the coordinator
        failed. If it started anew, it crashed. Sarama, kafka-go and franz-go log nothing until you give them a logger.
    verify:
      read: The log of this client.
      shows: You know why its heartbeats stopped.
      wait: 10m
  - id: read-before-the-line
    title: Read what the consumer{on_host} logged in the minute before `{session_timeout_line}`
    safety: look
    if: its log has the session timeout, which doesn't say why the heartbeats stopped
    when: gap_is_unexplained
    asks: *gap
    text: >-
      A gap suggests a freeze or a blocked handler. Failed requests suggest the network. The lines that I have don't tell
      which it was.
    general:
      title: Read what it logged in the minute before that line
      text: A gap suggests a freeze or a blocked handler. Failed requests suggest the network.
    verify:
      read: The log of this client.
      shows: You know why its heartbeats stopped.
      wait: 10m
  - id: explain-the-gap
    title: Check GC logs and CPU throttling{on_host} for that pause
    tells: If it started anew instead, its last lines say why.
    safety: look
    if: the consumer's log has a gap before the eviction
    when: only_the_log_shows_a_pause
    text: >-
      If a garbage collection took that long, give it more heap. If its container was throttled, raise the CPU limit. If
      there is neither, look for swapping, a paused host, or a call that blocks an event loop.
    avoid:
      remedy: raise session.timeout.ms
      text: Don't just raise `session.timeout.ms`.
      why: The pauses would stay.
    verify: &stays
      read: The group's membership.
      shows: No member is evicted.
      wait: 30m
  - id: check-the-way
    title: Check the network between the consumer{on_host} and its coordinator
    tells: Look for packet loss, firewall or NAT drops.
    safety: look
    if: the consumer went on logging before the eviction
    when: only_the_log_shows_it_ran
    text: >-
      Its process ran, but its heartbeats didn't arrive. If other clients lost that broker in the same minute, check the
      broker. If no request failed, check that `heartbeat.interval.ms` is at most a third of the session timeout.
    avoid:
      remedy: add-cpu, add-memory
      text: Don't tune GC or CPU limits.
      why: The process kept running.
    verify: *stays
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
  - id: find-the-freeze
    title: Check GC logs and CPU throttling{on_host} before {dropped_at}
    tells: Its process froze then.
    safety: look
    if: the whole process paused
    when: froze_for_unknown_time
    text: >-
      If a garbage collection took that long, give it more heap. If its container was throttled, raise the CPU limit. If
      there is neither, look for swapping or a paused host.
    avoid:
      remedy: raise session.timeout.ms
      text: Don't just raise `session.timeout.ms`.
      why: The pauses would stay, and failover would take longer.
    general:
      title: Check its GC log, its container's CPU throttling and its host for that minute
    verify:
      read: The group's membership.
      shows: No member is evicted.
      wait: 30m
  - id: look-at-the-network
    title: Check the network between this client and its coordinator
    safety: look
    if: the consumer kept running, so it didn't pause
    when: network_failed
    text: >-
      The process of `{member}` kept running, but its heartbeats didn't arrive. Look for lost packets, a firewall that
      drops idle connections, or a change of node.
    avoid:
      remedy: add-cpu, add-memory
      text: Don't tune GC or CPU limits.
      why: The process kept running.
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
    if: you don't know why its heartbeats stopped
    when: timeout_unknown
    text: >-
      The longest time between two polls of this client was {stall_seconds}. If that is as long as
      `session.timeout.ms`, the process paused. If it is much shorter, its network failed.
    kip848:
      text: >-
        The longest time between two polls of this client was {stall_seconds}. If that is as long as the session timeout,
        the process paused. If it is much shorter, its network failed. The timeout is `consumer.session.timeout.ms` of the group, else
        `group.consumer.session.timeout.ms` of the broker.
      command: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --describe --all --entity-type groups --entity-name {group}
      avoid:
        text: Don't set `session.timeout.ms` in the client.
        why: A client of the new protocol refuses it.
    general:
      title: In Java, compare its `time-between-poll-max` with the session timeout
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
    unless: is_running == "no"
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
      The consumer then stays in its group through pauses of {pause_ms}. That only hides them, and reads no record
      sooner, so go on looking for their cause. Leave `heartbeat.interval.ms` as it is, because more heartbeats per timeout
      are safer.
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
        it too, or librdkafka won't start. Keep Sarama's `Net.ReadTimeout` and aiokafka's `request_timeout_ms` above the
        session, and kafkajs's `rebalanceTimeout` at least as long. Leave `heartbeat.interval.ms` as it is. In a KIP-848 group, change the group's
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
    unless: is_running == "no"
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
      This member had a session of {session_timeout_seconds}. A pause of {least} can end that, whatever its cause. The
      longer session outlasts such pauses, but doesn't end them. A dead process then holds its partitions unread for
      {session_ms}.
    command: session.timeout.ms={session_ms}
    kip848:
      safety: change-broker
      title: Set `consumer.session.timeout.ms={session_ms}` for the group (now {session_timeout_seconds})
      text: >-
        This member had a session of {session_timeout_seconds}. A pause of {least} can end that, whatever its cause.
        In a KIP-848 group it is a setting of the group (from Kafka 4.0 on), not of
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
        `group.max.session.timeout.ms`. If `max.poll.interval.ms` is lower, raise it too, or librdkafka won't start. Keep
        Sarama's `Net.ReadTimeout` and aiokafka's `request_timeout_ms` above the session. In a KIP-848 group, change the group's `consumer.session.timeout.ms` instead, because its clients refuse a timeout of
        their own.
    verify:
      read: The group's membership.
      shows: No member is evicted.
      wait: 30m
  - id: unblock-an-unknown-client
    title: If it is kafkajs or aiokafka, keep its handler from blocking the heartbeats
    safety: change-client
    if: a handler can block the heartbeats, as in kafkajs and aiokafka
    when: any_library_may_block
    unless: is_running == "no"
    text: *either-library
    general:
      title: Keep the handler from blocking the heartbeats
    verify:
      read: The group's membership.
      shows: No member is evicted.
      wait: 30m
  - id: end-the-pauses
    remedy: add-memory, add-cpu
    title: If `{who}`{on_host} froze, give it more memory or CPU
    tells: If it lacks neither, move it to another host.
    safety: change-client
    if: the process freezes again and again
    when: may_freeze_again
    unless: did_not_freeze
    text: >-
      It is evicted about every {loop_seconds}. Long pauses in its GC log call for more heap, and throttling for a higher
      CPU limit. If it didn't freeze, check that `heartbeat.interval.ms` is at most a third of the session.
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
