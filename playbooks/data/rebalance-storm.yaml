class: rebalance-storm
meaning: >-
  The group rebalances again and again although nobody is evicted: something keeps changing its members, its
  subscription or its topics.
impact: >-
  With an eager assignor, all consumers stop reading at each rebalance, so lag grows in steps.
symptoms:
  errors: [REBALANCE_IN_PROGRESS, RebalanceInProgressException, ILLEGAL_GENERATION]
  logs: ["Preparing to rebalance group", "Attempt to heartbeat failed since group is rebalancing"]
  alerts: [KafkaGroupRebalanceStorm, KafkaGroupUnwell]
runbook:
  order: [read-the-consumers-log, read-the-reasons]
  example:
    assignor: range
    cooperative_assignor: a cooperative assignor
    cooperative_switch: >-
      In Java, add `org.apache.kafka.clients.consumer.CooperativeStickyAssignor` in one rolling restart, and remove the old
      one in a second. In librdkafka, make rebalance callbacks call incremental_assign(), stop all consumers, and start
      them with `cooperative-sticky`.
conditions:
  can_be_static: not has(library) or library not in ["kafka-go", "kafkajs"]
  size_changes: changed in ["swings", "growth"]
  exits_by_itself: changed == "restarts" and probe_failed != "yes"
