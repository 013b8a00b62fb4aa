{{- /* A template and not the crds/ folder of Helm, which is installed once and never upgraded. */ -}}
{{- if .Values.crds.install }}
{{- $crd := .Files.Get "files/posnet.dev_posnetworks.yaml" | fromYaml }}
{{- $meta := get $crd "metadata" }}
{{- $annotations := get $meta "annotations" }}
{{- if include "posnet.unlessFalse" .Values.crds.keep }}
{{- $_ := set $annotations "helm.sh/resource-policy" "keep" }}
{{- end }}
{{- $_ := set $meta "labels" (include "posnet.labels" . | fromYaml) }}
{{ toYaml $crd }}
{{- end }}
