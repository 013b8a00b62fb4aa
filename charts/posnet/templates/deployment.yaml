apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "posnet.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "posnet.labels" . | nindent 4 }}
  {{- with .Values.deploymentAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      {{- include "posnet.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- $common := include "posnet.commonLabels" . | fromYaml }}
        {{- merge (include "posnet.ownPodLabels" . | fromYaml) (.Values.podLabels | default dict) $common | toYaml | nindent 8 }}
      annotations:
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        kubectl.kubernetes.io/default-container: operator
        {{- if .Values.datadog.enabled }}
        ad.datadoghq.com/operator.checks: '{"openmetrics":{"init_config":{},"instances":[{"openmetrics_endpoint":"http://%%host%%:8080/metrics","namespace":"posnet","raw_metric_prefix":"posnet_","metrics":["operator_network_archive_missing_blocks","operator_network_backup_lost_blocks","operator_network_backup_other_chains","operator_network_backup_snapshot_overdue_seconds","operator_network_backup_verification_failed","operator_network_backup_verified_timestamp_seconds","operator_network_backup_warnings",{"operator_network_certificate_remaining_seconds":"http_certificate_remaining_seconds"},"operator_network_chain_fault","operator_network_condition","operator_network_degraded","operator_network_delivery_current","operator_network_desk_serving","operator_network_ready","operator_network_validators","operator_network_validators_absent","operator_network_validators_ready","operator_step_errors",{"controller_runtime_max_concurrent_reconciles":"operator_workers"}],"rename_labels":{"namespace":"kube_namespace","name":"posnet_network"},"ignore_tags":["^kube_namespace:"],"tags":["pod_name:%%kube_pod_name%%"],"tag_by_endpoint":false,"max_returned_metrics":1000000}{{ include "posnet.datadogExtraInstance" . }}]}}'
        ad.datadoghq.com/tolerate-unready: "true"
        ad.datadoghq.com/operator.logs: '[{"source":"posnet-operator","service":{{ .Values.datadog.service | quote }}}]'
        {{- end }}
    spec:
      serviceAccountName: {{ include "posnet.serviceAccountName" . }}
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false # their variables look like settings
      {{- with include "posnet.pullSecrets" . | fromJsonArray }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . | quote }}
        {{- end }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        {{- if not (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
        runAsUser: 65532
        runAsGroup: 65532
        {{- end }}
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: operator
        image: {{ include "posnet.image" . | quote }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command: [/usr/local/bin/posnet-operator]
        args:
        - --image={{ default (include "posnet.image" .) .Values.nodeImage }}
        {{- if include "posnet.unlessFalse" .Values.leaderElection }}
        - --leader-elect
        {{- end }}
        {{- with .Values.watchNamespaces }}
        - --watch-namespaces={{ join "," . }}
        {{- end }}
        - --cluster-domain={{ .Values.clusterDomain }}
        - --poll-interval={{ .Values.pollInterval }}
        {{- with .Values.canaryPeriod }}
        - --canary-period={{ . }}
        {{- end }}
        - --workers={{ .Values.workers }}
        - --log-level={{ .Values.log.level }}
        - --log-format={{ .Values.log.format }}
        {{- range .Values.extraArgs }}
        - {{ . | quote }}
        {{- end }}
        env:
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: HELM_RELEASE # for commands in the status of a network
          value: {{ .Release.Name | quote }}
        {{- with ((.Values.resources).limits).memory }}
        - name: GOMEMLIMIT
          valueFrom:
            resourceFieldRef:
              containerName: operator
              resource: limits.memory
        {{- end }}
        {{- if .Values.datadog.enabled }}
        {{- with .Values.datadog.env }}
        - name: DD_ENV
          value: {{ . | quote }}
        {{- end }}
        - name: DD_SERVICE
          value: {{ .Values.datadog.service | quote }}
        - name: DD_VERSION
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['tags.datadoghq.com/version']
        {{- end }}
        ports:
        - name: metrics
          containerPort: 8080
        - name: health
          containerPort: 8081
        startupProbe:
          httpGet:
            path: /healthz
            port: health
          periodSeconds: 1
          failureThreshold: 60
        livenessProbe:
          httpGet:
            path: /healthz
            port: health
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        readinessProbe:
          httpGet:
            path: /readyz
            port: health
          periodSeconds: 2
          timeoutSeconds: 5
        {{- with .Values.resources }}
        resources:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      tolerations:
        {{- with .Values.tolerations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        # Every status is frozen while the operator's machine is down, by default for five minutes. The first match counts.
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
