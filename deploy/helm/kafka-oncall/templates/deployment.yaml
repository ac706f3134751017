{{- if and (gt (int .Values.replicas) 1) .Values.config }}
  {{- if not (regexMatch "^postgres(ql)?://" (toString (fromYaml .Values.config).store)) }}
    {{- fail "two replicas want PostgreSQL: set store in the configuration to postgres://…, or replicas to 1" }}
  {{- end }}
{{- end }}
{{- range .Values.env }}
  {{- if eq .name "KAFKA_ONCALL_LISTEN" }}
    {{- fail "KAFKA_ONCALL_LISTEN is set by the chart, for its Service and probes: take it out of env" }}
  {{- end }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "selector" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  {{- if eq (int .Values.replicas) 1 }}
  # One process works on the database file. The next one starts when the last has ended.
  strategy: {type: Recreate}
  {{- end }}
  selector:
    matchLabels: {{- include "selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "selector" . | nindent 8 }}
      {{- if or .Values.config .Values.playbooks }}
      annotations:
        checksum/config: {{ print .Values.config (toJson .Values.playbooks) | sha256sum }}
      {{- end }}
    spec:
      automountServiceAccountToken: false
      {{- if or (.Values.serviceAccount).name (.Values.serviceAccount).annotations }}
      serviceAccountName: {{ .Values.serviceAccount.name | default .Release.Name }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if gt (int .Values.replicas) 1 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "selector" . | nindent 14 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: kafka-oncall
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          env:
            - {name: KAFKA_ONCALL_LISTEN, value: ":8080"}
            {{- if .Values.playbooks }}
            - {name: KAFKA_ONCALL_PLAYBOOKS_DIR, value: playbooks}
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.envFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - {name: http, containerPort: 8080}
          livenessProbe:
            {{ include "kafka-oncall.probe" (dict "root" . "path" "/-/healthy") }}
            failureThreshold: 6
          readinessProbe:
            {{ include "kafka-oncall.probe" (dict "root" . "path" "/-/ready") }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            {{- if eq (int .Values.replicas) 1 }}
            - {name: data, mountPath: /data} # the working folder, from where store counts
            {{- end }}
            - {name: config, mountPath: /etc/kafka-oncall, readOnly: true}
      volumes:
        {{- if eq (int .Values.replicas) 1 }}
        - name: data
          persistentVolumeClaim: {claimName: {{ .Release.Name }}}
        {{- end }}
        # The configuration beside the files that it names.
        - name: config
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: {{ .Release.Name }}}
              - secret: {name: {{ .Values.secret }}}
              {{- range .Values.extraSecrets }}
              - secret: {name: {{ . }}}
              {{- end }}
              {{- if .Values.playbooks }}
              - configMap:
                  name: {{ .Release.Name }}-playbooks
                  items:
                    {{- range $name, $_ := .Values.playbooks }}
                    - {key: {{ $name }}.yaml, path: playbooks/{{ $name }}.yaml}
                    {{- end }}
              {{- end }}
