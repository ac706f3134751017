class: cache-near-limit
meaning: >-
  The fetch session cache has few slots to spare. Or the cache is full, and it is unknown how many of its sessions are still
  in use.
impact: >-
  There is none yet. After the next deploy or the loss of a broker, clients may need more slots than there are. Some then
  lose their sessions or get none.
symptoms:
  alerts: [KafkaFetchSessionCacheFull, NumIncrementalFetchSessions]
runbook:
  first: >-
    Count the consumers and replica fetchers that fetch from the broker, and compare that with
    `max.incremental.fetch.session.cache.slots`. `NumIncrementalFetchSessions` alone says too much, because it includes
    stale sessions.
  order: [plan-slots, plan-slots-by-sessions, ask-the-platform]
conditions:
  groups_are_hidden: overflow_visible == "no" and not has(groups_counted)
  groups_need_few: has(groups_counted) and demand_consumers + demand_followers < 0.8 * capacity
  # The most that some managed platforms accept.
  more_than_platforms_take: >-
    slots_wanted(sessions_planned(demand_consumers, demand_followers), has(new_connections_per_second) ? new_connections_per_second : 0.0) > 10000
  # Soon after a restart, when each session is a client's.
  sessions_outgrow_slots: >-
    not has(demand_consumers) and overflow_visible == "yes"
    and slots_wanted(sessions_planned(sessions, 0.0), has(new_connections_per_second) ? new_connections_per_second : 0.0) > slots
  # Groups that are hidden, or consumers without one, leave the count too low to size the cache by.
  demand_outgrows_slots: >-
    demand_consumers + demand_followers >= 0.8 * capacity
    and slots_wanted(sessions_planned(demand_consumers, demand_followers), has(new_connections_per_second) ? new_connections_per_second : 0.0) > slots
