route:
  receiver: kafka-oncall
  group_by: [alertname, cluster, group]
  group_wait: 1s
  group_interval: 2s
  repeat_interval: 1h
receivers:
  - name: nobody
  - name: kafka-oncall
    webhook_configs:
      - url: "http://127.0.0.1:9999/webhook/alertmanager"
        send_resolved: true
        http_config:
          authorization:
            type: Bearer
            credentials_file: /lab/run/fetch/webhook.token
