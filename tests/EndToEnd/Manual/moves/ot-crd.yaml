# A stand-in for the CRD of OT's operator. Its group sorts before ours, so kubectl takes it for a bare "rediscluster".
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: redisclusters.redis.redis.opstreelabs.in
spec:
  group: redis.redis.opstreelabs.in
  scope: Namespaced
  names: {kind: RedisCluster, plural: redisclusters, singular: rediscluster}
  versions:
    - name: v1beta2
      served: true
      storage: true
      schema:
        openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
