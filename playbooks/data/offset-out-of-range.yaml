class: offset-out-of-range
meaning: The committed offset is below the log start offset, or past the end of a log that was truncated or recreated.
impact: With `auto.offset.reset=none`, the group's consumers stop at that offset, and new records aren't read.
symptoms:
  errors: [OFFSET_OUT_OF_RANGE, OffsetOutOfRangeException]
  logs: ["Offset out of range"]
  alerts: [KafkaGroupStandsStill]
runbook:
  first: >-
    Compare the group's committed offset with the partition's first and last offset. The fix depends on whether it is
    below the start or past the end.
  command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group {group}
  order: [resume-at-log-start, start-at-the-beginning, let-it-reset-itself]
steps:
  - id: resume-at-log-start
    remedy: reset-to-earliest
    title: Stop the consumers, reset the affected offsets to earliest, then start them
    safety: restart
    if: the committed offset is below the log's start, because retention deleted that record
    when: has(log_start)
    text: >-
      The committed offset is out of range: in {partition} everything below {log_start} has been deleted. With
      `auto.offset.reset=none` a consumer fails at such an offset. The reset skips no record that still exists. Start the
      consumers again afterwards.
    command: >-
      kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group {group} --topic {topic}:{numbers}
      --reset-offsets --to-earliest --dry-run
    avoid:
      remedy: reset-to-latest
      text: Don't use `--to-latest`.
      why: It also skips the records that still exist.
    general:
      text: With `auto.offset.reset=none` a consumer fails at such an offset. The reset skips no record that still exists.
    verify:
      read: The group's committed offset in {partition}.
      shows: It moves again.
      wait: 5m
  - id: start-at-the-beginning
    remedy: reset-to-earliest
    title: Stop the consumers, reset their offsets on `{topic}` to earliest, then start them
    safety: restart
    if: >-
      the topic was recreated: the offset is past its end, and every record is younger than that commit
    when: recreated == "yes"
    text: >-
      A reset needs an empty group, so stop all consumers first. The command resets only the partitions that are out of
      range. Their {to_read} records were all written after the group's offsets stopped moving.
    command: >-
      kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group {group} --topic {topic}:{numbers} --reset-offsets
      --to-earliest --dry-run
    avoid: &waiting
      remedy: restart-consumer, restart-group
      text: Don't just restart them.
      why: The offsets would still be out of range.
    general:
      title: Stop the consumers, reset the affected offsets to earliest, then start them
      text: A reset needs an empty group. Affected is each partition whose committed offset is from the old topic.
    verify: &reads
      read: The group's committed offsets in {topic}.
      shows: They move again.
      wait: 5m
  - id: see-whether-it-reads
    title: Check whether the consumers still get new records of `{topic}`
    tells: If so, reset nothing. They commit again once past the old offset.
    safety: look
    if: the committed offset is past the log's end, and the log may have been truncated
    when: has(resume_at)
    text: With its defaults, librdkafka moves to the log's end by itself, and skips what was written until then.
    avoid:
      remedy: reset-to-earliest
      text: Don't reset to earliest.
      why: After a truncation, that replays the whole partition.
    verify: *reads
  - id: resume-where-it-stopped
    remedy: reset-offsets
    title: If they have stopped, find the last record of `{topic}` that they processed
    tells: Then [resume from its time](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#resume-from-a-time). A reset skips all older records.
    safety: change-client
    if: the committed offset is past the log's end, and the log may have been truncated
    when: has(resume_at)
    text: >-
      Kafka doesn't show where the log was cut. Look in the consumers' log for the first `OFFSET_OUT_OF_RANGE`, probably
      soon after {resume_at}.
    avoid:
      remedy: reset-to-latest
      text: Don't use `--to-latest`.
      why: It skips all that was written since.
    general:
      title: If they have stopped, find the last record that they processed
      text: >-
        Kafka doesn't show where the log was cut, so look in the consumers' log. Then [resume from that record's
        time](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#resume-from-a-time). A reset skips all older records.
    verify: *reads
  - id: let-it-reset-itself
    remedy: change auto.offset.reset
    title: Set `auto.offset.reset=earliest` in `{client}`
    safety: change-client
    if: >-
      the topic was recreated: the offset is past its end, and every record is younger than that commit
    when: recreated == "yes"
    text: Then it finds the start by itself next time. With `none` it stops, and with `latest` it skips what was written meanwhile.
    avoid: *waiting
    verify: *reads
