class: hot-partition
meaning: One partition gets far more records than the others of its topic, and its consumer can't keep up.
impact: Lag grows on that partition. The other partitions aren't affected.
symptoms:
  alerts: [KafkaGroupLagGrows, KafkaConsumerGroupLagGrowing, records-lag-max]
steps:
  - id: count-the-keys
    title: Find the hot key in {partition}
    tells: Spread it, unless order matters.
    safety: look
    text: The command counts the keys of the next 1,000 records, and shows the busiest ones first.
    command: >-
      kafka-console-consumer.sh --bootstrap-server "$BOOTSTRAP" --topic {topic} --partition {number} --max-messages 1000
      --property print.key=true --property print.value=false | sort | uniq -c | sort -rn | head
    avoid: &alone
      remedy: add-consumers
      text: Don't add consumers.
      why: They can't share a partition.
    general:
      text: >-
        A hot key is one that far more records have than any other. The command counts the keys of the next 1,000 records,
        and shows the busiest ones first.
    verify: &catchesup
      read: The write rate and the read rate of {partition}.
      shows: The group reads more than is written.
      wait: 15m
  - id: handle-it-faster
    title: Turn off auto-commit, then handle records of the busiest key in batches
    tells: Use `{auto_commit_off}`, and commit only what was processed, or a crash skips records.
    safety: change-client
    text: >-
      {written} records a minute arrive in this partition, and {read} are read. Usually the consumer is slow because it
      calls another system for each record. Make one call for many records instead.
    avoid: *alone
    general:
      text: >-
        Set `enable.auto.commit=false`, and commit only what was processed, or a crash skips records. Usually the consumer
        is slow because it calls another system for each record. Make one call for many records instead.
    verify: *catchesup
  - id: spread-the-key
    title: Let the producer spread the busiest key over several partitions
    safety: change-client
    if: the records of that key needn't stay in order
    text: >-
      For example, append a number from 0 to 9 to the key. That key's records are then no longer in order, so ask whoever
      reads {topic} first. If the records have no key, look at the producer's own partitioner.
    avoid:
      remedy: add-partitions
      text: Don't add partitions for this.
      why: All records of one key still go to one partition.
    verify: *catchesup
