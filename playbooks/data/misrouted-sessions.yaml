class: misrouted-sessions
meaning: >-
  Clients reach another broker than they mean. One address, proxy or balancer stands for several brokers, so a fetch
  session is asked for where it was never opened.
impact: >-
  With N brokers behind one address (N − 1) of N fetches go wrong, half of them with two, and are sent again in full; with some balancers clients ask the wrong broker for
  leaders for ever. Consumption is slow. It doesn't heal by itself.
steps:
  - id: compare-the-addresses
    title: Look for brokers that give out the same address
    safety: look
    text: >-
      {signs}. Each broker must advertise an address of its own, and that address must lead to this broker only. Resolve
      every advertised name from a client's network and connect to it: the answer must come from the broker that
      advertises it.
    command: kafka-broker-api-versions.sh --bootstrap-server "$BOOTSTRAP" | grep "id:"
    avoid: &noslots
      text: Don't raise the fetch-session slots.
      why: >-
        It looks like a cache that is too small, and it is not: every retry leaves a session on the wrong broker, so a
        larger cache fills as well.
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
    title: Give each broker an address of its own
    safety: restart
    when: has(broker)
    text: >-
      Set `advertised.listeners` to a name and port that lead to one broker: a port for each broker on the balancer, a
      host name for each with SNI, or a load balancer for each. A shared address is fine for bootstrap only. Change
      it in each broker's `server.properties`, keep the other listeners in the list, and restart the brokers one at a time.
      With KRaft it can't be changed at run time.
    avoid:
      text: Don't balance Kafka's connections or requests over several brokers behind one advertised address.
      why: The protocol needs a given broker for each partition; the balancer takes that away.
    verify: *silent
