class: group-metadata-lost
meaning: The coordinator lost the group's metadata, and usually its committed offsets too.
impact: >-
  Consumers without a committed offset start where auto.offset.reset says. With `latest` they skip records, and with
  `earliest` they read everything again.
symptoms:
  errors: [GROUP_ID_NOT_FOUND, UNKNOWN_MEMBER_ID]
  logs: ["Found no committed offset for partition"]
  alerts: [KafkaGroupUnknownMember]
conditions:
  members_gave_up: protocol == "consumer" and members < baseline_members
steps:
  - id: check-offsets
    title: Check the group's committed offsets
    tells: If CURRENT-OFFSET is missing or has jumped, stop the consumers.
    safety: look
    text: >-
      The metadata of group `{group}` was lost by {lost_at}. Find out what the application last processed. Only then set the
      offsets to that point, and start the consumers again.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group {group}
    avoid: &nodelete
      remedy: reset-offsets
      text: Don't reset offsets yet.
      why: That overwrites what is left of them.
      happened: true
    general:
      text: >-
        If `CURRENT-OFFSET` is missing or has jumped, stop the consumers. Find out what the application last processed.
        Only then set the offsets to that point, and start the consumers again.
    verify: &known
      read: The group's generation and its commits.
      shows: The generation rises again and commits are accepted.
      wait: 10m
  - id: check-offsets-first
    title: Check whether the group's offsets are still there
    safety: look
    if: always
    when: not has(lost_at)
    text: >-
      Compare them with what the application last processed. If they are missing or far off, stop the consumers until
      they are set. Then restart the clients: Java consumers of the new protocol don't come back by themselves.
    avoid: *nodelete
    general:
      title: Check the group's committed offsets
    verify: *known
  - id: restart-consumers
    remedy: restart-group
    title: Restart the consumers of this KIP-848 group
    tells: Without committed offsets, `auto.offset.reset=latest` will skip the waiting records.
    safety: restart
    if: it is a KIP-848 group, and has fewer members than before
    when: members_gave_up
    text: >-
      Members there now: {members} of {baseline_members}. Java consumers of the new protocol stop for good when the
      coordinator doesn't know their group (GroupIdNotFoundException) and don't come back by themselves.
    avoid: *nodelete
    general:
      title: Restart its consumers
      text: >-
        Java consumers of the new protocol stop for good when the coordinator doesn't know their group
        (`GroupIdNotFoundException`). Without committed offsets, `auto.offset.reset=latest` will skip the waiting records.
    verify: *known
  - id: find-the-loss
    title: Find out why the coordinator lost it
    safety: look
    text: >-
      Check `__consumer_offsets` for an unclean leader election, a truncation, a replication factor of 1 or a lost disk.
      Check whether other groups of the same coordinator are affected too.
    command: kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --describe --topic __consumer_offsets
    avoid:
      remedy: change timeouts
      text: Don't tune client timeouts.
      why: Nobody was too slow; the broker forgot the group.
      happened: true
    general:
      title: Find out why the coordinator lost the metadata
    verify: *known
  - id: protect-the-topic
    title: If `__consumer_offsets` has fewer than three replicas, add some
    safety: change-broker
    if: >-
      `__consumer_offsets` has fewer than three replicas
    text: >-
      That takes a partition reassignment. Afterwards require two in-sync replicas (`min.insync.replicas`), and keep unclean
      leader election off.
    avoid:
      text: Don't ask for two in-sync replicas while the topic has fewer than three replicas.
      why: Commits then fail as soon as one broker is down.
    general:
      title: Add replicas to it
    verify: *known
