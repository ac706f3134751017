class: poll-interval-static
meaning: >-
  A static member exceeded max.poll.interval.ms. Unlike other consumers, it then sends no LeaveGroup. It only stops its
  heartbeats, and the coordinator evicts it one session timeout later.
impact: Its partitions weren't consumed for max.poll.interval.ms plus the session timeout. Its batch is processed twice.
symptoms:
  errors: [CommitFailedException]
  logs: ["consumer poll timeout has expired", MAXPOLL]
  alerts: [KafkaGroupMemberLost, KafkaConsumerPollBudget]
runbook:
  first: >-
    Check the group's lag just before the eviction. With a backlog, the consumer took a full batch, and that batch was
    probably too large. If the group had kept up, the batch was small, so a call in it probably blocked. The two cases
    need different fixes. Only Java, librdkafka, kafka-python and aiokafka have this limit.
  order:
    - confirm-in-the-log
    - look-for-another-reason
    - cap-the-batch
    - scale-the-batch
    - one-slow-record
    - more-time
    - time-a-batch
    - take-fewer-records
    - dump-the-next-owner
    - find-the-blocked-call
    - limit-the-call
    - shorten-the-back-off
    - move-work-off
    - see-whether-it-helped
  prevent:
    - >-
      Size batches for a backlog, when every batch is full. A full batch should take at most half of
      `max.poll.interval.ms`. `kafka-oncall lint --per-record` checks that in your configuration files.
    - Give every call to a database or service a timeout, so that one slow answer can't hold up a batch.
    - Alert when a poll takes half of the limit, as `KafkaConsumerPollBudget` does.
  spring:
    - >-
      `max.poll.records` is `spring.kafka.consumer.max-poll-records`, and `max.poll.interval.ms` is
      `spring.kafka.consumer.properties.max.poll.interval.ms`.
    - >-
      A back-off between retries that sleeps in the listener's thread counts toward the limit too. Keep it short, or give
      the error handler a `ContainerPausingBackOffHandler`.
    - >-
      Spring commits when the listener returns, even without auto-commit. Set `spring.kafka.listener.ack-mode=manual` and
      `spring.kafka.listener.async-acks=true`, and commit only what was processed with acknowledge(), before you use
      worker threads.
conditions:
  smaller_batches_help: >-
    fit_records(rebalance_timeout_seconds, per_record_seconds) >= 1
    and fit_records(rebalance_timeout_seconds, per_record_seconds) < 500
  batch_was_full: >-
    not has(per_record_seconds) and batches == "full" and not (has(library) and library == "librdkafka")
    and not (has(backlog_records) and has(slowest_batch_seconds)
    and backlog_records * rebalance_timeout_seconds / 2 < max(rebalance_timeout_seconds, slowest_batch_seconds))
  # librdkafka has no setting for a batch, and its poll() returns one message. It refuses a limit above a day.
  only_the_limit_can_be_set: >-
    not has(per_record_seconds) and batches == "full" and library == "librdkafka"
    and max(rebalance_timeout_seconds, has(stall_seconds) ? stall_seconds : slowest_batch_seconds) * 1.5 <= 86400
  pace_unknown: not has(per_record_seconds) and not (has(batches) and batches == "small")
  # A batch of a few records that took so long can't be made small enough.
  one_record_is_too_slow: >-
    has(per_record_seconds) ? per_record_seconds > 0 and fit_records(rebalance_timeout_seconds, per_record_seconds) < 1
    : batches == "full" and backlog_records * rebalance_timeout_seconds / 2 < max(rebalance_timeout_seconds, slowest_batch_seconds)
  may_be_spring: not has(library) or library == "java"
  may_be_blocked: not (has(batches) and batches == "full")
  # The restart may have brought the remedy.
  restarted_since: has(deployed_at) and not has(loop_seconds) and batches == "full" and members > 0
  call_needs_a_timeout: call_blocked == "yes" and logs_poll_timeout != "no"
  batch_is_not_to_blame: logs_poll_timeout == "no" or call_blocked == "yes"
  batch_was_too_large: call_blocked == "no" and logs_poll_timeout != "no" and not (has(batches) and batches == "small")
