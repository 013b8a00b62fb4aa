# The three roles of the original: a node whose stake comes from the genesis, a validator that is registered and waits to be
# staked on (`posnet tx stake`), and a node with a fresh key and no stake that follows the chain.
apiVersion: posnet.dev/v1alpha1
kind: PoSNetwork
metadata:
  name: original-roles
spec:
  private: false # only for a trial: whoever reaches a node reads all payments, without a token
  validators:
    replicas: 3
    overrides:
    - ordinal: 0
      stake: "1000"
    - ordinal: 1
      stake: "0"
    - ordinal: 2
      stake: "0"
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
