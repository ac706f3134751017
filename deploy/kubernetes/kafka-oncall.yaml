---
# Source: kafka-oncall/templates/networkpolicy.yaml
# Nothing is said of the way out: to Slack, Prometheus and the brokers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kafka-oncall
  labels:
    app.kubernetes.io/instance: kafka-oncall
    app.kubernetes.io/name: kafka-oncall
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: kafka-oncall
      app.kubernetes.io/instance: kafka-oncall
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector: {}
      ports:
        - {port: http}

---
# Source: kafka-oncall/templates/volume.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: kafka-oncall
  labels:
    app.kubernetes.io/instance: kafka-oncall
    app.kubernetes.io/name: kafka-oncall
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 5Gi

---
# Source: kafka-oncall/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: kafka-oncall
  labels:
    app.kubernetes.io/instance: kafka-oncall
    app.kubernetes.io/name: kafka-oncall
    jobLabel: kafka-oncall # the alert rules select this job, whatever the release is called
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: kafka-oncall
    app.kubernetes.io/instance: kafka-oncall
  # While Slack is away the bot isn't ready, and still keeps the alerts that come in.
  # While its database is full it isn't ready either, and Prometheus must still scrape it.
  publishNotReadyAddresses: true
  ports:
    - {name: http, port: 8080, targetPort: http}

---
# Source: kafka-oncall/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: kafka-oncall
  labels:
    app.kubernetes.io/instance: kafka-oncall
    app.kubernetes.io/name: kafka-oncall
spec:
  replicas: 1
  # One process works on the database file. The next one starts when the last has ended.
  strategy: {type: Recreate}
  selector:
    matchLabels:
      app.kubernetes.io/name: kafka-oncall
      app.kubernetes.io/instance: kafka-oncall
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: kafka-oncall
        app.kubernetes.io/name: kafka-oncall
    spec:
      # Kubernetes fills each of these from the other, so an account is dropped only if both are.
      serviceAccountName: default
      serviceAccount: default
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: kafka-oncall
          image: "ghcr.io/kafka-oncall/kafka-oncall:latest"
          env:
            - {name: KAFKA_ONCALL_LISTEN, value: ":8080"}
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: data, mountPath: /data} # the working folder, from where store counts
            - {name: config, mountPath: /etc/kafka-oncall, readOnly: true}
            - {name: playbooks, mountPath: /etc/kafka-oncall-playbooks, readOnly: true}
          ports:
            - {name: http, containerPort: 8080}
          livenessProbe:
            httpGet: {path: /-/healthy, port: http, scheme: HTTP}
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /-/ready, port: http, scheme: HTTP}
      volumes:
        # The configuration beside the files that it names.
        - name: config
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: kafka-oncall}
              - secret: {name: kafka-oncall, optional: true}
        # Always mounted, so that a new playbook needs no new pod.
        - name: playbooks
          projected:
            sources:
              - configMap: {name: kafka-oncall-playbooks, optional: true}
        - name: data
          persistentVolumeClaim: {claimName: kafka-oncall}
