class: share-lock-short
meaning: Kafka waits for a consumer to finish its records, and hands them out again when that takes too long.
impact: Each record may be handled several times, and the group is slower for it.
conditions:
  lock_can_grow: has(lock_ms)
  lock_cannot_grow: not has(lock_ms)
steps:
  - id: longer-lock
    title: Let Kafka wait longer, set `share.record.lock.duration.ms={lock_ms}`
    safety: change-broker
    when: lock_can_grow
    text: That is a setting of the group, and it works without a restart. Until now Kafka waits {lock_seconds}.
    command: >-
      kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type groups --entity-name {group}
      --add-config share.record.lock.duration.ms={lock_ms}
    avoid: &more
      text: Don't raise share.delivery.count.limit.
      why: Records would be handled even more often.
    verify: &ends
      read: AcquisitionLockTimeoutPerSec of the group, in the brokers' metrics.
      shows: It no longer grows.
      wait: 5m
  - id: smaller-batches
    title: Let the consumers take smaller batches
    safety: change-client
    when: lock_cannot_grow
    text: >-
      Set `max.poll.records={records}` and `share.acquire.mode=record_limit`. Without the second one a consumer still gets whole
      batches, as the producer made them.
    avoid: *more
    verify: *ends
  - id: dead-letter-topic
    title: Give `{group}` a topic for the records that Kafka gives up
    safety: change-broker
    when: has(dead_letters)
    text: After {tries} tries a record is gone for this group, and nobody hears of it. With a dead-letter topic it is kept there.
    command: >-
      kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --create --topic {dead_letters} --config errors.deadletterqueue.group.enable=true
      && kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type groups --entity-name {group}
      --add-config errors.deadletterqueue.topic.name={dead_letters}
    avoid:
      text: Don't do this before the lock is long enough.
      why: Records that were handled, but late, would go there, too.
    verify:
      read: The settings of the group, with the same tool's `--describe`.
      shows: They name the topic.
      wait: 1m
