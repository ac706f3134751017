class: crash-loop
meaning: A consumer crashes, restarts at the same offset and crashes again, often on a poison pill.
impact: Lag grows until somebody intervenes. Each restart also rebalances the group.
symptoms:
  errors: [RecordDeserializationException, CrashLoopBackOff]
  alerts: [KafkaGroupMemberLost, KafkaGroupUnread]
conditions:
  record_exists: offset >= 0
  cause_unproven: skippable == "no"
  other_record_or_none: fails_on_record == "no" or (has(logged_offset) and logged_offset != offset)
  log_names_later_record: logged_offset != offset
  one_record_to_handle: same_record == "yes" and fails_on_record != "no" and skippable == "no"
  later_record_to_handle: same_record == "yes" and fails_on_record != "no" and logged_offset != offset
  skip_would_miss: fails_on_record == "no" or same_record == "no"
steps:
  - id: read-its-last-lines
    was: [see-where-it-blocks]
    title: Read what `{client}`{on_host} last logged before {last}
    safety: look
    asks:
      name: fails_on_record
      question: Did it fail on a record?
      yes: the consumer fails on a record
      no: the consumer doesn't fail on a record
      yes_when: has(record_logged)
    text: That error names the bad record, or whatever else stopped the program. On Kubernetes, use `kubectl logs --previous`.
    avoid: &alone
      remedy: add-consumers
      text: Don't add consumers.
      why: They would fail the same way.
    general:
      title: Read the last error that the consumer logged before it crashed
    verify: &moves
      read: The group's committed offset in {partition}.
      shows: It moves again.
      wait: 5m
  - id: fix-what-stops-it
    title: Fix what its log names, such as a setting or a service that is down
    tells: Without an error, look for an out-of-memory kill or a failed probe.
    safety: change-client
    if: the consumer doesn't fail on a record
    when: fails_on_record == "no"
    text: On Kubernetes, `kubectl describe pod` shows why the last container ended.
    avoid: &noskip
      remedy: skip-record
      text: Don't skip records.
      why: It would crash again.
    verify: *moves
  - id: read-the-logged-record
    title: Read the record at offset {logged_offset}, and keep a copy
    safety: look
    if: the log names a later offset than the committed one
    when: log_names_later_record
    text: The records before it in {partition} may be unprocessed.
    command: >-
      kafka-console-consumer.sh --bootstrap-server "$BOOTSTRAP" --topic {topic} --partition {number} --offset {logged_offset}
      --max-messages 1
    avoid: *alone
    general:
      title: Read the record that the log names, and keep a copy
      text: The records before it in the batch may not have been processed.
    verify: *moves
  - id: read-the-record
    title: Read the record at offset {offset}, and keep a copy
    safety: look
    if: the crashes come at the same offset
    when: record_exists
    unless: other_record_or_none
    text: "{offset_caveat}"
    command: >-
      kafka-console-consumer.sh --bootstrap-server "$BOOTSTRAP" --topic {topic} --partition {number} --offset {offset}
      --max-messages 1
    avoid: *alone
    general:
      title: Read the record at the group's committed offset, and keep a copy
      text: A later record may be the bad one. If the consumer's log names an offset, read that one instead.
    verify: *moves
  - id: go-back-a-version
    remedy: roll-back
    title: If this was a release, roll it back
    safety: restart
    if: the consumers were just deployed
    text: The previous version may still start, and may be able to read the record.
    avoid: *alone
    general:
      title: Roll them back
    verify: *moves
  - id: find-the-record
    title: Check whether every crash names the same partition and offset
    safety: look
    if: it isn't shown that one record causes the crashes
    when: cause_unproven
    unless: fails_on_record == "no"
    asks:
      name: same_record
      question: Is it the same record each time?
      yes: every crash names the same record
      no: the crashes don't name the same record
      yes_when: has(logged_offset)
    text: >-
      The brokers don't show whether a record is bad or the program can't start. Give me that log for exact steps.
    avoid:
      remedy: skip-record, reset-to-latest
      text: Don't skip records on a guess.
      why: They may be good ones.
    general:
      text: The brokers don't show whether a record is bad or the program can't start.
    verify: *moves
  - id: handle-the-later-record
    title: Have the consumer catch the error at offset {logged_offset}, and send that record to a dead-letter topic
    safety: change-client
    if: every crash names the same record, behind the committed offset
    when: later_record_to_handle
    text: The records before it, from offset {offset} on, may be unprocessed.
    avoid:
      remedy: skip-record, reset-to-latest
      text: Don't skip past it.
      why: That drops the records before it too.
    general:
      title: Have the consumer catch that error, and send the record to a dead-letter topic
      text: The records before it may be unprocessed.
    verify: *moves
  - id: handle-the-record
    title: Have the consumer catch that error, and send the record to a dead-letter topic
    tells: If a service that it calls is down, fix that instead.
    safety: change-client
    if: every crash names the same record
    when: one_record_to_handle
    unless: log_names_later_record
    text: If the log names a later offset than {offset}, the records before that one may be unprocessed.
    avoid:
      remedy: skip-record, reset-to-latest
      text: Don't skip records on a guess.
      why: They may be good ones.
    general:
      text: If a service that it calls is down, fix that instead.
    verify: *moves
  - id: fix-the-common-error
    title: Fix the error that the crashes share, in the consumer or in what it calls
    safety: change-client
    if: the crashes don't name the same record
    when: same_record == "no"
    text: If it can't read any new record, ask whether a producer has changed its format or schema.
    avoid: *noskip
    verify: *moves
  - id: skip-the-record
    remedy: skip-record
    title: Skip the record at offset {offset}
    tells: Its deserializer has rejected it {malformed_count} times. The group never gets that one record.
    safety: restart
    if: the log repeatedly shows that the record at the committed offset can't be deserialized
    when: skippable == "yes"
    unless: skip_would_miss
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
