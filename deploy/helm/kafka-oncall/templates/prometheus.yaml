{{- if .Values.prometheusOperator.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "kafka-oncall.fullname" . }}
  labels: {{- merge (include "kafka-oncall.selector" . | fromYaml) (.Values.prometheusOperator.labels | default dict) (.Values.commonLabels | default dict) | toYaml | nindent 4 }}
spec:
  jobLabel: jobLabel
  selector:
    matchLabels: {{- include "kafka-oncall.selector" . | nindent 6 }}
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
  name: {{ include "kafka-oncall.fullname" . }}
  labels: {{- merge (include "kafka-oncall.selector" . | fromYaml) (.Values.prometheusOperator.labels | default dict) (.Values.commonLabels | default dict) | toYaml | nindent 4 }}
spec:
  groups:
    {{- $shipped := "https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes" }}
    {{- $runbooks := coalesce .Values.runbookUrl (fromYaml .Values.config).runbook_url $shipped | trimSuffix "/" }}
    {{- range $path, $text := .Files.Glob "rules/rules-*.yaml" }}
    {{- (toString $text | replace $shipped $runbooks | fromYaml).groups | toYaml | nindent 4 }}
    {{- end }}
{{- end }}
