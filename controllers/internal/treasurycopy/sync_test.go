package treasurycopy_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/treasurycopy"
	"github.com/posnet/posnet/node/chain"
)

const (
	operatorNamespace = "posnet-system"
	treasurySecret    = fakecluster.Name + "-treasury"
)

// copyingCluster has an operator with a namespace of its own, and PersistentVolumes with UIDs.
type copyingCluster struct {
	*fakecluster.Cluster
	r *controllers.Reconciler
}

// withCopies gives a running network volumes, and an operator that keeps copies, as after an upgrade.
func withCopies(w *fakecluster.Cluster) *copyingCluster {
	w.T.Helper()
	c := &copyingCluster{Cluster: w}
	c.restartOperator()
	for ordinal := range desired.Replicas(w.Network()) {
		c.bind(ordinal, fmt.Sprint("first-", ordinal))
	}
	return c
}

// newCopyingCluster has a ready network whose key has been copied.
func newCopyingCluster(t *testing.T, spec string) *copyingCluster {
	t.Helper()
	w, _ := fakecluster.OnVersion3(t, spec)
	c := withCopies(w)
	c.settle()
	return c
}

func (c *copyingCluster) restartOperator() {
	c.r = c.Operator()
	c.r.Config.Namespace = operatorNamespace
}

func (c *copyingCluster) settle() {
	c.T.Helper()
	c.RunFor(c.r, 4, treasurycopy.CheckInterval)
}

// setClaimRef changes a volume, which is created if it is missing.
func (c *copyingCluster) setClaimRef(name string, ref corev1.ObjectReference, phase corev1.PersistentVolumePhase) {
	c.T.Helper()
	volume := &corev1.PersistentVolume{Name: name}
	if c.API.Get(c.T.Context(), client.ObjectKey{Name: name}, volume) != nil {
		volume.UID, volume.Spec.PersistentVolumeReclaimPolicy = c.UID(), fakecluster.DeletePolicy
		c.Must(c.API.Create(c.T.Context(), volume))
	}
	volume.Spec.ClaimRef = &ref
	c.Must(c.API.Update(c.T.Context(), volume))
	volume.Status.Phase = phase
	c.Must(c.API.Status().Update(c.T.Context(), volume))
}

// nameVolume does what the author of a claim can do, and more: the claim also says that it is bound.
func (c *copyingCluster) nameVolume(ordinal int32, volume string) *corev1.PersistentVolumeClaim {
	c.T.Helper()
	claim := c.ClaimAt(ordinal)
	claim.Spec.VolumeName = volume
	c.Must(c.API.Update(c.T.Context(), claim))
	claim.Status.Phase = corev1.ClaimBound
	c.Must(c.API.Status().Update(c.T.Context(), claim))
	return claim
}

func (c *copyingCluster) bind(ordinal int32, volume string) {
	c.T.Helper()
	claim := c.nameVolume(ordinal, volume)
	c.setClaimRef(volume, corev1.ObjectReference{Namespace: fakecluster.Namespace, Name: claim.Name, UID: claim.UID}, corev1.VolumeBound)
}

// loseNamespace deletes everything but the invitation, which Git has, and applies the PoSNetwork again. The first volumes are released.
// Their disks stay, so the new pods have the old ledger.
func (c *copyingCluster) loseNamespace() {
	c.T.Helper()
	c.Recreate("")
	for ordinal := range desired.Replicas(c.Network()) {
		claim := c.ClaimAt(ordinal)
		c.Must(c.API.Delete(c.T.Context(), claim))
		ref := corev1.ObjectReference{Namespace: fakecluster.Namespace, Name: claim.Name, UID: claim.UID}
		c.setClaimRef(claim.Spec.VolumeName, ref, corev1.VolumeReleased)

		next := desired.Claim(c.Network(), ordinal, desired.VolumeSize(c.Network()))
		c.Must(c.API.Create(c.T.Context(), next))
		c.nameVolume(ordinal, "")
	}
	c.DeleteObject(desired.GenesisName(fakecluster.Name), &corev1.ConfigMap{})
	if c.hasSecret() {
		c.DeleteObject(treasurySecret, &corev1.Secret{})
	}
}

// returnToVolumes binds the new claims to the first volumes.
func (c *copyingCluster) returnToVolumes() {
	c.T.Helper()
	for ordinal := range desired.Replicas(c.Network()) {
		c.bind(ordinal, fmt.Sprint("first-", ordinal))
	}
}

func (c *copyingCluster) wantSame(what string, want, got any) {
	c.T.Helper()
	if !reflect.DeepEqual(want, got) {
		c.T.Fatalf("%s: got %v, want %v", what, got, want)
	}
}

