{{- if include "slotwise.monitors" (list . "podMonitor" "PodMonitor") }}
{{- $isOpenShift := include "slotwise.monitorsOnOpenShift" . }}
{{- $scraped := include "slotwise.exporterNamespaces" . | fromJsonArray }}
{{- $monitors := list (dict "prefix" .Release.Name "namespace" .Release.Namespace "scraped" $scraped) }}
{{- /* OpenShift ignores namespaceSelector, so each namespace needs a monitor of its own. */}}
{{- if and $isOpenShift $scraped }}
{{- $monitors = list }}
{{- range $scraped }}
{{- $monitors = append $monitors (dict "prefix" (include "slotwise.clusterName" $) "namespace" . "scraped" (list .)) }}
{{- end }}
{{- end }}
{{- range $monitors }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .prefix }}-servers
  namespace: {{ .namespace | quote }}
  labels:
    {{- include "slotwise.monitorLabels" $ | nindent 4 }}
spec:
  namespaceSelector:
    {{- with .scraped }}
    matchNames:
      {{- toYaml . | nindent 6 }}
    {{- else }}
    any: true
    {{- end }}
  selector:
    matchLabels:
      app.kubernetes.io/managed-by: slotwise
      app.kubernetes.io/name: redis-cluster
  podMetricsEndpoints:
    # Only pods of clusters with spec.metrics.enabled have this port.
    - port: metrics
      interval: {{ dig "interval" "30s" ($.Values.monitoring | default dict) }}
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_slotwise_dev_cluster]
          targetLabel: rediscluster
          action: replace
        - sourceLabels: [__meta_kubernetes_pod_label_slotwise_dev_shard]
          targetLabel: shard
          action: replace
        {{- if $isOpenShift }}
        - sourceLabels: [__meta_kubernetes_namespace]
          targetLabel: exported_namespace
          action: replace
        {{- end }}
{{- end }}
{{- end }}
