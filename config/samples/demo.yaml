# Four equal validators: any one of them may fail. Small enough for a laptop.
apiVersion: posnet.dev/v1alpha1
kind: PoSNetwork
metadata:
  name: demo
spec:
  private: false # only for a trial: whoever reaches a node reads all payments, without a token
  validators:
    replicas: 4
    stake: "1000"
  params:
    maxIdle: 10s
  faucet:
    enabled: true
    balance: "1000000"
  storage:
    size: 1Gi
    retention: Delete
  resources:
    requests:
      cpu: 50m
      memory: 64Mi
    limits:
      memory: 512Mi