func (c *copyingCluster) hasSecret() bool { return c.Get(treasurySecret, &corev1.Secret{}) }

func (c *copyingCluster) copies() []corev1.Secret {
	c.T.Helper()
	var list corev1.SecretList
	c.Must(c.API.List(c.T.Context(), &list, client.InNamespace(operatorNamespace)))
	return list.Items
}

// wantCopy checks that there is one copy, with this key, and returns it.
func (c *copyingCluster) wantCopy(key chain.Address) *corev1.Secret {
	c.T.Helper()
	all := c.copies()
	c.wantSame("the number of copies", 1, len(all))
	_, got := kube.NamedAccount(&all[0])
	c.wantSame("the key of the copy", key, got)
	return &all[0]
}

func (c *copyingCluster) key() chain.Address { return c.StoredTreasuryKey().Public() }

func (c *copyingCluster) setRetention(retention v1alpha1.Retention) {
	c.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = retention })
}

func ownerNames(s *corev1.Secret) (names []string) {
	for _, ref := range s.OwnerReferences {
		names = append(names, ref.Name)
	}
	return names
}

func TestTheVolumesOwnACopyOfTheTreasurysKey(t *testing.T) {
	t.Parallel()
	w, _ := fakecluster.OnVersion3(t, `{metadata: {annotations: {reflect-to: everyone}}}`)
	pods := w.ReadyPods()
	c := withCopies(w)
	c.settle()

	kept := c.wantCopy(c.key())
	c.wantSame("the owners", []string{"first-0", "first-1", "first-2", "first-3"}, ownerNames(kept))
	for _, ref := range kept.OwnerReferences {
		volume := &corev1.PersistentVolume{}
		c.Must(c.API.Get(t.Context(), client.ObjectKey{Name: ref.Name}, volume))
		c.wantSame("an owner", metav1.OwnerReference{APIVersion: "v1", Kind: "PersistentVolume", Name: volume.Name, UID: volume.UID}, ref)
	}
	c.wantSame("the annotation of spec.metadata", "", kept.Annotations["reflect-to"])
	c.wantSame("the pods", pods, c.ReadyPods())
	c.WantWarning("")

	writes := c.Writes
	c.restartOperator()
	c.RunFor(c.r, 2, time.Second)
	c.wantSame("the writes of a new operator at rest", 0, c.Writes-writes)

	// The volume of a reset pod stays an owner.
	c.LoseVolume(2)
	c.Rounds(c.r, 2)
	c.bind(2, "second-2")
	c.settle()
	c.wantSame("the owners", []string{"first-0", "first-1", "first-2", "first-3", "second-2"}, ownerNames(c.wantCopy(c.key())))

	c.setRetention(v1alpha1.DeleteData)
	c.RunFor(c.r, 1, time.Second)
	c.wantSame("the number of copies", 0, len(c.copies()))
}

func TestTheCurrentKeyReturnsWithTheVolumesAlthoughTheOperatorEndsAfterEachWrite(t *testing.T) {
	t.Parallel()
	w, _ := fakecluster.OnVersion3(t, fakecluster.OneValidator)
	c := withCopies(w)
	crashing := func(rounds int) {
		writes := 0
		c.Before = func(string) error {
			if c.Writes > writes {
				return errors.New("the operator has ended")
			}
			return nil
		}
		for range rounds {
			writes = c.Writes
			c.restartOperator()
			_ = c.Reconcile(c.r) // it fails after its first write
			c.Kubernetes()
		}
		c.Before = nil
	}
	crashing(15)
	treasury, first, second := c.TreasuryAddress(), c.StoredTreasuryKey(), c.NewKey()
	c.wantCopy(first.Public())

	c.StoreTreasuryKey(second, "")
	c.settle()
	c.wantCopy(first.Public()) // the chain does not know the second
	c.ChangeTreasuryKeys(first, 1, second)
	c.RunFor(c.r, 1, time.Second)
	c.wantCopy(second.Public())

	c.loseNamespace()
	c.returnToVolumes()
	crashing(40)
	stored := &corev1.Secret{}
	c.Get(treasurySecret, stored)
	named, key := kube.NamedAccount(stored)
	c.wantSame("the account and its key", []chain.Address{treasury, second.Public()}, []chain.Address{named, key})
	c.wantCopy(key)
	c.UntilReady(c.r)
	c.WantNotDegraded()

	// The return has ended.
	c.DeleteObject(treasurySecret, &corev1.Secret{})
	c.settle()
	c.wantSame("whether the Secret exists", false, c.hasSecret())
}

