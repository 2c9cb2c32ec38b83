{{/* What the operator needs to ask whether pods will be admitted. */}}
{{- define "slotwise.admissionRules" }}
{{- if ne (toString .Values.admissionCheck) "false" }}
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [create]
  - apiGroups: [""]
    resources: [pods]
    verbs: [create]
  - apiGroups: [""]
    resources: [resourcequotas]
    verbs: [list]
{{- end }}
{{- end }}
