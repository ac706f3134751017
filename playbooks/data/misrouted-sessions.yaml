class: misrouted-sessions
meaning: >-
  One address, proxy or load balancer leads to several brokers, so Fetch requests reach a broker that doesn't have their
  session.
impact: >-
  With N brokers behind one address, N − 1 of N fetches fail and are retried in full. Some clients never find their
  leader. Consumption is slow until it is fixed.
symptoms:
  errors: [FETCH_SESSION_ID_NOT_FOUND, NOT_LEADER_OR_FOLLOWER, REBOOTSTRAP_REQUIRED]
  alerts: [KafkaFetchSessionErrorsSustained]
steps:
  - id: compare-the-addresses
    title: Check that each broker's `advertised.listeners` leads to that broker only
    safety: look
    text: >-
      {signs}. Resolve every advertised name from a client's network and connect to it: the answer must come from the
      broker that advertises it.
    command: kafka-broker-api-versions.sh --bootstrap-server "$BOOTSTRAP" | grep "id:"
    avoid: &noslots
      remedy: raise max.incremental.fetch.session.cache.slots
      text: Don't enlarge the fetch session cache.
      why: Misrouted retries would fill it again.
    verify: &silent
      read: Session errors, REBOOTSTRAP_REQUIRED and NOT_LEADER errors of the brokers.
      shows: None for 10 min.
      wait: 15m
  - id: past-the-proxy
    title: Let one consumer reach the brokers without the proxy or balancer
    safety: change-client
    when: basis == "logs"
    text: If its errors stop, one address stands for several brokers there.
    avoid: *noslots
    verify: *silent
  - id: one-address-each
    remedy: change advertised.listeners
    title: Give each broker an address of its own
    safety: restart
    when: has(broker)
    text: >-
      Set `advertised.listeners` to a name and port that lead to one broker: a port for each broker on the balancer, a
      host name for each with SNI, or a load balancer for each. A shared address is fine for bootstrap only. Change
      it in each broker's `server.properties`, keep the other listeners in the list, and restart the brokers one at a time.
      With KRaft it can't be changed at run time.
    avoid:
      text: Don't load-balance an advertised address.
      why: Clients must reach each partition's leader.
    verify: *silent
