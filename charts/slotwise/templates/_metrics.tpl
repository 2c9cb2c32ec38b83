{{/* Not empty if the operator serves /metrics. */}}
{{- define "slotwise.servesMetrics" -}}
{{- if dig "enabled" true (.Values.metrics | default dict) }}yes{{ end -}}
{{- end }}

{{/* Not empty if a scraper needs HTTPS and a token. */}}
{{- define "slotwise.protectsMetrics" -}}
{{- if and (include "slotwise.servesMetrics" .) (dig "authentication" true (.Values.metrics | default dict)) }}yes{{ end -}}
{{- end }}
