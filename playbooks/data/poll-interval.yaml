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
  first: >-
    Check the group's lag just before the eviction. With a backlog, the consumer took a full batch, and that batch was
    probably too large. If the group had kept up, the batch was small, so a call in it probably blocked. The two cases
    need different fixes. Only Java, librdkafka, kafka-python and aiokafka have this limit.
  order:
    - tell-them-apart
    - look-for-another-reason
    - cap-the-batch
    - scale-the-batch
    - one-slow-record
    - time-a-batch
    - take-fewer-records
    - more-time-by-polls
    - more-time
    - dump-the-next-owner
    - check-what-they-call
    - fix-the-dependency
    - find-the-blocked-call
    - limit-the-call
    - restart-the-last-consumer
    - one-slow-call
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
  # At most so long a record: 500 of them, a usual batch, would have been in time.
  usual_batch_fits: >-
    not (has(batches) and batches == "small") and (
    has(per_record_seconds) ? per_record_seconds > 0 and fit_records(rebalance_timeout_seconds, per_record_seconds) >= 500
    : per_record_at_most_seconds > 0 and fit_records(rebalance_timeout_seconds, per_record_at_most_seconds) >= 500)
  # librdkafka has no setting for a batch, and its poll() returns one message: it gets more time instead.
  batch_was_full: >-
    not has(per_record_seconds) and batches == "full" and not (has(library) and library == "librdkafka")
    and (not has(per_record_at_most_seconds) or fit_records(rebalance_timeout_seconds, per_record_at_most_seconds) < 500)
    and not (has(backlog_records) and has(slowest_batch_seconds)
    and backlog_records * rebalance_timeout_seconds / 2 < max(rebalance_timeout_seconds, slowest_batch_seconds))
  pace_unknown: >-
    not has(per_record_seconds) and not (has(batches) and batches == "small")
    and not (has(library) and library == "librdkafka" and has(batches) and batches == "full")
  blocked_now: urgency == "act-now" and batches == "small" and not has(loop_seconds)
  # A batch of a few records that took so long can't be made small enough.
  one_record_is_too_slow: >-
    has(per_record_seconds) ? per_record_seconds > 0 and fit_records(rebalance_timeout_seconds, per_record_seconds) < 1
    : batches == "full" and backlog_records * rebalance_timeout_seconds / 2 < max(rebalance_timeout_seconds, slowest_batch_seconds)
  # Whatever began it, each owner now inherits a backlog.
  batch_size_unknown: >-
    not has(per_record_seconds) and not (has(library) and library == "librdkafka")
    and not (has(per_record_at_most_seconds) and fit_records(rebalance_timeout_seconds, per_record_at_most_seconds) >= 500)
    and (not has(batches) or batches == "small" and has(loop_seconds) and urgency == "act-now")
  may_be_spring: not has(library) or library == "java"
  may_be_blocked: not (has(batches) and batches == "full")
  # The restart may have brought the remedy.
  restarted_since: has(deployed_at) and not has(loop_seconds) and batches == "full" and members > 0
  seen_between_polls: has(stall_seconds) and stall_seconds >= rebalance_timeout_seconds
  # After a restart it would get the same full batch. One that has come back before isn't hung.
  restart_helps: >-
    has(away_seconds) and members == 0 and urgency == "act-now" and not has(longest_silence_seconds)
    and not (has(batches) and batches == "full"
    and (not has(per_record_seconds) or fit_records(rebalance_timeout_seconds, per_record_seconds) < 500))
  call_needs_a_timeout: (call_blocked == "yes" and logs_poll_timeout != "no") or unhealthy_dependency == "no"
  batch_is_not_to_blame: logs_poll_timeout == "no" or call_blocked == "yes" or unhealthy_dependency != "unknown"
  no_call_to_search_for: logs_poll_timeout == "no" or unhealthy_dependency != "unknown"
