# The configuration file, as docs/quick-start.md has it: --set-file config=config.yaml. Files that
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
# More files beside it, such as the teams_file: --set-file 'files.teams\.yaml=teams.yaml'
files: {}
# Adds reload: {watch: true} to a config without a reload key. Changes that the bot can
# reload then don't restart the pod. Switch it off for an image that has no reload.
watchConfig: true
# Before an upgrade, a Job checks the new configuration with the new image. If it fails,
# nothing is changed.
configCheck:
  enabled: true
  onInstall: false # true for Argo CD, which renders every sync as an install
  podAnnotations: {} # over the bot's own, for example to keep out a sidecar that never ends

# A Secret with the files bot-token, app-token and webhook-token, and what else the
# configuration names, such as a password for Kafka. Empty = none.
secret: kafka-oncall
# More Secrets whose keys become files in the same folder, such as a TLS certificate. An entry
# is a name, or renames keys: {name: prod-ca, items: [{key: ca.crt, path: prod/ca.crt}]}
extraSecrets: []

# As in a container's spec: HTTPS_PROXY, or the variable that password_env names.
env: []
envFrom: []

# With create or annotations the chart creates the account; a name alone uses an existing one.
serviceAccount:
  create: false
  name: ""
  annotations: {}

probes:
  # HTTP, HTTPS or TCP. Empty = HTTP, or TCP if config has a web_config_file.
  scheme: ""

# Your own playbooks: names and texts. --set-file playbooks.slow-batch=playbooks/slow-batch.yaml
playbooks: {}

# Where you have published docs/classes (docs/alerts.md). The alert rules link to it, and it
# becomes runbook_url in a config without that key. Empty = the runbook_url of config.
runbookUrl: ""

# No image is published yet: build your own (docs/kubernetes.md).
image:
  repository: ghcr.io/kafka-oncall/kafka-oncall
  tag: "" # empty = the chart's appVersion
  digest: "" # sha256:…, in place of the tag
  pullPolicy: ""
imagePullSecrets: []

# 2 = another one takes over when a host is lost. They want PostgreSQL as store in the
# configuration, and mount no volume.
replicas: 1
# With two replicas, lets a drain evict only one at a time.
podDisruptionBudget:
  enabled: false

# Open incidents live here. max_store_bytes (4 GiB) is the most that is used.
# The chart never deletes the claim.
storage:
  size: 5Gi
  className: "" # empty = the cluster's default
  existingClaim: "" # a claim of your own, in place of the chart's
# Stops the bot, and starts a pod that takes a backup on standard input (docs/kubernetes.md).
restore: false

resources:
  requests: {cpu: 100m, memory: 128Mi}
  limits: {memory: 512Mi}

# Objects are named after the release: RELEASE, RELEASE-nameOverride, or fullnameOverride.
nameOverride: ""
fullnameOverride: ""
commonLabels: {}
deploymentAnnotations: {}
podLabels: {}
podAnnotations: {}

# As in a pod's spec.
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: [] # empty = two replicas prefer different hosts
priorityClassName: ""
hostAliases: []
dnsConfig: {}
terminationGracePeriodSeconds: 30 # keep it above stop_timeout
initContainers: [] # a sidecar is one with restartPolicy: Always
extraVolumes: []
extraVolumeMounts: []
# null removes a key, as OpenShift needs for the three ids.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

service:
  type: ClusterIP
  annotations: {}
networkPolicy:
  enabled: true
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
