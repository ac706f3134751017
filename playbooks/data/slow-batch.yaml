class: slow-batch
meaning: A consumer has been processing one batch for minutes. It still sends heartbeats, so it keeps its partitions.
impact: >-
  Lag grows on its partitions. When max.poll.interval.ms runs out, the consumer leaves the group, and another consumer
  reprocesses the batch.
symptoms:
  alerts: [KafkaGroupStandsStill, KafkaConsumerPollBudget, last-poll-seconds-ago]
runbook:
  order:
    - read-its-log
    - check-what-they-share
    - dump-threads
    - check-what-it-waits-for
    - give-the-call-a-timeout
    - smaller-batches
    - allow-long-batches
conditions:
  set_apart: shared == "leader" or shared == "host" or shared == "client"
steps:
  - id: see-whether-it-commits
    remedy: roll-back
    title: Check whether the consumers of `{group}` commit
    tells: If not, and this was a release, roll it back.
    safety: look
    if: the consumers have committed nothing since they started
    when: has(started)
    text: With `enable.auto.commit=false` the application must commit by itself.
    avoid:
      remedy: reset-offsets
      text: Don't reset offsets.
      why: You could skip unprocessed records.
    verify:
      read: The group's committed offsets.
      shows: They move again.
      wait: 5m
  - id: check-what-they-share
    title: Check the database or service that these consumers call
    safety: look
    if: no consumer of the group commits
    when: all == "yes"
    text: When {consumers} consumers stop together, they usually wait for the same thing. They go on once it answers.
    avoid:
      remedy: restart-group
      text: Don't restart them yet.
      why: They would block again.
    general:
      text: Consumers that stop together usually wait for the same thing. They go on once it answers.
    verify: &moves
      read: The group's committed offsets.
      shows: All of them move again.
      wait: 5m
  - id: check-what-sets-them-apart
    title: Check {suspect}
    tells: Only {suffering} depend on it.
    safety: look
    if: only the partitions of one leader, host or client id have stopped
    when: set_apart
    text: >-
      The group keeps up on {sibling}. For a broker, check that the consumers reach its advertised address. For a host
      or a client id, compare its network, version and settings with the others'.
    general:
      title: Check the broker, host or client that only those partitions share
      text: For a broker, check that the consumers reach its advertised address. Otherwise compare network, version and settings.
    verify:
      read: The group's committed offsets.
      shows: All of them move again.
      wait: 5m
  - id: read-its-log
    remedy: restart-consumer
    title: Read the log of `{consumer}` on {host}
    tells: Fix any error; otherwise take {stack_dump} and restart it.{same_for_others}
    safety: look
    text: >-
      If the log has an error, it names the failing record, at offset {offset} of {partition} or soon after. If it has none,
      the consumer is blocked in a call.
    avoid: &dumpfirst
      remedy: restart-consumer, restart-group
      text: Don't restart before the dump.
      why: You'd lose evidence.
    general:
      title: Read the log of the consumer that hangs
      text: >-
        If the log has an error, fix that. It names the failing record, at the committed offset or soon after. If it has
        none, the consumer is blocked in a call.
    verify: *moves
  - id: dump-threads
    remedy: dump-threads
    title: Take {stack_dump} of `{consumer}` on {host}
    safety: look
    if: its log shows no error
    text: "Java: `jstack PID`. Python: `py-spy dump --pid PID`."
    avoid: *dumpfirst
    general:
      title: Take a thread dump of the consumer
    verify: *moves
  - id: check-what-it-waits-for
    title: Check the database or service that `{consumer}` waits for
    safety: look
    if: its log shows no error
    text: >-
      In the dump, the thread that calls poll() shows which one it is. If that database or service answers again and the
      batch still hangs, restart `{client}`.
    avoid: *dumpfirst
    verify: *moves
  - id: give-the-call-a-timeout
    title: Add a timeout to the call that hangs
    safety: change-client
    if: a call hangs
    text: A few seconds are enough for most calls. One slow answer then can't hold up a whole batch.
    avoid: &longer
      remedy: raise max.poll.interval.ms
      text: Don't raise `max.poll.interval.ms`.
      why: Its partitions would only be stuck for longer.
    verify: *moves
  - id: smaller-batches
    remedy: lower max.poll.records
    title: Halve the batch size if nothing hangs
    safety: change-client
    if: nothing hangs, and the batch is only slow
    text: >-
      Brokers don't show the batch size. A Java consumer logs its `max.poll.records` as it starts, and the default is
      {batch_default}. Note the value, so that you can go back. librdkafka has no such setting: take fewer messages before
      you poll again.
    avoid: *longer
    general:
      title: Halve the batch size
      text: >-
        A Java consumer logs its `max.poll.records` as it starts, and the default is 500. Note the value, so that you can
        go back. librdkafka has no such setting, so take fewer messages before you poll again.
    verify: *moves
  - id: allow-long-batches
    title: If such batches are normal, give the group a `max_lag` in my configuration
    safety: look
    if: batches that long are normal
    text: >-
      Choose a little more than its longest batch. A consumer that hangs is then still reported, after that time.
    general:
      title: Give the group a `max_lag` in kafka-oncall's configuration
    verify:
      read: The group's committed offsets.
      shows: They move within that time.
      wait: 15m
