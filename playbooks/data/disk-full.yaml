class: disk-full
meaning: A broker's log directory has failed, is full, or will be soon.
impact: >-
  A failed write takes the log directory offline. If that was the broker's last log directory, the broker stops. The
  affected partitions become under-replicated or offline.
symptoms:
  errors: [KAFKA_STORAGE_ERROR, KafkaStorageException]
  logs: ["No space left on device"]
  alerts: [KafkaDiskFull, KafkaDiskFillingUp, KafkaDiskFailed, OfflineLogDirectoryCount]
steps:
  - id: replace-the-disk
    title: Check broker {broker} for I/O errors on {dir}
    safety: look
    when: state == "given up"
    text: Fix or replace the disk, then restart the broker.
    command: dmesg --ctime | grep -i error | tail
    verify: &room
      read: The log directories of the brokers.
      shows: The disk has room again.
      wait: 10m
  - id: make-room-and-start
    remedy: add-disk, restart-broker
    title: Enlarge the disk of broker {broker}, then start it
    safety: restart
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
    when: state == "filling"
    tells: That deletes unread records too.
    text: The retention is {retention} now, and the topic takes {stored} on this disk. What is deleted can't be restored.
    avoid: *files
    verify: *room
  - id: make-room
    remedy: add-disk, lower retention.ms
    title: Enlarge the disk of broker {broker}, or lower its largest topic's `retention.ms`
    safety: change-broker
    when: state == "filling"
    text: The command lists partition sizes.
    command: kafka-log-dirs.sh --bootstrap-server "$BOOTSTRAP" --describe --broker-list {broker}
    avoid: *files
    verify: *room
