class: no-coordinator
meaning: No broker serves the group's partition of `__consumer_offsets`.
impact: Consumers can neither join nor commit. Offsets that are already committed aren't lost.
symptoms:
  errors: [COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR]
  logs: ["The coordinator is not available", "Failed to load metadata from"]
runbook:
  first: Check whether `__consumer_offsets` exists, and whether each of its partitions has a leader.
conditions:
  refused_by_unnamed: has(refusal) and not has(broker)
steps:
  - id: start-brokers
    remedy: add-brokers, lower offsets.topic.replication.factor
    title: Run {replicas} brokers, or set `offsets.topic.replication.factor={brokers}`
    safety: restart
    if: >-
      `offsets.topic.replication.factor` exceeds the number of brokers
    when: has(replicas)
    text: The setting is {replicas} now. Changing it needs a restart.
    avoid:
      text: Don't lower it if more brokers are coming.
      why: The topic keeps that replication factor.
    general:
      title: Start more brokers, or lower that setting to their number
      text: Kafka can't create `__consumer_offsets` until that many brokers run. If you lower the setting, restart the broker.
    verify: &fixed
      read: The group's coordinator.
      shows: It answers.
      wait: 2m
  - id: read-the-load-error
    title: Search broker {broker}'s `server.log` for `Failed to load metadata from`
    safety: look
    if: the partition's leader keeps answering `NOT_COORDINATOR`
    when: has(broker)
    text: If it couldn't load `{partition}`, move that partition's leadership to another replica.
    avoid: &no-restart
      remedy: restart-consumer, restart-group
      text: Don't restart the consumers.
      why: The same broker would refuse them.
    general:
      title: Search that broker's `server.log` for `Failed to load metadata from`
      text: A Kafka 4 broker that fails to load the partition still leads it, and leaves its groups out of `ListGroups`.
    verify: *fixed
  - id: find-the-load-error
    title: Search the coordinator's `server.log` for `Failed to load metadata from`
    safety: look
    if: the coordinator keeps answering `NOT_COORDINATOR`, and its partition isn't known
    when: refused_by_unnamed
    text: If it couldn't load a partition of `__consumer_offsets`, move that partition's leadership to another replica. If you don't know the coordinator, search on every broker.
    avoid: *no-restart
    verify: *fixed
  - id: move-the-leader
    remedy: move-leaders
    title: Move the leadership of that `__consumer_offsets` partition to another replica
    safety: change-broker
    if: a broker has failed to load the partition
    when: has(refusal)
    text: >-
      Reassign it with another in-sync replica first, and run a preferred leader election. The new leader loads it anew.
      If that fails too, a record in the partition can't be replayed: look the error up in Kafka's issue tracker.
    avoid: *no-restart
    verify: *fixed
  - id: find-the-leader
    title: Find the partitions of `__consumer_offsets` without a leader
    safety: look
    if: there are enough brokers
    when: not has(replicas)
    unless: has(refusal)
    text: Start the brokers under `Replicas`. If all have a leader, its log says how far it has loaded them.
    command: kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --describe --topic __consumer_offsets
    avoid:
      remedy: delete-topic
      text: Don't delete `__consumer_offsets`.
      why: Every group would lose its offsets.
    verify: *fixed
