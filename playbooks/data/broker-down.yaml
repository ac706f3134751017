class: broker-down
meaning: A broker that hosts replicas is offline.
impact: Partitions with no other in-sync replica can't be read or written. Its other partitions are under-replicated.
symptoms:
  errors: [LEADER_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS]
  logs: ["could not be established"]
  alerts: [KafkaBrokerDown, UnderReplicatedPartitions, OfflinePartitionsCount]
conditions:
  nobody_knows_its_host: restarting == "no" and not has(host)
steps:
  - id: save-the-log
    remedy: restart-broker
    title: After an unclean election, back up the log directories of broker {broker}, then start it
    safety: restart
    when: diverged == "yes"
    text: It will truncate records that only it has.
    verify:
      read: The cluster's brokers.
      shows: It is listed again.
      wait: 10m
  - id: wait-for-the-restart
    remedy: restart-broker
    title: Watch broker {broker}'s log now, and start it if it isn't back by {back_by}
    safety: restart
    when: restarting == "yes"
    text: A restart takes a minute or two.
    avoid: &others
      remedy: restart-other-brokers
      text: Don't restart other brokers now.
      why: Partitions could lose their last in-sync replica.
    verify: &back
      read: The brokers of the cluster.
      shows: The broker is listed again.
      wait: 2m
  - id: start-it-on-host
    remedy: restart-broker
    title: Read the end of `server.log` on {host}, then start broker {broker}
    safety: restart
    when: restarting == "no"
    text: The log says why it stopped. If it ends without a shutdown message, check `dmesg` for the OOM killer.
    avoid: *others
    verify: *back
  - id: start-it
    remedy: restart-broker
    title: Read the end of `server.log` on broker {broker}, then start it
    safety: restart
    when: nobody_knows_its_host
    text: The log says why it stopped. If it ends without a shutdown message, check `dmesg` for the OOM killer.
    avoid: *others
    verify: *back
  - id: restart-it-if-it-hangs
    remedy: restart-broker
    title: If it runs and stays offline, take a thread dump and restart it
    safety: restart
    when: restarting == "no"
    text: >-
      The controller fences a broker that hangs. The dump shows where it blocks. If it is still recovering its logs, let
      it finish.
    command: jcmd kafka.Kafka Thread.print
    avoid: *others
    verify: *back
