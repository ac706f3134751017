{{- /* Not empty if the configuration may turn on TLS or passwords. */ -}}
{{- define "kafka-oncall.webConfigFile" -}}
{{ (fromYaml .Values.config).web_config_file | default "" }}
{{- end }}

{{- /* Takes root and path. The web configuration is in a Secret that the chart can't read, and only TCP passes whatever it asks for. */ -}}
{{- define "kafka-oncall.probe" -}}
{{- $scheme := (.root.Values.probes).scheme | default (empty (include "kafka-oncall.webConfigFile" .root) | ternary "HTTP" "TCP") -}}
{{- if eq $scheme "TCP" -}}
tcpSocket: {port: http}
{{- else -}}
httpGet: {path: {{ .path }}, port: http, scheme: {{ $scheme }}}
{{- end }}
{{- end }}
