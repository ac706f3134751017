class: open-transaction
meaning: >-
  An open or hanging transaction holds back the last stable offset (LSO). Consumers with `read_committed` can't read past
  it.
impact: All later records of the partition are blocked, those of other producers too.
symptoms:
  alerts: [KafkaGroupStandsStill, LastStableOffsetLag, PartitionsWithLateTransactionsCount]
runbook:
  first: >-
    Find out whether the transaction is still open, and will end at its timeout, or hangs. `kafka-transactions.sh
    find-hanging` lists only those that hang.
steps:
  - id: see-whose-it-is
    title: Check which producer began a transaction at offset {first}
    safety: look
    if: you don't know the transaction's producer or its timeout
    when: hangs == "unknown"
    text: The tool's subcommand `list` has the transactional id of each producer id.
    command: kafka-transactions.sh --bootstrap-server "$BOOTSTRAP" describe-producers --topic {topic} --partition {number}
    avoid: &same
      remedy: restart-consumer, restart-group
      text: Don't restart the consumers.
      why: They would stop at the same offset again.
    general:
      title: Check which producer began the transaction
    verify: &goeson
      read: The group's committed offset in {partition}.
      shows: It moves again.
      wait: 5m
  - id: find-the-producer
    remedy: restart-producer
    title: Restart the producer with `transactional.id={transaction}`
    safety: restart
    if: the transaction has been open far longer than usual, and its coordinator will still end it
    when: hangs == "no"
    tells: If it's Flink, restore from its checkpoint, or its output is lost.
    text: A restored Flink job commits the open transaction. Other applications abort it, and must send its records again.
    avoid: *same
    general:
      title: Restart the producer that has its `transactional.id`
      text: >-
        If it is a Flink job, restore it from its checkpoint, or its output is lost. A restored Flink job commits the open
        transaction. Other applications abort it, and must send its records again.
    verify: *goeson
  - id: wait-for-its-end
    remedy: wait
    title: Wait until {ends_at} if you can't find the producer
    safety: look
    if: the transaction has been open far longer than usual, and its coordinator will still end it
    when: hangs == "no"
    tells: If Flink writes to this topic, restore its job before then.
    text: >-
      Once `transaction.timeout.ms` has run out, the coordinator aborts the transaction, and Flink can no longer commit its
      records.
    avoid: *same
    general:
      title: If you can't find the producer, wait for the transaction's timeout
    verify: *goeson
  - id: see-whether-it-hangs
    title: Check whether Kafka lists the transaction as hanging
    safety: look
    if: the transaction may hang
    when: hangs != "no"
    text: >-
      A hanging transaction is one that no coordinator will end. Only if it is listed, follow "Abort a transaction" in
      kafka-oncall's page on commands.
    command: >-
      kafka-transactions.sh --bootstrap-server "$BOOTSTRAP" find-hanging --topic {topic} --partition {number}
      --max-transaction-timeout 1
    avoid: *same
    general:
      text: A hanging transaction is one that no coordinator will end.
    verify: *goeson
  - id: abort-it
    remedy: abort-transaction
    title: Abort the transaction if it was listed as hanging
    safety: change-broker
    if: Kafka lists the transaction as hanging
    when: hangs == "yes"
    tells: Follow [the procedure](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#abort-a-transaction) for start offset {first}. An abort can't be undone.
    text: >-
      Consumers then skip the transaction's records in this partition, which its producer has to send again, and read on. That
      releases up to {held} records. If the transaction wasn't listed, leave it alone, because its coordinator will still end it.
    avoid:
      remedy: change isolation.level
      text: Don't switch the consumers to `read_uncommitted`.
      why: They would process records of aborted transactions, too.
    general:
      title: Abort the transaction
      text: >-
        [Abort it](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#abort-a-transaction) by its
        start offset. Consumers then skip the transaction's records in this partition, and read on. An abort can't be undone.
    verify: *goeson
