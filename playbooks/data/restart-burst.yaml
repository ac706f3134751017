class: restart-burst
meaning: >-
  A restart empties the broker's fetch session cache. Once the broker leads partitions again, each consumer that had a
  session there gets one error and opens a new session.
impact: >-
  Each consumer sends one extra full fetch. No record is lost or read twice, no consumer stops, and no offset is reset.
symptoms:
  names: [restart burst]
  errors: [FETCH_SESSION_ID_NOT_FOUND]
  logs: ["was unable to process the fetch request"]
  alerts: [KafkaFetchSessionErrors]
runbook:
  sign: >-
    The broker has just restarted, each consumer gets the error once, and then it stops.
  fix: >-
    None is needed, because consumers open new sessions by themselves. More slots don't help.
  prevent:
    - >-
      The burst can't be prevented. Page only on errors that last 15 minutes, as `KafkaFetchSessionErrorsSustained` does,
      and silence `KafkaFetchSessionErrors` before a planned restart.
  spring:
    - >-
      No property changes this. Expect one error from each consumer, and an instance runs
      `spring.kafka.listener.concurrency` of them for each listener.

avoid:
  remedy: raise max.incremental.fetch.session.cache.slots
  text: Don't add cache slots because of this burst.
  why: A restart empties a cache of any size.
verify:
  read: FETCH_SESSION_ID_NOT_FOUND errors and evictions of this broker.
  shows: No new error for a little over 4 min.
  condition: over == "yes"
  wait: 5m

decide_by: burst_stage
branches:
  - id: running
    if: the broker has just restarted, and leads partitions again
    steps:
      - id: wait
        was: [expect-one-each]
        title: Wait
        tells: Errors that come again every 120 s mean thrashing instead.
        text: >-
          Expect at most one error for each consumer that uses fetch sessions, and after a kill hardly any. Java uses them,
          and librdkafka and Sarama don't. Errors so far: {errors}.
        safety: look
        remedy: wait

  - id: ahead
    if: the broker is up, but leads no partitions yet
    steps:
      - id: wait-for-leaders
        title: Wait for the preferred leader election
        tells: The burst comes with it, within about 6 min if `auto.leader.rebalance.enable` is on.
        text: >-
          The broker has been up for {up_seconds}. The command lists the partitions that it can't lead yet, because its
          replicas are still catching up.
        command: kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --describe --under-replicated-partitions
        safety: look
        remedy: wait
        avoid: {}
        verify:
          read: Leaders on this broker, and its under-replicated partitions.
          shows: It leads partitions again, and none of its replicas lags.
          condition: leadership_back == "yes"
          wait: 6m

  - id: over
    if: the errors have ended
    steps:
      - id: nothing-to-do
        title: Nothing to do
        tells: Each broker of a rolling restart gives one burst of its own.
        text: There has been no error for {silent_seconds}, after {errors} in all.
        safety: look
        avoid: {}
