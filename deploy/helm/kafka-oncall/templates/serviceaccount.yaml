{{- with (.Values.serviceAccount).annotations }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $.Values.serviceAccount.name | default $.Release.Name }}
  labels: {{- include "selector" $ | nindent 4 }}
  annotations: {{- toYaml . | nindent 4 }}
automountServiceAccountToken: false
{{- end }}
