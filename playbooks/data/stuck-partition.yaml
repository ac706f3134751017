class: stuck-partition
meaning: >-
  A consumer keeps polling, but its committed offset on one partition doesn't advance. The cause is a poison pill, or a
  partition that the application has paused.
impact: Lag grows on that partition until somebody intervenes. The other partitions aren't affected.
symptoms:
  errors: [RecordDeserializationException]
  logs: ["Seek to current after exception"]
  alerts: [KafkaGroupStandsStill]
runbook:
  order: [read-the-log, restart-one-client, read-the-record, skip-the-record]
conditions:
  set_apart: shared == "leader" or shared == "host" or shared == "client"
  record_exists: offset >= 0 and not has(log_start)
  may_wait_for_bytes: skippable == "no" and not has(log_start)
steps:
  - id: resume-at-log-start
    remedy: reset-to-earliest
    title: Stop the consumers, and reset {partition} to its log start offset
    safety: restart
    if: retention has deleted the record at the committed offset
    when: has(log_start)
    text: >-
      The committed offset is out of range: everything below {log_start} has been deleted. With `auto.offset.reset=none` a
      consumer fails at such an offset. The reset skips none of the {to_read} records that still exist. Start the consumers
      again afterwards.
    command: >-
      kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group {group} --topic {topic}:{number}
      --reset-offsets --to-earliest --dry-run
    avoid:
      remedy: reset-to-latest
      text: Don't use `--to-latest`.
      why: It also skips the records that still exist.
    general:
      text: >-
        With `auto.offset.reset=none` a consumer fails at such an offset. The reset skips no record that still exists.
        Start the consumers again afterwards.
    verify:
      read: The group's committed offset in {partition}.
      shows: It moves again.
      wait: 5m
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
  - id: read-the-log
    was: [read-the-log-there]
    title: Search the log of `{consumer}` for errors from {since} on
    tells: If you find any, call its team. Otherwise restart that consumer.
    safety: look
    text: >-
      Start at the consumer's first error{on_host}. Java retries a record that it can't deserialize. With
      librdkafka, the application may log the error only once, and read on without committing.
    avoid: &alone
      remedy: add-consumers
      text: Don't add consumers.
      why: They can't share a partition.
    general:
      title: Search the consumer's log for errors from the time that the partition stopped
    verify: &moves
      read: The group's committed offset in {partition}.
      shows: It moves again.
      wait: 5m
  - id: check-fetch-min-bytes
    title: Check `fetch.min.bytes` and `fetch.max.wait.ms` of `{client}`
    safety: look
    if: the consumer gets no other records from that broker either
    when: may_wait_for_bytes
    text: >-
      If both are large, the broker delays its response until enough data has arrived, and nothing is wrong. If the log
      names a failing record instead, follow "Skip a record" in kafka-oncall's page on commands.
    avoid:
      remedy: skip-record
      text: Don't skip a record that the log doesn't name.
      why: The consumer may not have received it yet.
    general:
      text: If both are large, the broker delays its response until enough data has arrived, and nothing is wrong.
    verify: *moves
  - id: read-the-record
    title: Read the record at offset {offset}, and keep a copy
    safety: look
    if: a record may fail, and Kafka still has it
    when: record_exists
    text: >-
      If the consumer's log names another offset, read that one. It can be an earlier one, because librdkafka may have
      committed past the failing record.
    command: >-
      kafka-console-consumer.sh --bootstrap-server "$BOOTSTRAP" --topic {topic} --partition {number} --offset {offset}
      --max-messages 1
    avoid: *alone
    general:
      title: Read the record at the committed offset, and keep a copy
    verify: *moves
  - id: restart-one-client
    remedy: restart-consumer
    title: Restart `{consumer}` if its log shows no error
    safety: restart
    if: the consumer's log shows no error
    text: >-
      The application has probably called pause() and never resume(). The consumer restarts from offset {offset}, so
      whatever it read without committing is processed twice.
    avoid:
      remedy: restart-group
      text: Don't restart the whole group.
      why: The other consumers are fine.
    general:
      title: Restart that consumer
      text: >-
        The application has probably called pause() and never resume(). The consumer restarts from the committed offset,
        so whatever it read without committing is processed twice.
    verify: *moves
  - id: skip-the-record
    remedy: skip-record
    title: Skip the record if the log shows that offset {offset} fails
    tells: The group never gets that one record.
    safety: restart
    if: the log shows that this very record fails, and the consumer gets other records from the same broker
    when: skippable == "yes"
    compute:
      - name: after
        expr: offset + 1
        unit: count
        show: "{offset} + 1 = {after}"
    text: >-
      Stop all consumers of {group} first, and start them again afterwards: a reset needs an empty group. If the consumer's
      log names an earlier offset, don't reset: a restart alone skips that record. If the log names a later offset, reset to
      the offset after that one.
    command: >-
      kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group {group} --topic {topic}:{number}
      --reset-offsets --to-offset {after} --dry-run
    avoid:
      remedy: reset-to-latest
      text: Don't use `--to-latest`.
      why: It skips all unread records.
    general:
      title: As a last resort, skip the record
      text: >-
        The group never gets that one record. Stop all consumers first, because a reset needs an empty group. Then [reset
        its offset past the
        record](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#skip-a-record), and start them
        again. If the log names an earlier offset than the committed one, don't reset: a restart alone skips that record.
    verify: *moves
