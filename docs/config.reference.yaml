# Every key of kafka-oncall's configuration file, with its default or an example.
# `kafka-oncall check config FILE` checks a file without connecting to anything.
#
# - Unknown keys are errors, with file:line:column.
# - Durations are such as 30s, 5m, 12h, 7d or 1d12h; a day is 24 hours.
# - Relative paths start at this file's folder. Only store starts at the working folder.
# - Keep secrets in files (*_file) or in the environment. An http_client block also
#   accepts inline secrets, as in Prometheus, but this file is then a secret too.
# - KAFKA_ONCALL_LISTEN, KAFKA_ONCALL_EXTERNAL_URL, KAFKA_ONCALL_STORE,
#   KAFKA_ONCALL_CHANNEL, KAFKA_ONCALL_PLAYBOOKS_DIR and KAFKA_ONCALL_LOG_LEVEL
#   replace their keys; SLACK_BOT_TOKEN, SLACK_APP_TOKEN and SLACK_SIGNING_SECRET hold
#   the secrets where no file is named.

# Address of the webhook, the metrics and the health pages. Other hosts can reach the
# default, ":8080", so the webhook then needs a token.
listen: "127.0.0.1:8080"
# TLS and passwords for that address, in the format of Prometheus' own servers:
# https://prometheus.io/docs/prometheus/latest/configuration/https/
web_config_file: ""
# Where Slack reaches the bot if you don't use Socket Mode. Only `check` uses this address, to test it.
external_url: ""
# The SQLite file that keeps alerts and incidents; a relative name counts from the
# working folder. Or a PostgreSQL database, which two replicas can share:
# postgres://USER@HOST:5432/DATABASE?sslmode=verify-full
store: kafka-oncall.db
# PostgreSQL's password. Without a file PGPASSWORD and PGPASSFILE count, as for psql.
store_password_file: ""

# Slack channel for alerts that no route names, by its id (in the channel's
# details, at the bottom). fallback_channel gets the cards that another channel refuses.
channel: C0123ABCD
fallback_channel: ""
# Who owns which groups and topics. The first team that matches gets the incident. See docs/paging.md.
teams:
  - name: shop
    channel: C0123SHOP               # empty = the channel above
    call: [S0123SHOP]                # in place of call.who; [] = nobody
    groups: ["orders", "orders-*"]   # patterns with * and ?
    topics: ["orders-*"]
    clusters: []                     # empty = all
    # Shown on the card and in the page. {cluster}, {group}, {topic} and {broker} are filled in.
    links:
      runbook: https://wiki.example.com/kafka/{group}
    # true: Slack shows and changes its incidents only in its channel.
    private: false
    # In place of the commands at the end of this file.
    commands:
      restart-consumer: shopctl restart {group}
  # A team without groups and topics gets what no other team and no route takes, such as brokers.
  - name: platform
# A file that holds the key teams, in place of this one.
teams_file: ""
# Routes choose the channel for incidents that no team owns. The first route that matches the alert's
# labels applies. cluster, group and topic match what the bot found through `labels`, below.
routes:
  - match: {env: test}
    channel: C0123TEST
  - match_re: {group: "payments-.*"}   # has to match the whole value
    channel: C0123PAYS
    call: [S0123PAYS]                  # in place of call.who; [] = nobody
# Your own layout of an incident's card, a line for each line. **bold**, `code`, links that begin
# with https://, and {headline} {urgency} {context} {meaning} {before} {also} {next} {avoid}
# {cluster} {alert} {severity} {class}. A line is left out if all its values are empty. Buttons and
# small print stay. If the layout is empty or invalid, the default applies. Example:
#   card: |
#     {urgency} **{headline}**
#     {meaning}
#     **Do this:** {next}
#     Our notes: https://wiki.example.com/kafka/{class}
card: ""
# Makes links to messages, for example https://acme.slack.com. Empty asks Slack.
workspace_url: ""
# Rewrites the beginning of links in alerts; Prometheus often gives itself a
# name that only its own host knows.
links: {}
# Hosts that links in alerts may lead to, including their subdomains, for example the wiki
# with your runbooks. Other links are left out: anybody may have written them.
link_hosts: []
# Where you have published docs/classes, for example https://git.example.com/ops/runbooks/blob/main/kafka.
# Pages link to CAUSE.md below it, and links in alerts may lead to its host. See docs/alerts.md.
runbook_url: ""

