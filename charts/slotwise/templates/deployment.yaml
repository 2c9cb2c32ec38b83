apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "slotwise.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      app.kubernetes.io/name: slotwise
      app.kubernetes.io/instance: {{ .Release.Name }}
  template:
    metadata:
      labels:
        {{- merge (include "slotwise.labels" . | fromYaml) (.Values.podLabels | default dict) | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ .Release.Name }}
      # the program ends within 28 s and releases its lease, so that another one takes over at once
      terminationGracePeriodSeconds: 30
      {{- include "slotwise.pod" . | nindent 6 }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: slotwise
          {{- include "slotwise.container" . | nindent 10 }}
          {{- $env := .Values.env | default list }}
          {{- if include "slotwise.servesMetrics" . }}
          {{- $env = append $env (dict "name" "SLOTWISE_METRICS_PORT" "value" "8443") }}
          {{- if not (include "slotwise.protectsMetrics" .) }}
          {{- $env = append $env (dict "name" "SLOTWISE_METRICS_AUTHENTICATION" "value" "false") }}
          {{- end }}
          {{- end }}
          {{- with $env }}
          env:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          args:
            - run
            - --leader-elect
            - --health-port=8081
            {{- with .Values.logLevel }}
            - --log-level={{ . }}
            {{- end }}
            {{- with .Values.clusterDefaults }}
            {{- /* The kubelet would expand $(NAME), so dollar signs are written as JSON escapes. */}}
            - {{ printf "--cluster-defaults=%s" (toJson . | replace "$" "\\u0024") | quote }}
            {{- end }}
            {{- range .Values.namespaces }}
            - --namespace={{ . }}
            {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          ports:
            - name: health
              containerPort: 8081
            {{- if include "slotwise.servesMetrics" . }}
            - name: metrics
              containerPort: 8443
            {{- end }}
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 20
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 10
            timeoutSeconds: 5
