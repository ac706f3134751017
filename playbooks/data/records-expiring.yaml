class: records-expiring
meaning: The group is as far behind as the topic's retention, so records are deleted before the group has read them.
impact: Deleted records are lost to the group, unless their producer sends them again.
symptoms:
  errors: [OFFSET_OUT_OF_RANGE]
  logs: ["Offset out of range"]
  alerts: [KafkaGroupLagGrows, records-lead-min]
runbook:
  first: >-
    Check which limit the topic reaches first, `retention.ms` or `retention.bytes`. Keep the records for longer before you
    help the group to catch up.
  command: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --describe --entity-type topics --entity-name {topic}
conditions:
  ends_soon: has(longer) or has(more)
steps:
  - id: keep-them-longer
    remedy: raise retention.ms
    title: Double `retention.ms` of topic `{topic}` (now {today})
    safety: change-broker
    if: the topic reaches `retention.ms` first
    compute:
      - name: today
        expr: longer / 2
        unit: ms
        show: "{today} × 2 = {longer} ms"
    text: That buys {today} to catch up. The topic takes up to twice the disk space. If an operator such as Strimzi manages the topic, change it there.
    command: >-
      kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {topic}
      --add-config retention.ms={longer}
    avoid: &skip
      remedy: reset-to-latest
      text: Don't reset to the latest offset.
      why: That skips all unread records.
    general:
      text: That buys as much time again to catch up. The topic takes up to twice the disk space. If an operator such as Strimzi manages the topic, change it there.
    verify: &safe
      read: The oldest record that the group hasn't read, and the topic's retention.
      shows: No unread record is about to be deleted.
      wait: 5m
  - id: keep-more-of-them
    remedy: raise retention.bytes
    title: Double `retention.bytes` of topic `{topic}` (now {size})
    safety: change-broker
    if: the topic reaches `retention.bytes` first
    compute:
      - name: size
        expr: more / 2
        unit: bytes
        show: "{size} × 2"
    text: That buys time to catch up. Each replica of each partition takes up to {size} more. If an operator such as Strimzi manages the topic, change it there.
    command: >-
      kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {topic}
      --add-config retention.bytes={more}
    avoid: *skip
    general:
      text: That buys time to catch up. Each replica of each partition takes up to twice the disk space. If an operator such as Strimzi manages the topic, change it there.
    verify: *safe
  - id: check-the-retention
    title: Check the retention of `{topic}`, and the timestamps of its records
    tells: Records dated further back than `retention.ms` are deleted within minutes.
    safety: look
    if: the group has moved on past the deleted records by itself
    when: has(leapt)
    text: With `message.timestamp.type=LogAppendTime`, retention counts from their arrival.
    command: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --describe --entity-type topics --entity-name {topic}
    avoid: *skip
    verify: *safe
  - id: find-the-delay
    title: Check where group `{group}` lags
    safety: look
    text: The command lists each partition's consumer and lag.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group {group}
    avoid: *skip
    verify: *safe
  - id: send-them-again
    title: Ask the producers of `{lost_topics}` to resend the deleted records
    safety: look
    if: unread records are deleted already
    when: gone > 0
    text: "{gone} records were deleted before {group} had read them."
    avoid: *skip
    general:
      title: Ask the producers to send those records again
      text: Kafka can't restore them.
    verify: *safe
  - id: put-it-back
    title: Restore the retention of `{topic}` once group `{group}` has caught up
    safety: change-broker
    if: you have raised the retention
    when: ends_soon
    text: >-
      Set the old value with the same command that raised it, or the disks may fill up. Kafka then deletes the older
      records, and they can't be restored.
    avoid:
      text: Don't restore it while the group lags.
      why: Kafka would delete the unread records at once.
    verify: *safe