# SIGHUP always reloads the configuration. These are two more ways. See docs/operations.md.
reload:
  watch: false      # when this file, the teams, a playbook or a token's file has changed
  http: false       # on POST /-/reload, which wants a token of the API if there is one

log:
  level: info       # debug, info, warn, error
  format: json      # json, text

webhook:
  # One token per file; each is accepted, so that you can rotate them.
  bearer_token_files: []
  # Without a token the server starts only on an address of this machine, unless
  # this says that everybody who reaches the port may send alerts.
  open: false

# Answers scripts (docs/api.md). One token per file, each may ask about every cluster.
# Without one the API is off.
api:
  bearer_token_files: []

slack:
  # xoxb-…: posts and edits. Leave it empty to take SLACK_BOT_TOKEN.
  bot_token_file: ""
  # xapp-…: the socket for commands and buttons. SLACK_APP_TOKEN.
  app_token_file: ""
  # Instead of an app token, where sockets to Slack aren't allowed: Slack then sends commands
  # and clicks to this server's /slack/. SLACK_SIGNING_SECRET.
  signing_secret_file: ""
  # The same as channel above; that one wins.
  default_channel: ""
  # Workspaces (T…) or Enterprise Grid organisations (E…) whose people may ask and press
  # buttons too. Without them, only people of the bot's own workspace or organisation may.
  allow_teams: []
  # Only for tests: another address than https://slack.com/api/.
  api_url: ""
  # Sockets held at once, 1 to 4. With 1, commands and clicks fail while it reconnects.
  connections: 2
  # Time for one call.
  timeout: 10s

# The bot asks Alertmanager whether an alert still fires, and reads and creates silences there.
# Without a URL, an alert that is no longer sent ends as "unknown", and Silence only stops mentions.
alertmanager:
  url: ""
  # All instances of one Alertmanager cluster, in place of url. Each gets the incidents.
  urls: []
  http_client: {}
  # For Amazon's managed Alertmanager, as prometheus.sigv4 below. A workspace's own URL needs none.
  sigv4: {profile: "", role_arn: "", external_id: "", session_name: "", region: ""}
  # Post each incident as the alert KafkaIncident, with its cause, step and links. Slack is then
  # optional. See docs/paging.md.
  post_incidents: false
  # With post_incidents, also post the trouble for which one of your own alerts fires. Set it to
  # false only if those alerts reach your pager themselves, to avoid a second ring.
  post_alerted_incidents: true

