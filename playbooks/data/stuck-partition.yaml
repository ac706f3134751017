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
  order: [read-the-log, restart-one-client, read-the-record, handle-the-later-record, handle-the-record, skip-the-record]
conditions:
  set_apart: shared == "leader" or shared == "host" or shared == "client"
  record_exists: offset >= 0 and not has(log_start)
  may_wait_for_bytes: gets_other_records == "no" and not has(log_start) and not has(logged_offset)
  log_names_later_record: logged_offset != offset
  may_fail_on_record: offset >= 0 and not has(log_start) and skippable == "no"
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
    tells: If you find any, give me that log. Otherwise restart that consumer.
    safety: look
    if: always
    when: not has(logged_offset)
    text: >-
      Start at the consumer's first error{on_host}. Java retries a record that it can't deserialize. With
      librdkafka, the application may log the error only once, and read on without committing.
    avoid: &alone
      remedy: add-consumers
      text: Don't add consumers.
      why: They can't share a partition.
    general:
      title: Search the consumer's log for errors from the time that the partition stopped
      text: >-
        If you find any, call its team. Otherwise restart that consumer. Java retries a record that it can't deserialize.
        With librdkafka, the application may log the error only once, and read on without committing.
    verify: &moves
      read: The group's committed offset in {partition}.
      shows: It moves again.
      wait: 5m
  - id: check-fetch-min-bytes
    title: Check `fetch.min.bytes` and `fetch.max.wait.ms` of `{client}`
    safety: look
    if: the consumer gets no other records from that broker either
    when: may_wait_for_bytes
    text: If both are large, the broker delays its response until enough data has arrived, and nothing is wrong.
    avoid:
      remedy: skip-record
      text: Don't skip a record that the log doesn't name.
      why: The consumer may not have received it yet.
    verify: *moves
  - id: handle-the-later-record
    title: Have `{consumer}` catch the error at offset {logged_offset}, and send that record to a dead-letter topic
    safety: change-client
    if: the log names a later offset than the committed one
    when: log_names_later_record
    text: The records before it, from offset {offset} on, may be unprocessed.
    avoid:
      remedy: skip-record, reset-to-latest
      text: Don't skip past it.
      why: That drops the records before it too.
    general:
      title: Have the consumer catch that error, and send the record to a dead-letter topic
      text: The records before it may be unprocessed.
    verify: *moves
  - id: read-the-record
    title: Read the record at offset {offset}, and keep a copy
    safety: look
    if: a record may fail, and Kafka still has it
    when: record_exists
    unless: log_names_later_record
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
    when: not has(logged_offset)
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
  - id: handle-the-record
    title: If a record keeps failing, have the consumer catch that error, and send the record to a dead-letter topic
    tells: If a service that it calls is down, fix that instead.
    safety: change-client
    if: the log shows that a record keeps failing
    when: may_fail_on_record
    unless: log_names_later_record
    text: If the log names a later offset than {offset}, the records before that one may be unprocessed.
    avoid:
      remedy: skip-record, reset-to-latest
      text: Don't skip records on a guess.
      why: They may be good ones.
    general:
      title: Have the consumer catch that error, and send the record to a dead-letter topic
      text: If a service that it calls is down, fix that instead.
    verify: *moves
  - id: skip-the-record
    remedy: skip-record
    title: Skip the record at offset {offset}
    tells: Its deserializer has rejected it {malformed_count} times. The group never gets that one record.
    safety: restart
    if: the log repeatedly shows that the record at the committed offset can't be deserialized
    when: skippable == "yes"
    compute:
      - name: after
        expr: offset + 1
        unit: count
        show: "{offset} + 1 = {after}"
    text: A reset needs an empty group.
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
        The group never gets that one record. Keep a copy of it, and stop all consumers first, because a reset needs an
        empty group. Then [reset its offset past the
        record](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#skip-a-record), and start them
        again.
    verify: *moves
