package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
)

// mayEndPods reports whether this reconcile may stop or replace pods.
func mayEndPods(pt *view.PodTemplate) bool {
	wanted := desired.Replicas(pt.Network)
	return slices.ContainsFunc(pt.Pods, func(v *view.Pod) bool {
		return pt.Network.Spec.Stopped || v.Ordinal >= wanted || pt.Outdated(v)
	})
}

// observeClaims finds the volume claims of all validators, and the labelled ones of those that were scaled away.
func (r *Reader) observeClaims(ctx context.Context, o *view.Observation) error {
	var from client.Reader = r.Objects.Cache
	if mayEndPods(o.PodTemplate()) {
		from = r.Objects.APIReader // the cache may not show yet that a claim is deleted
	}

	var claims corev1.PersistentVolumeClaimList
	mine := client.MatchingLabels{desired.NetworkLabel: o.Network.Name}
	if err := from.List(ctx, &claims, client.InNamespace(o.Network.Namespace), mine); err != nil {
		return fmt.Errorf("list volume claims: %w", err)
	}
	for _, c := range claims.Items {
		if _, ok := desired.ClaimOrdinal(o.Network.Name, c.Name); ok {
			o.Claims = append(o.Claims, &c)
		}
	}
	sortClaims(o.Claims)

	cl := o.Cluster()
	for ordinal := range ordinalsWithPods(cl) {
		if err := r.findClaim(ctx, cl, ordinal); err != nil {
			return err
		}
		o.Claims = cl.Claims
	}
	return nil
}

// ordinalsWithPods is how many ordinals have a pod, or are to get one.
func ordinalsWithPods(cl *view.Cluster) int32 {
	count := max(desired.Replicas(cl.Network), cl.CurrentReplicas())
	for _, v := range cl.Pods {
		count = max(count, v.Ordinal+1)
	}
	return count
}

// withScaledAwayClaims returns the claims, and also the user's claims of validators that were scaled away. Only the history
// that is stored with the genesis knows of them.
func (r *Reader) withScaledAwayClaims(ctx context.Context, cl *view.Cluster) ([]*corev1.PersistentVolumeClaim, error) {
	gone, first := map[types.UID]bool{}, ordinalsWithPods(cl)
	for _, record := range view.GenesisRecord[view.History](cl.Genesis, desired.ValidatorsAnnotation) {
		if record.Ordinal < first || record.Lost || record.Claim == "" {
			continue
		}
		if !r.Memory.goneClaims[record.Claim] {
			if err := r.findClaim(ctx, cl, record.Ordinal); err != nil {
				return cl.Claims, err
			}
		}
		gone[record.Claim] = cl.Claim(record.Ordinal) == nil
	}
	r.Memory.goneClaims = gone
	return cl.Claims, nil
}

// findClaim reads the claim of an ordinal by name, unless it was listed. Neither the list nor the cache has a claim that
// the user has made without the network's labels, and no watch reports its changes.
func (r *Reader) findClaim(ctx context.Context, cl *view.Cluster, ordinal int32) error {
	if cl.Claim(ordinal) != nil {
		return nil
	}

	c := &corev1.PersistentVolumeClaim{}
	found, err := r.Objects.Get(ctx, desired.ClaimName(cl.Network.Name, ordinal), c)
	if found {
		cl.Claims = append(cl.Claims, c)
		sortClaims(cl.Claims)
	}
	return err
}

func sortClaims(claims []*corev1.PersistentVolumeClaim) {
	slices.SortFunc(claims, func(a, b *corev1.PersistentVolumeClaim) int { return strings.Compare(a.Name, b.Name) })
}
