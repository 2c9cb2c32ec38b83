apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: redisclusters.redis.slotwise.dev
  annotations:
    slotwise.dev/version: 0.2.0
spec:
  group: redis.slotwise.dev
  names:
    kind: RedisCluster
    listKind: RedisClusterList
    plural: redisclusters
    singular: rediscluster
    shortNames:
    - rdc
    categories:
    - all
  scope: Namespaced
  versions:
  - name: v1beta1
    served: true
    storage: true
    subresources:
      status: {}
      scale:
        specReplicasPath: .spec.shards
        statusReplicasPath: .status.shardCount
        labelSelectorPath: .status.selector
    additionalPrinterColumns:
    - name: Status
      type: string
      jsonPath: .status.conditions[?(@.type=="Ready")].reason
    - name: Stalled
      type: string
      jsonPath: .status.conditions[?(@.type=="Stalled")].status
    - name: Shards
      type: integer
      jsonPath: .spec.shards
    - name: Replicas
      type: integer
      jsonPath: .spec.replicasPerShard
    - name: Ready
      type: string
      jsonPath: .status.ready
    - name: Slots
      type: string
      jsonPath: .status.slots
    - name: Image
      type: string
      jsonPath: .spec.image
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    schema:
      openAPIV3Schema:
        description: A Redis Cluster whose 16384 hash slots are divided among shards, each with one master and its replicas. The operator creates the cluster, applies changes without losing keys, and deletes it when this resource is deleted.
        type: object
        properties:
          apiVersion:
            description: The version of the schema that the object is written in.
            type: string
          kind:
            description: The kind of the object.
            type: string
          metadata:
            type: object
          spec:
            description: The desired state of the cluster. Every field may be changed at any time unless it says otherwise.
            type: object
            properties:
              shards:
                description: "Number of shards, 1 to 500; the scale subresource sets it. Scaling out moves slots to the new shards. Scaling in drains and removes shards from the highest index down. No key is lost. With 1 or 2 shards, a master's failure leaves no majority for an election: see recovery.quorumLoss. shards x (1 + replicasPerShard) must not exceed 1000, the limit for Redis Cluster's gossip."
                type: integer
                format: int32
                minimum: 1
                maximum: 500
              autoscaling:
                description: Lets the operator scale the number of shards; shards is then only the initial number. It needs a memory limit. If you remove this field, the cluster keeps its size until you change shards.
                type: object
                properties:
                  minShards:
                    description: Minimum number of shards, 1 to 500.
                    type: integer
                    format: int32
                    minimum: 1
                    maximum: 500
                  maxShards:
                    description: Maximum number of shards, 1 to 500.
                    type: integer
                    format: int32
                    minimum: 1
                    maximum: 500
                  targetMemoryPercent:
                    description: The memory usage of a master above which shards are added, in percent of the memory limit, 10 to 90. Must be below maxMemoryPercent. Defaults to 70 % of maxmemory. Evictable keys do not trigger a scale-out.
                    type: integer
                    format: int32
                    minimum: 10
                    maximum: 90
                    nullable: true
                  targetCpuPercent:
                    description: The masters' mean CPU usage above which shards are added, 10 to 90, in percent of one core, or of the CPU limit if that is lower.
                    type: integer
                    format: int32
                    minimum: 10
                    maximum: 90
                    default: 70
                  shrinkAfterSeconds:
                    description: How long one fewer shard must have been enough before a shard is removed, 15 to 7200 seconds.
                    type: integer
                    format: int32
                    minimum: 15
                    maximum: 7200
                    default: 900
                required:
                - minShards
                - maxShards
                nullable: true
                x-kubernetes-map-type: atomic
              replicasPerShard:
                description: Number of replicas of each master, 0 to 5. With 0, a shard's slots are unavailable while its pod is down, and without storage their keys are lost.
                type: integer
                format: int32
                minimum: 0
                maximum: 5
                default: 1
              image:
                description: "The server image, such as docker.io/library/redis:7.2: Redis 7.0 to 8.x or Valkey 7.2 to 9. It is required, unless the operator's clusterDefaults has one. A change replaces the pods one shard at a time: replicas first, then the master after a handover."
                type: string
                minLength: 0
                maxLength: 1024
                nullable: true
              imagePullPolicy:
                description: 'The image pull policy. By default, Kubernetes decides: Always for the tag latest, otherwise IfNotPresent.'
                type: string
                nullable: true
                allOf:
                - enum:
                  - Always
                  - IfNotPresent
                  - Never
              imagePullSecrets:
                description: Secrets in this namespace for pulling the image.
                type: array
                items:
                  description: Names a Secret of the same namespace.
                  type: object
                  properties:
                    name:
                      description: The Secret's name.
                      type: string
                      minLength: 1
                      maxLength: 253
                  required:
                  - name
                maxItems: 16
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                nullable: true
              resources:
                description: CPU and memory of each server. maxmemory is derived from the memory limit. In a new cluster, that defaults to the memory request, else to a LimitRange's default, else to 1Gi. A memory limit of 0 means none, so a server may grow until it is OOM-killed. A change resizes the pods in place if Kubernetes can, and otherwise replaces them.
                type: object
                properties:
                  limits:
                    description: 'Amounts that the container must not exceed, such as memory: 1Gi.'
                    type: object
                    additionalProperties:
                      x-kubernetes-preserve-unknown-fields: true
                      minimum: 0
                      maximum: 9007199254740991
                      maxLength: 64
                      pattern: '(a quantity such as 500m or 512Mi: write 2Gi, not 2GB){0}^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$'
                      maxItems: 0
                      maxProperties: 0
                      not:
                        enum:
                        - true
                        - false
                        - []
                        - {}
                      nullable: true
                    nullable: true
                  requests:
                    description: 'Amounts that the scheduler sets aside, such as cpu: 100m.'
                    type: object
                    additionalProperties:
                      x-kubernetes-preserve-unknown-fields: true
                      minimum: 0
                      maximum: 9007199254740991
                      maxLength: 64
                      pattern: '(a quantity such as 500m or 512Mi: write 2Gi, not 2GB){0}^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$'
                      maxItems: 0
                      maxProperties: 0
                      not:
                        enum:
                        - true
                        - false
                        - []
                        - {}
                      nullable: true
                    nullable: true
                nullable: true
              paused:
                description: Pauses reconciliation. The operator still reports status, but changes nothing, not even to repair the cluster.
                type: boolean
                default: false
              storage:
                description: A PVC for every server. A new cluster gets them by default, unless its maxmemory-policy begins with allkeys or there is no default StorageClass. Without them, keys exist only in the memory of masters and replicas. Adding them later replaces the pods, replicas first. They cannot be removed once every server has one.
                type: object
                properties:
                  enabled:
                    description: Set this to false for a cluster without volumes.
                    type: boolean
                    nullable: true
                  size:
                    description: Size of each volume, such as 10Gi. In a new cluster, it defaults to four times the memory limit, and grows with that limit. Volumes are expanded in place if their storage class allows it. A smaller size gives each server a new volume, replicas first. An append-only file takes up to three times the memory limit while it is rewritten.
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    minimum: 0
                    minLength: 0
                    maxLength: 32
                    x-kubernetes-validations:
                    - rule: type(self) == int || self.matches(r'^([0-9]*[1-9][0-9]*(\.[0-9]*)?|[0-9]*\.[0-9]*[1-9][0-9]*)([kMGTPE]|[KMGTPE]i|[eE][0-9]{1,2})?$')
                      message: "must be a size above zero in Kubernetes' units, such as 500Mi: write 2Gi, not 2GB"
                    nullable: true
                  maxSize:
                    description: The size limit for automatic volume expansion. If set, all volumes grow by half whenever one is 80 % full. The storage class must allow expansion.
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    minimum: 0
                    minLength: 0
                    maxLength: 32
                    x-kubernetes-validations:
                    - rule: type(self) == int || self.matches(r'^([0-9]*[1-9][0-9]*(\.[0-9]*)?|[0-9]*\.[0-9]*[1-9][0-9]*)([kMGTPE]|[KMGTPE]i|[eE][0-9]{1,2})?$')
                      message: "must be a size above zero in Kubernetes' units, such as 500Mi: write 2Gi, not 2GB"
                    nullable: true
                  storageClassName:
                    description: The storage class. If unset, Kubernetes uses its default class. An empty string requests no class, for manually provisioned volumes. A change gives each server a new volume, replicas first.
                    type: string
                    minLength: 0
                    maxLength: 253
                    nullable: true
                  whenDeleted:
                    description: Whether the PVCs are retained or deleted when the RedisCluster is deleted. A new RedisCluster with the same name and at least as many shards adopts retained PVCs and their keys.
                    type: string
                    enum:
                    - Retain
                    - Delete
                    default: Retain
                  whenScaled:
                    description: Whether the PVCs of removed shards and replicas are retained or deleted. Applies to future removals only. A removed shard was drained, so its PVCs hold no keys; a removed replica's PVC holds a copy.
                    type: string
                    enum:
                    - Retain
                    - Delete
                    default: Retain
                nullable: true
                x-kubernetes-map-type: atomic
              config:
                description: "redis.conf directives, such as maxmemory-policy: allkeys-lru. Those that can change at runtime are applied live on every server and verified; the others replace the pods. Directives that the operator manages are rejected: addresses and ports, the cluster's own files, users, TLS, replication, modules. Write values as in redis.conf; true means yes, false means no, and quotes inside YAML's quotes are not part of the value."
                type: object
                x-kubernetes-validations:
                - rule: '!(has(self.rename__dash__command))'
                  message: "config must not hold rename-command, as the operator and replicas need the commands' names: deny commands with spec.deniedCommands, such as [FLUSHALL, KEYS], or with spec.users[].rules"
                - rule: '!(has(self.aclfile) || has(self.appenddirname) || has(self.appendfilename) || has(self.bind) || has(self.cluster__dash__allow__dash__replica__dash__migration) || has(self.cluster__dash__config__dash__file) || has(self.cluster__dash__databases) || has(self.cluster__dash__enabled) || has(self.cluster__dash__port) || has(self.cluster__dash__replica__dash__no__dash__failover) || has(self.daemonize) || has(self.dbfilename) || has(self.dir) || has(self.include) || has(self.loadmodule) || has(self.logfile) || has(self.masterauth) || has(self.masteruser) || has(self.pidfile) || has(self.port) || has(self.primaryauth) || has(self.primaryuser) || has(self.proc__dash__title__dash__template) || has(self.protected__dash__mode) || has(self.replicaof) || has(self.requirepass) || has(self.supervised) || has(self.unixsocket) || has(self.unixsocketperm) || has(self.user) || has(self.cluster__dash__announce__dash__bus__dash__port) || has(self.cluster__dash__announce__dash__client__dash__ipv4) || has(self.cluster__dash__announce__dash__client__dash__ipv6) || has(self.cluster__dash__announce__dash__client__dash__port) || has(self.cluster__dash__announce__dash__client__dash__tls__dash__port) || has(self.cluster__dash__announce__dash__hostname) || has(self.cluster__dash__announce__dash__human__dash__nodename) || has(self.cluster__dash__announce__dash__ip) || has(self.cluster__dash__announce__dash__port) || has(self.cluster__dash__announce__dash__tls__dash__port) || has(self.replica__dash__announce__dash__ip) || has(self.replica__dash__announce__dash__port) || has(self.tls__dash__auth__dash__clients) || has(self.tls__dash__auth__dash__clients__dash__user) || has(self.tls__dash__auto__dash__reload__dash__interval) || has(self.tls__dash__ca__dash__cert__dash__dir) || has(self.tls__dash__ca__dash__cert__dash__file) || has(self.tls__dash__cert__dash__file) || has(self.tls__dash__ciphers) || has(self.tls__dash__ciphersuites) || has(self.tls__dash__client__dash__cert__dash__file) || has(self.tls__dash__client__dash__key__dash__file) || has(self.tls__dash__client__dash__key__dash__file__dash__pass) || has(self.tls__dash__cluster) || has(self.tls__dash__dh__dash__params__dash__file) || has(self.tls__dash__key__dash__file) || has(self.tls__dash__key__dash__file__dash__pass) || has(self.tls__dash__port) || has(self.tls__dash__prefer__dash__server__dash__ciphers) || has(self.tls__dash__protocols) || has(self.tls__dash__replication) || has(self.tls__dash__session__dash__cache__dash__size) || has(self.tls__dash__session__dash__cache__dash__timeout) || has(self.tls__dash__session__dash__caching))'
                  message: 'config must not hold what the operator sets itself, which is aclfile, appenddirname, appendfilename, bind, cluster-allow-replica-migration, cluster-config-file, cluster-databases, cluster-enabled, cluster-port, cluster-replica-no-failover, daemonize, dbfilename, dir, include, loadmodule, logfile, masterauth, masteruser, pidfile, port, primaryauth, primaryuser, proc-title-template, protected-mode, rename-command, replicaof, requirepass, supervised, unixsocket, unixsocketperm, user, tls-*, cluster-announce-*, replica-announce-*: remove it'
                - rule: '!(has(self.cluster__dash__slave__dash__no__dash__failover) || has(self.cluster__dash__slave__dash__validity__dash__factor) || has(self.lua__dash__time__dash__limit) || has(self.min__dash__slaves__dash__max__dash__lag) || has(self.min__dash__slaves__dash__to__dash__write) || has(self.repl__dash__ping__dash__slave__dash__period) || has(self.slave__dash__announce__dash__ip) || has(self.slave__dash__announce__dash__port) || has(self.slave__dash__ignore__dash__maxmemory) || has(self.slave__dash__lazy__dash__flush) || has(self.slave__dash__priority) || has(self.slave__dash__read__dash__only) || has(self.slave__dash__serve__dash__stale__dash__data) || has(self.slaveof))'
                  message: 'config takes one name for each setting, so that none is set twice: write replica where the old name says slave, and busy-reply-threshold for lua-time-limit'
                - rule: "!has(self.cluster__dash__node__dash__timeout) || string(self.cluster__dash__node__dash__timeout).matches('^([2-9][0-9]{3}|[1-5][0-9]{4}|60000)$')"
                  message: 'config.cluster-node-timeout must be 2000 to 60000 milliseconds: below, a pause of the node is taken for a failure, above, a failure goes unnoticed; write a value in the range'
                - rule: "!has(self.cluster__dash__replica__dash__validity__dash__factor) || string(self.cluster__dash__replica__dash__validity__dash__factor).matches('^[1-9][0-9]{0,4}$')"
                  message: 'config.cluster-replica-validity-factor must be 1 to 99999: with 0 a replica of any age would be elected and newer writes lost; write at least 1'
                - rule: "!has(self.busy__dash__reply__dash__threshold) || string(self.busy__dash__reply__dash__threshold).matches('^([1-9][0-9]{0,3}|[12][0-9]{4}|30000)$')"
                  message: 'config.busy-reply-threshold must be 1 to 30000 milliseconds: a server that runs a slow script says nothing until then, and after a minute of silence it is restarted; write a value in the range'
                maxProperties: 128
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  aclfile:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  appenddirname:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  appendfilename:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  bind:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  busy-reply-threshold:
                    description: Milliseconds after which a slow script may be killed, 1 to 30000.
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-allow-replica-migration:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-announce-bus-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-announce-client-ipv4:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-announce-client-ipv6:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-announce-client-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-announce-client-tls-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-announce-hostname:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-announce-human-nodename:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-announce-ip:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-announce-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-announce-tls-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-config-file:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-databases:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-enabled:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-node-timeout:
                    description: Milliseconds after which an unresponsive server is considered failed, 2000 to 60000.
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-replica-no-failover:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-replica-validity-factor:
                    description: For how many of these times a replica may have been without its master and still take over, 1 to 99999.
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-slave-no-failover:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  cluster-slave-validity-factor:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  daemonize:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  dbfilename:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  dir:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  include:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  loadmodule:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  logfile:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  lua-time-limit:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  masterauth:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  masteruser:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  min-replicas-to-write:
                    description: How many replicas must be there for a master to take writes, fewer than replicasPerShard.
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  min-slaves-max-lag:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  min-slaves-to-write:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  pidfile:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  primaryauth:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  primaryuser:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  proc-title-template:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  protected-mode:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  rename-command:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  repl-ping-slave-period:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  replica-announce-ip:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  replica-announce-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  replicaof:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  requirepass:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  slave-announce-ip:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  slave-announce-port:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  slave-ignore-maxmemory:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  slave-lazy-flush:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  slave-priority:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  slave-read-only:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  slave-serve-stale-data:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  slaveof:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  supervised:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-auth-clients:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-auth-clients-user:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-auto-reload-interval:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-ca-cert-dir:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-ca-cert-file:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-cert-file:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-ciphers:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-ciphersuites:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-client-cert-file:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-client-key-file:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-client-key-file-pass:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-cluster:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-dh-params-file:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-key-file:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-key-file-pass:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-prefer-server-ciphers:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-protocols:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-replication:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-session-cache-size:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-session-cache-timeout:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  tls-session-caching:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  unixsocket:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  unixsocketperm:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                  user:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                    nullable: true
                nullable: true
              modules:
                description: Modules, such as JSON and search; without this field servers load none. A change replaces the pods. Clients get a module's commands once all servers have the module. A module that still has keys is not removed.
                type: object
                properties:
                  fromImage:
                    description: 'Loads the modules bundled with the image, as its entrypoint would: those in /usr/local/lib/redis/modules (redis:8) and /usr/lib/valkey (valkey-bundle).'
                    type: boolean
                    default: false
                  load:
                    description: "Modules to load, in this order, after those of the image. An entry replaces the image's module with the same file name: use this to pass it arguments."
                    type: array
                    items:
                      description: A module with its arguments.
                      type: object
                      properties:
                        path:
                          description: The absolute path of the module's file, in the image or on a volume of podTemplate.
                          type: string
                          minLength: 1
                          maxLength: 200
                        args:
                          description: The module's arguments, one word each, without spaces, quotes, backslashes or $. Anyone who can read pods can see them.
                          type: array
                          items:
                            type: string
                          maxItems: 32
                          x-kubernetes-list-type: atomic
                          nullable: true
                        dataTypes:
                          description: The module's key types, as TYPE returns them. Keys of these types do not block the removal of another module. The modules of the official images need no entry.
                          type: array
                          items:
                            type: string
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                          nullable: true
                      required:
                      - path
                    maxItems: 16
                    x-kubernetes-list-type: atomic
                    nullable: true
                nullable: true
                x-kubernetes-map-type: atomic
              maxMemoryPercent:
                description: maxmemory in percent of the memory limit, 1 to 95. Defaults to 75, or to 60 with storage, because a fork that writes to disk needs headroom for copy-on-write. Has no effect without a memory limit.
                type: integer
                format: int32
                minimum: 1
                maximum: 95
                nullable: true
              terminationGracePeriodSeconds:
                description: Seconds that a terminating server has to hand over, replicate its last writes and save before it is killed, 45 to 3600. A master whose successor is still syncing waits for up to this time minus 25 s. Defaults to 90, or to 600 for a new cluster without volumes. A change replaces the pods.
                type: integer
                format: int64
                minimum: 45
                maximum: 3600
                nullable: true
              scheduling:
                description: Where the pods may run.
                type: object
                properties:
                  nodeSelector:
                    description: Labels that a node must carry.
                    type: object
                    additionalProperties:
                      type: string
                      nullable: true
                    maxProperties: 64
                    nullable: true
                  tolerations:
                    description: Taints of nodes that the pods tolerate.
                    type: array
                    items:
                      description: A taint of hosts that a pod tolerates.
                      type: object
                      properties:
                        key:
                          description: The key of the taint; absent means every key and needs the operator Exists.
                          type: string
                          nullable: true
                        operator:
                          description: Exists or Equal; Equal is the default.
                          type: string
                          nullable: true
                        value:
                          description: The value of the taint, for Equal.
                          type: string
                          nullable: true
                        effect:
                          description: NoSchedule, PreferNoSchedule or NoExecute; absent means each of them.
                          type: string
                          nullable: true
                        tolerationSeconds:
                          description: How long a NoExecute taint is tolerated before the pod is evicted, in seconds; absent means for ever.
                          type: integer
                          format: int64
                          nullable: true
                    maxItems: 64
                    nullable: true
                  affinity:
                    description: Node and pod affinity and anti-affinity, in addition to the rules from hosts and zones.
                    type: object
                    properties:
                      nodeAffinity:
                        description: Attraction to hosts by their labels.
                        type: object
                        properties:
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: What a host must be like; a pod that runs stays when its host changes.
                            type: object
                            properties:
                              nodeSelectorTerms:
                                description: The terms; one that fits is enough.
                                type: array
                                items:
                                  description: Hosts that fit all of the requirements.
                                  type: object
                                  properties:
                                    matchExpressions:
                                      description: Requirements on the labels of the host.
                                      type: array
                                      items:
                                        description: A requirement on one label or field.
                                        type: object
                                        properties:
                                          key:
                                            description: The label or field.
                                            type: string
                                          operator:
                                            description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                            type: string
                                          values:
                                            description: The values for In and NotIn, none for Exists and DoesNotExist, one integer for Gt and Lt.
                                            type: array
                                            items:
                                              type: string
                                            nullable: true
                                        required:
                                        - key
                                        - operator
                                      nullable: true
                                    matchFields:
                                      description: Requirements on the fields of the host, such as metadata.name.
                                      type: array
                                      items:
                                        description: A requirement on one label or field.
                                        type: object
                                        properties:
                                          key:
                                            description: The label or field.
                                            type: string
                                          operator:
                                            description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                            type: string
                                          values:
                                            description: The values for In and NotIn, none for Exists and DoesNotExist, one integer for Gt and Lt.
                                            type: array
                                            items:
                                              type: string
                                            nullable: true
                                        required:
                                        - key
                                        - operator
                                      nullable: true
                                nullable: true
                            nullable: true
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: What a host should be like; the host with the greatest sum of weights is taken.
                            type: array
                            items:
                              description: A term and how much it counts.
                              type: object
                              properties:
                                weight:
                                  description: What a host that fits gains, 1 to 100.
                                  type: integer
                                  format: int32
                                preference:
                                  description: What the host should be like.
                                  type: object
                                  properties:
                                    matchExpressions:
                                      description: Requirements on the labels of the host.
                                      type: array
                                      items:
                                        description: A requirement on one label or field.
                                        type: object
                                        properties:
                                          key:
                                            description: The label or field.
                                            type: string
                                          operator:
                                            description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                            type: string
                                          values:
                                            description: The values for In and NotIn, none for Exists and DoesNotExist, one integer for Gt and Lt.
                                            type: array
                                            items:
                                              type: string
                                            nullable: true
                                        required:
                                        - key
                                        - operator
                                      nullable: true
                                    matchFields:
                                      description: Requirements on the fields of the host, such as metadata.name.
                                      type: array
                                      items:
                                        description: A requirement on one label or field.
                                        type: object
                                        properties:
                                          key:
                                            description: The label or field.
                                            type: string
                                          operator:
                                            description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                            type: string
                                          values:
                                            description: The values for In and NotIn, none for Exists and DoesNotExist, one integer for Gt and Lt.
                                            type: array
                                            items:
                                              type: string
                                            nullable: true
                                        required:
                                        - key
                                        - operator
                                      nullable: true
                              required:
                              - weight
                              - preference
                            nullable: true
                        nullable: true
                      podAffinity:
                        description: Attraction to hosts or zones where pods with certain labels run.
                        type: object
                        properties:
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: What must hold; a pod that runs stays when it no longer does.
                            type: array
                            items:
                              description: Pods, and what counts as the same place.
                              type: object
                              properties:
                                labelSelector:
                                  description: The labels of the pods.
                                  type: object
                                  properties:
                                    matchLabels:
                                      description: Labels and the values that they must have.
                                      type: object
                                      additionalProperties:
                                        type: string
                                        nullable: true
                                      nullable: true
                                    matchExpressions:
                                      description: Further requirements on labels.
                                      type: array
                                      items:
                                        description: 'One condition on a label: In, NotIn, Exists or DoesNotExist.'
                                        type: object
                                        properties:
                                          key:
                                            description: The label.
                                            type: string
                                          operator:
                                            description: In, NotIn, Exists or DoesNotExist.
                                            type: string
                                          values:
                                            description: The values for In and NotIn, none for Exists and DoesNotExist.
                                            type: array
                                            items:
                                              type: string
                                            nullable: true
                                        required:
                                        - key
                                        - operator
                                      nullable: true
                                  nullable: true
                                namespaces:
                                  description: The namespaces of the pods; by default that of the pod itself.
                                  type: array
                                  items:
                                    type: string
                                  nullable: true
                                namespaceSelector:
                                  description: The labels of the namespaces of the pods; an empty one selects all.
                                  type: object
                                  properties:
                                    matchLabels:
                                      description: Labels and the values that they must have.
                                      type: object
                                      additionalProperties:
                                        type: string
                                        nullable: true
                                      nullable: true
                                    matchExpressions:
                                      description: Further requirements on labels.
                                      type: array
                                      items:
                                        description: 'One condition on a label: In, NotIn, Exists or DoesNotExist.'
                                        type: object
                                        properties:
                                          key:
                                            description: The label.
                                            type: string
                                          operator:
                                            description: In, NotIn, Exists or DoesNotExist.
                                            type: string
                                          values:
                                            description: The values for In and NotIn, none for Exists and DoesNotExist.
                                            type: array
                                            items:
                                              type: string
                                            nullable: true
                                        required:
                                        - key
                                        - operator
                                      nullable: true
                                  nullable: true
                                topologyKey:
                                  description: The label of hosts whose equal values make the same place, such as kubernetes.io/hostname.
                                  type: string
                              required:
                              - topologyKey
                            nullable: true
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: What should hold; the host with the greatest sum of weights is taken.
                            type: array
                            items:
                              description: A term and how much it counts.
                              type: object
                              properties:
                                weight:
                                  description: What a host that fits gains, 1 to 100.
                                  type: integer
                                  format: int32
                                podAffinityTerm:
                                  description: The pods, and what counts as the same place.
                                  type: object
                                  properties:
                                    labelSelector:
                                      description: The labels of the pods.
                                      type: object
                                      properties:
                                        matchLabels:
                                          description: Labels and the values that they must have.
                                          type: object
                                          additionalProperties:
                                            type: string
                                            nullable: true
                                          nullable: true
                                        matchExpressions:
                                          description: Further requirements on labels.
                                          type: array
                                          items:
                                            description: 'One condition on a label: In, NotIn, Exists or DoesNotExist.'
                                            type: object
                                            properties:
                                              key:
                                                description: The label.
                                                type: string
                                              operator:
                                                description: In, NotIn, Exists or DoesNotExist.
                                                type: string
                                              values:
                                                description: The values for In and NotIn, none for Exists and DoesNotExist.
                                                type: array
                                                items:
                                                  type: string
                                                nullable: true
                                            required:
                                            - key
                                            - operator
                                          nullable: true
                                      nullable: true
                                    namespaces:
                                      description: The namespaces of the pods; by default that of the pod itself.
                                      type: array
                                      items:
                                        type: string
                                      nullable: true
                                    namespaceSelector:
                                      description: The labels of the namespaces of the pods; an empty one selects all.
                                      type: object
                                      properties:
                                        matchLabels:
                                          description: Labels and the values that they must have.
                                          type: object
                                          additionalProperties:
                                            type: string
                                            nullable: true
                                          nullable: true
                                        matchExpressions:
                                          description: Further requirements on labels.
                                          type: array
                                          items:
                                            description: 'One condition on a label: In, NotIn, Exists or DoesNotExist.'
                                            type: object
                                            properties:
                                              key:
                                                description: The label.
                                                type: string
                                              operator:
                                                description: In, NotIn, Exists or DoesNotExist.
                                                type: string
                                              values:
                                                description: The values for In and NotIn, none for Exists and DoesNotExist.
                                                type: array
                                                items:
                                                  type: string
                                                nullable: true
                                            required:
                                            - key
                                            - operator
                                          nullable: true
                                      nullable: true
                                    topologyKey:
                                      description: The label of hosts whose equal values make the same place, such as kubernetes.io/hostname.
                                      type: string
                                  required:
                                  - topologyKey
                              required:
                              - weight
                              - podAffinityTerm
                            nullable: true
                        nullable: true
                      podAntiAffinity:
                        description: Repulsion from hosts or zones where pods with certain labels run.
                        type: object
                        properties:
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: What must hold; a pod that runs stays when it no longer does.
                            type: array
                            items:
                              description: Pods, and what counts as the same place.
                              type: object
                              properties:
                                labelSelector:
                                  description: The labels of the pods.
                                  type: object
                                  properties:
                                    matchLabels:
                                      description: Labels and the values that they must have.
                                      type: object
                                      additionalProperties:
                                        type: string
                                        nullable: true
                                      nullable: true
                                    matchExpressions:
                                      description: Further requirements on labels.
                                      type: array
                                      items:
                                        description: 'One condition on a label: In, NotIn, Exists or DoesNotExist.'
                                        type: object
                                        properties:
                                          key:
                                            description: The label.
                                            type: string
                                          operator:
                                            description: In, NotIn, Exists or DoesNotExist.
                                            type: string
                                          values:
                                            description: The values for In and NotIn, none for Exists and DoesNotExist.
                                            type: array
                                            items:
                                              type: string
                                            nullable: true
                                        required:
                                        - key
                                        - operator
                                      nullable: true
                                  nullable: true
                                namespaces:
                                  description: The namespaces of the pods; by default that of the pod itself.
                                  type: array
                                  items:
                                    type: string
                                  nullable: true
                                namespaceSelector:
                                  description: The labels of the namespaces of the pods; an empty one selects all.
                                  type: object
                                  properties:
                                    matchLabels:
                                      description: Labels and the values that they must have.
                                      type: object
                                      additionalProperties:
                                        type: string
                                        nullable: true
                                      nullable: true
                                    matchExpressions:
                                      description: Further requirements on labels.
                                      type: array
                                      items:
                                        description: 'One condition on a label: In, NotIn, Exists or DoesNotExist.'
                                        type: object
                                        properties:
                                          key:
                                            description: The label.
                                            type: string
                                          operator:
                                            description: In, NotIn, Exists or DoesNotExist.
                                            type: string
                                          values:
                                            description: The values for In and NotIn, none for Exists and DoesNotExist.
                                            type: array
                                            items:
                                              type: string
                                            nullable: true
                                        required:
                                        - key
                                        - operator
                                      nullable: true
                                  nullable: true
                                topologyKey:
                                  description: The label of hosts whose equal values make the same place, such as kubernetes.io/hostname.
                                  type: string
                              required:
                              - topologyKey
                            nullable: true
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: What should hold; the host with the greatest sum of weights is taken.
                            type: array
                            items:
                              description: A term and how much it counts.
                              type: object
                              properties:
                                weight:
                                  description: What a host that fits gains, 1 to 100.
                                  type: integer
                                  format: int32
                                podAffinityTerm:
                                  description: The pods, and what counts as the same place.
                                  type: object
                                  properties:
                                    labelSelector:
                                      description: The labels of the pods.
                                      type: object
                                      properties:
                                        matchLabels:
                                          description: Labels and the values that they must have.
                                          type: object
                                          additionalProperties:
                                            type: string
                                            nullable: true
                                          nullable: true
                                        matchExpressions:
                                          description: Further requirements on labels.
                                          type: array
                                          items:
                                            description: 'One condition on a label: In, NotIn, Exists or DoesNotExist.'
                                            type: object
                                            properties:
                                              key:
                                                description: The label.
                                                type: string
                                              operator:
                                                description: In, NotIn, Exists or DoesNotExist.
                                                type: string
                                              values:
                                                description: The values for In and NotIn, none for Exists and DoesNotExist.
                                                type: array
                                                items:
                                                  type: string
                                                nullable: true
                                            required:
                                            - key
                                            - operator
                                          nullable: true
                                      nullable: true
                                    namespaces:
                                      description: The namespaces of the pods; by default that of the pod itself.
                                      type: array
                                      items:
                                        type: string
                                      nullable: true
                                    namespaceSelector:
                                      description: The labels of the namespaces of the pods; an empty one selects all.
                                      type: object
                                      properties:
                                        matchLabels:
                                          description: Labels and the values that they must have.
                                          type: object
                                          additionalProperties:
                                            type: string
                                            nullable: true
                                          nullable: true
                                        matchExpressions:
                                          description: Further requirements on labels.
                                          type: array
                                          items:
                                            description: 'One condition on a label: In, NotIn, Exists or DoesNotExist.'
                                            type: object
                                            properties:
                                              key:
                                                description: The label.
                                                type: string
                                              operator:
                                                description: In, NotIn, Exists or DoesNotExist.
                                                type: string
                                              values:
                                                description: The values for In and NotIn, none for Exists and DoesNotExist.
                                                type: array
                                                items:
                                                  type: string
                                                nullable: true
                                            required:
                                            - key
                                            - operator
                                          nullable: true
                                      nullable: true
                                    topologyKey:
                                      description: The label of hosts whose equal values make the same place, such as kubernetes.io/hostname.
                                      type: string
                                  required:
                                  - topologyKey
                              required:
                              - weight
                              - podAffinityTerm
                            nullable: true
                        nullable: true
                    nullable: true
                  topologySpreadConstraints:
                    description: Topology spread constraints, in addition to the rules from hosts and zones.
                    type: array
                    items:
                      description: How evenly pods are spread over places.
                      type: object
                      properties:
                        maxSkew:
                          description: By how many pods two places may differ, at least 1.
                          type: integer
                          format: int32
                        minDomains:
                          description: Fewer places than this are taken as if an empty one were among them; only with DoNotSchedule.
                          type: integer
                          format: int32
                          nullable: true
                        topologyKey:
                          description: The label of hosts whose equal values make one place, such as topology.kubernetes.io/zone.
                          type: string
                        whenUnsatisfiable:
                          description: DoNotSchedule lets the pod wait, ScheduleAnyway takes the best place there is.
                          type: string
                        labelSelector:
                          description: The labels of the pods that are counted.
                          type: object
                          properties:
                            matchLabels:
                              description: Labels and the values that they must have.
                              type: object
                              additionalProperties:
                                type: string
                                nullable: true
                              nullable: true
                            matchExpressions:
                              description: Further requirements on labels.
                              type: array
                              items:
                                description: 'One condition on a label: In, NotIn, Exists or DoesNotExist.'
                                type: object
                                properties:
                                  key:
                                    description: The label.
                                    type: string
                                  operator:
                                    description: In, NotIn, Exists or DoesNotExist.
                                    type: string
                                  values:
                                    description: The values for In and NotIn, none for Exists and DoesNotExist.
                                    type: array
                                    items:
                                      type: string
                                    nullable: true
                                required:
                                - key
                                - operator
                              nullable: true
                          nullable: true
                        matchLabelKeys:
                          description: Labels of the pod itself that the counted pods must share.
                          type: array
                          items:
                            type: string
                          nullable: true
                        nodeAffinityPolicy:
                          description: Honor counts only hosts that fit the pod's node selector and affinity, Ignore counts all; Honor is the default.
                          type: string
                          nullable: true
                        nodeTaintsPolicy:
                          description: Honor counts only hosts whose taints the pod tolerates, Ignore counts all; Ignore is the default.
                          type: string
                          nullable: true
                      required:
                      - maxSkew
                      - topologyKey
                      - whenUnsatisfiable
                    maxItems: 16
                    nullable: true
                  priorityClassName:
                    description: The priority class of the pods.
                    type: string
                    minLength: 0
                    maxLength: 253
                    nullable: true
                  hosts:
                    description: "Whether a shard's pods run on different nodes: Preferred (if possible), Required (a pod stays Pending until a node is free) or None."
                    type: string
                    enum:
                    - Preferred
                    - Required
                    - None
                    default: Preferred
                  zones:
                    description: "Whether a shard's pods run in different zones: Preferred (if possible), Required (a pod stays Pending until a zone is free) or None. Unless this is None or you set a spread constraint for zones, all pods prefer the emptiest zone."
                    type: string
                    enum:
                    - Preferred
                    - Required
                    - None
                    default: Preferred
                  respread:
                    description: Whether the operator spreads masters across nodes and zones again when it has no other work. Masters that share a node or a zone hand over to replicas. If the cluster still could not survive the loss of any one node or zone, replicas are rescheduled.
                    type: boolean
                    default: true
                nullable: true
              podTemplate:
                description: "Additions to the template of every pod: labels, annotations, sidecar containers, volumes. Lists are merged by name. The container redis may add only env and volumeMounts. hostNetwork, hostPID, hostIPC, privileged containers and the like are rejected. A change replaces the pods. The cluster's NetworkPolicy blocks sidecar ports: to open them, add your own policy that selects the label slotwise.dev/cluster. That policy isolates the pods, so set networkPolicy.clients first."
                type: object
                x-kubernetes-preserve-unknown-fields: true
                nullable: true
              commonLabels:
                description: Labels for every object created for this cluster. A change replaces the pods.
                type: object
                additionalProperties:
                  type: string
                  nullable: true
                maxProperties: 32
                nullable: true
              commonAnnotations:
                description: Annotations for every object created for this cluster. A change replaces the pods.
                type: object
                additionalProperties:
                  type: string
                  nullable: true
                maxProperties: 32
                nullable: true
              rebalance:
                description: How slots are spread over the shards.
                type: object
                properties:
                  mode:
                    description: Whether rebalancing needs approval. Auto moves slots whenever shards differ by more than the tolerance. Manual only drains shards that are being removed. It shows other moves in the condition Balanced, and runs them once the annotation slotwise.dev/approve-rebalance has that plan's id.
                    type: string
                    enum:
                    - Auto
                    - Manual
                    default: Auto
                  by:
                    description: 'What is balanced across shards: the number of Slots (the default), Memory or Load. Memory and Load move slots when a shard stays more than 10 % from the mean. Load needs Valkey 8 or Redis 8.2.'
                    type: string
                    nullable: true
                    allOf:
                    - enum:
                      - Slots
                      - Memory
                      - Load
                  maxParallelMoves:
                    description: Maximum number of concurrent slot migrations, each from a different shard, 1 to 50. More is faster, but puts more load on the servers.
                    type: integer
                    format: int32
                    minimum: 1
                    maximum: 50
                    default: 4
                  tolerancePercent:
                    description: How far a shard's slot count may deviate from the mean before a rebalance starts, in percent of the mean, 0 to 50. A rebalance gives every shard its exact share. An empty shard is always filled. Applies only to balancing by Slots.
                    type: integer
                    format: int32
                    minimum: 0
                    maximum: 50
                    default: 2
                nullable: true
              update:
                description: How rolling updates replace pods.
                type: object
                properties:
                  maxParallelShards:
                    description: Maximum number of shards disrupted at a time, 1 to 50, including by pod evictions. The operator disrupts fewer if the remaining masters would not be a majority.
                    type: integer
                    format: int32
                    minimum: 1
                    maximum: 50
                    default: 1
                  paused:
                    description: Pauses pod replacement. The rest of reconciliation continues.
                    type: boolean
                    default: false
                nullable: true
              recovery:
                description: How the operator recovers from lost masters or slots.
                type: object
                properties:
                  quorumLoss:
                    description: What happens when too few masters are left to elect a replica. Auto promotes one without an election, but only with proof that the old master has terminated, or that a lost half of four or more masters has stopped taking writes. With 1 or 2 shards, this is the only kind of failover. Manual reports the problem and waits.
                    type: string
                    enum:
                    - Auto
                    - Manual
                    default: Auto
                  lostSlots:
                    description: What happens to slots when every copy of their keys is lost. Manual reports it and waits, so that you can recover the volumes. Reassign serves the slots again, empty. Without storage, nothing can be recovered, so the slots are always reassigned.
                    type: string
                    enum:
                    - Manual
                    - Reassign
                    default: Manual
                  nodeLoss:
                    description: How a master is replaced when its node loses power or network. Standard, the default, waits for cluster-node-timeout. Fast promotes a replica within 5 s, and a partitioned master stops taking writes within 3 s. But with Fast, a master that loses its last replica refuses writes until the operator reacts. A change restarts no pod.
                    type: string
                    nullable: true
                    allOf:
                    - enum:
                      - Standard
                      - Fast
                nullable: true
              auth:
                description: Password authentication for clients. A new cluster gets a generated password by default. To have none, set enabled to false.
                type: object
                properties:
                  enabled:
                    description: Whether clients must authenticate. A cluster that had no password still accepts clients without one for gracePeriod. Clients that send the user name default with the password can authenticate immediately.
                    type: boolean
                    default: true
                  passwordSecret:
                    description: The Secret with the password. If unset, a password is generated into the Secret NAME-auth, key password; delete that Secret to rotate it.
                    type: object
                    properties:
                      name:
                        description: The Secret's name.
                        type: string
                        minLength: 1
                        maxLength: 253
                      key:
                        description: The key in the Secret's data.
                        type: string
                        minLength: 1
                        maxLength: 253
                        default: password
                    required:
                    - name
                    nullable: true
                    x-kubernetes-map-type: atomic
                  gracePeriod:
                    description: How long a replaced password stays valid, such as 0s, 90s, 10m or 1h30m, so that applications can pick up the new one. Also applies to spec.users.
                    type: string
                    minLength: 2
                    maxLength: 16
                    x-kubernetes-validations:
                    - rule: self.matches(r'^([0-9]{1,3}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$')
                      message: 'must be whole hours, minutes and seconds, such as 90s or 1h30m: write 24h, not 1d'
                    default: 1h
                nullable: true
              users:
                description: Additional ACL users. They are applied to running servers, and manual changes there are reverted. A user that you remove from the list is deleted, and its connections are closed.
                type: array
                items:
                  description: An ACL user of the servers.
                  type: object
                  properties:
                    name:
                      description: The user name. The prefix slotwise- is reserved for the operator, and spec.auth configures the default user.
                      type: string
                      minLength: 1
                      maxLength: 63
                      x-kubernetes-validations:
                      - rule: self.matches(r'^[a-zA-Z0-9]([a-zA-Z0-9._-]*[a-zA-Z0-9])?$')
                        message: must consist of letters and digits, with dots, underscores or hyphens only between them
                    generatePassword:
                      description: Whether the operator generates the user's password. It is stored in the Secret NAME-auth-USER, with the keys username and password. Delete that Secret to rotate the password.
                      type: boolean
                      nullable: true
                    passwordSecrets:
                      description: The Secrets with the user's passwords, all of which are valid. At least one is needed without generatePassword. When a Secret changes, the old password is accepted for auth.gracePeriod.
                      type: array
                      items:
                        description: Names one value in a Secret of the same namespace.
                        type: object
                        properties:
                          name:
                            description: The Secret's name.
                            type: string
                            minLength: 1
                            maxLength: 253
                          key:
                            description: The key in the Secret's data.
                            type: string
                            minLength: 1
                            maxLength: 253
                            default: password
                        required:
                        - name
                      maxItems: 4
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                      - name
                      - key
                      nullable: true
                    rules:
                      description: "The user's ACL rules, on one line in ACL SETUSER syntax, such as \"~orders:* &orders:* +@read +@write -@dangerous\". Omit passwords, on and off. The rules are tested on one server first: if it rejects them, no server is changed."
                      type: string
                      minLength: 0
                      maxLength: 4096
                      x-kubernetes-validations:
                      - rule: self.matches(r'^[^\x00-\x1f]*[\r\n]*$')
                        message: 'must be one line: in YAML, write >- and not |'
                      nullable: true
                    binding:
                      description: Whether the user gets a Secret like NAME-binding, named NAME-binding-USER. It has the generated password, or else the first of passwordSecrets. If the user name has capitals, dots or underscores, USER in its Secrets' names uses lower-case letters and hyphens instead, and ends with a hash.
                      type: boolean
                      nullable: true
                  required:
                  - name
                maxItems: 64
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                nullable: true
              deniedCommands:
                description: Commands that the default user may not run, such as [FLUSHALL, KEYS]. Use this instead of rename-command. A cluster has one database, so FLUSHALL and FLUSHDB are denied together. The users of spec.users have their own rules.
                type: array
                items:
                  description: A command that can be denied to the default user.
                  type: string
                  enum:
                  - BGREWRITEAOF
                  - BGSAVE
                  - DEBUG
                  - FLUSHALL
                  - FLUSHDB
                  - KEYS
                  - MIGRATE
                  - MODULE
                  - MONITOR
                  - REPLICAOF
                  - SAVE
                  - SHUTDOWN
                  - SLAVEOF
                maxItems: 32
                x-kubernetes-list-type: atomic
                nullable: true
              tls:
                description: TLS between servers and for clients. It can be enabled and disabled while the cluster is in use. TLS clients use port 6381, and reach each server by a hostname that the certificate covers.
                type: object
                properties:
                  enabled:
                    description: Set this to false to decline the TLS that the operator's clusterDefaults would add.
                    type: boolean
                    nullable: true
                  secretName:
                    description: A kubernetes.io/tls Secret with tls.crt, tls.key and ca.crt. Renewals are reloaded live. The certificate must cover *.NAME-nodes.NAMESPACE.svc and NAME.NAMESPACE.svc, and allow both server and client authentication, because the servers connect to each other.
                    type: string
                    minLength: 1
                    maxLength: 253
                    nullable: true
                  certManager:
                    description: A cert-manager issuer, instead of secretName. The operator creates the Certificate NAME-tls with the names of all pods and Services.
                    type: object
                    properties:
                      name:
                        description: The issuer's name.
                        type: string
                        minLength: 1
                        maxLength: 253
                      kind:
                        description: "The issuer's kind: Issuer (in this namespace), ClusterIssuer, or that of an external issuer."
                        type: string
                        minLength: 1
                        maxLength: 63
                        default: Issuer
                      group:
                        description: The API group of an external issuer, such as awspca.cert-manager.io.
                        type: string
                        minLength: 1
                        maxLength: 253
                        nullable: true
                    required:
                    - name
                    nullable: true
                    x-kubernetes-map-type: atomic
                  caSecret:
                    description: CA certificates to trust in addition to ca.crt. Set this if the issuer omits ca.crt, or puts only an intermediate there, as with an offline root.
                    type: object
                    properties:
                      name:
                        description: The Secret's name.
                        type: string
                        minLength: 1
                        maxLength: 253
                      key:
                        description: The key in the Secret's data.
                        type: string
                        minLength: 1
                        maxLength: 253
                        default: ca.crt
                    required:
                    - name
                    nullable: true
                    x-kubernetes-map-type: atomic
                  mode:
                    description: Whether clients must use TLS, or may also connect in plaintext, such as while they migrate to TLS. A change replaces the pods.
                    type: string
                    enum:
                    - Required
                    - Optional
                    default: Required
                  clientCertificates:
                    description: Whether clients must present a certificate, may do so, or are not asked for one.
                    type: string
                    enum:
                    - None
                    - Optional
                    - Required
                    default: None
                nullable: true
                x-kubernetes-map-type: atomic
              secureBus:
                description: Whether the cluster bus admits only this cluster's servers, by certificates of a generated CA. Clients need no TLS for it. Defaults to true for a new cluster. With tls, the bus always uses that certificate. A change restarts no server.
                type: boolean
                nullable: true
              metrics:
                description: A redis_exporter sidecar for every server, for Prometheus. It has its own ACL user, which can only read statistics, and works with or without TLS and passwords. A change replaces the pods.
                type: object
                properties:
                  enabled:
                    description: Whether every pod runs an exporter.
                    type: boolean
                    default: false
                  image:
                    description: 'The redis_exporter image, by default quay.io/oliver006/redis_exporter:v1.88.0. Use 1.83 or later: older versions cannot disable their /scrape endpoint.'
                    type: string
                    minLength: 1
                    maxLength: 1024
                    nullable: true
                  port:
                    description: The port on which the exporter serves /metrics over plain HTTP, 1024 to 65535. The servers use 6379 to 6381, and one port from 20000 to 29999.
                    type: integer
                    format: int32
                    minimum: 1024
                    maximum: 65535
                    default: 9121
                  resources:
                    description: CPU and memory of each exporter. Defaults to requests of 10m and 32Mi, and a limit of 128Mi. If spec.resources has a CPU limit, requests and limits both default to 100m and 128Mi, so that a Guaranteed pod keeps its QoS class.
                    type: object
                    properties:
                      limits:
                        description: 'Amounts that the container must not exceed, such as memory: 1Gi.'
                        type: object
                        additionalProperties:
                          x-kubernetes-preserve-unknown-fields: true
                          minimum: 0
                          maximum: 9007199254740991
                          maxLength: 64
                          pattern: '(a quantity such as 500m or 512Mi: write 2Gi, not 2GB){0}^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$'
                          maxItems: 0
                          maxProperties: 0
                          not:
                            enum:
                            - true
                            - false
                            - []
                            - {}
                          nullable: true
                        nullable: true
                      requests:
                        description: 'Amounts that the scheduler sets aside, such as cpu: 100m.'
                        type: object
                        additionalProperties:
                          x-kubernetes-preserve-unknown-fields: true
                          minimum: 0
                          maximum: 9007199254740991
                          maxLength: 64
                          pattern: '(a quantity such as 500m or 512Mi: write 2Gi, not 2GB){0}^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$'
                          maxItems: 0
                          maxProperties: 0
                          not:
                            enum:
                            - true
                            - false
                            - []
                            - {}
                          nullable: true
                        nullable: true
                    nullable: true
                nullable: true
                x-kubernetes-map-type: atomic
              announce:
                description: 'The addresses that servers announce: PodAddresses (the default) or ServiceAddresses. With ServiceAddresses, every pod gets a ClusterIP Service. Its address outlives the pod, so clients with default settings reconnect after restarts. Clients must be able to reach Services. A change restarts no server.'
                type: string
                nullable: true
                allOf:
                - enum:
                  - PodAddresses
                  - ServiceAddresses
              access:
                description: Access for clients outside the Kubernetes cluster, in addition to those inside. It can be enabled and disabled while the cluster is in use, and restarts no server.
                type: object
                properties:
                  type:
                    description: The type of the external Services. Internal creates none. NodePort and LoadBalancer create one for each pod, POD-external, and one for a client's first connection, NAME-external.
                    type: string
                    enum:
                    - Internal
                    - NodePort
                    - LoadBalancer
                    default: Internal
                  hostname:
                    description: The hostname announced to clients instead of a Service's address, such as {pod}.redis.example.com. {pod} stands for the pod's name, or for the cluster's name in NAME-external. Create the DNS records yourself, for example with external-dns and serviceAnnotations. With NodePort, all pods may share a name, as their ports differ.
                    type: string
                    minLength: 1
                    maxLength: 253
                    x-kubernetes-validations:
                    - rule: self.matches(r'^([a-z0-9]|\{pod\})(([-a-z0-9]|\{pod\})*([a-z0-9]|\{pod\}))?(\.([a-z0-9]|\{pod\})(([-a-z0-9]|\{pod\})*([a-z0-9]|\{pod\}))?)*$')
                      message: must be a DNS name in lower case, without a port, such as {pod}.redis.example.com
                    nullable: true
                  serviceAnnotations:
                    description: Annotations of the external Services. {pod} in a value is replaced as in hostname.
                    type: object
                    additionalProperties:
                      type: string
                      nullable: true
                    maxProperties: 64
                    nullable: true
                  loadBalancerClass:
                    description: The load balancer class. It is immutable on a Service, so a change recreates the Services with new addresses. To remove the class, delete the Services yourself.
                    type: string
                    minLength: 1
                    maxLength: 253
                    nullable: true
                  loadBalancerSourceRanges:
                    description: The client CIDRs that the load balancers allow, such as 203.0.113.0/24. By default, all are allowed.
                    type: array
                    items:
                      type: string
                    maxItems: 64
                    x-kubernetes-list-type: atomic
                    nullable: true
                  allocateLoadBalancerNodePorts:
                    description: Whether each LoadBalancer Service also gets a node port, as it does by default. Source ranges do not apply to node ports. Set it to false if the load balancers route directly to pods.
                    type: boolean
                    nullable: true
                  externalTrafficPolicy:
                    description: The traffic policy of the external Services. With Cluster, the default, every node forwards connections. With Local, only nodes with a gateway pod do, which saves a hop.
                    type: string
                    nullable: true
                    allOf:
                    - enum:
                      - Cluster
                      - Local
                  firstNodePort:
                    description: The first of a fixed range of node ports, as for firewall rules. NAME-external gets this port, and pod NAME-SHARD-ORDINAL gets firstNodePort + 1 + 6 x SHARD + ORDINAL. By default, Kubernetes chooses the ports.
                    type: integer
                    format: int32
                    minimum: 1
                    maximum: 62535
                    nullable: true
                  firstLoadBalancerPort:
                    description: Gives each load balancer its own port, numbered as with firstNodePort. k3s and k3d need this, because their load balancers share the nodes' addresses. By default, all use port 6379.
                    type: integer
                    format: int32
                    minimum: 1
                    maximum: 62535
                    nullable: true
                  gateway:
                    description: The proxy pods behind the external Services. They inherit the node selector, node affinity, tolerations and priority class of spec.scheduling.
                    type: object
                    properties:
                      replicas:
                        description: Number of gateway pods, 1 to 50. Each can route to every server.
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 50
                        default: 2
                      image:
                        description: The gateway's image, by default the operator's. It is pulled with spec.imagePullSecrets.
                        type: string
                        minLength: 1
                        maxLength: 1024
                        nullable: true
                      resources:
                        description: CPU and memory of each gateway pod. Defaults to requests of 100m and 64Mi, and a limit of 512Mi.
                        type: object
                        properties:
                          limits:
                            description: 'Amounts that the container must not exceed, such as memory: 1Gi.'
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 64
                              pattern: '(a quantity such as 500m or 512Mi: write 2Gi, not 2GB){0}^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$'
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                              nullable: true
                            nullable: true
                          requests:
                            description: 'Amounts that the scheduler sets aside, such as cpu: 100m.'
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 64
                              pattern: '(a quantity such as 500m or 512Mi: write 2Gi, not 2GB){0}^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$'
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                              nullable: true
                            nullable: true
                        nullable: true
                      podLabels:
                        description: Additional pod labels, such as for a policy or a service mesh.
                        type: object
                        additionalProperties:
                          type: string
                          nullable: true
                        maxProperties: 64
                        nullable: true
                      podAnnotations:
                        description: Annotations of the pods.
                        type: object
                        additionalProperties:
                          type: string
                          nullable: true
                        maxProperties: 64
                        nullable: true
                    nullable: true
                    x-kubernetes-map-type: atomic
                nullable: true
                x-kubernetes-map-type: atomic
              networkPolicy:
                description: Who the NetworkPolicy NAME-bus admits to the client and exporter ports. The operator, the gateway and the cluster's own pods are always allowed.
                type: object
                properties:
                  enabled:
                    description: Whether the operator creates a NetworkPolicy. Defaults to true. If false, every pod can reach the cluster bus port unless your own policy blocks it.
                    type: boolean
                    nullable: true
                  respectOtherPolicies:
                    description: Whether unset clients and metrics admit nobody while another NetworkPolicy isolates the pods, so that the namespace's own policies decide. Defaults to true for a new cluster. If false, they admit everybody.
                    type: boolean
                    nullable: true
                  clients:
                    description: The peers that may connect to the servers. An empty list leaves it to your own policies. If unset, see respectOtherPolicies.
                    type: array
                    items:
                      description: Pods or addresses that may connect.
                      type: object
                      properties:
                        podSelector:
                          description: The pods; all of them if only namespaceSelector is given.
                          type: object
                          properties:
                            matchLabels:
                              description: Labels and the values that they must have.
                              type: object
                              additionalProperties:
                                type: string
                                nullable: true
                              nullable: true
                            matchExpressions:
                              description: Further requirements on labels.
                              type: array
                              items:
                                description: 'One condition on a label: In, NotIn, Exists or DoesNotExist.'
                                type: object
                                properties:
                                  key:
                                    description: The label.
                                    type: string
                                  operator:
                                    description: In, NotIn, Exists or DoesNotExist.
                                    type: string
                                  values:
                                    description: The values for In and NotIn, none for Exists and DoesNotExist.
                                    type: array
                                    items:
                                      type: string
                                    nullable: true
                                required:
                                - key
                                - operator
                              nullable: true
                          nullable: true
                        namespaceSelector:
                          description: The namespaces of these pods; by default that of the policy.
                          type: object
                          properties:
                            matchLabels:
                              description: Labels and the values that they must have.
                              type: object
                              additionalProperties:
                                type: string
                                nullable: true
                              nullable: true
                            matchExpressions:
                              description: Further requirements on labels.
                              type: array
                              items:
                                description: 'One condition on a label: In, NotIn, Exists or DoesNotExist.'
                                type: object
                                properties:
                                  key:
                                    description: The label.
                                    type: string
                                  operator:
                                    description: In, NotIn, Exists or DoesNotExist.
                                    type: string
                                  values:
                                    description: The values for In and NotIn, none for Exists and DoesNotExist.
                                    type: array
                                    items:
                                      type: string
                                    nullable: true
                                required:
                                - key
                                - operator
                              nullable: true
                          nullable: true
                        ipBlock:
                          description: Addresses, instead of the two selectors.
                          type: object
                          properties:
                            cidr:
                              description: The range, such as 192.0.2.0/24.
                              type: string
                            except:
                              description: Smaller ranges within it that are left out.
                              type: array
                              items:
                                type: string
                              nullable: true
                          required:
                          - cidr
                          nullable: true
                    maxItems: 64
                    x-kubernetes-list-type: atomic
                    nullable: true
                  metrics:
                    description: The peers that may connect to the exporters. An empty list leaves it to your own policies. If unset, see respectOtherPolicies.
                    type: array
                    items:
                      description: Pods or addresses that may connect.
                      type: object
                      properties:
                        podSelector:
                          description: The pods; all of them if only namespaceSelector is given.
                          type: object
                          properties:
                            matchLabels:
                              description: Labels and the values that they must have.
                              type: object
                              additionalProperties:
                                type: string
                                nullable: true
                              nullable: true
                            matchExpressions:
                              description: Further requirements on labels.
                              type: array
                              items:
                                description: 'One condition on a label: In, NotIn, Exists or DoesNotExist.'
                                type: object
                                properties:
                                  key:
                                    description: The label.
                                    type: string
                                  operator:
                                    description: In, NotIn, Exists or DoesNotExist.
                                    type: string
                                  values:
                                    description: The values for In and NotIn, none for Exists and DoesNotExist.
                                    type: array
                                    items:
                                      type: string
                                    nullable: true
                                required:
                                - key
                                - operator
                              nullable: true
                          nullable: true
                        namespaceSelector:
                          description: The namespaces of these pods; by default that of the policy.
                          type: object
                          properties:
                            matchLabels:
                              description: Labels and the values that they must have.
                              type: object
                              additionalProperties:
                                type: string
                                nullable: true
                              nullable: true
                            matchExpressions:
                              description: Further requirements on labels.
                              type: array
                              items:
                                description: 'One condition on a label: In, NotIn, Exists or DoesNotExist.'
                                type: object
                                properties:
                                  key:
                                    description: The label.
                                    type: string
                                  operator:
                                    description: In, NotIn, Exists or DoesNotExist.
                                    type: string
                                  values:
                                    description: The values for In and NotIn, none for Exists and DoesNotExist.
                                    type: array
                                    items:
                                      type: string
                                    nullable: true
                                required:
                                - key
                                - operator
                              nullable: true
                          nullable: true
                        ipBlock:
                          description: Addresses, instead of the two selectors.
                          type: object
                          properties:
                            cidr:
                              description: The range, such as 192.0.2.0/24.
                              type: string
                            except:
                              description: Smaller ranges within it that are left out.
                              type: array
                              items:
                                type: string
                              nullable: true
                          required:
                          - cidr
                          nullable: true
                    maxItems: 64
                    x-kubernetes-list-type: atomic
                    nullable: true
                nullable: true
              backup:
                description: Backups, which capture all shards at the same moment. A change restarts no server.
                type: object
                properties:
                  enabled:
                    description: Set this to false to decline the backups that the operator's clusterDefaults would add.
                    type: boolean
                    nullable: true
                  store:
                    description: Where backups are stored. Set one of volume, s3 and azure, unless the operator's clusterDefaults has a store.
                    type: object
                    properties:
                      volume:
                        description: A PVC. Deleting its namespace deletes the PVC, and may delete the backups.
                        type: object
                        properties:
                          claimName:
                            description: A PVC in the cluster's namespace.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                        - claimName
                        nullable: true
                      s3:
                        description: A bucket in S3 or an S3-compatible store.
                        type: object
                        properties:
                          bucket:
                            description: The name of an existing bucket.
                            type: string
                            minLength: 1
                            maxLength: 63
                          endpoint:
                            description: The URL of a store other than Amazon's, such as https://minio.example.com:9000.
                            type: string
                            minLength: 1
                            maxLength: 253
                            nullable: true
                          region:
                            description: The bucket's region. Defaults to that of the pod's identity, or else us-east-1.
                            type: string
                            minLength: 1
                            maxLength: 63
                            nullable: true
                          pathStyle:
                            description: Whether to use path-style URLs, not the bucket's hostname. Defaults to true if endpoint is set.
                            type: boolean
                            nullable: true
                          credentialsSecret:
                            description: A Secret with an access key. Without it, the Job uses the identity of job.serviceAccountName.
                            type: object
                            properties:
                              name:
                                description: The Secret's name.
                                type: string
                                minLength: 1
                                maxLength: 253
                              accessKeyIdKey:
                                description: The Secret key for the access key ID. Defaults to AWS_ACCESS_KEY_ID.
                                type: string
                                minLength: 1
                                maxLength: 63
                                nullable: true
                              secretAccessKeyKey:
                                description: The Secret key for the secret access key. Defaults to AWS_SECRET_ACCESS_KEY.
                                type: string
                                minLength: 1
                                maxLength: 63
                                nullable: true
                              sessionTokenKey:
                                description: The Secret key for a session token. Defaults to AWS_SESSION_TOKEN, if present.
                                type: string
                                minLength: 1
                                maxLength: 63
                                nullable: true
                            required:
                            - name
                            nullable: true
                          caSecret:
                            description: 'A Secret with the key ca.crt: the CA certificates to trust instead of the public ones.'
                            type: object
                            properties:
                              name:
                                description: The Secret's name.
                                type: string
                                minLength: 1
                                maxLength: 253
                            required:
                            - name
                            nullable: true
                          serverSideEncryption:
                            description: "The server-side encryption of new files: AES256, aws:kms or aws:kms:dsse. Defaults to aws:kms if kmsKeyId is set, or else to the bucket's default."
                            type: string
                            minLength: 1
                            maxLength: 63
                            nullable: true
                          kmsKeyId:
                            description: The id, ARN or alias of the KMS key with which the bucket encrypts new files.
                            type: string
                            minLength: 1
                            maxLength: 300
                            nullable: true
                        required:
                        - bucket
                        nullable: true
                      azure:
                        description: A container of Azure Blob Storage.
                        type: object
                        properties:
                          container:
                            description: The name of an existing container.
                            type: string
                            minLength: 1
                            maxLength: 63
                          credentialsSecret:
                            description: A Secret with a connection string, which has an account key or a SAS. Set this or endpoint.
                            type: object
                            properties:
                              name:
                                description: The Secret's name.
                                type: string
                                minLength: 1
                                maxLength: 253
                              connectionStringKey:
                                description: The Secret key for the connection string. Defaults to AZURE_STORAGE_CONNECTION_STRING.
                                type: string
                                minLength: 1
                                maxLength: 63
                                nullable: true
                            required:
                            - name
                            nullable: true
                          endpoint:
                            description: The account's URL, such as https://ACCOUNT.blob.core.windows.net. The Job then uses the workload identity of job.serviceAccountName.
                            type: string
                            minLength: 1
                            maxLength: 253
                            nullable: true
                        required:
                        - container
                        nullable: true
                      prefix:
                        description: The folder in the volume, bucket or container. Clusters may share one.
                        type: string
                        minLength: 0
                        maxLength: 200
                        nullable: true
                      encryptionSecret:
                        description: 'The Secret with the encryption key. Keep a copy elsewhere: no backup can be read without its key.'
                        type: object
                        properties:
                          name:
                            description: The Secret's name.
                            type: string
                            minLength: 1
                            maxLength: 253
                          key:
                            description: The key in the Secret's data.
                            type: string
                            minLength: 1
                            maxLength: 253
                            default: password
                        required:
                        - name
                        nullable: true
                        x-kubernetes-map-type: atomic
                    nullable: true
                  schedule:
                    description: A five-field cron schedule, such as "0 3 * * *". If unset, only a RedisBackup triggers a backup.
                    type: string
                    minLength: 1
                    maxLength: 200
                    nullable: true
                  timeZone:
                    description: The schedule's time zone, such as Europe/Berlin. Defaults to UTC.
                    type: string
                    minLength: 1
                    maxLength: 64
                    nullable: true
                  keep:
                    description: 'Backup retention: a backup is kept while either limit covers it. The newest is always kept. Without limits, all are kept.'
                    type: object
                    properties:
                      last:
                        description: Number of most recent backups to keep.
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 10000
                        nullable: true
                      days:
                        description: Number of days to keep backups.
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 36500
                        nullable: true
                    nullable: true
                  continuous:
                    description: Archives every write to the store, for point-in-time recovery to any second.
                    type: object
                    properties:
                      enabled:
                        description: Whether the archiver runs. Disabling it deletes no files.
                        type: boolean
                      days:
                        description: The point-in-time recovery window, in days. Defaults to 7.
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 365
                        nullable: true
                    required:
                    - enabled
                    nullable: true
                  job:
                    description: Pod settings for backup Jobs and the archiver.
                    type: object
                    properties:
                      image:
                        description: An image of the operator's version. Defaults to the operator's own.
                        type: string
                        minLength: 1
                        maxLength: 1024
                        nullable: true
                      serviceAccountName:
                        description: The service account whose identity is used to access the store. It needs no RBAC permissions.
                        type: string
                        minLength: 1
                        maxLength: 253
                        nullable: true
                      resources:
                        description: CPU and memory of the pod. By default, it requests 100m, and its memory request and limit are 128Mi plus 12Mi for each shard beyond three.
                        type: object
                        properties:
                          limits:
                            description: 'Amounts that the container must not exceed, such as memory: 1Gi.'
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 64
                              pattern: '(a quantity such as 500m or 512Mi: write 2Gi, not 2GB){0}^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$'
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                              nullable: true
                            nullable: true
                          requests:
                            description: 'Amounts that the scheduler sets aside, such as cpu: 100m.'
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 64
                              pattern: '(a quantity such as 500m or 512Mi: write 2Gi, not 2GB){0}^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$'
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                              nullable: true
                            nullable: true
                        nullable: true
                      scratch:
                        description: Scratch space for a restore's replay. By default, the pod requests as much ephemeral storage as a server's memory limit, up to 4Gi.
                        type: object
                        properties:
                          size:
                            description: The amount of scratch space, requested as ephemeral storage unless claimName is set. With more space, more shards share one download of the history.
                            x-kubernetes-int-or-string: true
                            anyOf:
                            - type: integer
                            - type: string
                            maximum: 9007199254740991
                            minimum: 0
                          claimName:
                            description: A PVC in this namespace to use instead of ephemeral storage. It must not be a store's PVC.
                            type: string
                            minLength: 1
                            maxLength: 253
                            nullable: true
                        required:
                        - size
                        nullable: true
                      podLabels:
                        description: Additional labels of the Job and its pod.
                        type: object
                        additionalProperties:
                          type: string
                          nullable: true
                        maxProperties: 64
                        nullable: true
                      podAnnotations:
                        description: Annotations of the pod, such as those of a service mesh.
                        type: object
                        additionalProperties:
                          type: string
                          nullable: true
                        maxProperties: 64
                        nullable: true
                      env:
                        description: Additional environment variables, such as HTTPS_PROXY.
                        type: array
                        items:
                          description: An environment variable. Set value or valueFrom.
                          type: object
                          properties:
                            name:
                              description: The variable's name.
                              type: string
                              minLength: 1
                              maxLength: 253
                            value:
                              description: The value. Kubernetes expands $(NAME) references to earlier variables.
                              type: string
                              minLength: 0
                              maxLength: 8192
                              nullable: true
                            valueFrom:
                              description: The source of the value. Set secretKeyRef or configMapKeyRef.
                              type: object
                              properties:
                                secretKeyRef:
                                  description: A key of a Secret.
                                  type: object
                                  properties:
                                    name:
                                      description: The object's name.
                                      type: string
                                      nullable: true
                                    key:
                                      description: The key in its data.
                                      type: string
                                    optional:
                                      description: Whether the pod starts without the key.
                                      type: boolean
                                      nullable: true
                                  required:
                                  - key
                                  nullable: true
                                configMapKeyRef:
                                  description: A key of a ConfigMap.
                                  type: object
                                  properties:
                                    name:
                                      description: The object's name.
                                      type: string
                                      nullable: true
                                    key:
                                      description: The key in its data.
                                      type: string
                                    optional:
                                      description: Whether the pod starts without the key.
                                      type: boolean
                                      nullable: true
                                  required:
                                  - key
                                  nullable: true
                              nullable: true
                          required:
                          - name
                        maxItems: 64
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                        - name
                        nullable: true
                      scheduling:
                        description: Where the pod may run.
                        type: object
                        properties:
                          nodeSelector:
                            description: Labels that the node must have. Defaults to those of spec.scheduling; {} allows any node.
                            type: object
                            additionalProperties:
                              type: string
                              nullable: true
                            maxProperties: 64
                            nullable: true
                          tolerations:
                            description: Tolerations, in addition to those of spec.scheduling.
                            type: array
                            items:
                              description: A taint of hosts that a pod tolerates.
                              type: object
                              properties:
                                key:
                                  description: The key of the taint; absent means every key and needs the operator Exists.
                                  type: string
                                  nullable: true
                                operator:
                                  description: Exists or Equal; Equal is the default.
                                  type: string
                                  nullable: true
                                value:
                                  description: The value of the taint, for Equal.
                                  type: string
                                  nullable: true
                                effect:
                                  description: NoSchedule, PreferNoSchedule or NoExecute; absent means each of them.
                                  type: string
                                  nullable: true
                                tolerationSeconds:
                                  description: How long a NoExecute taint is tolerated before the pod is evicted, in seconds; absent means for ever.
                                  type: integer
                                  format: int64
                                  nullable: true
                            maxItems: 64
                            nullable: true
                          nodeRequirements:
                            description: Requirements on node labels, like the matchExpressions of a required node affinity.
                            type: array
                            items:
                              description: A requirement on one label or field.
                              type: object
                              properties:
                                key:
                                  description: The label or field.
                                  type: string
                                operator:
                                  description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                  type: string
                                values:
                                  description: The values for In and NotIn, none for Exists and DoesNotExist, one integer for Gt and Lt.
                                  type: array
                                  items:
                                    type: string
                                  nullable: true
                              required:
                              - key
                              - operator
                            maxItems: 16
                            nullable: true
                          priorityClassName:
                            description: The pod's priority class. Defaults to that of spec.scheduling for a follower, and to none for a Job.
                            type: string
                            minLength: 0
                            maxLength: 253
                            nullable: true
                        nullable: true
                    nullable: true
                nullable: true
              restoreFrom:
                description: Restores a backup with any number of shards, or RDB files, into a new cluster before clients may use it. It has no effect on an existing cluster, or on one whose volumes have keys.
                type: object
                properties:
                  backup:
                    description: A RedisBackup in this namespace.
                    type: string
                    minLength: 1
                    maxLength: 253
                    nullable: true
                  store:
                    description: Where the backup or the files are stored. Set one of volume, s3 and azure.
                    type: object
                    properties:
                      volume:
                        description: A PVC. Deleting its namespace deletes the PVC, and may delete the backups.
                        type: object
                        properties:
                          claimName:
                            description: A PVC in the cluster's namespace.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                        - claimName
                        nullable: true
                      s3:
                        description: A bucket in S3 or an S3-compatible store.
                        type: object
                        properties:
                          bucket:
                            description: The name of an existing bucket.
                            type: string
                            minLength: 1
                            maxLength: 63
                          endpoint:
                            description: The URL of a store other than Amazon's, such as https://minio.example.com:9000.
                            type: string
                            minLength: 1
                            maxLength: 253
                            nullable: true
                          region:
                            description: The bucket's region. Defaults to that of the pod's identity, or else us-east-1.
                            type: string
                            minLength: 1
                            maxLength: 63
                            nullable: true
                          pathStyle:
                            description: Whether to use path-style URLs, not the bucket's hostname. Defaults to true if endpoint is set.
                            type: boolean
                            nullable: true
                          credentialsSecret:
                            description: A Secret with an access key. Without it, the Job uses the identity of job.serviceAccountName.
                            type: object
                            properties:
                              name:
                                description: The Secret's name.
                                type: string
                                minLength: 1
                                maxLength: 253
                              accessKeyIdKey:
                                description: The Secret key for the access key ID. Defaults to AWS_ACCESS_KEY_ID.
                                type: string
                                minLength: 1
                                maxLength: 63
                                nullable: true
                              secretAccessKeyKey:
                                description: The Secret key for the secret access key. Defaults to AWS_SECRET_ACCESS_KEY.
                                type: string
                                minLength: 1
                                maxLength: 63
                                nullable: true
                              sessionTokenKey:
                                description: The Secret key for a session token. Defaults to AWS_SESSION_TOKEN, if present.
                                type: string
                                minLength: 1
                                maxLength: 63
                                nullable: true
                            required:
                            - name
                            nullable: true
                          caSecret:
                            description: 'A Secret with the key ca.crt: the CA certificates to trust instead of the public ones.'
                            type: object
                            properties:
                              name:
                                description: The Secret's name.
                                type: string
                                minLength: 1
                                maxLength: 253
                            required:
                            - name
                            nullable: true
                          serverSideEncryption:
                            description: "The server-side encryption of new files: AES256, aws:kms or aws:kms:dsse. Defaults to aws:kms if kmsKeyId is set, or else to the bucket's default."
                            type: string
                            minLength: 1
                            maxLength: 63
                            nullable: true
                          kmsKeyId:
                            description: The id, ARN or alias of the KMS key with which the bucket encrypts new files.
                            type: string
                            minLength: 1
                            maxLength: 300
                            nullable: true
                        required:
                        - bucket
                        nullable: true
                      azure:
                        description: A container of Azure Blob Storage.
                        type: object
                        properties:
                          container:
                            description: The name of an existing container.
                            type: string
                            minLength: 1
                            maxLength: 63
                          credentialsSecret:
                            description: A Secret with a connection string, which has an account key or a SAS. Set this or endpoint.
                            type: object
                            properties:
                              name:
                                description: The Secret's name.
                                type: string
                                minLength: 1
                                maxLength: 253
                              connectionStringKey:
                                description: The Secret key for the connection string. Defaults to AZURE_STORAGE_CONNECTION_STRING.
                                type: string
                                minLength: 1
                                maxLength: 63
                                nullable: true
                            required:
                            - name
                            nullable: true
                          endpoint:
                            description: The account's URL, such as https://ACCOUNT.blob.core.windows.net. The Job then uses the workload identity of job.serviceAccountName.
                            type: string
                            minLength: 1
                            maxLength: 253
                            nullable: true
                        required:
                        - container
                        nullable: true
                      prefix:
                        description: The folder in the volume, bucket or container. Clusters may share one.
                        type: string
                        minLength: 0
                        maxLength: 200
                        nullable: true
                      encryptionSecret:
                        description: 'The Secret with the encryption key. Keep a copy elsewhere: no backup can be read without its key.'
                        type: object
                        properties:
                          name:
                            description: The Secret's name.
                            type: string
                            minLength: 1
                            maxLength: 253
                          key:
                            description: The key in the Secret's data.
                            type: string
                            minLength: 1
                            maxLength: 253
                            default: password
                        required:
                        - name
                        nullable: true
                        x-kubernetes-map-type: atomic
                    nullable: true
                  id:
                    description: The id of a backup in the store, as slotwise backup list shows it, or latest.
                    type: string
                    minLength: 1
                    maxLength: 100
                    nullable: true
                  time:
                    description: The point in time to restore, with its time zone, such as 2027-01-12T09:41:07Z. Use latest for the newest archived second, or the latest backup if that is newer.
                    type: string
                    minLength: 1
                    maxLength: 40
                    nullable: true
                  cluster:
                    description: "The cluster whose latest backup or time is restored, if the store has several: its name, or a history's id."
                    type: string
                    minLength: 1
                    maxLength: 63
                    nullable: true
                  startEmptyIfNoBackup:
                    description: Starts the cluster empty if id or time is latest and the store has no backup and no history. One manifest then serves both the first install and a recovery. A store that cannot be read, or that has a damaged backup, never counts as empty.
                    type: boolean
                    nullable: true
                  files:
                    description: RDB files, append-only files and data folders in the store, or tar, tar.gz and zip archives of them. Of a master's and its replica's copies, the newer is used. Otherwise the first file that has a key wins.
                    type: array
                    items:
                      type: string
                    maxItems: 500
                    x-kubernetes-list-type: atomic
                    nullable: true
                  database:
                    description: The database to restore into database 0. Other databases are skipped. If unset, keys outside database 0 stop the restore.
                    type: integer
                    format: int32
                    minimum: 0
                    maximum: 2147483647
                    nullable: true
                  keys:
                    description: Patterns of the keys to restore, such as cart:*. By default, all keys are restored.
                    type: array
                    items:
                      type: string
                    maxItems: 64
                    x-kubernetes-list-type: atomic
                    nullable: true
                  job:
                    description: Pod settings for the restore Job.
                    type: object
                    properties:
                      image:
                        description: An image of the operator's version. Defaults to the operator's own.
                        type: string
                        minLength: 1
                        maxLength: 1024
                        nullable: true
                      serviceAccountName:
                        description: The service account whose identity is used to access the store. It needs no RBAC permissions.
                        type: string
                        minLength: 1
                        maxLength: 253
                        nullable: true
                      resources:
                        description: CPU and memory of the pod. By default, it requests 100m, and its memory request and limit are 128Mi plus 12Mi for each shard beyond three.
                        type: object
                        properties:
                          limits:
                            description: 'Amounts that the container must not exceed, such as memory: 1Gi.'
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 64
                              pattern: '(a quantity such as 500m or 512Mi: write 2Gi, not 2GB){0}^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$'
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                              nullable: true
                            nullable: true
                          requests:
                            description: 'Amounts that the scheduler sets aside, such as cpu: 100m.'
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 64
                              pattern: '(a quantity such as 500m or 512Mi: write 2Gi, not 2GB){0}^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$'
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                              nullable: true
                            nullable: true
                        nullable: true
                      scratch:
                        description: Scratch space for a restore's replay. By default, the pod requests as much ephemeral storage as a server's memory limit, up to 4Gi.
                        type: object
                        properties:
                          size:
                            description: The amount of scratch space, requested as ephemeral storage unless claimName is set. With more space, more shards share one download of the history.
                            x-kubernetes-int-or-string: true
                            anyOf:
                            - type: integer
                            - type: string
                            maximum: 9007199254740991
                            minimum: 0
                          claimName:
                            description: A PVC in this namespace to use instead of ephemeral storage. It must not be a store's PVC.
                            type: string
                            minLength: 1
                            maxLength: 253
                            nullable: true
                        required:
                        - size
                        nullable: true
                      podLabels:
                        description: Additional labels of the Job and its pod.
                        type: object
                        additionalProperties:
                          type: string
                          nullable: true
                        maxProperties: 64
                        nullable: true
                      podAnnotations:
                        description: Annotations of the pod, such as those of a service mesh.
                        type: object
                        additionalProperties:
                          type: string
                          nullable: true
                        maxProperties: 64
                        nullable: true
                      env:
                        description: Additional environment variables, such as HTTPS_PROXY.
                        type: array
                        items:
                          description: An environment variable. Set value or valueFrom.
                          type: object
                          properties:
                            name:
                              description: The variable's name.
                              type: string
                              minLength: 1
                              maxLength: 253
                            value:
                              description: The value. Kubernetes expands $(NAME) references to earlier variables.
                              type: string
                              minLength: 0
                              maxLength: 8192
                              nullable: true
                            valueFrom:
                              description: The source of the value. Set secretKeyRef or configMapKeyRef.
                              type: object
                              properties:
                                secretKeyRef:
                                  description: A key of a Secret.
                                  type: object
                                  properties:
                                    name:
                                      description: The object's name.
                                      type: string
                                      nullable: true
                                    key:
                                      description: The key in its data.
                                      type: string
                                    optional:
                                      description: Whether the pod starts without the key.
                                      type: boolean
                                      nullable: true
                                  required:
                                  - key
                                  nullable: true
                                configMapKeyRef:
                                  description: A key of a ConfigMap.
                                  type: object
                                  properties:
                                    name:
                                      description: The object's name.
                                      type: string
                                      nullable: true
                                    key:
                                      description: The key in its data.
                                      type: string
                                    optional:
                                      description: Whether the pod starts without the key.
                                      type: boolean
                                      nullable: true
                                  required:
                                  - key
                                  nullable: true
                              nullable: true
                          required:
                          - name
                        maxItems: 64
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                        - name
                        nullable: true
                      scheduling:
                        description: Where the pod may run.
                        type: object
                        properties:
                          nodeSelector:
                            description: Labels that the node must have. Defaults to those of spec.scheduling; {} allows any node.
                            type: object
                            additionalProperties:
                              type: string
                              nullable: true
                            maxProperties: 64
                            nullable: true
                          tolerations:
                            description: Tolerations, in addition to those of spec.scheduling.
                            type: array
                            items:
                              description: A taint of hosts that a pod tolerates.
                              type: object
                              properties:
                                key:
                                  description: The key of the taint; absent means every key and needs the operator Exists.
                                  type: string
                                  nullable: true
                                operator:
                                  description: Exists or Equal; Equal is the default.
                                  type: string
                                  nullable: true
                                value:
                                  description: The value of the taint, for Equal.
                                  type: string
                                  nullable: true
                                effect:
                                  description: NoSchedule, PreferNoSchedule or NoExecute; absent means each of them.
                                  type: string
                                  nullable: true
                                tolerationSeconds:
                                  description: How long a NoExecute taint is tolerated before the pod is evicted, in seconds; absent means for ever.
                                  type: integer
                                  format: int64
                                  nullable: true
                            maxItems: 64
                            nullable: true
                          nodeRequirements:
                            description: Requirements on node labels, like the matchExpressions of a required node affinity.
                            type: array
                            items:
                              description: A requirement on one label or field.
                              type: object
                              properties:
                                key:
                                  description: The label or field.
                                  type: string
                                operator:
                                  description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                  type: string
                                values:
                                  description: The values for In and NotIn, none for Exists and DoesNotExist, one integer for Gt and Lt.
                                  type: array
                                  items:
                                    type: string
                                  nullable: true
                              required:
                              - key
                              - operator
                            maxItems: 16
                            nullable: true
                          priorityClassName:
                            description: The pod's priority class. Defaults to that of spec.scheduling for a follower, and to none for a Job.
                            type: string
                            minLength: 0
                            maxLength: 253
                            nullable: true
                        nullable: true
                    nullable: true
                nullable: true
              follow:
                description: Makes the cluster replicate another Redis, for a migration or as a standby. The cluster is read-only until it is promoted. Removing this field does not promote it.
                type: object
                properties:
                  address:
                    description: "The source's HOST:PORT: a standalone server, a Sentinel, or any server of a cluster. The default port is 6379. It may be a URL without credentials, such as redis://old:6379/1, whose path is the database. rediss:// enables TLS."
                    type: string
                    minLength: 1
                    maxLength: 300
                    nullable: true
                  cluster:
                    description: A source RedisCluster in this namespace. Its address, password and CA certificates are found automatically.
                    type: string
                    minLength: 1
                    maxLength: 40
                    nullable: true
                  database:
                    description: The source database to copy into database 0. Other databases are skipped. If unset, keys outside database 0 stop the migration.
                    type: integer
                    format: int32
                    minimum: 0
                    maximum: 2147483647
                    nullable: true
                  keys:
                    description: Patterns of the keys to copy, such as cart:*. By default, all keys are copied.
                    type: array
                    items:
                      type: string
                    maxItems: 64
                    x-kubernetes-list-type: atomic
                    nullable: true
                  user:
                    description: The ACL user on the source. If unset, the default user.
                    type: string
                    minLength: 1
                    maxLength: 256
                    nullable: true
                  passwordSecret:
                    description: The Secret with the source user's password.
                    type: object
                    properties:
                      name:
                        description: The Secret's name.
                        type: string
                        minLength: 1
                        maxLength: 253
                      key:
                        description: The key in the Secret's data.
                        type: string
                        minLength: 1
                        maxLength: 253
                        default: password
                    required:
                    - name
                    nullable: true
                    x-kubernetes-map-type: atomic
                  tls:
                    description: Enables TLS to the source. With {}, public CA certificates are trusted.
                    type: object
                    properties:
                      caSecret:
                        description: The CA certificates that verify the source's certificates.
                        type: object
                        properties:
                          name:
                            description: The Secret's name.
                            type: string
                            minLength: 1
                            maxLength: 253
                          key:
                            description: The key in the Secret's data.
                            type: string
                            minLength: 1
                            maxLength: 253
                            default: ca.crt
                        required:
                        - name
                        nullable: true
                        x-kubernetes-map-type: atomic
                      certificateSecret:
                        description: A Secret with tls.crt and tls.key, for a source that asks clients for a certificate.
                        type: object
                        properties:
                          name:
                            description: The Secret's name.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                        - name
                        nullable: true
                      serverName:
                        description: The name to verify in every source server's certificate. Defaults to each server's own hostname, or else the host in address.
                        type: string
                        minLength: 1
                        maxLength: 253
                        nullable: true
                    x-kubernetes-map-type: atomic
                    nullable: true
                  sentinel:
                    description: Settings for a Sentinel that monitors several masters, or has its own password.
                    type: object
                    properties:
                      masterName:
                        description: The name under which the Sentinel monitors the master.
                        type: string
                        minLength: 1
                        maxLength: 256
                        nullable: true
                      passwordSecret:
                        description: The Secret with the Sentinel's own password.
                        type: object
                        properties:
                          name:
                            description: The Secret's name.
                            type: string
                            minLength: 1
                            maxLength: 253
                          key:
                            description: The key in the Secret's data.
                            type: string
                            minLength: 1
                            maxLength: 253
                            default: password
                        required:
                        - name
                        nullable: true
                        x-kubernetes-map-type: atomic
                    x-kubernetes-map-type: atomic
                    nullable: true
                  promote:
                    description: 'Starts the switchover, which cannot be undone. CloseSource makes the source read-only, and loses no write. WritersStopped confirms that nobody writes to a source that cannot be kept read-only; writes are still blocked where possible. With database or keys, it confirms that for the selected keys only, and blocks no writes. Force makes the cluster writable immediately, and does not touch the source: writes not yet copied are lost. Detach makes the cluster an independent, writable copy once that is complete, and leaves the source alone.'
                    type: string
                    nullable: true
                    allOf:
                    - enum:
                      - CloseSource
                      - WritersStopped
                      - Force
                      - Detach
                  image:
                    description: The follower's Slotwise image. Defaults to the operator's.
                    type: string
                    minLength: 1
                    maxLength: 1024
                    nullable: true
                  resources:
                    description: CPU and memory of the follower. By default, it requests 250m, and its memory request and limit are 256Mi.
                    type: object
                    properties:
                      limits:
                        description: 'Amounts that the container must not exceed, such as memory: 1Gi.'
                        type: object
                        additionalProperties:
                          x-kubernetes-preserve-unknown-fields: true
                          minimum: 0
                          maximum: 9007199254740991
                          maxLength: 64
                          pattern: '(a quantity such as 500m or 512Mi: write 2Gi, not 2GB){0}^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$'
                          maxItems: 0
                          maxProperties: 0
                          not:
                            enum:
                            - true
                            - false
                            - []
                            - {}
                          nullable: true
                        nullable: true
                      requests:
                        description: 'Amounts that the scheduler sets aside, such as cpu: 100m.'
                        type: object
                        additionalProperties:
                          x-kubernetes-preserve-unknown-fields: true
                          minimum: 0
                          maximum: 9007199254740991
                          maxLength: 64
                          pattern: '(a quantity such as 500m or 512Mi: write 2Gi, not 2GB){0}^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$'
                          maxItems: 0
                          maxProperties: 0
                          not:
                            enum:
                            - true
                            - false
                            - []
                            - {}
                          nullable: true
                        nullable: true
                    nullable: true
                  podLabels:
                    description: Additional labels of the follower's pod, such as for the source's network policy.
                    type: object
                    additionalProperties:
                      type: string
                      nullable: true
                    maxProperties: 64
                    nullable: true
                  podAnnotations:
                    description: Annotations of the pod, such as those of a service mesh.
                    type: object
                    additionalProperties:
                      type: string
                      nullable: true
                    maxProperties: 64
                    nullable: true
                  env:
                    description: Additional environment variables.
                    type: array
                    items:
                      description: An environment variable. Set value or valueFrom.
                      type: object
                      properties:
                        name:
                          description: The variable's name.
                          type: string
                          minLength: 1
                          maxLength: 253
                        value:
                          description: The value. Kubernetes expands $(NAME) references to earlier variables.
                          type: string
                          minLength: 0
                          maxLength: 8192
                          nullable: true
                        valueFrom:
                          description: The source of the value. Set secretKeyRef or configMapKeyRef.
                          type: object
                          properties:
                            secretKeyRef:
                              description: A key of a Secret.
                              type: object
                              properties:
                                name:
                                  description: The object's name.
                                  type: string
                                  nullable: true
                                key:
                                  description: The key in its data.
                                  type: string
                                optional:
                                  description: Whether the pod starts without the key.
                                  type: boolean
                                  nullable: true
                              required:
                              - key
                              nullable: true
                            configMapKeyRef:
                              description: A key of a ConfigMap.
                              type: object
                              properties:
                                name:
                                  description: The object's name.
                                  type: string
                                  nullable: true
                                key:
                                  description: The key in its data.
                                  type: string
                                optional:
                                  description: Whether the pod starts without the key.
                                  type: boolean
                                  nullable: true
                              required:
                              - key
                              nullable: true
                          nullable: true
                      required:
                      - name
                    maxItems: 64
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                    - name
                    nullable: true
                  scheduling:
                    description: Where the pod may run.
                    type: object
                    properties:
                      nodeSelector:
                        description: Labels that the node must have. Defaults to those of spec.scheduling; {} allows any node.
                        type: object
                        additionalProperties:
                          type: string
                          nullable: true
                        maxProperties: 64
                        nullable: true
                      tolerations:
                        description: Tolerations, in addition to those of spec.scheduling.
                        type: array
                        items:
                          description: A taint of hosts that a pod tolerates.
                          type: object
                          properties:
                            key:
                              description: The key of the taint; absent means every key and needs the operator Exists.
                              type: string
                              nullable: true
                            operator:
                              description: Exists or Equal; Equal is the default.
                              type: string
                              nullable: true
                            value:
                              description: The value of the taint, for Equal.
                              type: string
                              nullable: true
                            effect:
                              description: NoSchedule, PreferNoSchedule or NoExecute; absent means each of them.
                              type: string
                              nullable: true
                            tolerationSeconds:
                              description: How long a NoExecute taint is tolerated before the pod is evicted, in seconds; absent means for ever.
                              type: integer
                              format: int64
                              nullable: true
                        maxItems: 64
                        nullable: true
                      nodeRequirements:
                        description: Requirements on node labels, like the matchExpressions of a required node affinity.
                        type: array
                        items:
                          description: A requirement on one label or field.
                          type: object
                          properties:
                            key:
                              description: The label or field.
                              type: string
                            operator:
                              description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                              type: string
                            values:
                              description: The values for In and NotIn, none for Exists and DoesNotExist, one integer for Gt and Lt.
                              type: array
                              items:
                                type: string
                              nullable: true
                          required:
                          - key
                          - operator
                        maxItems: 16
                        nullable: true
                      priorityClassName:
                        description: The pod's priority class. Defaults to that of spec.scheduling for a follower, and to none for a Job.
                        type: string
                        minLength: 0
                        maxLength: 253
                        nullable: true
                    nullable: true
                nullable: true
              readOnly:
                description: Whether the cluster rejects writes from clients. A change restarts no server.
                type: boolean
                nullable: true
            required:
            - shards
            x-kubernetes-validations:
            - rule: self.shards != 0
              message: 'shards must be 1 to 500, because no shard would be left to hold the keys: set spec.paused to true to stop all changes, or delete the RedisCluster to remove its pods'
              fieldPath: .shards
            - rule: self.shards * (1 + self.replicasPerShard) <= 1000
              message: 'shards x (1 + replicasPerShard) must not exceed 1000, the size up to which the gossip of Redis Cluster is sound: ask for fewer shards or replicas'
              fieldPath: .shards
            - rule: "!has(self.config) || !has(self.config.min__dash__replicas__dash__to__dash__write) || string(self.config.min__dash__replicas__dash__to__dash__write) == '0' || (string(self.config.min__dash__replicas__dash__to__dash__write).matches('^[1-5]$') && int(string(self.config.min__dash__replicas__dash__to__dash__write)) < self.replicasPerShard)"
              message: 'config.min-replicas-to-write must be 0 or less than replicasPerShard, else a shard that loses one replica refuses every write: lower it or add replicas'
              fieldPath: .config
            - rule: "!has(self.users) || self.users.all(user, user.name != 'default' && !user.name.startsWith('slotwise-'))"
              message: "users must not name default, whose password is that of spec.auth, nor a user that begins with slotwise-, as the operator's own do: choose another name"
              fieldPath: .users
            - rule: '!has(self.users) || self.users.all(user, (has(user.generatePassword) && user.generatePassword) || (has(user.passwordSecrets) && size(user.passwordSecrets) > 0))'
              message: 'users need a password each: set generatePassword to true, or name a Secret in passwordSecrets'
              fieldPath: .users
            - rule: "!has(self.users) || self.users.all(user, !has(user.rules) || !user.rules.matches('(?i)(^| )([><#!]|(on|off|nopass|reset|resetpass)( |$))'))"
              message: "users[].rules say what a user may do, not how it logs in: leave out passwords, on, off, nopass, reset and resetpass, and name the password's Secret in passwordSecrets"
              fieldPath: .users
            - rule: '!has(self.tls) || !has(self.tls.secretName) || !has(self.tls.certManager)'
              message: 'tls can have only one source of its certificate: remove secretName or certManager, or both for a generated certificate'
              fieldPath: .tls
            - rule: "!has(self.tls) || !has(self.tls.certManager) || has(self.tls.certManager.group) || self.tls.certManager.kind in ['Issuer', 'ClusterIssuer']"
              message: 'tls.certManager.kind must be Issuer or ClusterIssuer unless it names an external issuer: correct the kind, or set tls.certManager.group'
              fieldPath: .tls.certManager.kind
            - rule: '!has(self.metrics) || !self.metrics.enabled || self.metrics.port < 6379 || (self.metrics.port > 6381 && self.metrics.port < 20000) || self.metrics.port > 29999'
              message: 'metrics.port must not be 6379 to 6381 or 20000 to 29999, because the servers listen there: choose another port, such as 9121'
              fieldPath: .metrics.port
            - rule: "!has(self.access) || self.access.type != 'NodePort' || !has(self.access.loadBalancerSourceRanges) || self.access.loadBalancerSourceRanges.size() == 0"
              message: 'access.loadBalancerSourceRanges needs type LoadBalancer, because nothing keeps others from a node port: remove it and use a firewall, or change the type'
              fieldPath: .access.loadBalancerSourceRanges
            - rule: "!has(self.recovery) || !has(self.recovery.nodeLoss) || self.recovery.nodeLoss != 'Fast' || self.replicasPerShard > 0"
              message: 'recovery.nodeLoss Fast needs a replica that can take over: raise replicasPerShard, or remove nodeLoss'
              fieldPath: .recovery.nodeLoss
          status:
            description: The most recently observed state of the cluster.
            type: object
            properties:
              observedGeneration:
                description: The metadata.generation that this status reflects. If it is lower than metadata.generation, the operator has not reconciled the latest change yet.
                type: integer
                format: int64
              conditions:
                description: "The cluster's conditions. Ready, Reconciling and Stalled follow the kstatus conventions. SlotsCovered, ReplicasInSync, Balanced and QuorumSafe report health. QuorumSafe is True if all slots would accept writes again, without manual intervention, after the loss of any one node or zone. Spec fields add conditions: storage adds VolumeNearlyFull, which is True when a volume is 80% full (at 95%, no slot is migrated there and no pod is replaced); auth adds PasswordRequired; secureBus adds BusSecured; tls adds Encrypted and CertificateExpiring, which is True when under a third of the certificate's lifetime is left; access adds Exposed; backup adds BackupOverdue and BackupHeld; backup.continuous adds Archiving; restoreFrom adds Restored; follow adds Following and Promotable; autoscaling adds Autoscaled. Meshed is present in a service mesh, ClientsRestricted where another NetworkPolicy isolates the pods, Ephemeral where the default volumes lack a StorageClass, ReadOnly while writes are refused, and Skewed while the shards' memory use or load is unequal."
                type: array
                items:
                  description: A condition as kstatus and kubectl wait read it.
                  type: object
                  properties:
                    type:
                      description: What the condition is about, such as Ready.
                      type: string
                    status:
                      description: True, False or Unknown.
                      type: string
                    observedGeneration:
                      description: The metadata.generation that the condition is about.
                      type: integer
                      format: int64
                    lastTransitionTime:
                      description: When status changed last.
                      type: string
                      format: date-time
                    reason:
                      description: Why, in one CamelCase word for programs.
                      type: string
                    message:
                      description: Why, in a sentence for people.
                      type: string
                  required:
                  - type
                  - status
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - type
              defaults:
                description: The defaults that apply, as a partial spec. They were decided when the cluster was created, and fill the fields that its spec leaves unset.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              shardCount:
                description: The number of existing shards, including those being added or removed. The scale subresource reads it.
                type: integer
                format: int32
              desiredShards:
                description: The number of shards that autoscaling has chosen. Absent if it equals spec.shards.
                type: integer
                format: int32
              selector:
                description: A label selector that matches one pod of each shard. Autoscalers read it through the scale subresource.
                type: string
              slotsAssigned:
                description: The number of hash slots that a reachable master owns, out of 16384.
                type: integer
                format: int32
              readyNodes:
                description: 'The number of ready Redis servers (not Kubernetes nodes) in the cluster: masters that are serving, and replicas whose link to their master is up.'
                type: integer
                format: int32
              ready:
                description: The number of ready servers out of the desired number, such as 6/6.
                type: string
              slots:
                description: The number of assigned slots out of all slots, such as 16384/16384.
                type: string
              shards:
                description: The master, replicas and slots of each shard, by index.
                type: array
                items:
                  description: The state of one shard, as its servers report it.
                  type: object
                  properties:
                    index:
                      description: The shard's index, from 0.
                      type: integer
                      format: int32
                    master:
                      description: The name of the current master's pod. Absent while the shard has no master.
                      type: string
                    replicas:
                      description: The names of the current replicas' pods.
                      type: array
                      items:
                        type: string
                      x-kubernetes-list-type: atomic
                    slots:
                      description: The hash slots that the shard owns, as ranges such as 0-5460.
                      type: string
                  required:
                  - index
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - index
              volumeSize:
                description: The largest size requested for any of the cluster's PVCs. Absent until every server has a volume.
                type: string
                minLength: 0
                maxLength: 32
              externalAddress:
                description: The seed address for clients outside Kubernetes, as HOST:PORT. Absent without spec.access, and while its Service has no address.
                type: string
              binding:
                description: The Secret with the connection details for applications, in the format of the Service Binding specification. Absent until a server accepts its credentials.
                type: object
                properties:
                  name:
                    description: The Secret's name.
                    type: string
                    minLength: 1
                    maxLength: 253
                required:
                - name
              lastBackupTime:
                description: The time at which the last successful backup was taken.
                type: string
                format: date-time
              history:
                description: The time ranges available for point-in-time recovery. May be absent while no archiver responds.
                type: object
                properties:
                  ranges:
                    description: The last ten time ranges in which every second can be restored, oldest first. To see all, run slotwise backup list.
                    type: array
                    items:
                      description: A time range in which every second can be restored.
                      type: object
                      properties:
                        from:
                          description: 'The start of the range: the first second that can be restored.'
                          type: string
                          format: date-time
                        to:
                          description: 'The end of the range: the last second that can be restored. Absent while the range is still growing.'
                          type: string
                          format: date-time
                    x-kubernetes-list-type: atomic
                  flushes:
                    description: The last ten FLUSHALL or FLUSHDB commands, oldest first.
                    type: array
                    items:
                      description: A flush of at least one shard.
                      type: object
                      properties:
                        at:
                          description: The time at which the archiver received the command.
                          type: string
                          format: date-time
                        before:
                          description: The point in time to restore to undo the flush. Absent if the history has no such point.
                          type: string
                          format: date-time
                    x-kubernetes-list-type: atomic
              operation:
                description: The operation in progress, such as scaling or a rolling update. Absent if there is none.
                type: object
                properties:
                  kind:
                    description: The type of operation, such as Forming, ScalingOut, ScalingIn, Rebalancing or Updating.
                    type: string
                  slotsRemaining:
                    description: The number of slots left to migrate. Absent if the operation migrates no slots.
                    type: integer
                    format: int32
                  podsRemaining:
                    description: The number of pods left to replace. Absent if the operation replaces no pods.
                    type: integer
                    format: int32
                  startTime:
                    description: The time at which the operation started.
                    type: string
                    format: date-time
                required:
                - kind
            default:
              observedGeneration: -1
        required:
        - spec
        x-kubernetes-validations:
        - rule: self.metadata.name.size() <= 40
          message: 'metadata.name must have at most 40 characters, because the names and labels of pods are made from it: choose a shorter name'
        - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
          message: 'metadata.name must begin with a letter and hold only lower-case letters, digits and inner hyphens, because Services are named by it: choose such a name'
        - rule: '(has(oldSelf.spec.storage) && has(oldSelf.spec.storage.enabled) && !oldSelf.spec.storage.enabled) || ((has(self.spec.storage) && has(self.spec.storage.enabled) && !self.spec.storage.enabled) ? !has(self.status) || !has(self.status.volumeSize) : has(self.spec.storage) || !has(oldSelf.spec.storage) || (has(self.status) && (has(self.status.defaults) || !has(self.status.volumeSize))))'
          message: 'storage cannot be removed once every server has a volume: put it back. To keep keys in memory alone, make a new RedisCluster and move them by its spec.follow.cluster'
          fieldPath: .spec.storage