func TestADeletedKeyStaysOutOfANetworkThatKeptRunning(t *testing.T) {
	t.Parallel()
	c := newCopyingCluster(t, fakecluster.OneValidator)
	key := c.key()
	c.DeleteObject(treasurySecret, &corev1.Secret{})
	c.settle()
	c.wantSame("whether the Secret exists", false, c.hasSecret())

	c.Recreate("") // on the same claims
	c.settle()
	c.wantSame("whether the Secret exists", false, c.hasSecret())
	c.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMissing, "")
	c.wantCopy(key)
}

func TestAReturnEndsAlthoughTheOperatorMayNoLongerChangeVolumes(t *testing.T) {
	t.Parallel()
	c := newCopyingCluster(t, fakecluster.OneValidator)
	key := c.key()
	c.loseNamespace()
	c.returnToVolumes()
	c.Before = func(call string) error {
		if call == "dry run" || strings.HasPrefix(call, "patch *v1.PersistentVolume ") {
			return fakecluster.Forbidden("patch")
		}
		return nil
	}
	c.settle()
	c.wantSame("the key in the Secret", key, c.key())

	c.DeleteObject(treasurySecret, &corev1.Secret{})
	c.settle()
	c.wantSame("whether the Secret exists", false, c.hasSecret())
}

func TestOnlyABoundOwnerOfTheCopyGetsOrDeletesTheKey(t *testing.T) {
	t.Parallel()
	editCopy := func(c *copyingCluster, edit func(*corev1.Secret)) {
		c.returnToVolumes()
		kept := &c.copies()[0]
		edit(kept)
		c.Must(c.API.Update(c.T.Context(), kept))
	}
	// Each network has the old name, and nodes that answer with the old chain.
	for name, arrange := range map[string]func(*copyingCluster){
		"its claim only names the volume": func(c *copyingCluster) { c.nameVolume(0, "first-0") },
		"the volume is bound to another claim": func(c *copyingCluster) {
			claim := c.nameVolume(0, "first-0")
			c.setClaimRef("first-0", corev1.ObjectReference{Namespace: fakecluster.Namespace, Name: claim.Name, UID: c.UID()},
				corev1.VolumeBound)
		},
		"another volume has the old name and annotations": func(c *copyingCluster) {
			c.returnToVolumes()
			volume := &corev1.PersistentVolume{}
			c.Must(c.API.Get(c.T.Context(), client.ObjectKey{Name: "first-0"}, volume))
			c.Must(c.API.Delete(c.T.Context(), volume))
			volume.UID, volume.ResourceVersion = c.UID(), ""
			c.Must(c.API.Create(c.T.Context(), volume))
			c.returnToVolumes()
		},
		"the copy is of another namespace": func(c *copyingCluster) {
			editCopy(c, func(s *corev1.Secret) { s.Labels["posnet.dev/treasury-namespace"] = "bank" })
		},
		"the copy is of another chain": func(c *copyingCluster) {
			editCopy(c, func(s *corev1.Secret) { s.Annotations[desired.GenesisHashAnnotation] = chain.Hash{1}.String() })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newCopyingCluster(t, fakecluster.OneValidator)
			key := c.key()
			c.loseNamespace()
			arrange(c)
			before := c.wantCopy(key)

			c.settle()
			c.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMissing, "")
			c.setRetention(v1alpha1.DeleteData)
			c.settle()
			c.wantSame("whether the Secret exists", false, c.hasSecret())
			c.wantSame("the version of the copy", before.ResourceVersion, c.wantCopy(key).ResourceVersion)
		})
	}
}

func TestAReturnWithAnOutdatedKeyOverwritesNeitherTheSecretNorTheCopy(t *testing.T) {
	t.Parallel()
	c := newCopyingCluster(t, fakecluster.OneValidator)
	first, second := c.StoredTreasuryKey(), c.NewKey()
	c.ChangeTreasuryKeys(first, 1, second)
	c.StoreTreasuryKey(second, "")
	c.settle()

	c.loseNamespace()
	c.returnToVolumes()
	c.StoreTreasuryKey(first, "")
	c.setRetention(v1alpha1.DeleteData) // which must not delete the only current key
	c.settle()
	c.wantSame("the key in the Secret", chain.Address(first.Public()), c.key())
	kept := c.wantCopy(second.Public())
	c.WantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse, v1alpha1.ReasonStorageDiffers, kept.Name)

	c.DeleteObject(treasurySecret, &corev1.Secret{})
	c.RunFor(c.r, 1, time.Second)
	c.wantSame("the key in the Secret", chain.Address(second.Public()), c.key())
	c.wantSame("the number of copies", 0, len(c.copies()))
}

