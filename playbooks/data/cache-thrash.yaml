class: cache-thrash
meaning: >-
  More clients need a fetch session than the cache has slots. So they keep evicting each other's sessions, in waves 120 s
  apart.
impact: >-
  Each evicted client gets FETCH_SESSION_ID_NOT_FOUND and sends a full fetch request. Records still flow, but full fetches
  cost the broker CPU and network.
symptoms:
  names: [sustained thrashing, thrashing]
  errors: [FETCH_SESSION_ID_NOT_FOUND]
  logs: ["was unable to process the fetch request", "no such session ID found"]
  alerts: [KafkaFetchSessionErrors, KafkaFetchSessionErrorsSustained, KafkaFetchSessionLiveEvictions, KafkaFetchSessionEvictionsSustained, IncrementalFetchSessionEvictionsPerSec]
runbook:
  first: >-
    Check that the broker didn't just restart, which gives one harmless burst of the same error. Then watch its
    `IncrementalFetchSessionEvictionsPerSec`. A cache that thrashes evicts again every 120 s, and the errors come with
    each wave.
  order:
    - compare-with-the-slots
    - count-the-consumers
    - look-beyond-the-cache
    - nothing-to-do
    - wait-after-the-leaders-left
    - wait-for-the-second-wave
    - tell-them-apart
    - fix-the-other-cause
    - raise-slots
    - raise-slots-by-connections
    - ask-the-platform
    - spread-the-sessions
    - biggest-group
    - clients-outside-groups
    - who-needs-sessions
    - short-lived-clients
  prevent:
    - >-
      Count the slots again whenever a group grows, and keep the setting with the brokers' other configuration. Each
      consumer takes one slot on every broker that it fetches from.
    - Run a few long-lived consumers rather than many idle or short-lived ones.
    - >-
      Alert on evictions that come with `FETCH_SESSION_ID_NOT_FOUND`. A full cache alone is normal, because stale sessions
      stay until their slot is needed.
  spring:
    - >-
      Each listener runs `spring.kafka.listener.concurrency` consumers in every instance, and each of them takes a slot.
      No client property turns fetch sessions off.
conditions:
  # Where more clients were counted than fit, the cache is too small whatever else is wrong.
  doubt_left: confidence != "confirmed" and basis != "logs" and not has(too_small) and not has(over) and not has(leaders_left)
  goes_on: not has(over) and not has(leaders_left)
  one_wave: confidence == "provisional" and not has(too_small) and not has(leaders_left)
  # The most that some managed platforms accept.
  more_than_platforms_take: >-
    slots_wanted(sessions_planned(demand_consumers, demand_followers), has(new_connections_per_second) ? new_connections_per_second : 0.0) > 10000
  connections_outgrow_slots: >-
    (not has(demand_consumers) or demand_consumers + demand_followers < 0.8 * capacity) and not has(leaders_left)
    and slots_wanted(sessions_planned(connections, 0.0), has(new_connections_per_second) ? new_connections_per_second : 0.0) > slots
  groups_need_few: demand_consumers + demand_followers < 0.8 * capacity and not has(leaders_left)
  # Groups that are hidden, or consumers without one, leave the count too low to size the cache by.
  demand_outgrows_slots: >-
    demand_consumers + demand_followers >= 0.8 * capacity
    and slots_wanted(sessions_planned(demand_consumers, demand_followers), has(new_connections_per_second) ? new_connections_per_second : 0.0) > slots
  cache_is_not_to_blame: cache_is_full == "no" or other_cause == "yes"
  more_slots_are_no_cure: other_cause == "yes" or platform_allows == "no"
