{{/*
helm upgrade never touches crds/, so this Job does. The definition cannot be a template: several releases share it,
and a rollback would bring back an older one, which drops fields from stored RedisClusters.
*/}}
{{- if and (include "slotwise.upgradesDefinition" .) (include "slotwise.definitionIsOutdated" .) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-crd
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "slotwise.labels" . | nindent 4 }}
  annotations:
    {{- include "slotwise.hook" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "slotwise.clusterName" . }}-crd
  labels:
    {{- include "slotwise.labels" . | nindent 4 }}
  annotations:
    {{- include "slotwise.hook" . | nindent 4 }}
rules:
  {{- range $path, $_ := .Files.Glob "crds/*.yaml" }}
  {{- $name := base $path | trimSuffix ".yaml" }}
  {{- $exists := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" $name }}
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [{{ $name }}]
    verbs: [{{ if not $exists }}create, {{ end }}get, patch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "slotwise.clusterName" . }}-crd
  labels:
    {{- include "slotwise.labels" . | nindent 4 }}
  annotations:
    {{- include "slotwise.hook" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "slotwise.clusterName" . }}-crd
subjects:
  - kind: ServiceAccount
    name: {{ .Release.Name }}-crd
    namespace: {{ .Release.Namespace }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-crd
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "slotwise.labels" . | nindent 4 }}
  annotations:
    {{- include "slotwise.hook" . | nindent 4 }}
    helm.sh/hook-weight: "1"
spec:
  backoffLimit: 2
  activeDeadlineSeconds: 240
  template:
    metadata:
      labels:
        {{- /* another name, so that the operator's Deployment and budget do not select it */}}
        {{- merge (dict "app.kubernetes.io/name" "slotwise-crd") (include "slotwise.labels" . | fromYaml) (.Values.podLabels | default dict) | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ .Release.Name }}-crd
      restartPolicy: Never
      {{- include "slotwise.pod" . | nindent 6 }}
      containers:
        - name: slotwise
          {{- include "slotwise.container" . | nindent 10 }}
          args: [crd, --apply]
          {{- with .Values.env }}
          env:
            {{- toYaml . | nindent 12 }}
          {{- end }}
{{- end }}
