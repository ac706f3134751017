class: coordinator-trouble
meaning: The group coordinator paused, restarted, or was offline or overloaded, and evicted healthy consumers.
impact: >-
  Every group of this coordinator may lose all its members at once and rebalance. Records since the last commits are
  processed twice.
symptoms:
  errors: [NOT_COORDINATOR, UNKNOWN_MEMBER_ID]
  logs: ["This is not the correct coordinator", "Marking the coordinator dead"]
  alerts: [KafkaGroupUnknownMember, KafkaGroupMemberLost]
runbook:
  first: >-
    Look at the broker that coordinates the group, since the consumers aren't at fault. Read its `server.log` and its GC
    log around the time of the evictions.
conditions:
  session_could_be_longer: >-
    session_timeout_seconds < 45 and (not has(session_max_seconds) or session_timeout_seconds < session_max_seconds)
steps:
  - id: look-at-the-pause
    title: Check the GC log and disk latency of broker {broker} before {dropped_at}
    safety: look
    if: the coordinator froze
    when: kind == "frozen"
    unless: has(brokers_hidden)
    text: >-
      Members were evicted when the broker resumed after its pause. A frozen virtual machine, or CPU throttling
      of the broker's container, can cause such a pause too.
    avoid: &notclients
      remedy: restart-consumer, restart-group
      text: Don't restart the consumers.
      why: The fault was the broker's.
      happened: true
    general:
      text: >-
        Its groups lose members when the broker resumes after the pause. A frozen virtual machine, or CPU throttling of
        the broker's container, can cause such a pause too.
    verify: &well
      read: The membership of all groups of this broker.
      shows: No group loses members.
      wait: 15m
  - id: after-the-start
    title: Check whether the restart of broker {broker} was planned
    tells: The consumers rejoin by themselves.
    safety: look
    if: the coordinator had just started
    when: kind == "started"
    unless: has(brokers_hidden)
    text: >-
      After loading its groups, a coordinator gives each member one session timeout to send a heartbeat.
      {returned_members} of {lost_members} are back.
    avoid: *notclients
    general:
      text: >-
        The consumers rejoin by themselves. After loading its groups, a coordinator gives each member one session timeout
        to send a heartbeat.
    verify: *well
  - id: relieve-the-broker
    title: Check `RequestHandlerAvgIdlePercent` and disk latency on broker {broker}
    safety: look
    if: the coordinator was overloaded
    when: kind == "overloaded"
    unless: has(brokers_hidden)
    text: >-
      Heartbeats took over a second there. Check its request queue and network threads too, and which client sends most
      requests.
    avoid: *notclients
    general:
      text: Check its request queue and network threads too, and which client sends most requests.
    verify: *well
  - id: look-at-the-broker
    title: Read `server.log` and the GC log of broker {broker} around {dropped_at}
    safety: look
    if: several groups of this coordinator lost members together
    when: kind == "several groups"
    unless: has(brokers_hidden)
    text: >-
      Groups that lost members in the same second: {groups}. Look for a pause in its log and metrics, a lost
      connection to the controller, or a network fault on its side.
    avoid: *notclients
    general:
      text: Look for a pause in its log and metrics, a lost connection to the controller, or a network fault on its side.
    verify: *well
  - id: look-at-the-coordinator
    title: Read the coordinator's `server.log` for a pause or a restart
    safety: restart
    if: you don't know what happened to the coordinator
    when: not has(kind)
    text: >-
      A client that gets NOT_COORDINATOR for more than a few seconds has cached the old coordinator: restart that client.
    avoid:
      remedy: change timeouts
      text: Don't tune the clients' timeouts.
      why: Their heartbeats were sent.
    verify:
      read: The group's membership.
      shows: No member is evicted.
      wait: 10m
  - id: ask-the-provider
    title: Check your provider's status page, and ask its support about broker {broker} at {dropped_at}
    tells: Only they can see that broker.
    safety: look
    if: a service such as Confluent Cloud runs the brokers
    when: has(brokers_hidden)
    text: Name the cluster and the groups that lost members, which are {groups}. Maintenance may have restarted the broker.
    avoid: *notclients
    general:
      title: Check your provider's status page, and ask its support
      text: Name the cluster, the time and the groups that lost members. Maintenance may have restarted the broker.
    verify: *well
  - id: see-them-return
    title: Check that all consumers are back
    safety: look
    text: >-
      {returned_members} of {lost_members} are back. If one is still missing after a few minutes, read that
      application's log.
    general:
      text: If one is still missing after a few minutes, read that application's log.
    verify: *well
  - id: longer-session
    remedy: raise session.timeout.ms
    title: As a stopgap, set `session.timeout.ms={session_ms}` (now {session_timeout_seconds})
    tells: That only hides the broker's pauses, and delays every real failover.
    safety: change-client
    if: the group's session timeout is below 45 s, and the brokers allow a longer one
    when: session_could_be_longer
    compute:
      - name: longest
        expr: 'has(session_max_seconds) ? session_max_seconds : 1800.0'
        unit: s
      - name: session_ms
        expr: min(longest, max(45, ceil(session_timeout_seconds * 3 / 5) * 5)) * 1000
        unit: ms
        show: >-
          today's {session_timeout_seconds} × 3, at least the default of 45 s, at most {longest} → `{session_ms}` ms
    text: >-
      These members have a session timeout of {session_timeout_seconds}. With the new value, they stay in their groups
      through a broker's pause of nearly {session_ms}. Don't change groups whose timeout is already longer, or KIP-848
      clients, which refuse the setting. In each group, keep `max.poll.interval.ms` at least as long as the session,
      and don't lower it.
    command: session.timeout.ms={session_ms}
    kip848:
      safety: change-broker
      text: >-
        These members have a session timeout of {session_timeout_seconds}, a setting of their groups (KIP-848, from Kafka
        4.0 on), not of the clients, which refuse it. Read it for each of {groups}, as `$GROUP`. Where it is lower, set it with
        `--alter --add-config consumer.session.timeout.ms={session_ms}`. A short pause or a restart of the broker then no longer reaches them.
      command: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --describe --all --entity-type groups --entity-name "$GROUP"
    avoid:
      text: Don't go much higher.
      why: The partitions of a process that has died stay unread for the whole timeout.
    general:
      title: As a stopgap, raise `session.timeout.ms` to three times its value, and at least to 45 s
      text: >-
        The members then stay in their groups through a broker's pause of nearly that long. Stay within the brokers'
        `group.max.session.timeout.ms`. If `max.poll.interval.ms` is lower, raise it too, or librdkafka won't start.
        KIP-848 clients refuse the setting.
    verify: *well
