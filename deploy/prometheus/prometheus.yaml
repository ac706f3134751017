# Add to prometheus.yml, with the host that kafka-oncall runs on, and copy the rules beside it.
rule_files: [rules-bot.yaml, rules-brokers.yaml, rules-groups.yaml, rules-clients.yaml]
scrape_configs:
  - job_name: kafka-oncall
    scrape_interval: 15s # an eviction reaches Slack only after a scrape
    honor_labels: true # the series say which Kafka cluster they are about
    static_configs:
      - targets: ["kafka-oncall:8080"]
