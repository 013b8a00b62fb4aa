package controllers

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/invitation"
)

// ensureRetention makes the network the owner of its durable objects only if its data is to be deleted with it. The
// genesis also records whether the network is private, and the accepted invitation, which may be nil.
func (r *Reconciler) ensureRetention(
	ctx context.Context, o *observation, ceremony *corev1.Secret, accepted *invitation.Invitation,
) error {
	n := o.net
	addOwner := func(m *metav1.ObjectMeta) {
		m.OwnerReferences = append(m.OwnerReferences, desired.OwnerReference(n))
	}
	if err := r.syncUnlessManagedElsewhere(ctx, n, ceremony, addOwner); err != nil {
		return err
	}

	durable, err := r.durableObjects(ctx, o)
	if err != nil {
		return err
	}
	if !desired.Retained(n) {
		// The genesis is owned first and released last, so that retentionDiffers need not read the Secrets.
		slices.Reverse(durable)
	}

	for _, object := range durable {
		isGenesis := object.GetName() == desired.GenesisName(n.Name)
		err := r.syncUnlessManagedElsewhere(ctx, n, object, func(m *metav1.ObjectMeta) {
			if !desired.Retained(n) {
				addOwner(m)
			}
			desired.DisablePruning(m)
			if isGenesis {
				recordPrivacy(o.private, m)
			}
			if isGenesis && accepted != nil {
				recordInvitation(accepted, m)
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// syncUnlessManagedElsewhere edits the metadata of a Secret or the genesis. If another controller manages the object,
// it only removes the network from its owners.
func (r *Reconciler) syncUnlessManagedElsewhere(
	ctx context.Context, n *v1alpha1.PoSNetwork, o client.Object, edit func(*metav1.ObjectMeta),
) error {
	if !managedElsewhere(o) {
		return r.syncMetadata(ctx, n, o, edit)
	}
	released := o.DeepCopyObject().(client.Object)
	released.SetOwnerReferences(withoutOwner(released.GetOwnerReferences(), v1alpha1.Kind, n.Name))
	return r.patchIfChanged(ctx, o, released)
}

// durableObjects are those that exist of the Secrets of the treasury, the faucet and the API, the recovery records
// and the genesis, in this order.
func (r *Reconciler) durableObjects(ctx context.Context, o *observation) (durable []client.Object, err error) {
	n := o.net
	names := []string{desired.TreasuryName(n.Name)}
	if n.Spec.Faucet.Enabled {
		names = append(names, desired.FaucetName(n.Name))
	}
	if desired.GeneratesToken(n, o.private) {
		names = append(names, desired.TokenName(n.Name))
	}

	for _, name := range names {
		s, err := r.secretNamed(ctx, n, name)
		if err != nil {
			return nil, err
		}
		if s != nil {
			durable = append(durable, s)
		}
	}
	if o.keptRecoveries != nil {
		durable = append(durable, o.keptRecoveries)
	}
	if o.genesis != nil {
		durable = append(durable, o.genesis.configMap)
	}
	return durable, nil
}

// retentionDiffers names data that is to be retained, but that would still be deleted with the network; empty: none.
func (o *observation) retentionDiffers() string {
	var owned []string
	network := func(ref metav1.OwnerReference) bool {
		return ref.UID == o.net.UID || o.set != nil && ref.UID == o.set.UID
	}
	check := func(object client.Object) {
		if slices.ContainsFunc(object.GetOwnerReferences(), network) {
			owned = append(owned, objectName(object))
		}
	}
	if o.net.Status.GenesisHash == "" || !desired.Retained(o.net) {
		return ""
	}
	if o.genesis != nil {
		check(o.genesis.configMap)
	}
	for _, c := range o.claims {
		if bound(c) && c.DeletionTimestamp.IsZero() {
			check(c)
		}
	}
	return policy.FirstOf(owned, 3, ", ",
		"spec.storage.retention is Retain, but not in effect yet: deleting the network now would delete %s")
}
