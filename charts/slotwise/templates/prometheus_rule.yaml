{{- $monitoring := .Values.monitoring | default dict }}
{{- /* Without metrics, the rules would only say that the operator is down. */}}
{{- $hasMetrics := or (include "slotwise.servesMetrics" .) (eq (toString $monitoring.prometheusRule) "true") }}
{{- if and $hasMetrics (include "slotwise.monitors" (list . "prometheusRule" "PrometheusRule")) }}
{{- $file := .Files.Get "monitoring/rules.yaml" }}
{{- with $monitoring.runbookUrl }}
{{- $file = replace "runbook_url: docs/operations.md" (printf "runbook_url: %s" .) $file }}
{{- end }}
{{- $exported := "{{ $labels.exported_namespace }}" }}
{{- if include "slotwise.monitorsOnOpenShift" . }}
{{- $file = replace "by (namespace, rediscluster" "by (namespace, exported_namespace, rediscluster" $file }}
{{- $file = replace "on (namespace, rediscluster" "on (exported_namespace, rediscluster" $file }}
{{- $file = replace ",namespace=%q" ",exported_namespace=%q" $file }}
{{- $file = replace "$labels.namespace | query" "$labels.exported_namespace | query" $file }}
{{- $file = replace "{{ $labels.namespace }}" $exported $file }}
{{- end }}
{{- $disabled := $monitoring.disabledAlerts | default list }}
{{- $alerts := list }}
{{- $groups := list }}
{{- range ($file | fromYaml).groups }}
{{- $rules := list }}
{{- range .rules }}
{{- $alerts = append $alerts .alert }}
{{- /* OpenShift overwrites this label, unless the release's namespace is exempt. */}}
{{- if contains $exported (dig "annotations" "summary" "" .) }}
{{- $_ := set .labels "namespace" $exported }}
{{- end }}
{{- if not (has .alert $disabled) }}
{{- $rules = append $rules . }}
{{- end }}
{{- end }}
{{- if $rules }}
{{- $groups = append $groups (set . "rules" $rules) }}
{{- end }}
{{- end }}
{{- range $disabled }}
{{- if not (has . $alerts) }}
{{- fail (printf "monitoring.disabledAlerts names %s, which is no alert: choose from %s" . (compact $alerts | join ", ")) }}
{{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "slotwise.monitorLabels" . | nindent 4 }}
spec:
  groups:
    {{- toYaml $groups | nindent 4 }}
{{- end }}
