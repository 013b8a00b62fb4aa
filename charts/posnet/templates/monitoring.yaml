{{- /* What is in files/monitoring is a copy of config/monitoring, for use without Helm; here it gets names, labels and namespaces. */ -}}
{{- /* After an upgrade with --reuse-values there are only the values of the chart before, which may have had no monitoring. */ -}}
{{- $name := include "posnet.fullname" . }}
{{- $monitoring := .Values.monitoring | default dict }}
{{- /* Where nodes are selected, and read by rules, only in the namespace of the object: one of each there. */ -}}
{{- $apart := $monitoring.namespaces }}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
{{- $apart = $apart | default (include "posnet.presentNamespaces" . | fromJsonArray) }}
{{- end }}
{{- with $monitoring.podMonitor }}
{{- if .enabled }}
{{- $spec := ($.Files.Get "files/monitoring/podmonitor.yaml" | fromYaml).spec }}
{{- if $apart }}
{{- $_ := unset $spec "namespaceSelector" }}
{{- else if $.Values.watchNamespaces }}
{{- $_ := set $spec "namespaceSelector" (dict "matchNames" $.Values.watchNamespaces) }}
{{- end }}
{{- range $spec.podMetricsEndpoints }}
{{- $_ := set . "interval" ($monitoring.podMonitor.interval | default "15s") }}
{{- end }}
{{- range $apart | default (list $.Release.Namespace) }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}-nodes
  namespace: {{ . }}
  labels:
    {{- merge (deepCopy ($monitoring.podMonitor.labels | default dict)) (include "posnet.labels" $ | fromYaml) | toYaml | nindent 4 }}
spec:
  {{- toYaml $spec | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
{{- with $monitoring.serviceMonitor }}
{{- if .enabled }}
{{- $spec := ($.Files.Get "files/monitoring/servicemonitor.yaml" | fromYaml).spec }}
{{- $_ := set $spec "selector" (dict "matchLabels" (include "posnet.selectorLabels" $ | fromYaml)) }}
{{- range $spec.endpoints }}
{{- $_ := set . "interval" ($monitoring.serviceMonitor.interval | default "30s") }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- merge (deepCopy (.labels | default dict)) (include "posnet.labels" $ | fromYaml) | toYaml | nindent 4 }}
spec:
  {{- toYaml $spec | nindent 2 }}
{{- end }}
{{- end }}
{{- with $monitoring.rules }}
{{- if .enabled }}
{{- $alerts := $.Files.Get "files/monitoring/alerts.yaml" | fromYaml }}
{{- with $page := include "posnet.runbookURL" $ }}
{{- range $alerts.groups }}
{{- range .rules }}
{{- if .alert }}
{{- $section := .annotations.runbook | splitList "#" | last }}
{{- $_ := set .annotations "runbook_url" (printf "%s#%s" $page $section) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- /* Those in the operator's namespace read its metrics. */}}
{{- range concat (list $.Release.Namespace) ($apart | default list) | uniq }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ . }}
  labels:
    {{- merge (deepCopy ($monitoring.rules.labels | default dict)) (include "posnet.labels" $ | fromYaml) | toYaml | nindent 4 }}
spec:
  {{- toYaml $alerts | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
{{- with $monitoring.dashboards }}
{{- if .enabled }}
{{- range $path, $_ := $.Files.Glob "files/monitoring/*.json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard-{{ base $path | trimSuffix ".json" | trimPrefix "posnet-" }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- merge (deepCopy ($monitoring.dashboards.labels | default (dict "grafana_dashboard" "1"))) (include "posnet.labels" $ | fromYaml) | toYaml | nindent 4 }}
  {{- with $monitoring.dashboards.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{ base $path }}: |-
    {{- $.Files.Get $path | nindent 4 }}
{{- end }}
{{- end }}
{{- end }}
