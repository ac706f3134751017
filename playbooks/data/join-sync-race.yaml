class: join-sync-race
meaning: A member sent JoinGroup but never SyncGroup, so the coordinator evicted it after its session or rebalance timeout.
impact: Its partitions weren't consumed for that whole time, while the group's state was Stable.
symptoms:
  errors: [UNKNOWN_MEMBER_ID]
  logs: ["SyncGroup failed", "on pending sync request expiration"]
  alerts: [KafkaGroupMemberLost]
steps:
  - id: look-at-the-newcomer
    title: Read the log of `{who}`{on_host} from {joined_at}
    tells: Look for slow startup work, and do it before subscribing.
    safety: look
    when: not has(host)
    text: &newcomer >-
      `{member}` joined at {joined_at} and was evicted {pending_seconds} later without having asked for its assignment.
      Usual reasons: slow start-up work in the first poll() or in a rebalance listener, long gaps between calls of poll(),
      or a client library of one's own.
    avoid: &notsession
      remedy: raise session.timeout.ms
      text: Don't raise `session.timeout.ms`.
      why: Its partitions would stay unread for longer.
      happened: true
    verify: &joined
      read: The group's records and its membership.
      shows: The member joins, stays and commits.
      wait: 10m
  - id: look-at-the-newcomer-on-host
    title: Read the log of `{who}`{on_host} from {joined_at}
    tells: Look for slow startup work, and do it before subscribing.
    safety: look
    when: has(host)
    text: *newcomer
    avoid: *notsession
    verify: *joined
  - id: warm-up-first
    title: Do start-up work before subscribe()
    safety: change-client
    text: >-
      Open connections and fill caches first, then subscribe() and call poll() with a real timeout at once. Keep the
      rebalance listener short: while it runs, the member can't finish joining.
    libraries:
      - for: [sarama]
        title: Do start-up work before Consume()
        text: >-
          Open connections and fill caches first, then call Consume(), in a loop. The member joins and asks for its
          assignment in one go there, before Setup() runs: look for what held the process between the two.
        avoid: &longer
          remedy: raise max.poll.interval.ms
          text: Don't raise the rebalance timeout ({rebalance_setting}).
          why: It leaves the partitions unread for longer.
      - for: [franz-go, kafka-go, kafkajs]
        title: Do start-up work before the client joins
        text: >-
          Open connections and fill caches before the consumer is made or run. It joins in the background and asks for
          its assignment by itself: look for what held the process between the two.
        avoid: *longer
    avoid:
      text: Don't blame Java's poll(Duration.ZERO) by itself.
      why: A tight loop of it joins as well; what hurts is a long time without any poll().
    verify: *joined
