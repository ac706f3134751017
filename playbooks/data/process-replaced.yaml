class: process-replaced
meaning: >-
  A process ended without leaving its group, and its successor joined while the old member was still listed. A kill
  after the grace period, a crash loop and a Kafka Streams deploy look the same to Kafka.
impact: >-
  The old member's partitions aren't consumed until its session expires, once for each replaced process. Records since its
  last commit are processed twice.
symptoms:
  logs: ["has failed, removing it from the group", "exit code 137"]
  alerts: [KafkaGroupMemberLost]
conditions:
  may_be_streams: not has(instance_id) and (not has(library) or library == "java")
steps:
  - id: ask-the-platform
    title: Check whether `{who}`{on_host} crashed or was killed
    safety: look
    text: >-
      {lost_members} members were replaced without a LeaveGroup. Look for a deploy at that time, OOMKilled, exit code 137
      (killed after the grace period), or a rising restart count.
    command: kubectl get events --all-namespaces --sort-by=.lastTimestamp
    avoid: &nolonger
      remedy: raise session.timeout.ms
      text: Don't raise `session.timeout.ms`.
      why: Failover would take longer.
    verify: &quieter
      read: The group's membership.
      shows: No further member is replaced without leaving.
      wait: 15m
  - id: close-in-time
    title: Close the consumer within the termination grace period
    safety: change-client
    text: >-
      close() sends LeaveGroup, and the partitions move at once. Call it in the shutdown hook, and give the pod more time
      than the longest batch takes (terminationGracePeriodSeconds). A crash loop has to be fixed first.
    avoid: *nolonger
    verify:
      read: LeaveGroup requests at the next stop.
      shows: The member leaves by itself.
      wait: 30m
  - id: streams-and-static
    remedy: change group.instance.id
    title: For Kafka Streams, give each instance a fixed `group.instance.id`
    safety: change-client
    when: may_be_streams
    text: >-
      Kafka Streams sends no LeaveGroup on close() by design. With a fixed `group.instance.id` for each instance, a
      restart within the session timeout of {session_timeout_seconds} keeps its tasks without a rebalance.
    avoid:
      remedy: lower session.timeout.ms
      text: Don't shorten the session timeout to a few seconds instead.
      why: Then a short pause evicts the member, and the tasks move for nothing.
    verify: *quieter
