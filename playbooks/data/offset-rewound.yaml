class: offset-rewound
meaning: The group committed a lower offset than before, so it reads records again.
impact: Those records are processed twice, and new ones wait behind them.
symptoms:
  logs: ["Resetting offset", "Seeking to offset"]
  alerts: [KafkaConsumerGroupLagGrowing, KafkaGroupUnwell]
steps:
  - id: find-who-rewound
    title: Check whether processing a record twice does harm, as with mails or payments
    tells: If so, stop the consumers now. If not, let them catch up.
    safety: look
    text: >-
      Then search their logs before {rewound_at}: Java logs `Resetting offset` or `Seeking to`, librdkafka `offset reset`.
      A reset follows OFFSET_OUT_OF_RANGE with
      `auto.offset.reset=earliest`. A seek, or a commit of an old offset, comes from the application. With neither, ask
      who ran `--reset-offsets` on {group}.
    avoid: &latest
      remedy: reset-to-latest
      text: Don't reset to the latest offset.
      why: That also skips what was never read.
    verify: &level
      read: The group's committed offset in {partition}.
      shows: It is past its former offset.
      wait: 10m
  - id: stop-if-duplicates-hurt
    remedy: stop-consumers
    title: Stop the consumers if duplicates would do harm
    safety: restart
    text: Up to {records} records are processed again. Mails and payments are such cases. Where processing is idempotent, let the group catch up. Started again, they go on where they stopped.
    avoid: *latest
    verify: *level
