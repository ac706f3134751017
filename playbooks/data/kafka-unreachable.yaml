class: kafka-unreachable
meaning: No bootstrap server answers. Kafka is down, the address is wrong, or the network blocks it.
impact: No broker or group can be checked. If your services can't reach Kafka either, nothing is read or written.
symptoms:
  errors: [ECONNREFUSED]
  logs: ["could not be established", "All broker connections are down"]
  alerts: [KafkaUnreachable]
steps:
  - id: check-the-name
    title: Check the name {host}
    safety: look
    when: look_at == "name"
    text: It doesn't resolve on this machine.
    verify: &answers
      read: The connection to Kafka.
      shows: A bootstrap server answers.
      condition: not holds("kafka-unreachable")
      wait: 1m
  - id: check-the-settings
    title: Check the address and its security settings
    safety: look
    when: look_at == "settings"
    text: "Fix: {check}."
    verify: *answers
  - id: check-this-machine
    title: Check whether Kafka runs on this machine, on port {port}
    safety: look
    when: look_at == "this machine"
    text: Kafka's own log says which address it listens on.
    verify: *answers
  - id: try-from-another-machine
    title: Try it from another machine
    safety: look
    when: look_at == "network"
    text: If that connects, check my network; if not, start Kafka.
    command: nc -vz {host} {port}
    verify: *answers
