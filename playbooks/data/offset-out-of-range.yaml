class: offset-out-of-range
meaning: The group's offset lies past the end of a topic that was created again, or below the start of one whose records were deleted.
impact: With `auto.offset.reset=none` its consumers stop there, and new records aren't read.
steps:
  - id: resume-at-log-start
    title: Stop the consumers, and reset the affected partitions of {topic} to their log start
    safety: restart
    when: has(log_start)
    text: >-
      The committed offset is out of range: in {partition} everything below {log_start} has been deleted. With `auto.offset.reset=none`
      a consumer fails there. The reset skips no record that still exists. Start the consumers again afterwards.
    command: >-
      kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group {group} --topic {topic}:{numbers}
      --reset-offsets --to-earliest --execute
    avoid:
      text: Don't skip a record.
      why: The committed offset is out of range.
    verify:
      read: The group's committed offset in {partition}.
      shows: It moves again.
      wait: 5m
  - id: start-at-the-beginning
    title: Stop the consumers, set the group to the start of {topic}, start them again
    safety: restart
    when: not has(log_start)
    text: >-
      Kafka refuses the command while a consumer is there, so stop all of them first. It skips nothing, and resets only
      the partitions that are out of range.
    command: >-
      kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group {group} --topic {topic}:{numbers} --reset-offsets
      --to-earliest --execute
    avoid: &waiting
      text: Don't just restart them.
      why: They would stand at the same offsets again.
    verify: &reads
      read: The group's committed offsets in {topic}.
      shows: They move again.
      wait: 5m
  - id: let-it-reset-itself
    title: Set `auto.offset.reset=earliest` in `{client}`
    safety: change-client
    text: Then it finds the start by itself next time. With `none` it stops, and with `latest` it skips what was written meanwhile.
    avoid: *waiting
    verify: *reads
