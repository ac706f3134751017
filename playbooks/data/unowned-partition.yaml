class: unowned-partition
meaning: The group has members, but this partition is assigned to none of them.
impact: The partition's lag grows until a consumer gets it. Records that outlive the topic's retention are lost.
symptoms:
  alerts: [KafkaGroupStandsStill, KafkaConsumerGroupLagGrowing]
runbook:
  first: See which partitions have no consumer, and whether any member of the group reads their topic.
  command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group {group}
  order: [restart-the-evicted, wait-for-a-consumer, restart-one-by-one, find-the-service, own-group-id, save-its-offsets, ask-who-needs-the-topic]
conditions:
  service_is_missing: subscribers == 0 and not has(moved_to) and not has(lost_consumer)
  somebody_may_subscribe: not has(moved_to) and (not has(subscribers) or subscribers >= members)
  may_share_the_id: not has(moved_to) and not has(lost_consumer)
  abandoned: subscribers == 0 and not has(expected_by) and not has(lost_consumer)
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
  - id: restart-the-evicted
    remedy: dump-threads, restart-consumer
    title: Take a thread dump of `{lost_consumer}`{on_host} if it still runs, then restart it
    safety: restart
    if: the topic's last consumer was evicted
    when: has(lost_consumer)
    text: If it has exited, the end of its log says why.
    avoid:
      remedy: reset-offsets, delete-group
      text: Don't delete or reset the group's offsets.
      why: It resumes from them.
    general:
      title: Take a thread dump of that consumer if it still runs, then restart it
    verify: &owned
      read: The partitions of the group's consumers.
      shows: One of them has {partition}.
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
    text: It may hang, have been stopped, or have another group now.
    avoid:
      remedy: restart-group
      text: Don't restart the other consumers.
      why: They don't subscribe to {topic}.
    verify: *owned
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
    when: may_share_the_id
    text: >-
      A member of one service may assign the partitions without knowing the other service's topics. Note the group's offsets
      first, and set the new group to the same offsets. Otherwise the new group begins where `auto.offset.reset` says.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group {group}
    avoid:
      text: Don't start under the new id without offsets.
      why: "`auto.offset.reset=latest` will skip the waiting records."
    general:
      title: Give one of them its own
    verify: *owned
  - id: save-its-offsets
    title: Keep a copy of the group's offsets for {topic}
    safety: look
    if: no consumer subscribes to the topic, and none is expected back
    when: abandoned
    text: Without a subscriber they expire, by default after 7 days.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group {group}
    general:
      title: Keep a copy of the group's offsets on that topic
    verify:
      read: What you saved.
      shows: It has an offset for each partition of {topic}.
      wait: 1m
  - id: ask-who-needs-the-topic
    was: [delete-its-offsets]
    title: Ask the group's owners whether it will read {topic} again
    tells: If so, start its consumer. If not, they can [remove the topic](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#remove-a-topic-from-a-group).
    safety: look
    if: no consumer subscribes to the topic, and none is expected back
    when: abandoned
    text: The group has {unread} unread records there.
    avoid:
      text: Don't delete its offsets on a guess.
      why: A consumer that returns may skip all that waits.
    general:
      title: Ask the group's owners whether it will read that topic again
      text: If so, start its consumer. If not, they can [remove the topic from the group](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#remove-a-topic-from-a-group).
    verify: *owned
