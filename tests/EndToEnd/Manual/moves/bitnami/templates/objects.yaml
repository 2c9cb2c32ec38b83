{{- $name := printf "%s-redis-cluster" .Release.Name }}
{{- $selector := dict "app.kubernetes.io/name" "redis-cluster" "app.kubernetes.io/instance" .Release.Name }}
{{- $labels := merge (dict "app.kubernetes.io/managed-by" "Helm" "helm.sh/chart" "redis-cluster-13.0.5") $selector }}
{{- $metadata := dict "name" $name "labels" $labels | toJson }}
apiVersion: v1
kind: Secret
metadata: {{ $metadata }}
data:
  redis-password: {{ randAlphaNum 10 | b64enc }}
---
apiVersion: v1
kind: Service
metadata: {{ $metadata }}
spec:
  selector: {{ toJson $selector }}
  ports: [{name: tcp-redis, port: 6379, targetPort: tcp-redis}]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-headless
  labels: {{ toJson $labels }}
spec:
  selector: {{ toJson $selector }}
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - {name: tcp-redis, port: 6379, targetPort: tcp-redis}
    - {name: tcp-redis-bus, port: 16379, targetPort: tcp-redis-bus}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{ $metadata }}
spec:
  selector: {matchLabels: {{ toJson $selector }} }
  maxUnavailable: 1
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{ $metadata }}
spec:
  podSelector: {matchLabels: {{ toJson $selector }} }
  ingress: [{ports: [{port: 6379}, {port: 16379}]}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{ $metadata }}
spec:
  replicas: 6
  serviceName: {{ $name }}-headless
  podManagementPolicy: Parallel
  selector: {matchLabels: {{ toJson $selector }} }
  template:
    metadata: {labels: {{ toJson $labels }} }
    spec:
      securityContext: {runAsUser: 1001, fsGroup: 1001}
      containers:
        - name: {{ $name }}
          image: redis:7.0
          command: [sh, -c]
          args:
            - >-
              touch /tmp/redis.conf; exec redis-server /tmp/redis.conf --dir /bitnami/redis/data --appendonly yes
              --cluster-enabled yes --repl-diskless-sync no --requirepass "$PASSWORD" --masterauth "$PASSWORD"
          env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: {{ $name }}, key: redis-password}}}]
          ports: [{name: tcp-redis, containerPort: 6379}, {name: tcp-redis-bus, containerPort: 16379}]
          readinessProbe: {tcpSocket: {port: tcp-redis}, periodSeconds: 1}
          volumeMounts: [{name: redis-data, mountPath: /bitnami/redis/data}]
  volumeClaimTemplates:
    - metadata: {name: redis-data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
