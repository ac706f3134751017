class: sessions-disabled
meaning: >-
  Fetch sessions are disabled: max.incremental.fetch.session.cache.slots is 0, or below 8 on Kafka 3.8 and newer, where 8
  shards divide it.
impact: >-
  Every fetch names all its partitions. Records flow as always; requests are larger and the broker parses more of them.
symptoms:
  alerts: [NumIncrementalFetchSessions]
steps:
  - id: ask-whether-meant
    title: Check whether `max.incremental.fetch.session.cache.slots={slots}` is intended
    tells: If not, restore the default of 1000 with the next planned restart.
    safety: look
    when: has(broker)
    text: It may have been set to silence fetch session errors. The history of the broker's configuration should say.
    command: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --describe --all --entity-type brokers --entity-name {broker} | grep max.incremental.fetch.session.cache.slots
    verify: &held
      read: The slots of this broker, and the sessions in its cache.
      shows: Sessions in the cache.
      wait: 15m
  - id: set-the-default
    remedy: raise max.incremental.fetch.session.cache.slots
    title: Set `max.incremental.fetch.session.cache.slots={slots_new}` (now {slots}) with the next planned restart
    safety: change-broker
    when: slots_new > slots
    compute:
      - name: slots_new
        expr: 'max(1000, has(demand_consumers) && has(demand_followers) ? slots_for(sessions_planned(demand_consumers, demand_followers) * skew_for(sessions_planned(demand_consumers, demand_followers))) : 0)'
        unit: count
        round: up 8
        show: "Kafka's default of 1,000, or what the clients here need if that is more: {slots_new}"
    text: >-
      Consumers then name only changed partitions in a fetch. Set it on all brokers that have fewer; it is read at startup.
    command: max.incremental.fetch.session.cache.slots={slots_new}
    avoid:
      text: Don't set a value between 1 and 7.
      why: From Kafka 3.8 on that is none at all, without a word in the log (measured).
    verify: *held
