apiVersion: v1
kind: Service
metadata:
  name: {{ include "kafka-oncall.fullname" . }}
  labels: {{- include "kafka-oncall.labels" . | nindent 4 }}
    jobLabel: kafka-oncall # the alert rules select this job, whatever the release is called
  {{- with (.Values.service).annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ (.Values.service).type | default "ClusterIP" }}
  selector: {{- include "kafka-oncall.selector" . | nindent 4 }}
  # While Slack is away the bot isn't ready, and still keeps the alerts that come in.
  # While its database is full it isn't ready either, and Prometheus must still scrape it.
  publishNotReadyAddresses: true
  ports:
    - {name: http, port: 8080, targetPort: http}
