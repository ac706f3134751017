global:
  scrape_interval: 1s
  scrape_timeout: 1s
  evaluation_interval: 1s
rule_files:
  - /lab/run/fetch/rules.yml
alerting:
  alertmanagers:
    - static_configs:
        - targets: ["127.0.0.1:1002"]
scrape_configs:
  - job_name: kafka
    static_configs:
      - targets: ["127.0.0.1:3001","127.0.0.1:3002","127.0.0.1:3003"]
        labels:
          cluster: fetch
  # Java clients and the bot come and go: their targets are files, re-read on change.
  - job_name: kafka-client
    file_sd_configs:
      - files: ["/lab/run/fetch/targets/client-*.json"]
        refresh_interval: 2s
  - job_name: kafka-oncall
    file_sd_configs:
      - files: ["/lab/run/fetch/targets/bot-*.json"]
        refresh_interval: 2s