clusters:
  # The name that alerts use for this cluster.
  - name: kafka-prod
    # How far back a diagnosis looks, 1m to 24h; fetch sessions always get at least 6m (three waves of 120 s).
    window: 10m
    # Time for one diagnosis. In serve, a group gets it once for each 5,000 partitions, up to four times.
    budget: 10s
    # Where commands about this cluster are taken; empty = everywhere.
    channels: []
    # Groups by pattern (* and ?); the first match applies. See docs/kafka.md.
    groups:
      # Left out of answers about the whole cluster, the metrics on lag, and the watcher's threads.
      - {match: "console-consumer-*", ignore: true}
      # How long the group's records may wait, in place of its learned schedule.
      - {match: "connect-s3-*", max_lag: 2h}
      # The software behind the group, if the bot guesses wrong. See docs/kafka.md.
      - {match: "fraud-*", kind: job}
      # The consumers' timers, for where the bot may not read __consumer_offsets. See docs/kafka.md.
      - {match: "billing-*", session_timeout: 30s, max_poll_interval: 2m}
    # Topics by pattern whose silence or fall of writes gets no card. See docs/alerts.md.
    topics:
      - {match: "*-retry", ignore: true}
    # The watcher lists all groups every `interval`, and describes each group at least
    # every `full`. It remembers the last hour.
    watch:
      interval: 10s
      full: 1m
      # Open a thread for trouble that the watcher finds, without waiting for an alert.
      # Kafka and Slack are then all that the bot needs. See docs/alerts.md.
      open_threads: false
    # What is read of __consumer_offsets. See docs/kafka.md.
    history:
      # The most that one diagnosis fetches.
      max_mb: 1000
      # The cap on the server's steady reading: 200 is 17 GB a day at most.
      follow_kb_per_second: 200
      # true: no steady reading, only for a diagnosis.
      on_demand: false
    kafka:
      bootstrap_servers: [localhost:9092]
      # The client.properties of Kafka's tools or librdkafka, in place of tls and sasl. See docs/kafka.md.
      command_config: ""
      # Shown in the brokers' request logs and quotas.
      client_id: kafka-oncall
      # Release of the brokers, where their answers mislead, for example "3.9".
      version: ""
      # A Kafka-like system to which the fetch-session and coordinator classes do not apply, for example
      # bufstream. Redpanda, Azure Event Hubs and WarpStream are recognised by cluster id or host; apache
      # says that it is Apache Kafka after all (AutoMQ counts as that: its sessions and coordinator are Kafka's).
      flavour: ""
      # Time for one connection attempt, and for one request with its retry.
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
        # For AWS_MSK_IAM; empty = the AWS SDK's default credentials. region is that of STS.
        aws: {profile: "", role_arn: "", external_id: "", session_name: "", region: ""}
    # Optional. Without it, fetch sessions, request errors and broker restarts are not seen.
    prometheus:
      url: http://localhost:9090
      # Prometheus' standard client block: basic_auth, authorization, oauth2,
      # tls_config, proxy_url, http_headers; each secret also as a file.
      http_client: {}
      # For Amazon's managed Prometheus. A workspace's own url is signed without this.
      sigv4: {profile: "", role_arn: "", external_id: "", session_name: "", region: ""}
      # Base of the links that people open; empty = no links.
      external_url: ""
      # Matchers of this cluster's series. Mandatory as soon as two clusters answer.
      selector: '{cluster="kafka-prod"}'
      # Matchers of the consumers' own metrics, which usually carry other labels.
      client_selector: ""
      # Matchers of group exporters (kminion, kafka_exporter, …); empty = those of selector.
      group_selector: ""
      # Matchers of kube-state-metrics and cAdvisor, where this Prometheus sees several Kubernetes clusters.
      pod_selector: ""
      # How to read the broker id off a series, where it does not say it itself.
      broker_id:
        label: ""                   # for example instance
        pattern: ""                 # first group is the id, for example ^kafka-(\d+)\.
      # The exporter configuration; empty = found by itself. One of bitnami, confluent,
      # grafana, jmx-examples, jmx-none, strimzi, strimzi-metrics-reporter.
      dialect: ""
      # Another selector for a signal, by signal name; see `kafka-oncall diagnose -o json`.
      overrides: {}
      # Bound of one answer, in bytes; 0 = 64 MiB.
      max_body_bytes: 0
    # Kafka Connect, for failed tasks; leave the block out and it is not asked.
    connect:
      # The REST API of any worker. Only GET is sent.
      url: http://localhost:8083
      # The same client block as Prometheus'.
      http_client: {}
    # Optional. With this block, each diagnosis also reads logs from Loki.
    loki:
      url: http://localhost:3100
      # The same client block as Prometheus'; a tenant goes into http_headers
      # (X-Scope-OrgID).
      http_client: {}
      # LogQL log queries, at most five. {{group}}, {{broker}}, {{pod}} and
      # {{cluster}} stand for the question's values, escaped, inside double
      # quotes; {{group_re}} and so on inside a regular expression. A query whose
      # value the question does not have is left out. One with {{member_pod}} or
      # {{member_namespace}} runs for each pod that lost a member, which takes
      # kube-state-metrics in Prometheus. Don't filter that query's lines.
      queries:
        - '{app="kafka"} |= "{{group}}"'
        - '{namespace="{{member_namespace}}"} | pod="{{member_pod}}"'
      # Bounds: lines of each query (0 = 5000) and bytes of one answer (0 = 16 MiB).
      max_lines: 0
      max_body_bytes: 0

# Thresholds of the rules; see the documentation of diagnose.Limits for the reasons.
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

