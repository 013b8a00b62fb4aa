package companion

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
)

// claimSize is the default size of a claim, and the least that most providers offer.
const claimSize = "1Gi"

const storageAdvice = "its field storage sets the size and the class of the claim"

var errClaimReplaced = errors.New("its volume claim had no volume, and is created again as declared")

// Companions runs companions; [Runner] implements it.
type Companions interface {
	Run(ctx context.Context, spec Spec) State
	Keep(name string)
}

// Objects reads and writes objects in the network's namespace, at the API server.
type Objects interface {
	Get(ctx context.Context, name string, into client.Object) (found bool, err error)
	Create(ctx context.Context, o client.Object) error
	// Delete fails if the object has changed since it was read.
	Delete(ctx context.Context, o client.Object) error
}

// Data is what outlives a companion: a volume claim and a generated Secret, which both have its [ObjectName]. The
// operator creates them once, and replaces only a claim that has never had a volume. They outlive the network as the
// volumes of the validators do.
type Data struct {
	Objects Objects
	Network *v1alpha1.PoSNetwork
	// Genesis is the hash of the network's genesis.
	Genesis string
	// Name is that of the companion, "KIND-NAME".
	Name string
	// Holds describes the content of the claim in a message, such as "a position".
	Holds string
	// Storage is what the owner has declared about the claim; it may be nil.
	Storage *v1alpha1.CompanionStorage
}

func (d Data) objectName() string { return ObjectName(d.Network.Name, d.Name) }

// EnsureSecret creates the Secret with one random value, unless it exists, the network is paused, or a saved one may be
// about to be put back. It returns its name if it has.
func (d Data) EnsureSecret(ctx context.Context, key string, encode func(random []byte) string) (created string, err error) {
	if d.Network.Spec.Paused || d.mayBecomeRestore() {
		return "", nil
	}
	exists, err := d.Objects.Get(ctx, d.objectName(), &corev1.Secret{})
	if err != nil || exists {
		return "", err
	}

	var random [32]byte
	rand.Read(random[:]) // never fails
	err = d.Objects.Create(ctx, &corev1.Secret{
		ObjectMeta: desired.RetainedComponentMeta(d.Network, d.Name, d.objectName()),
		Data:       map[string][]byte{key: []byte(encode(random[:]))},
	})
	if err != nil {
		return "", err
	}
	return d.objectName(), nil
}

// mayBecomeRestore reports whether the network may yet be told to restore a chain instead of beginning one.
func (d Data) mayBecomeRestore() bool {
	spec := &d.Network.Spec
	beginsChain := d.Genesis == "" && spec.Join == nil && spec.Restore == nil
	return beginsChain && desired.OtherChains(d.Network) == v1alpha1.OtherChainsRefuse
}

// Claim returns the claim, and gives a new one the annotations. If there is none, it keeps the companion's objects as
// they are, and the state says why.
func (d Data) Claim(
	ctx context.Context, companions Companions, annotations map[string]string,
) (*corev1.PersistentVolumeClaim, State) {
	claim, err := d.ensureClaim(ctx, annotations)
	if err == nil && claim != nil {
		return claim, State{}
	}

	companions.Keep(d.Name)
	state := State{Waits: "its volume claim is not created while the network is stopped or paused"}.With(err)
	if apierrors.IsForbidden(err) || apierrors.IsInvalid(err) {
		state.Problem += "; " + storageAdvice
	}
	return nil, state
}

// Run runs the companion with the result of [Data.Claim]. If it may not use that claim, it is stopped, and the state
// says why.
func (d Data) Run(
	ctx context.Context, companions Companions, spec Spec, claim *corev1.PersistentVolumeClaim,
) (state State, usable bool) {
	refusal, usable := d.checkClaim(claim)
	spec.Stopped = spec.Stopped || !usable
	state = companions.Run(ctx, spec)
	if !usable {
		return refusal, false
	}
	if state.neverStarted && view.IsEmptyClaim(claim) {
		state.Problem += fmt.Sprintf("; it has no volume: see kubectl describe pvc %s; %s", claim.Name, storageAdvice)
		if why := view.LacksStorageClass(claim); why != "" {
			state.Problem += "; " + why
		}
	}
	return state, true
}

