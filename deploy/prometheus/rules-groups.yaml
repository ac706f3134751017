# Alert rules for consumer groups from group exporters alone: kafka_exporter (also
# Strimzi's), kminion, kafka-lag-exporter, Burrow, Amazon MSK's own lag metrics,
# OpenTelemetry's kafkametrics receiver and Redpanda.
# They work where no broker can be scraped. No exporter shows who was
# evicted or why: kafka-oncall asks Kafka for that.
#
# Lag and members come in as `or` chains; an exporter that you do not have costs
# nothing. The group is in the label that the exporter uses (consumergroup,
# group_id, group, groupId, consumer_group, redpanda_group); kafka-oncall knows
# them all.
groups:
  - name: kafka-oncall-lag
    rules:
      - alert: KafkaConsumerGroupLagGrowing
        # 1000 records and still growing after 10 min.
        expr: |
          (sum by (cluster, kafka_cluster, namespace, strimzi_io_cluster, consumergroup) (kafka_consumergroup_lag) > 1000
            and sum by (cluster, kafka_cluster, namespace, strimzi_io_cluster, consumergroup) (delta(kafka_consumergroup_lag[10m])) > 0)
          or (sum by (cluster, kafka_cluster, group_id) (kminion_kafka_consumer_group_topic_lag) > 1000
            and sum by (cluster, kafka_cluster, group_id) (delta(kminion_kafka_consumer_group_topic_lag[10m])) > 0)
          or (sum by (cluster, kafka_cluster, cluster_name, group) (kafka_consumergroup_group_lag) > 1000
            and sum by (cluster, kafka_cluster, cluster_name, group) (delta(kafka_consumergroup_group_lag[10m])) > 0)
          or (sum by (cluster, kafka_cluster, consumer_group) (burrow_kafka_consumer_partition_lag) > 1000
            and sum by (cluster, kafka_cluster, consumer_group) (delta(burrow_kafka_consumer_partition_lag[10m])) > 0)
          or (sum by (cluster, kafka_cluster, groupId) (kafka_consumer_group_ConsumerLagMetrics_Value{name="SumOffsetLag"}) > 1000
            and sum by (cluster, kafka_cluster, groupId) (delta(kafka_consumer_group_ConsumerLagMetrics_Value{name="SumOffsetLag"}[10m])) > 0)
          or (sum by (cluster, kafka_cluster, redpanda_group) (redpanda_kafka_consumer_group_lag_sum) > 1000
            and sum by (cluster, kafka_cluster, redpanda_group) (delta(redpanda_kafka_consumer_group_lag_sum[10m])) > 0)
          or (sum by (cluster, kafka_cluster, group) (kafka_consumer_group_lag or kafka_consumer_group_lag_ratio) > 1000
            and sum by (cluster, kafka_cluster, group) (delta(kafka_consumer_group_lag[10m]) or delta(kafka_consumer_group_lag_ratio[10m])) > 0)
        for: 10m
        labels: {severity: warning, kafka_oncall_rule: kafka}
        annotations:
          summary: "Lag of group {{ $labels.consumergroup }}{{ $labels.group_id }}{{ $labels.group }}{{ $labels.consumer_group }}{{ $labels.groupId }}{{ $labels.redpanda_group }} grows"
          description: "{{ $value | humanize }} records behind, and growing for 10 min."
          runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/lag-stable-group.md
  - name: kafka-oncall-group-state
    rules:
      - alert: KafkaGroupMembersMissing
        # Fewer members than in the last 15 min, for 5 min: a rolling deploy that
        # comes back in time does not fire, nor does a steady smaller group.
        expr: |
          max by (cluster, kafka_cluster, namespace, strimzi_io_cluster, consumergroup) (max_over_time(kafka_consumergroup_members[15m])) > max by (cluster, kafka_cluster, namespace, strimzi_io_cluster, consumergroup) (kafka_consumergroup_members)
          or max by (cluster, kafka_cluster, group_id) (max_over_time(kminion_kafka_consumer_group_members[15m])) > max by (cluster, kafka_cluster, group_id) (kminion_kafka_consumer_group_members)
          or max by (cluster, kafka_cluster, redpanda_group) (max_over_time(redpanda_kafka_consumer_group_consumers[15m])) > max by (cluster, kafka_cluster, redpanda_group) (redpanda_kafka_consumer_group_consumers)
          or max by (cluster, kafka_cluster, group) (max_over_time(kafka_consumer_group_members[15m])) > max by (cluster, kafka_cluster, group) (kafka_consumer_group_members)
        for: 5m
        labels: {severity: warning, kafka_oncall_rule: kafka}
        annotations:
          summary: "Group {{ $labels.consumergroup }}{{ $labels.group_id }}{{ $labels.group }}{{ $labels.redpanda_group }} has fewer members than before"
          description: "It had {{ $value | humanize }} in the last 15 min. A scale-down looks the same; kafka-oncall tells which member left and why."
          runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/process-gone.md
      - alert: KafkaGroupWithoutMembers
        # Exporters count 0 members in a healthy KIP-848 group, so its commits have to stop too.
        expr: |
          (sum by (cluster, kafka_cluster, namespace, strimzi_io_cluster, consumergroup) (kafka_consumergroup_lag) > 0
            and max by (cluster, kafka_cluster, namespace, strimzi_io_cluster, consumergroup) (kafka_consumergroup_members) == 0
            unless sum by (cluster, kafka_cluster, namespace, strimzi_io_cluster, consumergroup) (changes(kafka_consumergroup_current_offset[5m])) > 0)
          or (sum by (cluster, kafka_cluster, group_id) (kminion_kafka_consumer_group_topic_lag) > 0
            and max by (cluster, kafka_cluster, group_id) (kminion_kafka_consumer_group_members) == 0
            unless sum by (cluster, kafka_cluster, group_id) (changes(kminion_kafka_consumer_group_topic_offset_sum[5m])) > 0)
          or (sum by (cluster, kafka_cluster, group) (kafka_consumer_group_lag or kafka_consumer_group_lag_ratio) > 0
            and max by (cluster, kafka_cluster, group) (kafka_consumer_group_members) == 0
            unless sum by (cluster, kafka_cluster, group) (changes(kafka_consumer_group_offset[5m]) or changes(kafka_consumer_group_offset_ratio[5m])) > 0)
          or (sum by (cluster, kafka_cluster, redpanda_group) (redpanda_kafka_consumer_group_lag_sum) > 0
            and max by (cluster, kafka_cluster, redpanda_group) (redpanda_kafka_consumer_group_consumers) == 0)
        for: 5m
        labels: {severity: warning, kafka_oncall_rule: kafka}
        annotations:
          summary: "Group {{ $labels.consumergroup }}{{ $labels.group_id }}{{ $labels.group }}{{ $labels.redpanda_group }} has no consumers"
          description: "Lag is {{ $value | humanize }}, and the group has been empty for 5 min."
          runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/group-without-members.md
      - alert: KafkaGroupNotStable
        # kminion has the state as a label: a new state is a new series, and 1 is
        # only the value of a stable one.
        expr: group by (cluster, kafka_cluster, group_id, state) (kminion_kafka_consumer_group_info{state=~"PreparingRebalance|CompletingRebalance|Assigning|Reconciling"})
        for: 5m
        labels: {severity: warning, kafka_oncall_rule: kafka}
        annotations:
          summary: "Group {{ $labels.group_id }} is {{ $labels.state }} for 5 min"
          description: "A rebalance that does not end: nobody consumes. kafka-oncall names the member it waits for, where Kafka shows it."
          runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/rebalance-timeout.md
