class: cache-saturated
meaning: >-
  The fetch session cache is full of sessions in use, so newcomers get none. That is silent: no error, no eviction.
impact: >-
  The clients without a session send and get full fetches for as long as they run. Records still flow; the broker
  parses more, and it shows in CPU and request bytes.
conditions:
  # The most that some managed platforms accept.
  more_than_platforms_take: >-
    slots_wanted(sessions_planned(demand_consumers, demand_followers), has(new_connections_per_second) ? new_connections_per_second : 0.0) > 10000
  demand_unknown: not has(demand_consumers) and basis != "logs"
steps:
  - id: ask-the-platform
    title: Ask whether your platform takes so many slots
    safety: look
    when: more_than_platforms_take
    text: >-
      {demand_consumers} consumers and {demand_followers} replica fetchers want a session on this broker, and planned
      with room that is more than 10,000 slots, the most that some managed platforms accept (Aiven). There, spread the
      partitions over more brokers, or run fewer consumers with more partitions each.
    verify:
      read: Your platform's limit for the setting.
      shows: A number.
      wait: 15m
  - id: raise-slots
    title: Set `max.incremental.fetch.session.cache.slots={slots_new}` on all brokers with the next planned restart
    safety: change-broker
    when: slots_new > slots
    uses: slots-for-demand
    text: >-
      The cache holds {capacity} sessions and {demand_consumers} consumers and {demand_followers} replica fetchers
      want one. Plan it for the next rolling restart: this is waste, not an outage. Expect up to {demand_consumers}
      `FETCH_SESSION_ID_NOT_FOUND` a broker, within about 6 min of its restart, when it leads again; I will label them. A
      deploy that starts everything twice (blue/green) needs consumers × 2.
    command: max.incremental.fetch.session.cache.slots={slots_new}
    avoid:
      text: Don't take silence as proof that the slots are enough.
      why: >-
        A newcomer that is refused a session gets no error; it just fetches in full. Waiting for errors means waiting
        for ever.
    verify:
      read: Sessions of this broker after the roll, and the size of its consumer fetches.
      shows: Fewer sessions than slots 10 min after the restart.
      wait: 15m
  - id: raise-slots-by-connections
    title: Set `max.incremental.fetch.session.cache.slots={slots_new}` on all brokers with the next planned restart
    safety: change-broker
    when: not has(demand_consumers)
    uses: slots-for-connections
    text: >-
      Who needs a session could not be counted from the groups, so this uses {connections} client connections: an
      upper bound, since one client holds at most one session per broker. Plan it for the next rolling restart.
    command: max.incremental.fetch.session.cache.slots={slots_new}
    avoid:
      text: Don't take silence as proof that the slots are enough.
      why: A newcomer that is refused a session gets no error; it just fetches in full.
    verify:
      read: Sessions of this broker after the roll, and the size of its consumer fetches.
      shows: Fewer sessions than slots 10 min after the restart.
      wait: 15m
  - id: compare-with-the-slots
    title: Compare the broker's sessions with its slots
    safety: look
    when: basis == "logs"
    text: >-
      `NumIncrementalFetchSessions` at `max.incremental.fetch.session.cache.slots`: the cache is full. Then count the
      clients; more slots take a rolling restart.
    verify:
      read: Sessions of this broker, and its slots.
      shows: Fewer sessions than slots.
      wait: 15m
  - id: biggest-group
    title: Ask whether group {biggest_group} needs all its consumers
    safety: change-client
    when: has(biggest_group)
    text: >-
      `{biggest_group}` has {biggest_group_members} consumers with partitions on this broker, the most of all groups.
      Each costs a slot on every broker it fetches from; fewer consumers with more partitions each need fewer slots.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --members --group {biggest_group}
    verify:
      read: The group's members, and demand for sessions on this broker.
      shows: Demand below 80 % of the slots.
      wait: 15m
  - id: count-who-fetches
    title: Let me see all groups and topics, so that I can find the cause
    tells: Add only the ACLs that `kafka-oncall check` prints.
    safety: look
    when: demand_unknown
    text: >-
      The full cache by itself proves nothing: dead sessions keep their slots until somebody needs them. With `Describe` on
      the hidden groups and topics I count who needs a session here. An ACL on `*` can lock other clients out.
    verify:
      read: Demand for sessions on this broker.
      shows: A number of consumers and followers.
      condition: can_tell("cache-saturated")
      wait: 1m