// ensureClaim returns the claim, and gives a new one the annotations. While the network is stopped or paused it creates
// none and returns nil, since a person may be restoring volumes. After a crash, the next reconcile reads the claim or
// computes the same one.
func (d Data) ensureClaim(ctx context.Context, annotations map[string]string) (*corev1.PersistentVolumeClaim, error) {
	stored := &corev1.PersistentVolumeClaim{}
	exists, err := d.Objects.Get(ctx, d.objectName(), stored)
	if err != nil {
		return nil, err
	}

	mayWrite := !d.Network.Spec.Stopped && !d.Network.Spec.Paused
	claim := d.newClaim(annotations)
	switch {
	case exists && mayWrite && d.isOutdated(stored, claim):
		return nil, cmp.Or(d.Objects.Delete(ctx, stored), errClaimReplaced)
	case exists:
		return stored, nil
	case !mayWrite:
		return nil, nil
	}
	return claim, d.Objects.Create(ctx, claim)
}

func (d Data) newClaim(annotations map[string]string) *corev1.PersistentVolumeClaim {
	declared := cmp.Or(d.Storage, &v1alpha1.CompanionStorage{})
	size := cmp.Or(declared.Size, new(resource.MustParse(claimSize)))
	claim := &corev1.PersistentVolumeClaim{
		ObjectMeta: desired.RetainedComponentMeta(d.Network, d.Name, d.objectName()),
		Spec:       desired.Claim(d.Network, 0, *size).Spec,
	}
	claim.Spec.StorageClassName = cmp.Or(declared.StorageClassName, claim.Spec.StorageClassName)

	claim.Annotations[desired.StorageAnnotation] = desired.DescribeStorage(&claim.Spec, *size)
	claim.Annotations[desired.GenesisHashAnnotation] = d.Genesis
	maps.Copy(claim.Annotations, annotations)
	return claim
}

// isOutdated reports whether a claim without a volume was created for other storage than the spec now declares. Its
// class may not exist, or may refuse its size, and Kubernetes can change neither.
func (d Data) isOutdated(stored, wanted *corev1.PersistentVolumeClaim) bool {
	if _, usable := d.checkClaim(stored); !usable || !view.IsEmptyClaim(stored) {
		return false
	}
	createdFor, known := stored.Annotations[desired.StorageAnnotation]
	if !known { // as on the claims of release 0.5.0
		return d.Storage != nil
	}
	return createdFor != wanted.Annotations[desired.StorageAnnotation]
}

// checkClaim reports whether the companion may use a claim. If not, it must be stopped, and has the state refusal.
func (d Data) checkClaim(claim *corev1.PersistentVolumeClaim) (refusal State, usable bool) {
	kind, _, _ := strings.Cut(d.Name, "-")
	switch {
	case !claim.DeletionTimestamp.IsZero(): // it stays for as long as a pod uses it
		refusal.Waits = fmt.Sprintf("PersistentVolumeClaim %s is being deleted", claim.Name)
	case !IsData(d.Network, claim):
		refusal.Problem = fmt.Sprintf("PersistentVolumeClaim %s exists and does not belong to this network: rename the %s",
			claim.Name, kind)
	case OfOtherChain(claim, d.Genesis):
		refusal.Problem = fmt.Sprintf("PersistentVolumeClaim %[1]s has %[2]s on another chain: rename the %[3]s, "+
			"or give that up with kubectl delete pvc %[1]s", claim.Name, d.Holds, kind)
	default:
		return State{}, true
	}
	return refusal, false
}

// IsData reports whether an object is the claim or the generated Secret of a network's companion, which the spec may no
// longer have.
func IsData(n *v1alpha1.PoSNetwork, o metav1.Object) bool {
	labels := o.GetLabels()
	isOurs := labels[desired.ManagedByLabel] == desired.ManagedBy && labels[desired.NetworkLabel] == n.Name
	return isOurs && o.GetName() == ObjectName(n.Name, labels[desired.ComponentLabel])
}

// OfOtherChain reports whether the claim of a companion was created for another genesis.
func OfOtherChain(claim *corev1.PersistentVolumeClaim, genesis string) bool {
	return cmp.Or(claim.Annotations[desired.GenesisHashAnnotation], genesis) != genesis
}
