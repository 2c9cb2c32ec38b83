{{- $monitoring := .Values.monitoring | default dict }}
{{- $isWanted := include "slotwise.monitors" (list . "serviceMonitor" "ServiceMonitor") }}
{{- if and (eq (toString $monitoring.serviceMonitor) "true") (not (include "slotwise.servesMetrics" .)) }}
{{- fail "monitoring.serviceMonitor is true, but metrics.enabled is false: set monitoring.serviceMonitor to auto, or metrics.enabled to true" }}
{{- end }}
{{- if and $isWanted (include "slotwise.servesMetrics" .) }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "slotwise.monitorLabels" . | nindent 4 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: slotwise
      app.kubernetes.io/instance: {{ .Release.Name }}
      app.kubernetes.io/component: metrics
  endpoints:
    - port: metrics
      interval: {{ dig "interval" "30s" $monitoring }}
      # A cluster's series name its namespace, not the operator's.
      honorLabels: true
      {{- if include "slotwise.monitorsOnOpenShift" . }}
      # OpenShift's Prometheus makes exported_namespace by itself. This does so for another one, which honors labels.
      metricRelabelings:
        - sourceLabels: [exported_namespace, namespace, rediscluster]
          regex: ;(.+);.+
          targetLabel: exported_namespace
          action: replace
      {{- end }}
      {{- if include "slotwise.protectsMetrics" . }}
      scheme: https
      # The operator signs its certificate itself.
      tlsConfig:
        insecureSkipVerify: true
      authorization:
        credentials:
          name: {{ .Release.Name }}-scraper
          key: token
      {{- end }}
{{- end }}
