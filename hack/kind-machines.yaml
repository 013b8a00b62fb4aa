# The kind cluster of MACHINES=4: four workers in four zones. The control plane takes no workload pods.
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
nodes:
  - role: control-plane
  - role: worker
    labels: {topology.kubernetes.io/zone: zone-1}
  - role: worker
    labels: {topology.kubernetes.io/zone: zone-2}
  - role: worker
    labels: {topology.kubernetes.io/zone: zone-3}
  - role: worker
    labels: {topology.kubernetes.io/zone: zone-4}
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
