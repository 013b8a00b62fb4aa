# Scrapes the operator. Needs Prometheus operator 0.78 or later, for scrapeClassicHistograms.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: posnet-operator
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: posnet
      app.kubernetes.io/component: operator
  scrapeClassicHistograms: true
  endpoints:
  - port: metrics
    path: /metrics
    interval: 30s
    # The label namespace is that of the network, not of the operator.
    honorLabels: true
    relabelings:
    - targetLabel: job
      replacement: posnet-operator
