class: unexplained-alert
meaning: The alert still fires, and no cause was found for it.
impact: The impact is unknown. The alert's severity is all there is to go by.
runbook:
  first: Read what the alert measures, and when its value began to change.
conditions:
  alert_has_no_link: not has(graph) and not has(runbook)
steps:
  - id: check-the-data-source
    title: Run that rule's query in Grafana
    safety: look
    if: Grafana couldn't evaluate the alert's rule
    when: has(grafana_rule)
    text: Check the data source of `{grafana_rule}`, and whether the exporter is still scraped.
    general:
      text: Check the rule's data source, and whether the exporter is still scraped.
    verify:
      read: The rule's health in Grafana.
      shows: It is OK.
      wait: 5m
  - id: ask-connect
    title: Ask Kafka Connect for the tasks' state
    tells: A FAILED task has its error in `trace`.
    safety: look
    if: the alert is about Kafka Connect, whose status wasn't read
    when: has(connect_unread)
    text: I do that myself where my configuration names a worker that answers.
    command: curl -sS "$CONNECT/connectors?expand=status"
    general:
      text: >-
        A FAILED task has its error in `trace`. The bot asks by itself where its configuration names a worker that
        answers.
    verify:
      read: The connectors' status.
      shows: All tasks are RUNNING.
      wait: 2m
  - id: raise-the-threshold
    title: Raise the alert's threshold for this broker to {sessions_threshold} sessions
    tells: The shipped rule follows the slots by itself, if Prometheus scrapes the bot.
    safety: look
    if: the alert counts fetch sessions, and the cache has plenty of room
    when: has(sessions_threshold)
    text: >-
      That is where this cache counts as full. Nothing needs to change in Kafka. The shipped rule finds the slots if the
      brokers' label `cluster` or `kafka_cluster` has the bot's name for this cluster.
    general:
      title: Raise the alert's threshold to 95 % of the slots
    verify: {read: The alert., shows: It has ended., wait: 10m}
  - id: connect-prometheus
    title: Give me a Prometheus URL, so that I can check broker metrics too
    tells: In a consumer's log, an error that returns every 120 s means thrashing.
    safety: look
    if: the alert is about fetch sessions, and no Prometheus is set up
    when: lacks == "prometheus"
    text: "Use `--prometheus URL`, or the cluster's `prometheus` in my configuration."
    general:
      title: Give the bot a Prometheus URL
      text: Use `--prometheus URL`, or the cluster's `prometheus` in its configuration.
    verify: {read: The brokers' metrics., shows: Their fetch sessions and errors., wait: 3m}
  - id: open-the-runbook
    title: Open the alert's own runbook
    safety: look
    if: the alert has a runbook
    when: has(runbook)
    text: "{runbook}"
    avoid: &not-the-all-clear
      text: Don't take this for the all-clear.
      why: The alert still fires.
    general:
      text: The card links it if `link_hosts` allows its host.
    verify: &ended
      read: The alert.
      shows: It has ended.
      condition: not holds("unexplained-alert")
      wait: 10m
  - id: check-the-outlier
    title: Check what changed for {outlier}
    safety: look
    if: a broker, topic or group stands out from its peers
    when: has(outlier)
    text: Look for a deploy, a new client or a config change.
    avoid: *not-the-all-clear
    general:
      title: Check what changed for it
    verify: *ended
  - id: open-the-graph
    title: Check the alert's graph
    safety: look
    if: the alert has no runbook
    when: not has(runbook)
    text: "I have no link to a runbook for it. See when its value began to change, and what was changed then: {graph}"
    avoid: *not-the-all-clear
    general:
      text: See when its value began to change, and what was changed then.
    verify: *ended
  - id: open-the-rule
    title: Check the alert's rule
    safety: look
    if: the alert has neither a graph nor a runbook
    when: alert_has_no_link
    text: I have no link to a runbook for it. Its rule says what it measures and when it fires.
    avoid: *not-the-all-clear
    general:
      text: The rule says what the alert measures, and when it fires.
    verify: *ended
