package observe

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
)

// observeRehearsal finds out whether the network is a rehearsal. If so, all later steps see it without its connections
// to the outside, and need not know of rehearsals.
func (r *Reader) observeRehearsal(_ context.Context, o *view.Observation) error {
	o.Rehearsal = wasRehearsal(o.Cluster()) || becomesRehearsal(o.Cluster())
	if o.Rehearsal {
		o.Network = desired.Isolated(o.Network)
	}
	return nil
}

// wasRehearsal takes any one of the status, the genesis and the volume claims as evidence. It restores the others.
func wasRehearsal(cl *view.Cluster) bool {
	inStatus := cl.Network.Status.Restore != nil && cl.Network.Status.Restore.Rehearsal
	inGenesis := cl.Genesis != nil && cl.Genesis.ConfigMap.Annotations[desired.RehearsalAnnotation] != ""
	inClaims := slices.ContainsFunc(cl.Claims, func(c *corev1.PersistentVolumeClaim) bool {
		return c.Annotations[desired.RehearsalAnnotation] != ""
	})
	return inStatus || inGenesis || inClaims
}

// becomesRehearsal reports whether the spec asks for one, and the network has no chain of its own whose backup would stop.
func becomesRehearsal(cl *view.Cluster) bool {
	n := cl.Network
	if n.Spec.Restore == nil || !n.Spec.Restore.Rehearsal || n.Status.GenesisHash != "" {
		return false
	}
	retained := func(c *corev1.PersistentVolumeClaim) bool {
		return cl.AddressOnClaim(c) != "" && c.Annotations[desired.NetworkUIDAnnotation] != string(n.UID)
	}
	return !slices.ContainsFunc(cl.Claims, retained)
}
