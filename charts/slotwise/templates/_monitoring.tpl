{{/*
Whether a part of `monitoring` is installed: "true" or nothing. It takes the root, the value's name, and the kind that "auto" looks for.
After `helm upgrade --reuse-values` from an older chart, all of `monitoring` may be absent.
*/}}
{{- define "slotwise.monitors" -}}
{{- $root := index . 0 }}
{{- $value := dig (index . 1) "auto" ($root.Values.monitoring | default dict) | toString }}
{{- $isDefined := $root.Capabilities.APIVersions.Has (printf "monitoring.coreos.com/v1/%s" (index . 2)) }}
{{- if or (eq $value "true") (and (eq $value "auto") $isDefined) }}true{{ end }}
{{- end }}

{{/* On the objects that a Prometheus selects. */}}
{{- define "slotwise.monitorLabels" -}}
{{ merge (dict) (dig "labels" dict (.Values.monitoring | default dict)) (include "slotwise.labels" . | fromYaml) | toYaml }}
{{- end }}
