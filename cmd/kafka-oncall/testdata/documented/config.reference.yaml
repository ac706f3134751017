listen: "127.0.0.1:8080"
web_config_file: ""
external_url: ""
store: kafka-oncall.db
store_password_file: ""
channel: C0123ABCD
fallback_channel: ""
teams:
  - name: shop
    channel: C0123SHOP               # empty = the channel above
    call: [S0123SHOP]                # in place of call.who; [] = nobody
    groups: ["orders", "orders-*"]   # patterns with * and ?
    topics: ["orders-*"]
    clusters: []                     # empty = all
    links:
      runbook: https://wiki.example.com/kafka/{group}
    private: false
    commands:
      restart-consumer: shopctl restart {group}
  - name: platform
teams_file: ""
routes:
  - match: {env: test}
    channel: C0123TEST
  - match_re: {group: "payments-.*"}   # has to match the whole value
    channel: C0123PAYS
    call: [S0123PAYS]                  # in place of call.who; [] = nobody
card: ""
workspace_url: ""
links: {}
link_hosts: []
runbook_url: ""
reload:
  watch: false      # when this file, the teams, a playbook or a token's file has changed
  http: false       # on POST /-/reload, which wants a token of the API if there is one
log:
  level: info       # debug, info, warn, error
  format: json      # json, text
webhook:
  bearer_token_files: []
  open: false
api:
  bearer_token_files: []
slack:
  bot_token_file: ""
  app_token_file: ""
  signing_secret_file: ""
  default_channel: ""
  allow_teams: []
  api_url: ""
  connections: 2
  timeout: 10s
alertmanager:
  url: ""
  urls: []
  http_client: {}
  sigv4: {profile: "", role_arn: "", external_id: "", session_name: "", region: ""}
  post_incidents: false
  post_alerted_incidents: false
clusters:
  - name: kafka-prod
    window: 10m
    budget: 10s
    channels: []
    groups:
      - {match: "console-consumer-*", ignore: true}
      - {match: "connect-s3-*", max_lag: 2h}
      - {match: "fraud-*", kind: job}
      - {match: "billing-*", session_timeout: 30s, max_poll_interval: 2m}
    topics:
      - {match: "*-retry", ignore: true}
    watch:
      interval: 10s
      full: 1m
      open_threads: false
    history:
      max_mb: 1000
      follow_kb_per_second: 200
      on_demand: false
    kafka:
      bootstrap_servers: [localhost:9092]
      command_config: ""
      client_id: kafka-oncall
      version: ""
      flavour: ""
      dial_timeout: 2s
      request_timeout: 4s
      tls:
        enabled: false
        ca_file: ""                 # empty = the system's roots
        cert_file: ""               # client certificate, for mutual TLS
        key_file: ""
        server_name: ""
        insecure_skip_verify: false # accepts any certificate; for a first try only
      sasl:
        mechanism: ""               # PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, AWS_MSK_IAM
        username: ""
        password_file: ""
        password_env: ""            # name of an environment variable
        oauth:
          token_file: ""            # a token that somebody else keeps fresh, or:
          token_url: ""             # a token endpoint, https
          ca_file: ""
          client_id: ""
          client_secret_file: ""
          client_secret_env: ""
          scopes: []
          extensions: {}
        aws: {profile: "", role_arn: "", external_id: "", session_name: "", region: ""}
    prometheus:
      url: http://localhost:9090
      http_client: {}
      sigv4: {profile: "", role_arn: "", external_id: "", session_name: "", region: ""}
      external_url: ""
      selector: '{cluster="kafka-prod"}'
      client_selector: ""
      group_selector: ""
      pod_selector: ""
      broker_id:
        label: ""                   # for example instance
        pattern: ""                 # first group is the id, for example ^kafka-(\d+)\.
      dialect: ""
      overrides: {}
      max_body_bytes: 0
    connect:
      url: http://localhost:8083
      http_client: {}
    loki:
      url: http://localhost:3100
      http_client: {}
      queries:
        - '{app="kafka"} |= "{{group}}"'
        - '{namespace="{{member_namespace}}", pod="{{member_pod}}"}'
      max_lines: 0
      max_body_bytes: 0
limits:
  wave_seconds: 120
  min_window_seconds: 360
  restart_grace_seconds: 900
  poll_gap_seconds: 10
  full_share: 0.95
  demand_share: 0.85
  near_share: 0.80
  live_ratio: 0.5
  same_moment_ms: 1000
  lag_growth_records: 1000
  storm_rebalances: 3
  deploy_baseline_seconds: 600
labels:
  cluster: [kafka_cluster, strimzi_io_cluster, kafka_cr, exported_cluster, cluster, cluster_name, dimension_Cluster_Name, clusterArn, env, job, juju_application, app]
  broker: [broker_id, brokerId, node_id, dimension_Broker_ID, broker, coordinator]
  pod: [kubernetes_pod_name, pod, pod_name, k8s_pod_name, juju_unit, strimzi_io_name]
  volume: [persistentvolumeclaim]
  instance: [instance, host, hostname]
  group: [consumergroup, consumer_group, group, group_id, groupId, consumer_group_id, dimension_Consumer_Group, redpanda_group]
  topic: [topic, topic_name, dimension_Topic, redpanda_topic]
  severity: [severity, priority, level]
  broker_pod: '^(?:.*-)?(?:kafka|brokers?|controllers?|dual-role|pool(?:-[a-z0-9]+)?)-(\d{1,9})$'
  clusters: {}
  default_cluster: ""
  brokers: {}
  kinds:
    - kind: lag       # fetch, membership, lag, broker
      contains: [OrdersAreLate]
  ignore: [watchdog, infoinhibitor, deadmansswitch]
call:
  who: []
  again: 15m
rights:
  acknowledge: []   # and Unacknowledge
  done: []          # and Skip
  look: []          # and Paste log
  silence: []       # and Expected, maintenance, ignore and resolve
  wrong_verdict: []
incident:
  looks: [1m, 3m, 5m, 15m]
  every: 15m
  min_gap: 10s
  confirm: 20m
  reopen: 12h
  news: 4h30m
  join: 15m
  broadcast_refired: false
bounds:
  body_bytes: 16777216
  members: 1000
  labels: 64
  annotations: 16
  name_bytes: 128
  label_bytes: 512
  annotation_bytes: 1024
first_verdict: 5s
look_timeout: 15s
parallel: 4
join_commands: 15s
keep_evidence: 20
retention: 720h
max_new_threads: 20
max_open_incidents: 500
max_inbox: 50000
max_store_bytes: 4294967296
late_after: 30s
stop_timeout: 10s
playbooks_dir: ""
commands: {}
