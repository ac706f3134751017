class: stuck-partition
meaning: A consumer is alive and reads its other partitions, but one of them doesn't move.
impact: New records of that partition wait until somebody steps in. The others aren't affected.
conditions:
  record_exists: offset >= 0 and not has(log_start)
  may_wait_for_bytes: skippable == "no" and not has(log_start)
steps:
  - id: resume-at-log-start
    title: Stop the consumers, and reset {partition} to its log start offset
    safety: restart
    when: has(log_start)
    text: >-
      The committed offset is out of range: everything below {log_start} has been deleted. With `auto.offset.reset=none`
      a consumer fails there. The reset skips no record that still exists. Start the consumers again afterwards.
    command: >-
      kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group {group} --topic {topic}:{number}
      --reset-offsets --to-earliest --execute
    avoid:
      text: Don't skip a record.
      why: The committed offset is out of range.
    verify:
      read: The group's committed offset in {partition}.
      shows: It moves again.
      wait: 5m
  - id: see-whether-it-commits
    title: Check whether the new version of `{group}` commits
    safety: look
    when: has(started)
    text: >-
      With `enable.auto.commit=false` it has to call commit itself. If it doesn't, go back to the version before.
    avoid:
      text: Don't skip records, and don't reset offsets.
      why: The records are fine. Only where the group stands isn't written down.
    verify:
      read: The group's committed offsets.
      shows: They move again.
      wait: 5m
  - id: read-the-log-there
    title: Look for errors since {since} in the log of `{client}`
    safety: look
    text: It runs on {host}.
    avoid: &alone
      text: Don't add consumers.
      why: Only one can read a partition.
    verify: &moves
      read: The group's committed offset in {partition}.
      shows: It moves again.
      wait: 5m
  - id: read-the-log
    title: Look for errors since {since} in the log of `{client}`
    safety: look
    when: not has(host)
    text: A record that fails again and again is logged each time.
    avoid: *alone
    verify: *moves
  - id: check-fetch-min-bytes
    title: Check `fetch.min.bytes` and `fetch.max.wait.ms` of `{client}`
    safety: look
    when: may_wait_for_bytes
    text: >-
      If both are large, the broker holds records back until enough have come, and nothing is wrong. If the log names one
      record again and again instead, follow "Skip a record" in kafka-oncall's page on commands.
    avoid:
      text: Don't skip a record that the log doesn't name.
      why: The consumer may not have received it yet.
    verify: *moves
  - id: read-the-record
    title: Read the record at offset {offset}, and keep a copy
    safety: look
    when: record_exists
    text: If the log names a later offset, read that one. It's the record that fails.
    command: >-
      kafka-console-consumer.sh --bootstrap-server "$BOOTSTRAP" --topic {topic} --partition {number} --offset {offset}
      --max-messages 1
    avoid: *alone
    verify: *moves
  - id: restart-one-client
    title: Restart `{client}` if its log shows no error
    safety: restart
    text: It has probably paused the partition and forgotten it. After a restart it reads on from offset {offset}.
    avoid:
      text: Don't restart the whole group.
      why: The other consumers are fine.
    verify: *moves
  - id: skip-the-record
    title: Skip the record if the log shows that it fails
    safety: restart
    when: skippable == "yes"
    compute:
      - name: after
        expr: offset + 1
        unit: count
        show: "{offset} + 1 = {after}"
    text: >-
      Stop all consumers of {group} first, and start them again afterwards: Kafka refuses this while one is there. If the
      log names another offset, go to the one after that.
    command: >-
      kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group {group} --topic {topic}:{number}
      --reset-offsets --to-offset {after} --execute
    avoid:
      text: Don't use `--to-latest`.
      why: It skips every record that waits.
    verify: *moves