steps:
  - id: count-who-fetches
    title: Run `kafka-oncall check`, and grant me only the ACLs that it prints
    tells: Then I can count the clients that need a slot.
    safety: look
    if: the cache is full, and the bot can't count who needs a session
    when: groups_are_hidden
    text: >-
      {sessions} of {slots} slots are taken, but stale sessions stay until their slot is needed. An ACL on `*` can lock
      other clients out. Without ACLs, the number of sessions 10 min after the next restart is the best measure.
    avoid:
      remedy: raise max.incremental.fetch.session.cache.slots
      text: Don't enlarge the cache yet.
      why: Stale sessions fill a cache of any size.
    general:
      title: Run `kafka-oncall check`, and grant the bot only the ACLs that it prints
      text: >-
        The bot can then count the clients that need a slot. An ACL on `*` can lock other clients out. Without ACLs, the
        number of sessions 10 min after the next restart is the best measure.
    verify:
      read: Demand for sessions on this broker.
      shows: A number of consumers and followers.
      condition: overflow_visible == "yes"
      wait: 1m
  - id: clients-outside-groups
    title: Look for clients that fetch without a group
    safety: look
    if: the cache is full, and the consumers in groups don't account for that
    when: groups_need_few
    text: >-
      Groups account for {demand_consumers} of this broker's {sessions} sessions. The others may be stale, or belong to Flink,
      Spark, or consumers that call `assign()`. Their connections show in the broker's metric `socket-server-metrics`.
    avoid:
      remedy: raise max.incremental.fetch.session.cache.slots
      text: Don't enlarge the cache yet.
      why: Stale sessions fill a cache of any size.
    general:
      text: >-
        The other sessions may be stale, or belong to Flink, Spark, or consumers that call `assign()`. Their connections
        show in the broker's metric `socket-server-metrics`.
    verify:
      read: The broker's connections by client library.
      shows: Who needs the other sessions.
      wait: 15m
  - id: ask-the-platform
    title: Check whether your platform allows more than 10,000 cache slots
    safety: look
    if: the clients need more than 10,000 slots
    when: more_than_platforms_take
    text: >-
      {demand_consumers} consumers and {demand_followers} replica fetchers need a session on this broker. With headroom
      that is over 10,000 slots, the limit on some managed platforms (Aiven). There, spread the partitions over more
      brokers, or run fewer consumers.
    general:
      text: >-
        That is the limit on some managed platforms, such as Aiven. There, spread the partitions over more brokers, or run
        fewer consumers.
    verify:
      read: Your platform's limit for the setting.
      shows: A number.
      wait: 15m
  - id: plan-slots
    remedy: raise max.incremental.fetch.session.cache.slots
    title: Set `max.incremental.fetch.session.cache.slots={slots_new}` (now {slots}) with the next planned restart
    safety: change-broker
    if: the clients need 80 % of the slots or more
    when: demand_outgrows_slots
    uses: slots-for-demand
    text: >-
      Clients need {used_percent} of the cache's {capacity} slots. Some get no session even below 100 %, because the cache's
      8 shards fill unevenly. Raise the setting on all brokers that have fewer slots. A broker reads it only at startup.
    command: max.incremental.fetch.session.cache.slots={slots_new}
    avoid:
      remedy: restart-broker, restart-other-brokers
      text: Don't restart brokers just for this.
      why: No client is affected yet.
    general:
      title: Raise `max.incremental.fetch.session.cache.slots` with the next planned restart
      text: >-
        Count 1.25 slots for each consumer of the broker, since deploys overlap, and 2 for each follower. Add half again,
        because the cache's 8 shards fill unevenly. Add 120 for each short-lived client that starts every second. Set that
        on all brokers, in a rolling restart. Each consumer then gets one harmless `FETCH_SESSION_ID_NOT_FOUND` per
        broker.
    verify:
      read: How many of this broker's slots its clients need.
      shows: They need less than 80 % of the slots.
      wait: 15m
  - id: plan-slots-by-sessions
    remedy: raise max.incremental.fetch.session.cache.slots
    title: Set `max.incremental.fetch.session.cache.slots={slots_new}` (now {slots}) with the next planned restart
    safety: change-broker
    if: the clients need 80 % of the slots or more
    when: sessions_outgrow_slots
    compute:
      - name: planned
        expr: sessions_planned(sessions, 0.0)
        unit: count
        show: "{sessions} sessions × 1.25 for deploys = {planned}"
      - name: skew
        expr: skew_for(planned)
        unit: count
      - name: want
        expr: planned * skew
        unit: count
        show: "{planned} × {skew} as the 8 shards fill unevenly = {want}"
      - name: arrivals
        when: has(new_connections_per_second)
        expr: arrival_slots(new_connections_per_second)
        unit: count
        round: up 1
      - name: one_a_second
        expr: cache_bytes(arrival_slots(1.0), 50.0)
        unit: bytes
      - name: arrivals_heap
        when: has(arrivals)
        expr: cache_bytes(arrivals, 50.0)
        unit: bytes
        show: "120 s × {new_connections_per_second} new connections a second, at most so many short-lived clients = {arrivals} slots more ({arrivals_heap})"
        otherwise: "not included: 120 slots ({one_a_second}) if a short-lived client starts every second"
      - name: slots_new
        expr: 'slots_wanted(planned, has(new_connections_per_second) ? new_connections_per_second : 0.0)'
        unit: count
        show: "the total, rounded up to a multiple of 8 and to at least the default of 1,000 → {slots_new}"
      - name: heap
        expr: cache_bytes(slots_new, 50.0)
        unit: bytes
        show: "about {heap} of heap per broker at 50 partitions a session"
    text: >-
      Soon after a restart there are no stale sessions, so {sessions} clients need one. Raise the setting on all brokers
      that have fewer slots. A broker reads it only at startup.
    command: max.incremental.fetch.session.cache.slots={slots_new}
    avoid:
      remedy: restart-broker, restart-other-brokers
      text: Don't restart brokers just for this.
      why: No client is affected yet.
    general:
      title: Raise `max.incremental.fetch.session.cache.slots` with the next planned restart
      text: >-
        Count 1.25 slots for each consumer of the broker, since deploys overlap, and 2 for each follower. Add half again,
        because the cache's 8 shards fill unevenly. Add 120 for each short-lived client that starts every second. Set that
        on all brokers, in a rolling restart. Each consumer then gets one harmless `FETCH_SESSION_ID_NOT_FOUND` per
        broker.
    verify:
      read: Sessions of this broker 10 min after its next restart.
      shows: Fewer than 80 % of the slots.
      wait: 15m
