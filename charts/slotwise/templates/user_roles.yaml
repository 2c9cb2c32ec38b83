{{/* Whoever may edit or view a namespace may do so with its RedisClusters. */}}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "slotwise.clusterName" . }}-edit
  labels:
    {{- include "slotwise.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
  - apiGroups: [redis.slotwise.dev]
    resources: [redisclusters, redisclusters/scale, redisbackups, redisrestores]
    verbs: [create, delete, deletecollection, get, list, patch, update, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "slotwise.clusterName" . }}-view
  labels:
    {{- include "slotwise.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [redis.slotwise.dev]
    resources: [redisclusters, redisclusters/scale, redisbackups, redisrestores]
    verbs: [get, list, watch]
