# Values of the posnet chart. It installs the operator; networks are PoSNetwork objects of their own.

# Name of the chart's objects; empty: RELEASE-operator, which a parent chart may use already.
fullnameOverride: ""
# Labels for every object of the chart, in addition to global.commonLabels. A network takes its own from spec.metadata.
commonLabels: {}

image:
  # Image of the operator. The same image runs the nodes, unless nodeImage or a network names another. A released chart refers to the
  # image of its release. In a checkout, run `make image`, then load the image into the cluster or push it to your own registry.
  repository: localhost/posnet
  # Tag, digest ("sha256:…") or both ("v1.2.3@sha256:…"); empty: the chart's appVersion with a leading v.
  tag: ""
  pullPolicy: IfNotPresent
# Secrets for pulling the operator's image; empty: global.imagePullSecrets. A network names its own in spec.image.pullSecrets.
imagePullSecrets: []
# Image of the nodes of networks that name none, as repository:tag; empty: the operator's. A network keeps the image it
# began with, so changing this restarts nothing.
nodeImage: ""

# Operators at a time; one works, the others wait for its lease.
replicas: 1
leaderElection: true

crds:
  # Install the PoSNetwork CRD, and upgrade it with the chart. false when someone else does.
  install: true
  # Keep the CRD, and with it all networks, when the chart is uninstalled.
  keep: true

# Namespaces whose networks are looked after; empty: all. With a list, the operator's rights end at these namespaces.
# One that does not exist is left out: upgrade the release after you create it.
watchNamespaces: []
# DNS domain of the cluster.
clusterDomain: cluster.local
# How often the nodes of a network that is Ready are asked, at least 1s.
pollInterval: 15s
# How long the first pod must run on a new template before the next one is replaced, at least 1s.
canaryPeriod: 30s
# How many networks are looked at concurrently.
workers: 4
log:
  # debug, info, warn or error
  level: info
  # json, text or auto
  format: json
# Further flags of the operator, such as ["--node-timeout=5s"]. The chart checks values that are written in this form.
extraArgs: []

serviceAccount:
  create: true
  # Empty: a name made from the release.
  name: ""
  annotations: {}
rbac:
  # Make the operator's roles. false when someone else does.
  create: true
  # Let users who may edit or view a namespace edit or view its networks, and those who administer one install an operator for it.
  aggregate: true
  # Let the operator change PersistentVolumes. Without it, they are deleted with their claims and their namespace, unless
  # the storage class retains them, and the operator keeps no copy of the treasuries' keys in its own namespace.
  patchVolumes: true

metrics:
  # A Service for the operator's own metrics, port 8080, path /metrics.
  service:
    enabled: true
    annotations: {}
# Objects for the Prometheus operator (0.78 or later) and Grafana. kube-prometheus-stack takes only monitors and rules that carry the
# label of its own release, such as labels: {release: kube-prometheus-stack}.
monitoring:
  # Namespaces of networks that get a podMonitor and rules of their own, for a Prometheus that ignores namespace selectors, such as that of
  # OpenShift for user workloads. There the default is watchNamespaces.
  namespaces: []
  # URL of docs/troubleshooting.md, for the alerts' annotation runbook_url. Empty: the page in the repository of a
  # released chart. The chart in a checkout then omits the annotation.
  runbookURL: ""
  podMonitor:
    # Scrape the nodes of all networks.
    enabled: false
    labels: {}
    # 1m at most, for the alerts.
    interval: 15s
  serviceMonitor:
    # Scrape the operator.
    enabled: false
    labels: {}
    interval: 30s
  rules:
    # The alerts; each names its runbook.
    enabled: false
    labels: {}
  dashboards:
    # ConfigMaps with the Grafana dashboards, for the sidecar that looks for this label.
    enabled: false
    labels:
      grafana_dashboard: "1"
    annotations: {}
datadog:
  # Autodiscovery annotations and unified service tags for the operator's pods. They do nothing without an agent.
  enabled: true
  # The tag "env"; empty: the one that the agent has, if any.
  env: ""
  service: posnet-operator
  # More of the operator's metrics, named as /metrics does, such as workqueue_depth. Datadog bills them as custom metrics.
  extraMetrics: []

# With several replicas: how many of them a drain may evict at a time.
podDisruptionBudget:
  enabled: false
  maxUnavailable: 1
networkPolicy:
  enabled: false
  # Selector of the namespaces that may read the metrics; empty: all.
  metricsFrom: {}
  # The operator talks to the API server, to DNS, to port 8050 of nodes and to port 9464 of backup writers. Which address the API server
  # has depends on the cluster, so by default everything is allowed.
  egress: [{}]

deploymentAnnotations: {}
podLabels: {}
podAnnotations: {}
resources:
  requests:
    cpu: 50m
    memory: 64Mi
  limits:
    memory: 256Mi
nodeSelector: {kubernetes.io/os: linux}
tolerations: []
affinity: {}
topologySpreadConstraints: []
priorityClassName: ""
