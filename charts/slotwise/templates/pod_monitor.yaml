{{- if include "slotwise.monitors" (list . "podMonitor" "PodMonitor") }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}-servers
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "slotwise.monitorLabels" . | nindent 4 }}
spec:
  namespaceSelector:
    {{- with .Values.namespaces }}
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
      interval: {{ dig "interval" "30s" (.Values.monitoring | default dict) }}
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_slotwise_dev_cluster]
          targetLabel: rediscluster
          action: replace
        - sourceLabels: [__meta_kubernetes_pod_label_slotwise_dev_shard]
          targetLabel: shard
          action: replace
{{- end }}
