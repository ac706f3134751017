class: undecided
meaning: Several causes with different fixes remain, or too little evidence could be read to name one.
impact: It is unknown until the cause is found.
runbook:
  first: >-
    Read what the card says that the bot couldn't see, or what would tell the causes apart. If a consumer was lost, read
    its log before you change any timeout: it shows a poll timeout, a restart, failed requests or a gap.
  example:
    session_now_ms: 10000
    session_needed_ms: 60000
    session_needed_by: Take 1.5 times the silence, here of 40 s.
conditions:
  fate_decides: process_fate == "unknown" and has(session_needed_ms)
  set_apart: shared == "leader" or shared == "host" or shared == "client"
  causes_are_left: not has(absent) and not has(sign) and (not has(blind) or blind == "no")
  more_could_be_read: not has(absent) and (not has(blind) or blind == "no") and basis != "logs" and (not has(sign) or sign != "paused")
  cause_is_unseen: has(sign) and sign != "cut-off"
  no_hint: has(unread) and not has(hint)
steps:
  - id: check-the-name
    title: Check the name and the cluster
    safety: look
    if: what you asked about doesn't exist
    when: absent == "yes"
    text: >-
      What the question or the alert's label names isn't in this cluster. Compare the spelling, upper and lower case
      included, and whether it is another cluster's. An alert with such a label comes from old or wrong series.
    verify:
      read: The same question with the right name.
      shows: A named cause.
      condition: not holds("undecided")
      wait: 1m
  - id: connect-prometheus
    title: Give me a Prometheus URL, so that I can check broker metrics too
    safety: look
    if: only broker metrics could tell more, and no Prometheus is set up
    when: lacks == "prometheus"
    text: "Use `--prometheus URL`, or the cluster's `prometheus` in my configuration."
    general:
      title: Give the bot a Prometheus URL
      text: Use `--prometheus URL`, or the cluster's `prometheus` in its configuration.
    verify: &readable
      read: The sources that could not be read.
      shows: They answer.
      condition: not holds("undecided")
      wait: 3m
  - id: give-the-consumers-log
    title: If a consumer has trouble, give me its log
    safety: look
    if: only a log could tell more, as where your Kafka service offers no broker metrics
    when: lacks == "client-logs"
    text: Paste the lines, or use `--logs`.
    general:
      title: If a consumer has trouble, give the bot its log
    verify: *readable
  - id: watch-it
    title: Run `kafka-oncall diagnose` with the same options and `--watch 10m`
    safety: look
    if: only watching for a while could tell more
    when: lacks == "watcher"
    text: A single diagnosis remembers nothing. While I watch, I see offsets move, and members join and leave.
    general:
      text: A single diagnosis remembers nothing. While the bot watches, it sees offsets move, and members join and leave.
    verify: *readable
  - id: add-the-logs
    title: Ask again with `--logs` and the logs of that time
    safety: look
    if: you ask about a past moment, and Kafka has kept too little of it
    when: lacks == "history"
    text: The consumers' logs and the brokers' `server.log` may show what Kafka doesn't keep.
    verify: *readable
  - id: wait-for-more
    title: Ask again in {next_look_seconds}
    safety: look
    if: it is too early to tell
    when: lacks == "time"
    text: A pause between commits, or a backlog that shrinks, looks like trouble until it has been observed for long enough.
    verify: *readable
  - id: allow-reading
    title: Give me access to {unread}
    safety: look
    if: the bot couldn't read a source, and the card names the fix
    when: has(hint)
    text: "What helps: {hint}."
    general:
      title: Give the bot access to that source
      text: >-
        `kafka-oncall check` prints the ACLs and settings that it lacks.
    verify: *readable
  - id: find-out-why-not
    title: Run `kafka-oncall check` to see why I can't read {unread}
    safety: look
    if: the bot couldn't read a source, and the card names no fix
    when: no_hint
    text: Fix that, then ask again.
    general:
      title: Run `kafka-oncall check` to see why
    verify: *readable
  - id: check-my-route
    title: Check {decides}
    safety: look
    if: only the bot can't reach a broker
    when: sign == "cut-off"
    text: Look at DNS, firewalls and network policies on my side. If consumers use another listener, check `advertised.listeners` for mine.
    general:
      title: Check the bot's route to that broker
      text: >-
        Look at DNS, firewalls and network policies on the bot's side. If consumers use another listener, check
        `advertised.listeners` for the bot's.
    verify:
      read: The broker's advertised address.
      shows: It answers.
      condition: not holds("undecided")
      wait: 2m
  - id: check-what-sets-them-apart
    title: Check {suspect}
    tells: Only {suffering} depend on it.
    safety: look
    if: only the partitions of one leader, host or client id have stopped
    when: set_apart
    text: >-
      The group keeps up on {sibling}. For a broker, check that the consumers reach its advertised address. For a host
      or a client id, compare its network, version and settings with the others'.
    general:
      title: Check the broker, host or client that only those partitions share
      text: For a broker, check that the consumers reach its advertised address. Otherwise compare network, version and settings.
    verify:
      read: The group's committed offsets.
      shows: All of them move again.
      wait: 5m
  - id: find-their-reader
    title: Find the task or consumer that reads {suffering}, and read its log
    tells: Look for a record that keeps failing, or is never acknowledged.
    safety: look
    if: only some partitions suffer
    when: has(shared)
    text: The group keeps up on {sibling}, so its application runs. If no task has these partitions, check how it assigns them.
    general:
      title: Find the task or consumer that reads those partitions, and read its log
      text: Look for a record that keeps failing. If no task has those partitions, check how the application assigns them.
    verify:
      read: The group's committed offsets.
      shows: All of them move again.
      wait: 5m
  - id: ask-about-a-restart
    uses: ask-about-a-restart
    if: &one-timeout an evicted consumer's session is also its rebalance timeout, as in aiokafka
    when: fate_decides
  - id: end-the-crashes
    uses: end-the-crashes
    if: its process has restarted or exited
    when: restarted == "yes"
  - id: longer-session
    uses: longer-session
    if: *one-timeout
    when: restarted == "no"
  - id: follow-the-sign
    title: Check {decides}
    safety: look
    if: trouble is measured, and no cause explains it
    when: cause_is_unseen
    unless: has(poll_timeout_not_logged)
    text: The brokers show the symptom, but none of the causes that I know fits the evidence that I could read.
    general:
      title: Check what the card names
      text: The brokers show the symptom, but the evidence fits none of the causes that the bot knows.
    verify:
      read: The same measurement again.
      shows: It is back to normal, or its cause is named.
      condition: not holds("undecided")
      wait: 3m
  - id: get-what-decides
    was: [look-for-another-reason]
    title: Check {decides}
    safety: look
    if: something odd was seen, and several causes are left
    when: causes_are_left
    unless: has(poll_timeout_not_logged)
    text: The evidence that I could read leaves the cause open, and the possible causes need different fixes.
    general:
      title: Check what the card names
      text: The possible causes need different fixes, and that check tells them apart.
    verify:
      read: The same evidence again.
      shows: One cause is left.
      condition: not holds("undecided")
      wait: 3m
  - id: make-it-visible
    was: [read-what-is-missing]
    title: Run `kafka-oncall check` to see which source I can't read, and fix that
    safety: look
    if: the bot read the cluster, and that didn't decide it
    when: more_could_be_read
    text: Usually an ACL is missing, or an exporter rule drops the series.
    general:
      title: Run `kafka-oncall check`, and fix what the bot couldn't read
    verify:
      read: The sources that could not be read.
      shows: They answer.
      condition: not holds("undecided")
      wait: 3m
