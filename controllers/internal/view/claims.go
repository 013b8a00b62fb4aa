package view

import corev1 "k8s.io/api/core/v1"

// A validator's keys and sign-state exist only on its volume. Once the claim is deleted or lost, the running pod is all
// that keeps that volume in use. The operator then neither ends the pod nor allows its eviction.

// ClaimRisk is why a pod would not get its volume back.
type ClaimRisk int

// The risks of a claim.
const (
	ClaimSafe    ClaimRisk = iota
	ClaimDeleted           // Kubernetes removes the claim when its pod has ended
	ClaimRemoved           // the claim was removed by force, and may have been created again without a volume
	ClaimLost              // the claim's PersistentVolume was removed, or bound to another claim
)

// ClaimRisk is what threatens the volume of an ordinal. Keys have no value before there is a chain.
func (cl *Cluster) ClaimRisk(ordinal int32) ClaimRisk {
	v, c := cl.Pod(ordinal), cl.Claim(ordinal)
	deleted := c != nil && !c.DeletionTimestamp.IsZero()
	switch {
	case cl.Genesis == nil && cl.Network.Status.GenesisHash == "":
		return ClaimSafe
	case v.HoldsVolume() && v.ClaimRemoved:
		return ClaimRemoved
	case v.HoldsVolume() && deleted:
		return ClaimDeleted
	case c != nil && !deleted && c.Status.Phase == corev1.ClaimLost:
		return ClaimLost
	}
	return ClaimSafe
}

// ProtectedPods are the ordinals of the pods whose end would lose their keys.
func (cl *Cluster) ProtectedPods() []int32 {
	return cl.Pods.Ordinals(func(v *Pod) bool { return v.HoldsVolume() && cl.ClaimRisk(v.Ordinal) != ClaimSafe })
}

// Bound reports whether a claim, which may be nil, has a volume.
func Bound(c *corev1.PersistentVolumeClaim) bool {
	return c != nil && c.Status.Phase == corev1.ClaimBound
}

// RestoresData reports whether a claim was created for existing data, such as a retained volume or a snapshot.
func RestoresData(c *corev1.PersistentVolumeClaim) bool {
	const boundByController = "pv.kubernetes.io/bound-by-controller" // Kubernetes has set volumeName, not the claim's author
	namesVolume := c.Spec.VolumeName != "" && c.Annotations[boundByController] == ""
	return namesVolume || c.Spec.Selector != nil || c.Spec.DataSource != nil || c.Spec.DataSourceRef != nil
}

// IsEmptyClaim reports whether a claim has never had a volume and does not wait for data. Claims of snapshots wait, and
// so do those with a selector, such as Velero's while it restores a volume.
func IsEmptyClaim(c *corev1.PersistentVolumeClaim) bool {
	return c.Status.Phase == corev1.ClaimPending && c.Spec.VolumeName == "" && !RestoresData(c)
}

// StorageClassAdvice is the remedy for a claim without a usable class.
const StorageClassAdvice = "set spec.storage.storageClassName to one that kubectl get storageclass lists"

// LacksStorageClass explains a claim that waits without a class, with the remedy; it is empty for any other claim.
// Kubernetes emits no warning for that, because a person may still create a matching volume.
func LacksStorageClass(c *corev1.PersistentVolumeClaim) string {
	switch class := c.Spec.StorageClassName; {
	case !IsEmptyClaim(c):
	case class == nil:
		return "the cluster has no default storage class: mark one as the default, or " + StorageClassAdvice
	case *class == "":
		return "it asks for no storage class, and no PersistentVolume matches it: create one, or " + StorageClassAdvice
	}
	return ""
}
