# promtool test rules deploy/prometheus/rules-clients.test.yaml
rule_files: [rules-clients.yaml]
evaluation_interval: 30s
tests:
  - name: half of the poll interval, by maximum or while it is still waiting
    interval: 30s
    input_series:
      - series: 'kafka_consumer_time_between_poll_max{client_id="c1"}'
        values: '1000x10 160000x2 1000x20'
      - series: 'kafka_consumer_consumer_metrics_last_poll_seconds_ago{client_id="c2"}'
        values: '0x6 30 60 90 120 151 180 210 240 0x20'
    alert_rule_test:
      - eval_time: 6m
        alertname: KafkaConsumerPollBudget
        exp_alerts:
          - exp_labels: {client_id: c1, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Consumer c1 uses more than half of max.poll.interval.ms"
              description: "When the whole of max.poll.interval.ms is used, the client leaves its group."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/poll-interval.md
          - exp_labels: {client_id: c2, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Consumer c2 uses more than half of max.poll.interval.ms"
              description: "When the whole of max.poll.interval.ms is used, the client leaves its group."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/poll-interval.md
      - eval_time: 15m
        alertname: KafkaConsumerPollBudget
        exp_alerts: []
  - name: stale heartbeat
    interval: 30s
    input_series:
      - series: 'kafka_consumer_coordinator_last_heartbeat_seconds_ago{client_id="c1"}'
        values: '2x4 20 2x4'
    alert_rule_test:
      - eval_time: 150s
        alertname: KafkaConsumerHeartbeatStale
        exp_alerts:
          - exp_labels: {client_id: c1, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Consumer c1 has not sent a heartbeat for 20 s"
              description: "At the session timeout the coordinator removes it from the group."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/session-timeout.md
  - name: one rebalance is not a storm
    interval: 1m
    input_series:
      - series: 'kafka_consumer_coordinator_rebalance_total{client_id="c1"}'
        values: '5 5 6x20'
      - series: 'kafka_consumer_coordinator_rebalance_total{client_id="c2"}'
        values: '0+1x20'
    alert_rule_test:
      - eval_time: 12m
        alertname: KafkaGroupRebalanceStorm
        exp_alerts:
          - exp_labels: {client_id: c2, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Consumer c2 rebalanced at least 3 times in 10 min"
              description: "Repeated rebalances. kafka-oncall tells whether somebody is evicted."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/rebalance-storm.md
  - name: jmx_exporter from 1.0 on drops _total, its connect rules write clientId, and a broker's plug-in has names of its own
    interval: 1m
    input_series:
      - series: 'kafka_consumer_coordinator_rebalance{clientId="c3"}'
        values: '0+1x20'
      - series: 'org_apache_kafka_consumer_coordinator_rebalance_total{client_id="c4"}'
        values: '0+1x20'
    alert_rule_test:
      - eval_time: 12m
        alertname: KafkaGroupRebalanceStorm
        exp_alerts:
          - exp_labels: {clientId: c3, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Consumer c3 rebalanced at least 3 times in 10 min"
              description: "Repeated rebalances. kafka-oncall tells whether somebody is evicted."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/rebalance-storm.md
          - exp_labels: {client_id: c4, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Consumer c4 rebalanced at least 3 times in 10 min"
              description: "Repeated rebalances. kafka-oncall tells whether somebody is evicted."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/rebalance-storm.md