steps:
  - id: let-it-catch-up
    remedy: wait
    title: Let it catch up
    safety: look
    if: batches finish in time again
    when: batches == "finishing"
    text: Its batches now finish in time.
    general:
      title: Let the group catch up
      text: Watch that its lag shrinks.
    verify:
      read: The group's membership and its lag.
      shows: No member leaves for a poll timeout, and lag shrinks.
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
  - id: restart-the-last-consumer
    remedy: dump-threads, restart-consumer
    title: Take {stack_dump} of `{who}`{on_host} before you restart it
    tells: If it waits for a database or service, get that fixed first.
    safety: restart
    if: the group's only consumer hangs, and hasn't come back
    when: restart_helps
    text: The group has no other member. This one rejoins only when it polls again; the dump shows which call blocks it.
    general:
      text: >-
        It rejoins only when it polls again. If the dump shows that it waits for a database or service, get that fixed
        first.
    verify:
      read: The members of the group.
      shows: A consumer reads again.
      condition: members > 0
      wait: 2m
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
  - id: check-what-they-call
    title: Check the database or service that the consumers call
    safety: look
    if: no backlog explains the delay, so a call probably blocks
    when: blocked_now
    asks:
      name: unhealthy_dependency
      question: Is the database or service slow or down?
      yes: the database or service is slow or down
      no: the database or service is healthy
    text: >-
      If it is unhealthy, call its owner. Otherwise restart the consumers. The group had kept up until it stopped, so a
      call probably blocks. A restart helps only once that call is answered.
    general:
      text: >-
        If it is unhealthy, call its owner. Otherwise restart the consumers. A restart helps only once that call is
        answered.
    verify:
      read: The group's committed offsets.
      shows: All of them move again.
      wait: 5m
  - id: fix-the-dependency
    title: Call the owner of that database or service, and get it fixed
    safety: look
    if: the database or service is slow or down
    when: unhealthy_dependency == "yes"
    text: Tell them that group `{group}` waits for it. If a consumer still hangs once it has recovered, restart that consumer.
    avoid:
      remedy: restart-consumer, restart-group
      text: Don't restart the consumers yet.
      why: They would block again.
    verify:
      read: The group's committed offsets.
      shows: All of them move again.
      wait: 5m
  - id: tell-them-apart
    title: Search the log of `{who}`{on_host} for `{poll_timeout_line}`{poll_log_needs}
    safety: look
    if: it isn't certain that it was a poll timeout
    when: confidence != "confirmed"
    unless: unhealthy_dependency == "no"
    asks:
      name: logs_poll_timeout
      question: Did it log that?
      yes: the consumer logged a poll timeout
      no: the consumer logged no poll timeout
      yes_when: has(poll_timeout_logged) or confidence == "confirmed"
    text: >-
      If it's there, {poll_timeout_fix}. It could also be: {alternatives}. The steps after this one are right for
      processing that took too long only.
    general:
      title: Search the consumer's log for `poll timeout has expired` (Java) or `MAXPOLL` (librdkafka)
      text: Without that line, the consumer was lost in another way, such as a session timeout.
    verify:
      read: The same evidence again.
      shows: One cause is left.
      condition: confidence == "confirmed"
      wait: 3m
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
    unless: no_call_to_search_for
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
      stay within half of the limit. The line is for Java. librdkafka has no such setting: take fewer messages before
      you poll again.
      If lag still grows once the evictions have ended, add consumers, because no record gets faster.
    command: max.poll.records={records_new}
    libraries:
      - for: [java, kafka-python]
        title: Set `max.poll.records={records_new}` (assuming it is the default {batch_default} now)
        text: >-
          One record takes about {per_record_seconds} ({per_record_by}). With {batch_default} records, the default of
          `max.poll.records`, a batch needs {batch_seconds} of the {rebalance_timeout_seconds} it may take. {records_new}
          records stay within half of the limit.
          If lag still grows once the evictions have ended, add consumers, because no record gets faster.
        command: max.poll.records={records_new}
      - for: [librdkafka]
        title: Process at most {records_new} messages between two polls
        text: >-
          One message takes about {per_record_seconds} ({per_record_by}). librdkafka (shown by {library_by}) has no
          setting for a batch: `max.poll.interval.ms`, here {rebalance_timeout_seconds}, runs from one call of poll() or
          consume() to the next, and a batch is what your code takes in between. {records_new} messages stay within half
          of it.
          If lag still grows once the evictions have ended, add consumers, because no record gets faster.
      - for: [aiokafka]
        title: Set `max.poll.records={records_new}` (assuming it isn't set now)
        text: >-
          One message takes about {per_record_seconds} ({per_record_by}). getmany() returns all it has unless
          `max.poll.records` bounds it; {records_new} messages stay within half of {rebalance_timeout_seconds}.
          If lag still grows once the evictions have ended, add consumers, because no record gets faster.
        command: max.poll.records={records_new}
    avoid: &heartbeats
      remedy: raise session.timeout.ms
      text: Don't raise `session.timeout.ms`.
      why: Its heartbeats were fine.
      happened: true
    general:
      title: Lower `max.poll.records` until a batch fits into half of `max.poll.interval.ms`
      text: >-
        With the default limit of 5 min and one second a record, that is 150 records instead of Java's 500. librdkafka has
        no such setting, so take fewer messages before you poll again. That can't cure one slow record, and makes no record
        faster.
    verify: &noleave
      read: The group's membership, and time-between-poll-max of this client where it is exported.
      shows: No member leaves for a poll timeout.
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
    avoid: *heartbeats
    general:
      title: Raise `max.poll.interval.ms` to twice the slowest record's time, and take one record per poll
      text: >-
        Smaller batches alone can't cure one slow record. No record gets faster, so add consumers if lag still grows. If
        pauses of over 2 minutes are then normal, give the group a `max_lag` in the bot's configuration.
    verify: *noleave
  - id: one-slow-call
    title: Search the log of `{who}`{on_host} for a call that blocked before {dropped_at}
    safety: look
    if: a full batch usually finishes in time, and this one didn't
    when: usual_batch_fits
    unless: logs_poll_timeout == "no"
    asks: *blocked
    compute:
      - name: each
        expr: 'has(per_record_seconds) ? per_record_seconds : per_record_at_most_seconds'
        unit: s
      - name: usual_batch
        when: has(batch_default)
        expr: batch_default * each
        unit: s
        show: "a poll of {batch_default} records × at most {each} a record = {usual_batch} of {rebalance_timeout_seconds}"
      - name: fits
        expr: fit_records(rebalance_timeout_seconds, each)
        unit: count
        show: "half of {rebalance_timeout_seconds} ÷ {each}, rounded down → {fits}"
    text: >-
      At its usual pace {fits} records fit well, so something in this batch took far longer: a call without a timeout, a
      lock, a stalled database. A thread dump while it happens shows it; a timeout on every outside call ends it. Only if
      a poll may bring more than {fits} (`max.poll.records` of Java, 500 unless it is set), cut it to that.
    libraries:
      - for: [java, kafka-python]
        text: >-
          At its usual pace {fits} records fit well, so something in this batch took far longer: a call without a timeout,
          a lock, a stalled database. A thread dump while it happens shows it; a timeout on every outside call ends it.
          Only if `max.poll.records` is set above {fits}, cut it to that.
      - for: [librdkafka, aiokafka]
        text: >-
          At its usual pace {fits} messages fit well, so something took far longer: a call without a timeout, a lock, a
          stalled database. A stack dump while it happens shows it; a timeout on every outside call ends it. Only if your
          code takes more than {fits} messages before it polls again, make it fewer.
    avoid:
      remedy: raise max.poll.interval.ms
      text: Don't just raise `max.poll.interval.ms`.
      why: Its usual batches fit easily.
      happened: true
    general:
      title: Search the consumer's log for a call that blocked
      text: >-
        Something in this batch took far longer than usual. A thread dump shows it while it happens, and a timeout on
        every outside call ends it.
    verify: *noleave
  - id: scale-the-batch
    remedy: lower max.poll.records
    title: Shrink batches to {share}; with Java's default of 500, set `max.poll.records={records_default}`
    tells: An estimate; it can't cure one slow record.
    safety: change-client
    if: the group had a backlog, and a full batch takes too long
    when: batch_was_full
    unless: batch_is_not_to_blame
    compute:
      - name: slow_batch
        expr: >-
          max(rebalance_timeout_seconds, seen_between_polls ? stall_seconds
          : has(slowest_batch_seconds) ? slowest_batch_seconds : delta_seconds + return_seconds)
        unit: s
      - name: share
        expr: max(1, rebalance_timeout_seconds * 50 / slow_batch)
        unit: percent
        round: down 1
        show: "the batch took up to {slow_batch}, and should take half of {rebalance_timeout_seconds}, which is {share} of that"
      - name: batch
        # A poll brings what one fetch had, which may be only part of the backlog.
        expr: 'has(backlog_records) ? min(500, backlog_records / 2) : 500'
        unit: count
        round: up 1
      - name: records_default
        expr: max(1, batch * share / 100)
        unit: count
        round: down 1
        show: "at least about {batch} records in that batch × {share} = {records_default}"
    text: >-
      The consumer was behind, so it took a large batch. {share} of that batch can be processed in half of the limit. If
      Java's `max.poll.records` is already below {batch}, take {share} of your value instead. librdkafka has no such
      setting: take that much less before you poll again.
      If lag still grows once the evictions have ended, add consumers, because no record gets faster.
    command: max.poll.records={records_default}
    libraries:
      - for: [java, kafka-python]
        title: Set `max.poll.records={records_default}` (assuming it is the default 500 now)
        tells: That can't cure one slow record.
        text: >-
          The consumer was behind, so it took a large batch. {share} of that batch can be processed in half of the limit. If
          `max.poll.records` is already below {batch}, take {share} of your value instead. If it is evicted again, halve it.
          If lag still grows once the evictions have ended, add consumers, because no record gets faster.
        command: max.poll.records={records_default}
      - for: [aiokafka]
        title: Set `max.poll.records={records_default}`, {share} of a batch of {batch}, to stay within half of the limit
        text: >-
          It was behind, and getmany() returns all it has unless `max.poll.records` bounds it. If your code takes one
          message at a time, that changes nothing: look for a slow call.
          If lag still grows once the evictions have ended, add consumers, because no record gets faster.
        command: max.poll.records={records_default}
    avoid: *heartbeats
    general:
      title: Lower `max.poll.records` until a batch fits into half of `max.poll.interval.ms`
      text: >-
        With the default limit of 5 min and one second a record, that is 150 records instead of Java's 500. librdkafka has
        no such setting, so take fewer messages before you poll again. That can't cure one slow record, and makes no record
        faster.
    verify: *noleave
  - id: time-a-batch
    title: Read what the consumer{on_host} logged before its poll timeout
    safety: look
    if: the batch may have been large, and you don't know how long a record takes
    when: pace_unknown
    unless: logs_poll_timeout == "no"
    asks: *blocked
    text: >-
      Look for a blocked call; without one, take fewer records per poll. Its exact pace is unknown: {per_record_missing}.
      Time a batch in the consumer from one poll to the next. Java has that in `time-between-poll-max` and
      `poll-idle-ratio-avg`. Divide by the records in the batch, which in Java are at most `max.poll.records` (500 by
      default). That tells how many fit into the limit. If one record alone takes that long, smaller batches can't help:
      raise `max.poll.interval.ms` to twice its time.
    libraries:
      - for: [java]
        text: >-
          The consumer's exact pace is unknown: {per_record_missing}. The consumer's metric `time-between-poll-max` shows
          its slowest batch; without it, time one from poll() to poll(). Lower `max.poll.records` until that is under
          half of `max.poll.interval.ms`. If one record alone takes that long, smaller batches can't help: raise
          `max.poll.interval.ms` to twice its time.
      - for: [librdkafka, kafka-python, aiokafka]
        text: >-
          Its exact pace is unknown: {per_record_missing}. Time your code from one poll to the next and divide by the messages it
          took in between: that tells how many fit into the limit. If one record alone takes that long, smaller batches can't help: raise
          `max.poll.interval.ms` to twice its time.
    avoid: *heartbeats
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
    if: a call blocked the consumer, or it hangs although the database or service is healthy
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
    title: If no call blocks, set `max.poll.records={batch}` (default 500)
    tells: That can't cure one slow record.
    safety: change-client
    if: no call blocks, and you don't know how long a record takes
    when: batch_size_unknown
    unless: batch_is_not_to_blame
    compute:
      - name: batch
        expr: 'has(batches) ? 1 : 10'
        unit: count
        show: "{batch} per poll, since the time a record isn't known"
    text: >-
      Note today's value to go back. Start that small, and raise it while a batch stays under half of
      `max.poll.interval.ms`. librdkafka has no such setting: take fewer messages before you poll again. If lag still grows
      once the evictions have ended, add consumers.
    command: max.poll.records={batch}
    avoid: *heartbeats
    general:
      title: Lower `max.poll.records` to a few records
      text: Raise it again while a batch stays under half of `max.poll.interval.ms`.
    verify: *noleave
  - id: more-time-by-polls
    remedy: raise max.poll.interval.ms
    title: Allow longer batches with `max.poll.interval.ms={poll_ms}` (now {rebalance_timeout_seconds})
    safety: change-client
    if: batches can't be made smaller or faster
    when: poll_ms <= 86400000
    unless: batch_is_not_to_blame
    compute:
      - name: poll_ms
        expr: stall_seconds * 1.5 * 1000
        unit: ms
        when: seen_between_polls
        round: up 10000
        show: "longest time between two polls {stall_seconds} × 1.5 = {poll_ms.exact} → `{poll_ms}` ms"
    text: >-
      If processing can't be made faster, the limit has to cover the slowest batch. By the client's own metrics it took
      {stall_seconds}, against a limit of {rebalance_timeout_seconds}. A consumer that hangs then keeps its partitions for
      {poll_ms}. This makes no record faster, and a larger backlog can bring a longer batch, so cap the batch too.
    command: max.poll.interval.ms={poll_ms}
    libraries:
      - for: [librdkafka]
        title: Set `max.poll.interval.ms={poll_ms}` (now {rebalance_timeout_seconds}), 1.5 × a {stall_seconds} poll
        command: max.poll.interval.ms={poll_ms}
    avoid: &hours
      text: Don't set it to hours to be safe.
      why: A stuck consumer would hold up its partitions and any rebalance for that long.
    general:
      title: Raise `max.poll.interval.ms` to 1.5 times the slowest batch
      text: >-
        A consumer that hangs then keeps its partitions for that long. If pauses of over 2 minutes are then normal, give
        the group a `max_lag` in the bot's configuration.
    verify:
      read: time-between-poll-max of this client, and the group's membership.
      shows: No member leaves for a poll timeout.
      wait: 30m
  - id: more-time
    remedy: raise max.poll.interval.ms
    title: Allow longer batches with `max.poll.interval.ms={poll_ms}` (now {rebalance_timeout_seconds})
    safety: change-client
    if: batches can't be made smaller or faster
    when: poll_ms <= 86400000
    unless: batch_is_not_to_blame
    compute:
      - name: slow_batch
        when: not seen_between_polls
        expr: >-
          has(slowest_batch_seconds) and (has(library) and library == "librdkafka" or not has(delta_seconds) or not has(return_seconds))
          ? max(slowest_batch_seconds, rebalance_timeout_seconds)
          : max(delta_seconds, rebalance_timeout_seconds) + return_seconds
        unit: s
        show: "from its last poll to the next, about {slow_batch}"
      - name: poll_ms
        expr: slow_batch * 1.5 * 1000
        unit: ms
        round: up 10000
        show: "{slow_batch} × 1.5 = {poll_ms.exact} → `{poll_ms}` ms"
    text: >-
      If processing can't be made faster, the limit has to cover the slowest batch, here about {slow_batch}. A consumer that
      hangs then keeps its partitions for {poll_ms}. This makes no record faster, and a larger backlog can bring a longer
      batch, so cap the batch too.
    command: max.poll.interval.ms={poll_ms}
    libraries:
      - for: [librdkafka]
        title: Set `max.poll.interval.ms={poll_ms}` (now {rebalance_timeout_seconds}), 1.5 × a {slow_batch} poll
        text: >-
          Until an evicted consumer is back, that time is an estimate. librdkafka has no setting for a batch: if your code
          takes many messages between two polls, take fewer instead. A consumer that hangs keeps its partitions for
          {poll_ms}. This makes no message faster: if lag still grows, add consumers.
        command: max.poll.interval.ms={poll_ms}
    avoid: *hours
    general:
      title: Raise `max.poll.interval.ms` to 1.5 times the slowest batch
      text: >-
        A consumer that hangs then keeps its partitions for that long. If pauses of over 2 minutes are then normal, give
        the group a `max_lag` in the bot's configuration.
    verify:
      read: The group's membership.
      shows: No member leaves for a poll timeout.
      wait: 30m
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
      calling poll() with a timeout above zero until the batch is done, and also pause any partitions that a rebalance adds.
      Then commit the batch's offsets, and resume().
    libraries:
      - for: [aiokafka]
        text: >-
          Give the batch to a task of its own, and pause() its partitions. Keep calling getmany() with a timeout above zero
          until the batch is done, and also pause any partitions that a rebalance adds. Then commit the batch's offsets, and
          resume().
    general:
      text: >-
        Set `enable.auto.commit=false`, and commit only what was processed, or a crash skips records. A framework that
        commits for you must wait too. Hand the batch to worker threads, and pause() its partitions. Keep calling poll()
        with a timeout above zero until the batch is done, and also pause any partitions that a rebalance adds. Then commit
        the batch's offsets, and resume().
    avoid:
      text: Don't poll with a zero timeout meanwhile.
      why: >-
        Such a loop keeps a CPU core busy. It can also discard records, because partitions assigned in a rebalance aren't
        paused.
    verify:
      read: The group's membership.
      shows: No member leaves for a poll timeout.
      wait: 1h
