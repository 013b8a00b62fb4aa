# Keeps the books of one network in PostgreSQL. docs/books.md#run-it-on-kubernetes creates the Secret.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: posnet-export
  labels:
    app.kubernetes.io/name: posnet
    app.kubernetes.io/component: export
spec:
  replicas: 1 # a second pod, as during an update, waits for the first one's lock
  selector:
    matchLabels:
      app.kubernetes.io/name: posnet
      app.kubernetes.io/component: export
  template:
    metadata:
      labels:
        app.kubernetes.io/name: posnet
        app.kubernetes.io/component: export
      annotations: # only the Datadog agent reads this
        ad.datadoghq.com/export.checks: '{"openmetrics":{"init_config":{},"instances":[{"openmetrics_endpoint":"http://%%host%%:9464/metrics","namespace":"posnet","raw_metric_prefix":"posnet_","metrics":["export_differences","export_synced_timestamp_seconds"],"tag_by_endpoint":false}]}}'
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: export
        image: localhost/posnet:dev # the image of your nodes
        imagePullPolicy: IfNotPresent
        command: [/usr/local/bin/posnet, export]
        args:
        - --genesis-hash=$(GENESIS_HASH)
        - --metrics-address=:9464
        env:
        - name: POSNET_EXPORT_TO
          valueFrom:
            secretKeyRef: {name: posnet-export, key: database}
        - name: POSNET_NODE
          valueFrom:
            secretKeyRef: {name: posnet-export, key: node}
        - name: POSNET_API_TOKEN
          valueFrom:
            secretKeyRef: {name: posnet-export, key: token, optional: true}
        - name: GENESIS_HASH
          valueFrom:
            secretKeyRef: {name: posnet-export, key: genesis-hash}
        ports:
        - name: metrics
          containerPort: 9464
        readinessProbe:
          httpGet: {path: /healthz, port: metrics}
        resources:
          requests:
            cpu: 50m
            memory: 64Mi
          limits:
            memory: 128Mi
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
