class: coordinator-trouble
meaning: >-
  The broker that coordinates these groups was in trouble and dropped members of healthy clients. The clients are the
  victims.
impact: >-
  Every group of this coordinator may lose all its members at once and rebalance; records since the last commits are
  processed twice.
conditions:
  session_could_be_longer: >-
    session_timeout_seconds < 45 and (not has(session_max_seconds) or session_timeout_seconds < session_max_seconds)
steps:
  - id: look-at-the-pause
    title: Find out why broker {broker} froze
    tells: "In its log, look for a long garbage collection or a slow disk."
    safety: look
    when: kind == "frozen"
    text: >-
      Groups that lost members as it woke at {dropped_at}: {hurt_groups}. Look for a long garbage collection in its log, a
      frozen virtual machine, a stalled disk, CPU throttling of its container.
    avoid: &notclients
      text: Don't tune or restart the clients.
      why: They did nothing wrong; another restart is another rebalance in each of these groups.
      happened: true
    verify: &well
      read: The losses of all groups of this broker.
      shows: No group loses members.
      wait: 15m
  - id: after-the-start
    title: Wait; broker {broker} has just started
    safety: look
    when: kind == "started"
    text: >-
      A coordinator that has loaded its groups gives each member one session timeout to call. Clients that found it too
      late were dropped and join again. {returned_members} of {lost_members} are back. If it keeps restarting, look there.
    avoid: *notclients
    verify: *well
  - id: relieve-the-broker
    title: Find what keeps broker {broker} busy
    safety: look
    when: kind == "overloaded"
    text: >-
      Heartbeats took over a second there. Look at its request queue, idle request handler and network threads, disk
      latency, and who sends most requests.
    avoid: *notclients
    verify: *well
  - id: look-at-the-broker
    title: Look at broker {broker} around {dropped_at}
    safety: look
    when: kind == "several groups"
    text: >-
      Groups that lost members in the same second: {groups}. Look for a pause in its log and metrics, a lost
      connection to the controller, or a network fault on its side.
    avoid: *notclients
    verify: *well
  - id: look-at-the-coordinator
    title: Look at the group's coordinator
    safety: restart
    when: not has(kind)
    text: >-
      Its log says whether it paused or has just started. A client that goes on asking the wrong broker for longer than
      some seconds keeps an old address: restart that client.
    avoid:
      text: Don't tune the clients' timeouts.
      why: Their heartbeats were sent.
    verify:
      read: The group's losses.
      shows: No member lost.
      wait: 10m
  - id: see-them-return
    title: See that all consumers are back
    safety: look
    text: >-
      {returned_members} of the {lost_members} that were looked at are back. What hasn't returned in some minutes needs
      a look at that application; Kafka has nothing to undo.
    avoid:
      text: Don't raise `session.timeout.ms` in every client.
      why: It hides short pauses of the broker and delays every real failure; the broker is what has to be mended.
    verify: *well
  - id: longer-session
    title: As a stopgap, let sessions outlast such a pause
    safety: change-client
    when: session_could_be_longer
    compute:
      - name: longest
        expr: 'has(session_max_seconds) ? session_max_seconds : 1800.0'
        unit: s
      - name: session_ms
        expr: min(longest, max(45, session_timeout_seconds * 3)) * 1000
        unit: ms
        round: up 5000
        show: >-
          today's {session_timeout_seconds} × 3, at least the default of 45 s, at most the broker's limit of {longest} = {session_ms.exact} → `{session_ms}` ms
    text: >-
      These members have a session timeout of {session_timeout_seconds}. A short pause or a restart of the broker then
      no longer reaches them.
    command: session.timeout.ms={session_ms}
    kip848:
      safety: change-broker
      text: >-
        These members have a session timeout of {session_timeout_seconds}, a setting of their groups (KIP-848, from Kafka
        4.0 on), not of the clients, which refuse it: set it for each of {groups}, as `$GROUP`. A short pause or a restart of the
        broker then no longer reaches them.
      command: >-
        kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type groups --entity-name "$GROUP"
        --add-config consumer.session.timeout.ms={session_ms}
    avoid:
      text: Don't go above a minute or two.
      why: A process that has died keeps its partitions unread for as long.
    verify: *well
