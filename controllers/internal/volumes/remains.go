package volumes

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

// AdmitGenesis returns why no new chain may begin on the network's volumes, or beside those of an earlier network.
func (s *Syncer) AdmitGenesis(ctx context.Context, in *Input) (problem.List, error) {
	if foreign := in.foreignClaims(); len(foreign) > 0 {
		return problem.List{problem.New(v1alpha1.ReasonForeignClaim,
			"no chain begins on the volume of another application, which the label %s of claim %s names: "+
				"delete this PoSNetwork, and give it another name; if the volume is meant for this network, then %s",
			desired.NameLabel, desired.ClaimName(in.Network.Name, foreign[0]), in.labelAdvice(foreign))}, nil
	}
	if desired.BeginsAnew(in.Network) {
		return nil, nil
	}

	remains, err := s.remains(ctx, in)
	if err != nil || len(remains) == 0 {
		return nil, err
	}
	return problem.List{problem.New(v1alpha1.ReasonOldVolumes,
		"an earlier network of this name has left %s, so no new chain begins; to continue its chain, "+
			"run kubectl posnet restore FILE --identity backup.key --volumes --namespace=%s "+
			"(it first says what to delete), or without a saved file see docs/backup.md#return-without-a-saved-file; %s",
		policy.FirstOf(remains, 3, ", ", "the PersistentVolumes %s"), in.Network.Namespace, desired.BeginAnewAdvice(in.Network))}, nil
}

// foreignClaims are the ordinals whose claims are labelled as another application's. It may delete them by that label.
func (in *Input) foreignClaims() (ordinals []int32) {
	for ordinal := range desired.Replicas(in.Network) {
		if c := in.Claim(ordinal); in.IsUserClaim(c) && desired.OfOtherApplication(c.Labels) {
			ordinals = append(ordinals, ordinal)
		}
	}
	return ordinals
}

// remains are the names of the retained volumes that a validator of this namespace and name has had, and that no pod has
// now. An operator that may not list volumes finds none.
func (s *Syncer) remains(ctx context.Context, in *Input) (names []string, _ error) {
	var all corev1.PersistentVolumeList
	err := s.Objects.APIReader.List(ctx, &all)
	if apierrors.IsForbidden(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("list the PersistentVolumes: %w", err)
	}

	for i := range all.Items {
		volume := &all.Items[i]
		ref := volume.Spec.ClaimRef
		if ref == nil || ref.Namespace != in.Network.Namespace || !Retained(volume) || !volume.DeletionTimestamp.IsZero() {
			continue
		}
		ordinal, ofValidator := desired.ClaimOrdinal(in.Network.Name, ref.Name)
		if !ofValidator {
			continue
		}

		// The owner may have reserved the volume for its claim again, and not yet deleted the one with the empty volume.
		claim := in.Claim(ordinal)
		displaced := view.Bound(claim) && claim.Spec.VolumeName != volume.Name
		if displaced || volume.Status.Phase == corev1.VolumeReleased {
			names = append(names, volume.Name)
		}
	}
	return names, nil
}
