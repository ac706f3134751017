class: poll-interval
meaning: >-
  The consumer exceeded max.poll.interval.ms between two calls of poll(), and left the group. Its heartbeats were fine.
impact: >-
  Its partitions are reassigned and its batch is processed twice. If processing stays that slow, it happens again on the
  same records.
symptoms:
  names: [eviction trigger, poll timeout]
  errors: [CommitFailedException, UNKNOWN_MEMBER_ID]
  logs: ["consumer poll timeout has expired", "Application maximum poll interval", MAXPOLL, "Heartbeat poll expired"]
  alerts: [KafkaGroupMemberLost, KafkaGroupUnknownMember, KafkaConsumerPollBudget]

runbook:
  example:
    poll_delay: too-much-work
    records_per_poll: 10
    records_per_poll_by: A batch should take at most half of the limit.
    logged_batch_records: 500
    poll_limit_now_ms: 300000
    poll_limit_needed_ms: 600000
    poll_limit_needed_by: Twice as long is a guess.
    and_start_it: ""
  same_as:
    one-slow-record: cap-the-batch
    collect-fewer-messages: cap-the-batch
    shrink-the-backlogs-batches: cap-the-batch
    check-what-they-share: check-what-they-call
    fix-what-its-log-names: check-what-they-call
    rule-out-a-hang: find-the-blocked-call
    dump-the-next-owner: find-the-blocked-call
    try-smaller-batches: find-the-blocked-call
  sign: >-
    The consumer logs `poll timeout has expired` (librdkafka: `MAXPOLL`), and leaves by itself.
  fix: >-
    After a backlog, {poll_timeout_fix}. If a few records take that long, raise `max.poll.interval.ms`. If a call hangs,
    give it a timeout. If the application stops calling poll(), pause its partitions and keep polling.
  prevent:
    - >-
      Size batches for a backlog, when every batch is full. A full batch should take at most half of
      `max.poll.interval.ms`. `kafka-oncall lint --per-record` checks that in your configuration files.
    - Give every call to a database or service a timeout.
    - Alert when a poll takes half of the limit, as `KafkaConsumerPollBudget` does with Java's `time-between-poll-max`.
    - With cooperative rebalancing, the other consumers keep reading while one is evicted. It prevents no poll timeout.
  spring:
    - >-
      Set `spring.kafka.consumer.properties.max.poll.records` and `spring.kafka.consumer.properties.max.poll.interval.ms`.
      With Spring Cloud Stream, the settings of the binder or of a binding override these.
    - >-
      Spring commits when the listener returns, even without auto-commit. Set `spring.kafka.listener.ack-mode=manual` and
      `spring.kafka.listener.async-acks=true`, and commit only what was processed with acknowledge(), before you use
      worker threads.

avoid:
  remedy: raise session.timeout.ms
  text: Don't raise `session.timeout.ms`.
  why: It only covers heartbeats.
verify:
  read: The group's membership.
  shows: Nobody is evicted for a poll timeout.
  wait: 30m

conditions:
  needs_smaller_batches_too: has(records_per_poll) and poll_delay in ["slow-call", "blocked-call", "same-offset"]
  batch_has_no_setting: poll_delay == "too-much-work" and not has(records_per_poll)
  # While a service stalls, its callers may hang in a call, or have stopped polling on purpose.
  hang_is_known: (unhealthy_dependency == "yes" and not has(stopped_together)) or never_ends == "yes"
  # Whoever has said that a call hung has read a log or a thread dump already.
  needs_no_dump: has(stopped_together) or never_ends == "yes"
  all_stopped_at_once: reason == "shared-service" and poll_delay in ["too-much-work", "slow-call", "blocked-call"]
  batch_may_be_large: >-
    (not has(batches) or batches == "full") and not has(dependency_errors) and
    call_blocked == "unknown" and unhealthy_dependency != "yes" and never_ends != "yes"
  # Consumers that stopped together have been asked about their service already.
  group_stands_still: urgency == "act-now" and batches == "small" and not has(loop_seconds) and not has(stopped_together)
  log_names_later_record: logged_offset != offset
  has_spring_listener: framework == "spring" and poll_loop == "own"

