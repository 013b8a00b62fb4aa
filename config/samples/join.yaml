# One of several owners of a chain. Apply this together with the file that another owner wrote with `posnet invite --name trade`.
# `kubectl describe posnet trade` then shows the fingerprint to compare, and how much POS the treasury needs.
apiVersion: posnet.dev/v1alpha1
kind: PoSNetwork
metadata:
  name: trade
spec:
  join:
    invitation: trade
  owner: globex
  validators:
    replicas: 4
    stake: "1000"
  # Optional: lets other owners dial two pods, so that the chain does not depend on the inviter's addresses.
  peering:
    type: LoadBalancer
    pods: 2
