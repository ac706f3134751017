class: cache-thrash
meaning: >-
  More clients need a fetch session than the cache has slots. They keep evicting each other's sessions, in waves 120 s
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
  sign: >-
    The errors come again every 120 s, and the broker's `IncrementalFetchSessionEvictionsPerSec` rises with them.
  fix: >-
    Raise `max.incremental.fetch.session.cache.slots` to 10,000 on all brokers, or to twice a broker's consumers if that
    is more. It takes a rolling restart.
  example:
    slots: 1000
    slots_needed: 10000
    slots_needed_by: >-
      Take 10,000, or twice a broker's consumers if that is more. At 50 partitions a session, 10,000 slots take 51 MB of
      heap.
  same_as: {biggest-group: who-needs-sessions}
  prevent:
    - Count the slots again whenever a group grows. Alert on evictions that come with errors, since stale sessions fill any cache.
  spring:
    - >-
      Each listener runs `spring.kafka.listener.concurrency` consumers in every instance, and each of them takes a slot.
      No client property turns fetch sessions off.

verify:
  read: Evictions and FETCH_SESSION_ID_NOT_FOUND errors of this broker.
  shows: No eviction for 4 min.
  wait: 15m

conditions:
  # Where more slots are advised, nobody is asked for proof: they do no harm if the cause is another.
  cause_is_in_doubt: (confidence == "open" and not has(counted_only)) or (confidence == "likely" and not has(slots_needed))
  named_clients_fill_cache: has(top_clients) and groups_fill_cache == "yes"