func TestACopyMovesWithANetworkThatBringsItsKeyToAnotherNamespace(t *testing.T) {
	t.Parallel()
	c := newCopyingCluster(t, fakecluster.OneValidator)
	key := c.StoredTreasuryKey()
	c.loseNamespace()
	kept := c.wantCopy(key.Public())
	kept.Labels["posnet.dev/treasury-namespace"] = "bank"
	c.Must(c.API.Update(t.Context(), kept))

	c.returnToVolumes()
	c.StoreTreasuryKey(key, "")
	c.settle()
	c.wantSame("the namespace of the copy", fakecluster.Namespace, c.wantCopy(key.Public()).Labels["posnet.dev/treasury-namespace"])
}

func TestTheSecretOfAStoreIsCopiedButLeftToTheStore(t *testing.T) {
	t.Parallel()
	c := newCopyingCluster(t, fakecluster.OneValidator)
	key, stored := c.key(), &corev1.Secret{}
	c.Get(treasurySecret, stored)
	stored.Annotations[kube.SealedSecretsAnnotation] = "true"
	c.Must(c.API.Update(t.Context(), stored))
	c.RunFor(c.r, 1, time.Second)

	c.loseNamespace()
	c.returnToVolumes()
	c.settle()
	c.wantSame("whether the Secret exists", false, c.hasSecret())
	c.wantCopy(key)
}

func TestAMemberThatReturnsGetsItsTreasuryInsteadOfANewOne(t *testing.T) {
	t.Parallel()
	w, _, _ := fakecluster.Joined(t)
	c := withCopies(w)
	c.settle()
	key := c.key()

	c.loseNamespace()
	for ordinal := range int32(4) { // the volumes are reserved, and bound later
		ref := corev1.ObjectReference{Namespace: fakecluster.Namespace, Name: desired.ClaimName(fakecluster.Name, ordinal)}
		c.setClaimRef(fmt.Sprint("first-", ordinal), ref, corev1.VolumeAvailable)
	}
	c.Must(c.Reconcile(c.r))
	c.wantSame("whether the Secret exists", false, c.hasSecret())

	c.returnToVolumes()
	c.settle()
	c.UntilReady(c.r)
	c.wantSame("the key in the Secret", key, c.key())
	c.wantSame("the number of treasuries", 1, len(c.Accounts))
	c.wantCopy(key)
	c.WantNotDegraded()
}

func TestAMembersEmptyAccountDoesNotReplaceTheCopyOfItsTreasury(t *testing.T) {
	t.Parallel()
	w, _, _ := fakecluster.Joined(t)
	c := withCopies(w)
	c.settle()
	key, other := c.key(), c.NewKey()

	c.StoreTreasuryKey(other, chain.Address(other.Public()).String())
	c.settle()
	c.wantCopy(key)
}

func TestWithoutACopyTheStatusWarnsUntilTheNetworkIsSaved(t *testing.T) {
	t.Parallel()
	refuse := func(calls ...string) func(*copyingCluster) {
		return func(c *copyingCluster) {
			c.Before = func(call string) error {
				if slices.ContainsFunc(calls, func(prefix string) bool { return strings.HasPrefix(call, prefix) }) {
					return fakecluster.Forbidden("use")
				}
				return nil
			}
		}
	}
	for name, limit := range map[string]func(*copyingCluster){
		"watchNamespaces":         func(c *copyingCluster) { c.r.Config.Namespaced = true },
		"no right to any volume":  refuse("get *v1.PersistentVolume ", "patch *v1.PersistentVolume "),
		"patchVolumes: false":     refuse("patch *v1.PersistentVolume "),
		"a policy on the Secrets": refuse("create *v1.Secret treasury-"),
		"patchVolumes: false, and the copy was deleted": func(c *copyingCluster) {
			c.settle()
			c.Must(c.API.Delete(c.T.Context(), &c.copies()[0]))
			refuse("patch *v1.PersistentVolume ", "dry run")(c)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, _ := fakecluster.OnVersion3(t, fakecluster.OneValidator)
			c := withCopies(w)
			limit(c)
			save := func(marker string) {
				c.Edit(func(n *v1alpha1.PoSNetwork) { n.Annotations = map[string]string{"posnet.dev/saved": marker} })
				c.RunFor(c.r, 1, time.Second)
			}

			c.settle()
			c.wantSame("the number of copies", 0, len(c.copies()))
			c.WantWarning(v1alpha1.ReasonTreasuryNotSaved)
			c.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "kubectl posnet save demo")

			save(`{"uid":"that of an earlier network","objects":{"Secret demo-treasury":"00"}}`)
			c.WantWarning(v1alpha1.ReasonTreasuryNotSaved)
			save(fmt.Sprintf(`{"uid":%q,"objects":{"Secret demo-treasury":"00"}}`, c.Network().UID))
			c.WantWarning("")

			c.setRetention(v1alpha1.DeleteData)
			save("")
			c.WantWarning("")
		})
	}
}
