package view

import (
	"cmp"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// Cluster is the network and the objects that every subject needs. The other parts of an observation include it.
type Cluster struct {
	Network     *v1alpha1.PoSNetwork
	StatefulSet *appsv1.StatefulSet
	Pods        Pods
	Claims      []*corev1.PersistentVolumeClaim
	Genesis     *Genesis
}

// Cluster returns that part of the observation, as it is now.
func (o *Observation) Cluster() *Cluster {
	return &Cluster{Network: o.Network, StatefulSet: o.StatefulSet, Pods: o.Pods, Claims: o.Claims, Genesis: o.Genesis}
}

// CurrentReplicas is the size of the network before this reconcile.
func (cl *Cluster) CurrentReplicas() int32 {
	wanted := desired.Replicas(cl.Network)
	if cl.StatefulSet == nil {
		return wanted
	}
	// While the network is stopped, the StatefulSet has 0.
	return cmp.Or(*cl.StatefulSet.Spec.Replicas, cl.Network.Status.Replicas, wanted)
}

// Claim is the volume claim of an ordinal; nil if there is none.
func (cl *Cluster) Claim(ordinal int32) *corev1.PersistentVolumeClaim {
	name := desired.ClaimName(cl.Network.Name, ordinal)
	return lists.Find(cl.Claims, func(c *corev1.PersistentVolumeClaim) bool { return c.Name == name })
}

// Pod is the pod of an ordinal; nil if there is none.
func (cl *Cluster) Pod(ordinal int32) *Pod {
	return lists.Find(cl.Pods, func(v *Pod) bool { return v.Ordinal == ordinal })
}

// MayBeStranger reports whether the answer for a pod may be that of another network's node, which has got its IP address.
// A node without a genesis is believed only until its volume claim records an address.
func (cl *Cluster) MayBeStranger(v *Pod) bool {
	known := cl.KnownGenesisHash()
	if known == "" || v.Node.GenesisHash == known {
		return false
	}
	return v.Node.GenesisHash != "" || cl.AddressOnClaim(cl.Claim(v.Ordinal)) != ""
}

// AnsweredAddress is the validator address that the node of an ordinal reports.
func (cl *Cluster) AnsweredAddress(ordinal int32) (chain.Address, bool) {
	if v := cl.Pod(ordinal); v != nil && v.reportsAddress() && !cl.MayBeStranger(v) {
		return v.Node.Address, true
	}
	return chain.Address{}, false
}

// AddressOnVolume is the validator address of an ordinal from its node, else from its volume claim.
func (cl *Cluster) AddressOnVolume(ordinal int32) (chain.Address, bool) {
	if a, ok := cl.AnsweredAddress(ordinal); ok {
		return a, true
	}
	a, err := chain.ParseAddress(cl.AddressOnClaim(cl.Claim(ordinal)))
	return a, err == nil
}

// Recorded is what the last status has about an ordinal.
func (cl *Cluster) Recorded(ordinal int32) v1alpha1.ValidatorStatus {
	return lists.Find(cl.Network.Status.Validators, func(v v1alpha1.ValidatorStatus) bool { return v.Ordinal == ordinal })
}

// RelatedPod is the pod of an ordinal for an event; nil if there is none. Without it, Kubernetes would merge the events
// about different pods into one.
func (cl *Cluster) RelatedPod(ordinal int32) runtime.Object {
	if v := cl.Pod(ordinal); v != nil {
		return v.Pod
	}
	return nil
}

// BackupHeight is the last block that the network's backup is known to have; 0 if there is none.
func (cl *Cluster) BackupHeight() uint64 {
	if backup := cl.Network.Status.Backup; backup != nil {
		return uint64(backup.Height)
	}
	return 0
}

// HaltAllowed reports whether the owner accepts that finality stops while a validator restarts.
func (cl *Cluster) HaltAllowed() bool {
	return cl.Network.Annotations[policy.HaltAllowedAnnotation] == "true"
}

// EnforcesStake reports whether the stake policy is Enforce, as declared or by default.
func (cl *Cluster) EnforcesStake() bool {
	if declared := cl.Network.Spec.Validators.StakePolicy; declared != "" {
		return declared == v1alpha1.StakeEnforce
	}
	return cl.Genesis != nil && cl.Genesis.Params.Version() >= 2 // what users did by hand before stays
}

// DeclaredStake is 0 for an ordinal beyond spec.validators.replicas, and if the stake is invalid, which StakeOf reports.
func (cl *Cluster) DeclaredStake(ordinal int32) uint64 {
	stake, err := desired.Stake(cl.Network, ordinal)
	if err != nil || ordinal >= desired.Replicas(cl.Network) {
		return 0
	}
	return stake
}
