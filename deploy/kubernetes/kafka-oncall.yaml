---
# Source: kafka-oncall/templates/networkpolicy.yaml
# Nothing is said of the way out: to Slack, Prometheus and the brokers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kafka-oncall
  labels:
    app.kubernetes.io/name: kafka-oncall
    app.kubernetes.io/instance: kafka-oncall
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
    app.kubernetes.io/name: kafka-oncall
    app.kubernetes.io/instance: kafka-oncall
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
    app.kubernetes.io/name: kafka-oncall
    app.kubernetes.io/instance: kafka-oncall
spec:
  selector:
    app.kubernetes.io/name: kafka-oncall
    app.kubernetes.io/instance: kafka-oncall
  # While Slack is away the bot isn't ready, and still keeps the alerts that come in.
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
    app.kubernetes.io/name: kafka-oncall
    app.kubernetes.io/instance: kafka-oncall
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
        app.kubernetes.io/name: kafka-oncall
        app.kubernetes.io/instance: kafka-oncall
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: kafka-oncall
          image: "ghcr.io/kafka-oncall/kafka-oncall:latest"
          env:
            - {name: KAFKA_ONCALL_LISTEN, value: ":8080"}
          ports:
            - {name: http, containerPort: 8080}
          livenessProbe:
            httpGet: {path: /-/healthy, port: http, scheme: HTTP}
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /-/ready, port: http, scheme: HTTP}
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data} # the working folder, from where store counts
            - {name: config, mountPath: /etc/kafka-oncall, readOnly: true}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: kafka-oncall}
        # The configuration beside the files that it names.
        - name: config
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: kafka-oncall}
              - secret: {name: kafka-oncall}
