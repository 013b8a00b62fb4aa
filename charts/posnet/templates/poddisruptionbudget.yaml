{{- with .Values.podDisruptionBudget }}
{{- if .enabled }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "posnet.fullname" $ }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "posnet.labels" $ | nindent 4 }}
spec:
  maxUnavailable: {{ .maxUnavailable | default 1 }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "posnet.selectorLabels" $ | nindent 6 }}
{{- end }}
{{- end }}
