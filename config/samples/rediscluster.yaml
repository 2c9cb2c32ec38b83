# Three masters with one replica each, keys in memory only.
apiVersion: redis.slotwise.dev/v1beta1
kind: RedisCluster
metadata:
  name: orders
spec:
  shards: 3
  replicasPerShard: 1
  image: redis:7.0
  announce: ServiceAddresses
  auth:
    enabled: true
  resources:
    requests:
      cpu: 50m
      memory: 128Mi
    limits:
      memory: 128Mi
  config:
    maxmemory-policy: allkeys-lru
