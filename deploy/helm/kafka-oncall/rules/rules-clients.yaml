# Alert rules for consumers that export their own metrics: Micrometer (Spring Boot),
# jmx_exporter without rules or with its connect rules (agents from 1.0 on drop
# _total), OpenTelemetry's Java agent, and metrics pushed through a broker
# (KIP-714). They warn before the group loses a member. 300000 is the default of max.poll.interval.ms, and 15 a third
# of the default session timeout: write your own where they differ.
groups:
  - name: kafka-oncall-clients
    rules:
      - alert: KafkaConsumerPollBudget
        expr: |
          max_over_time(kafka_consumer_time_between_poll_max[5m]) > 0.5 * 300000
          or max_over_time(kafka_consumer_consumer_metrics_time_between_poll_max[5m]) > 0.5 * 300000
          or max_over_time(org_apache_kafka_consumer_time_between_poll_max[5m]) > 0.5 * 300000
          or kafka_consumer_last_poll_seconds_ago > 0.5 * 300
          or kafka_consumer_consumer_metrics_last_poll_seconds_ago > 0.5 * 300
          or org_apache_kafka_consumer_last_poll_seconds_ago > 0.5 * 300
        labels: {severity: warning, kafka_oncall_rule: kafka}
        annotations:
          summary: "Consumer {{ $labels.client_id }}{{ $labels.clientId }}{{ $labels.clientid }} uses more than half of max.poll.interval.ms"
          description: "When the whole of max.poll.interval.ms is used, the client leaves its group."
          runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/near-eviction.md
      - alert: KafkaConsumerGCNearSessionTimeout
        # The consumer's own series gives the alert its client id, and leaves other JVMs out. Micrometer has the longest
        # pause. The others have only the mean, which many short collections don't raise.
        expr: |
          0 * (
            max_over_time(kafka_consumer_last_poll_seconds_ago[5m])
            or max_over_time(kafka_consumer_consumer_metrics_last_poll_seconds_ago[5m])
          )
          + on (job, instance) group_left
          max by (job, instance) (
            max_over_time(jvm_gc_pause_seconds_max[5m])
            or increase(jvm_gc_collection_seconds_sum{gc!~".*(Cycles|Concurrent).*"}[5m])
              / (increase(jvm_gc_collection_seconds_count[5m]) > 0)
            or increase(jvm_gc_duration_seconds_sum{jvm_gc_name!~".*(Cycles|Concurrent).*"}[5m])
              / (increase(jvm_gc_duration_seconds_count[5m]) > 0)
          ) > 15
        labels: {severity: warning, kafka_oncall_rule: kafka}
        annotations:
          summary: "Garbage collection paused consumer {{ $labels.client_id }}{{ $labels.clientId }}{{ $labels.clientid }} for {{ $value | humanize }} s"
          description: "After a pause as long as the session timeout, the coordinator removes it from the group."
          runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/near-eviction.md
      - alert: KafkaConsumerHeartbeatStale
        # A third of the default session timeout of 45 s. Look at the last poll
        # first: after a poll breach the client stops heartbeating on its own.
        expr: |
          kafka_consumer_coordinator_last_heartbeat_seconds_ago > 15
          or kafka_consumer_consumer_coordinator_metrics_last_heartbeat_seconds_ago > 15
          or kafka_consumer_last_heartbeat_seconds_ago > 15
          or org_apache_kafka_consumer_coordinator_last_heartbeat_seconds_ago > 15
        labels: {severity: warning, kafka_oncall_rule: kafka}
        annotations:
          summary: "Consumer {{ $labels.client_id }}{{ $labels.clientId }}{{ $labels.clientid }} has not sent a heartbeat for {{ $value | humanize }} s"
          description: "At the session timeout the coordinator removes it from the group."
          runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/session-timeout.md
      - record: kafka_oncall:consumer_rebalances:total
        expr: |
          kafka_consumer_coordinator_rebalance_total
          or kafka_consumer_consumer_coordinator_metrics_rebalance_total
          or kafka_consumer_consumer_coordinator_metrics_rebalance
          or kafka_consumer_coordinator_rebalance
          or kafka_consumer_rebalance_total
          or org_apache_kafka_consumer_coordinator_rebalance_total
      - alert: KafkaGroupRebalanceStorm
        # increase, not rebalance-rate-per-hour: that rate has a window of about
        # one minute on clients before 4.x and reads 60 after a single rebalance.
        # A deploy rebalances twice for each process. So the alert waits while a consumer of the same application
        # is new, has restarted once, or has gone. Add the label that tells your applications apart, if it is another.
        expr: |
          increase(kafka_oncall:consumer_rebalances:total[10m]) >= 3
          unless on (namespace, job, app, application) (
            (kafka_oncall:consumer_rebalances:total unless last_over_time(kafka_oncall:consumer_rebalances:total[10m] offset 10m))
            or resets(kafka_oncall:consumer_rebalances:total[10m]) == 1
            or (last_over_time(kafka_oncall:consumer_rebalances:total[10m]) unless last_over_time(kafka_oncall:consumer_rebalances:total[3m]))
          )
        for: 4m
        labels: {severity: warning, kafka_oncall_rule: kafka}
        annotations:
          summary: "Consumer {{ $labels.client_id }}{{ $labels.clientId }}{{ $labels.clientid }} rebalanced at least 3 times in 10 min"
          description: "Repeated rebalances. kafka-oncall tells whether somebody is evicted."
          runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/rebalance-storm.md
