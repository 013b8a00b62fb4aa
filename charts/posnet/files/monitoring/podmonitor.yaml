# Scrapes the nodes, the backup's writer, the exports, the webhooks and the desks of every network, in all namespaces.
# Needs Prometheus operator 0.78 or later, for scrapeClassicHistograms.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: posnet-nodes
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet
spec:
  namespaceSelector:
    any: true
  selector:
    matchLabels:
      app.kubernetes.io/name: posnet
    matchExpressions:
    - {key: posnet.dev/network, operator: Exists}
    - {key: posnet.dev/rehearsal, operator: DoesNotExist} # a rehearsal fires no alert
  # Dashboards and alerts read the classic buckets; a Prometheus that takes native histograms would drop them.
  scrapeClassicHistograms: true
  podMetricsEndpoints:
  - port: private
    path: /metrics
    interval: 15s
    relabelings:
    - targetLabel: job
      replacement: posnet-node
    - sourceLabels: [__meta_kubernetes_pod_label_posnet_dev_network]
      targetLabel: network
  - port: backup-metrics
    path: /metrics
    interval: 15s
    relabelings:
    - targetLabel: job
      replacement: posnet-backup
    - sourceLabels: [__meta_kubernetes_pod_label_posnet_dev_network]
      targetLabel: network
  - port: export-metrics
    path: /metrics
    interval: 15s
    relabelings:
    - targetLabel: job
      replacement: posnet-export
    - sourceLabels: [__meta_kubernetes_pod_label_posnet_dev_network]
      targetLabel: network
    - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component]
      targetLabel: component
  - port: webhook-metrics
    path: /metrics
    interval: 15s
    relabelings:
    - targetLabel: job
      replacement: posnet-webhook
    - sourceLabels: [__meta_kubernetes_pod_label_posnet_dev_network]
      targetLabel: network
    - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component]
      targetLabel: component
  - port: desk-metrics
    path: /metrics
    interval: 15s
    relabelings:
    - targetLabel: job
      replacement: posnet-desk
    - sourceLabels: [__meta_kubernetes_pod_label_posnet_dev_network]
      targetLabel: network
    - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component]
      targetLabel: component
