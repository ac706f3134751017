# The lab's own rules, short-winded so that a run fits into minutes. An error
# series is born with its first error, so every rule also catches the new-born.
groups:
  - name: kafka-lab
    rules:
      - alert: KafkaFetchSessionErrors
        expr: |
          increase(kafka_network_RequestMetrics_Count{name="ErrorsPerSec",request="Fetch",error="FETCH_SESSION_ID_NOT_FOUND"}[60s]) > 0
          or
          (kafka_network_RequestMetrics_Count{name="ErrorsPerSec",request="Fetch",error="FETCH_SESSION_ID_NOT_FOUND"} > 0
            unless kafka_network_RequestMetrics_Count{name="ErrorsPerSec",request="Fetch",error="FETCH_SESSION_ID_NOT_FOUND"} offset 60s)
        labels: {severity: warning}
        annotations:
          summary: "Fetch session errors on {{ $labels.instance }}"
      - alert: KafkaFetchSessionLiveEvictions
        expr: |
          increase(kafka_server_FetchSessionCache_Count{name="IncrementalFetchSessionEvictionsPerSec"}[60s]) > 0
          and on (cluster, instance)
          increase(kafka_network_RequestMetrics_Count{name="ErrorsPerSec",request="Fetch",error="FETCH_SESSION_ID_NOT_FOUND"}[60s]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Live fetch sessions are evicted on {{ $labels.instance }}"
      - alert: KafkaFetchSessionCacheFull
        expr: kafka_server_FetchSessionCache_Value{name="NumIncrementalFetchSessions"} >= 60
        for: 10s
        labels: {severity: info}
        annotations:
          summary: "The fetch session cache of {{ $labels.instance }} holds {{ $value }} sessions of 64"
      - alert: KafkaGroupUnknownMember
        expr: |
          sum by (cluster, instance) (
            increase(kafka_network_RequestMetrics_Count{name="ErrorsPerSec",request=~"Heartbeat|OffsetCommit|SyncGroup|ConsumerGroupHeartbeat",error="UNKNOWN_MEMBER_ID"}[60s]) > 0
            or
            (kafka_network_RequestMetrics_Count{name="ErrorsPerSec",request=~"Heartbeat|OffsetCommit|SyncGroup|ConsumerGroupHeartbeat",error="UNKNOWN_MEMBER_ID"} > 0
              unless kafka_network_RequestMetrics_Count{name="ErrorsPerSec",request=~"Heartbeat|OffsetCommit|SyncGroup|ConsumerGroupHeartbeat",error="UNKNOWN_MEMBER_ID"} offset 60s)
          ) > 0
        labels: {severity: warning}
        annotations:
          summary: "Requests of unknown members at coordinator {{ $labels.instance }}"
      - alert: KafkaGroupMemberLost
        expr: increase(kafka_oncall_group_member_lost_total[60s]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} lost a member"
      - alert: KafkaConsumerLagHigh
        expr: max by (cluster, group) (kafka_consumer_consumer_fetch_manager_metrics_records_lag_max) > 200
        for: 5s
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} lags by {{ $value }} records"
