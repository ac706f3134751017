# promtool test rules deploy/prometheus/rules-groups.test.yaml
rule_files: [rules-groups.yaml]
# Without an order, promtool takes the groups at random, and an alert may miss the
# newest sample of a recording rule.
group_eval_order: [kafka-oncall-lag, kafka-oncall-group-state]
evaluation_interval: 30s
tests:
  - name: lag that grows; lag that shrinks does not fire
    interval: 1m
    input_series:
      - series: 'kafka_consumergroup_lag{cluster="c1",consumergroup="orders",topic="t",partition="0"}'
        values: '0+200x60'
      - series: 'kafka_consumergroup_lag{cluster="c1",consumergroup="fine",topic="t",partition="0"}'
        values: '9000-100x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaConsumerGroupLagGrowing
        exp_alerts:
          - exp_labels: {cluster: c1, consumergroup: orders, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Lag of group orders grows"
              description: "6k records behind, and growing for 10 min."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/lag-stable-group.md
  - name: lag by kminion
    interval: 1m
    input_series:
      - series: 'kminion_kafka_consumer_group_topic_lag{cluster="c1",group_id="orders",topic_name="t"}'
        values: '0+200x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaConsumerGroupLagGrowing
        exp_alerts:
          - exp_labels: {cluster: c1, group_id: orders, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Lag of group orders grows"
              description: "6k records behind, and growing for 10 min."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/lag-stable-group.md
  - name: lag by kafka-lag-exporter
    interval: 1m
    input_series:
      - series: 'kafka_consumergroup_group_lag{cluster_name="c1",group="orders",topic="t",partition="0",member_host="h",consumer_id="x",client_id="y"}'
        values: '0+200x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaConsumerGroupLagGrowing
        exp_alerts:
          - exp_labels: {cluster_name: c1, group: orders, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Lag of group orders grows"
              description: "6k records behind, and growing for 10 min."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/lag-stable-group.md
  - name: lag by Burrow
    interval: 1m
    input_series:
      - series: 'burrow_kafka_consumer_partition_lag{cluster="c1",consumer_group="orders",topic="t",partition="0"}'
        values: '0+200x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaConsumerGroupLagGrowing
        exp_alerts:
          - exp_labels: {cluster: c1, consumer_group: orders, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Lag of group orders grows"
              description: "6k records behind, and growing for 10 min."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/lag-stable-group.md
  - name: lag by Amazon MSK
    interval: 1m
    input_series:
      - series: 'kafka_consumer_group_ConsumerLagMetrics_Value{cluster="c1",groupId="orders",topic="t",name="SumOffsetLag"}'
        values: '0+200x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaConsumerGroupLagGrowing
        exp_alerts:
          - exp_labels: {cluster: c1, groupId: orders, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Lag of group orders grows"
              description: "6k records behind, and growing for 10 min."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/lag-stable-group.md
  - name: lag by Redpanda
    interval: 1m
    input_series:
      - series: 'redpanda_kafka_consumer_group_lag_sum{cluster="c1",redpanda_group="orders"}'
        values: '0+200x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaConsumerGroupLagGrowing
        exp_alerts:
          - exp_labels: {cluster: c1, redpanda_group: orders, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Lag of group orders grows"
              description: "6k records behind, and growing for 10 min."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/lag-stable-group.md
  - name: members that go and stay away, by kafka_exporter; a deploy that comes back does not fire
    interval: 1m
    input_series:
      - series: 'kafka_consumergroup_members{cluster="c1",consumergroup="orders"}'
        values: '3x10 2x40'
      - series: 'kafka_consumergroup_members{cluster="c1",consumergroup="deploy"}'
        values: '3x10 2x2 3x40'
      - series: 'kafka_consumergroup_members{cluster="c1",consumergroup="empty"}'
        values: '1x10 0x40'
      - series: 'kafka_consumergroup_lag{cluster="c1",consumergroup="empty",topic="t",partition="0"}'
        values: '50x60'
      - series: 'kafka_consumergroup_lag{cluster="c1",consumergroup="orders",topic="t",partition="0"}'
        values: '50x60'
    alert_rule_test:
      - eval_time: 14m
        alertname: KafkaGroupMembersMissing
        exp_alerts: []
      - eval_time: 17m
        alertname: KafkaGroupMembersMissing
        exp_alerts:
          - exp_labels: {cluster: c1, consumergroup: orders, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Group orders has fewer members than before"
              description: "It had 3 in the last 15 min. A scale-down looks the same; kafka-oncall tells which member left and why."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/process-gone.md
          - exp_labels: {cluster: c1, consumergroup: empty, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Group empty has fewer members than before"
              description: "It had 1 in the last 15 min. A scale-down looks the same; kafka-oncall tells which member left and why."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/process-gone.md
      - eval_time: 40m
        alertname: KafkaGroupMembersMissing
        exp_alerts: []
      - eval_time: 17m
        alertname: KafkaGroupWithoutMembers
        exp_alerts:
          - exp_labels: {cluster: c1, consumergroup: empty, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Group empty has no consumers"
              description: "Lag is 50, and the group has been empty for 5 min."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/group-without-members.md
  - name: members that go and stay away, by kminion; a deploy that comes back does not fire
    interval: 1m
    input_series:
      - series: 'kminion_kafka_consumer_group_members{cluster="c1",group_id="orders"}'
        values: '3x10 2x40'
      - series: 'kminion_kafka_consumer_group_members{cluster="c1",group_id="deploy"}'
        values: '3x10 2x2 3x40'
      - series: 'kminion_kafka_consumer_group_members{cluster="c1",group_id="empty"}'
        values: '1x10 0x40'
      - series: 'kminion_kafka_consumer_group_topic_lag{cluster="c1",group_id="empty",topic_name="t"}'
        values: '50x60'
      - series: 'kminion_kafka_consumer_group_topic_lag{cluster="c1",group_id="orders",topic_name="t"}'
        values: '50x60'
    alert_rule_test:
      - eval_time: 14m
        alertname: KafkaGroupMembersMissing
        exp_alerts: []
      - eval_time: 17m
        alertname: KafkaGroupMembersMissing
        exp_alerts:
          - exp_labels: {cluster: c1, group_id: orders, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Group orders has fewer members than before"
              description: "It had 3 in the last 15 min. A scale-down looks the same; kafka-oncall tells which member left and why."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/process-gone.md
          - exp_labels: {cluster: c1, group_id: empty, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Group empty has fewer members than before"
              description: "It had 1 in the last 15 min. A scale-down looks the same; kafka-oncall tells which member left and why."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/process-gone.md
      - eval_time: 40m
        alertname: KafkaGroupMembersMissing
        exp_alerts: []
      - eval_time: 17m
        alertname: KafkaGroupWithoutMembers
        exp_alerts:
          - exp_labels: {cluster: c1, group_id: empty, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Group empty has no consumers"
              description: "Lag is 50, and the group has been empty for 5 min."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/group-without-members.md
  - name: members that go and stay away, by Redpanda; a deploy that comes back does not fire
    interval: 1m
    input_series:
      - series: 'redpanda_kafka_consumer_group_consumers{cluster="c1",redpanda_group="orders"}'
        values: '3x10 2x40'
      - series: 'redpanda_kafka_consumer_group_consumers{cluster="c1",redpanda_group="deploy"}'
        values: '3x10 2x2 3x40'
      - series: 'redpanda_kafka_consumer_group_consumers{cluster="c1",redpanda_group="empty"}'
        values: '1x10 0x40'
      - series: 'redpanda_kafka_consumer_group_lag_sum{cluster="c1",redpanda_group="empty"}'
        values: '50x60'
      - series: 'redpanda_kafka_consumer_group_lag_sum{cluster="c1",redpanda_group="orders"}'
        values: '50x60'
    alert_rule_test:
      - eval_time: 14m
        alertname: KafkaGroupMembersMissing
        exp_alerts: []
      - eval_time: 17m
        alertname: KafkaGroupMembersMissing
        exp_alerts:
          - exp_labels: {cluster: c1, redpanda_group: orders, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Group orders has fewer members than before"
              description: "It had 3 in the last 15 min. A scale-down looks the same; kafka-oncall tells which member left and why."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/process-gone.md
          - exp_labels: {cluster: c1, redpanda_group: empty, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Group empty has fewer members than before"
              description: "It had 1 in the last 15 min. A scale-down looks the same; kafka-oncall tells which member left and why."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/process-gone.md
      - eval_time: 40m
        alertname: KafkaGroupMembersMissing
        exp_alerts: []
      - eval_time: 17m
        alertname: KafkaGroupWithoutMembers
        exp_alerts:
          - exp_labels: {cluster: c1, redpanda_group: empty, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Group empty has no consumers"
              description: "Lag is 50, and the group has been empty for 5 min."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/group-without-members.md
  - name: a rebalance that does not end, by kminion
    interval: 1m
    input_series:
      - series: 'kminion_kafka_consumer_group_info{cluster="c1",group_id="orders",state="Stable",coordinator_id="1"}'
        values: '1x5 stale'
      - series: 'kminion_kafka_consumer_group_info{cluster="c1",group_id="orders",state="PreparingRebalance",coordinator_id="1"}'
        values: '_x6 0x20'
      - series: 'kminion_kafka_consumer_group_info{cluster="c1",group_id="fine",state="Stable",coordinator_id="1"}'
        values: '1x30'
    alert_rule_test:
      - eval_time: 10m
        alertname: KafkaGroupNotStable
        exp_alerts: []
      - eval_time: 13m
        alertname: KafkaGroupNotStable
        exp_alerts:
          - exp_labels: {cluster: c1, group_id: orders, state: PreparingRebalance, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations:
              summary: "Group orders is PreparingRebalance for 5 min"
              description: "A rebalance that does not end: nobody consumes. kafka-oncall names the member it waits for, where Kafka shows it."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/rebalance-timeout.md
  - name: two Strimzi clusters stay apart; a KIP-848 group that commits is not empty; OpenTelemetry
    interval: 1m
    input_series:
      - {series: 'kafka_consumergroup_lag{strimzi_io_cluster="a",consumergroup="orders"}', values: 50x30}
      - {series: 'kafka_consumergroup_members{strimzi_io_cluster="a",consumergroup="orders"}', values: 0x30}
      - {series: 'kafka_consumergroup_current_offset{strimzi_io_cluster="a",consumergroup="orders"}', values: 7x30}
      - {series: 'kafka_consumergroup_lag{strimzi_io_cluster="b",consumergroup="orders"}', values: 50x30}
      - {series: 'kafka_consumergroup_members{strimzi_io_cluster="b",consumergroup="orders"}', values: 0x30}
      - {series: 'kafka_consumergroup_current_offset{strimzi_io_cluster="b",consumergroup="orders"}', values: 0+100x30}
      - {series: 'kafka_consumer_group_lag_ratio{cluster="c",group="mail"}', values: 0+200x30}
      - {series: 'kafka_consumer_group_members{cluster="c",group="mail"}', values: 0x30}
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaGroupWithoutMembers
        exp_alerts:
          - exp_labels: {strimzi_io_cluster: a, consumergroup: orders, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations: {summary: Group orders has no consumers, description: "Lag is 50, and the group has been empty for 5 min.", runbook_url: "https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/group-without-members.md"}
          - exp_labels: {cluster: c, group: mail, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations: {summary: Group mail has no consumers, description: "Lag is 6k, and the group has been empty for 5 min.", runbook_url: "https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/group-without-members.md"}
      - eval_time: 30m
        alertname: KafkaConsumerGroupLagGrowing
        exp_alerts:
          - exp_labels: {cluster: c, group: mail, severity: warning, kafka_oncall_rule: kafka}
            exp_annotations: {summary: Lag of group mail grows, description: "6k records behind, and growing for 10 min.", runbook_url: "https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/lag-stable-group.md"}
