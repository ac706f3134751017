class: undecided
meaning: Several causes with different fixes remain, or too little evidence could be read to name one.
impact: It is unknown until the cause is found.
conditions:
  causes_are_left: not has(absent) and not has(sign) and (not has(blind) or blind == "no")
  more_could_be_read: not has(absent) and (not has(blind) or blind == "no") and basis != "logs" and (not has(sign) or sign != "paused")
  cause_is_unseen: has(sign) and sign != "cut-off"
  no_hint: has(unread) and not has(hint)
steps:
  - id: check-the-name
    title: Check the name and the cluster
    safety: look
    when: absent == "yes"
    text: >-
      What the question or the alert's label names isn't in this cluster. Compare the spelling, upper and lower case
      included, and whether it is another cluster's. An alert with such a label comes from old or wrong series.
    verify:
      read: The same question with the right name.
      shows: A verdict.
      condition: not holds("undecided")
      wait: 1m
  - id: connect-prometheus
    title: Give me a Prometheus URL, so that I can check broker metrics too
    safety: look
    when: lacks == "prometheus"
    text: "Use `--prometheus URL`, or the cluster's `prometheus` in my configuration."
    verify: &readable
      read: The sources that could not be read.
      shows: They answer.
      condition: not holds("undecided")
      wait: 3m
  - id: watch-it
    title: Ask again with `--watch 10m` if you want to be sure
    safety: look
    when: lacks == "watcher"
    text: I only see members join and leave while I watch.
    verify: *readable
  - id: wait-for-more
    title: Ask again in {next_look_seconds}
    safety: look
    when: lacks == "time"
    text: A pause between commits, or a backlog that shrinks, looks like trouble until it has been observed for long enough.
    verify: *readable
  - id: allow-reading
    title: Give me access to {unread}
    safety: look
    when: has(hint)
    text: "What helps: {hint}."
    verify: *readable
  - id: find-out-why-not
    title: Run `kafka-oncall check` to see why I can't read {unread}
    safety: look
    when: no_hint
    text: Fix that, then ask again.
    verify: *readable
  - id: check-my-route
    title: Check {decides}
    safety: look
    when: sign == "cut-off"
    text: Look at DNS, firewalls and network policies on my side. If consumers use another listener, check `advertised.listeners` for mine.
    verify:
      read: The broker's advertised address.
      shows: It answers.
      condition: not holds("undecided")
      wait: 2m
  - id: follow-the-sign
    title: Check {decides}
    safety: look
    when: cause_is_unseen
    text: The brokers show the symptom, but none of the causes that I know fits the evidence that I could read.
    verify:
      read: The same measurement again.
      shows: It is back to normal, or its cause is named.
      condition: not holds("undecided")
      wait: 3m
  - id: get-what-decides
    title: Check {decides}
    safety: look
    when: causes_are_left
    text: The evidence that I could read leaves the cause open, and the possible causes need different fixes.
    verify:
      read: The same evidence again.
      shows: One cause is left.
      condition: not holds("undecided")
      wait: 3m
  - id: make-it-visible
    title: Run `kafka-oncall check`, and fix what I couldn't read
    safety: look
    when: more_could_be_read
    text: Usually an ACL is missing, or an exporter rule drops the series.
    verify:
      read: The sources that could not be read.
      shows: They answer.
      condition: not holds("undecided")
      wait: 3m
