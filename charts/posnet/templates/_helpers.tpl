{{/* Name of everything the chart makes: the release's, with "operator". */}}
{{- define "posnet.fullname" -}}
{{- .Values.fullnameOverride | default (printf "%s-operator" .Release.Name) | trunc 50 | trimSuffix "-" -}}
{{- end -}}

{{/* "true" unless the value is false. For protections that are on by default: Helm drops the default of a key that is left empty. */}}
{{- define "posnet.unlessFalse" -}}
{{- if ne (toString .) "false" -}}true{{- end -}}
{{- end -}}

{{- define "posnet.serviceAccountName" -}}
{{- if include "posnet.unlessFalse" .Values.serviceAccount.create -}}
{{- default (include "posnet.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- default "default" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{- define "posnet.selectorLabels" -}}
app.kubernetes.io/name: posnet
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: operator
{{- end -}}

{{/* The labels of every object. The chart's own take precedence, because selectors and Helm rely on them. */}}
{{- define "posnet.labels" -}}
{{- merge (include "posnet.ownLabels" . | fromYaml) (include "posnet.commonLabels" . | fromYaml) | toYaml -}}
{{- end -}}

{{- define "posnet.ownLabels" -}}
{{ include "posnet.selectorLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}

{{/*
commonLabels over global.commonLabels. Other charts share global, so the schema leaves its types open, and a value that
no label can have, such as a template or a map, is skipped.
*/}}
{{- define "posnet.commonLabels" -}}
{{- $labels := dict -}}
{{- if kindIs "map" (.Values.global).commonLabels -}}
{{- range $key, $value := .Values.global.commonLabels -}}
{{- $text := toJson $value | trimAll "\"" -}}
{{- if and (not (kindIs "invalid" $value)) (regexMatch "^([[:alnum:]]([-_.[:alnum:]]{0,61}[[:alnum:]])?)?$" $text) -}}
{{- $_ := set $labels $key $text -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- range $key, $value := .Values.commonLabels -}}
{{- $_ := set $labels $key $value -}}
{{- end -}}
{{- toYaml $labels -}}
{{- end -}}

{{/* The labels that the chart itself gives the operator's pods. */}}
{{- define "posnet.ownPodLabels" -}}
{{ include "posnet.selectorLabels" . }}
{{- if .Values.datadog.enabled }}
{{- with .Values.datadog.env }}
tags.datadoghq.com/env: {{ . | quote }}
{{- end }}
tags.datadoghq.com/service: {{ .Values.datadog.service | quote }}
tags.datadoghq.com/version: {{ include "posnet.versionLabel" . | quote }}
{{- end }}
{{- end -}}

{{/* The names in imagePullSecrets, or else in global.imagePullSecrets, as JSON. The latter may list plain names. */}}
{{- define "posnet.pullSecrets" -}}
{{- $names := list -}}
{{- $secrets := .Values.imagePullSecrets | default (.Values.global).imagePullSecrets -}}
{{- if kindIs "slice" $secrets -}}
{{- range $secrets -}}
{{- if kindIs "map" . -}}
{{- $names = append $names .name -}}
{{- else -}}
{{- $names = append $names . -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $names | compact | uniq | toJson -}}
{{- end -}}

{{- define "posnet.tag" -}}
{{- default (printf "v%s" .Chart.AppVersion) .Values.image.tag -}}
{{- end -}}

{{- define "posnet.image" -}}
{{- $tag := include "posnet.tag" . -}}
{{- if hasPrefix "sha256:" $tag -}}
{{- printf "%s@%s" .Values.image.repository $tag -}}
{{- else -}}
{{- printf "%s:%s" .Values.image.repository $tag -}}
{{- end -}}
{{- end -}}

{{/* The image's tag as a label value, or its digest if it has no tag. */}}
{{- define "posnet.versionLabel" -}}
{{- include "posnet.tag" . | splitList "@" | first | trimPrefix "sha256:" | trunc 63 | trimAll "-_." -}}
{{- end -}}

{{/*
A second instance of the Datadog check, after a comma, for datadog.extraMetrics. It renames no metric and no label:
monitors written for version 0.1.0 query them in that form.
*/}}
{{- define "posnet.datadogExtraInstance" -}}
{{- with .Values.datadog.extraMetrics -}}
{{- $names := list -}}
{{- range . -}}
{{- $names = append $names (trimSuffix "_total" .) -}}
{{- end -}}
{{- $instance := dict "openmetrics_endpoint" "http://%%host%%:8080/metrics" "namespace" "posnet" "metrics" $names -}}
{{- $_ := set $instance "tags" (list "pod_name:%%kube_pod_name%%") -}}
{{- $_ := set $instance "tag_by_endpoint" false -}}
{{- $_ := set $instance "max_returned_metrics" 1000000 -}}
,{{ toJson $instance }}
{{- end -}}
{{- end -}}

{{/* The URL of docs/troubleshooting.md. A released chart has its repository as its home; a checkout has none. */}}
{{- define "posnet.runbookURL" -}}
{{- if (.Values.monitoring).runbookURL -}}
{{- .Values.monitoring.runbookURL -}}
{{- else if .Chart.Home -}}
{{- printf "%s/blob/v%s/docs/troubleshooting.md" .Chart.Home .Chart.AppVersion -}}
{{- end -}}
{{- end -}}

{{/*
watchNamespaces without those that the cluster is known to lack, as JSON: an object in one of them would fail the release.
A forbidden lookup fails it too, so the first is one that whoever grants the operator's Role may make.
Without a cluster, as in helm template, not even kube-system is found. A parent chart may create the namespace itself.
*/}}
{{- define "posnet.presentNamespaces" -}}
{{- $present := list -}}
{{- range .Values.watchNamespaces -}}
{{- $missing := false -}}
{{- if and (ne . $.Release.Namespace) (not (contains "/charts/" $.Template.BasePath)) -}}
{{- if not (lookup "v1" "ServiceAccount" . "default") -}}
{{- with lookup "v1" "Namespace" "" . -}}
{{- $missing = eq .status.phase "Terminating" -}}
{{- else -}}
{{- $missing = not (empty (lookup "v1" "Namespace" "" "kube-system")) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if not $missing -}}
{{- $present = append $present . -}}
{{- end -}}
{{- end -}}
{{- toJson $present -}}
{{- end -}}
