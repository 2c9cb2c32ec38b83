{{/* Grafana's sidecar loads the ConfigMaps that have its label. They need no CRD, so "auto" goes by the ServiceMonitor's. */}}
{{- if include "slotwise.monitors" (list . "dashboards" "ServiceMonitor") }}
{{- $monitoring := .Values.monitoring | default dict }}
{{- range $path, $_ := .Files.Glob "monitoring/*.json" }}
{{- $dashboard := $.Files.Get $path }}
{{- if include "slotwise.monitorsOnOpenShift" $ }}
{{- /* The label in queries, legends and links. The variable of that name stays. */}}
{{- $dashboard = regexReplaceAll `([{(.]|, )namespace\b` $dashboard "${1}exported_namespace" }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $.Release.Name }}-dashboard-{{ base $path | trimPrefix "slotwise-" | trimSuffix ".json" }}
  namespace: {{ $monitoring.dashboardNamespace | default $.Release.Namespace }}
  labels:
    {{- merge (dict) ($monitoring.dashboardLabels | default (dict "grafana_dashboard" "1")) (include "slotwise.labels" $ | fromYaml) | toYaml | nindent 4 }}
  {{- with $monitoring.dashboardAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{ base $path }}: |
    {{- $dashboard | trim | nindent 4 }}
{{- end }}
{{- end }}
