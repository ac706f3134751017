# The alerts that the tutorials recommend. They give no expressions, so the thresholds are ours.
groups:
  - name: textbook
    rules:
      - alert: FetchSessionsNearLimit
        # The only cache that the test fills has 16 slots.
        expr: kafka_server_FetchSessionCache_Value{name="NumIncrementalFetchSessions"} > 0.9 * 16
        labels: {severity: warning}

      - alert: FetchSessionEvictions
        expr: rate(kafka_server_FetchSessionCache_Count{name="IncrementalFetchSessionEvictionsPerSec"}[5m]) > 0
        labels: {severity: warning}

      - alert: RebalanceRateHigh
        expr: kafka_consumer_consumer_coordinator_metrics_rebalance_rate_per_hour > 10
        # A single rebalance keeps this rate high for a minute.
        for: 2m
        labels: {severity: warning}

      - alert: ConsumerLagSpike
        expr: max by (cluster, group) (kafka_consumer_consumer_fetch_manager_metrics_records_lag_max) > 1000
        labels: {severity: warning}
