# Keeps the books of a network whose nodes run elsewhere, such as in another cluster. Beside a PoSNetwork, use spec.exports.
# It needs two Secrets. posnet-nodes has the keys of a client's Secret, with a url that leads to nodes with all blocks.
# posnet-database has the URL of the database under the key "uri".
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
      annotations: # only the Datadog agent reads these
        ad.datadoghq.com/tolerate-unready: "true"
        ad.datadoghq.com/export.checks: '{"openmetrics":{"init_config":{},"instances":[{"openmetrics_endpoint":"http://%%host%%:9464/metrics","namespace":"posnet","raw_metric_prefix":"posnet_","metrics":["export_differences","export_synced_timestamp_seconds"],"tag_by_endpoint":false}]}}'
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      volumes:
      - {name: nodes, secret: {secretName: posnet-nodes}}
      - {name: database, secret: {secretName: posnet-database}}
      containers:
      - name: export
        image: localhost/posnet:dev # the image of your nodes
        command: [/usr/local/bin/posnet, export]
        args: [--from=1, "--metrics-address=:9464"]
        env:
        - {name: POSNET_CONNECTION_DIR, value: /nodes}
        - {name: POSNET_EXPORT_TO_FILE, value: /database/uri}
        volumeMounts:
        - {name: nodes, mountPath: /nodes}
        - {name: database, mountPath: /database}
        ports:
        - name: metrics
          containerPort: 9464
        readinessProbe:
          httpGet: {path: /readyz, port: metrics}
        resources:
          requests: {cpu: 50m, memory: 64Mi}
          limits: {memory: 128Mi}
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
