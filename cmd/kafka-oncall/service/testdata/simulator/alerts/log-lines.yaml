# A user's alert that names the error in its summary alone.
groups:
  - name: applications
    rules:
      - alert: KafkaClientLogLines
        expr: sum by (cluster, consumergroup) (increase(log_matches_total{pattern="p17"}[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Consumers log FETCH_SESSION_ID_NOT_FOUND"