steps:
  - id: check-what-they-share
    when: all_stopped_at_once
    if: all consumers stopped together
    title: &check-the-service Check the database or service that the consumers call
    text: Consumers that stop together usually wait for the same thing.
    safety: look
    asks: &is-it-down
      name: unhealthy_dependency
      question: Is it slow or down?
      yes: the database or service is slow or down
      no: the database or service is healthy
    verify: &moves {read: The group's committed offsets., shows: All of them move again., wait: 5m}

decide_by: poll_delay
branches:
  - id: too-much-work
    if: a poll brings too much work (lag was high before the eviction)
    then: slow-call
    steps:
      - id: cap-the-batch
        was: [scale-the-batch, take-fewer-records, smaller-batches]
        title: Take fewer records per poll{and_start_it}
        tells: "{records_per_poll_by}"
        text: >-
          Note today's value to go back. Raise it again while a batch takes under half of `max.poll.interval.ms`. No record
          gets faster, so add consumers if lag still grows.
        diff: &fewer |-
          - max.poll.records={logged_batch_records}
          + max.poll.records={records_per_poll}  # {records_per_poll_caveat}
        libraries:
          - for: [librdkafka]
            title: Handle at most {records_per_poll} messages between two polls{and_start_it}
            tells: "{records_per_poll_by}"
            text: >-
              librdkafka has no setting for that, so change the code that collects them. No message gets faster, so add
              consumers if lag still grows.
            diff: |-
              + consumer.consume(num_messages={records_per_poll}, timeout=1)  # in Python
          - for: [aiokafka]
            text: That helps only with getmany(). No record gets faster, so add consumers if lag still grows.
        safety: change-client
        remedy: lower max.poll.records

      - id: collect-fewer-messages
        when: batch_has_no_setting
        if: its library has no setting for the size of a batch
        title: If its code handles several messages between two polls, take fewer{and_start_it}
        tells: Otherwise check with {stack_dump} whether a call hangs or is only slow.
        text: >-
          Its library has no setting for that, so change the code that collects them, such as `num_messages` of consume() in
          Python. No message gets faster, so add consumers if lag still grows.
        safety: change-client
        remedy: lower max.poll.records

      - id: rule-out-a-hang
        when: work_ends == "no"
        unless: call_blocked == "no"
        if: the evictions go on, and nothing shows that a batch ever ends
        title: Find what `{who}`{on_host} did last, in its log or {stack_dump}
        text: >-
          If the consumer went on with its batch later, the work was only slow. If no thread works on its records, it isn't
          calling poll().
        safety: look
        remedy: dump-threads
        asks:
          name: never_ends
          question: Did it hang for good?
          yes: a call hung
          no: the work was only slow
          if_yes: blocked-call

  - id: slow-call
    if: the work is only slow (a few records take too long, and the consumer finishes late)
    then: it-goes-on
    steps:
      - id: more-time
        was: [more-time-by-polls, double-the-limit]
        unless: needs_smaller_batches_too
        title: Allow more time between polls{and_start_it}
        tells: &cost "{poll_limit_needed_by} In return, a hang is noticed later."
        text: &no-faster No record gets faster, so find what is slow, and add consumers if lag still grows.
        diff: &longer |-
          - max.poll.interval.ms={poll_limit_now_ms}
          + max.poll.interval.ms={poll_limit_needed_ms}  # {poll_limit_caveat}
        libraries:
          - for: [librdkafka]
            text: &doubled-in-javascript >-
              No message gets faster, so find what is slow, and add consumers if lag still grows. Confluent's JavaScript
              client doubles the limit in its KafkaJS API, so give it half of this value.
        safety: change-client
        remedy: raise max.poll.interval.ms

      - id: one-slow-record
        when: needs_smaller_batches_too
        if: a poll may bring several such records
        title: Allow more time and fewer records per poll{and_start_it}
        general: {title: Also take fewer records per poll}
        tells: *cost
        text: No record gets faster, so find what is slow.
        diff: |-
          - max.poll.interval.ms={poll_limit_now_ms}
          + max.poll.interval.ms={poll_limit_needed_ms}  # {poll_limit_caveat}
          - max.poll.records={logged_batch_records}
          + max.poll.records={records_per_poll}  # {records_per_poll_caveat}
        libraries:
          - for: [librdkafka]
            title: Allow more time and at most {records_per_poll} messages between two polls{and_start_it}
            tells: *cost
            text: *doubled-in-javascript
            diff: *longer
        safety: change-client
        remedy: raise max.poll.interval.ms, lower max.poll.records

  - id: blocked-call
    if: a call hangs (the consumer doesn't come back by itself)
    then: it-goes-on
    steps:
      - id: fix-what-its-log-names
        when: has(dependency_errors)
        if: its log has failed calls to a database or service
        title: Check the database or service that `{who}`{on_host} waits for, and get it fixed
        tells: Its log has {dependency_errors} errors from calls to it.
        text: >-
          Each failed call holds up the batch. If it is healthy, check the consumer's connection pool and its network. Once
          the calls succeed, restart any consumer that still hangs.
        safety: look
        avoid: &not-yet
          remedy: restart-group
          text: Don't restart the group yet.
          why: It would block again.
        verify: *moves

      - id: dump-the-next-owner
        when: has(next_owner)
        unless: needs_no_dump
        if: the next owner of its records hangs too
        title: Find what blocks `{next_owner}` on {next_owner_host}, with {stack_dump}
        tells: Call the owner of whatever it waits for.
        text: "Java: `jstack PID`. Python: `py-spy dump --pid PID`. Look at the thread that calls poll()."
        safety: look
        remedy: dump-threads
        avoid: *not-yet
        verify: *moves

      - id: restart-the-last-consumer
        when: consumer_hangs == "yes"
        if: it still hangs
        title: Take {stack_dump} of `{who}`{on_host}, then restart it
        tells: If it waits for a service, fix that first.
        text: It rejoins only when it polls again. If its process has exited, the end of its log says why.
        safety: restart
        remedy: dump-threads, restart-consumer
        avoid: &no-more-time
          remedy: raise max.poll.interval.ms
          text: Don't raise `max.poll.interval.ms` for a hang.
          why: It would stall longer.
        verify: &is-back
          read: The members of the group.
          shows: It is back.
          condition: members >= baseline_members
          wait: 2m

      - id: restart-the-task
        when: consumer_hangs == "yes"
        if: a sink connector's task still hangs
        title: Restart task {connector_task} of the connector
        tells: If its destination is down, get that fixed first.
        text: >-
          A thread dump of its worker shows the call, so take one before. The task repeats what it hadn't committed.
        command: curl -sS -X POST "$CONNECT"/connectors/{connector_path}/tasks/{connector_task}/restart
        safety: restart
        remedy: restart-task
        avoid:
          remedy: restart-worker
          text: Don't restart the worker.
          why: That interrupts its other connectors.
        verify: *is-back

      - id: check-what-they-call
        when: group_stands_still
        unless: has(dependency_errors)
        if: the whole group stands still, or its log has failed calls
        title: *check-the-service
        text: The group had kept up until it stopped. A restart helps only once that call is answered.
        general:
          text: A restart helps only once the call is answered. If the service is healthy, check the consumer's connection pool and its network.
        safety: look
        asks: *is-it-down
        verify: *moves

      - id: fix-the-dependency
        when: unhealthy_dependency == "yes"
        if: the database or service is slow or down
        title: Call the owner of that database or service, and get it fixed
        text: Tell them that group `{group}` waits for it. Once it has recovered, restart any consumer that still hangs.
        safety: look
        avoid: *not-yet
        verify: *moves

      - id: find-the-blocked-call
        was: [one-slow-call, time-a-batch]
        unless: hang_is_known
        title: Find what `{who}`{on_host} did last, in its log or {stack_dump}
        text: >-
          A call hangs if it never ends by itself, as with a lock or a missing timeout. If the consumer went on later, or
          exited at its next commit, the work was only slow. If no thread works on its records, it isn't calling poll().
        general:
          text: >-
            Use `jstack PID` for Java, or `py-spy dump --pid PID` for Python, also on a consumer that has taken over its
            records and hangs too. A call hangs if it never ends by itself, as with a lock or a missing timeout. If the
            consumer went on later, or exited at its next commit, the work was only slow. If no thread works on its records,
            it isn't calling poll(). If you can't tell, taking fewer records per poll harms nothing.
        safety: look
        remedy: dump-threads
        asks:
          name: call_blocked
          question: Did it hang for good?
          yes: a call hung
          no: the work was only slow
          if_no: slow-call

      - id: try-smaller-batches
        when: batch_may_be_large
        unless: library == "librdkafka"
        if: you can't tell whether it hung, or had a backlog
        title: Take fewer records per poll{and_start_it}
        tells: "{records_per_poll_by}"
        text: That harms nothing. Note today's value to go back.
        diff: *fewer
        safety: change-client
        remedy: lower max.poll.records

      - id: limit-the-call
        unless: reader == "connect-sink"
        title: Give the call that hung a timeout, and restart the consumer with it
        tells: Don't commit a record whose call timed out.
        text: With its retries, the call must end well within `max.poll.interval.ms`.
        libraries:
          - for: [java]
            diff: |-
              - reply.get();  // for example
              + reply.get(10, TimeUnit.SECONDS);
          - for: [kafka-python]
            diff: |-
              - requests.post(url, json=order)  # for example
              + requests.post(url, json=order, timeout=10)
        safety: restart
        remedy: restart-consumer
        avoid: *no-more-time

      - id: limit-the-connectors-call
        when: reader == "connect-sink"
        if: it is a sink connector
        title: Set the connector's own timeout for calls to its destination
        tells: With its retries, a write must end well within `max.poll.interval.ms`.
        text: The connector's manual names that setting. A changed configuration restarts its tasks.
        safety: change-client
        avoid: *no-more-time

      - id: shrink-the-backlogs-batches
        when: has(loop_seconds)
        unless: library == "librdkafka"
        if: the evictions go on after the hang has ended
        title: Take fewer records per poll
        tells: The hang has left a backlog, so every batch is full now.
        text: Note today's value, and go back to it once the group has caught up.
        general: {text: Go back to today's value once the group has caught up.}
        diff: *fewer
        safety: change-client
        remedy: lower max.poll.records

  - id: same-offset
    if: each eviction leaves the same offset behind
    then: blocked-call
    steps:
      - id: look-for-a-failing-record
        if: no log of it was given
        title: Search the log of `{who}`{on_host} for errors at offset {offset} of {partition}
        general:
          title: Search the consumer's log for errors at that offset
          text: Retries of one record can outlast the limit, and so can a slow batch.
        text: >-
          Retries of one record can outlast the limit, and so can a slow batch. The errors may name another record, so give
          me that log for exact steps.
        safety: look
        asks:
          name: fails_on_record
          question: Does it keep failing on a record?
          yes: the consumer fails on a record
          no: the consumer doesn't fail on a record
          if_yes: bad-record
        verify: *moves

  - id: bad-record
    if: it keeps failing on one record (its log has that record's error)
    steps:
      - id: read-the-logged-record
        uses: crash-loop/read-the-logged-record
        when: log_names_later_record
        if: the log names a later offset than the committed one
        avoid: &same-record
          remedy: raise max.poll.interval.ms
          text: Don't raise `max.poll.interval.ms`.
          why: The record would still fail.

      - id: handle-the-later-record
        uses: crash-loop/handle-the-later-record
        general:
          title: Have the consumer catch that error, and send the record to a dead-letter topic
          text: The records between the committed offset and that one may be unprocessed.
        when: log_names_later_record
        if: the log names a later offset than the committed one

      - id: read-the-record
        uses: crash-loop/read-the-record
        unless: log_names_later_record
        if: it fails at the committed offset
        general:
          title: Read the record at that offset, and keep a copy
          text: If its log names no offset, a later record may be the bad one.
        avoid: *same-record

      - id: handle-the-record
        uses: crash-loop/handle-the-record
        when: skippable == "no"
        unless: log_names_later_record
        if: it fails at the committed offset, and that record may be a good one

      - id: skip-the-record
        uses: crash-loop/skip-the-record
        when: skippable == "yes"
        if: the log repeatedly shows that the record at the committed offset can't be deserialized

  - id: release
    if: the group kept up until a deploy, and has committed nothing since
    then: blocked-call
    steps:
      - id: roll-back-the-release
        if: the trouble began with that deploy
        title: Roll back the deploy of {released_at}
        tells: If that was only a restart, find what blocks the consumers instead, with {stack_dump}.
        text: The previous version kept up, and the new consumers haven't finished one batch.
        general: {title: Roll it back}
        safety: restart
        remedy: roll-back
        verify: *moves

  - id: no-work
    if: it had no records to process
    then: not-polling
    steps:
      - id: find-why-it-stopped-polling
        if: no record was written for it since before its last poll
        title: Find what keeps `{who}`{on_host} from polling, with {stack_dump}
        tells: If it still hangs, restart it afterwards.
        text: Look between two polls for a wait that needs no record, such as a sleep, a lock or a scheduled task.
        safety: look
        remedy: dump-threads
        avoid:
          remedy: lower max.poll.records, raise max.poll.interval.ms
          text: Don't change its poll settings.
          why: They only help with slow work.

  - id: not-polling
    if: the application isn't calling poll() (it waits for room in a queue, or has abandoned the consumer)
    steps:
      - id: keep-polling
        unless: poll_loop == "framework"
        title: Pause its partitions and keep polling, or close the consumer if it is abandoned
        tells: While paused, poll() returns no records, and the consumer stays in its group.
        text: >-
          Where the application waits, as for room in a queue, call pause() and go on calling poll() with a timeout above
          zero. Also pause any partitions that a rebalance adds, and call resume() once there is room. If one thread serves
          several consumers, it must poll each of them.
        safety: change-client
        avoid:
          remedy: raise max.poll.interval.ms
          text: Don't raise `max.poll.interval.ms`.
          why: Its partitions would only be stuck for longer.

  - id: it-goes-on
    if: the evictions go on
    steps:
      - id: tell-them-apart
        was: [confirm-in-the-log]
        when: has(alternatives)
        if: it isn't certain that it was a poll timeout
        title: Search the log of `{who}`{on_host} for `{poll_timeout_line}`{poll_log_needs}
        text: "It could also be: {alternatives}."
        safety: look
        asks:
          name: logs_poll_timeout
          question: Did it log that?
          yes: the consumer logged a poll timeout
          no: the consumer logged no poll timeout
          yes_when: has(poll_timeout_logged)
          if_no: another-cause
        verify:
          read: The same evidence again.
          shows: One cause is left.
          condition: confidence == "confirmed"
          wait: 3m

      - id: shorten-the-back-off
        when: has_spring_listener
        if: Spring retries a failing record with a back-off
        title: Keep Spring's back-off between retries under half of `max.poll.interval.ms`
        tells: The thread that polls sleeps through it.
        text: >-
          With `DefaultErrorHandler`, each single wait counts, so cap the back-off's `maxInterval`. With `@Retryable`, all
          waits of a batch add up. For longer waits, give the error handler a `ContainerPausingBackOffHandler` (Spring
          Kafka 2.9), which keeps polling. Don't cut the number of retries without a dead-letter topic, because Spring
          skips the record after the last one.
        safety: change-client

      - id: move-work-off
        unless: poll_loop == "framework"
        title: Turn off auto-commit, then give slow work to a worker thread, and pause() until it is done
        tells: Use `{auto_commit_off}`, and commit only what was processed, or a crash skips records.
        text: >-
          A framework that commits for you must wait too. Hand the batch to worker threads, and pause() its partitions. Keep
          calling poll() with a timeout above zero until the batch is done, and also pause any partitions that a rebalance
          adds. Then commit the batch's offsets, and resume().
        libraries:
          - for: [java]
            text: A framework that commits for you must wait for the worker too.
            diff: |-
              + // in onPartitionsAssigned: if (busy) consumer.pause(partitions);
                var batch = consumer.poll(Duration.ofSeconds(1));
              - handle(batch);
              + if (!batch.isEmpty()) {
              +   consumer.pause(consumer.assignment());
              +   work = worker.submit(() -> handle(batch));
              +   busy = true;
              + } else if (busy && work.isDone()) {
              +   work.get();  // a failure must not be committed
              +   consumer.commitSync();
              +   consumer.resume(consumer.paused());
              +   busy = false;
              + }
          - for: [aiokafka]
            text: >-
              Give the batch to a task of its own, and pause() its partitions. Keep calling getmany() with a timeout above
              zero until the batch is done, and also pause any partitions that a rebalance adds. Then commit the batch's
              offsets, and resume().
        safety: change-client
        avoid:
          text: Don't poll with a zero timeout meanwhile.
          why: >-
            Such a loop keeps a CPU core busy. It can also discard records, because partitions assigned in a rebalance
            aren't paused.

  - id: busy-worker
    if: a Kafka Connect worker logs `worker poll timeout has expired`
    steps:
      - id: free-the-worker
        if: it is a worker, and none of its tasks' consumers
        title: Find the connector or task that held up the Connect worker
        tells: If that is only slow, raise the workers' `rebalance.timeout.ms`.
        text: That line ends with the worker's last action, such as stopping a task.
        safety: look
        remedy: dump-threads
        avoid:
          remedy: lower max.poll.records, raise max.poll.interval.ms
          text: Don't change the consumers' poll settings.
          why: A worker doesn't use them.

  - id: another-cause
    if: its log has no `poll timeout has expired` (librdkafka has `MAXPOLL`)
    steps:
      - id: look-for-another-reason
        title: Read what `{who}`{on_host} logged just before it was lost
        tells: A gap suggests a freeze; failed requests, the network; a start, a restart.
        text: >-
          After a freeze, check its GC log and CPU throttling. After failed requests, check the network to the coordinator.
          After a restart, its last lines say why it ended.
        safety: look
        avoid:
          remedy: lower max.poll.records, raise max.poll.interval.ms
          text: Don't change its poll settings.
          why: They cure only a poll timeout.
        verify: {read: The log of this client., shows: You know why it was lost., wait: 10m}

  - id: changed
    if: somebody has restarted the consumers since
    then: too-much-work
    steps:
      - id: see-whether-it-helped
        when: poll_delay == "changed"
        if: nobody has been evicted since then
        title: Wait for the first batches after the restart
        tells: Change more only if a consumer is evicted again.
        text: The restart may have brought the fix.
        safety: look
        remedy: wait
        verify: &drains {read: The group's membership and its lag., shows: "Nobody is evicted, and lag shrinks.", wait: 10m}

  - id: over
    if: the fix is in
    steps:
      - id: let-it-catch-up
        when: not has(raised_poll_limit_seconds)
        if: batches finish in time again
        title: Let it catch up
        text: Its batches now finish in time.
        general: {text: Its lag should shrink.}
        safety: look
        remedy: wait
        verify: *drains

      - id: wait-for-the-new-limit
        when: has(raised_poll_limit_seconds)
        if: the limit has been raised since
        title: Wait to see whether the new limit of {raised_poll_limit_seconds} is enough
        general: {title: Wait to see whether that is enough}
        text: Change more only if a consumer is evicted again.
        safety: look
        remedy: wait
        verify: *drains
