# Values that turn everything on, for linting and dry runs.
image: {repository: registry.example/posnet, tag: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef, pullPolicy: Always}
imagePullSecrets: [{name: registry}]
nodeImage: registry.example/posnet:v9
replicas: 2
crds: {install: true, keep: false}
watchNamespaces: [team-a, team-b]
pollInterval: 1m30s
canaryPeriod: 10s
extraArgs: [--node-timeout=5s, --graceful-shutdown=15s, --lease-duration=60s]
serviceAccount: {create: true, name: posnet, annotations: {note: hello}}
metrics: {service: {enabled: true, annotations: {prometheus.io/scrape: "true"}}}
monitoring:
  namespaces: [team-a, team-b]
  runbookURL: https://docs.example/posnet/troubleshooting
  podMonitor: {enabled: true, labels: {release: kube-prometheus-stack}, interval: 30s}
  serviceMonitor: {enabled: true, labels: {release: kube-prometheus-stack}, interval: 1m}
  rules: {enabled: true, labels: {release: kube-prometheus-stack}}
  dashboards: {enabled: true, labels: {grafana_dashboard: "1"}, annotations: {grafana_folder: posnet}}
datadog: {extraMetrics: [posnet_operator_api_writes_total, workqueue_depth]}
podDisruptionBudget: {enabled: true, maxUnavailable: 50%}
networkPolicy:
  enabled: true
  metricsFrom: {matchLabels: {team: observability}}
  egress: [{ports: [{port: 53, protocol: UDP}, {port: 443}, {port: 6443}, {port: 8050}]}]
commonLabels: {cost-center: "42"}
deploymentAnnotations: {note: hello}
podLabels: {team: chain}
podAnnotations: {note: hello}
nodeSelector: {kubernetes.io/os: linux}
tolerations: [{key: dedicated, operator: Exists}]
affinity: {nodeAffinity: {}}
topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app.kubernetes.io/name: posnet}}}]
priorityClassName: system-cluster-critical
