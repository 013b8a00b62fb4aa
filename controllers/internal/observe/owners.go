package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/invitation"
)

// observeInvitation finds the invitation of a network that joins: the one in its ConfigMap if that is for this chain,
// else the last one that was.
func (r *Reader) observeInvitation(ctx context.Context, o *view.Observation) error {
	if o.Network.Spec.Join == nil {
		return r.observeForeignGenesis(ctx, o)
	}
	o.Invitation = o.Genesis.LastInvitation()

	given := &corev1.ConfigMap{}
	found, err := r.Objects.Get(ctx, o.Network.Spec.Join.Invitation, given)
	if err != nil || !found {
		return err
	}

	known := cmp.Or(o.Network.Status.GenesisHash, o.Genesis.HashText(), o.Cluster().GenesisDecision().Hash)
	switch i, err := invitation.FromData(given.Data); {
	case err != nil:
		o.InvitationProblems.Add(v1alpha1.ReasonInvitationInvalid,
			"ConfigMap %s is not a valid invitation, apply the original again: %v", given.Name, err)
	case known != "" && known != i.Genesis.Hash().String():
		o.InvitationProblems.Add(v1alpha1.ReasonInvitationMismatch,
			"ConfigMap %s is of chain %s, this network is on %.8s: nothing was changed",
			given.Name, i.Genesis.Hash().Short(), known)
	default:
		o.Invitation = i
	}
	return nil
}

// observeForeignGenesis finds out whether a network without spec.join was given the genesis of another: it has no key
// of that chain.
func (r *Reader) observeForeignGenesis(ctx context.Context, o *view.Observation) error {
	g := o.Genesis
	if g == nil || g.ChainID == desired.ChainID(o.Network) && g.ConfigMap.Annotations[desired.NetworkUIDAnnotation] != "" {
		return nil
	}
	hasTreasury, err := r.Objects.Get(ctx, desired.TreasuryName(o.Network.Name), &corev1.Secret{})
	if err != nil {
		return err
	}
	hasKeys := slices.ContainsFunc(o.Pods, func(v *view.Pod) bool {
		a, _ := o.Validators().Address(v.Ordinal)
		return g.HasValidator(a)
	})
	o.ForeignGenesis = !hasTreasury && !hasKeys
	return nil
}

// observePeering lists the Services of spec.peering, including those that it no longer asks for.
func (r *Reader) observePeering(ctx context.Context, o *view.Observation) error {
	var services corev1.ServiceList
	mine := client.MatchingLabels{desired.NetworkLabel: o.Network.Name}
	if err := r.Objects.Cache.List(ctx, &services, client.InNamespace(o.Network.Namespace), mine); err != nil {
		return fmt.Errorf("list Services: %w", err)
	}

	o.PeeringServices = map[int32]*corev1.Service{}
	for _, service := range services.Items {
		ordinal, ok := desired.PeeringOrdinal(o.Network.Name, service.Name)
		if ok && kube.Owns(o.Network, &service) && service.DeletionTimestamp.IsZero() {
			o.PeeringServices[ordinal] = &service
		}
	}
	return nil
}
