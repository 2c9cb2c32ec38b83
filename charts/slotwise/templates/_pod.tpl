{{/*
What the operator's pods share with the pod that upgrades the definition.
A value that the user sets to null is absent here, and gets a default.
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
tolerations:
  {{- include "slotwise.tolerations" . | nindent 2 }}
affinity:
  {{- include "slotwise.affinity" . | nindent 2 }}
{{- end }}

{{/*
Kubernetes would leave the pod on a lost node for 300 s. An unreachable node has been silent for 50 s already.
A toleration of the user for one of these taints replaces ours.
*/}}
{{- define "slotwise.tolerations" -}}
{{- $given := .Values.tolerations | default list }}
{{- $all := $given }}
{{- range $taint, $seconds := dict "node.kubernetes.io/not-ready" 30 "node.kubernetes.io/unreachable" 0 }}
{{- $isGiven := false }}
{{- range $given }}
{{- if and (eq (.key | default $taint) $taint) (eq (.effect | default "NoExecute") "NoExecute") }}
{{- $isGiven = true }}
{{- end }}
{{- end }}
{{- if not $isGiven }}
{{- $all = append $all (dict "key" $taint "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" $seconds) }}
{{- end }}
{{- end }}
{{- toYaml $all }}
{{- end }}

{{/* A standby is of use only on another node. Preferred, so that one node is enough to install and upgrade. */}}
{{- define "slotwise.affinity" -}}
{{- $all := .Values.affinity | default dict | deepCopy }}
{{- if not (hasKey $all "podAntiAffinity") }}
{{- $pods := dict "matchLabels" (dict "app.kubernetes.io/name" "slotwise") }}
{{- $terms := list }}
{{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
{{- $terms = append $terms (dict "weight" 100 "podAffinityTerm" (dict "topologyKey" . "labelSelector" $pods)) }}
{{- end }}
{{- $all = set $all "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" $terms) }}
{{- end }}
{{- toYaml $all }}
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
