# The configuration file, as docs/setup.md has it: --set-file config=config.yaml. Files that
# it names without a folder are the secret's keys. listen is set by the chart.
# Empty = you keep it yourself, as config.yaml in a ConfigMap of the release's name.
# For example:
#   config: |
#     channel: C0123ABCD
#     call: {who: [S0123ABCD]}
#     slack: {bot_token_file: bot-token, app_token_file: app-token}
#     webhook: {bearer_token_files: [webhook-token]}
#     clusters:
#       - name: kafka-prod
#         kafka: {bootstrap_servers: ["kafka:9092"]}
#         watch: {open_threads: true}
config: ""
# A Secret with the files bot-token, app-token and webhook-token, and what else the
# configuration names, such as a password for Kafka.
secret: kafka-oncall
# More Secrets whose keys become files in the same folder, such as a TLS certificate.
extraSecrets: []

# As in a container's spec: HTTPS_PROXY, or the variable that password_env names.
env: []
envFrom: []

# With annotations the chart creates the account; a name alone uses an existing one.
serviceAccount:
  name: ""
  annotations: {}

probes:
  # HTTP, HTTPS or TCP. Empty = HTTP, or TCP if config has a web_config_file.
  scheme: ""

# Your own playbooks: names and texts. --set-file playbooks.slow-batch=playbooks/slow-batch.yaml
playbooks: {}

# No image is published yet: build your own (docs/kubernetes.md).
image:
  repository: ghcr.io/kafka-oncall/kafka-oncall
  tag: "" # empty = the chart's appVersion
imagePullSecrets: []

# 2 = another one takes over when a host is lost. They want PostgreSQL as store in the
# configuration, and get no volume.
replicas: 1

# Open incidents live here. max_store_bytes (4 GiB) is the most that is used.
storage:
  size: 5Gi
  className: "" # empty = the cluster's default

resources:
  requests: {cpu: 100m, memory: 128Mi}
  limits: {memory: 512Mi}

# Who may send alerts and read metrics, as NetworkPolicy peers; the default is every pod
# of the cluster.
from:
  - namespaceSelector: {}

# A ServiceMonitor, and the alert rules as a PrometheusRule. Labels are what your
# Prometheus selects them by.
prometheusOperator:
  enabled: false
  labels:
    release: kube-prometheus-stack # the name that you installed that chart under
  # Merged into the ServiceMonitor's endpoint: tlsConfig, basicAuth, interval. Its scheme
  # is https if config has a web_config_file.
  endpoint: {}
