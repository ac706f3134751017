class: under-replicated
meaning: Replicas have dropped out of the ISR although their brokers are online.
impact: Reading goes on. If the ISR shrinks below min.insync.replicas, producers with acks=all can't write.
symptoms:
  errors: [NOT_ENOUGH_REPLICAS, NotEnoughReplicasException]
  logs: ["Shrinking ISR", "Not enough in-sync replicas"]
  alerts: [KafkaUnderReplicated, KafkaUnderMinInSync, UnderReplicatedPartitions, UnderMinIsrPartitionCount]
conditions:
  several_brokers_lag: moving == "no" and not has(broker)
steps:
  - id: wait-for-the-move
    remedy: wait
    title: Wait for the reassignment to finish
    safety: look
    when: moving == "yes"
    text: This lists what is left.
    command: kafka-reassign-partitions.sh --bootstrap-server "$BOOTSTRAP" --list
    verify: &synced
      read: The partitions' ISR.
      shows: Every replica is in sync.
      wait: 5m
  - id: look-at-the-slow-broker
    title: Check broker {broker} for a leftover `follower.replication.throttled.rate`
    tells: Without one, search its `server.log` for `ReplicaFetcher`.
    safety: look
    when: moving == "no"
    text: A reassignment may have left the throttle behind. Check the broker's disk and network too.
    command: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --describe --entity-type brokers --entity-name {broker}
    avoid: &keep
      remedy: restart-other-brokers
      text: Don't restart the other brokers now.
      why: They hold the in-sync replicas.
    verify: *synced
  - id: list-the-copies
    title: List the under-replicated partitions
    safety: look
    when: several_brokers_lag
    text: Read `server.log` of the broker most often missing from `Isr`.
    command: kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --describe --under-replicated-partitions
    avoid: *keep
    verify: *synced
