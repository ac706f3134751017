{{- if .Values.prometheusOperator.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{- merge (include "selector" . | fromYaml) .Values.prometheusOperator.labels | toYaml | nindent 4 }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "selector" . | nindent 6 }}
  endpoints:
    # The series say which Kafka cluster they are about.
    {{- $endpoint := dict "port" "http" "honorLabels" true }}
    {{- if or (include "kafka-oncall.webConfigFile" .) (eq ((.Values.probes).scheme | default "") "HTTPS") }}
    {{- $_ := set $endpoint "scheme" "https" }}
    {{- end }}
    {{- mergeOverwrite $endpoint (.Values.prometheusOperator.endpoint | default dict) | list | toYaml | nindent 4 }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels: {{- merge (include "selector" . | fromYaml) .Values.prometheusOperator.labels | toYaml | nindent 4 }}
spec:
  groups:
    {{- range $path, $text := .Files.Glob "rules/rules-*.yaml" }}
    {{- (toString $text | fromYaml).groups | toYaml | nindent 4 }}
    {{- end }}
{{- end }}