steps:
  - id: find-what-stops-them
    title: Check the probes of `{client}`{on_host}, and its previous container's log
    safety: look
    if: the same hosts keep restarting
    when: changed == "restarts"
    text: >-
      On Kubernetes, `kubectl describe pod` lists failed probes among its events, and `kubectl logs --previous` shows the
      last lines before the restart.
    asks:
      name: probe_failed
      question: Did a failed probe restart it?
      yes: a failed probe restarts the consumer
      no: no probe restarts the consumer
    verify: &settles {read: The group's membership., shows: No consumer joins or leaves., wait: 10m}
  - id: relax-the-probe
    title: Let the liveness probe tolerate a rebalance and a backlog
    tells: Raise its `failureThreshold`, or have it test only that the process lives.
    safety: change-client
    if: a failed probe restarts them
    when: probe_failed == "yes"
    text: Each restart rebalances the group, which can fail the next consumer's probe. Note today's values to go back.
    avoid: &nottimeouts
      remedy: raise timeouts
      text: Don't raise timeouts.
      why: No member timed out.
      happened: true
    verify: *settles
  - id: fix-what-ends-them
    title: Fix the error in that log, or find who else stops the process
    tells: A commit that fails in a rebalance must not end it.
    safety: change-client
    if: no probe restarts them
    when: exits_by_itself
    text: Its restart would begin the next rebalance. Catch that error, and call poll() again.
    avoid: *nottimeouts
    verify: *settles
  - id: find-what-scales-it
    title: Check the autoscaler of group `{group}`
    safety: look
    if: the group keeps growing and shrinking
    when: changed == "swings"
    text: >-
      On Kubernetes, `kubectl describe hpa` lists each change with its reason. A rebalance raises lag, so an autoscaler that
      goes by lag can keep itself going.
    verify: *settles
  - id: steady-the-autoscaler
    title: Have the autoscaler wait longer before it scales in, or raise its minimum
    tells: That keeps more consumers running. Note today's values to go back.
    safety: change-client
    if: the group keeps growing and shrinking
    when: changed == "swings"
    text: >-
      On Kubernetes, those are `behavior.scaleDown.stabilizationWindowSeconds` and `minReplicas`. If a KEDA `ScaledObject`
      owns the HPA, change its `advanced.horizontalPodAutoscalerConfig.behavior` and `minReplicaCount` instead, because KEDA
      overwrites the HPA. Also let a consumer that is stopped close promptly, since nobody reads its partitions until then.
    verify: *settles
  - id: find-the-added-consumers
    title: Find the code{on_host} that keeps creating consumers like `{client}`
    safety: look
    if: one host keeps adding members
    when: changed == "growth"
    text: Look for a new consumer for each request, viewer or retry. If several pods share that address, check what starts them.
    general:
      title: Find the code that keeps creating consumers
    verify: *settles
  - id: close-the-old-consumers
    title: Reuse one consumer, or close each when it is done, and restart the process
    tells: The restart removes those that it has abandoned.
    safety: change-client
    if: one host keeps adding members
    when: changed == "growth"
    text: A consumer that nobody polls keeps its partitions, and holds up each rebalance until it is evicted.
    avoid:
      remedy: raise timeouts
      text: Don't raise timeouts.
      why: Each rebalance would wait longer.
    verify: *settles
  - id: find-short-lived-members
    title: Find what starts short-lived consumers with `group.id={group}`
    tells: Give health checks their own group; fix a consumer that crashes at startup.
    safety: look
    if: members leave within seconds of joining
    when: has(short_lived)
    text: Code that creates a consumer for each request does this too. Probes can use the admin client instead.
    general:
      title: Find what starts short-lived consumers with this `group.id`
    verify:
      read: The group's generation.
      shows: It stays the same.
      wait: 10m
  - id: stop-the-scaling
    title: Check the autoscaler or rollout that adds members to group `{group}`
    safety: look
    if: the number of members keeps changing
    when: changed == "scaling"
    text: >-
      {rebalances} rebalances in {span_seconds}; members that joined meanwhile: {joined_members}. Check the autoscaler or
      rollout behind it; let it move several at once, with a longer pause between two steps.
    avoid: *nottimeouts
    general:
      text: Let it move several members at once, with a longer pause between two steps.
    verify: &calm
      read: The group's generation.
      shows: It stays the same.
      wait: 10m
  - id: look-at-the-topics
    title: Check what creates or deletes topics that group `{group}` subscribes to
    safety: look
    if: the topics that the group subscribes to keep changing
    when: changed == "metadata"
    text: >-
      There were {rebalances} rebalances in {span_seconds}: {what}. If the group subscribes by pattern, it rebalances
      whenever a matching topic is created or deleted. Narrow the pattern, or create the topics all at once.
    avoid: *nottimeouts
    general:
      text: >-
        A group that subscribes by pattern rebalances whenever a matching topic is created or deleted, and any group does
        when a topic gets more partitions. Narrow the pattern, or create the topics all at once. To see which topics come
        and go, compare a few runs of `kafka-topics.sh --list`.
    verify: *calm
  - id: finish-the-rollout
    title: Give all members of group `{group}` the same assignor
    safety: look
    if: the group's assignor keeps changing
    when: changed == "assignor"
    text: >-
      {rebalances} rebalances in {span_seconds}: {what}. While members with different assignors run side by side, each
      restart changes the choice; bring all of them to one version.
    avoid: *nottimeouts
    general:
      text: >-
        While members with different assignors run side by side, each restart changes the choice. Bring all of them to one
        version.
    verify: *calm
  - id: read-the-consumers-log
    title: Read what the consumers of group `{group}` log before each rejoin
    tells: Fix the error that ends their session, or the code that subscribes again.
    safety: look
    if: always
    unless: changed != "unknown"
    text: >-
      One consumer that rejoins makes all of them rebalance, so look for the one that begins. A changing subscription
      does that, and so does enforceRebalance(). In Sarama, so does each return of ConsumeClaim(), as at a record that fails.
    general:
      title: Read what the consumers log before each rejoin
    avoid: *nottimeouts
    verify: *calm
  - id: read-the-reasons
    title: Search the brokers' logs for "Preparing to rebalance group"
    tells: Each such line gives the reason.
    safety: look
    if: the consumers' log doesn't tell
    was: [read-the-reasons-first]
    when: not has(brokers_hidden)
    unless: changed != "unknown"
    text: The coordinator writes such a line for each rebalance. Its reason names the member and what it asked for.
    kip848:
      title: Search the brokers' logs for "Bumped group epoch"
      tells: The group's line before each gives the reason.
      text: A member has joined, left or changed its subscription, or a topic has changed.
    avoid: *nottimeouts
    verify: *calm
  - id: gentler-rebalances
    uses: cooperative-assignor
  - id: static-members
    remedy: change group.instance.id
    title: Give each instance a fixed `group.instance.id`
    tells: That helps only if instances restart often.
    safety: change-client
    if: instances restart often
    when: can_be_static
    unless: size_changes
    text: A restart within the session timeout then needs no rebalance.
    avoid:
      text: Don't give one id to two processes.
      why: Only one of them can be a member.
    verify: *calm
