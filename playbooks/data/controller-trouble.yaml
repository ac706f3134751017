class: controller-trouble
meaning: The cluster has no active controller, or a voter of the KRaft quorum is lagging.
impact: >-
  Reading and writing go on. But without a controller no topic can be changed, and if a broker stops, its partitions get no
  new leader.
symptoms:
  errors: [NOT_CONTROLLER]
  alerts: [KafkaNoController, KafkaControllerLate, ActiveControllerCount]
steps:
  - id: start-the-controllers
    remedy: restart-controller
    title: Start the controllers that are down
    tells: A majority of the KRaft quorum must run.
    safety: restart
    when: missing == "quorum"
    text: The brokers' `controller.quorum.bootstrap.servers` or `controller.quorum.voters` lists them.
    avoid: &norestart
      remedy: restart-broker, restart-other-brokers
      text: Don't restart brokers now.
      why: Without a controller they can't register again.
    verify: &leads
      read: The controller quorum.
      shows: It has a leader, and no voter lags.
      wait: 2m
  - id: check-zookeeper
    title: Check that a majority of the ZooKeeper nodes are running
    safety: look
    when: missing == "ZooKeeper"
    text: The brokers then elect a controller.
    avoid: *norestart
    verify: *leads
  - id: look-at-the-controller
    title: Check that controller {behind} is running
    safety: look
    when: has(behind)
    text: If so, read its log. The command shows its lag.
    command: kafka-metadata-quorum.sh --bootstrap-server "$BOOTSTRAP" describe --replication
    verify: *leads
