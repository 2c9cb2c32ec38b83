# The cluster of make demo: small, and in memory only. For real use, copy cache.yaml or production.yaml.
apiVersion: redis.slotwise.dev/v1beta1
kind: RedisCluster
metadata:
  name: orders
spec:
  shards: 3
  replicasPerShard: 1
  image: redis:8.8
  announce: ServiceAddresses
  auth:
    enabled: true
  resources:
    requests:
      cpu: 50m
      memory: 128Mi
    limits:
      memory: 128Mi
