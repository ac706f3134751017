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
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/near-eviction.md
          - exp_labels: {client_id: c2, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Consumer c2 uses more than half of max.poll.interval.ms"
              description: "When the whole of max.poll.interval.ms is used, the client leaves its group."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/near-eviction.md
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
      - eval_time: 18m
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
      - eval_time: 18m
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
  - name: a long GC pause of a consumer, but no short or concurrent collections, and no other JVM
    interval: 30s
    input_series:
      - series: 'kafka_consumer_last_poll_seconds_ago{client_id="micrometer",job="shop",instance="a"}'
        values: '1x40'
      - series: 'jvm_gc_pause_seconds_max{action="end of major GC",job="shop",instance="a"}'
        values: '_x12 26x4 0x23'
      - series: 'kafka_consumer_consumer_metrics_last_poll_seconds_ago{client_id="jmx",job="shop",instance="b"}'
        values: '1x40'
      - series: 'jvm_gc_collection_seconds_sum{gc="G1 Old Generation",job="shop",instance="b"}'
        values: '0x12 30x27'
      - series: 'jvm_gc_collection_seconds_count{gc="G1 Old Generation",job="shop",instance="b"}'
        values: '0x12 1x27'
      - series: 'kafka_consumer_last_poll_seconds_ago{client_id="otel",job="shop",instance="c"}'
        values: '1x40'
      - series: 'jvm_gc_duration_seconds_sum{jvm_gc_name="G1 Old Generation",job="shop",instance="c"}'
        values: '20x12 40x27'
      - series: 'jvm_gc_duration_seconds_count{jvm_gc_name="G1 Old Generation",job="shop",instance="c"}'
        values: '1x12 2x27'
      - series: 'kafka_consumer_last_poll_seconds_ago{client_id="busy",job="shop",instance="d"}'
        values: '1x40'
      - series: 'jvm_gc_collection_seconds_sum{gc="ZGC Pauses",job="shop",instance="d"}'
        values: '0+20x40'
      - series: 'jvm_gc_collection_seconds_count{gc="ZGC Pauses",job="shop",instance="d"}'
        values: '0+200x40'
      - series: 'jvm_gc_collection_seconds_sum{gc="ZGC Cycles",job="shop",instance="d"}'
        values: '0+25x40'
      - series: 'jvm_gc_collection_seconds_count{gc="ZGC Cycles",job="shop",instance="d"}'
        values: '0+1x40'
      - series: 'jvm_gc_pause_seconds_max{job="shop",instance="no-consumer"}'
        values: '40x40'
    alert_rule_test:
      - {eval_time: 5m, alertname: KafkaConsumerGCNearSessionTimeout, exp_alerts: []}
      - eval_time: 8m
        alertname: KafkaConsumerGCNearSessionTimeout
        exp_alerts:
          - exp_labels: {client_id: micrometer, job: shop, instance: a, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Garbage collection paused consumer micrometer for 26 s"
              description: "After a pause as long as the session timeout, the coordinator removes it from the group."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/near-eviction.md
          - exp_labels: {client_id: jmx, job: shop, instance: b, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Garbage collection paused consumer jmx for 30 s"
              description: "After a pause as long as the session timeout, the coordinator removes it from the group."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/near-eviction.md
          - exp_labels: {client_id: otel, job: shop, instance: c, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Garbage collection paused consumer otel for 20 s"
              description: "After a pause as long as the session timeout, the coordinator removes it from the group."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/near-eviction.md
      - {eval_time: 15m, alertname: KafkaConsumerGCNearSessionTimeout, exp_alerts: []}
  - name: deploys and a scale-down are no storm, but evictions and a crash loop beside them are
    interval: 1m
    input_series:
      # Three pods are replaced, one a minute.
      - series: 'kafka_consumer_coordinator_rebalance_total{job="three",instance="old-1"}'
        values: '2x25 stale'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="three",instance="old-2"}'
        values: '2x25 4 stale'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="three",instance="old-3"}'
        values: '1x25 3 5 stale'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="three",instance="new-1"}'
        values: '_x26 1 3 5x30'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="three",instance="new-2"}'
        values: '_x27 1 3x30'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="three",instance="new-3"}'
        values: '_x28 1x30'
      # The last old and the first new pod of a deploy that takes 20 minutes, with those that start meanwhile.
      - series: 'kafka_consumer_coordinator_rebalance_total{job="many",instance="old"}'
        values: '1x25 3+2x19 stale'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="many",instance="new-1"}'
        values: '_x26 1+2x20 41x20'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="many",instance="new-2"}'
        values: '_x33 1+2x13 27x20'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="many",instance="new-3"}'
        values: '_x40 1+2x6 13x20'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="many",instance="new-4"}'
        values: '_x46 1x20'
      # Three processes restart at their addresses.
      - series: 'kafka_consumer_coordinator_rebalance_total{job="in-place",instance="a"}'
        values: '1x25 1 3 5x30'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="in-place",instance="b"}'
        values: '2x25 4 1 3x30'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="in-place",instance="c"}'
        values: '3x25 5 7 1x30'
      # Three of four pods are removed.
      - series: 'kafka_consumer_coordinator_rebalance_total{job="fewer",instance="a"}'
        values: '4x25 5 6 7x30'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="fewer",instance="b"}'
        values: '3x25 stale'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="fewer",instance="c"}'
        values: '2x25 3 stale'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="fewer",instance="d"}'
        values: '1x25 2 3 stale'
      # A process freezes twice, and returns each time.
      - series: 'kafka_consumer_coordinator_rebalance_total{job="evicted",instance="a"}'
        values: '2x25 3 4 4 5 6x30'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="evicted",instance="b"}'
        values: '1x25 stale 2 2 stale 3x30'
      # A process keeps restarting before it sees a second rebalance.
      - series: 'kafka_consumer_coordinator_rebalance_total{job="crashing",instance="a"}'
        values: '2x25 4+2x30'
      - series: 'kafka_consumer_coordinator_rebalance_total{job="crashing",instance="b"}'
        values: '1x56'
    promql_expr_test:
      - expr: max by (job) (max_over_time(ALERTS{alertname="KafkaGroupRebalanceStorm", alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples:
          - {labels: '{job="crashing"}', value: 1}
          - {labels: '{job="evicted"}', value: 1}