steps:
  - id: let-it-catch-up
    remedy: wait
    title: Let it catch up
    safety: look
    if: batches finish in time again
    when: batches == "finishing"
    text: Its batches have finished in time since the restart, and nobody was evicted.
    general:
      title: Let the group catch up
      text: Watch that its lag shrinks.
    verify:
      read: The group's membership and its lag.
      shows: No member is evicted for a poll timeout, and lag shrinks.
      wait: 10m
  - id: see-whether-it-helped
    remedy: wait
    title: Wait for the next batch after the restart (at {deployed_at})
    tells: If the restart changed nothing, a consumer will be evicted again.
    safety: look
    if: the group had a backlog, and somebody restarted it after the eviction
    when: restarted_since
    text: The steps after this one are for that case.
    general:
      text: If the restart changed nothing, a consumer will be evicted again.
    verify:
      read: The group's membership and its lag.
      shows: Nobody is evicted, and lag shrinks.
      wait: 10m
  - id: dump-the-next-owner
    remedy: dump-threads
    title: Find what blocks `{next_owner}` on {next_owner_host}, with {stack_dump}
    tells: Call the owner of whatever it waits for.
    safety: look
    if: no backlog explains the delay, so a call probably blocks
    when: may_be_blocked
    text: "Java: `jstack PID`. Python: `py-spy dump --pid PID`. Look at the thread that calls poll()."
    avoid:
      remedy: restart-consumer, restart-group
      text: Don't just restart it.
      why: It would likely block again.
    general:
      title: Take a thread dump of the consumer that has the records now
      text: >-
        Use `jstack PID` for Java, or `py-spy dump --pid PID` for Python. The thread that calls poll() shows what it waits
        for.
    verify:
      read: The group's committed offsets.
      shows: All of them move again.
      wait: 5m
  - id: confirm-in-the-log
    title: Search the log of `{who}`{on_host} for `{poll_timeout_line}`{poll_log_needs}
    safety: look
    if: it isn't certain that it was a poll timeout
    when: not has(stall_seconds)
    asks:
      name: logs_poll_timeout
      question: Did it log that?
      yes: the consumer logged a poll timeout
      no: the consumer logged no poll timeout
      yes_when: has(poll_timeout_logged) or has(stall_seconds)
    text: >-
      If it's there, {poll_timeout_fix}. Look for one of `{member}` shortly before {dropped_at}. If it isn't there, the
      process paused or died.
    avoid: &notsession
      remedy: raise session.timeout.ms
      text: Don't raise `session.timeout.ms`.
      why: Failover would take longer.
    general:
      title: Search the consumer's log for `poll timeout has expired` (Java) or `MAXPOLL` (librdkafka)
      text: Without that line, the consumer was lost in another way, such as a session timeout.
    verify:
      read: The log of this client.
      shows: You know which of the two it was.
      wait: 10m
  - id: look-for-another-reason
    title: Read what `{who}`{on_host} logged just before it was lost
    tells: A gap suggests a freeze; failed requests, the network; a start, a restart.
    safety: look
    if: the consumer logged no poll timeout
    when: logs_poll_timeout == "no"
    text: >-
      After a freeze, check its GC log and CPU throttling. After failed requests, check the network to the coordinator.
      After a restart, its last lines say why it ended. Give me those lines for exact steps.
    avoid:
      remedy: lower max.poll.records, raise max.poll.interval.ms
      text: Don't change its poll settings.
      why: They cure only a poll timeout.
    general:
      text: >-
        After a gap, check its GC log and CPU throttling. After failed requests, check the network to the coordinator.
        After a restart, its last lines say why it ended.
    verify:
      read: The log of this client.
      shows: You know why it was lost.
      wait: 10m
  - id: find-the-blocked-call
    title: Search the log of `{who}`{on_host} for a call that blocked at {polled_at}
    safety: look
    if: no backlog explains the delay, so a call probably blocks
    when: batches == "small"
    unless: logs_poll_timeout == "no"
    asks: &blocked
      name: call_blocked
      question: Did a call block?
      yes: a call blocked the consumer
      no: no call blocked the consumer
    text: >-
      Restart it if it still hangs. A poll took over {rebalance_timeout_seconds}, and the group had kept up until it
      stopped. Usual reasons: a call without a timeout, a lock, a stalled database, or retries with a back-off. A timeout
      on every outside call ends it.
    avoid:
      remedy: lower max.poll.records
      text: Don't shrink its batches.
      why: It kept up before.
      happened: true
    general:
      title: Search the evicted consumer's log for the call that blocked
      text: >-
        The usual reasons are a call without a timeout, a lock, a stalled database, or retries with a back-off. A timeout
        on every outside call ends it.
    verify:
      read: The group's membership.
      shows: No member is evicted for a poll timeout.
      wait: 30m
  - id: cap-the-batch
    remedy: lower max.poll.records
    title: Process at most {records_new} records per poll; in Java, `max.poll.records={records_new}` (default 500)
    safety: change-client
    if: the group had a backlog, and a full batch takes too long
    when: smaller_batches_help
    unless: batch_is_not_to_blame
    compute:
      - name: batch_seconds
        when: has(batch_default)
        expr: batch_default * per_record_seconds
        unit: s
        show: "{batch_default} records × {per_record_seconds} a record = {batch_seconds}"
      - name: records_new
        expr: fit_records(rebalance_timeout_seconds, per_record_seconds)
        unit: count
        show: "half of {rebalance_timeout_seconds} ÷ {per_record_seconds}, rounded down → {records_new}"
    text: >-
      One record takes about {per_record_seconds} ({per_record_by}). With {batch_default} records, the default of Java's
      `max.poll.records`, a batch needs {batch_seconds} of the {rebalance_timeout_seconds} it may take. {records_new}
      stay within half of that. The line is for Java. librdkafka has no such setting: take fewer messages before you
      poll again.
      If lag still grows once the evictions have ended, add consumers, because no record gets faster.
    command: max.poll.records={records_new}
    libraries:
      - for: [java, kafka-python]
        title: Set `max.poll.records={records_new}` (assuming it is the default {batch_default} now)
        text: >-
          One record takes about {per_record_seconds} ({per_record_by}). With {batch_default} records, the default, a
          batch needs {batch_seconds} of the {rebalance_timeout_seconds} it may take. {records_new} records stay within
          half of that.
          If lag still grows once the evictions have ended, add consumers, because no record gets faster.
        command: max.poll.records={records_new}
      - for: [librdkafka, aiokafka]
        title: Process at most {records_new} messages between two polls
        text: >-
          One message takes about {per_record_seconds} ({per_record_by}), and {rebalance_timeout_seconds} may pass between
          two polls. A batch is what your code takes in between: {records_new} messages stay within half of that.
          If lag still grows once the evictions have ended, add consumers, because no record gets faster.
    avoid: *notsession
    general:
      title: Lower `max.poll.records` until a batch fits into half of `max.poll.interval.ms`
      text: >-
        With the default limit of 5 min and one second a record, that is 150 records instead of Java's 500. librdkafka has
        no such setting, so take fewer messages before you poll again. That can't cure one slow record, and makes no record
        faster.
    verify: &better
      read: The group's membership, and this client's time-between-poll-max if you export it.
      shows: No member is evicted for a poll timeout.
      wait: 30m
  - id: one-slow-record
    remedy: raise max.poll.interval.ms
    title: Set `max.poll.interval.ms={poll_ms}` (now {rebalance_timeout_seconds}), and take one record per poll
    tells: Smaller batches alone can't cure one slow record.
    safety: change-client
    if: a single record takes over half of the limit
    when: poll_ms <= 86400000
    unless: batch_is_not_to_blame
    compute:
      - name: one_record
        when: one_record_is_too_slow
        expr: 'has(per_record_seconds) ? per_record_seconds : max(rebalance_timeout_seconds, slowest_batch_seconds)'
        unit: s
      - name: poll_ms
        expr: one_record * 2 * 1000
        unit: ms
        round: up 10000
        show: "one record takes up to about {one_record}, × 2 = {poll_ms.exact} → `{poll_ms}` ms"
      - name: batch
        expr: "1"
        unit: count
        show: "{batch} record per poll"
    text: >-
      In Java that is `max.poll.records={batch}`. The evictions then end, but no record gets faster: if lag still grows,
      add consumers. A consumer that hangs keeps its partitions for {poll_ms}.
    command: max.poll.interval.ms={poll_ms}
    libraries:
      - for: [java, kafka-python, aiokafka]
        title: Set `max.poll.interval.ms={poll_ms}` (now {rebalance_timeout_seconds}) and `max.poll.records={batch}`
        tells: Smaller batches alone can't cure one slow record.
        text: &no-faster >-
          The evictions then end, but no record gets faster: if lag still grows, add consumers. A consumer that hangs keeps
          its partitions for {poll_ms}.
        command: |-
          max.poll.interval.ms={poll_ms}
          max.poll.records={batch}
      - for: [librdkafka]
        text: *no-faster
        command: max.poll.interval.ms={poll_ms}
    avoid: *notsession
    general:
      title: Raise `max.poll.interval.ms` to twice the slowest record's time, and take one record per poll
      text: >-
        Smaller batches alone can't cure one slow record. No record gets faster, so add consumers if lag still grows. If
        pauses of over 2 minutes are then normal, give the group a `max_lag` in the bot's configuration.
    verify: *better
  - id: scale-the-batch
    remedy: lower max.poll.records
    title: Shrink batches to {share}; with Java's default of 500, set `max.poll.records={records_default}`
    safety: change-client
    if: the group had a backlog, and a full batch takes too long
    when: batch_was_full
    unless: batch_is_not_to_blame
    compute:
      - name: slow_batch
        expr: 'max(rebalance_timeout_seconds, has(stall_seconds) ? stall_seconds : slowest_batch_seconds)'
        unit: s
      - name: share
        expr: max(1, rebalance_timeout_seconds * 50 / slow_batch)
        unit: percent
        round: down 1
        show: "half of the limit of {rebalance_timeout_seconds} ÷ {slow_batch} between two polls = {share}"
      - name: batch
        expr: 'has(backlog_records) ? min(500, backlog_records) : 500'
        unit: count
      - name: records_default
        expr: max(1, batch * share / 100)
        unit: count
        round: down 1
        show: "{batch} records in that batch × {share} = {records_default}"
    text: >-
      It was behind, so it took a large batch; {share} of that stays within half of the limit. If Java's
      `max.poll.records` is already below {batch}, take {share} of your value instead. librdkafka has no such setting: take
      that much less before you poll again.
      If lag still grows once the evictions have ended, add consumers, because no record gets faster.
    command: max.poll.records={records_default}
    libraries:
      - for: [java, kafka-python]
        title: Set `max.poll.records={records_default}` (assuming it is the default 500 now)
        tells: That can't cure one slow record.
        text: >-
          It was behind, so it took a large batch; {share} of that stays within half of the limit. If `max.poll.records`
          is already below {batch}, take {share} of your value instead.
          If lag still grows once the evictions have ended, add consumers, because no record gets faster.
        command: max.poll.records={records_default}
      - for: [aiokafka]
        title: Set `max.poll.records={records_default}`, {share} of a batch of {batch}, to stay within half of the limit
        text: >-
          It was behind, and getmany() returns all it has unless `max.poll.records` bounds it. If your code takes one
          message at a time, that changes nothing: look for a slow call.
          If lag still grows once the evictions have ended, add consumers, because no record gets faster.
        command: max.poll.records={records_default}
    avoid: *notsession
    general:
      title: Lower `max.poll.records` until a batch fits into half of `max.poll.interval.ms`
      text: >-
        With the default limit of 5 min and one second a record, that is 150 records instead of Java's 500. librdkafka has
        no such setting, so take fewer messages before you poll again. That can't cure one slow record, and makes no record
        faster.
    verify: *better
  - id: more-time
    remedy: raise max.poll.interval.ms
    title: Set `max.poll.interval.ms={poll_ms}` (now {rebalance_timeout_seconds}), 1.5 × a {slow_batch} poll
    safety: change-client
    if: the group had a backlog, and the client is librdkafka, which has no setting for a batch
    when: only_the_limit_can_be_set
    unless: batch_is_not_to_blame
    compute:
      - name: slow_batch
        expr: 'max(rebalance_timeout_seconds, has(stall_seconds) ? stall_seconds : slowest_batch_seconds)'
        unit: s
      - name: poll_ms
        expr: slow_batch * 1.5 * 1000
        unit: ms
        round: up 10000
        show: "{slow_batch} × 1.5 = {poll_ms.exact} → `{poll_ms}` ms"
    text: >-
      Until an evicted consumer is back, that time is an estimate. librdkafka has no setting for a batch: if your code takes
      many messages between two polls, take fewer instead. A consumer that hangs keeps its partitions for {poll_ms}.
      This makes no message faster: if lag still grows, add consumers.
    command: max.poll.interval.ms={poll_ms}
    avoid: *notsession
    general:
      title: Raise `max.poll.interval.ms` to 1.5 times the slowest batch
      text: >-
        A consumer that hangs then keeps its partitions for that long. If pauses of over 2 minutes are then normal, give
        the group a `max_lag` in the bot's configuration.
    verify: *better
  - id: time-a-batch
    title: Read what the consumer{on_host} logged before its poll timeout
    safety: look
    if: the batch may have been large, and you don't know how long a record takes
    when: pace_unknown
    unless: logs_poll_timeout == "no"
    asks: *blocked
    text: >-
      Look for a blocked call; without one, take fewer records per poll. The consumer's exact pace is unknown:
      {per_record_missing}. To measure it, time one batch from poll to poll (in Java, see `time-between-poll-max` and
      `poll-idle-ratio-avg`). Divide that by the records in the batch, which in Java are at most `max.poll.records` (500
      by default). The result tells how many records fit into the limit. If one record alone takes that long, smaller
      batches can't help: raise `max.poll.interval.ms` to twice its time.
    libraries:
      - for: [librdkafka, kafka-python, aiokafka]
        text: >-
          Its exact pace is unknown: {per_record_missing}. Time your code from one poll to the next and divide by the messages it
          took in between: that tells how many fit into the limit. If one record alone takes that long, smaller batches can't help: raise
          `max.poll.interval.ms` to twice its time.
    avoid: *notsession
    general:
      title: Time a batch from one poll to the next
      text: >-
        Java has that in `time-between-poll-max`. Divide it by the records in the batch. That tells how many fit into the
        limit. Also look in the consumer's log for a call that blocked.
    verify:
      read: Commits of this client, or its own metrics.
      shows: You know how long one record takes.
      condition: has(per_record_seconds)
      wait: 10m
  - id: limit-the-call
    remedy: restart-consumer
    title: Restart any consumer that still hangs, and give the blocked call a timeout
    tells: Before a restart, take {stack_dump}.
    safety: restart
    if: a call blocked the consumer
    when: call_needs_a_timeout
    text: >-
      The dump shows the call. With its retries, it must end well within `max.poll.interval.ms`. If the database or service
      is still slow, get that fixed first, or the consumer blocks again.
    avoid:
      remedy: lower max.poll.records
      text: Don't just shrink its batches.
      why: One blocked call is enough.
    verify:
      read: The group's membership.
      shows: No member is evicted for a poll timeout.
      wait: 30m
  - id: take-fewer-records
    remedy: lower max.poll.records
    title: Take fewer records per poll, until a batch needs under half of `max.poll.interval.ms`
    tells: That can't cure one slow record.
    safety: change-client
    if: no call blocked the consumer, and you don't know how long a record takes
    when: batch_was_too_large
    text: >-
      In Java that is `max.poll.records`; note today's value to go back. librdkafka has no such setting: take fewer
      messages before you poll again.
    avoid: *notsession
    verify: *better
  - id: shorten-the-back-off
    title: If Spring retries a failing record, keep the back-off under half of `max.poll.interval.ms`
    tells: The thread that polls sleeps through it.
    safety: change-client
    if: Spring retries a failing record with a back-off
    when: may_be_spring
    unless: logs_poll_timeout == "no"
    text: >-
      With `DefaultErrorHandler`, each single wait counts, so cap the back-off's `maxInterval`. With `@Retryable` or a
      `RetryTemplate` inside the listener, all waits of a batch add up, so leave the retries to the error handler. If you
      need longer waits, give the error handler a `ContainerPausingBackOffHandler` (Spring Kafka 2.9), which keeps polling.
      The partition still waits until that record succeeds. Don't cut the number of retries without a dead-letter topic,
      because Spring skips the record after the last one.
    verify:
      read: The group's membership.
      shows: No member is evicted for a poll timeout.
      wait: 30m
  - id: move-work-off
    title: Turn off auto-commit, then move slow work off the thread that polls
    tells: Use `{auto_commit_off}`, and commit only what was processed, or a crash skips records.
    safety: change-client
    if: the evictions keep coming back
    unless: logs_poll_timeout == "no"
    text: >-
      A framework that commits for you must wait too. Hand the batch to worker threads, and pause() its partitions. Keep
      calling poll() with a timeout above zero until the batch is done. Then commit the batch's offsets, and resume(). This
      matters more for a static member, because each batch that is too slow costs it an extra session timeout.
    general:
      text: >-
        Set `enable.auto.commit=false`, and commit only what was processed, or a crash skips records. A framework that
        commits for you must wait too. Hand the batch to worker threads, and pause() its partitions. Keep calling poll()
        with a timeout above zero until the batch is done. Then commit the batch's offsets, and resume(). This matters more
        for a static member, because each batch that is too slow costs it an extra session timeout.
    avoid:
      text: Don't poll with a zero timeout meanwhile.
      why: >-
        Such a loop keeps a CPU core busy. It can also discard records, because partitions assigned in a rebalance aren't
        paused.
    verify: *better
