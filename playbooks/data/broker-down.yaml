class: broker-down
meaning: A broker that hosts replicas is offline, or keeps restarting.
impact: Partitions with no other in-sync replica can't be read or written. The broker's other partitions are under-replicated.
symptoms:
  errors: [LEADER_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS, ConnectException, DisconnectException, NOT_COORDINATOR]
  logs: ["could not be established"]
  alerts: [KafkaBrokerDown, KafkaBrokerKeepsRestarting, UnderReplicatedPartitions, OfflinePartitionsCount]
runbook:
  first: >-
    Find out since when the broker is gone, and whether its process runs. Before you start it, check whether an unclean
    leader election took place meanwhile.
conditions:
  stays_down: restarting == "no" and not has(restarts)
steps:
  - id: save-the-log
    remedy: restart-broker
    title: After an unclean election, back up the log directories of broker {broker}, then start it
    safety: restart
    if: there was an unclean election while the broker was down
    when: diverged == "yes"
    text: It will truncate records that only it has.
    general:
      title: Back up the broker's log directories, then start it
      text: When it starts, it truncates the records that only it has.
    verify:
      read: The cluster's brokers.
      shows: It is listed again.
      wait: 10m
  - id: wait-for-the-restart
    remedy: restart-broker
    title: Watch broker {broker}'s log now, and start it if it isn't back by {back_by}
    safety: restart
    if: the broker may just be restarting
    when: restarting == "yes"
    text: A restart takes a minute or two.
    avoid: &others
      remedy: restart-other-brokers
      text: Don't restart other brokers now.
      why: Partitions could lose their last in-sync replica.
    general:
      title: Watch the broker's log, and start it if it isn't back soon
    verify: &back
      read: The brokers of the cluster.
      shows: The broker is listed again.
      wait: 2m
  - id: find-what-ends-it
    title: Read `server.log` of broker {broker} just before each time that it left
    safety: look
    if: the broker keeps restarting or hanging
    when: has(restarts)
    text: >-
      If it ends without a shutdown message, the broker was killed: check `dmesg` for the OOM killer, and in Kubernetes
      the pod's last state and its liveness probe. If it goes on after a gap, the broker hung: check its GC log, CPU and disk.
    avoid: *others
    verify:
      read: The brokers of the cluster.
      shows: The broker stays listed for 5 minutes.
      wait: 6m
  - id: start-it
    was: [start-it-on-host]
    remedy: restart-broker
    title: Read the end of `server.log`{on_host}, then start broker {broker}
    safety: restart
    if: the broker stays down
    when: stays_down
    text: The log says why the broker stopped. If the log ends without a shutdown message, check `dmesg` for the OOM killer.
    avoid: *others
    general:
      title: Read the end of the broker's `server.log`, then start it
    verify: *back
  - id: restart-it-if-it-hangs
    remedy: restart-broker
    title: If the broker's process is up but it stays offline, take a thread dump and restart it
    safety: restart
    if: the broker stays down
    when: stays_down
    text: >-
      If it is still recovering its logs, let it finish instead. A broker that hangs counts as offline, because the controller
      fences it. The dump shows where the broker is blocked.
    command: jcmd kafka.Kafka Thread.print
    avoid: *others
    verify: *back
