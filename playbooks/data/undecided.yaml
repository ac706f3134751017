class: undecided
meaning: >-
  Causes that need different actions are left, or too little could be read to name one.
impact: What it costs is clear only when the cause is.
conditions:
  causes_are_left: not has(absent) and not has(sign) and (not has(blind) or blind == "no")
  more_could_be_read: not has(absent) and (not has(blind) or blind == "no") and basis != "logs"
  no_hint: has(unread) and not has(hint)
steps:
  - id: check-the-name
    title: Check the name
    safety: look
    when: absent == "yes"
    text: >-
      What the question or the alert's label names isn't in this cluster. Compare the spelling, upper and lower case
      included, and whether it is another cluster's. An alert with such a label comes from old or wrong series.
    avoid:
      text: Don't take this for the all-clear.
      why: Nothing was judged.
    verify:
      read: The same question with the right name.
      shows: A verdict.
      condition: not holds("undecided")
      wait: 1m
  - id: connect-prometheus
    title: Tell me where Prometheus is, to have the brokers checked as well
    safety: look
    when: lacks == "prometheus"
    text: "Use `--prometheus URL`, or the cluster's `prometheus` in my configuration."
    avoid: &notyet
      text: Don't take silence for health.
      why: What I couldn't read can hide any of the causes that are left.
    verify: &readable
      read: The sources that could not be read.
      shows: They answer.
      condition: not holds("undecided")
      wait: 3m
  - id: watch-it
    title: Ask again with `--watch 10m` if you want to be sure
    safety: look
    when: lacks == "watcher"
    text: I see who comes and goes only while I look.
    avoid: *notyet
    verify: *readable
  - id: wait-for-more
    title: Ask again in 2 minutes
    safety: look
    when: lacks == "time"
    text: If it shrinks, it's a backlog that is being worked off.
    avoid: *notyet
    verify: *readable
  - id: allow-reading
    title: Let me read {unread}
    safety: look
    when: has(hint)
    text: "What helps: {hint}."
    avoid: *notyet
    verify: *readable
  - id: find-out-why-not
    title: Find out why I can't read {unread}
    safety: look
    when: no_hint
    text: The evidence says what went wrong. Mend it, then ask again.
    avoid: *notyet
    verify: *readable
  - id: follow-the-sign
    title: Check {decides}
    safety: look
    when: has(sign)
    text: Kafka shows the symptom; the cause shows there.
    verify:
      read: The same measurement again.
      shows: It is back to normal, or its cause is named.
      condition: not holds("undecided")
      wait: 3m
  - id: get-what-decides
    title: Check {decides}
    safety: look
    when: causes_are_left
    text: That settles it.
    avoid: &opposite
      text: Don't change slots or timeouts yet.
      why: The causes that are left need opposite actions, and a restart wipes the traces.
    verify:
      read: The same evidence again.
      shows: One cause is left.
      condition: not holds("undecided")
      wait: 3m
  - id: make-it-visible
    title: Mend what I couldn't read
    safety: look
    when: more_could_be_read
    text: >-
      The evidence says what that is and why: an access right that is missing, or an exporter rule that drops the series.
    avoid: *opposite
    verify:
      read: The sources that could not be read.
      shows: They answer.
      condition: not holds("undecided")
      wait: 3m
