class: offset-out-of-range
meaning: The group's offsets lie past the end of the topic. That happens when a topic is deleted and created again.
impact: New records aren't read until the topic has grown past the old offsets, and those before them never.
steps:
  - id: start-at-the-beginning
    title: Stop the consumers, set the group to the start of {topic}, start them again
    safety: restart
    text: >-
      Kafka refuses the command while a consumer is there, so stop all of them first. It skips nothing, but rewinds every
      partition of {topic}. If some still move, name only the others, as in `--topic {topic}:0,2`.
    command: >-
      kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group {group} --topic {topic} --reset-offsets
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
