# A user's alert on evictions. Its window is so short that it can end between two waves.
groups:
  - name: brokers
    rules:
      - alert: KafkaSessionEvictions
        expr: rate(kafka_server_FetchSessionCache_Count{name="IncrementalFetchSessionEvictionsPerSec"}[2m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} evicts sessions"
