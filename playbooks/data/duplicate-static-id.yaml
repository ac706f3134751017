class: duplicate-static-id
meaning: >-
  Two processes use the same group.instance.id. In a classic group the new one fences the old one; in a KIP-848 group the
  new one is rejected.
impact: One of the two stops with a fatal error. If it is restarted automatically, they may keep fencing each other.
symptoms:
  errors: [FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID, FencedInstanceIdException]
  logs: ["Static consumer fenced by other consumer"]
steps:
  - id: find-both
    title: Find both processes with `group.instance.id={instance_id}` (older on {host}, newer on {new_host})
    tells: Stop one, or give it a unique id.
    safety: look
    when: has(new_host)
    text: "Takeovers of the id: {takeovers}, the last at {taken_over_at}."
    avoid: &notmore
      remedy: restart-consumer, restart-group
      text: Don't just restart them.
      why: Their ids would collide again.
    verify: &single
      read: Fenced commits and rejected heartbeats at the coordinator.
      shows: None are added.
      wait: 10m
  - id: find-the-twin
    title: Search the consumers' logs for `FENCED_INSTANCE_ID` or `UNRELEASED_INSTANCE_ID`
    tells: Stop that process, or give it a unique `group.instance.id`.
    safety: look
    when: not has(new_host)
    text: >-
      {refused} requests were rejected at {coordinator}. The first error is the classic protocol's, the second KIP-848's.
    avoid: *notmore
    verify: *single
  - id: stop-the-surplus
    remedy: stop-consumers
    title: Stop the one that shouldn't run
    safety: restart
    text: >-
      Usually a deploy left an old instance behind, somebody started a second one, or several replicas read the same id
      from one configuration.
    avoid:
      remedy: raise session.timeout.ms
      text: Don't raise `session.timeout.ms`.
      why: No session expired; one id can have one owner only.
      happened: true
    verify: *single
  - id: unique-ids
    remedy: change group.instance.id
    title: Make the id unique for each instance
    safety: change-client
    text: >-
      Take it from something that only one running process has: the ordinal of a StatefulSet pod, a host name. In a
      Deployment with several replicas leave `group.instance.id` out.
    avoid:
      text: Don't use a random id for each start.
      why: Then no restart finds its old membership, and the dead ones stay listed for a session timeout.
    verify: *single
