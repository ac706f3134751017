class: topic-missing
meaning: A client's topic doesn't exist on this cluster, or an ACL hides it.
impact: The client keeps running, but can't read or write that topic.
symptoms:
  errors: [UNKNOWN_TOPIC_OR_PARTITION]
  logs: ["Unknown topic or partition"]
steps:
  - id: check-the-dead-letter-topic
    title: Check the share group's dead-letter topic
    safety: look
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
    tells: If it is still needed, create it again and restart the consumers.
    safety: look
    when: has(deleted_topic)
    text: Its records and the group's offsets don't come back.
    avoid: *dont
    verify: *fixed
  - id: check-the-name
    title: Check the topic's name in the client's configuration
    tells: If it is right, check the client's Describe ACL.
    safety: look
    text: "Check `bootstrap.servers` too: it may point to another cluster."
    avoid: *dont
    verify: *fixed
