{{/*
What the operator's pods share with the pod that upgrades the definition.
`helm upgrade --reuse-values` takes the defaults of the old chart, so every value that 0.1.0 lacked may be absent.
*/}}
{{- define "slotwise.pod" -}}
securityContext:
  {{- .Values.podSecurityContext | default (dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault")) | toYaml | nindent 2 }}
{{- with .Values.imagePullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.affinity }}
affinity:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "slotwise.container" -}}
{{- $image := printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) -}}
{{- /* A published chart knows the digest of its image. A tag of the user means another image. */ -}}
{{- $published := ternary (index .Chart.Annotations "slotwise.dev/image-digest") "" (empty .Values.image.tag) -}}
image: {{ list $image (.Values.image.digest | default $published) | compact | join "@" | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
resources:
  {{- toYaml .Values.resources | nindent 2 }}
securityContext:
  {{- .Values.securityContext | default (dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL"))) | toYaml | nindent 2 }}
{{- end }}
