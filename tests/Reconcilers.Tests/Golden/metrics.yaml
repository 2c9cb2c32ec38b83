apiVersion: v1
kind: Secret
metadata:
  name: orders-credentials
  namespace: shop
  labels:
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: slotwise
    app.kubernetes.io/name: redis-cluster
    slotwise.dev/cluster: orders
  ownerReferences:
  - apiVersion: redis.slotwise.dev/v1beta1
    kind: RedisCluster
    name: orders
    uid: 3b241101-e2bb-4255-8caf-4136c566a962
    controller: true
    blockOwnerDeletion: true
type: Opaque
data:
  exporter-login: ZXhwb3J0ZXItcGFzc3dvcmQ=
  exporter-password: ZXhwb3J0ZXItcGFzc3dvcmQ=
  operator-login: b3BlcmF0b3ItcGFzc3dvcmQ=
  operator-password: b3BlcmF0b3ItcGFzc3dvcmQ=
  replication-login: cmVwbGljYXRpb24tcGFzc3dvcmQ=
  replication-password: cmVwbGljYXRpb24tcGFzc3dvcmQ=
  stamp: NWRjZWFiM2VkYWYzZjlmMw==
  users.acl: |
    user default on nopass ~* &* +@all
    user slotwise-operator on #59d504b980f96034e3d89ad0ad13906be95eca50df5f72697dc371b5d400574b ~* resetchannels -@all +ping +info +multi +exec +cluster +command|info +config|get +config|set -cluster|addslots -cluster|count-failure-reports -cluster|delslots -cluster|flushslots -cluster|keyslot -cluster|replicas -cluster|reset -cluster|saveconfig -cluster|slaves +acl|list +acl|setuser +acl|deluser +wait +role +client|kill +client|pause +client|list +client|no-evict +memory|purge +script|flush +function|list +function|dump +function|restore +memory|usage +migrate +asking +dump +type +hgetall +lrange +smembers +zrange +unlink
    user slotwise-replication on #1219bcf78bd6883fc488178d5751f81b3276fa98010ab6b2fd127cf167825f1a ~* resetchannels -@all +@write +ping +psync +sync +replconf +select +restore-asking +multi +exec +cluster -cluster|addslots -cluster|addslotsrange -cluster|bumpepoch -cluster|delslots -cluster|delslotsrange -cluster|failover -cluster|flushslots -cluster|forget -cluster|meet -cluster|replicate -cluster|reset -cluster|saveconfig -cluster|set-config-epoch -cluster|setslot -cluster|count-failure-reports -cluster|countkeysinslot -cluster|getkeysinslot -cluster|info -cluster|keyslot -cluster|links -cluster|myid -cluster|nodes -cluster|replicas -cluster|shards -cluster|slaves -cluster|slots -flushall -flushdb -swapdb -migrate
    user slotwise-exporter on #454b497c783ab24e9ca4b602258ae1c5cd1090ee80b926b165820451887afb6f resetchannels -@all +info +cluster|info +latency|latest +latency|histogram +slowlog|len +client|setname
---
apiVersion: v1
kind: Service
metadata:
  name: orders-nodes
  namespace: shop
  labels:
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: slotwise
    app.kubernetes.io/name: redis-cluster
    slotwise.dev/cluster: orders
  ownerReferences:
  - apiVersion: redis.slotwise.dev/v1beta1
    kind: RedisCluster
    name: orders
    uid: 3b241101-e2bb-4255-8caf-4136c566a962
    controller: true
    blockOwnerDeletion: true
spec:
  type: ClusterIP
  clusterIP: None
  ipFamilyPolicy: PreferDualStack
  publishNotReadyAddresses: true
  selector:
    slotwise.dev/cluster: orders
  ports:
  - name: redis
    port: 6379
    targetPort: 6379
    protocol: TCP
    appProtocol: tcp
  - name: tcp-bus
    port: 26619
    targetPort: 26619
    protocol: TCP
    appProtocol: tcp
  - name: tcp-gate
    port: 6380
    targetPort: 6380
    protocol: TCP
    appProtocol: tcp
