{{- /* The rules are those of config/rbac and config/crd; here they only get names and bindings. */ -}}
{{- if .Values.rbac.create }}
{{- $name := include "posnet.fullname" . }}
{{- $cluster := printf "%s-%s" .Release.Namespace $name | trunc 63 | trimSuffix "-" }}
{{- range $document := regexSplit "(?m)^---$" (.Files.Get "files/role.yaml") -1 }}
{{- with fromYaml $document }}
{{- $rules := .rules }}
{{- if eq .kind "Role" }}
{{- include "posnet.role" (list $ $name $.Release.Namespace $rules) }}
{{- else }}
{{- /* A Role cannot grant rights to objects of the cluster, and the administrator of a namespace may not write one that names them. */}}
{{- $namespaced := list }}
{{- range $rules }}
{{- if and (has "persistentvolumes" .resources) (not (include "posnet.unlessFalse" $.Values.rbac.patchVolumes)) }}
{{- $_ := set . "verbs" (without .verbs "patch") }}
{{- end }}
{{- if not (or (has "nodes" .resources) (has "persistentvolumes" .resources) (has "priorityclasses" .resources) (has "runtimeclasses" .resources)) }}
{{- $namespaced = append $namespaced . }}
{{- end }}
{{- end }}
{{- range include "posnet.presentNamespaces" $ | fromJsonArray }}
{{- /* Another name than in earlier charts, which bound a ClusterRole: a binding cannot change its role. */}}
{{- include "posnet.role" (list $ (printf "%s-networks" $cluster) . $namespaced) }}
{{- end }}
{{- if not $.Values.watchNamespaces }}
{{- include "posnet.role" (list $ $cluster "" $rules) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.rbac.aggregate }}
{{- range $document := regexSplit "(?m)^---$" (.Files.Get "files/user_roles.yaml") -1 }}
{{- with fromYaml $document }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}-{{ trimPrefix "posnet-" .metadata.name }}
  labels:
    {{- merge .metadata.labels (include "posnet.labels" $ | fromYaml) | toYaml | nindent 4 }}
rules:
{{- toYaml .rules | nindent 0 }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* A role with its binding to the operator: (list root name namespace rules). Without a namespace it is one for the cluster. */ -}}
{{- define "posnet.role" }}
{{- $root := index . 0 }}
{{- $scope := ternary "" "Cluster" (ne (index . 2) "") }}
{{- $metadata := dict "name" (index . 1) "labels" (include "posnet.labels" $root | fromYaml) }}
{{- with index . 2 }}{{ $_ := set $metadata "namespace" . }}{{ end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $scope }}Role
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
{{- toYaml (index . 3) | nindent 0 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $scope }}RoleBinding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $scope }}Role
  name: {{ index . 1 }}
subjects:
- kind: ServiceAccount
  name: {{ include "posnet.serviceAccountName" $root }}
  namespace: {{ $root.Release.Namespace }}
{{- end }}
