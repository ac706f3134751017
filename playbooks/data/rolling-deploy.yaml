class: rolling-deploy
meaning: >-
  Members left cleanly and came back, one after another. That is a deploy or a restart, not an eviction.
impact: >-
  Each member causes a short rebalance. If the consumers close cleanly, nothing is processed twice.
symptoms:
  errors: [REBALANCE_IN_PROGRESS]
  logs: ["the consumer is being closed"]
  alerts: [KafkaGroupMembersMissing]
runbook:
  sign: Somebody deployed, scaled or restarted it then, and its log shows a normal shutdown.
  fix: None is needed, if the group has as many consumers as it should.
  first: Check that the group has as many members as before the deploy.
  command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group {group}
  order: [nothing-to-do, wait-for-members, finish-the-deploy, see-them-return]
conditions:
  all_came_back: missing_members <= 0 and (has(static_restarts) or not has(stalled_at))
  came_back_as_if_removed: has(may_be_removal) and missing_members <= 0
  static_ids_would_help: >-
    missing_members <= 0 and not has(instance_id) and not (has(library) and library in ["kafka-go", "kafkajs"])
    and (not has(session_max_seconds) or return_seconds < session_max_seconds)
steps:
  - id: find-why-it-stalled
    was: [see-whether-it-commits]
    title: Read the log of `{who}`{on_host} from {stalled_at}
    tells: Look for a call that blocked.
    safety: look
    if: a consumer stalled before it left
    text: A deploy may close a consumer at the end of a long batch. If nobody deployed, a probe or a supervisor restarted it because it hung.
    general:
      title: Read that consumer's log from the time that it stalled
    verify:
      read: The members of the group.
      shows: No further member stalls.
      wait: 30m
  - id: ask-who-did-it
    title: Ask whether somebody restarted the consumers at {first_leave_at}
    tells: If nobody did, look for a tool that removes members.
    safety: look
    if: all consumers left at once, and came back within seconds
    when: came_back_as_if_removed
    text: A restart shows in a consumer's log. A removed consumer logs UNKNOWN_MEMBER_ID instead, and joins again.
    general:
      title: Ask whether somebody restarted the consumers
    verify:
      read: The members of the group.
      shows: Their number stays the same.
      wait: 10m
  - id: nothing-to-do
    was: [nothing-to-do-static]
    title: Nothing to do
    safety: look
    if: all consumers are back
    when: all_came_back
    text: The members left cleanly, or restarted as static members. That began at {first_leave_at}, and the group is back at {members}.
    general:
      text: They left cleanly, or restarted as static members.
    verify:
      read: The members of the group, and its lag.
      shows: The number of members stays the same, and lag falls.
      condition: not holds("lag-stable-group")
      wait: 10m
  - id: see-them-return
    title: Check that all consumers are back
    safety: look
    if: you don't know whether all consumers are back
    when: not has(missing_members)
    text: >-
      The deploy is over when every replica is up and the group has as many members as before.
    verify:
      read: The members of the group.
      shows: As many as before.
      condition: not holds("lag-stable-group")
      wait: 10m
  - id: wait-for-members
    title: Check the rollout if the missing consumers ({missing_members} of {baseline_members}) aren't back in 10 min
    safety: look
    if: consumers are still missing
    when: missing_members > 0
    text: The group has {members} members now. If it stays at that, the deploy is stuck or was meant to scale in.
    general:
      title: Check the rollout if they aren't back in 10 min
      text: The deploy is then stuck, or was meant to scale in.
    verify:
      read: The members of the group.
      shows: "{baseline_members} members."
      condition: missing_members <= 0
      wait: 10m
  - id: finish-the-deploy
    remedy: roll-back
    title: If they don't rejoin, finish the deploy or roll back
    safety: restart
    if: consumers are still missing
    when: missing_members > 0
    text: >-
      Its rollout says why new replicas don't start. If the group was meant to have only {members}, there is nothing to do.
    general:
      text: The rollout says why new replicas don't start. If the group was meant to shrink, there is nothing to do.
    verify:
      read: The members of the group.
      shows: "{baseline_members} members."
      condition: missing_members <= 0
      wait: 5m
  - id: cheaper-deploys
    remedy: change group.instance.id
    title: Avoid rebalances in the next deploy with `group.instance.id`
    safety: change-client
    if: you want the next deploy to cause no rebalance
    when: static_ids_would_help
    compute:
      - name: longest
        expr: 'has(session_max_seconds) ? session_max_seconds : 1800.0'
        unit: s
      - name: session_needed_ms
        expr: max(session_timeout_seconds, min(longest, max(45, ceil(return_seconds * 2 / 5) * 5))) * 1000
        unit: ms
        show: >-
          {return_seconds} to come back × 2, at least 45 s and today's {session_timeout_seconds}, at most {longest} → `{session_needed_ms}` ms
    text: >-
      A consumer with a fixed `group.instance.id` is a static member. If it is back within its session timeout, it keeps its
      partitions without a rebalance. Give each instance its own id, and set `session.timeout.ms={session_needed_ms}` (now
      {session_timeout_seconds}). An instance that doesn't come back leaves its partitions unread for that long.
    kip848:
      safety: change-broker
      text: >-
        A static member that is back within its session timeout keeps its partitions. Give each instance a fixed
        `group.instance.id`. The session timeout is a setting of the group (from Kafka 4.0 on), not of the client: let it
        be at least `consumer.session.timeout.ms={session_needed_ms}` (now {session_timeout_seconds}).
      command: >-
        kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type groups --entity-name {group}
        --add-config consumer.session.timeout.ms={session_needed_ms}
    libraries:
      - for: [franz-go, sarama]
        avoid:
          text: Don't give one id to two processes.
          why: They fence each other.
        text: >-
          A static member that is back within its session timeout keeps its partitions without a rebalance. Give each
          instance a fixed `group.instance.id`, and `session.timeout.ms={session_needed_ms}` (now {session_timeout_seconds}). Without it a restart of
          {return_seconds} costs two rebalances.
    avoid:
      text: Don't use static members where processing is slow.
      why: >-
        A static member that overruns `max.poll.interval.ms` is noticed only a session timeout later. Also, two processes
        with the same id fence each other.
    general:
      title: Give each instance a fixed `group.instance.id`
      text: >-
        Such a static member keeps its partitions if it is back within its session timeout. Make `session.timeout.ms`
        twice as long as a restart takes, and at least 45 s, within the brokers' `group.max.session.timeout.ms`. An instance
        that doesn't come back leaves its partitions unread for that long. If `max.poll.interval.ms` is lower, raise it too,
        or librdkafka won't start. In a KIP-848 group, change the group's `consumer.session.timeout.ms` instead, because its
        clients refuse a timeout of their own.
    verify:
      read: The group's generation at the next deploy.
      shows: It is the same before and after.
      condition: not holds("rolling-deploy")
      wait: 30m
