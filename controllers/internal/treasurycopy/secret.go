package treasurycopy

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/node/chain"
)

const (
	// VolumeAnnotation on a PersistentVolume is the name of a copy. It only helps to find that, and proves nothing.
	VolumeAnnotation = v1alpha1.Group + "/treasury-copy"

	// The labels of a copy are its namespace and its network. It lacks those of the network's own objects, since a network
	// of the same name may run in the operator's namespace.
	namespaceLabel = v1alpha1.Group + "/treasury-namespace"
	networkLabel   = v1alpha1.Group + "/treasury-network"

	// usersAnnotation has the UIDs of the PoSNetwork and of the claims for which the copy was last written.
	usersAnnotation = v1alpha1.Group + "/used-by"
	// storeAnnotation is "true" if another controller writes the original.
	storeAnnotation = v1alpha1.Group + "/from-secret-store"
)

// genesisHash is empty before there is a chain, and during a conflict. In a return, the nodes report it before
// the genesis is stored again.
func (in *Input) genesisHash() string { return in.GenesisDecision().Hash }

// ownName is the name of a copy that this network creates. It follows from nothing that another network can share.
func (in *Input) ownName() string {
	return "treasury-" + chain.Sum([]byte(string(in.Network.UID) + in.genesisHash())).String()[:32]
}

// emptyCopy inherits nothing from spec.metadata, whose annotations could have another controller spread the Secret.
func (in *Input) emptyCopy(namespace string) *corev1.Secret {
	return &corev1.Secret{Namespace: namespace, Name: in.ownName()}
}

// setKey gives a copy the key of the original, and nothing else of its data.
func (in *Input) setKey(kept, original *corev1.Secret) {
	metav1.SetMetaDataAnnotation(&kept.ObjectMeta, storeAnnotation, strconv.FormatBool(kube.ManagedElsewhere(original)))
	if haveSameKey(kept, original) && !in.treasuryHasPOS() {
		return // a member's Secret may have come back without its address, and only the copy still names the account
	}

	treasury := in.Treasury
	if treasury.IsZero() { // the genesis was not stored yet when this reconcile began
		treasury, _ = kube.NamedAccount(original)
	}
	kept.Data = map[string][]byte{
		desired.AccountKey: original.Data[desired.AccountKey],
		desired.AddressKey: []byte(treasury.String()),
	}
}

// setUsers records that a copy belongs to the network and its volumes. Earlier volumes stay owners: after a reset that
// should not have happened, they are the only ones with the ledger.
func (in *Input) setUsers(kept *corev1.Secret, bound []*corev1.PersistentVolume) {
	metav1.SetMetaDataLabel(&kept.ObjectMeta, namespaceLabel, in.Network.Namespace)
	metav1.SetMetaDataLabel(&kept.ObjectMeta, networkLabel, in.Network.Name)
	metav1.SetMetaDataAnnotation(&kept.ObjectMeta, desired.GenesisHashAnnotation, in.genesisHash())
	metav1.SetMetaDataAnnotation(&kept.ObjectMeta, usersAnnotation, strings.Join(in.users(), " "))

	for _, volume := range bound {
		if !isOwner(volume, kept) {
			// Without blockOwnerDeletion, which would need a right to the volumes' finalizers.
			owner := metav1.OwnerReference{APIVersion: "v1", Kind: "PersistentVolume", Name: volume.Name, UID: volume.UID}
			kept.OwnerReferences = append(kept.OwnerReferences, owner)
		}
	}
}

// users are the UIDs of the network and of its validators' claims.
func (in *Input) users() []string {
	uids := []string{string(in.Network.UID)}
	for _, c := range in.Claims {
		uids = append(uids, string(c.UID))
	}
	return uids
}

// returnsTo reports whether the network has come back to the volumes of a copy, and has not had the key since. A
// PoSNetwork that was only created again, on the same claims, has kept running: its owner may have deleted the key.
func (in *Input) returnsTo(kept *corev1.Secret) bool {
	recorded := strings.Fields(kept.Annotations[usersAnnotation])
	return !slices.ContainsFunc(in.users(), func(uid string) bool { return slices.Contains(recorded, uid) })
}

// hasNameOf reports whether a copy was last written for a network of this namespace and name.
func (in *Input) hasNameOf(kept *corev1.Secret) bool {
	return kept.Labels[namespaceLabel] == in.Network.Namespace && kept.Labels[networkLabel] == in.Network.Name
}

func isOwner(volume *corev1.PersistentVolume, kept *corev1.Secret) bool {
	return slices.ContainsFunc(kept.OwnerReferences, func(ref metav1.OwnerReference) bool { return ref.UID == volume.UID })
}

func hasOwnerAmong(bound []*corev1.PersistentVolume, kept *corev1.Secret) bool {
	return slices.ContainsFunc(bound, func(volume *corev1.PersistentVolume) bool { return isOwner(volume, kept) })
}

// haveSameKey reports whether two Secrets, which may be nil, hold the same valid private key.
func haveSameKey(a, b *corev1.Secret) bool {
	_, first := kube.NamedAccount(a)
	_, second := kube.NamedAccount(b)
	return !first.IsZero() && first == second
}

// namedCopies are the names of copies that these volumes have, in a fixed order.
func namedCopies(volumes []*corev1.PersistentVolume) []string {
	names := map[string]bool{}
	for _, volume := range volumes {
		if name := volume.Annotations[VolumeAnnotation]; name != "" {
			names[name] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}
