# A cluster for clients inside and outside of Kubernetes. Those outside start at status.externalAddress.
apiVersion: redis.slotwise.dev/v1beta1
kind: RedisCluster
metadata:
  name: shared
spec:
  shards: 3
  replicasPerShard: 1
  image: redis:8.8
  announce: ServiceAddresses
  auth:
    enabled: true
  resources:
    limits:
      memory: 256Mi
  access:
    type: NodePort
