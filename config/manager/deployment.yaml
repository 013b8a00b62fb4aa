apiVersion: apps/v1
kind: Deployment
metadata:
  name: posnet-operator
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet
    app.kubernetes.io/component: operator
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: posnet
      app.kubernetes.io/component: operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: posnet
        app.kubernetes.io/component: operator
        tags.datadoghq.com/service: posnet-operator
      annotations:
        kubectl.kubernetes.io/default-container: operator
        # For the Datadog agent, as in the chart: docs/monitoring.md#datadog.
        ad.datadoghq.com/operator.checks: '{"openmetrics":{"init_config":{},"instances":[{"openmetrics_endpoint":"http://%%host%%:8080/metrics","namespace":"posnet","raw_metric_prefix":"posnet_","metrics":["operator_network_archive_missing_blocks","operator_network_backup_lost_blocks","operator_network_backup_other_chains","operator_network_backup_snapshot_overdue_seconds","operator_network_backup_verification_failed","operator_network_backup_verified_timestamp_seconds","operator_network_backup_warnings",{"operator_network_certificate_remaining_seconds":"http_certificate_remaining_seconds"},"operator_network_chain_fault","operator_network_condition","operator_network_degraded","operator_network_delivery_current","operator_network_desk_serving","operator_network_ready","operator_network_validators","operator_network_validators_absent","operator_network_validators_ready","operator_step_errors",{"controller_runtime_max_concurrent_reconciles":"operator_workers"}],"rename_labels":{"namespace":"kube_namespace","name":"posnet_network"},"ignore_tags":["^kube_namespace:"],"tags":["pod_name:%%kube_pod_name%%"],"tag_by_endpoint":false,"max_returned_metrics":1000000}]}}'
        ad.datadoghq.com/tolerate-unready: "true"
        ad.datadoghq.com/operator.logs: '[{"source":"posnet-operator","service":"posnet-operator"}]'
    spec:
      serviceAccountName: posnet-operator
      nodeSelector: {kubernetes.io/os: linux}
      tolerations: # every status is frozen while the operator's machine is down, by default for five minutes
      - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
      - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false # their variables look like settings
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: operator
        image: localhost/posnet:dev
        imagePullPolicy: IfNotPresent
        command: [/usr/local/bin/posnet-operator]
        args:
        - --leader-elect
        env:
        # The image of nodes: the operator's own; config/default keeps the two in step.
        - name: POSNET_OPERATOR_IMAGE
          value: localhost/posnet:dev
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: GOMEMLIMIT
          value: 230MiB
        ports:
        - name: metrics
          containerPort: 8080
        - name: health
          containerPort: 8081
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
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          requests:
            cpu: 50m
            memory: 64Mi
          limits:
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
