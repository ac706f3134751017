# promtool test rules deploy/prometheus/rules-bot.test.yaml
rule_files: [rules-bot.yaml]
# Without an order, promtool takes the groups at random, and an alert may miss the
# newest sample of a recording rule.
group_eval_order: [kafka-oncall-members, kafka-oncall-basics, kafka-oncall-self]
evaluation_interval: 30s
tests:
  - name: an eviction fires at once and once, also with two replicas, and ends with its series
    interval: 30s
    input_series:
      - {series: 'kafka_oncall_watcher_warm{cluster="c1"}', values: '1x20'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="orders",sign="members-lost",urgency="today",instance="a:8080"}', values: '_x10 1x5 stale'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="orders",sign="members-lost",urgency="today",instance="b:8080"}', values: '_x10 1x5 stale'}
    alert_rule_test:
      - eval_time: 5m
        alertname: KafkaGroupMemberLost
        exp_alerts:
          - exp_labels: {cluster: c1, group: orders, severity: warning, kafka_oncall_rule: bot}
            exp_annotations:
              summary: "Group orders lost a member"
              description: "A consumer was evicted or died. kafka-oncall names the trigger."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/session-timeout.md
      - eval_time: 8m
        alertname: KafkaGroupMemberLost
  - name: a deploy and a job move the watcher's series, and fire nothing
    interval: 30s
    input_series:
      - {series: 'up{job="kafka-oncall"}', values: '1x60'}
      - {series: 'kafka_oncall_group_member_lost_total{cluster="c1",group="deployed"}', values: '0x10 3x50'}
      - {series: 'kafka_oncall_group_unread_records{cluster="c1",group="nightly"}', values: '500x60'}
      - {series: 'kafka_oncall_group_still_seconds{cluster="c1",group="sink"}', values: '120+30x60'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS[30m])', eval_time: 30m, exp_samples: []}
  - name: a rolling restart fires nothing
    interval: 30s
    input_series:
      - {series: 'up{job="kafka-oncall"}', values: '1x60'}
      - {series: 'kafka_oncall_kafka_reachable{cluster="c1",instance="b:8080"}', values: '1x60'}
      - {series: 'kafka_oncall_broker_up{cluster="c1",broker="1",instance="b:8080"}', values: '1x10 0x4 1x50'}
      - {series: 'kafka_oncall_broker_up{cluster="c1",broker="2",instance="b:8080"}', values: '1x20 0x4 1x40'}
      - {series: 'kafka_oncall_partitions_offline{cluster="c1",instance="b:8080"}', values: '0x10 2x4 0x6 2x4 0x40'}
      - {series: 'kafka_oncall_partitions_under_min_insync{cluster="c1",instance="b:8080"}', values: '0x10 2x4 0x6 2x4 0x40'}
      - {series: 'kafka_oncall_partitions_under_replicated{cluster="c1",instance="b:8080"}', values: '0x10 90x16 0x40'}
      - {series: 'kafka_oncall_controller_present{cluster="c1",instance="b:8080"}', values: '1x10 0x2 1x50'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m, exp_samples: []}
  - name: each fault fires with its subject, and without the labels of the scrape
    interval: 1m
    input_series:
      - {series: 'up{job="kafka-oncall"}', values: '1x60'}
      - {series: 'kafka_oncall_kafka_reachable{cluster="gone",instance="b:8080"}', values: '0x60'}
      - {series: 'kafka_oncall_planned_outage{cluster="planned",instance="b:8080"}', values: '1x60'}
      - {series: 'kafka_oncall_kafka_reachable{cluster="planned",instance="b:8080"}', values: '0x60'}
      - {series: 'kafka_oncall_partitions_offline{cluster="planned",instance="b:8080"}', values: '4x60'}
      - {series: 'kafka_oncall_partitions_under_min_insync{cluster="planned",instance="b:8080"}', values: '5x60'}
      - {series: 'kafka_oncall_controller_present{cluster="planned",instance="b:8080"}', values: '0x60'}
      - {series: 'kafka_oncall_broker_up{cluster="c1",broker="1",instance="b:8080"}', values: '1x60'}
      - {series: 'kafka_oncall_broker_up{cluster="c1",broker="3",instance="b:8080"}', values: '0x60'}
      - {series: 'kafka_oncall_partitions_offline{cluster="c1",instance="b:8080"}', values: '4x60'}
      - {series: 'kafka_oncall_partitions_under_min_insync{cluster="c1",instance="b:8080"}', values: '5x60'}
      - {series: 'kafka_oncall_partitions_under_replicated{cluster="c1",instance="b:8080"}', values: '6x60'}
      - {series: 'kafka_oncall_partitions_under_replicated{cluster="c2",instance="b:8080"}', values: '7x60'}
      - {series: 'kafka_oncall_controller_present{cluster="c1",instance="b:8080"}', values: '0x60'}
      - {series: 'kafka_oncall_disk_total_bytes{cluster="c1",broker="1",dir="/a",instance="b:8080"}', values: '1000x60'}
      - {series: 'kafka_oncall_disk_usable_bytes{cluster="c1",broker="1",dir="/a",instance="b:8080"}', values: '40x60'}
      - {series: 'kafka_oncall_controllers_late{cluster="c2",instance="b:8080"}', values: '1x60'}
      - {series: 'kafka_oncall_disk_total_bytes{cluster="c1",broker="2",dir="/a",instance="b:8080"}', values: '1000x60'}
      - {series: 'kafka_oncall_disk_usable_bytes{cluster="c1",broker="2",dir="/a",instance="b:8080"}', values: '400-2x60'}
      - {series: 'kafka_oncall_disk_failed{cluster="c1",broker="2",dir="/b",instance="b:8080"}', values: '1x60'}
    promql_expr_test:
      - expr: 'count by (alertname, cluster, broker, dir, instance) (ALERTS{alertstate="firing"})'
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="KafkaUnreachable",cluster="gone"}', value: 1}
          - {labels: '{alertname="KafkaBrokerDown",cluster="c1",broker="3"}', value: 1}
          - {labels: '{alertname="KafkaPartitionsOffline",cluster="c1"}', value: 1}
          - {labels: '{alertname="KafkaUnderMinInSync",cluster="c1"}', value: 1}
          - {labels: '{alertname="KafkaUnderReplicated",cluster="c2"}', value: 1}
          - {labels: '{alertname="KafkaNoController",cluster="c1"}', value: 1}
          - {labels: '{alertname="KafkaControllerLate",cluster="c2"}', value: 1}
          - {labels: '{alertname="KafkaDiskFull",cluster="c1",broker="1",dir="/a"}', value: 1}
          - {labels: '{alertname="KafkaDiskFillingUp",cluster="c1",broker="2",dir="/a"}', value: 1}
          - {labels: '{alertname="KafkaDiskFailed",cluster="c1",broker="2",dir="/b"}', value: 1}
    alert_rule_test:
      - eval_time: 40m
        alertname: KafkaBrokerDown
        exp_alerts:
          - exp_labels: {cluster: c1, broker: "3", severity: warning, kafka_oncall_rule: bot}
            exp_annotations:
              summary: "Broker 3 is down"
              description: "The cluster has not listed it for 5 min. Its partitions are under-replicated or offline."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/broker-down.md
  - name: each diagnosed fault of a broker fires its own alert at once
    interval: 30s
    input_series:
      - {series: 'kafka_oncall_broker_trouble{cluster="c1",broker="1",sign="unresponsive",instance="b:8080"}', values: '_x4 1x10'}
      - {series: 'kafka_oncall_broker_trouble{cluster="c1",broker="2",sign="restarts",instance="b:8080"}', values: '_x4 1x10'}
      - {series: 'kafka_oncall_broker_trouble{cluster="c1",broker="3",sign="offline-partitions",instance="b:8080"}', values: '_x4 1x10'}
      - {series: 'kafka_oncall_broker_trouble{cluster="c1",broker="4",sign="offline-partitions",instance="b:8080"}', values: '_x4 1x10'}
    promql_expr_test:
      - expr: 'count by (alertname, cluster, broker, instance, severity) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="KafkaBrokerUnresponsive",cluster="c1",broker="1",severity="critical"}', value: 1}
          - {labels: '{alertname="KafkaBrokerKeepsRestarting",cluster="c1",broker="2",severity="warning"}', value: 1}
          - {labels: '{alertname="KafkaNoFailover",cluster="c1",severity="critical"}', value: 1}
  - name: each sign of a group fires its own alert at once, a steady delay none
    interval: 30s
    input_series:
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="orders",sign="unread",urgency="act-now",instance="b:8080"}', values: '_x4 1x10'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="billing",sign="stalled",urgency="act-now",instance="b:8080"}', values: '_x4 1x10'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="search",sign="behind",urgency="today",instance="b:8080"}', values: '_x4 1x10'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="retry",sign="behind",urgency="can-wait",instance="b:8080"}', values: '_x4 1x10'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="mail",sign="rewound",urgency="today",instance="b:8080"}', values: '_x4 1x10'}
    alert_rule_test:
      - eval_time: 2m
        alertname: KafkaGroupUnwell
        exp_alerts:
          - exp_labels: {cluster: c1, group: mail, severity: warning, kafka_oncall_rule: bot}
            exp_annotations:
              summary: "Group mail is unhealthy"
              description: "Trouble that the other group alerts don't cover: offsets jumped, members keep rejoining, or a Connect task failed."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/rebalance-storm.md
      - eval_time: 2m
        alertname: KafkaGroupUnread
        exp_alerts:
          - exp_labels: {cluster: c1, group: orders, severity: warning, kafka_oncall_rule: bot}
            exp_annotations:
              summary: "Group orders has no consumers"
              description: "It has lag that nobody reads, for longer than a deploy or its usual pause between runs."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/group-without-members.md
      - eval_time: 2m
        alertname: KafkaGroupStandsStill
        exp_alerts:
          - exp_labels: {cluster: c1, group: billing, severity: warning, kafka_oncall_rule: bot}
            exp_annotations:
              summary: "Group billing is stuck on a partition"
              description: "It has members and lag, and the committed offset hasn't moved for longer than its stall timeout."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/stuck-partition.md
      - eval_time: 2m
        alertname: KafkaGroupLagGrows
        exp_alerts:
          - exp_labels: {cluster: c1, group: search, severity: warning, kafka_oncall_rule: bot}
            exp_annotations:
              summary: "Group search falls behind"
              description: "It is minutes behind and not catching up, past its max_lag, or losing unread records to retention."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/lag-stable-group.md
      - eval_time: 2m
        alertname: KafkaGroupMemberLost
  - name: lag that gets urgent, and then loses records to retention, is the same alert
    interval: 30s
    input_series:
      - {series: 'up{job="kafka-oncall"}', values: '1x60'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="orders",sign="behind",urgency="today"}', values: '1x4 stale'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="orders",sign="behind",urgency="act-now"}', values: '_x5 1 stale'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="orders",sign="expiring",urgency="act-now"}', values: '_x6 1 stale'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="orders",sign="deleted",urgency="act-now"}', values: '_x7 1x3'}
    promql_expr_test:
      - expr: 'count_over_time(ALERTS{alertstate="firing"}[10m])'
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="KafkaGroupLagGrows",alertstate="firing",cluster="c1",group="orders",kafka_oncall_rule="bot",severity="warning"}', value: 11}
  - name: the bot is down
    interval: 1m
    input_series:
      - series: 'up{job="kafka-oncall",instance="b:8080"}'
        values: '1x5 0x10'
    alert_rule_test:
      - eval_time: 12m
        alertname: KafkaOncallDown
        exp_alerts:
          - exp_labels: {job: kafka-oncall, severity: critical, kafka_oncall_rule: bot}
            exp_annotations:
              summary: "kafka-oncall cannot be scraped"
              description: "Alerts are not diagnosed. Alertmanager keeps retrying while it answers 5xx."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/the-bot-itself.md
  - name: a short outage of Slack is quiet, a lasting one fires once for two replicas
    interval: 1m
    input_series:
      - series: 'kafka_oncall_threads_undelivered{job="kafka-oncall",instance="a:8080"}'
        values: '1x3 0x3 2x15'
      - series: 'kafka_oncall_threads_undelivered{job="kafka-oncall",instance="b:8080"}'
        values: '1x3 0x3 2x15'
      - series: 'kafka_oncall_channels_closed{job="kafka-oncall",instance="a:8080"}'
        values: '1x20'
    alert_rule_test:
      - eval_time: 3m
        alertname: KafkaOncallThreadsUndelivered
      - eval_time: 14m
        alertname: KafkaOncallThreadsUndelivered
        exp_alerts:
          - exp_labels: {job: kafka-oncall, severity: critical, kafka_oncall_rule: bot}
            exp_annotations:
              summary: "Incidents are not reaching Slack (2 waiting)"
              description: "kafka-oncall keeps their messages and retries. Its /-/ready names the channel and the reason."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/the-bot-itself.md
      - eval_time: 16m
        alertname: KafkaOncallChannelClosed
        exp_alerts:
          - exp_labels: {job: kafka-oncall, severity: warning, kafka_oncall_rule: bot}
            exp_annotations:
              summary: "kafka-oncall cannot post to a configured Slack channel"
              description: "Its /-/ready names the channel and the fix."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/the-bot-itself.md
  - name: groups that were judged before fire when they are unseen, others never
    interval: 1m
    input_series:
      - series: 'kafka_oncall_coverage_lost_groups{cluster="prod",instance="a:8080"}'
        values: '0x3 4x5'
      - series: 'kafka_oncall_coverage_groups{cluster="prod",state="unseen",reason="forbidden"}'
        values: '7x9'
      - {series: 'kafka_oncall_coverage_groups{cluster="prod",state="judged"}', values: '1x9'}
    alert_rule_test:
      - eval_time: 3m
        alertname: KafkaOncallGroupsUnseen
      - eval_time: 6m
        alertname: KafkaOncallGroupsUnseen
        exp_alerts:
          - exp_labels: {cluster: prod, severity: warning, kafka_oncall_rule: bot}
            exp_annotations:
              summary: "kafka-oncall has lost sight of groups (4)"
              description: "It won't notice if they stop. Its /-/ready says why, and kafka-oncall check what helps."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/the-bot-itself.md
  - name: alerts fire without a break while a new pod starts, and end at once on recovery
    interval: 1m
    input_series:
      - {series: 'up{job="kafka-oncall"}', values: '1x60'}
      - {series: 'kafka_oncall_watcher_warm{cluster="c1",pod="a"}', values: '1x19 stale'}
      - {series: 'kafka_oncall_watcher_warm{cluster="c1",pod="b"}', values: '_x22 0x2 1x20'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="g",sign="unread",pod="a"}', values: '1x19 stale'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="g",sign="unread",pod="b"}', values: '_x25 1x4 stale'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="g",sign="stalled",pod="a"}', values: '1x19 stale'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="g",sign="stalled",pod="b"}', values: '_x25 1x4 stale'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="g",sign="behind",pod="a"}', values: '1x19 stale'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="g",sign="behind",pod="b"}', values: '_x25 1x4 stale'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="g",sign="other",pod="a"}', values: '1x19 stale'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="g",sign="other",pod="b"}', values: '_x25 1x4 stale'}
      - {series: 'kafka_oncall_broker_trouble{cluster="c1",broker="1",sign="unresponsive",pod="a"}', values: '1x19 stale'}
      - {series: 'kafka_oncall_broker_trouble{cluster="c1",broker="1",sign="unresponsive",pod="b"}', values: '_x25 1x4 stale'}
      - {series: 'kafka_oncall_broker_trouble{cluster="c1",broker="1",sign="restarts",pod="a"}', values: '1x19 stale'}
      - {series: 'kafka_oncall_broker_trouble{cluster="c1",broker="1",sign="restarts",pod="b"}', values: '_x25 1x4 stale'}
      - {series: 'kafka_oncall_broker_trouble{cluster="c1",broker="1",sign="offline-partitions",pod="a"}', values: '1x19 stale'}
      - {series: 'kafka_oncall_broker_trouble{cluster="c1",broker="1",sign="offline-partitions",pod="b"}', values: '_x25 1x4 stale'}
      - {series: 'kafka_oncall_coverage_lost_groups{cluster="c1",pod="a"}', values: '3x19 stale'}
      - {series: 'kafka_oncall_coverage_lost_groups{cluster="c1",pod="b"}', values: '_x25 3x4 stale'}
      - {series: 'kafka_oncall_kafka_reachable{cluster="c1",pod="a"}', values: '0x19 stale'}
      - {series: 'kafka_oncall_kafka_reachable{cluster="c1",pod="b"}', values: '_x22 0x7 1x5'}
      - {series: 'kafka_oncall_broker_up{cluster="c1",broker="1",pod="a"}', values: '0x19 stale'}
      - {series: 'kafka_oncall_broker_up{cluster="c1",broker="1",pod="b"}', values: '_x22 0x7 1x5'}
      - {series: 'kafka_oncall_partitions_offline{cluster="c1",pod="a"}', values: '4x19 stale'}
      - {series: 'kafka_oncall_partitions_offline{cluster="c1",pod="b"}', values: '_x22 4x7 0x5'}
      - {series: 'kafka_oncall_partitions_under_min_insync{cluster="c1",pod="a"}', values: '4x19 stale'}
      - {series: 'kafka_oncall_partitions_under_min_insync{cluster="c1",pod="b"}', values: '_x22 4x7 0x5'}
      - {series: 'kafka_oncall_controller_present{cluster="c1",pod="a"}', values: '0x19 stale'}
      - {series: 'kafka_oncall_controller_present{cluster="c1",pod="b"}', values: '_x22 0x7 1x5'}
      - {series: 'kafka_oncall_controllers_late{cluster="c1",pod="a"}', values: '1x19 stale'}
      - {series: 'kafka_oncall_controllers_late{cluster="c1",pod="b"}', values: '_x22 1x7 0x5'}
      - {series: 'kafka_oncall_disk_failed{cluster="c1",broker="1",dir="/a",pod="a"}', values: '1x19 stale'}
      - {series: 'kafka_oncall_disk_failed{cluster="c1",broker="1",dir="/a",pod="b"}', values: '_x22 1x7 0x5'}
      - {series: 'kafka_oncall_disk_usable_bytes{cluster="c1",broker="1",dir="/b",pod="a"}', values: '1x19 stale'}
      - {series: 'kafka_oncall_disk_usable_bytes{cluster="c1",broker="1",dir="/b",pod="b"}', values: '_x22 1x7 90x5'}
      - {series: 'kafka_oncall_disk_total_bytes{cluster="c1",broker="1",dir="/b",pod="a"}', values: '100x19 stale'}
      - {series: 'kafka_oncall_disk_total_bytes{cluster="c1",broker="1",dir="/b",pod="b"}', values: '_x22 100x7 100x5'}
    promql_expr_test:
      - expr: 'sum by (alertname) (count_over_time(ALERTS{alertstate="firing"}[10m45s]))'
        eval_time: 29m30s
        exp_samples:
          - {labels: '{alertname="KafkaGroupUnread"}', value: 22}
          - {labels: '{alertname="KafkaGroupStandsStill"}', value: 22}
          - {labels: '{alertname="KafkaGroupLagGrows"}', value: 22}
          - {labels: '{alertname="KafkaGroupUnwell"}', value: 22}
          - {labels: '{alertname="KafkaBrokerUnresponsive"}', value: 22}
          - {labels: '{alertname="KafkaBrokerKeepsRestarting"}', value: 22}
          - {labels: '{alertname="KafkaNoFailover"}', value: 22}
          - {labels: '{alertname="KafkaOncallGroupsUnseen"}', value: 22}
          - {labels: '{alertname="KafkaUnreachable"}', value: 22}
          - {labels: '{alertname="KafkaBrokerDown"}', value: 22}
          - {labels: '{alertname="KafkaPartitionsOffline"}', value: 22}
          - {labels: '{alertname="KafkaUnderMinInSync"}', value: 22}
          - {labels: '{alertname="KafkaNoController"}', value: 22}
          - {labels: '{alertname="KafkaControllerLate"}', value: 22}
          - {labels: '{alertname="KafkaDiskFailed"}', value: 22}
          - {labels: '{alertname="KafkaDiskFull"}', value: 22}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples: []
  - name: a restart revives no alert, and keeps one only until its group is known to be well
    interval: 1m
    input_series:
      - {series: 'up{job="kafka-oncall"}', values: '1x60'}
      - {series: 'kafka_oncall_watcher_warm{cluster="c1"}', values: '1x9 stale 0x2 1x20'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="earlier",sign="unread"}', values: '1x7 stale'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="caught-up",sign="unread"}', values: '1x9 stale'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="deleted",sign="unread"}', values: '1x9 stale'}
      - {series: 'kafka_oncall_group_lag_seconds{cluster="c1",group="caught-up"}', values: '_x12 2x10'}
    promql_expr_test:
      - expr: 'count by (group) (ALERTS{alertstate="firing"})'
        eval_time: 11m
        exp_samples:
          - {labels: '{group="caught-up"}', value: 1}
          - {labels: '{group="deleted"}', value: 1}
      - expr: 'count by (group) (ALERTS{alertstate="firing"})'
        eval_time: 12m
        exp_samples:
          - {labels: '{group="deleted"}', value: 1}
      - expr: 'count by (group) (ALERTS{alertstate="firing"})'
        eval_time: 14m
        exp_samples: []
  - name: a warm replica ends an alert while the other starts
    interval: 1m
    input_series:
      - {series: 'up{job="kafka-oncall"}', values: '1x60'}
      - {series: 'kafka_oncall_watcher_warm{cluster="c1",pod="a"}', values: '0x10'}
      - {series: 'kafka_oncall_watcher_warm{cluster="c1",pod="b"}', values: '1x10'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="g",sign="unread",pod="b"}', values: '1x2 stale'}
    promql_expr_test:
      - expr: 'count by (group) (ALERTS{alertstate="firing"})'
        eval_time: 3m
        exp_samples: []
  - name: the alerts of a bot that stays away give way to its own
    interval: 1m
    input_series:
      - {series: 'up{job="kafka-oncall"}', values: '1x4 stale'}
      - {series: 'kafka_oncall_group_trouble{cluster="c1",group="g",sign="unread"}', values: '1x4 stale'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="KafkaOncallDown"}', value: 1}
  - name: no pod and no leader are critical, one of two replicas is not, and a takeover is nothing
    interval: 1m
    input_series:
      - {series: 'up{job="kafka-oncall",namespace="no-pod",pod="a"}', values: '1 0 0 0 stale'}
      - {series: 'up{job="kafka-oncall",namespace="half",pod="a"}', values: '0x10'}
      - {series: 'up{job="kafka-oncall",namespace="half",pod="b"}', values: '1x10'}
      - {series: 'kafka_oncall_leads{job="kafka-oncall",namespace="no-database",pod="a"}', values: '1 0x10'}
      - {series: 'kafka_oncall_leads{job="kafka-oncall",namespace="no-database",pod="b"}', values: '0x10'}
      - {series: 'kafka_oncall_leads{job="kafka-oncall",namespace="takeover",pod="a"}', values: '1x5 stale'}
      - {series: 'kafka_oncall_leads{job="kafka-oncall",namespace="takeover",pod="b"}', values: '0x6 1x4'}
    promql_expr_test:
      - expr: 'count by (alertname, namespace, severity) (ALERTS{alertstate="firing"})'
        eval_time: 6m30s
        exp_samples:
          - {labels: '{alertname="KafkaOncallDown",namespace="no-pod",severity="critical"}', value: 1}
          - {labels: '{alertname="KafkaOncallReplicaDown",namespace="half",severity="warning"}', value: 1}
          - {labels: '{alertname="KafkaOncallNoLeader",namespace="no-database",severity="critical"}', value: 1}
  - name: a leader that can't store is critical, also through a restart, unlike a standby or a short failure
    interval: 1m
    input_series:
      - {series: 'kafka_oncall_leads{job="kafka-oncall",namespace="full",pod="a"}', values: '1x5 stale'}
      - {series: 'kafka_oncall_store_failing{job="kafka-oncall",namespace="full",pod="a"}', values: '0 1x4 stale'}
      - {series: 'kafka_oncall_leads{job="kafka-oncall",namespace="full",pod="b"}', values: '_x9 1x3'}
      - {series: 'kafka_oncall_store_failing{job="kafka-oncall",namespace="full",pod="b"}', values: '_x9 0x3'}
      - {series: 'kafka_oncall_leads{job="kafka-oncall",namespace="short",pod="a"}', values: '1x12'}
      - {series: 'kafka_oncall_store_failing{job="kafka-oncall",namespace="short",pod="a"}', values: '0 0 0 1 1 0x7'}
      - {series: 'kafka_oncall_leads{job="kafka-oncall",namespace="standby",pod="a"}', values: '1x12'}
      - {series: 'kafka_oncall_store_failing{job="kafka-oncall",namespace="standby",pod="a"}', values: '0x12'}
      - {series: 'kafka_oncall_leads{job="kafka-oncall",namespace="standby",pod="b"}', values: '0x12'}
      - {series: 'kafka_oncall_store_failing{job="kafka-oncall",namespace="standby",pod="b"}', values: '1x12'}
    promql_expr_test:
      - expr: 'count by (namespace, severity) (ALERTS{alertname="KafkaOncallCannotStore",alertstate="firing"})'
        eval_time: 4m
        exp_samples:
          - {labels: '{namespace="full",severity="critical"}', value: 1}
      - expr: 'count by (namespace, severity) (ALERTS{alertname="KafkaOncallCannotStore",alertstate="firing"})'
        eval_time: 8m
        exp_samples:
          - {labels: '{namespace="full",severity="critical"}', value: 1}
      - expr: 'count by (namespace, severity) (ALERTS{alertname="KafkaOncallCannotStore",alertstate="firing"})'
        eval_time: 10m
        exp_samples: []
  - name: an outage without a page fires after its wait, lasts through a restart, and ends with the page
    interval: 1m
    input_series:
      - {series: 'kafka_oncall_outages_unpaged{job="kafka-oncall",namespace="silent",pod="a"}', values: '0 2x4 stale _ 0x5'}
      - {series: 'kafka_oncall_watcher_warm{job="kafka-oncall",namespace="silent",pod="a",cluster="c1"}', values: '1x5 stale _ 0 0 1x3'}
      - {series: 'kafka_oncall_outages_unpaged{job="kafka-oncall",namespace="silent",pod="standby"}', values: '0x13'}
      - {series: 'kafka_oncall_outages_unpaged{job="kafka-oncall",namespace="short",pod="a"}', values: '0 1 1 0x10'}
    alert_rule_test:
      - eval_time: 2m
        alertname: KafkaOncallOutageUnpaged
      - eval_time: 3m
        alertname: KafkaOncallOutageUnpaged
        exp_alerts:
          - exp_labels: {job: kafka-oncall, namespace: silent, severity: critical, kafka_oncall_rule: bot}
            exp_annotations:
              summary: "Kafka outages have paged nobody (2)"
              description: "kafka-oncall measures them, but has neither a page nor a reason to hold one back. Run kafka-oncall diagnose, and read its /-/ready."
              runbook_url: https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/the-bot-itself.md
      - eval_time: 11m
        alertname: KafkaOncallOutageUnpaged
    promql_expr_test:
      - expr: 'count by (namespace) (ALERTS{alertname="KafkaOncallOutageUnpaged",alertstate="firing"})'
        eval_time: 9m
        exp_samples:
          - {labels: '{namespace="silent"}', value: 1}
  - name: a bot under another job's name is down only when its series are gone
    interval: 1m
    input_series:
      - {series: 'kafka_oncall_leads{job="pods"}', values: '1x9 stale'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 9m
        exp_samples: []
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="KafkaOncallDown"}', value: 1}
  - name: a bot that has lost all groups sees nothing, unlike one with some or without any
    interval: 1m
    input_series:
      - {series: 'up{job="kafka-oncall"}', values: '1x60'}
      - {series: 'kafka_oncall_coverage_lost_groups{cluster="blind"}', values: '4x9'}
      - {series: 'kafka_oncall_coverage_groups{cluster="blind",state="judged"}', values: '0x9'}
      - {series: 'kafka_oncall_coverage_lost_groups{cluster="partly"}', values: '4x9'}
      - {series: 'kafka_oncall_coverage_groups{cluster="partly",state="judged"}', values: '1x9'}
      - {series: 'kafka_oncall_coverage_lost_groups{cluster="empty"}', values: '0x9'}
      - {series: 'kafka_oncall_coverage_groups{cluster="empty",state="judged"}', values: '0x9'}
    promql_expr_test:
      - expr: 'count by (alertname, cluster) (ALERTS{alertstate="firing",severity="critical"})'
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="KafkaOncallSeesNothing",cluster="blind"}', value: 1}
  - name: failed reloads and posts fire if they last, and a bot without Slack fires nothing
    interval: 1m
    input_series:
      - {series: 'kafka_oncall_leads{namespace="no-slack"}', values: '1x30'}
      - {series: 'kafka_oncall_alertmanager_posts_total{namespace="no-slack",result="ok"}', values: '0+1x30'}
      - {series: 'kafka_oncall_alertmanager_posts_total{namespace="once",result="error"}', values: '0 1x29'}
      - {series: 'kafka_oncall_alertmanager_posts_total{namespace="all",result="ok"}', values: '0+1x3 3x26'}
      - {series: 'kafka_oncall_alertmanager_posts_total{namespace="all",result="error"}', values: '0x3 1+1x26'}
      - {series: 'kafka_oncall_alertmanager_posts_total{namespace="half",result="ok"}', values: '0+1x30'}
      - {series: 'kafka_oncall_alertmanager_posts_total{namespace="half",result="error"}', values: '0+1x30'}
      - {series: 'kafka_oncall_config_last_reload_successful{namespace="typo",pod="a"}', values: '1 0x29'}
      - {series: 'kafka_oncall_config_last_reload_successful{namespace="typo",pod="b"}', values: '1x30'}
      - {series: 'kafka_oncall_config_last_reload_successful{namespace="mended",pod="a"}', values: '1 0 0 1x27'}
    promql_expr_test:
      - expr: 'count by (alertname, namespace) (count_over_time(ALERTS{alertstate="firing"}[30m]))'
        eval_time: 17m # before the last good post of "all" expires
        exp_samples:
          - {labels: '{alertname="KafkaOncallReloadFailed",namespace="typo"}', value: 1}
          - {labels: '{alertname="KafkaOncallPagesUndelivered",namespace="all"}', value: 1}
          - {labels: '{alertname="KafkaOncallAlertmanagerErrors",namespace="half"}', value: 1}
