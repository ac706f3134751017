class: client-misconfigured
meaning: A client asks for what the brokers lack, or shares what must be its own.
impact: That client stops, or doesn't start.
steps:
  - id: use-classic
    title: Set `group.protocol=classic`
    safety: change-client
    when: reason == "group-protocol-unsupported"
    text: The consumer protocol needs Kafka 4.0 or newer, with its features upgraded.
    avoid: &dont
      text: Don't just restart it.
      why: The setting stays the same.
    verify: &fixed
      read: The client's log.
      shows: The error is gone.
      wait: 2m
  - id: use-a-known-assignor
    title: Remove `group.remote.assignor` from the client
    safety: change-client
    when: reason == "assignor-unsupported"
    text: The brokers then use the first of their `group.consumer.assignors`.
    avoid: *dont
    verify: *fixed
  - id: own-state-dir
    title: Give each process its own `state.dir`
    safety: change-client
    when: reason == "state-locked"
    text: Check first that the other process isn't an old one that failed to stop.
    avoid: *dont
    verify: *fixed
  - id: own-transactional-id
    title: Check whether two processes share a `transactional.id`
    safety: look
    when: reason == "producer-fenced"
    text: If so, give each its own. Otherwise a transaction may have outlasted `transaction.timeout.ms`.
    avoid: *dont
    verify: *fixed
