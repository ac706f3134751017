class: client-unreachable
meaning: The consumer kept running, but its heartbeats didn't reach the coordinator for the whole session timeout.
impact: >-
  Nobody read its partitions until the session had timed out and the group had rebalanced. Records since its last commit are
  processed twice.
symptoms:
  errors: [UNKNOWN_MEMBER_ID]
  logs: ["session timed out without receiving a heartbeat response", SESSTMOUT]
  alerts: [KafkaGroupMemberLost, KafkaConsumerHeartbeatStale]
runbook:
  order: [look-at-the-network, read-the-client-log]
  example:
    session_now_ms: 45000
    session_needed_ms: 90000
    session_needed_by: Take 1.5 times the silence. This example is for a silence of one minute.
steps:
  - id: commit-less-often
    uses: commit-less-often
  - id: look-at-the-network
    title: Check the network between `{who}`{on_host} and the brokers around {dropped_at}
    tells: Look for a restart of that broker, packet loss, firewall or NAT drops.
    safety: look
    was: [look-at-the-network-of-host]
    text: >-
      The address or node of member `{member}` may also have changed. Check whether other clients on that network were
      evicted in the same minute.
    avoid:
      remedy: add-cpu, add-memory
      text: Don't tune GC or CPU limits.
      why: The process kept running.
      happened: true
    general:
      title: Check the network between the consumer and the brokers at the time of the eviction
      text: >-
        Look for packet loss, and for drops by a firewall or NAT. The client's address or node may also have changed.
        Check whether other clients on that network were evicted in the same minute.
    verify:
      read: The group's membership.
      shows: No member is evicted.
      wait: 30m
  - id: ride-out-short-gaps
    uses: longer-session
    when: has(session_needed_ms)
    if: the outages recur, and last less than 5 minutes
  - id: read-the-client-log
    title: Search the client's log for `{session_timeout_line}`{session_log_needs} before {dropped_at}
    safety: look
    unless: has(session_timeout_logged)
    text: >-
      If the client logged heartbeat timeouts **during** the outage, the network had failed. A paused process logs them only
      when it resumes.
    libraries:
      - for: [franz-go, sarama, kafka-go, aiokafka, kafkajs]
        title: &search-after Search the client's log for `{session_timeout_line}`{session_log_needs} after {dropped_at}
        text: &after-the-answer >-
          It is logged when the coordinator answers again. If timeouts and disconnects precede it, the network failed. A
          paused process logs nothing until it resumes.
    kip848:
      title: *search-after
      text: *after-the-answer
    avoid:
      text: Don't trust the text of CommitFailedException.
      why: It blames slow processing for every eviction, whatever the cause.
    general:
      title: Search the client's log for `session timed out` (Java) or `SESSTMOUT` (librdkafka)
      text: >-
        If the client logged that, or failed requests, during the outage, the network had failed. A paused process logs
        nothing until it resumes. Sarama, kafka-go and franz-go log nothing until you give them a logger.
    verify:
      read: The log of this client.
      shows: Heartbeats that got no answer.
      wait: 10m
