class: unowned-partition
meaning: The group has members, but this partition is assigned to none of them.
impact: The partition's lag grows until a consumer gets it. Records that outlive the topic's retention are lost.
symptoms:
  alerts: [KafkaGroupStandsStill, KafkaConsumerGroupLagGrowing]
runbook:
  first: See which partitions have no consumer, and whether any member of the group reads their topic.
  command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group {group}
  order: [wait-for-a-consumer, restart-one-by-one, find-the-service, own-group-id, save-its-offsets, delete-its-offsets]
conditions:
  service_is_missing: subscribers == 0 and not has(moved_to)
  somebody_may_subscribe: not has(moved_to) and (not has(subscribers) or subscribers >= members)
  abandoned: subscribers == 0 and not has(expected_by)
steps:
  - id: find-the-early-member
    title: Find out who started consumers of `{group}` on this cluster
    tells: Stop them, unless this is a failover.
    safety: look
    if: MirrorMaker synced these offsets until the group got members
    when: has(sync_blocked)
    text: >-
      While they run, a later failover would begin at old offsets and process records twice. If this is a failover, they
      must subscribe to `{topic}` too.
    verify:
      read: The group's committed offsets.
      shows: They move again.
      wait: 5m
  - id: wait-for-a-consumer
    title: If it is still unassigned at {expected_by}, check the service that reads `{topic}`
    safety: look
    if: a consumer may still take the partition by itself
    when: has(expected_by)
    text: A deploy, or a new partition that consumers haven't discovered yet, leaves it unassigned for a few minutes.
    general:
      title: Wait a few minutes, then check the service that reads the topic
    verify:
      read: The partitions of the group's consumers.
      shows: One of them has {partition}.
      wait: 5m
  - id: find-the-service
    title: Check whether the service that reads `{topic}` is running
    safety: look
    if: no consumer of the group subscribes to the topic
    when: service_is_missing
    text: It may have been stopped, or moved to another group.
    avoid:
      remedy: restart-group
      text: Don't restart the other consumers.
      why: They don't subscribe to {topic}.
    verify: &owned
      read: The partitions of the group's consumers.
      shows: One of them has {partition}.
      wait: 5m
  - id: restart-one-by-one
    remedy: restart-consumer
    title: Restart the consumers of `{group}` one by one
    safety: restart
    if: all consumers seem to subscribe to the topic
    when: somebody_may_subscribe
    text: The rebalance reassigns all partitions.
    avoid:
      remedy: restart-group
      text: Don't restart them all at once.
      why: The whole group would stop consuming.
    verify: *owned
  - id: own-group-id
    remedy: change group.id
    title: If two services share the group id `{group}`, give one of them its own
    safety: change-client
    if: two services share the group id
    when: not has(moved_to)
    text: >-
      A member of one service may assign the partitions without knowing the other service's topics. Note the group's offsets
      first, and set the new group to the same offsets. Otherwise the new group begins where `auto.offset.reset` says.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group {group}
    avoid:
      text: Don't start under the new id without offsets.
      why: Records would be skipped, or all of them read again.
    general:
      title: Give one of them its own
    verify: *owned
  - id: save-its-offsets
    title: Save the group's offsets for {topic} before you delete them
    safety: look
    if: no consumer subscribes to the topic, and nobody wants its records any more
    when: abandoned
    text: Keep the output of this command. It is the only way back.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group {group}
    general:
      title: Save the group's offsets on that topic
    verify:
      read: What you saved.
      shows: It has an offset for each partition of {topic}.
      wait: 1m
  - id: delete-its-offsets
    title: If nobody in the group reads {topic} any more, delete its offsets there
    safety: change-client
    if: no consumer subscribes to the topic, and nobody wants its records any more
    when: abandoned
    text: Do this only once you have saved them. The group's lag on that topic then no longer counts.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group {group} --topic {topic} --delete-offsets
    avoid:
      text: Don't do it while somebody may still want these records.
      why: The committed offsets are lost.
    general:
      title: Delete the group's offsets on that topic
    verify: *owned