steps:
  - id: nothing-to-do
    title: Nothing to do
    safety: look
    if: the errors ended more than 4 minutes ago
    when: has(over)
    text: >-
      No client has lost its session for two waves of 120 s. It will happen again when as many clients fetch from this
      broker, for example while it leads the partitions of a broker that is down. More slots prevent that.
    verify:
      read: FETCH_SESSION_ID_NOT_FOUND errors of this broker.
      shows: Still none.
      wait: 10m
  - id: wait-after-the-leaders-left
    remedy: wait
    title: Wait
    safety: look
    if: the errors came while the broker led another broker's partitions, which have moved back
    when: has(leaders_left)
    text: >-
      The consumers of those partitions fetch from their own broker again. Their sessions stay here until the slots are
      needed, so the cache still looks full.
    verify:
      read: FETCH_SESSION_ID_NOT_FOUND errors of this broker.
      shows: None for two periods of 120 s and one scrape.
      condition: has(over)
      wait: 5m
  - id: wait-for-the-second-wave
    remedy: wait
    title: Check again in {next_look_seconds} whether the evictions go on
    safety: look
    if: you have seen only one wave of evictions
    when: one_wave
    text: A cache that is too small evicts again every 120 s.
    avoid:
      remedy: restart-broker, restart-other-brokers
      text: Don't restart brokers yet.
      why: That causes more of these errors.
    general:
      title: Check again in a few minutes whether the evictions go on
    verify:
      read: Evictions of this broker.
      shows: A second wave, or none within 240 s.
      condition: waves >= 2
      wait: 4m
  - id: update-the-broker
    remedy: upgrade
    title: Upgrade the brokers to 2.5 or newer
    safety: change-broker
    if: the brokers are older than 2.5
    when: has(broker_version)
    text: >-
      Kafka {broker_version} evicts sessions that are in use, those of replica fetchers too (KAFKA-9137). Until then more
      slots (`max.incremental.fetch.session.cache.slots`, a rolling restart) make it rarer.
    general:
      text: >-
        Older versions evict sessions that are in use (KAFKA-9137). Until the upgrade, more slots make it
        rarer.
    verify: &calm
      read: Evictions of this broker.
      shows: None for two periods of 120 s.
      wait: 15m
  - id: compare-with-the-slots
    title: Compare the broker's `NumIncrementalFetchSessions` with `max.incremental.fetch.session.cache.slots`
    safety: look
    if: you have only a client's log to go by
    when: basis == "logs"
    asks:
      name: cache_is_full
      question: Are over two thirds of the slots in use?
      yes: the fetch session cache is full, or nearly
      no: the fetch session cache isn't full
    text: >-
      If they are equal, the cache is full. Its 8 shards fill unevenly, so it can run out from two thirds on. Either it is
      too small for its clients, or one client opens a session with every fetch. More slots take a rolling restart.
    avoid:
      remedy: change min.incremental.fetch.session.eviction.ms
      text: Don't set `min.incremental.fetch.session.eviction.ms`.
      why: That setting doesn't exist.
    verify: *calm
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

  - id: look-beyond-the-cache
    title: Check whether the broker restarted, or shares its address with another broker
    safety: look
    if: the fetch session cache isn't full
    when: cache_is_full == "no"
    text: >-
      A restart empties the cache, and its errors end by themselves. If they go on, make sure that each broker's
      `advertised.listeners` leads to that broker only, and not to a load balancer.
    avoid: &notlarger
      remedy: raise max.incremental.fetch.session.cache.slots
      text: Don't enlarge the cache.
      why: That cures only a cache that is too small.
    verify: &ended
      read: FETCH_SESSION_ID_NOT_FOUND errors of this broker.
      shows: None for two periods of 120 s.
      wait: 15m
  - id: tell-them-apart
    title: Check {decides}
    safety: look
    if: the errors go on, but it isn't certain that the cache is too small
    when: doubt_left
    asks:
      name: other_cause
      question: Does that show another cause?
      yes: the errors have another cause than a small cache
      no: nothing shows another cause than a small cache
      no_when: has(too_small) or confidence == "confirmed"
    text: "It could also be: {alternatives}. The steps after this one are right for a cache that is too small only."
    avoid:
      remedy: raise max.incremental.fetch.session.cache.slots
      text: Don't enlarge the cache yet.
      why: That fixes only one of these causes.
    general:
      title: Rule out the other causes of this error
      text: >-
        Check that each broker's advertised address leads to that broker only, that no follower keeps reconnecting, and
        that no client opens a session with every fetch.
    verify:
      read: The same evidence again.
      shows: One cause is left.
      condition: confidence == "confirmed"
      wait: 3m
  - id: fix-the-other-cause
    title: If brokers share an address, have each advertise its own
    tells: Another broker's restart, or evictions of unused sessions, need no fix.
    safety: change-broker
    if: the errors have another cause than a small cache
    when: other_cause == "yes"
    text: >-
      Each broker's `advertised.listeners` must lead to that broker only, and not to a load balancer. If a follower keeps reconnecting
      without a restart, read its replica fetcher's log.
    avoid: *notlarger
    verify: *ended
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
    unless: other_cause == "yes"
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
    if: the evictions go on, and more clients need a session than the cache has slots
    when: demand_outgrows_slots
    unless: more_slots_are_no_cure
    uses: slots-for-demand
    text: >-
      {demand_consumers} consumers and {demand_followers} replica fetchers need a session. Raise the setting on all brokers
      that have fewer slots, which takes a rolling restart. Expect up to {demand_consumers} harmless
      `FETCH_SESSION_ID_NOT_FOUND` errors on each broker within about 6 min of its restart. If you deploy blue/green, allow
      two slots for each consumer.
    command: max.incremental.fetch.session.cache.slots={slots_new}
    avoid: &popular
      remedy: change timeouts
      text: Don't change consumer timeouts for this.
      why: >-
        They don't affect fetch sessions. Setting `min.incremental.fetch.session.eviction.ms` doesn't help either: it
        doesn't exist, and brokers ignore unknown keys.
    general:
      title: Raise `max.incremental.fetch.session.cache.slots` with the next planned restart
      text: >-
        Count 1.25 slots for each consumer of the broker, since deploys overlap, and 2 for each follower. Add half again,
        because the cache's 8 shards fill unevenly. Add 120 for each short-lived client that starts every second. Set that
        on all brokers, in a rolling restart. Each consumer then gets one harmless `FETCH_SESSION_ID_NOT_FOUND` per
        broker.
    verify:
      read: Evictions and FETCH_SESSION_ID_NOT_FOUND errors of this broker, and the slots in use.
      shows: No eviction for two periods of 120 s after the rolling restart, and fewer sessions than slots.
      wait: 15m
  - id: raise-slots-by-connections
    remedy: raise max.incremental.fetch.session.cache.slots
    title: Set `max.incremental.fetch.session.cache.slots={slots_new}` (now {slots}) with the next planned restart
    safety: change-broker
    if: the evictions go on, and more clients need a session than the cache has slots
    when: connections_outgrow_slots
    unless: more_slots_are_no_cure
    uses: slots-for-connections
    text: >-
      Not all clients could be counted, so this uses {connections} client connections: an upper bound, since a client holds
      at most one session per broker. Raise the setting on all brokers that have fewer slots. That takes a rolling restart,
      which gives each consumer one harmless `FETCH_SESSION_ID_NOT_FOUND` per broker.
    command: max.incremental.fetch.session.cache.slots={slots_new}
    avoid: *popular
    general:
      title: Raise `max.incremental.fetch.session.cache.slots` with the next planned restart
      text: >-
        Count 1.25 slots for each consumer of the broker, since deploys overlap, and 2 for each follower. Add half again,
        because the cache's 8 shards fill unevenly. Add 120 for each short-lived client that starts every second. Set that
        on all brokers, in a rolling restart. Each consumer then gets one harmless `FETCH_SESSION_ID_NOT_FOUND` per
        broker.
    verify:
      read: Evictions and FETCH_SESSION_ID_NOT_FOUND errors of this broker, and the slots in use.
      shows: No eviction for two periods of 120 s after the rolling restart, and fewer sessions than slots.
      wait: 15m
  - id: biggest-group
    remedy: remove-consumers
    title: Ask whether group {biggest_group} needs all its consumers
    safety: change-client
    if: you want the broker to need fewer slots
    when: has(biggest_group)
    unless: cache_is_not_to_blame
    text: >-
      `{biggest_group}` has {biggest_group_members} consumers with partitions on this broker, more than any other group.
      Each consumer takes a slot on every broker that it fetches from. So the same partitions need fewer slots if fewer
      consumers read them.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --members --group {biggest_group}
    avoid:
      text: Don't silence the client's `FetchSessionHandler` log line instead.
      why: That hides the errors, but the full fetches go on.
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
    unless: cache_is_not_to_blame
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
  - id: who-needs-sessions
    title: List the members of all groups
    safety: look
    if: you want the broker to need fewer slots
    when: has(biggest_group)
    unless: cache_is_not_to_blame
    text: >-
      The list shows who else needs a slot. This broker needs fewer slots if groups run fewer consumers, or if other brokers
      lead their partitions. Clients without a group aren't listed.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --all-groups --members
    verify:
      read: Demand for sessions on this broker.
      shows: Clients need less than 80 % of the slots.
      wait: 15m
  - id: short-lived-clients
    title: Look for short-lived consumers
    safety: look
    if: you want the broker to need fewer slots
    when: goes_on
    unless: cache_is_not_to_blame
    text: >-
      Cron jobs, console consumers and Java clients before 3.5 leave their session behind when they exit, and it holds its
      slot for at least 120 s. Look for groups that appear in the list and vanish again. Replace such clients with one
      long-lived consumer.
    command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --list --state
    verify:
      read: This broker's evictions and FETCH_SESSION_ID_NOT_FOUND errors.
      shows: Fewer evictions from one wave to the next.
      wait: 15m
