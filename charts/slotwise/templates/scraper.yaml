{{/*
An account that may only read metrics. Prometheus cannot verify the operator's certificate, so it should not send its own token.
Many a Prometheus also refuses a ServiceMonitor that names a token file.
*/}}
{{- $isWanted := or (include "slotwise.monitors" (list . "serviceMonitor" "ServiceMonitor")) (dig "scraperToken" false (.Values.monitoring | default dict)) }}
{{- if and $isWanted (include "slotwise.protectsMetrics" .) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-scraper
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "slotwise.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-scraper
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "slotwise.labels" . | nindent 4 }}
  annotations:
    kubernetes.io/service-account.name: {{ .Release.Name }}-scraper
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "slotwise.clusterName" . }}-scraper
  labels:
    {{- include "slotwise.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "slotwise.clusterName" . }}-metrics-reader
subjects:
  - kind: ServiceAccount
    name: {{ .Release.Name }}-scraper
    namespace: {{ .Release.Namespace }}
{{- end }}
