package durable

import (
	"context"
	"errors"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/invitation"
)

// recordInvitation keeps the rest of an invitation in the metadata of its genesis, which outlives the network and is
// part of each backup.
func recordInvitation(i *invitation.Invitation, m *metav1.ObjectMeta) {
	m.Annotations[desired.FingerprintAnnotation] = i.Fingerprint()
	m.Annotations[desired.PeersAnnotation] = strings.Join(i.Peers, " ")
	delete(m.Annotations, desired.TrustedBlockAnnotation)
	if i.Trusted != nil {
		m.Annotations[desired.TrustedBlockAnnotation] = i.Trusted.String()
	}
}

// recordPrivacy notes in the metadata of the genesis whether the network is private.
func recordPrivacy(private bool, m *metav1.ObjectMeta) {
	if private {
		metav1.SetMetaDataAnnotation(m, desired.PrivateAnnotation, "true")
	} else {
		delete(m.Annotations, desired.PrivateAnnotation)
	}
}

// EnsureRetention makes the network the owner of its durable objects only if its data is to be deleted with it. The
// genesis also records whether the network is private, and the accepted invitation. That and the ceremony Secret may be nil.
func (s *Syncer) EnsureRetention(
	ctx context.Context, in *Input, ceremony *corev1.Secret, accepted *invitation.Invitation,
) error {
	var ceremonyErr error
	if ceremony != nil {
		ceremonyErr = s.Objects.SyncUnlessManagedElsewhere(ctx, ceremony, in.addOwner)
	}
	return errors.Join(ceremonyErr, s.syncDurableObjects(ctx, in, accepted))
}

func (in *Input) addOwner(m *metav1.ObjectMeta) {
	m.OwnerReferences = append(m.OwnerReferences, desired.OwnerReference(in.Network))
}

// syncDurableObjects ends at the first error, since their order matters.
func (s *Syncer) syncDurableObjects(ctx context.Context, in *Input, accepted *invitation.Invitation) error {
	n := in.Network
	durable, err := s.durableObjects(ctx, in)
	if err != nil {
		return err
	}
	if !desired.Retained(n) {
		// The genesis is owned first and released last, so that RetentionDiffers need not read the Secrets.
		slices.Reverse(durable)
	}

	for _, object := range durable {
		isGenesis := object.GetName() == desired.GenesisName(n.Name)
		err := s.Objects.SyncUnlessManagedElsewhere(ctx, object, func(m *metav1.ObjectMeta) {
			if !desired.Retained(n) {
				in.addOwner(m)
			}
			desired.DisablePruning(m)
			if isGenesis {
				recordPrivacy(in.Private, m)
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

// durableObjects are those that exist of the Secrets of the treasury, the faucet and the API, the recovery records
// and the genesis, in this order.
func (s *Syncer) durableObjects(ctx context.Context, in *Input) (durable []client.Object, err error) {
	n := in.Network
	names := []string{desired.TreasuryName(n.Name)}
	if n.Spec.Faucet.Enabled {
		names = append(names, desired.FaucetName(n.Name))
	}
	// Releases up to 0.6.0 adopted a token of the user, which must be released even if it is no longer in use.
	if desired.GeneratesToken(n, in.Private) || n.Spec.API.TokenSecret != "" || !desired.Retained(n) {
		names = append(names, desired.TokenName(n.Name))
	}

	for _, name := range names {
		secret, err := s.Objects.Secret(ctx, name)
		if err != nil {
			return nil, err
		}
		if secret != nil {
			durable = append(durable, secret)
		}
	}
	if in.KeptRecoveries != nil {
		durable = append(durable, in.KeptRecoveries)
	}
	if in.Genesis != nil {
		durable = append(durable, in.Genesis.ConfigMap)
	}
	return durable, nil
}

// RetentionDiffers names data that is to be retained, but that would still be deleted with the network; empty: none.
func (in *Input) RetentionDiffers() string {
	var owned []string
	network := func(ref metav1.OwnerReference) bool {
		return ref.UID == in.Network.UID || in.StatefulSet != nil && ref.UID == in.StatefulSet.UID
	}
	check := func(object client.Object) {
		if slices.ContainsFunc(object.GetOwnerReferences(), network) {
			owned = append(owned, kube.ObjectName(object))
		}
	}
	if in.Network.Status.GenesisHash == "" || !desired.Retained(in.Network) {
		return ""
	}
	if in.Genesis != nil {
		check(in.Genesis.ConfigMap)
	}
	for _, c := range in.Claims {
		if view.Bound(c) && c.DeletionTimestamp.IsZero() {
			check(c)
		}
	}
	return policy.FirstOf(owned, 3, ", ",
		"spec.storage.retention is Retain, but not in effect yet: deleting the network now would delete %s")
}
