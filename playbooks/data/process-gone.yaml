class: process-gone
meaning: >-
  The consumer's process died without sending LeaveGroup. The session timeout isn't the cause: it is only how the
  coordinator noticed.
impact: >-
  Its partitions weren't consumed until the timeout expired and other consumers took them over. Records since its last
  commit are processed twice.
symptoms:
  errors: [OOMKilled]
  logs: ["has failed, removing it from the group", "on heartbeat expiration"]
  alerts: [KafkaGroupMemberLost, KafkaGroupMembersMissing]
runbook:
  sign: Its process has exited, or has a new start time, and logged no normal shutdown.
  fix: Start it if it is down, and fix what its exit code and last log lines name.
  order: [find-why-it-died]
  example:
    session_now_ms: 45000
    session_needed_ms: 90000
    session_needed_by: Take 1.5 times the silence. This example is for a silence of one minute.
conditions:
  ended_otherwise: has(ended) and not (has(end_reason) and end_reason == "OOMKilled")
  went_with_its_pod: has(ended) and has(pod_gone) and not (has(end_reason) and end_reason == "OOMKilled")
  is_known_to_have_failed: (has(reason) and reason == "crash") or (has(end_reason) and end_reason == "OOMKilled")
steps:
  - id: outlast-the-restart
    uses: longer-session
    when: has(instance_id)
    if: a static member's restart takes longer than its session
    title: Give static members a session that outlasts their restart
    text: A member that returns in time with its `group.instance.id` causes no rebalance. If it crashed, fix that instead.
  - id: killed-for-memory
    remedy: add-memory
    title: Raise its container's memory limit, or take a heap dump to find a leak
    safety: change-client
    if: Kubernetes killed the consumer for lack of memory (`OOMKilled`)
    when: end_reason == "OOMKilled"
    text: >-
      Kubernetes shows: {ended}. The container used more memory than its limit. See whether its use climbs until it is killed (a leak, a
      cache without bound, too many records fetched at once) or jumps (one large batch).
    avoid: &nolonger
      remedy: raise session.timeout.ms
      text: Don't raise `session.timeout.ms`.
      why: Failover would take longer.
    general:
      text: >-
        See whether its use climbs until it is killed, or jumps. A climb points to a leak, a cache without bound, or too
        many records fetched at once. A jump points to one large batch.
    verify:
      read: The members of the group, and the restarts of the pod.
      shows: No further member is lost.
      wait: 15m
  - id: end-the-crashes
    uses: end-the-crashes
    if: its log shows a crash
    when: reason == "crash"
  - id: read-the-last-log
    title: Read the previous container's log in pod {pod}
    safety: look
    if: its pod shows that the process ended for another reason
    when: ended_otherwise
    unless: has(pod_gone)
    text: >-
      Kubernetes shows: {ended}. Its last lines and its events say why: an exception, a failed probe, an eviction, a lost node.
    command: kubectl logs --namespace {namespace} {pod} --all-containers --previous --ignore-errors --tail=200
    avoid: *nolonger
    general:
      text: >-
        Its last lines and the pod's events say why: an exception, a failed probe, an eviction or a lost node.
    verify:
      read: The members of the group, and the restarts of the pod.
      shows: No further member is lost.
      wait: 15m
  - id: read-the-pods-events
    title: Read the events of pod {pod}, and its last lines in your log store
    safety: look
    if: its pod is gone
    when: went_with_its_pod
    text: >-
      Kubernetes shows: {ended}. A deleted pod has no log, and its events are kept for an hour by default. They show an
      eviction, a lost node or a scale-in.
    command: kubectl get events --namespace {namespace} --field-selector involvedObject.name={pod}
    avoid: *nolonger
    general:
      text: A deleted pod has no log, and its events are kept for an hour by default. They show an eviction, a lost node or a scale-in.
    verify:
      read: The members of the group.
      shows: No further member is lost.
      wait: 15m
  - id: find-why-it-died
    was: [find-why-it-died-on-host]
    title: Check whether `{who}`{on_host} is running
    tells: If not, check its exit code and restart it.
    safety: look
    if: always
    when: not has(ended)
    unless: reason == "crash"
    text: >-
      Member `{member}` has sent no request since its heartbeats stopped. Check whether its process was OOMKilled, or its
      node was lost, before {dropped_at}. If it still runs, take {stack_dump}: a process that froze, or a handler that blocks the
      heartbeats, looks the same to Kafka. On Kubernetes, `kubectl get pods -A -o wide` shows addresses and restarts.
    general:
      title: Check whether the consumer's process is running
      text: >-
        If it isn't, find out how it ended, and restart it. If it runs, it froze, or in kafkajs and aiokafka a handler blocks
        its heartbeats.
    verify:
      read: The members of the group.
      shows: No further member is lost.
      wait: 15m
  - id: bring-members-back
    remedy: restart-consumer, add-consumers
    title: Bring the group back to {baseline_members} consumers
    safety: restart
    if: the group has fewer members than before
    when: members < baseline_members
    text: It has {members} now. Start the missing ones.
    avoid:
      remedy: restart-group
      text: Don't restart any that still run.
      why: Every member that leaves and rejoins causes one more rebalance.
    general:
      title: Start the missing consumers
      text: Until they run, any that are left have to do their work too.
    verify:
      read: The members of the group.
      shows: "{baseline_members} members."
      wait: 5m
  - id: find-why-they-stay-away
    title: Read the start-up log of a consumer that hasn't joined
    safety: look
    if: the group has fewer members than before
    when: members < baseline_members
    text: Look for a crash, a failed login or an unreachable broker.
    verify:
      read: The members of the group.
      shows: "{baseline_members} members."
      wait: 5m
  - id: ask-about-a-deploy
    title: Check whether a deploy or a scale-in stopped `{who}`{on_host}
    safety: look
    if: you don't know why it ended
    unless: is_known_to_have_failed
    text: Kafka can't tell a process that was stopped without close() from one that failed.
    asks:
      name: on_purpose
      question: Was it stopped on purpose?
      yes: the consumer was stopped on purpose
      no: nobody meant to stop the consumer
    verify: {read: The events of its pod or host., shows: You know what stopped it., wait: 10m}
  - id: fix-what-ended-it
    uses: end-the-crashes
    if: nobody meant to stop it
    when: on_purpose != "yes"
    unless: is_known_to_have_failed
  - id: close-on-sigterm
    title: Make the application close its consumer on SIGTERM
    tells: Otherwise each restart leaves its partitions unread for a session timeout.
    safety: change-client
    if: the process was stopped on purpose, as in a deploy or a scale-in
    when: on_purpose == "yes"
    text: >-
      It was killed before close() finished. Give it a longer grace period, or call close() in its shutdown hook. For Kafka
      Streams a missing LeaveGroup is normal, because it sends none when it closes.
    avoid:
      remedy: lower session.timeout.ms
      text: Don't shorten `session.timeout.ms` to a few seconds instead.
      why: Then a short pause evicts the member too.
    general:
      text: >-
        Otherwise each restart leaves its partitions unread for a session timeout. Give it a longer grace period, or call
        close() in its shutdown hook. For Kafka Streams a missing LeaveGroup is normal, because it sends none when it
        closes.
    verify:
      read: LeaveGroup requests when the application next stops.
      shows: The member leaves by itself.
      wait: 30m
