class: cache-saturated
extends: cache-thrash
meaning: The fetch session cache is full of live sessions, so new clients get none. This causes neither errors nor evictions.
impact: >-
  Clients without a session send full fetch requests for as long as they run. Records still flow, but full fetches cost the
  broker CPU and network.
symptoms:
  logs: ["broker likely maxed on sessions"]
  alerts: [KafkaFetchSessionCacheFull, NumIncrementalFetchSessions]
runbook:
  prevent:
    - Count the slots again whenever a group grows.

verify:
  read: This broker's sessions, and its slots.
  shows: Fewer sessions than slots.

conditions:
  cause_is_in_doubt: null
  groups_are_hidden: not has(demand_consumers) and basis != "logs"

decide_by: null
branches:
  - id: too-small
    if: more clients need a session than the cache has slots
    steps:
      - {id: tell-them-apart, drop: true}
      - {id: update-the-broker, drop: true}
      - id: raise-slots
        avoid: null
        verify:
          read: This broker's sessions after the rolling restart, and the size of its consumer fetches.
          shows: Fewer sessions than slots 10 min after the restart.
      - id: count-who-fetches
        when: groups_are_hidden
        if: the bot can't count the consumers that need a session
        title: Run `kafka-oncall check`, and grant only the ACLs that it prints
        tells: The bot can then count the clients that need a slot.
        text: >-
          A full cache proves nothing by itself, because stale sessions keep their slots until somebody needs them. An ACL
          on `*` can lock other clients out.
        safety: look
        verify:
          read: Demand for sessions on this broker.
          shows: A number of consumers and followers.
          condition: can_tell("cache-saturated")
          wait: 1m

  - id: fewer-sessions
    steps:
      - {id: biggest-group, avoid: null}
      - {id: short-lived-clients, drop: true}

  - id: another-cause
    if: this broker's cache has room
    steps:
      - {id: fix-the-other-cause, drop: true}
      - id: compare-the-other-brokers
        title: Compare sessions and slots on the other brokers, and at the time of the log line
        text: >-
          The cache may have been full only for a while, such as during a deploy. A client that got no session then may send
          full fetches until it is restarted.
        safety: look

  - {id: one-wave, drop: true}
  - {id: leaders-left, drop: true}
  - {id: over, drop: true}
