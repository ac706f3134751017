class: duplicate-static-id
meaning: >-
  Two processes use the same group.instance.id. In a classic group, the newer process fences the older one. In a group with
  the new consumer protocol (KIP-848), the newer process is rejected.
impact: One of the two stops with a fatal error. If it is restarted automatically, the two may keep fencing each other.
symptoms:
  errors: [FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID, FencedInstanceIdException]
  logs: ["Static consumer fenced by other consumer"]
runbook:
  order: [find-the-twin, find-both]
steps:
  - id: find-both
    title: Find both processes with `group.instance.id={instance_id}` (older on {host}, newer on {new_host})
    tells: Stop one, or give it a unique id.
    safety: look
    if: always
    when: has(new_host)
    text: >-
      The id last changed hands at {taken_over_at} ({takeovers} in all). If both hosts are the same, look also for two
      consumers in one process.
    avoid: &notmore
      remedy: restart-consumer, restart-group
      text: Don't just restart them.
      why: Their ids would collide again.
    general:
      title: Search the consumers' logs for `FENCED_INSTANCE_ID` or `UNRELEASED_INSTANCE_ID`
      text: They lead to the two processes that share a `group.instance.id`.
    verify: &single
      read: The coordinator's counts of fenced commits and rejected heartbeats.
      shows: They no longer rise.
      wait: 10m
  - id: find-the-twin
    title: Search the consumers' logs for `FENCED_INSTANCE_ID` or `UNRELEASED_INSTANCE_ID`
    tells: Stop that process, or give it a unique `group.instance.id`.
    safety: look
    if: always
    when: not has(new_host)
    text: >-
      {refused} requests were rejected at {coordinator}. The first error is the classic protocol's, the second KIP-848's.
    avoid: *notmore
    general:
      text: >-
        They lead to the two processes that share a `group.instance.id`. The first error is the classic protocol's, the
        second KIP-848's.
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
      why: No session expired. The trouble is that only one process can hold an id.
      happened: true
    verify: *single
  - id: unique-ids
    remedy: change group.instance.id
    title: Make the id unique for each instance
    safety: change-client
    text: >-
      Take the id from something that only one running process has, such as its host name or the ordinal of its StatefulSet
      pod. If a process has several consumers, add a suffix for each. In a Kubernetes Deployment with several replicas,
      don't set `group.instance.id` at all.
    avoid:
      text: Don't use a random id for each start.
      why: A restarted consumer would join as a new member, and the old member would stay listed for a session timeout.
    verify: *single
