# Keys on volumes, an append-only file written every second, pods of a shard on different nodes.
apiVersion: redis.slotwise.dev/v1beta1
kind: RedisCluster
metadata:
  name: ledger
spec:
  shards: 3
  replicasPerShard: 1
  image: redis:8.8
  announce: ServiceAddresses
  auth:
    enabled: true
  resources:
    requests:
      cpu: 100m
      memory: 512Mi
    limits:
      memory: 512Mi
  storage:
    size: 2Gi
    whenDeleted: Retain
  scheduling:
    hosts: Required
    zones: Preferred
