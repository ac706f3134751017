# Add to alertmanager.yml. The first route takes the incidents that the bot posts if you set
# alertmanager.post_incidents. The next three send Kafka alerts to kafka-oncall, by name,
# scrape job or volume claim; an alert that takes several is posted once. `continue: true` lets
# the routes below see them too. The last route is needed for your default receiver:
# Alertmanager asks it only where no other route fits.
# group_interval is how long a second group's alert waits behind the first; the bot batches by itself.
# `kafka-oncall check` prints a route for the alerts that these miss.
route:
  receiver: default
  group_by: [alertname, cluster]
  routes:
    # One page for each incident, and a new one when a warning becomes critical,
    # or when a silenced outage gets worse or comes back.
    - matchers: ['alertname="KafkaIncident"']
      receiver: default
      group_by: [incident, team, severity, escalation]
      group_wait: 5s
      group_interval: 1m
      # In a storm several pages share a notification, and .CommonAnnotations has no summary:
      # docs/paging.md has a receiver that takes its title from one of them.
      # Your teams' pagers stand here, for example:
      # routes:
      #   - {matchers: ['team="payments"', 'severity="critical"'], receiver: payments-pager}
    - matchers: ['alertname=~"(?i).*(kafka|redpanda|kraft|mirror.?maker|consumer.?(group|lag)|(replicated|offline|leaderless).?partition|min.?isr|isr.?(shrink|expand)|unclean.?leader|log.?dir|active.?controller|controller.?(count|state)|preferred.?replica|connect.?failed.?(task|connector)).*"']
      receiver: kafka-oncall
      group_wait: 10s
      group_interval: 15s
      repeat_interval: 4h
      continue: true
    - matchers: ['job=~"(?i).*(kafka|redpanda|kminion|burrow).*"']
      receiver: kafka-oncall
      group_wait: 10s
      group_interval: 15s
      repeat_interval: 4h
      continue: true
    - matchers: ['persistentvolumeclaim=~".*(kafka|redpanda).*"']
      receiver: kafka-oncall
      group_wait: 10s
      group_interval: 15s
      repeat_interval: 4h
      continue: true
    # Your other routes stand here.
    - receiver: default
receivers:
  - name: default
  - name: kafka-oncall
    webhook_configs:
      - url: http://kafka-oncall:8080/webhook/alertmanager
        send_resolved: true
        max_alerts: 500
        http_config:
          authorization:
            credentials_file: /etc/alertmanager/kafka-oncall.token