---
apiVersion: v1
kind: Service
metadata:
  name: orders
  namespace: shop
  labels:
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: slotwise
    app.kubernetes.io/name: redis-cluster
    slotwise.dev/cluster: orders
  ownerReferences:
  - apiVersion: redis.slotwise.dev/v1beta1
    kind: RedisCluster
    name: orders
    uid: 3b241101-e2bb-4255-8caf-4136c566a962
    controller: true
    blockOwnerDeletion: true
spec:
  type: ClusterIP
  ipFamilyPolicy: PreferDualStack
  selector:
    slotwise.dev/cluster: orders
  ports:
  - name: redis
    port: 6379
    targetPort: 6379
    protocol: TCP
    appProtocol: tcp
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orders-bus
  namespace: shop
  labels:
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: slotwise
    app.kubernetes.io/name: redis-cluster
    slotwise.dev/cluster: orders
  ownerReferences:
  - apiVersion: redis.slotwise.dev/v1beta1
    kind: RedisCluster
    name: orders
    uid: 3b241101-e2bb-4255-8caf-4136c566a962
    controller: true
    blockOwnerDeletion: true
spec:
  podSelector:
    matchLabels:
      slotwise.dev/cluster: orders
  policyTypes:
  - Ingress
  ingress:
  - ports:
    - port: 6379
      protocol: TCP
    - port: 6380
      protocol: TCP
    - port: 6381
      protocol: TCP
    - port: 9121
      protocol: TCP
  - from:
    - podSelector:
        matchLabels:
          slotwise.dev/cluster: orders
    ports:
    - port: 26619
      protocol: TCP
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: orders-1
  namespace: shop
  labels:
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: slotwise
    app.kubernetes.io/name: redis-cluster
    slotwise.dev/cluster: orders
    slotwise.dev/shard: "1"
  ownerReferences:
  - apiVersion: redis.slotwise.dev/v1beta1
    kind: RedisCluster
    name: orders
    uid: 3b241101-e2bb-4255-8caf-4136c566a962
    controller: true
    blockOwnerDeletion: true
