class: cache-near-limit
meaning: >-
  The fetch session cache has few slots to spare. Or the cache is full, and it is unknown how many of its sessions are still
  in use.
impact: >-
  There is none yet. After the next deploy or the loss of a broker, clients may need more slots than there are. Some then
  lose their sessions or get none.
symptoms:
  alerts: [KafkaFetchSessionCacheFull, NumIncrementalFetchSessions]
conditions:
  # The most that some managed platforms accept.
  more_than_platforms_take: >-
    slots_wanted(sessions_planned(demand_consumers, demand_followers), has(new_connections_per_second) ? new_connections_per_second : 0.0) > 10000
  # Groups that are hidden, or consumers without one, leave the count too low to size the cache by.
  demand_outgrows_slots: >-
    demand_consumers + demand_followers >= 0.8 * capacity
    and slots_wanted(sessions_planned(demand_consumers, demand_followers), has(new_connections_per_second) ? new_connections_per_second : 0.0) > slots
steps:
  - id: count-who-fetches
    title: Run `kafka-oncall check`, and grant me only the ACLs that it prints
    tells: Then I can count the clients that need a slot.
    safety: look
    when: overflow_visible == "no"
    text: >-
      {sessions} of {slots} slots are taken, but stale sessions stay until their slot is needed. An ACL on `*` can lock
      other clients out. Without ACLs, the number of sessions 10 min after the next restart is the best measure.
    avoid:
      remedy: raise max.incremental.fetch.session.cache.slots
      text: Don't enlarge the cache yet.
      why: Stale sessions fill a cache of any size.
    verify:
      read: Demand for sessions on this broker.
      shows: A number of consumers and followers.
      condition: overflow_visible == "yes"
      wait: 1m
  - id: ask-the-platform
    title: Check whether your platform allows more than 10,000 cache slots
    safety: look
    when: more_than_platforms_take
    text: >-
      {demand_consumers} consumers and {demand_followers} replica fetchers need a session on this broker. With headroom
      that is over 10,000 slots, the limit on some managed platforms (Aiven). There, spread the partitions over more
      brokers, or run fewer consumers.
    verify:
      read: Your platform's limit for the setting.
      shows: A number.
      wait: 15m
  - id: plan-slots
    remedy: raise max.incremental.fetch.session.cache.slots
    title: Set `max.incremental.fetch.session.cache.slots={slots_new}` (now {slots}) with the next planned restart
    safety: change-broker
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
    verify:
      read: How many of this broker's slots its clients need.
      shows: They need less than 80 % of the slots.
      wait: 15m
