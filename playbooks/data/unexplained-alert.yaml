class: unexplained-alert
meaning: The alert still fires, and I found no cause for it.
impact: I can't tell the impact. The alert's severity is all there is to go by.
conditions:
  alert_has_no_link: not has(graph) and not has(runbook)
steps:
  - id: check-the-data-source
    title: Run that rule's query in Grafana
    safety: look
    when: has(grafana_rule)
    text: Check the data source of `{grafana_rule}`, and whether the exporter is still scraped.
    verify:
      read: The rule's health in Grafana.
      shows: It is OK.
      wait: 5m
  - id: ask-connect
    title: Ask Kafka Connect for the tasks' state
    tells: A FAILED task has its error in `trace`.
    safety: look
    when: has(connect_unread)
    text: I do that myself where my configuration names a worker that answers.
    command: curl -sS "$CONNECT/connectors?expand=status"
    verify:
      read: The connectors' status.
      shows: All tasks are RUNNING.
      wait: 2m
  - id: open-the-runbook
    title: Open the alert's own runbook
    safety: look
    when: has(runbook)
    text: "{runbook}"
    avoid: &not-the-all-clear
      text: Don't take this for the all-clear.
      why: The alert still fires.
    verify: &ended
      read: The alert.
      shows: It has ended.
      condition: not holds("unexplained-alert")
      wait: 10m
  - id: check-the-outlier
    title: Check what changed for {outlier}
    safety: look
    when: has(outlier)
    text: Look for a deploy, a new client or a config change.
    avoid: *not-the-all-clear
    verify: *ended
  - id: open-the-graph
    title: Check the alert's graph
    safety: look
    when: not has(runbook)
    text: "I have no link to a runbook for it. See when its value began to change, and what was changed then: {graph}"
    avoid: *not-the-all-clear
    verify: *ended
  - id: open-the-rule
    title: Check the alert's rule
    safety: look
    when: alert_has_no_link
    text: I have no link to a runbook for it. Its rule says what it measures and when it fires.
    avoid: *not-the-all-clear
    verify: *ended
