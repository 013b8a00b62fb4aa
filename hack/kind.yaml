# The kind cluster of `make up`, where Docker and kind are: one node is enough for a demo network, whose pods prefer, but do not demand,
# to be spread.
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
nodes:
  - role: control-plane
kubeadmConfigPatches:
  # OpenShift guards owner references, so the tests run with it too.
  - |
    kind: ClusterConfiguration
    apiServer:
      extraArgs:
        enable-admission-plugins: NodeRestriction,OwnerReferencesPermissionEnforcement
  # From Kubernetes 1.35 on, the kubelet would not start on a machine with cgroup v1.
  - |
    kind: KubeletConfiguration
    failCgroupV1: false