spec:
  replicas: 2
  serviceName: orders-nodes
  podManagementPolicy: Parallel
  updateStrategy:
    type: OnDelete
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      slotwise.dev/cluster: orders
      slotwise.dev/shard: "1"
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: orders
        app.kubernetes.io/managed-by: slotwise
        app.kubernetes.io/name: redis-cluster
        slotwise.dev/cluster: orders
        slotwise.dev/shard: "1"
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: run,tmp,exporter-socket
        slotwise.dev/exporter: "true"
        slotwise.dev/format: "26"
        slotwise.dev/template: 711252f3bb6c448b
    spec:
      containers:
      - name: redis
        image: docker.io/library/redis:7.2
        command:
        - /bin/sh
        - /etc/slotwise/config/start.sh
        ports:
        - name: redis
          containerPort: 6379
          protocol: TCP
        - name: bus
          containerPort: 26619
          protocol: TCP
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: POD_UID
          valueFrom:
            fieldRef:
              fieldPath: metadata.uid
        - name: POD_IP
          valueFrom:
            fieldRef:
              fieldPath: status.podIP
        - name: CLUSTER_UID
          value: 3b241101-e2bb-4255-8caf-4136c566a962
        - name: STABLE_HOST
          value: $(POD_NAME).orders-nodes.shop.svc
        volumeMounts:
        - name: data
          mountPath: /data
        - name: config
          mountPath: /etc/slotwise/config
          readOnly: true
        - name: credentials
          mountPath: /etc/slotwise/credentials
          readOnly: true
        - name: run
          mountPath: /run/slotwise
        - name: pod
          mountPath: /etc/slotwise/pod
          readOnly: true
        - name: tmp
          mountPath: /tmp
        - name: exporter-socket
          mountPath: /run/slotwise/exporter
        startupProbe:
          tcpSocket:
            port: 6379
          periodSeconds: 1
          timeoutSeconds: 5
          failureThreshold: 86400
        readinessProbe:
          exec:
            command:
            - /bin/sh
            - /etc/slotwise/config/probe.sh
            - readiness
            - "50"
          periodSeconds: 5
          timeoutSeconds: 90
          failureThreshold: 1
        livenessProbe:
          exec:
            command:
            - /bin/sh
            - /etc/slotwise/config/probe.sh
            - liveness
            - "20"
          periodSeconds: 30
          timeoutSeconds: 120
          failureThreshold: 2
        lifecycle:
          preStop:
            exec:
              command:
              - /bin/sh
              - /etc/slotwise/config/prestop.sh
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
        terminationMessagePolicy: FallbackToLogsOnError
      - name: exporter
        image: quay.io/oliver006/redis_exporter:v1.88.0
        ports:
        - name: metrics
          containerPort: 9121
          protocol: TCP
        env:
        - name: REDIS_ADDR
          value: unix:///run/slotwise/exporter/redis.sock
        - name: REDIS_USER
          value: slotwise-exporter
        - name: REDIS_PASSWORD
          valueFrom:
            secretKeyRef:
              name: orders-credentials
              key: exporter-password
        - name: REDIS_EXPORTER_WEB_LISTEN_ADDRESS
          value: :9121
        - name: REDIS_EXPORTER_CONFIG_COMMAND
          value: '-'
        - name: REDIS_EXPORTER_DISABLE_SCRAPE_ENDPOINT
          value: "true"
        resources:
          limits:
            memory: 128Mi
          requests:
            cpu: 10m
            memory: 32Mi
        volumeMounts:
        - name: exporter-socket
          mountPath: /run/slotwise/exporter
          readOnly: true
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
        terminationMessagePolicy: FallbackToLogsOnError
      volumes:
      - name: config
        configMap:
          name: orders-config
      - name: credentials
        secret:
          secretName: orders-credentials
          defaultMode: 288
      - name: run
        emptyDir:
          medium: Memory
          sizeLimit: 16Mi
      - name: pod
        downwardAPI:
          items:
          - path: start-empty
            fieldRef:
              fieldPath: metadata.annotations['slotwise.dev/start-empty']
      - name: tmp
        emptyDir:
          sizeLimit: 64Mi
      - name: data
        emptyDir: {}
      - name: exporter-socket
        emptyDir:
          medium: Memory
          sizeLimit: 1Mi
      terminationGracePeriodSeconds: 90
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              labelSelector:
                matchLabels:
                  slotwise.dev/cluster: orders
                  slotwise.dev/shard: "1"
              topologyKey: kubernetes.io/hostname
          - weight: 50
            podAffinityTerm:
              labelSelector:
                matchLabels:
                  slotwise.dev/cluster: orders
                  slotwise.dev/shard: "1"
              topologyKey: topology.kubernetes.io/zone
          - weight: 10
            podAffinityTerm:
              labelSelector:
                matchLabels:
                  slotwise.dev/cluster: orders
              topologyKey: kubernetes.io/hostname
          - weight: 1
            podAffinityTerm:
              labelSelector:
                matchLabels:
                  slotwise.dev/cluster: orders
              topologyKey: topology.kubernetes.io/zone
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orders-1
  namespace: shop
  labels:
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: slotwise
    app.kubernetes.io/name: redis-cluster
    slotwise.dev/cluster: orders
    slotwise.dev/shard: "1"
  ownerReferences:
  - apiVersion: redis.slotwise.dev/v1beta1
    kind: RedisCluster
    name: orders
    uid: 3b241101-e2bb-4255-8caf-4136c566a962
    controller: true
    blockOwnerDeletion: true
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      slotwise.dev/cluster: orders
      slotwise.dev/shard: "1"
