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
  operator-login: b3BlcmF0b3ItcGFzc3dvcmQ=
  operator-password: b3BlcmF0b3ItcGFzc3dvcmQ=
  replication-login: cmVwbGljYXRpb24tcGFzc3dvcmQ=
  replication-password: cmVwbGljYXRpb24tcGFzc3dvcmQ=
  stamp: MzJlYWMwMmUzZjE4OTY0ZQ==
  users.acl: |
    user default on nopass ~* &* +@all
    user slotwise-operator on #59d504b980f96034e3d89ad0ad13906be95eca50df5f72697dc371b5d400574b ~* resetchannels -@all +ping +info +multi +exec +cluster +command|info +config|get +config|set -cluster|addslots -cluster|count-failure-reports -cluster|delslots -cluster|flushslots -cluster|keyslot -cluster|replicas -cluster|reset -cluster|saveconfig -cluster|slaves +acl|list +acl|setuser +acl|deluser +wait +role +client|kill +client|pause +client|list +client|no-evict +memory|purge +script|flush +function|list +function|dump +function|restore +memory|usage +migrate +asking +dump +type +hgetall +lrange +smembers +zrange +unlink
    user slotwise-replication on #1219bcf78bd6883fc488178d5751f81b3276fa98010ab6b2fd127cf167825f1a ~* resetchannels -@all +@write +ping +psync +sync +replconf +select +restore-asking +multi +exec +cluster -cluster|addslots -cluster|addslotsrange -cluster|bumpepoch -cluster|delslots -cluster|delslotsrange -cluster|failover -cluster|flushslots -cluster|forget -cluster|meet -cluster|replicate -cluster|reset -cluster|saveconfig -cluster|set-config-epoch -cluster|setslot -cluster|count-failure-reports -cluster|countkeysinslot -cluster|getkeysinslot -cluster|info -cluster|keyslot -cluster|links -cluster|myid -cluster|nodes -cluster|replicas -cluster|shards -cluster|slaves -cluster|slots -flushall -flushdb -swapdb -migrate
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: orders-config
  namespace: shop
  labels:
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: slotwise
    app.kubernetes.io/name: redis-cluster
    slotwise.dev/cluster: orders
  annotations:
    slotwise.dev/scripts: 0=HASH
  ownerReferences:
  - apiVersion: redis.slotwise.dev/v1beta1
    kind: RedisCluster
    name: orders
    uid: 3b241101-e2bb-4255-8caf-4136c566a962
    controller: true
    blockOwnerDeletion: true
data:
  dataset.sh: as in Scripts/dataset.sh
  gate.sh: as in Scripts/gate.sh
  prestop.sh: as in Scripts/prestop.sh
  probe.sh: as in Scripts/probe.sh
  query.sh: as in Scripts/query.sh
  redis.conf: |
    # Written by Slotwise from the RedisCluster; a change made here is overwritten.
    appendfsync everysec
    appendonly no
    client-output-buffer-limit normal 0 0 0 replica 256mb 0 0 pubsub 32mb 8mb 60
    cluster-allow-reads-when-down no
    cluster-link-sendbuf-limit 256mb
    cluster-node-timeout 15000
    cluster-replica-validity-factor 10
    cluster-require-full-coverage no
    maxmemory 0
    maxmemory-clients 50%
    min-replicas-to-write 0
    rdb-del-sync-files yes
    rdbcompression no
    repl-backlog-size 33554432
    repl-diskless-load on-empty-db
    repl-diskless-sync-delay 0
    save ""
    shutdown-timeout 15

    # Owned by the operator.
    bind * -::*
    port 6379
    protected-mode no
    dir /data
    aclfile /etc/slotwise/credentials/users.acl
    masteruser slotwise-replication
    cluster-enabled yes
    cluster-port 26619
    cluster-config-file nodes.conf
    cluster-allow-replica-migration no
  reserve.sh: as in Scripts/reserve.sh
  shard.sh: |
    replicas=1
    grace=90
    volume=no
    node_mark=644f7b8c
    hostnames=no
    max_lag=16777216
    voter_memory=2
    candidate_memory=4
    failover_seconds=5
    reserved_seconds=25
    busy_seconds=15
    name_memory=35
    export JE_MALLOC_CONF="${JE_MALLOC_CONF:-lg_extent_max_active_fit:32}"
    export MALLOC_CONF="${MALLOC_CONF:-lg_extent_max_active_fit:32}"
  start.sh: as in Scripts/start.sh
  volume.sh: as in Scripts/volume.sh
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
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: run,tmp
        slotwise.dev/format: "26"
        slotwise.dev/template: 81e796bfb1e5e182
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
