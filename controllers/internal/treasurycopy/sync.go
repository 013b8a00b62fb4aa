package treasurycopy

import (
	"context"
	"fmt"
	"reflect"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
)

// CheckInterval is how often the copy and the volumes are read while nothing else changes. Neither is watched.
const CheckInterval = time.Minute

// check is the outcome of one look at the copy. If both fields are empty, the copy is as it should be.
type check struct {
	differs string // as in [Result]
	refusal string // why the operator keeps no copy
}

// Sync puts the key back into a network that returns, and then creates, updates or deletes the copy. During a pause it
// writes nothing. The result is valid after an error too.
func (s *Syncer) Sync(ctx context.Context, in *Input) (Result, error) {
	if s.Namespace == "" || in.genesisHash() == "" || in.Rehearsal || in.Restoring {
		return Result{}, nil
	}
	original, err := s.Objects.Secret(ctx, desired.TreasuryName(in.Network.Name))
	if err != nil {
		return Result{}, err
	}
	if s.Namespaced {
		return in.result(check{refusal: "it serves only some namespaces"}, original), nil
	}

	m, state := s.Memory, in.state(original)
	isRecent := m.checked == state && s.Now().Sub(m.checkedAt) < CheckInterval
	if isRecent || in.Network.Spec.Paused {
		return in.result(check{refusal: m.refusal}, original), nil
	}

	found, err := s.syncCopy(ctx, in, original)
	if err != nil {
		found.differs = "spec.storage.retention is not applied yet to the treasury's key"
	}
	*m = Memory{refusal: found.refusal}
	if found.differs == "" {
		m.checked, m.checkedAt = state, s.Now()
	}
	return in.result(found, original), err
}

// state changes with everything in the network's namespace on which the copy depends. original may be nil.
func (in *Input) state(original *corev1.Secret) string {
	_, key := kube.NamedAccount(original)
	isFromStore := original != nil && kube.ManagedElsewhere(original)
	state := fmt.Sprint(desired.Retained(in.Network), in.Treasury, key, original == nil, isFromStore)
	for _, c := range in.Claims {
		state += fmt.Sprint(" ", c.UID, " ", c.Spec.VolumeName, " ", view.Bound(c))
	}
	return state
}

// syncCopy makes each write only after the ones that it depends on, so the next check continues after a crash.
func (s *Syncer) syncCopy(ctx context.Context, in *Input, original *corev1.Secret) (check, error) {
	bound, err := s.boundVolumes(ctx, in)
	if apierrors.IsForbidden(err) {
		return check{refusal: "it may not read PersistentVolumes"}, nil
	}
	if err != nil || len(bound) == 0 { // a copy without an owner would stay for ever
		return check{}, err
	}
	kept, err := s.findCopy(ctx, in, bound, original)
	if err != nil {
		return refusalOrError(err)
	}

	// A missing Secret is no reason to delete the copy: a namespace may lose its Secrets before its PoSNetwork.
	isReturn := kept != nil && in.returnsTo(kept)
	if isReturn && original == nil {
		if original, err = s.putBack(ctx, in, kept, bound); err != nil || original == nil {
			return check{}, err
		}
	}

	isCurrent := in.isCurrent(original, kept)
	switch retained := desired.Retained(in.Network); {
	case isReturn && !isCurrent:
		return check{differs: in.otherKey(kept, "if that Secret is wrong, delete it, and the copy is put back")}, nil
	case kept == nil && (!retained || !isCurrent): // CheckAccounts reports a missing or wrong key
		return check{}, nil
	case !retained:
		return check{}, s.Objects.Delete(ctx, kept)
	}

	var found check
	if !isCurrent && original != nil {
		found.differs = in.otherKey(kept, "the copy changes once the chain shows that the Secret's key is the treasury's")
	}
	if !isCurrent {
		original = nil
	}
	if err := s.write(ctx, in, kept, original, bound); err != nil {
		return refusalOrError(err)
	}
	return found, nil
}

// refusalOrError keeps a missing right, a quota or a policy in the operator's namespace from degrading every network.
func refusalOrError(err error) (check, error) {
	if kube.Classify(err) == kube.ClassRefused {
		return check{refusal: fmt.Sprintf("the API server refuses a request (%.300s)", err)}, nil
	}
	return check{}, err
}

func (in *Input) otherKey(kept *corev1.Secret, next string) string {
	return fmt.Sprintf("Secret %s has another key than the operator's copy %s: %s; see %s",
		desired.TreasuryName(in.Network.Name), kept.Name, next, manualSection)
}