decide_by: cache_state
branches:
  - id: too-small
    if: the errors come again every 120 s
    then: fewer-sessions
    steps:
      - id: tell-them-apart
        when: cause_is_in_doubt
        if: the cache seems large enough for its clients
        title: Check {decides}
        text: "It could also be: {alternatives}."
        general: {title: "Look for a broker that has just restarted, or an address that brokers share"}
        safety: look
        asks:
          name: other_cause
          question: Does that show another cause?
          yes: the errors have another cause than a small cache
          no: nothing shows another cause than a small cache
          no_when: has(too_small) or confidence == "confirmed"
          if_yes: another-cause
        verify: {read: The same evidence again., shows: One cause is left., condition: confidence == "confirmed", wait: 3m}
      - id: ask-the-platform
        when: slots_needed > 10000
        if: the clients need more than 10,000 slots
        title: Check your platform's limit for fetch session slots
        text: Some managed platforms, such as Aiven, allow only 10,000. Your own brokers have no limit.
        safety: look
        asks:
          name: platform_allows
          question: Does it allow more than 10,000?
          yes: the platform allows more than 10,000 slots
          no: the platform allows at most 10,000 slots
          yes_when: slots > 10000
        verify: {read: Your platform's limit for the setting., shows: A number., wait: 15m}
      - id: raise-slots
        was: [raise-slots-by-connections, count-the-consumers]
        unless: platform_allows == "no"
        title: Add cache slots on all brokers, with the next planned restart
        tells: "{slots_needed_by} Strimzi and MSK restart when you apply it."
        text: >-
          Brokers read the setting only at their start. On Strimzi it goes into `spec.kafka.config`, and on Amazon MSK into a
          custom configuration. In Docker, set `KAFKA_MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS` and
          recreate one container at a time. Leave a broker that has more slots as it is. Restart franz-go consumers after the
          brokers, because one that was refused a session never asks again. The roll gives each consumer one harmless
          `FETCH_SESSION_ID_NOT_FOUND` per broker. To go back, restore the old value and restart again.
        diff: |-
          - max.incremental.fetch.session.cache.slots={slots}
          + max.incremental.fetch.session.cache.slots={slots_needed}
        safety: change-broker
        remedy: raise max.incremental.fetch.session.cache.slots
        avoid:
          remedy: change timeouts, change min.incremental.fetch.session.eviction.ms
          text: Don't change consumer timeouts for this.
          why: >-
            They don't affect fetch sessions. Nor does `min.incremental.fetch.session.eviction.ms`: that setting doesn't
            exist.
        verify:
          read: Evictions of this broker, and the slots in use.
          shows: No eviction for 4 min after the rolling restart, and fewer sessions than slots.
          wait: 15m
      - id: spread-the-sessions
        when: platform_allows == "no"
        if: the platform allows at most 10,000 slots
        title: Spread the partitions over more brokers
        tells: Also raise the slots to the platform's limit.
        text: A consumer takes a slot only on the brokers that it fetches from. Fewer consumers help too.
        safety: change-broker
        verify: &room {read: Demand for sessions on this broker., shows: Clients need less than 80 % of the slots., wait: 15m}
      - id: update-the-broker
        when: broker_older_than_2_5 == "yes"
        if: the brokers are older than 2.5
        title: Upgrade the brokers to 2.5 or newer
        text: They run Kafka {broker_version}. Versions before 2.5 evict sessions that are in use (KAFKA-9137), so more slots only make it rarer.
        safety: change-broker
        remedy: upgrade
      - id: compare-with-the-slots
        when: basis == "logs"
        if: more slots haven't helped, and you have only a client's log
        title: Compare the broker's `NumIncrementalFetchSessions` with its slots
        text: The cache's 8 shards fill unevenly, so it can run out from two thirds on.
        safety: look
        asks:
          name: cache_is_full
          question: Are over two thirds of the slots in use?
          yes: the fetch session cache is full, or nearly
          no: the fetch session cache isn't full
          if_no: another-cause

  - id: fewer-sessions
    if: you can't add slots, or they fill up again
    steps:
      - id: biggest-group
        when: named_clients_fill_cache
        if: a few applications have most of the consumers
        title: Ask whether the largest applications need all their consumers
        text: >-
          On this broker, those are {top_clients}. Each consumer takes a slot on every broker that it fetches from.
        command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --all-groups --members
        safety: change-client
        remedy: remove-consumers
        avoid:
          text: Don't silence the client's `FetchSessionHandler` log line instead.
          why: That hides the errors, but the full fetches go on.
        verify: *room
      - id: clients-outside-groups
        when: groups_fill_cache == "no"
        if: the consumers in groups don't account for the sessions
        title: Look for clients that fetch without a group
        text: >-
          Groups account for {demand_consumers} of this broker's {sessions} sessions. Flink, Spark, and consumers that call
          `assign()` need a slot too, but no group lists them. Their connections show in the broker's metric
          `socket-server-metrics`, by client library.
        safety: look
        verify: {read: The broker's connections by client library., shows: Who needs the other sessions., wait: 15m}
      - id: who-needs-sessions
        title: Find the groups that can do with fewer consumers
        tells: Each takes a slot on every broker that it reads.
        text: If there are far fewer consumers than sessions, look for a client that opens a session with every fetch.
        command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --all-groups --members
        safety: look
        verify: *room
      - id: short-lived-clients
        if: jobs keep starting new consumers
        title: Look for short-lived consumers
        tells: Replace them with one that keeps running.
        text: >-
          Cron jobs, console consumers and Java clients before 3.5 leave their session behind when they exit, and it holds its
          slot for at least 120 s. Look for groups that appear in the list and vanish again.
        command: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --list --state
        safety: look

  - id: one-wave
    if: the errors came only once so far
    then: too-small
    steps:
      - id: wait-for-the-second-wave
        title: Check again in {next_look_seconds} whether the evictions go on
        tells: A cache that is too small evicts again every 120 s.
        text: A broker's restart gives one harmless burst of the same error.
        safety: look
        remedy: wait
        avoid: {remedy: "restart-broker, restart-other-brokers", text: Don't restart brokers yet., why: That causes more of these errors.}
        verify: {read: Evictions of this broker., shows: "A second wave, or none within 240 s.", condition: waves >= 2, wait: 4m}

  - id: another-cause
    if: the errors go on although the cache has room
    steps:
      - id: fix-the-other-cause
        was: [look-beyond-the-cache]
        title: Check that each broker's `advertised.listeners` leads to that broker only
        tells: Replace a shared address with the broker's own.
        text: >-
          A load balancer sends fetches to a broker that doesn't know their session. A broker's restart, or evictions of
          unused sessions, need no fix. If a follower keeps reconnecting without a restart, read its replica fetcher's log.
        safety: change-broker

  - id: leaders-left
    if: the errors came while the broker led another broker's partitions
    steps:
      - id: wait-after-the-leaders-left
        if: those partitions have moved back
        title: Wait
        text: >-
          The consumers of those partitions fetch from their own broker again. Their sessions stay here until the slots are
          needed, so the cache still looks full.
        safety: look
        remedy: wait
        verify:
          read: FETCH_SESSION_ID_NOT_FOUND errors of this broker.
          shows: None for a little over 4 min.
          condition: has(over)
          wait: 5m

  - id: over
    if: the errors have ended
    steps:
      - id: nothing-to-do
        if: that was more than 4 minutes ago
        title: Nothing to do
        text: >-
          No client has lost its session for two waves of 120 s. It will happen again when as many clients fetch from this
          broker, for example while it leads the partitions of a broker that is down. More slots prevent that.
        safety: look
        verify: {read: FETCH_SESSION_ID_NOT_FOUND errors of this broker., shows: Still none., wait: 10m}
