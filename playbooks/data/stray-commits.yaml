class: stray-commits
meaning: >-
  A client that isn't a member commits offsets for the group. The coordinator rejects those commits with UNKNOWN_MEMBER_ID
  while the group has members.
impact: >-
  The members are fine. Whoever commits from outside loses those commits, and reads the records again after a restart.
symptoms:
  errors: [UNKNOWN_MEMBER_ID, CommitFailedException]
  logs: ["Offset commit failed on partition"]
  alerts: [KafkaGroupUnknownMember]
runbook:
  sign: The client uses assign() or sets offsets, with the `group.id` of others that subscribe.
  fix: >-
    Give one of the two applications its own `group.id`, and copy its offsets there first. For a tool that sets offsets,
    stop the group's members first.
  order: [find-the-outsider, own-group-id]
steps:
  - id: move-the-subscriber
    remedy: change group.id
    title: Give the subscriber its own `group.id`
    safety: change-client
    if: a reader that doesn't join, such as Flink, shares its group with a subscriber
    when: has(topic)
    text: Copy its offsets to the new group first. The reader of `{topic}` can commit again once this group has no members.
    avoid:
      remedy: restart-consumer, restart-group
      text: Don't restart the reader of `{topic}` first.
      why: It would go back to its last commit.
    general:
      text: Copy its offsets to the new group first. The other reader can commit again once this group has no members.
    verify:
      read: The group's offsets.
      shows: They move in `{topic}` again.
      wait: 5m
  - id: find-the-outsider
    title: Find the client that logs `UNKNOWN_MEMBER_ID` or `CommitFailedException`
    tells: Usually it uses `assign()` and needs its own `group.id`.
    safety: look
    text: >-
      {refused} commits were rejected at {coordinator} from {first_at} to {last_at}, counting one for each partition. The
      client may also be a second application with the same `group.id`, or a tool that resets or mirrors offsets.
    avoid: &notmembers
      remedy: raise timeouts
      text: Don't raise timeouts.
      why: No member was evicted.
    general:
      text: >-
        Usually it picks its partitions with `assign()`, so it never joins the group whose id it uses. It may also be a
        second application with the same `group.id`, or a tool that resets or mirrors offsets.
    verify: &silent
      read: Rejected commits at this broker.
      shows: The counter stops rising.
      wait: 10m
  - id: own-group-id
    remedy: change group.id
    title: Give that client its own `group.id`
    tells: Set the new group's offsets first, or `auto.offset.reset=latest` will skip the waiting records.
    safety: change-client
    text: >-
      A consumer that calls assign() needs a group id that no subscribing consumer uses. A tool that moves offsets works
      only while the group is empty, so stop the members before you run it.
    avoid: *notmembers
    verify: *silent
  - id: name-it-in-the-broker
    title: If you can't find the client, turn on the broker's request log
    safety: look
    if: you can't find the client
    text: >-
      Set the request log of {coordinator} to TRACE for a minute. It names the client id and address of each OffsetCommit.
      The error counter can't name them, because it counts for the whole broker.
    avoid:
      text: Don't leave that logger on.
      why: It logs every request that the broker gets.
    general:
      title: Set the coordinator's request log to TRACE for a minute
      text: >-
        [The request log](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#turn-on-the-request-log)
        names the client id and address of each OffsetCommit. The error counter can't name them, because it counts for the
        whole broker.
    verify: *silent
