class: process-replaced
meaning: >-
  A process ended without leaving its group, and its successor joined while the old member was still listed. Kafka can't
  tell whether it crashed, was killed after its grace period, or was a Kafka Streams deploy.
impact: >-
  The old member's partitions aren't consumed until its session expires. That happens for each replaced process. Records
  since its last commit are processed twice.
symptoms:
  logs: ["has failed, removing it from the group", "exit code 137"]
  alerts: [KafkaGroupMemberLost]
runbook:
  order: [ask-the-platform]
  example:
    session_now_ms: 45000
    session_needed_ms: 90000
    session_needed_by: Take 1.5 times the silence. This example is for a silence of one minute.
conditions:
  may_be_streams: not has(instance_id) and (not has(library) or library == "java")
steps:
  - id: outlast-the-restart
    uses: longer-session
    when: has(instance_id)
    if: a static member's restart takes longer than its session
    title: Give static members a session that outlasts their restart
    text: A member that returns in time with its `group.instance.id` causes no rebalance. If it crashed, fix that instead.
  - id: ask-the-platform
    title: Check whether `{who}`{on_host} crashed or was killed
    safety: look
    text: >-
      {lost_members} members were replaced without a LeaveGroup. Look for a deploy at that time, OOMKilled, exit code 137
      (killed after the grace period), or a rising restart count.
    asks:
      name: on_purpose
      question: Was it stopped on purpose?
      yes: the consumer was stopped on purpose
      no: nobody meant to stop the consumer
    command: kubectl get events --all-namespaces --sort-by=.lastTimestamp
    general:
      text: >-
        Look for a deploy at that time, `OOMKilled`, exit code 137 (killed after the grace period), or a rising restart
        count.
    verify: &quieter
      read: The group's membership.
      shows: No further member is replaced without leaving.
      wait: 15m
  - id: end-the-crashes
    title: Read the last log lines of the previous process{on_host}
    tells: Fix what ends it, or roll back the last deploy.
    safety: change-client
    if: nobody meant to stop it
    when: on_purpose != "yes"
    text: >-
      Look for an exception just before its end. A log that simply stops
      suggests a kill: check the memory limit and the liveness probe.
    avoid: &nolonger
      remedy: raise session.timeout.ms
      text: Don't raise `session.timeout.ms` for crashes.
      why: Failover would take longer.
    general:
      title: Fix what ends it, or roll back the last deploy
      text: >-
        Look for an exception in the last log lines of the previous process. A log that simply stops suggests a kill, so
        check the memory limit and the liveness probe.
    verify: *quieter
  - id: close-in-time
    title: Close the consumer within the termination grace period
    safety: change-client
    if: the process was stopped on purpose, as in a deploy
    when: on_purpose == "yes"
    text: >-
      close() sends LeaveGroup, and the partitions move at once. Call close() in the shutdown hook, and set the pod's
      `terminationGracePeriodSeconds` above the time that the longest batch takes.
    avoid: *nolonger
    verify:
      read: LeaveGroup requests when the application next stops.
      shows: The member leaves by itself.
      wait: 30m
  - id: streams-and-static
    remedy: change group.instance.id
    title: For Kafka Streams, give each instance a fixed `group.instance.id`
    safety: change-client
    if: the application is Kafka Streams, without static members
    when: may_be_streams
    unless: on_purpose == "no"
    text: >-
      By design, Kafka Streams sends no LeaveGroup on close(). An instance with a fixed `group.instance.id` keeps its tasks
      without a rebalance, if it restarts within the session timeout of {session_timeout_seconds}.
    avoid:
      remedy: lower session.timeout.ms
      text: Don't shorten the session timeout to a few seconds instead.
      why: Then a short pause evicts the member, and the tasks move for nothing.
    general:
      title: Give each instance a fixed `group.instance.id`
      text: >-
        By design, Kafka Streams sends no LeaveGroup on close(). An instance with a fixed id keeps its tasks without a
        rebalance, if it restarts within its session timeout.
    verify: *quieter
