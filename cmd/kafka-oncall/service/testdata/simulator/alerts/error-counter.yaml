# A user's alert on the broker's own counter. It misses the errors with which the series is born.
groups:
  - name: brokers
    rules:
      - alert: KafkaFetchErrors
        expr: rate(kafka_network_RequestMetrics_Count{name="ErrorsPerSec",request="Fetch",error="FETCH_SESSION_ID_NOT_FOUND"}[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Fetch requests fail on {{ $labels.instance }}"
