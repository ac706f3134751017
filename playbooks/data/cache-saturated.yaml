class: cache-saturated
meaning: The fetch session cache is full of live sessions, so new clients get none. This causes neither errors nor evictions.
impact: >-
  Clients without a session send full fetch requests for as long as they run. Records still flow, but full fetches cost the
  broker CPU and network.
symptoms:
  logs: ["broker likely maxed on sessions"]
  alerts: [KafkaFetchSessionCacheFull, NumIncrementalFetchSessions]
runbook:
  order:
    - compare-with-the-slots
    - count-the-consumers
    - compare-the-other-brokers
    - raise-slots
    - raise-slots-by-connections
    - biggest-group
    - clients-outside-groups
    - ask-the-platform
    - spread-the-sessions
conditions:
  # The most that some managed platforms accept.
  more_than_platforms_take: >-
    slots_wanted(sessions_planned(demand_consumers, demand_followers), has(new_connections_per_second) ? new_connections_per_second : 0.0) > 10000
  demand_unknown: not has(demand_consumers) and basis != "logs"
  connections_outgrow_slots: >-
    (not has(demand_consumers) or demand_consumers + demand_followers < 0.8 * capacity)
    and slots_wanted(sessions_planned(connections, 0.0), has(new_connections_per_second) ? new_connections_per_second : 0.0) > slots
  groups_need_few: demand_consumers + demand_followers < 0.8 * capacity
  # Groups that are hidden, or consumers without one, leave the count too low to size the cache by.
  demand_outgrows_slots: >-
    demand_consumers + demand_followers >= 0.8 * capacity
    and slots_wanted(sessions_planned(demand_consumers, demand_followers), has(new_connections_per_second) ? new_connections_per_second : 0.0) > slots
