listen: ":8080"
external_url: ""
store: kafka-oncall.db
channel: C0123ABCD
fallback_channel: ""
routes:
  - match: {cluster: kafka-test}
    channel: C0123TEST
workspace_url: ""
links: {}
log:
  level: info       # debug, info, warn, error
  format: json      # json, text
webhook:
  bearer_token_files: []
slack:
  bot_token_file: ""
  app_token_file: ""
  default_channel: ""
  api_url: ""
  connections: 2
  timeout: 10s
alertmanager:
  url: ""
  http_client: {}
clusters:
  - name: kafka-prod
    window: 10m
    budget: 10s
    channels: []
    watch:
      interval: 10s
      full: 1m
    kafka:
      bootstrap_servers: [localhost:9092]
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
        mechanism: ""               # PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER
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
    prometheus:
      url: http://localhost:9090
      http_client: {}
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
    loki:
      url: http://localhost:3100
      http_client: {}
      queries:
        - '{app="kafka"} |= "{{group}}"'
        - '{app=~".+"} |= "groupId={{group}}"'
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
  cluster: [kafka_cluster, strimzi_io_cluster, cluster, cluster_name, clusterArn, env, job]
  broker: [broker_id, node_id, broker, coordinator]
  pod: [kubernetes_pod_name, pod, strimzi_io_name]
  instance: [instance]
  group: [consumergroup, consumer_group, group, group_id, groupId, redpanda_group]
  topic: [topic]
  severity: [severity, priority]
  broker_pod: '^(?:.*-)?(?:kafka|brokers?|controllers?|dual-role|pool(?:-[a-z0-9]+)?)-(\d{1,9})$'
  clusters: {}
  default_cluster: ""
  brokers: {}
  kinds:
    - kind: fetch       # fetch, membership, lag, broker
      contains: [fetchsession, sessioncache, incrementalfetch]
    - kind: membership
      contains: [memberlost, unknownmember, groupmember, rebalanc, heartbeat, pollbudget, pollinterval]
    - kind: lag
      contains: [lag]
    - kind: broker
      contains: [underreplicated, offline, controller, broker, partition]
  ignore: [watchdog, infoinhibitor, deadmansswitch]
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
max_inbox: 50000
max_store_bytes: 0
late_after: 30s
stop_timeout: 10s
playbooks_dir: ""