# Where an alert's labels name the things an incident is about. Each list is
# tried in order; the first label that is there wins.
labels:
  cluster: [kafka_cluster, strimzi_io_cluster, kafka_cr, exported_cluster, cluster, cluster_name, dimension_Cluster_Name, clusterArn, env, job, juju_application, app]
  broker: [broker_id, brokerId, node_id, dimension_Broker_ID, broker, coordinator]
  pod: [kubernetes_pod_name, pod, pod_name, k8s_pod_name, juju_unit, strimzi_io_name]
  volume: [persistentvolumeclaim]
  instance: [instance, host, hostname]
  group: [consumergroup, consumer_group, group, group_id, groupId, consumer_group_id, dimension_Consumer_Group, redpanda_group]
  topic: [topic, topic_name, dimension_Topic, redpanda_topic]
  severity: [severity, priority, level]
  # A broker's pod name; the first group is the id.
  broker_pod: '^(?:.*-)?(?:kafka|brokers?|controllers?|dual-role|pool(?:-[a-z0-9]+)?)-(\d{1,9})$'
  # From a label's value to the name of a cluster below.
  clusters: {}
  # The cluster of alerts that fit several alike.
  default_cluster: ""
  # From an instance, pod or volume to a broker id.
  brokers: {}
  # Overrules what an alert measures, by a part of its name. None by default.
  kinds:
    - kind: lag       # fetch, membership, lag, broker
      contains: [OrdersAreLate]
  # Alerts that open nothing.
  ignore: [watchdog, infoinhibitor, deadmansswitch]

# Who is mentioned for an outage: ids of people (U…) or user groups (S…). The mention repeats
# every `again` (0 = never) until somebody acknowledges it. Unless an alert is firing, the bot
# stops after three mentions.
call:
  who: []
  again: 15m

# Who may press a button: ids of user groups (S…); empty = everybody. While Slack can't list a
# user group, nobody may silence, and everybody may press the other buttons.
rights:
  acknowledge: []   # and Unacknowledge
  done: []          # and Skip
  look: []          # and Paste log
  silence: []       # and Expected, maintenance, ignore and resolve
  wrong_verdict: []

# Times of an incident's life. See docs/slack.md.
incident:
  # When an incident is diagnosed again, counted from its start; after that, at the interval `every`.
  # An unhealthy group or broker is also checked every minute.
  looks: [1m, 3m, 5m, 15m]
  every: 15m
  # Minimum time between two automatic checks.
  min_gap: 10s
  # How long a provisional cause is still checked after the incident has ended.
  confirm: 20m
  # How long an ended incident may come back in its thread.
  reopen: 12h
  # How long an alert may fire without being sent again; above repeat_interval.
  news: 4h30m
  # How long an incident takes in alerts that it explains.
  join: 15m
  # Also show a line in the channel when an incident comes back.
  broadcast_refired: false

# Limits of one webhook request. Anything larger is truncated, and the message says so.
bounds:
  body_bytes: 16777216
  members: 1000
  labels: 64
  annotations: 16
  name_bytes: 128
  label_bytes: 512
  annotation_bytes: 1024

# How long a new message waits for the first diagnosis.
first_verdict: 5s
# Timeout of one diagnosis, and how many run at once. The timeout grows with a big group's budget.
look_timeout: 15s
parallel: 4
# If somebody repeats a command within this time, both share one diagnosis.
join_commands: 15s
# Evidence files kept per incident, and how long closed incidents are kept.
keep_evidence: 20
retention: 720h
# The most new threads in ten minutes, and the most open incidents. Further incidents share one
# thread in their channel. The last quarter of the threads is reserved for critical alerts and
# for problems that the bot finds itself.
max_new_threads: 20
max_open_incidents: 500
# Deliveries that may wait; beyond it the webhook answers 503.
max_inbox: 50000
# Bound of the database file (4 GiB), 0 = the disk. A full file answers 503.
max_store_bytes: 4294967296
# Delay from which a message says that it is late.
late_after: 30s
# Timeout of a graceful stop.
stop_timeout: 10s

# Folder of playbooks that extend or replace the built-in ones.
playbooks_dir: ""
# Shown in every step with that remedy: restart-consumer, restart-group, restart-task or roll-back.
# The bot never runs them. See custom-playbooks.md. Example:
#   commands: {restart-consumer: "kubectl rollout restart deployment {group}"}
commands: {}
