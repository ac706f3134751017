class: disk-full
meaning: A broker's log directory has failed, is full, or will be soon.
impact: >-
  A failed write takes the log directory offline. If that was the broker's last log directory, the broker stops. The
  affected partitions become under-replicated or offline.
symptoms:
  errors: [KAFKA_STORAGE_ERROR, KafkaStorageException]
  logs: ["No space left on device"]
  alerts: [KafkaDiskFull, KafkaDiskFillingUp, KafkaDiskFailed, OfflineLogDirectoryCount]
runbook:
  first: Run `df -h` on the broker, and search its `server.log` for the exception that took a log directory offline.
  order: [replace-the-disk, make-room-and-start, make-room, shorten-retention]
steps:
  - id: replace-the-disk
    title: Check broker {broker} for I/O errors on {dir}
    safety: look
    if: the broker has taken a log directory offline
    when: state == "given up"
    text: Fix or replace the disk, then restart the broker.
    command: dmesg --ctime | grep -i error | tail
    general:
      title: Find out why, from the exception in the broker's `server.log`
      text: >-
        The disk may be full, lack permissions or have I/O errors, which the command shows. Fix that, and restart the
        broker. Replace a disk only if other brokers have in-sync replicas of all its partitions.
    verify: &room
      read: The log directories of the brokers.
      shows: The disk has room again.
      wait: 10m
  - id: make-room-and-start
    remedy: add-disk, restart-broker
    title: Enlarge the disk of broker {broker}, then start it
    safety: restart
    if: the full disk has stopped the broker
    when: state == "stopped its broker"
    text: It can't start while the disk is full.
    avoid: &files
      remedy: delete-files
      text: Don't delete log segments by hand.
      why: You may lose records or corrupt partitions.
    verify: *room
  - id: shorten-retention
    remedy: add-disk, lower retention.ms
    title: Enlarge the disk, or lower `retention.ms` of {topic}
    safety: change-broker
    if: the disk is still filling up
    when: state == "filling"
    tells: Lower it only if every group has read the records that would go.
    text: The retention is {retention} now, and the topic takes {stored} on this disk. What is deleted can't be restored.
    avoid: *files
    general:
      title: Enlarge the disk, or lower `retention.ms` of its largest topic
      text: A lower retention deletes the oldest records, even unread ones. What is deleted can't be restored.
    verify: *room
  - id: make-room
    remedy: add-disk, lower retention.ms
    title: Enlarge the disk of broker {broker}, or lower its largest topic's `retention.ms`
    safety: change-broker
    if: the disk is still filling up
    when: state == "filling"
    tells: Lower it only if every group has read the records that would go.
    text: The command lists partition sizes.
    command: kafka-log-dirs.sh --bootstrap-server "$BOOTSTRAP" --describe --broker-list {broker}
    avoid: *files
    general:
      title: Enlarge the disk, or lower `retention.ms` of its largest topic
      text: >-
        The command lists the partitions' sizes. A lower retention deletes the oldest records, even unread ones. What is
        deleted can't be restored.
    verify: *room
