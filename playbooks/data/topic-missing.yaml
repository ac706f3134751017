class: topic-missing
meaning: A client's topic doesn't exist on this cluster, or an ACL hides it.
impact: The client keeps running, but can't read or write that topic.
symptoms:
  errors: [UNKNOWN_TOPIC_OR_PARTITION, TimeoutException]
  logs: ["Unknown topic or partition"]
runbook:
  first: List the cluster's topics. Do it as an admin, who sees all of them.
  command: kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --list
  order: [check-the-name]
steps:
  - id: check-the-dead-letter-topic
    title: Check the share group's dead-letter topic
    safety: look
    if: a log shows a failed write to a share group's dead-letter topic
    when: reason == "dead-letter-failed"
    text: It must exist, with `errors.deadletterqueue.group.enable=true`.
    avoid: &dont
      remedy: change auto.create.topics.enable
      text: Don't turn on `auto.create.topics.enable`.
      why: A misspelled name would become an empty topic.
    verify: &fixed
      read: The topic's offsets.
      shows: The client reads or writes records.
      wait: 5m
  - id: check-the-deleted-topic
    title: Check whether topic `{deleted_topic}` exists, and who deleted it
    tells: If it is still needed, recreate it, and restart the consumers with `auto.offset.reset=earliest`.
    safety: look
    if: a topic that the group read has gone
    when: has(deleted_topic)
    text: Its records and the group's offsets don't come back. With `latest`, the consumers will skip what is written before they start.
    avoid: *dont
    general:
      title: Check whether it exists, and who deleted it
    verify: *fixed
  - id: check-the-name
    title: Check the topic's name in the client's configuration
    tells: If it is right, check the client's Describe ACL.
    safety: look
    text: "Check `bootstrap.servers` too: it may point to another cluster."
    avoid: *dont
    general:
      text: >-
        If the topic exists, check that an ACL allows the client to Describe it. Check `bootstrap.servers` too, since it
        may point to another cluster.
    verify: *fixed
