class: streams-not-ready
meaning: "A Kafka Streams application can't start: a source or internal topic is missing, or has the wrong partition count."
impact: None of its instances processes anything, and lag grows.
symptoms:
  errors: [MissingSourceTopicException]
  logs: ["has invalid partitions", "source topics were missing during rebalance"]
runbook:
  first: Read the application's log for the topic that it names. Check that this topic exists, and how many partitions it has.
conditions:
  no_right_to_create: has(uncreated) and not has(copies)
  topics_are_there: not has(absent) and not has(internal) and not has(outgrown) and not has(joined) and not has(uncreated)
steps:
  - id: create-the-topic
    remedy: create-topic
    title: Create the topic `{absent}`
    safety: change-broker
    if: a topic that the application reads doesn't exist
    when: has(absent)
    text: Ask whoever writes to it how many partitions it should have. If the name is wrong, correct it in the application.
    command: kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --create --topic {absent} --partitions PARTITIONS
    avoid:
      remedy: restart-consumer, restart-group
      text: Don't restart the application for that.
      why: It can't start before the topic is there.
    general:
      title: Create that topic
    verify: &starts
      read: The group's state.
      shows: It is no longer NotReady.
      wait: 2m
  - id: reset-the-internal-topics
    remedy: delete-topic
    title: Ask the owners of `{group}` whether its state can be rebuilt
    tells: If so, [reset it](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#reset-a-streams-application). That deletes its internal topics for good.
    safety: change-client
    if: an internal topic of a streams group (KIP-1071) has the wrong number of partitions
    when: has(internal)
    text: >-
      `{internal}` needs {partitions} partitions. After a reset, the application reads its source topics from the start, and
      writes its results a second time.
    avoid:
      remedy: add-partitions
      text: Don't just add partitions to the internal topics.
      why: State would be mispartitioned, silently corrupting results.
    general:
      title: Ask the application's owners whether its state can be rebuilt
      text: >-
        If so, they can [reset the application](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#reset-a-streams-application).
        That deletes its internal topics for good. The application rebuilds its state from its source topics, but only from
        the records that they still hold. It also writes its results a second time.
    verify: *starts
  - id: confirm-invalid-partitions
    title: Search its log for `invalid partitions`
    tells: If it is there, the application needs a reset.
    safety: look
    if: an internal topic of a classic group has the wrong number of partitions
    when: has(outgrown)
    text: If that line names `{outgrown}`, its internal topics no longer fit its input, and the next step applies.
    avoid:
      remedy: add-partitions
      text: Don't just add partitions to the internal topics.
      why: State would be mispartitioned, silently corrupting results.
    general:
      title: Search the application's log for `invalid partitions`
      text: If that line names the topic, the internal topics no longer fit the application's input.
    verify:
      read: The group's state.
      shows: It is Stable.
      wait: 2m
  - id: reset-the-application
    remedy: reset-offsets
    title: If the log confirms it, and its state can be rebuilt, stop all instances and reset the application
    tells: That deletes its internal topics for good.
    safety: change-client
    if: an internal topic of a classic group has the wrong number of partitions
    when: has(outgrown)
    text: >-
      Use Kafka's application reset tool, with `--dry-run` first.
      State is rebuilt from the input that is still retained, and results are written again.
    avoid:
      remedy: add-partitions
      text: Don't just add partitions to the internal topics.
      why: State would be mispartitioned, silently corrupting results.
    verify:
      read: The group's state.
      shows: It is Stable.
      wait: 2m
  - id: same-partitions
    title: In the code of `{group}`, call `repartition()` on one of them before the join
    safety: change-client
    if: topics that the application joins differ in their number of partitions
    when: has(joined)
    text: "{joined}. Or copy one into a new topic with as many partitions as the other has."
    avoid:
      remedy: add-partitions
      text: Don't just add partitions.
      why: New records would no longer find their match.
    general:
      title: In its code, call `repartition()` on one of them before the join
      text: Or copy one into a new topic with as many partitions as the other has.
    verify: *starts
  - id: fewer-copies
    remedy: lower replication.factor
    title: Set `replication.factor` of `{group}` to {brokers} or less
    safety: change-client
    if: the application asks for more replicas than the cluster has brokers
    when: has(copies)
    text: It is {copies} now. Or start the missing brokers. Its topics keep the lower factor until somebody reassigns them.
    avoid: &by-hand
      remedy: create-topic
      text: Don't create the internal topics by hand.
      why: They need settings that the application gives.
    general:
      title: Lower its `replication.factor` to the number of brokers
      text: Or start the missing brokers. Its topics keep the lower factor until somebody reassigns them.
    verify: *starts
  - id: list-the-acls
    title: List the ACLs that match `{uncreated}`
    safety: look
    if: an internal topic wasn't created, although there are enough brokers
    when: no_right_to_create
    text: >-
      If the brokers have `allow.everyone.if.no.acl.found=true` (Amazon MSK's default), leave out the next step unless this
      lists an ACL on `*`, or on a prefix that covers all of `{group}-`.
    command: kafka-acls.sh --bootstrap-server "$BOOTSTRAP" --list --topic {uncreated} --resource-pattern-type match
    avoid: *by-hand
    general:
      title: List the ACLs that match that topic
      text: >-
        If the brokers have `allow.everyone.if.no.acl.found=true` (Amazon MSK's default), leave out the next step unless
        this lists an ACL on `*`, or on a prefix that covers all the application's topics.
    verify: *starts
  - id: right-to-create
    remedy: add-acl
    title: If ACLs deny it, let `{group}` create its internal topics
    safety: change-broker
    if: an internal topic wasn't created, although there are enough brokers
    when: no_right_to_create
    text: >-
      Allow its principal the operation Create on the topic prefix `{group}-`. I can't see its principal or the ACLs, so
      no command is shown. To go back, remove that ACL.
    avoid:
      text: Don't add it if `allow.everyone.if.no.acl.found=true` keeps these topics open.
      why: Their first ACL locks everybody else out.
    general:
      title: If ACLs deny it, let the application create its internal topics
      text: >-
        [Allow its principal the operation
        Create](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#let-a-streams-application-create-its-topics)
        on the topics that begin with its `application.id`. To go back, remove that ACL.
    verify: *starts
  - id: look-again
    title: Check `{group}` again in a minute
    safety: look
    if: nothing is wrong with its topics
    when: topics_are_there
    text: Its topics are there. If it still isn't ready, its log says why.
    command: kafka-streams-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group {group} --state
    avoid:
      remedy: delete-group
      text: Don't delete the group.
      why: Its committed offsets would be lost.
    general:
      text: If it still isn't ready, its log says why.
    verify: *starts
