{{- if include "posnet.unlessFalse" .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "posnet.serviceAccountName" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "posnet.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
