# Scrapes the exporters of deployment.yaml in its namespace. Needs the Prometheus operator.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: posnet-export
  labels:
    app.kubernetes.io/name: posnet
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: posnet
      app.kubernetes.io/component: export
  podMetricsEndpoints:
  - port: metrics
    path: /metrics
    interval: 15s
    relabelings:
    - targetLabel: job
      replacement: posnet-export
    - targetLabel: network
      replacement: web # the name under which alerts and dashboards show the chain
