class: unowned-partition
meaning: The group has consumers, but none of them reads this partition.
impact: Its records wait until a consumer gets it. If that takes longer than the topic keeps them, they are lost.
conditions:
  somebody_may_subscribe: not has(subscribers) or subscribers > 0
  abandoned: subscribers == 0 and not has(expected_by)
steps:
  - id: wait-for-a-consumer
    title: Wait a few minutes for a consumer
    safety: look
    when: has(expected_by)
    text: >-
      If none has come by {expected_by}, see whether the service that reads `{topic}` is running.
    avoid:
      text: Don't reset offsets.
      why: The records that wait would be skipped.
    verify:
      read: The partitions of the group's consumers.
      shows: One of them has {partition}.
      wait: 5m
  - id: find-the-service
    title: See whether the service that reads `{topic}` is running
    safety: look
    when: subscribers == 0
    text: It may have been stopped, or moved to another group.
    avoid:
      text: Don't restart the other consumers.
      why: They don't subscribe to {topic}.
    verify: &owned
      read: The partitions of the group's consumers.
      shows: One of them has {partition}.
      wait: 5m
  - id: restart-one-by-one
    title: Restart the consumers of `{group}` one by one
    safety: restart
    when: somebody_may_subscribe
    text: The group then shares out all partitions again.
    avoid:
      text: Don't restart them all at once.
      why: Then nobody reads anything for a while.
    verify: *owned
  - id: own-group-id
    title: If two services share the group id `{group}`, give one of them its own
    safety: change-client
    text: >-
      One may not know the other's topics when it shares out the partitions. Note where the group stands first, and set
      the new group to the same offsets. Otherwise it begins where `auto.offset.reset` says.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group {group}
    avoid:
      text: Don't start under the new id without offsets.
      why: Records would be skipped, or all of them read again.
    verify: *owned
  - id: delete-its-offsets
    title: If nobody wants {topic} any more, delete the group's offsets there
    safety: change-client
    when: abandoned
    text: Its records then no longer count as waiting.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group {group} --topic {topic} --delete-offsets
    avoid:
      text: Don't do it while somebody may still want these records.
      why: Kafka forgets where the group stood.
    verify: *owned
