{{- /* The text of config.yaml. Keys are appended, so that errors name the lines of the user's own file. */ -}}
{{- define "kafka-oncall.config" -}}
{{- $text := trim .Values.config }}
{{- $defaults := dict }}
{{- if .Values.playbooks }}{{ $_ := set $defaults "playbooks_dir" "/etc/kafka-oncall-playbooks" }}{{ end }}
{{- if ne (toString .Values.watchConfig) "false" }}{{ $_ := set $defaults "reload" "{watch: true}" }}{{ end }}
{{- with .Values.runbookUrl }}{{ $_ := set $defaults "runbook_url" (quote .) }}{{ end }}
{{- range $key, $value := $defaults }}
  {{- $longer := printf "%s\n%s: %s" $text $key $value }}
  {{- /* Nothing can be appended to JSON. */}}
  {{- if and $text (not (hasKey (fromYaml $text) $key)) (hasKey (fromYaml $longer) $key) }}
    {{- $text = $longer }}
  {{- end }}
{{- end }}
{{- $text }}
{{- end }}

{{- define "kafka-oncall.configData" -}}
{{ merge (dict "config.yaml" (print (include "kafka-oncall.config" .) "\n")) (.Values.files | default dict) | toYaml }}
{{- end }}

{{- define "kafka-oncall.playbooksData" -}}
{{- $data := dict }}
{{- range $name, $text := .Values.playbooks }}
  {{- $_ := set $data (print $name ".yaml") $text }}
{{- end }}
{{- toYaml $data }}
{{- end }}

{{- /* A checksum of what only a restart applies. */ -}}
{{- define "kafka-oncall.restartChecksum" -}}
{{- $config := include "kafka-oncall.config" . | fromYaml }}
{{- if and (kindIs "map" $config.reload) $config.reload.watch (kindIs "slice" $config.clusters) }}
  {{- $clusters := list }}
  {{- range $config.clusters }}
    {{- if kindIs "map" . }}{{ $clusters = append $clusters (omit . "groups" "topics" "channels") }}{{ end }}
  {{- end }}
  {{- $rest := omit $config "clusters" "teams" "teams_file" "routes" "channel" "fallback_channel" "call" "rights" "card" "links" "link_hosts" "runbook_url" "commands" "playbooks_dir" }}
  {{- $files := omit (.Values.files | default dict) (toString $config.teams_file | base) }}
  {{- list $rest $clusters $files | toJson | sha256sum }}
{{- else }}
  {{- print (include "kafka-oncall.configData" .) (include "kafka-oncall.playbooksData" .) | sha256sum }}
{{- end }}
{{- end }}
