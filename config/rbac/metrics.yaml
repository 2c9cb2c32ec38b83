# The operator asks the API server who may read its metrics.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: slotwise-metrics-auth
  labels:
    app.kubernetes.io/name: slotwise
rules:
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: slotwise-metrics-auth
  labels:
    app.kubernetes.io/name: slotwise
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: slotwise-metrics-auth
subjects:
  - kind: ServiceAccount
    name: slotwise
    namespace: slotwise-system
---
# For scrapers. Most installations of Prometheus have this right already.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: slotwise-metrics-reader
  labels:
    app.kubernetes.io/name: slotwise
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