// isCurrent reports whether the key of the original may be written to the copy. Either may be nil. The copy may be the
// only one of its key, so a mistake, such as an old saved file or a new member's empty treasury, must not replace it.
func (in *Input) isCurrent(original, kept *corev1.Secret) bool {
	_, key := kube.NamedAccount(original)
	switch {
	case key.IsZero():
		return false
	case kept == nil:
		return in.Treasury.IsZero() || !view.IsStrangerToTreasury(key, in.Treasury, in.Account, in.Network.Status.Protocol)
	case haveSameKey(original, kept):
		return true
	case in.Account == nil || !in.Account.Keys.Has(key):
		return false
	}

	keptAccount, _ := kube.NamedAccount(kept)
	return keptAccount == in.Treasury || (in.treasuryHasPOS() && !in.returnsTo(kept))
}

// treasuryHasPOS reports whether the treasury is known to have a balance or stake.
func (in *Input) treasuryHasPOS() bool {
	return in.Account != nil && (in.Account.Balance > 0 || len(in.Account.Bonds) > 0)
}

// boundVolumes reads the volumes to which the validators' claims are bound. A claim can name any volume, so only the
// volume's own reference counts.
func (s *Syncer) boundVolumes(ctx context.Context, in *Input) (bound []*corev1.PersistentVolume, _ error) {
	for _, c := range in.Claims {
		if !view.Bound(c) || c.Spec.VolumeName == "" {
			continue
		}
		volume := &corev1.PersistentVolume{}
		err := s.Objects.APIReader.Get(ctx, client.ObjectKey{Name: c.Spec.VolumeName}, volume)
		if client.IgnoreNotFound(err) != nil {
			return nil, fmt.Errorf("get PersistentVolume %s: %w", c.Spec.VolumeName, err)
		}
		if ref := volume.Spec.ClaimRef; ref != nil && ref.UID == c.UID && volume.Status.Phase == corev1.VolumeBound {
			bound = append(bound, volume)
		}
	}
	return bound, nil
}

// findCopy returns the copy that the network may change, or nil: one that it has created, or that one of its volumes
// owns. An administrator may also have given such a volume to somebody else, so the chain must be the same, and a
// network of another namespace or name must have the key already.
func (s *Syncer) findCopy(
	ctx context.Context, in *Input, bound []*corev1.PersistentVolume, original *corev1.Secret,
) (*corev1.Secret, error) {
	for _, name := range append(namedCopies(bound), in.ownName()) {
		kept := &corev1.Secret{}
		err := s.Objects.APIReader.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: name}, kept)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("get the copy of the treasury's key: %w", err)
		}

		sameChain := kept.Annotations[desired.GenesisHashAnnotation] == in.genesisHash()
		sameOwner := in.hasNameOf(kept) || haveSameKey(original, kept)
		if name == in.ownName() || (hasOwnerAmong(bound, kept) && sameChain && sameOwner) {
			return kept, nil
		}
	}
	return nil, nil
}

// write creates the copy if kept is nil, and otherwise updates it. If original is nil, the copy keeps its key.
func (s *Syncer) write(ctx context.Context, in *Input, kept, original *corev1.Secret, bound []*corev1.PersistentVolume) error {
	next := in.emptyCopy(s.Namespace)
	if kept != nil {
		next = kept.DeepCopy()
	}
	if original != nil {
		in.setKey(next, original)
	}
	in.setUsers(next, bound)

	// Whatever is refused later, the end of a return is recorded. Otherwise a key that is deleted then would come back.
	if kept != nil && reflect.DeepEqual(kept.Data, next.Data) {
		if err := s.Objects.Patch(ctx, kept, next); err != nil {
			return err
		}
		return s.nameOnVolumes(ctx, next.Name, bound)
	}

	// The volumes come first, so that there is never a copy which a return could not find.
	if err := s.nameOnVolumes(ctx, next.Name, bound); err != nil {
		return err
	}
	// The right to change volumes is the administrator's consent to a copy, and may have been withdrawn since they were named.
	unchanged := bound[0].DeepCopy()
	if err := s.Objects.DryRunner(unchanged).Patch(ctx, unchanged, client.MergeFrom(bound[0])); err != nil {
		return fmt.Errorf("patch %s: %w", bound[0].Name, err)
	}

	if kept == nil {
		return s.Objects.Create(ctx, next)
	}
	return s.Objects.Patch(ctx, kept, next)
}

func (s *Syncer) nameOnVolumes(ctx context.Context, name string, volumes []*corev1.PersistentVolume) error {
	for _, volume := range volumes {
		named := volume.DeepCopy()
		metav1.SetMetaDataAnnotation(&named.ObjectMeta, VolumeAnnotation, name)
		if err := s.Objects.Patch(ctx, volume, named); err != nil {
			return err
		}
	}
	return nil
}
