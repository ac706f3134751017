class: limit-reached
meaning: A client or broker has reached a configured limit.
impact: Whatever exceeds the limit fails, and so does every retry.
symptoms:
  errors: [GROUP_MAX_SIZE_REACHED, INVALID_SESSION_TIMEOUT]
  logs: ["Too many open files", "timed out while waiting for producer to flush outstanding"]
runbook:
  first: Read the error in the log of the client or broker. It names the limit.
  order: [resize-the-logged-group, resize-the-group]
steps:
  - id: resize-the-group
    remedy: remove-consumers, raise group.max.size
    title: Run fewer consumers, or raise the brokers' `{setting}`
    safety: look
    if: the group is full
    when: has(setting)
    text: Raising it takes a rolling restart.
    general:
      title: Run fewer consumers, or raise the brokers' `group.max.size`
    verify: &fixed
      read: The log of the process that hit the limit.
      shows: The error is gone.
      wait: 5m
  - id: resize-the-logged-group
    remedy: remove-consumers, raise group.max.size
    title: Run fewer consumers, or raise the brokers' `group.max.size`
    safety: look
    if: the group is full
    when: reason == "group-full"
    text: With `group.protocol=consumer` it is `group.consumer.max.size`. Raising it takes a rolling restart.
    verify: *fixed
  - id: raise-open-files
    title: Raise that process's open file limit (`ulimit -n`)
    safety: restart
    if: a process has too many open files
    when: reason == "too-many-open-files"
    text: Under systemd it is `LimitNOFILE`; a broker needs 100000 or more. If sockets keep growing, a client leaks connections.
    verify: *fixed
  - id: raise-fetch-size
    remedy: raise max.partition.fetch.bytes
    title: Raise `max.partition.fetch.bytes` to the topic's `max.message.bytes`
    safety: change-client
    if: a record is too large to fetch
    when: reason == "record-too-large"
    text: In Sarama it is `Consumer.Fetch.Max`.
    verify: *fixed
  - id: fit-the-timeout
    remedy: change timeouts
    title: Set the client's timeout within the brokers' limits
    safety: change-client
    if: the brokers refuse the client's timeout
    when: reason == "timeout-refused"
    text: >-
      They are `group.min.session.timeout.ms`, `group.max.session.timeout.ms` and `transaction.max.timeout.ms`. Keep a
      session timeout above `heartbeat.interval.ms` and at most `max.poll.interval.ms`, or the client may not start.
    verify: *fixed
  - id: raise-read-timeout
    title: Raise `Net.ReadTimeout` above `Consumer.Group.Rebalance.Timeout`
    safety: change-client
    if: Sarama logs a read timeout
    when: reason == "read-timeout"
    text: A join is answered only when the rebalance ends.
    verify: *fixed
  - id: raise-flush-timeout
    remedy: raise offset.flush.timeout.ms
    title: Raise the worker's `offset.flush.timeout.ms`
    safety: change-client
    if: Connect times out while it flushes offsets
    when: reason == "flush-timeout"
    text: Or lower its producer's `buffer.memory`, so that there is less to flush.
    verify: *fixed
