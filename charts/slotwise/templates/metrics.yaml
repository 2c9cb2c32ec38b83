{{- if include "slotwise.servesMetrics" . }}
apiVersion: v1
kind: Service
metadata:
  {{- /* Unlike a release, a Service may have no dot in its name, and no digit first. */}}
  name: {{ regexReplaceAll "^([0-9])" (replace "." "-" .Release.Name) "r${1}" }}-metrics
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "slotwise.labels" . | nindent 4 }}
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  # An operator that is not ready has the most to tell.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: slotwise
    app.kubernetes.io/instance: {{ .Release.Name }}
  ports:
    - name: metrics
      port: 8443
      targetPort: metrics
{{- end }}
{{- if include "slotwise.protectsMetrics" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "slotwise.clusterName" . }}-metrics-auth
  labels:
    {{- include "slotwise.labels" . | nindent 4 }}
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
  name: {{ include "slotwise.clusterName" . }}-metrics-auth
  labels:
    {{- include "slotwise.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "slotwise.clusterName" . }}-metrics-auth
subjects:
  - kind: ServiceAccount
    name: {{ .Release.Name }}
    namespace: {{ .Release.Namespace }}
---
# For scrapers. Most installations of Prometheus have this right already.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "slotwise.clusterName" . }}-metrics-reader
  labels:
    {{- include "slotwise.labels" . | nindent 4 }}
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
{{- end }}
