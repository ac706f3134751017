class: quiet
meaning: The brokers or groups were observed for long enough, and are healthy.
impact: Kafka shows none.
conditions:
  no_reader_is_seen: has(topic) and urgency == "unknown"
steps:
  - id: check-the-reader
    title: If something should read `{topic}`, check its own status
    safety: look
    when: no_reader_is_seen
    text: Brokers know the progress only of readers that commit to a group.
    verify:
      read: The reader's own status or log.
      shows: It makes progress.
      wait: 2m
  - id: ask-about-earlier
    title: Ask about an earlier time if the trouble is over
    safety: look
    text: "For example with `since 3h`. I looked at the last {window_seconds}."
    verify:
      read: The same brokers and groups.
      shows: There is still no problem.
      condition: holds("quiet")
      wait: 10m
