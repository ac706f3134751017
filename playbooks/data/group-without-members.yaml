class: group-without-members
meaning: The group is empty and has lag.
impact: Nothing is processed until a consumer is back. Records that outlive the topic's retention are deleted unread.
symptoms:
  logs: ["has no active members"]
  alerts: [KafkaGroupUnread, KafkaGroupWithoutMembers]
conditions:
  # Sink connectors consume as connect-NAME.
  is_connector: group startsWith "connect-"
steps:
  - id: check-the-connector
    title: Ask Kafka Connect for the tasks' state
    tells: Fix the error in a FAILED task's `trace`, then restart that task.
    safety: look
    when: is_connector
    text: The group is named like a sink connector's. A failed task stays down while its worker keeps running.
    command: curl -sS "$CONNECT/connectors?expand=status"
    verify:
      read: The members of the group.
      shows: A task reads again.
      wait: 2m
  - id: find-the-service
    remedy: restart-group, add-consumers
    title: Check whether the service behind group `{group}` is stopped, scaled to 0 or crashing
    tells: Read its last error, then restart it.
    safety: look
    text: >-
      An exception can stop a consumer or Connect task while its process lives. Once started, it resumes from the
      committed offsets.
    verify:
      read: The members of the group.
      shows: A consumer reads again.
      wait: 2m
