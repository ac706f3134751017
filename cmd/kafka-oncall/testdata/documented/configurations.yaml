labels:
  clusters: {production: kafka-prod}
---
routes:
  - match: {cluster: kafka-test}
    channel: C0123TEST
    call: [] # mention nobody, in place of call.who
---
clusters:
  - name: prod
    kafka: {bootstrap_servers: ["kafka:9092"]}
    watch: {open_threads: true} # off by default
    topics: [{match: "*-retry", ignore: true}] # these topics may fall silent
---
runbook_url: https://git.example.com/ops/kafka-oncall/blob/main/docs/classes
---
clusters:
  - name: prod
    kafka: {bootstrap_servers: ["kafka:9092"]}
    prometheus: {url: "http://prometheus:9090"}
    loki:
      url: http://loki:3100
      queries:
        - '{app="kafka"} |= "{{group}}"'
        - '{namespace="{{member_namespace}}", pod="{{member_pod}}"}'
---
api: {bearer_token_files: [api-token]}
---
playbooks_dir: playbooks
commands:
  restart-consumer: kubectl rollout restart deployment {group}
teams:
  - name: shop
    groups: ["orders*"]
    commands:
      restart-consumer: shopctl restart {group}
---
clusters:
  - name: prod
    kafka: {bootstrap_servers: ["kafka:9093"], command_config: client.properties}
---
clusters:
  - name: prod
    kafka: {bootstrap_servers: ["kafka:9092"]}
    groups:
      - {match: "billing-*", session_timeout: 30s, max_poll_interval: 2m}
---
clusters:
  - name: prod
    kafka: {bootstrap_servers: ["kafka:9092"]}
    groups:
      - {match: "nightly-*", max_lag: 25h}
      - {match: "console-consumer-*", ignore: true}
---
clusters:
  - name: prod
    kafka: {bootstrap_servers: ["kafka:9092"]}
    connect: {url: "http://localhost:8083"}
---
clusters:
  - name: msk
    kafka:
      bootstrap_servers: ["b-1.example.c2.kafka.eu-west-1.amazonaws.com:9098"]
      tls: {enabled: true}
      sasl: {mechanism: AWS_MSK_IAM}
    prometheus: {url: "http://localhost:9090", selector: '{job="msk"}'}
---
clusters:
  - name: my-cluster # the label strimzi_io_cluster of the alerts
    kafka:
      bootstrap_servers: ["my-cluster-kafka-bootstrap.kafka.svc:9093"]
      tls: {enabled: true, ca_file: ca.crt}
      sasl: {mechanism: SCRAM-SHA-512, username: kafka-oncall, password_file: kafka-password}
    prometheus: {url: "http://localhost:9090", selector: '{strimzi_io_cluster="my-cluster"}'}
---
store: postgres://kafka_oncall@db.example.com:5432/kafka_oncall?sslmode=verify-full
store_password_file: database.password # or set PGPASSWORD
---
listen: ":8080"
webhook: {bearer_token_files: [webhook-token]}
slack: {bot_token_file: bot-token, app_token_file: app-token}
channel: C0123ABCD
call: {who: [S0123ABCD]}
alertmanager:
  urls: ["http://alertmanager-0:9093", "http://alertmanager-1:9093"]
  post_incidents: true
teams:
  - {name: shop, channel: C0123SHOP, call: [S0123SHOP], groups: ["orders*"]}
  - {name: payments, channel: C0123PAYS, call: [S0123PAYS], groups: ["payments-*"]}
  - {name: platform}
clusters:
  - name: kafka-prod
    kafka: {bootstrap_servers: ["kafka:9092"]}
    watch: {open_threads: true}
---
rights: {silence: [S0123ABCD], done: [S0123ABCD]}
