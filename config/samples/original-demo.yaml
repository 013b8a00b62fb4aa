# A network for `posnet sample`. It forges a block when two transactions wait, and never an empty one. The seven sample
# transactions therefore make exactly three blocks and leave one waiting.
#
# The first validator holds all stake. The others take part in the lottery once they have 100 POS of stake. The sample stakes
# less than that, because a validator that enters the set sends a transaction of its own.
apiVersion: posnet.dev/v1alpha1
kind: PoSNetwork
metadata:
  name: original-demo
spec:
  private: false # only for a trial: whoever reaches a node reads all payments, without a token
  validators:
    replicas: 3
    stake: "0"
    overrides:
    - ordinal: 0
      stake: "100"
  params:
    minTxs: 2
    maxTxs: 2
    maxIdle: 0s
    minFee: "0"
    setDelay: 2
    staking:
      minStake: "100"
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
