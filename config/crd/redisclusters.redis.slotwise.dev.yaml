apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: redisclusters.redis.slotwise.dev
  annotations:
    slotwise.dev/version: 0.1.0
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
        description: 'A Redis Cluster: shards of one master and its replicas, which share the 16384 hash slots. Apply it to have the cluster made, change it to have the cluster changed without losing a key, delete it to have the cluster deleted.'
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
            description: What the cluster shall be. Every field may be changed at any time unless it says otherwise.
            type: object
            properties:
              shards:
                description: Number of shards, 1 to 500; the scale subresource sets it. More shards are added and filled, fewer are emptied and removed from the highest index down, without losing a key. With 1 or 2 shards there is no majority of masters to vote when one fails, see recovery.quorumLoss. shards x (1 + replicasPerShard) must not exceed 1000, the size up to which the gossip of Redis Cluster is sound.
                type: integer
                format: int32
                minimum: 1
                maximum: 500
              autoscaling:
                description: Lets the operator choose the number of shards; shards is then only the number to begin with. It needs a memory limit. When this field is removed, the shards stay until shards is changed.
                type: object
                properties:
                  minShards:
                    description: The fewest shards, 1 to 500.
                    type: integer
                    format: int32
                    minimum: 1
                    maximum: 500
                  maxShards:
                    description: The most shards, 1 to 500.
                    type: integer
                    format: int32
                    minimum: 1
                    maximum: 500
                  targetMemoryPercent:
                    description: The memory of a master above which the cluster grows, in percent of the memory limit, 10 to 90. It has to be below maxMemoryPercent. By default, 70 % of maxmemory. Keys that may be evicted make no cluster grow.
                    type: integer
                    format: int32
                    minimum: 10
                    maximum: 90
                  targetCpuPercent:
                    description: The mean processor time of the masters above which the cluster grows, 10 to 90, in percent of one core or of a lower processor limit.
                    type: integer
                    format: int32
                    minimum: 10
                    maximum: 90
                    default: 70
                  shrinkAfterSeconds:
                    description: How long a shard has to be needless before it is removed, 15 to 7200.
                    type: integer
                    format: int32
                    minimum: 15
                    maximum: 7200
                    default: 900
                required:
                - minShards
                - maxShards
              replicasPerShard:
                description: Number of replicas of each master, 0 to 5. With 0, a pod that ends takes its slots away until it is back, and without storage the keys in them are lost.
                type: integer
                format: int32
                minimum: 0
                maximum: 5
                default: 1
              image:
                description: "The server's image, such as docker.io/library/redis:7.2: Redis 7.0 to 8.x or Valkey 7.2 to 9. It has no default, because a default that moved on with the operator would restart every cluster that relied on it. A change replaces the pods one shard at a time, replicas first, each master after it handed over."
                type: string
                minLength: 1
                maxLength: 1024
              imagePullPolicy:
                description: 'When the image is pulled. By default Kubernetes decides: Always for the tag latest, else IfNotPresent.'
                type: string
                enum:
                - Always
                - IfNotPresent
                - Never
              imagePullSecrets:
                description: Secrets of the namespace with which the image is pulled.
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
              resources:
                description: 'CPU and memory of each server. Set a memory limit: maxmemory is derived from it, and without one a server may grow until it is OOM-killed. A change resizes the running pods where Kubernetes can do that, and else replaces them.'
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
                      pattern: ^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$
                      maxItems: 0
                      maxProperties: 0
                      not:
                        enum:
                        - true
                        - false
                        - []
                        - {}
                  requests:
                    description: 'Amounts that the scheduler sets aside, such as cpu: 100m.'
                    type: object
                    additionalProperties:
                      x-kubernetes-preserve-unknown-fields: true
                      minimum: 0
                      maximum: 9007199254740991
                      maxLength: 64
                      pattern: ^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$
                      maxItems: 0
                      maxProperties: 0
                      not:
                        enum:
                        - true
                        - false
                        - []
                        - {}
              paused:
                description: While true the cluster is observed and reported on, and nothing is changed, not even to repair it.
                type: boolean
                default: false
              storage:
                description: 'A volume for every server. Without it the servers are ephemeral: keys live in memory and in the replicas alone. Adding it later replaces the pods, replicas first. It cannot be removed once every server has a volume.'
                type: object
                properties:
                  size:
                    description: Size of each volume, such as 10Gi. Volumes grow in place where their class allows it. A smaller size gives each server a new volume, replicas first. An append-only file takes up to three times the memory limit while it is rewritten.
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
                  maxSize:
                    description: With this field, all volumes grow by half whenever one of them is 80 % full, up to this size. The storage class has to allow that.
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
                  storageClassName:
                    description: The storage class, or the default one of the Kubernetes cluster. An empty text asks for none, hence for volumes that were made by hand. A change gives each server a new volume, replicas first.
                    type: string
                    minLength: 0
                    maxLength: 253
                  whenDeleted:
                    description: Whether the volumes are kept or deleted when the RedisCluster is deleted. A new one of the same name, with at least as many shards, takes kept volumes and their keys over.
                    type: string
                    enum:
                    - Retain
                    - Delete
                    default: Retain
                  whenScaled:
                    description: Whether the volumes of shards and replicas that are removed from now on are kept or deleted. A removed shard's volumes hold no keys, as it was emptied before; those of a removed replica hold copies.
                    type: string
                    enum:
                    - Retain
                    - Delete
                    default: Retain
                required:
                - size
              config:
                description: "Settings of redis.conf, such as maxmemory-policy: allkeys-lru. What the server can change while it runs is changed live on every server and read back, the rest by replacing pods. Settings that the operator owns are refused: addresses and ports, the cluster's own files, users, TLS, replication, modules. Values are written as in redis.conf; true is yes and false is no, and quotes within the quotes of YAML do not belong to a value."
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
                  appenddirname:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  appendfilename:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  bind:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  busy-reply-threshold:
                    description: Milliseconds after which a slow script may be ended, 1 to 30000.
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-allow-replica-migration:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-announce-bus-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-announce-client-ipv4:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-announce-client-ipv6:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-announce-client-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-announce-client-tls-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-announce-hostname:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-announce-human-nodename:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-announce-ip:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-announce-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-announce-tls-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-config-file:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-databases:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-enabled:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-node-timeout:
                    description: Milliseconds after which a silent server is taken for failed, 2000 to 60000.
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-replica-no-failover:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-replica-validity-factor:
                    description: For how many of these times a replica may have been without its master and still take over, 1 to 99999.
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-slave-no-failover:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  cluster-slave-validity-factor:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  daemonize:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  dbfilename:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  dir:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  include:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  loadmodule:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  logfile:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  lua-time-limit:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  masterauth:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  masteruser:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  min-replicas-to-write:
                    description: How many replicas must be there for a master to take writes, fewer than replicasPerShard.
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  min-slaves-max-lag:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  min-slaves-to-write:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  pidfile:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  primaryauth:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  primaryuser:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  proc-title-template:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  protected-mode:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  rename-command:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  repl-ping-slave-period:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  replica-announce-ip:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  replica-announce-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  replicaof:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  requirepass:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  slave-announce-ip:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  slave-announce-port:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  slave-ignore-maxmemory:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  slave-lazy-flush:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  slave-priority:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  slave-read-only:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  slave-serve-stale-data:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  slaveof:
                    description: 'An old name: write the new one.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  supervised:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-auth-clients:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-auth-clients-user:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-auto-reload-interval:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-ca-cert-dir:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-ca-cert-file:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-cert-file:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-ciphers:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-ciphersuites:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-client-cert-file:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-client-key-file:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-client-key-file-pass:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-cluster:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-dh-params-file:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-key-file:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-key-file-pass:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-port:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-prefer-server-ciphers:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-protocols:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-replication:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-session-cache-size:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-session-cache-timeout:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  tls-session-caching:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  unixsocket:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  unixsocketperm:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
                  user:
                    description: 'Set by the operator: leave it out.'
                    x-kubernetes-int-or-string: true
                    anyOf:
                    - type: integer
                    - type: string
                    maximum: 9007199254740991
                    maxLength: 1024
              modules:
                description: Modules, such as JSON and search; without this field servers load none. A change replaces the pods. Clients get a module's commands once all servers have the module. A module that still has keys is not removed.
                type: object
                properties:
                  fromImage:
                    description: 'Loads the modules that the image brings, as its entrypoint would: those in /usr/local/lib/redis/modules (redis:8) and /usr/lib/valkey (valkey-bundle).'
                    type: boolean
                    default: false
                  load:
                    description: Modules to load, in this order and after those of the image. An entry replaces the image's module with the same file name, and so gives that module arguments.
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
                          description: "The module's arguments, one word each: without spaces, quotes, backslashes and $. Everybody who may read pods can read them."
                          type: array
                          items:
                            type: string
                          maxItems: 32
                          x-kubernetes-list-type: atomic
                        dataTypes:
                          description: What TYPE answers for the module's keys. Such keys then do not keep another module from being removed. The modules of the official images need no entry.
                          type: array
                          items:
                            type: string
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                      required:
                      - path
                    maxItems: 16
                    x-kubernetes-list-type: atomic
              maxMemoryPercent:
                description: maxmemory as a share of the memory limit, in percent, 1 to 95. Default 75, or 60 with storage, because a fork that writes to disk copies the pages that change meanwhile. Without effect where there is no memory limit.
                type: integer
                format: int32
                minimum: 1
                maximum: 95
              terminationGracePeriodSeconds:
                description: Seconds that a server has to hand over, pass on its last writes and save before it is killed, 45 to 3600. A master whose next replica is still copying uses all but 25 of them. A change replaces the pods.
                type: integer
                format: int64
                minimum: 45
                maximum: 3600
                default: 90
              scheduling:
                description: Where the pods may run.
                type: object
                properties:
                  nodeSelector:
                    description: Labels that a node must carry.
                    type: object
                    additionalProperties:
                      type: string
                    maxProperties: 64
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
                        operator:
                          description: Exists or Equal; Equal is the default.
                          type: string
                        value:
                          description: The value of the taint, for Equal.
                          type: string
                        effect:
                          description: NoSchedule, PreferNoSchedule or NoExecute; absent means each of them.
                          type: string
                        tolerationSeconds:
                          description: How long a NoExecute taint is tolerated before the pod is evicted, in seconds; absent means for ever.
                          type: integer
                          format: int64
                    maxItems: 64
                  affinity:
                    description: Affinity and anti-affinity to nodes and pods, beside what the fields hosts and zones ask for.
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
                                        required:
                                        - key
                                        - operator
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
                                        required:
                                        - key
                                        - operator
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
                                        required:
                                        - key
                                        - operator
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
                                        required:
                                        - key
                                        - operator
                              required:
                              - weight
                              - preference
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
                                        required:
                                        - key
                                        - operator
                                namespaces:
                                  description: The namespaces of the pods; by default that of the pod itself.
                                  type: array
                                  items:
                                    type: string
                                namespaceSelector:
                                  description: The labels of the namespaces of the pods; an empty one selects all.
                                  type: object
                                  properties:
                                    matchLabels:
                                      description: Labels and the values that they must have.
                                      type: object
                                      additionalProperties:
                                        type: string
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
                                        required:
                                        - key
                                        - operator
                                topologyKey:
                                  description: The label of hosts whose equal values make the same place, such as kubernetes.io/hostname.
                                  type: string
                              required:
                              - topologyKey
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
                                            required:
                                            - key
                                            - operator
                                    namespaces:
                                      description: The namespaces of the pods; by default that of the pod itself.
                                      type: array
                                      items:
                                        type: string
                                    namespaceSelector:
                                      description: The labels of the namespaces of the pods; an empty one selects all.
                                      type: object
                                      properties:
                                        matchLabels:
                                          description: Labels and the values that they must have.
                                          type: object
                                          additionalProperties:
                                            type: string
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
                                            required:
                                            - key
                                            - operator
                                    topologyKey:
                                      description: The label of hosts whose equal values make the same place, such as kubernetes.io/hostname.
                                      type: string
                                  required:
                                  - topologyKey
                              required:
                              - weight
                              - podAffinityTerm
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
                                        required:
                                        - key
                                        - operator
                                namespaces:
                                  description: The namespaces of the pods; by default that of the pod itself.
                                  type: array
                                  items:
                                    type: string
                                namespaceSelector:
                                  description: The labels of the namespaces of the pods; an empty one selects all.
                                  type: object
                                  properties:
                                    matchLabels:
                                      description: Labels and the values that they must have.
                                      type: object
                                      additionalProperties:
                                        type: string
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
                                        required:
                                        - key
                                        - operator
                                topologyKey:
                                  description: The label of hosts whose equal values make the same place, such as kubernetes.io/hostname.
                                  type: string
                              required:
                              - topologyKey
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
                                            required:
                                            - key
                                            - operator
                                    namespaces:
                                      description: The namespaces of the pods; by default that of the pod itself.
                                      type: array
                                      items:
                                        type: string
                                    namespaceSelector:
                                      description: The labels of the namespaces of the pods; an empty one selects all.
                                      type: object
                                      properties:
                                        matchLabels:
                                          description: Labels and the values that they must have.
                                          type: object
                                          additionalProperties:
                                            type: string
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
                                            required:
                                            - key
                                            - operator
                                    topologyKey:
                                      description: The label of hosts whose equal values make the same place, such as kubernetes.io/hostname.
                                      type: string
                                  required:
                                  - topologyKey
                              required:
                              - weight
                              - podAffinityTerm
                  topologySpreadConstraints:
                    description: Topology spread constraints, beside what the fields hosts and zones ask for.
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
                                required:
                                - key
                                - operator
                        matchLabelKeys:
                          description: Labels of the pod itself that the counted pods must share.
                          type: array
                          items:
                            type: string
                        nodeAffinityPolicy:
                          description: Honor counts only hosts that fit the pod's node selector and affinity, Ignore counts all; Honor is the default.
                          type: string
                        nodeTaintsPolicy:
                          description: Honor counts only hosts whose taints the pod tolerates, Ignore counts all; Ignore is the default.
                          type: string
                      required:
                      - maxSkew
                      - topologyKey
                      - whenUnsatisfiable
                    maxItems: 16
                  priorityClassName:
                    description: The priority class of the pods.
                    type: string
                    minLength: 0
                    maxLength: 253
                  hosts:
                    description: 'Whether pods of one shard are kept on different nodes: if possible, always (a pod waits until a node is free), or not.'
                    type: string
                    enum:
                    - Preferred
                    - Required
                    - None
                    default: Preferred
                  zones:
                    description: 'Whether pods of one shard are kept in different zones: if possible, always (a pod waits until a zone is free), or not. Unless this is None or you give a spread constraint for zones, all pods prefer the emptiest zone.'
                    type: string
                    enum:
                    - Preferred
                    - Required
                    - None
                    default: Preferred
                  respread:
                    description: Whether the cluster is spread again when nothing else is to be done. Masters that share a node or a zone hand over. If that cannot make the cluster survive the loss of any node or zone, replicas move.
                    type: boolean
                    default: true
              podTemplate:
                description: 'Merged into the template of every pod, lists by name: labels, annotations, sidecar containers, volumes. The container redis may add env and volumeMounts only. hostNetwork, hostPID, hostIPC, privileged containers and the like are refused. A change replaces the pods. The NetworkPolicy of the cluster blocks the ports of sidecars: one of your own that selects the label slotwise.dev/cluster opens them.'
                type: object
                x-kubernetes-preserve-unknown-fields: true
              commonLabels:
                description: Labels for every object that is made for this cluster. A change replaces the pods.
                type: object
                additionalProperties:
                  type: string
                maxProperties: 32
              commonAnnotations:
                description: Annotations for every object that is made for this cluster. A change replaces the pods.
                type: object
                additionalProperties:
                  type: string
                maxProperties: 32
              rebalance:
                description: How slots are spread over the shards.
                type: object
                properties:
                  mode:
                    description: 'Auto moves slots whenever shards differ by more than the tolerance. Manual only empties shards that are to be removed: what else would be moved is shown in the condition Balanced, and moved once the annotation slotwise.dev/approve-rebalance names that plan.'
                    type: string
                    enum:
                    - Auto
                    - Manual
                    default: Auto
                  by:
                    description: 'What the shards get equal parts of: the number of Slots, which is the default, their Memory, or their Load. Memory and Load move slots when a shard stays more than 10 % from the mean. Load needs Valkey 8 or Redis 8.2.'
                    type: string
                    enum:
                    - Slots
                    - Memory
                    - Load
                  maxParallelMoves:
                    description: Moves that run at a time, each from another shard, 1 to 50. More is faster and takes more of the servers' time.
                    type: integer
                    format: int32
                    minimum: 1
                    maximum: 50
                    default: 4
                  tolerancePercent:
                    description: How far the slots of a shard may be from the mean before any are moved, in percent of the mean, 0 to 50. Once some move, all shards get their exact share; an empty shard is always filled. It applies only to a balance by Slots.
                    type: integer
                    format: int32
                    minimum: 0
                    maximum: 50
                    default: 2
              update:
                description: How pods are replaced.
                type: object
                properties:
                  maxParallelShards:
                    description: Shards that may be disturbed at a time, 1 to 50; evictions by others count. Fewer are, where the masters left would be no majority.
                    type: integer
                    format: int32
                    minimum: 1
                    maximum: 50
                    default: 1
                  paused:
                    description: While true no pod is replaced; everything else goes on.
                    type: boolean
                    default: false
              recovery:
                description: What the operator may do by itself when masters or slots are lost.
                type: object
                properties:
                  quorumLoss:
                    description: When so many masters are gone that no vote is possible. Auto promotes a replica without a vote, only once it is proven that the old master has ended, or that a lost half of four or more masters has stopped its writes; with 1 or 2 shards this is the only failover there is. Manual reports it and waits.
                    type: string
                    enum:
                    - Auto
                    - Manual
                    default: Auto
                  lostSlots:
                    description: When slots are lost, because every copy of their keys is gone. Manual reports it and waits, so that the volumes may be brought back. Reassign serves the slots again, empty. Without storage nothing can be brought back, and they are served again in any case.
                    type: string
                    enum:
                    - Manual
                    - Reassign
                    default: Manual
                  nodeLoss:
                    description: "When a master's node loses power or its network. Standard, the default, waits for cluster-node-timeout. Fast promotes a replica within 5 s, and a cut-off master stops taking writes within 3 s. The price of Fast: a master that loses its last replica refuses writes until the operator reacts. A change restarts no pod."
                    type: string
                    enum:
                    - Standard
                    - Fast
              auth:
                description: 'The password of clients. Without this field a cluster keeps what it has: none, unless one was set before. Set enabled to false to serve without a password again.'
                type: object
                properties:
                  enabled:
                    description: Whether clients need the password. A cluster that served without one goes on doing so for gracePeriod; clients that give the user name default with the password can log in from the first moment on.
                    type: boolean
                    default: false
                  passwordSecret:
                    description: Where the password is. Without it one is generated into the Secret NAME-auth, key password; delete that Secret to get another one.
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
                  gracePeriod:
                    description: How long old passwords, those of spec.users too, are accepted after they were replaced, such as 0s, 90s, 10m or 1h30m. Applications need that time to get the new one.
                    type: string
                    minLength: 2
                    maxLength: 16
                    x-kubernetes-validations:
                    - rule: self.matches(r'^([0-9]{1,3}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$')
                      message: 'must be whole hours, minutes and seconds, such as 90s or 1h30m: write 24h, not 1d'
                    default: 1h
              users:
                description: Further ACL users. They are set on running servers, and corrected when somebody changes them there. A user that is taken out of the list is deleted, and its connections end.
                type: array
                items:
                  description: An ACL user of the servers.
                  type: object
                  properties:
                    name:
                      description: The user's name. Names that begin with slotwise- are the operator's own, and the user default is that of spec.auth.
                      type: string
                      minLength: 1
                      maxLength: 63
                      x-kubernetes-validations:
                      - rule: self.matches(r'^[a-zA-Z0-9]([a-zA-Z0-9._-]*[a-zA-Z0-9])?$')
                        message: must consist of letters and digits, with dots, underscores or hyphens only between them
                    generatePassword:
                      description: Whether the operator generates a password for the user, into the Secret NAME-auth-USER with the keys username and password. Delete that Secret to get a new password.
                      type: boolean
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
                    rules:
                      description: 'What the user may do, in one line as ACL SETUSER takes it, such as "~orders:* &orders:* +@read +@write -@dangerous"; without passwords and without on and off. A server tries it first: what it refuses is changed nowhere.'
                      type: string
                      minLength: 0
                      maxLength: 4096
                      x-kubernetes-validations:
                      - rule: self.matches(r'^[^\x00-\x1f]*[\r\n]*$')
                        message: 'must be one line: in YAML, write >- and not |'
                      default: ""
                    binding:
                      description: Whether the user gets a Secret like NAME-binding, named NAME-binding-USER. It has the generated password, or else the first of passwordSecrets. If a user's name has capitals, dots or underscores, USER in the names of its Secrets has lower-case letters and hyphens instead, and ends with a hash.
                      type: boolean
                  required:
                  - name
                maxItems: 64
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
              deniedCommands:
                description: Commands that the user default may not call, such as [FLUSHALL, KEYS], in place of rename-command. A cluster has one database, so FLUSHALL and FLUSHDB are denied together. The users of spec.users have their own rules.
                type: array
                items:
                  description: A command that applications can do without.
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
              tls:
                description: Encryption between servers and with clients. It can be switched on and off while the cluster is in use. Clients use port 6381 for it, and reach every server by a name that the certificate has.
                type: object
                properties:
                  secretName:
                    description: A Secret of type kubernetes.io/tls with tls.crt, tls.key and ca.crt; its renewal is taken up live. The certificate has the names *.NAME-nodes.NAMESPACE.svc and NAME.NAMESPACE.svc, and may be used by servers and by clients, as the servers are both to each other.
                    type: string
                    minLength: 1
                    maxLength: 253
                  certManager:
                    description: 'Instead of secretName: an issuer of cert-manager. The operator creates the Certificate NAME-tls with the names of all pods and Services.'
                    type: object
                    properties:
                      name:
                        description: The issuer's name.
                        type: string
                        minLength: 1
                        maxLength: 253
                      kind:
                        description: Issuer, which is one of the namespace, ClusterIssuer, or the kind of an external issuer.
                        type: string
                        minLength: 1
                        maxLength: 63
                        default: Issuer
                      group:
                        description: The API group of an external issuer, such as awspca.cert-manager.io.
                        type: string
                        minLength: 1
                        maxLength: 253
                    required:
                    - name
                  caSecret:
                    description: CA certificates that are trusted beside those of ca.crt. Name them where the issuer leaves ca.crt out, or puts only an intermediate there, as with an offline root.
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
                  mode:
                    description: Whether clients must use TLS, or may also connect in the clear, as while they are moved over. A change replaces the pods.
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
              metrics:
                description: redis_exporter beside every server, for Prometheus. It has a user of its own that may read figures only, and works with and without TLS and passwords. A change replaces the pods.
                type: object
                properties:
                  enabled:
                    description: Whether every pod runs an exporter.
                    type: boolean
                    default: false
                  image:
                    description: 'The image of redis_exporter, by default quay.io/oliver006/redis_exporter:v1.88.0. Use 1.83 or later: older versions cannot switch off their endpoint /scrape.'
                    type: string
                    minLength: 1
                    maxLength: 1024
                  port:
                    description: The port on which the exporter serves /metrics by plain HTTP, 1024 to 65535. The servers use 6379 to 6381, and one of 20000 to 29999.
                    type: integer
                    format: int32
                    minimum: 1024
                    maximum: 65535
                    default: 9121
                  resources:
                    description: CPU and memory of each exporter. By default it requests 10m and 32Mi, and is limited to 128Mi. Where spec.resources limits the processor, both its requests and its limits are 100m and 128Mi, so that a Guaranteed pod stays one.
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
                          pattern: ^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$
                          maxItems: 0
                          maxProperties: 0
                          not:
                            enum:
                            - true
                            - false
                            - []
                            - {}
                      requests:
                        description: 'Amounts that the scheduler sets aside, such as cpu: 100m.'
                        type: object
                        additionalProperties:
                          x-kubernetes-preserve-unknown-fields: true
                          minimum: 0
                          maximum: 9007199254740991
                          maxLength: 64
                          pattern: ^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$
                          maxItems: 0
                          maxProperties: 0
                          not:
                            enum:
                            - true
                            - false
                            - []
                            - {}
              announce:
                description: With ServiceAddresses, every pod gets a ClusterIP Service, and its server announces that address. The address outlasts the pod, so clients follow restarts with their default settings. Clients must reach Services for that. Without this field, servers announce PodAddresses. A change restarts no server.
                type: string
                enum:
                - PodAddresses
                - ServiceAddresses
              access:
                description: Access from outside of the Kubernetes cluster, beside that from inside. It can be switched on and off while the cluster is in use, and restarts no server.
                type: object
                properties:
                  type:
                    description: Internal gives no access. NodePort and LoadBalancer make a Service of that type for every pod, POD-external, and one for a client's first connection, NAME-external.
                    type: string
                    enum:
                    - Internal
                    - NodePort
                    - LoadBalancer
                    default: Internal
                  hostname:
                    description: The name that clients are told instead of a Service's address, such as {pod}.redis.example.com. {pod} stands for the pod's name, and for the cluster's name in NAME-external. You make the names resolve, for example with external-dns and serviceAnnotations. With NodePort all pods may share a name, as their ports differ.
                    type: string
                    minLength: 1
                    maxLength: 253
                    x-kubernetes-validations:
                    - rule: self.matches(r'^([a-z0-9]|\{pod\})(([-a-z0-9]|\{pod\})*([a-z0-9]|\{pod\}))?(\.([a-z0-9]|\{pod\})(([-a-z0-9]|\{pod\})*([a-z0-9]|\{pod\}))?)*$')
                      message: must be a DNS name in lower case, without a port, such as {pod}.redis.example.com
                  announceHostname:
                    description: Has no effect, and is allowed only with type Internal. Use hostname.
                    type: string
                    minLength: 1
                    maxLength: 253
                  serviceAnnotations:
                    description: Annotations of these Services. {pod} in a value is replaced as in hostname.
                    type: object
                    additionalProperties:
                      type: string
                    maxProperties: 64
                  loadBalancerClass:
                    description: The class of the load balancers. Kubernetes cannot change it on a Service, so another class replaces the Services and their addresses. To remove the class, delete them yourself.
                    type: string
                    minLength: 1
                    maxLength: 253
                  loadBalancerSourceRanges:
                    description: The networks that load balancers admit, such as 203.0.113.0/24. By default they admit everybody.
                    type: array
                    items:
                      type: string
                    maxItems: 64
                    x-kubernetes-list-type: atomic
                  allocateLoadBalancerNodePorts:
                    description: Set it to false where load balancers lead straight to pods. By default each Service also gets a node port, to which source ranges do not apply.
                    type: boolean
                  externalTrafficPolicy:
                    description: Cluster, the default, lets every node pass connections on. With Local only the nodes of the gateway's pods do, which saves a hop.
                    type: string
                    enum:
                    - Cluster
                    - Local
                  firstNodePort:
                    description: Fixes the node ports, as a firewall may need it. NAME-external gets this port, and pod NAME-SHARD-ORDINAL gets firstNodePort + 1 + 6 x SHARD + ORDINAL. By default Kubernetes chooses them.
                    type: integer
                    format: int32
                    minimum: 1
                    maximum: 62535
                  firstLoadBalancerPort:
                    description: Gives each load balancer a port of its own, counted as with firstNodePort. k3s and k3d need that, as their load balancers share the addresses of the nodes. By default all have port 6379.
                    type: integer
                    format: int32
                    minimum: 1
                    maximum: 62535
                  gateway:
                    description: The pods behind these Services. They take the node selector, node affinity, tolerations and priority class of spec.scheduling.
                    type: object
                    properties:
                      replicas:
                        description: How many pods, 1 to 50. Each of them leads to every server.
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 50
                        default: 2
                      image:
                        description: Their image, by default the operator's own. It is pulled with spec.imagePullSecrets.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      resources:
                        description: CPU and memory of each. By default it requests 100m and 64Mi, and is limited to 512Mi.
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
                              pattern: ^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                          requests:
                            description: 'Amounts that the scheduler sets aside, such as cpu: 100m.'
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 64
                              pattern: ^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                      podLabels:
                        description: Further labels of the pods, as a policy or a service mesh may need them.
                        type: object
                        additionalProperties:
                          type: string
                        maxProperties: 64
                      podAnnotations:
                        description: Annotations of the pods.
                        type: object
                        additionalProperties:
                          type: string
                        maxProperties: 64
              networkPolicy:
                description: Narrows the NetworkPolicy NAME-bus, which otherwise admits everybody to the ports of clients and exporters. The operator, the gateway and the cluster's own pods always get through.
                type: object
                properties:
                  enabled:
                    description: With false, the operator makes no NetworkPolicy, and every pod may reach the gossip port unless a policy of your own closes it. Default true.
                    type: boolean
                  clients:
                    description: Who may reach the servers. Without the list everybody may. An empty list leaves it to your own policies.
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
                                required:
                                - key
                                - operator
                        namespaceSelector:
                          description: The namespaces of these pods; by default that of the policy.
                          type: object
                          properties:
                            matchLabels:
                              description: Labels and the values that they must have.
                              type: object
                              additionalProperties:
                                type: string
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
                                required:
                                - key
                                - operator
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
                          required:
                          - cidr
                    maxItems: 64
                    x-kubernetes-list-type: atomic
                  metrics:
                    description: Who may reach the exporters. Without the list everybody may. An empty list leaves it to your own policies.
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
                                required:
                                - key
                                - operator
                        namespaceSelector:
                          description: The namespaces of these pods; by default that of the policy.
                          type: object
                          properties:
                            matchLabels:
                              description: Labels and the values that they must have.
                              type: object
                              additionalProperties:
                                type: string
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
                                required:
                                - key
                                - operator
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
                          required:
                          - cidr
                    maxItems: 64
                    x-kubernetes-list-type: atomic
              backup:
                description: Backups of one moment for all shards. A change restarts no server.
                type: object
                properties:
                  store:
                    description: Where backups go. Set one of volume, s3 and azure.
                    type: object
                    properties:
                      volume:
                        description: A PersistentVolumeClaim. It goes with its namespace, and its backups may go with it.
                        type: object
                        properties:
                          claimName:
                            description: A PVC in the cluster's namespace.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                        - claimName
                      s3:
                        description: A bucket of S3, or of a store that is compatible with it.
                        type: object
                        properties:
                          bucket:
                            description: The bucket's name. The bucket has to exist.
                            type: string
                            minLength: 1
                            maxLength: 63
                          endpoint:
                            description: The URL of a store other than Amazon's, such as https://minio.example.com:9000.
                            type: string
                            minLength: 1
                            maxLength: 253
                          region:
                            description: The bucket's region. By default, that of the pod's identity, or else us-east-1.
                            type: string
                            minLength: 1
                            maxLength: 63
                          pathStyle:
                            description: Whether the bucket is in the path, and not in the hostname. By default true with an endpoint.
                            type: boolean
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
                                description: The key that has the access key's id. By default AWS_ACCESS_KEY_ID.
                                type: string
                                minLength: 1
                                maxLength: 63
                              secretAccessKeyKey:
                                description: The key that has the secret access key. By default AWS_SECRET_ACCESS_KEY.
                                type: string
                                minLength: 1
                                maxLength: 63
                              sessionTokenKey:
                                description: The key that has a session token. By default AWS_SESSION_TOKEN, if the Secret has that.
                                type: string
                                minLength: 1
                                maxLength: 63
                            required:
                            - name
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
                          serverSideEncryption:
                            description: "How the bucket encrypts new files: AES256, aws:kms or aws:kms:dsse. By default aws:kms with kmsKeyId, and else the bucket's own default."
                            type: string
                            minLength: 1
                            maxLength: 63
                          kmsKeyId:
                            description: The id, ARN or alias of the KMS key with which the bucket encrypts new files.
                            type: string
                            minLength: 1
                            maxLength: 300
                        required:
                        - bucket
                      azure:
                        description: A container of Azure Blob Storage.
                        type: object
                        properties:
                          container:
                            description: The container's name. The container has to exist.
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
                                description: The key that has the connection string. By default AZURE_STORAGE_CONNECTION_STRING.
                                type: string
                                minLength: 1
                                maxLength: 63
                            required:
                            - name
                          endpoint:
                            description: The account's URL, such as https://ACCOUNT.blob.core.windows.net. The Job then uses the workload identity of job.serviceAccountName.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                        - container
                      prefix:
                        description: The folder in the volume, bucket or container. Clusters may share one.
                        type: string
                        minLength: 0
                        maxLength: 200
                      encryptionSecret:
                        description: 'The key that encrypts the files. Keep a copy elsewhere: no backup can be read without its key.'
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
                  schedule:
                    description: Five fields of cron, such as "0 3 * * *". Without it, only a RedisBackup makes a backup.
                    type: string
                    minLength: 1
                    maxLength: 200
                  timeZone:
                    description: The zone of the schedule, such as Europe/Berlin. By default UTC.
                    type: string
                    minLength: 1
                    maxLength: 64
                  keep:
                    description: A backup stays while either limit keeps it, and the newest always. Without limits, all stay.
                    type: object
                    properties:
                      last:
                        description: So many of the newest backups.
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 10000
                      days:
                        description: The backups of so many days.
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 36500
                  continuous:
                    description: Archives every write to the store, so that any second can be restored.
                    type: object
                    properties:
                      enabled:
                        description: Whether an archiver runs. Switching it off deletes no file.
                        type: boolean
                      days:
                        description: For how many days a second can be restored. By default 7.
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 365
                    required:
                    - enabled
                  job:
                    description: The pod that makes a backup, and that of the archiver.
                    type: object
                    properties:
                      image:
                        description: An image of Slotwise. By default, the operator's own.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      serviceAccountName:
                        description: The service account whose identity reaches the store. It needs no RBAC permissions.
                        type: string
                        minLength: 1
                        maxLength: 253
                      resources:
                        description: By default, the pod requests 100m, and has 128Mi and 12Mi for each shard beyond three.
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
                              pattern: ^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                          requests:
                            description: 'Amounts that the scheduler sets aside, such as cpu: 100m.'
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 64
                              pattern: ^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                      scratch:
                        description: The disk on which a restore replays. By default, its pod requests as much of the node's disk as a server has memory, up to 4Gi.
                        type: object
                        properties:
                          size:
                            description: The pod requests so much ephemeral storage, unless it has a PVC. The more there is, the more shards share one download of the history.
                            x-kubernetes-int-or-string: true
                            anyOf:
                            - type: integer
                            - type: string
                            maximum: 9007199254740991
                            minimum: 0
                          claimName:
                            description: A PVC in this namespace, in place of the node's disk. It must not be that of a store.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                        - size
                      podLabels:
                        description: Further labels of the Job and its pod.
                        type: object
                        additionalProperties:
                          type: string
                        maxProperties: 64
                      podAnnotations:
                        description: Annotations of the pod, such as those of a service mesh.
                        type: object
                        additionalProperties:
                          type: string
                        maxProperties: 64
                      env:
                        description: Further environment variables, such as HTTPS_PROXY.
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
                              description: Its value. Kubernetes expands $(NAME) of earlier variables.
                              type: string
                              minLength: 0
                              maxLength: 8192
                            valueFrom:
                              description: Where its value is. Set secretKeyRef or configMapKeyRef.
                              type: object
                              properties:
                                secretKeyRef:
                                  description: A key of a Secret.
                                  type: object
                                  properties:
                                    name:
                                      description: The object's name.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                                    optional:
                                      description: Whether the pod starts without the key.
                                      type: boolean
                                  required:
                                  - key
                                configMapKeyRef:
                                  description: A key of a ConfigMap.
                                  type: object
                                  properties:
                                    name:
                                      description: The object's name.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                                    optional:
                                      description: Whether the pod starts without the key.
                                      type: boolean
                                  required:
                                  - key
                          required:
                          - name
                        maxItems: 64
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                        - name
                      scheduling:
                        description: Where the pod may run.
                        type: object
                        properties:
                          nodeSelector:
                            description: Labels that the node must carry. By default those of spec.scheduling; {} allows any node.
                            type: object
                            additionalProperties:
                              type: string
                            maxProperties: 64
                          tolerations:
                            description: Taints that the pod tolerates, beside those of spec.scheduling.
                            type: array
                            items:
                              description: A taint of hosts that a pod tolerates.
                              type: object
                              properties:
                                key:
                                  description: The key of the taint; absent means every key and needs the operator Exists.
                                  type: string
                                operator:
                                  description: Exists or Equal; Equal is the default.
                                  type: string
                                value:
                                  description: The value of the taint, for Equal.
                                  type: string
                                effect:
                                  description: NoSchedule, PreferNoSchedule or NoExecute; absent means each of them.
                                  type: string
                                tolerationSeconds:
                                  description: How long a NoExecute taint is tolerated before the pod is evicted, in seconds; absent means for ever.
                                  type: integer
                                  format: int64
                            maxItems: 64
                          nodeRequirements:
                            description: What the node's labels must fit, as the matchExpressions of a required node affinity.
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
                              required:
                              - key
                              - operator
                            maxItems: 16
                          priorityClassName:
                            description: The pod's priority class. By default a follower has that of spec.scheduling, and a Job none.
                            type: string
                            minLength: 0
                            maxLength: 253
                required:
                - store
              restoreFrom:
                description: Fills a new cluster before clients may use it, from a backup of any number of shards or from RDB files. It has no effect on a cluster that exists, or whose volumes have keys.
                type: object
                properties:
                  backup:
                    description: A RedisBackup in this namespace.
                    type: string
                    minLength: 1
                    maxLength: 253
                  store:
                    description: Where the backup or the files lie. Set one of volume, s3 and azure.
                    type: object
                    properties:
                      volume:
                        description: A PersistentVolumeClaim. It goes with its namespace, and its backups may go with it.
                        type: object
                        properties:
                          claimName:
                            description: A PVC in the cluster's namespace.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                        - claimName
                      s3:
                        description: A bucket of S3, or of a store that is compatible with it.
                        type: object
                        properties:
                          bucket:
                            description: The bucket's name. The bucket has to exist.
                            type: string
                            minLength: 1
                            maxLength: 63
                          endpoint:
                            description: The URL of a store other than Amazon's, such as https://minio.example.com:9000.
                            type: string
                            minLength: 1
                            maxLength: 253
                          region:
                            description: The bucket's region. By default, that of the pod's identity, or else us-east-1.
                            type: string
                            minLength: 1
                            maxLength: 63
                          pathStyle:
                            description: Whether the bucket is in the path, and not in the hostname. By default true with an endpoint.
                            type: boolean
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
                                description: The key that has the access key's id. By default AWS_ACCESS_KEY_ID.
                                type: string
                                minLength: 1
                                maxLength: 63
                              secretAccessKeyKey:
                                description: The key that has the secret access key. By default AWS_SECRET_ACCESS_KEY.
                                type: string
                                minLength: 1
                                maxLength: 63
                              sessionTokenKey:
                                description: The key that has a session token. By default AWS_SESSION_TOKEN, if the Secret has that.
                                type: string
                                minLength: 1
                                maxLength: 63
                            required:
                            - name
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
                          serverSideEncryption:
                            description: "How the bucket encrypts new files: AES256, aws:kms or aws:kms:dsse. By default aws:kms with kmsKeyId, and else the bucket's own default."
                            type: string
                            minLength: 1
                            maxLength: 63
                          kmsKeyId:
                            description: The id, ARN or alias of the KMS key with which the bucket encrypts new files.
                            type: string
                            minLength: 1
                            maxLength: 300
                        required:
                        - bucket
                      azure:
                        description: A container of Azure Blob Storage.
                        type: object
                        properties:
                          container:
                            description: The container's name. The container has to exist.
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
                                description: The key that has the connection string. By default AZURE_STORAGE_CONNECTION_STRING.
                                type: string
                                minLength: 1
                                maxLength: 63
                            required:
                            - name
                          endpoint:
                            description: The account's URL, such as https://ACCOUNT.blob.core.windows.net. The Job then uses the workload identity of job.serviceAccountName.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                        - container
                      prefix:
                        description: The folder in the volume, bucket or container. Clusters may share one.
                        type: string
                        minLength: 0
                        maxLength: 200
                      encryptionSecret:
                        description: 'The key that encrypts the files. Keep a copy elsewhere: no backup can be read without its key.'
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
                  id:
                    description: A backup in the store, as slotwise backup list shows it, or latest.
                    type: string
                    minLength: 1
                    maxLength: 100
                  time:
                    description: A second of the history in the store, with its zone, such as 2027-01-12T09:41:07Z. Or latest for the newest second, or the latest backup if that is newer.
                    type: string
                    minLength: 1
                    maxLength: 40
                  cluster:
                    description: "Whose latest backup or time is meant, where the store has several: a name, or a history's id."
                    type: string
                    minLength: 1
                    maxLength: 63
                  startEmptyIfNoBackup:
                    description: 'With the id or time latest: the cluster starts empty if the store has no backup and no history, so that one manifest serves the first install and a recovery. A store that cannot be read, or that has a damaged backup, never counts as empty.'
                    type: boolean
                  files:
                    description: RDB files, append-only files and data folders in the store, or tar, tar.gz and zip archives of those. Of a master and its replica, the newer copy counts. Otherwise the first file that has a key wins.
                    type: array
                    items:
                      type: string
                    maxItems: 500
                    x-kubernetes-list-type: atomic
                  database:
                    description: The database that is restored. It arrives as database 0, and the others stay behind. Without it, keys outside database 0 stop the restore.
                    type: integer
                    format: int32
                    minimum: 0
                    maximum: 2147483647
                  keys:
                    description: Only keys that match one of these patterns are restored, such as cart:*. By default, all are.
                    type: array
                    items:
                      type: string
                    maxItems: 64
                    x-kubernetes-list-type: atomic
                  job:
                    description: The pod that restores.
                    type: object
                    properties:
                      image:
                        description: An image of Slotwise. By default, the operator's own.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      serviceAccountName:
                        description: The service account whose identity reaches the store. It needs no RBAC permissions.
                        type: string
                        minLength: 1
                        maxLength: 253
                      resources:
                        description: By default, the pod requests 100m, and has 128Mi and 12Mi for each shard beyond three.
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
                              pattern: ^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                          requests:
                            description: 'Amounts that the scheduler sets aside, such as cpu: 100m.'
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 64
                              pattern: ^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                      scratch:
                        description: The disk on which a restore replays. By default, its pod requests as much of the node's disk as a server has memory, up to 4Gi.
                        type: object
                        properties:
                          size:
                            description: The pod requests so much ephemeral storage, unless it has a PVC. The more there is, the more shards share one download of the history.
                            x-kubernetes-int-or-string: true
                            anyOf:
                            - type: integer
                            - type: string
                            maximum: 9007199254740991
                            minimum: 0
                          claimName:
                            description: A PVC in this namespace, in place of the node's disk. It must not be that of a store.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                        - size
                      podLabels:
                        description: Further labels of the Job and its pod.
                        type: object
                        additionalProperties:
                          type: string
                        maxProperties: 64
                      podAnnotations:
                        description: Annotations of the pod, such as those of a service mesh.
                        type: object
                        additionalProperties:
                          type: string
                        maxProperties: 64
                      env:
                        description: Further environment variables, such as HTTPS_PROXY.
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
                              description: Its value. Kubernetes expands $(NAME) of earlier variables.
                              type: string
                              minLength: 0
                              maxLength: 8192
                            valueFrom:
                              description: Where its value is. Set secretKeyRef or configMapKeyRef.
                              type: object
                              properties:
                                secretKeyRef:
                                  description: A key of a Secret.
                                  type: object
                                  properties:
                                    name:
                                      description: The object's name.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                                    optional:
                                      description: Whether the pod starts without the key.
                                      type: boolean
                                  required:
                                  - key
                                configMapKeyRef:
                                  description: A key of a ConfigMap.
                                  type: object
                                  properties:
                                    name:
                                      description: The object's name.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                                    optional:
                                      description: Whether the pod starts without the key.
                                      type: boolean
                                  required:
                                  - key
                          required:
                          - name
                        maxItems: 64
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                        - name
                      scheduling:
                        description: Where the pod may run.
                        type: object
                        properties:
                          nodeSelector:
                            description: Labels that the node must carry. By default those of spec.scheduling; {} allows any node.
                            type: object
                            additionalProperties:
                              type: string
                            maxProperties: 64
                          tolerations:
                            description: Taints that the pod tolerates, beside those of spec.scheduling.
                            type: array
                            items:
                              description: A taint of hosts that a pod tolerates.
                              type: object
                              properties:
                                key:
                                  description: The key of the taint; absent means every key and needs the operator Exists.
                                  type: string
                                operator:
                                  description: Exists or Equal; Equal is the default.
                                  type: string
                                value:
                                  description: The value of the taint, for Equal.
                                  type: string
                                effect:
                                  description: NoSchedule, PreferNoSchedule or NoExecute; absent means each of them.
                                  type: string
                                tolerationSeconds:
                                  description: How long a NoExecute taint is tolerated before the pod is evicted, in seconds; absent means for ever.
                                  type: integer
                                  format: int64
                            maxItems: 64
                          nodeRequirements:
                            description: What the node's labels must fit, as the matchExpressions of a required node affinity.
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
                              required:
                              - key
                              - operator
                            maxItems: 16
                          priorityClassName:
                            description: The pod's priority class. By default a follower has that of spec.scheduling, and a Job none.
                            type: string
                            minLength: 0
                            maxLength: 253
              follow:
                description: Makes the cluster a copy of another Redis, for moving in or as a standby. Clients may only read until it is promoted. Removing the field promotes nothing.
                type: object
                properties:
                  address:
                    description: HOST:PORT of one server, of a Sentinel, or of any server of a cluster. The default port is 6379. It may be a URL without credentials, such as redis://old:6379/1, whose path is the database. rediss:// switches TLS on.
                    type: string
                    minLength: 1
                    maxLength: 300
                  cluster:
                    description: A RedisCluster in this namespace. Its address, password and CA certificates are found automatically.
                    type: string
                    minLength: 1
                    maxLength: 40
                  database:
                    description: The database that moves. It arrives as database 0, and the others stay behind. Without it, keys outside database 0 stop the move.
                    type: integer
                    format: int32
                    minimum: 0
                    maximum: 2147483647
                  keys:
                    description: Only keys that match one of these patterns move, such as cart:*. By default, all keys move.
                    type: array
                    items:
                      type: string
                    maxItems: 64
                    x-kubernetes-list-type: atomic
                  user:
                    description: The user on the source. By default, the user default.
                    type: string
                    minLength: 1
                    maxLength: 256
                  passwordSecret:
                    description: That user's password.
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
                  tls:
                    description: Switches TLS on. With {}, public CA certificates are trusted.
                    type: object
                    properties:
                      caSecret:
                        description: The CA certificates of the source's certificates.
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
                      serverName:
                        description: The name that all servers prove. By default each server's own name, or else that in address.
                        type: string
                        minLength: 1
                        maxLength: 253
                  sentinel:
                    description: For a Sentinel that watches several masters, or has a password of its own.
                    type: object
                    properties:
                      masterName:
                        description: The name under which it watches the master.
                        type: string
                        minLength: 1
                        maxLength: 256
                      passwordSecret:
                        description: The Sentinel's own password.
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
                  promote:
                    description: 'Switches over, which cannot be taken back. CloseSource makes the source refuse writes, and loses none. WritersStopped confirms that nobody writes to a source that cannot be kept read-only; writes are blocked as far as it allows. With database or keys, it confirms that for the chosen keys only, and blocks no writes. Force opens the cluster at once, and leaves the source alone: what has not arrived is lost.'
                    type: string
                    enum:
                    - CloseSource
                    - WritersStopped
                    - Force
                  image:
                    description: The follower's image of Slotwise. By default, the operator's own.
                    type: string
                    minLength: 1
                    maxLength: 1024
                  resources:
                    description: By default, the follower requests 250m and has 256Mi.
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
                          pattern: ^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$
                          maxItems: 0
                          maxProperties: 0
                          not:
                            enum:
                            - true
                            - false
                            - []
                            - {}
                      requests:
                        description: 'Amounts that the scheduler sets aside, such as cpu: 100m.'
                        type: object
                        additionalProperties:
                          x-kubernetes-preserve-unknown-fields: true
                          minimum: 0
                          maximum: 9007199254740991
                          maxLength: 64
                          pattern: ^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$
                          maxItems: 0
                          maxProperties: 0
                          not:
                            enum:
                            - true
                            - false
                            - []
                            - {}
                  podLabels:
                    description: Further labels of the follower's pod, as the source's network policy may need them.
                    type: object
                    additionalProperties:
                      type: string
                    maxProperties: 64
                  podAnnotations:
                    description: Annotations of the pod, such as those of a service mesh.
                    type: object
                    additionalProperties:
                      type: string
                    maxProperties: 64
                  env:
                    description: Further environment variables.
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
                          description: Its value. Kubernetes expands $(NAME) of earlier variables.
                          type: string
                          minLength: 0
                          maxLength: 8192
                        valueFrom:
                          description: Where its value is. Set secretKeyRef or configMapKeyRef.
                          type: object
                          properties:
                            secretKeyRef:
                              description: A key of a Secret.
                              type: object
                              properties:
                                name:
                                  description: The object's name.
                                  type: string
                                key:
                                  description: The key in its data.
                                  type: string
                                optional:
                                  description: Whether the pod starts without the key.
                                  type: boolean
                              required:
                              - key
                            configMapKeyRef:
                              description: A key of a ConfigMap.
                              type: object
                              properties:
                                name:
                                  description: The object's name.
                                  type: string
                                key:
                                  description: The key in its data.
                                  type: string
                                optional:
                                  description: Whether the pod starts without the key.
                                  type: boolean
                              required:
                              - key
                      required:
                      - name
                    maxItems: 64
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                    - name
                  scheduling:
                    description: Where the pod may run.
                    type: object
                    properties:
                      nodeSelector:
                        description: Labels that the node must carry. By default those of spec.scheduling; {} allows any node.
                        type: object
                        additionalProperties:
                          type: string
                        maxProperties: 64
                      tolerations:
                        description: Taints that the pod tolerates, beside those of spec.scheduling.
                        type: array
                        items:
                          description: A taint of hosts that a pod tolerates.
                          type: object
                          properties:
                            key:
                              description: The key of the taint; absent means every key and needs the operator Exists.
                              type: string
                            operator:
                              description: Exists or Equal; Equal is the default.
                              type: string
                            value:
                              description: The value of the taint, for Equal.
                              type: string
                            effect:
                              description: NoSchedule, PreferNoSchedule or NoExecute; absent means each of them.
                              type: string
                            tolerationSeconds:
                              description: How long a NoExecute taint is tolerated before the pod is evicted, in seconds; absent means for ever.
                              type: integer
                              format: int64
                        maxItems: 64
                      nodeRequirements:
                        description: What the node's labels must fit, as the matchExpressions of a required node affinity.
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
                          required:
                          - key
                          - operator
                        maxItems: 16
                      priorityClassName:
                        description: The pod's priority class. By default a follower has that of spec.scheduling, and a Job none.
                        type: string
                        minLength: 0
                        maxLength: 253
              readOnly:
                description: Whether the cluster refuses its clients' writes. A change restarts no server.
                type: boolean
            required:
            - shards
            - image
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
            - rule: '!has(self.tls) || has(self.tls.secretName) != has(self.tls.certManager)'
              message: 'tls needs one source of its certificate: set either secretName, a Secret with tls.crt, tls.key and ca.crt, or certManager, an issuer'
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
            - rule: "!has(self.access) || self.access.type == 'Internal' || !has(self.access.announceHostname)"
              message: 'access.announceHostname has no effect: name it access.hostname'
              fieldPath: .access.announceHostname
            - rule: "!has(self.recovery) || !has(self.recovery.nodeLoss) || self.recovery.nodeLoss != 'Fast' || self.replicasPerShard > 0"
              message: 'recovery.nodeLoss Fast needs a replica that can take over: raise replicasPerShard, or remove nodeLoss'
              fieldPath: .recovery.nodeLoss
          status:
            description: What the cluster is, as last observed.
            type: object
            properties:
              observedGeneration:
                description: The metadata.generation that this status is about. An older one means that the last change was not looked at yet.
                type: integer
                format: int64
              conditions:
                description: Ready, Reconciling and Stalled as kstatus has them; SlotsCovered, ReplicasInSync, Balanced and QuorumSafe beside them. QuorumSafe is True when all slots would take writes again, without a person, after the loss of any one node or zone. With storage also VolumeNearlyFull, which is True when a volume is filled to 80 %; at 95 % no slot is moved there and no pod replaced. With auth also PasswordRequired; with tls also Encrypted and CertificateExpiring, which is True when a third of the certificate's life is left. With access also Exposed. In a service mesh also Meshed. With backup also BackupOverdue and BackupHeld, and with restoreFrom also Restored. With follow also Following and Promotable, and while writes are refused also ReadOnly. With autoscaling also Autoscaled, and while the shards carry unequal parts also Skewed. With backup.continuous also Archiving.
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
              shardCount:
                description: Shards that exist, those being filled or emptied included; read by the scale subresource.
                type: integer
                format: int32
              desiredShards:
                description: The shards that autoscaling has chosen; absent where that is spec.shards.
                type: integer
                format: int32
              selector:
                description: Selects one pod of each shard; read by the scale subresource for autoscalers.
                type: string
              slotsAssigned:
                description: Hash slots that a reachable master owns, of 16384.
                type: integer
                format: int32
              readyNodes:
                description: 'Servers that are members of the cluster and ready: masters that serve, replicas whose link to their master is up.'
                type: integer
                format: int32
              ready:
                description: readyNodes of all that are wanted, such as 6/6.
                type: string
              slots:
                description: slotsAssigned of all, such as 16384/16384.
                type: string
              shards:
                description: The shards, by index.
                type: array
                items:
                  description: One shard, as its servers describe it.
                  type: object
                  properties:
                    index:
                      description: The shard's index, from 0.
                      type: integer
                      format: int32
                    master:
                      description: The pod whose server is the master now; absent while there is none.
                      type: string
                    replicas:
                      description: The pods whose servers are its replicas now.
                      type: array
                      items:
                        type: string
                      x-kubernetes-list-type: atomic
                    slots:
                      description: The slots that it owns as ranges, such as 0-5460.
                      type: string
                  required:
                  - index
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - index
              volumeSize:
                description: The largest size that a volume of the cluster was asked to have; absent until every server has a volume.
                type: string
                minLength: 0
                maxLength: 32
              externalAddress:
                description: Where clients outside connect first, as HOST:PORT; absent without spec.access, and while its Service has no address.
                type: string
              binding:
                description: The Secret that connects an application, in the keys of the Service Binding specification; absent until a server accepts its credentials.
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
                description: When the last good backup was taken.
                type: string
                format: date-time
              history:
                description: The seconds that can be restored; absent while no archiver answers.
                type: object
                properties:
                  ranges:
                    description: The last ten ranges, the oldest first. slotwise backup list shows all.
                    type: array
                    items:
                      description: Seconds that can all be restored.
                      type: object
                      properties:
                        from:
                          description: The first second.
                          type: string
                          format: date-time
                        to:
                          description: The last second; absent while the range grows.
                          type: string
                          format: date-time
                    x-kubernetes-list-type: atomic
                  flushes:
                    description: The last ten uses of FLUSHALL or FLUSHDB, the oldest first.
                    type: array
                    items:
                      description: A flush of at least one shard.
                      type: object
                      properties:
                        at:
                          description: When the archiver saw it.
                          type: string
                          format: date-time
                        before:
                          description: The time to restore in order to undo it; absent if the history has none.
                          type: string
                          format: date-time
                    x-kubernetes-list-type: atomic
              operation:
                description: What is being done; absent when nothing is.
                type: object
                properties:
                  kind:
                    description: What it is, in one word, such as Forming, ScalingOut, ScalingIn, Rebalancing, Updating.
                    type: string
                  slotsRemaining:
                    description: Slots that are still to be moved; absent where no slots move.
                    type: integer
                    format: int32
                  podsRemaining:
                    description: Pods that are still to be replaced; absent where none are.
                    type: integer
                    format: int32
                  startTime:
                    description: When it was begun.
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
        - rule: has(self.spec.storage) || !has(oldSelf.spec.storage) || (has(self.status) && !has(self.status.volumeSize))
          message: 'storage cannot be removed once every server has a volume: put it back. To keep keys in memory alone, make a new RedisCluster and move them by its spec.follow.cluster'
          fieldPath: .spec.storage