steps:
  - id: ask-the-platform
    title: Check whether your platform allows more than 10,000 cache slots
    safety: look
    if: the clients need more than 10,000 slots
    when: more_than_platforms_take
    asks:
      name: platform_allows
      question: Does it allow more than 10,000?
      yes: the platform allows more than 10,000 slots
      no: the platform allows at most 10,000 slots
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
  - id: spread-the-sessions
    title: Spread the partitions over more brokers, or run fewer consumers
    safety: change-broker
    if: the platform allows at most 10,000 slots
    when: platform_allows == "no"
    text: >-
      A consumer takes a slot only on the brokers that it fetches from. If the brokers have fewer slots than the platform
      allows, also raise `max.incremental.fetch.session.cache.slots` to that limit with the next planned restart.
    verify:
      read: Demand for sessions on this broker.
      shows: Clients need less than 80 % of the slots.
      wait: 15m
  - id: raise-slots
    remedy: raise max.incremental.fetch.session.cache.slots
    title: Set `max.incremental.fetch.session.cache.slots={slots_new}` (now {slots}) with the next planned restart
    safety: change-broker
    if: more clients need a session than the cache has slots
    when: demand_outgrows_slots
    unless: platform_allows == "no"
    uses: slots-for-demand
    text: >-
      {demand_consumers} consumers and {demand_followers} replica fetchers need a session. Raise the setting on all brokers
      that have fewer slots, which takes a rolling restart. Expect up to {demand_consumers} harmless
      `FETCH_SESSION_ID_NOT_FOUND` errors on each broker within about 6 min of its restart. If you deploy blue/green, allow
      two slots for each consumer.
    command: max.incremental.fetch.session.cache.slots={slots_new}
    general:
      title: Raise `max.incremental.fetch.session.cache.slots` with the next planned restart
      text: >-
        Count 1.25 slots for each consumer of the broker, since deploys overlap, and 2 for each follower. Add half again,
        because the cache's 8 shards fill unevenly. Add 120 for each short-lived client that starts every second. Set that
        on all brokers, in a rolling restart. Each consumer then gets one harmless `FETCH_SESSION_ID_NOT_FOUND` per
        broker.
    verify:
      read: This broker's sessions after the rolling restart, and the size of its consumer fetches.
      shows: Fewer sessions than slots 10 min after the restart.
      wait: 15m
  - id: raise-slots-by-connections
    remedy: raise max.incremental.fetch.session.cache.slots
    title: Set `max.incremental.fetch.session.cache.slots={slots_new}` (now {slots}) with the next planned restart
    safety: change-broker
    if: more clients need a session than the cache has slots
    when: connections_outgrow_slots
    unless: platform_allows == "no"
    uses: slots-for-connections
    text: >-
      Not all clients could be counted, so this uses {connections} client connections: an upper bound, since a client holds
      at most one session per broker. Raise the setting on all brokers that have fewer slots. That takes a rolling restart,
      which gives each consumer one harmless `FETCH_SESSION_ID_NOT_FOUND` per broker.
    command: max.incremental.fetch.session.cache.slots={slots_new}
    general:
      title: Raise `max.incremental.fetch.session.cache.slots` with the next planned restart
      text: >-
        Count 1.25 slots for each consumer of the broker, since deploys overlap, and 2 for each follower. Add half again,
        because the cache's 8 shards fill unevenly. Add 120 for each short-lived client that starts every second. Set that
        on all brokers, in a rolling restart. Each consumer then gets one harmless `FETCH_SESSION_ID_NOT_FOUND` per
        broker.
    verify:
      read: This broker's sessions after the rolling restart, and the size of its consumer fetches.
      shows: Fewer sessions than slots 10 min after the restart.
      wait: 15m
  - id: compare-with-the-slots
    title: Compare the broker's `NumIncrementalFetchSessions` with `max.incremental.fetch.session.cache.slots`
    safety: look
    if: always
    when: basis == "logs"
    asks:
      name: cache_is_full
      question: Are over two thirds of the slots in use?
      yes: the fetch session cache is full, or nearly
      no: the fetch session cache isn't full
    text: >-
      If they are equal, the cache is full. Its 8 shards fill unevenly, so it can run out from two thirds on. Either it is
      too small for its clients, or one client opens a session with every fetch. More slots take a rolling restart.
    verify:
      read: Sessions of this broker, and its slots.
      shows: Fewer sessions than slots.
      wait: 15m
  - id: count-the-consumers
    title: Count the broker's consumers, and raise the slots if they need over two thirds
    tells: With far fewer, look for a client that opens a session with every fetch.
    safety: change-broker
    if: the fetch session cache is full, or nearly
    when: cache_is_full == "yes"
    text: >-
      Each consumer takes a slot on every broker that it fetches from. Set `max.incremental.fetch.session.cache.slots` to
      about twice their number, on all brokers, with the next planned restart. With access to the cluster,
      `kafka-oncall diagnose` works out the value.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --all-groups --members
    verify:
      read: Sessions of this broker, and its slots.
      shows: Fewer sessions than slots.
      wait: 15m

  - id: compare-the-other-brokers
    title: Compare the same two numbers on the other brokers, and at the time of the log line
    safety: look
    if: the fetch session cache isn't full
    when: cache_is_full == "no"
    text: >-
      The cache may have been full only for a while, such as during a deploy. A client that got no session then may send
      full fetches until it is restarted.
    verify:
      read: Sessions of each broker, and its slots.
      shows: Fewer sessions than slots.
      wait: 15m
  - id: biggest-group
    remedy: remove-consumers
    title: Ask whether group {biggest_group} needs all its consumers
    safety: change-client
    if: more clients need a session than the cache has slots
    when: has(biggest_group)
    text: >-
      `{biggest_group}` has {biggest_group_members} consumers with partitions on this broker, more than any other group.
      Each consumer takes a slot on every broker that it fetches from. So the same partitions need fewer slots if fewer
      consumers read them.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --members --group {biggest_group}
    general:
      title: Ask whether the largest group needs all its consumers
      text: >-
        Each consumer takes a slot on every broker that it fetches from. So the same partitions need fewer slots if fewer
        consumers read them.
    verify:
      read: The group's members, and demand for sessions on this broker.
      shows: Clients need less than 80 % of the slots.
      wait: 15m
  - id: clients-outside-groups
    title: Look for clients that fetch without a group
    safety: look
    if: the consumers in groups don't account for the sessions
    when: groups_need_few
    text: >-
      Groups account for {demand_consumers} of this broker's {sessions} sessions. Flink, Spark, and consumers that call
      `assign()` need a slot too, but no group lists them. Their connections show in the broker's metric
      `socket-server-metrics`, by client library.
    general:
      text: >-
        Flink, Spark, and consumers that call `assign()` need a slot too, but no group lists them. Their connections show
        in the broker's metric `socket-server-metrics`, by client library.
    verify:
      read: The broker's connections by client library.
      shows: Who needs the other sessions.
      wait: 15m
  - id: count-who-fetches
    title: Run `kafka-oncall check`, and grant me only the ACLs that it prints
    tells: Then I can count the clients that need a slot.
    safety: look
    if: the bot can't count the consumers that need a session
    when: demand_unknown
    text: >-
      The full cache by itself proves nothing: stale sessions keep their slots until somebody needs them. With `Describe`
      on the hidden groups and topics I count who needs a session here. An ACL on `*` can lock other clients out.
    general:
      title: Run `kafka-oncall check`, and grant the bot only the ACLs that it prints
      text: >-
        A full cache proves nothing by itself, because stale sessions keep their slots until somebody needs them. With
        `Describe` on the hidden groups and topics, the bot counts who needs a session. An ACL on `*` can lock other
        clients out.
    verify:
      read: Demand for sessions on this broker.
      shows: A number of consumers and followers.
      condition: can_tell("cache-saturated")
      wait: 1m
