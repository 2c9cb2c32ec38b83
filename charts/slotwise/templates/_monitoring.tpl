{{/*
Whether a part of `monitoring` is installed: "true" or nothing. It takes the root, the value's name, and the kind that "auto" looks for.
*/}}
{{- define "slotwise.monitors" -}}
{{- $root := index . 0 }}
{{- $value := dig (index . 1) "auto" ($root.Values.monitoring | default dict) | toString }}
{{- $isDefined := $root.Capabilities.APIVersions.Has (printf "monitoring.coreos.com/v1/%s" (index . 2)) }}
{{- if or (eq $value "true") (and (eq $value "auto") $isDefined) }}true{{ end }}
{{- end }}

{{/*
Whether to suit OpenShift's monitoring: "true" or nothing. It confines a monitor or rule to its own namespace, and
overwrites the label `namespace` with that. So a cluster's namespace is in the label `exported_namespace` there.
*/}}
{{- define "slotwise.monitorsOnOpenShift" -}}
{{- $value := dig "openShift" "auto" (.Values.monitoring | default dict) | toString }}
{{- $isOpenShift := .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
{{- if or (eq $value "true") (and (eq $value "auto") $isOpenShift) }}true{{ end }}
{{- end }}

{{/* The namespaces whose exporters are scraped, as a JSON list. None means all. */}}
{{- define "slotwise.exporterNamespaces" -}}
{{ (.Values.monitoring | default dict).exporterNamespaces | default .Values.namespaces | default list | toJson }}
{{- end }}

{{/* On the objects that a Prometheus selects. */}}
{{- define "slotwise.monitorLabels" -}}
{{ merge (dict) (dig "labels" dict (.Values.monitoring | default dict)) (include "slotwise.labels" . | fromYaml) | toYaml }}
{{- end }}
