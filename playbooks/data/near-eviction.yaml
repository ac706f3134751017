class: near-eviction
meaning: >-
  A consumer took over half of max.poll.interval.ms between two polls, or garbage collection paused it for over a third of
  its session timeout. It wasn't evicted.
impact: >-
  Its partitions waited that long. A slower batch or a longer pause would evict it, and its last records would then be
  processed twice.
symptoms:
  names: [near miss, poll budget, GC pause]
  alerts: [KafkaConsumerPollBudget, KafkaConsumerGCNearSessionTimeout]

runbook:
  example:
    records_per_poll: 10
    poll_limit_now_ms: 300000
    poll_limit_needed_ms: 600000
    and_start_it: ""

verify:
  read: The consumers' metrics.
  shows: No poll takes half of its limit, and no GC pause a third of the session.
  wait: 30m

decide_by: stall
branches:
  - id: long-poll
    if: a poll took long, and has finished
    steps:
      # The metrics don't show whether one record was slow, or the batch large. This step cures both.
      - id: one-slow-record
        uses: poll-interval/one-slow-record
        general: {title: Allow more time and fewer records per poll}
        tells: In return, a hang is noticed later.
        diff: |-
          - max.poll.interval.ms={poll_limit_now_ms}
          + max.poll.interval.ms={poll_limit_needed_ms}  # {poll_limit_caveat}
          + max.poll.records={records_per_poll}  # {records_per_poll_caveat}
        avoid:
          remedy: restart-consumer, restart-group
          text: Don't restart it just for this.
          why: It is polling again, so a restart alone would only cost a rebalance.

      - id: move-work-off
        uses: poll-interval/move-work-off
        unless: poll_loop == "framework"
        if: polls still take over half of the limit

  - id: running-poll
    if: the poll is still running
    steps:
      - id: dump-threads
        uses: slow-batch/dump-threads
        title: Find what `{who}`{on_host} waits for, with {stack_dump}

  - id: gc-pause
    if: garbage collection paused it
    steps:
      - id: long-collections
        uses: session-timeout/long-collections
        tells: Its GC log shows which collections were long.
