class: quiet
meaning: The brokers or groups were observed for long enough, and are healthy.
impact: None that shows in Kafka.
steps:
  - id: ask-about-earlier
    title: Ask about an earlier time if the trouble is over
    safety: look
    text: "For example with `since 3h`. I looked at the last {window_seconds}."
    verify:
      read: The same brokers and groups.
      shows: Still nothing.
      condition: holds("quiet")
      wait: 10m
