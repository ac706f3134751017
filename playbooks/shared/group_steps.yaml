# Steps that several playbooks about groups share. A step names one in `uses`, and its own keys replace these.
steps:
  - id: ask-about-a-restart
    if: you don't know whether its process lived
    title: Check the uptime of `{who}`{on_host}, which went silent
    text: >-
      A longer timeout helps a process that lives on. After a crash, it only prolongs the outage. A restart doesn't count
      if the consumer had rejoined by itself before it.
    safety: look
    asks:
      name: restarted
      question: Has it restarted or exited since?
      yes: the consumer's process has restarted or exited
      no: the consumer's process lived through its eviction
    verify: {read: The start time of the process., shows: You know whether it lived., wait: 10m}

  - id: longer-session
    title: As a stopgap, lengthen the session
    tells: "{session_needed_by} In return, a crash is noticed later."
    text: >-
      Set it on every consumer, and leave `heartbeat.interval.ms` as it is. It must stay within the brokers'
      `group.max.session.timeout.ms`. Nothing is read during the silence, so go on looking for its cause.
    diff: |-
      - session.timeout.ms={session_now_ms}
      + session.timeout.ms={session_needed_ms}  # or {session_other_names}
    kip848:
      title: Set `consumer.session.timeout.ms={session_needed_ms}` for the group (now {session_now_ms})
      tells: In return, a crash is noticed later.
      text: KIP-848 clients refuse a session timeout of their own. Nobody has to restart.
      command: >-
        kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type groups --entity-name {group}
        --add-config consumer.session.timeout.ms={session_needed_ms}
      safety: change-broker
    safety: change-client
    remedy: raise session.timeout.ms
    verify: {read: The group's membership., shows: No member is evicted., wait: 30m}

  - id: end-the-crashes
    title: Fix what ended the process, by its exit code and last log lines
    tells: "`OutOfMemoryError` or exit code 137 calls for more memory, or smaller fetches."
    text: >-
      On Kubernetes, use `kubectl logs --previous`. If it died of a rejected commit, it had paused before, so check GC and
      CPU throttling. If it was stopped on purpose, let it close its consumer, and make it start faster.
    safety: change-client
    avoid:
      remedy: raise session.timeout.ms
      text: Don't raise `session.timeout.ms` for a crash.
      why: Each one would stop the group for longer.
    verify: {read: The group's membership., shows: No further member is lost., wait: 30m}

  - id: commit-less-often
    when: has(behind_commits)
    if: librdkafka logs that a heartbeat was "possibly held back" by a commit
    title: Commit once a second, and not after each message
    tells: Commit only what was processed. Skip this if it commits rarely already.
    text: >-
      Heartbeats and commits share one connection, and the coordinator answers them in order. A crash then repeats up to a
      second of messages. A slow link or coordinator holds heartbeats back too.
    safety: change-client
    verify: {read: The group's membership., shows: No member is evicted., wait: 15m}

  - id: cooperative-assignor
    when: has(cooperative_assignor)
    if: a classic group uses an eager assignor, and its library has a cooperative one
    title: Switch `partition.assignment.strategy` to {cooperative_assignor}
    tells: "{cooperative_switch}"
    text: With `{assignor}`, all members stop at each rebalance. Afterwards they go on reading the partitions that they keep.
    safety: change-client
    remedy: change partition.assignment.strategy
    avoid:
      text: Don't switch assignors in a single rolling restart.
      why: Members with no assignor in common can't form a group.
    verify: {read: The group's lag., shows: It no longer jumps at each rebalance., wait: 15m}
