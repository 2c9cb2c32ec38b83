{{/* "yes" unless the user upgrades the definitions by other means. */}}
{{- define "slotwise.upgradesDefinition" -}}
{{- if dig "upgrade" true (.Values.crds | default dict) }}yes{{ end -}}
{{- end }}

{{/*
"yes" if the cluster has an older definition than crds/, a different one of the same version, or lacks a new kind.
`helm template` sees no cluster.
*/}}
{{- define "slotwise.definitionIsOutdated" -}}
{{- $isInstalled := false -}}
{{- $isOutdated := false -}}
{{- range $path, $_ := .Files.Glob "crds/*.yaml" -}}
  {{- $ours := $.Files.Get $path | fromYaml -}}
  {{- with lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" $ours.metadata.name -}}
    {{- $liveVersion := dig "metadata" "annotations" "slotwise.dev/version" "0.0.0" . | semver -}}
    {{- $order := $liveVersion.Compare (index $ours.metadata.annotations "slotwise.dev/version" | semver) -}}
    {{- $differs := ne (toJson .spec.versions) (toJson $ours.spec.versions) -}}
    {{- $isInstalled = true -}}
    {{- $isOutdated = or $isOutdated (lt $order 0) (and (eq $order 0) $differs) -}}
  {{- else -}}
    {{- $isOutdated = true -}}
  {{- end -}}
{{- end -}}
{{- if and $isInstalled $isOutdated }}yes{{ end -}}
{{- end }}

{{/* Objects of the hook live only while it runs. After a failure the Job stays, for its log. */}}
{{- define "slotwise.hook" -}}
helm.sh/hook: pre-install,pre-upgrade
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
