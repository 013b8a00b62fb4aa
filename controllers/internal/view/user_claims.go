package view

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/lists"
)

// Kubernetes gives a pod the claim that has its name, whoever has made it. So each such claim is the volume of its
// validator, and is protected. The labels only decide whether the operator may change it.

// IsUserClaim reports whether a claim, which may be nil, lacks the network's labels. The operator only reads it.
func (cl *Cluster) IsUserClaim(c *corev1.PersistentVolumeClaim) bool {
	return c != nil && !kube.HasOwnLabels(cl.Network, c)
}

// ManagedClaims are the claims that the operator may change and delete.
func (cl *Cluster) ManagedClaims() []*corev1.PersistentVolumeClaim {
	return lists.Filter(cl.Claims, func(c *corev1.PersistentVolumeClaim) bool { return !cl.IsUserClaim(c) })
}

// AddressOnClaim is the validator address that was recorded for a claim, which may be nil; empty if there is none.
// A user's claim gets no annotation, so the stored history stands in for it.
func (cl *Cluster) AddressOnClaim(c *corev1.PersistentVolumeClaim) string {
	if c == nil {
		return ""
	}
	if cl.IsUserClaim(c) {
		for _, record := range GenesisRecord[History](cl.Genesis, desired.ValidatorsAnnotation) {
			if record.Claim == c.UID && !record.Lost {
				return record.Address.String()
			}
		}
	}
	return c.Annotations[desired.AddressAnnotation]
}
