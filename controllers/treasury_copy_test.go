package controllers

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
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/treasurycopy"
	"github.com/posnet/posnet/node/chain"
)

const (
	operatorNamespace = "posnet-system"
	treasurySecret    = testName + "-treasury"
)

// copyingCluster has an operator with a namespace of its own, and PersistentVolumes with UIDs.
type copyingCluster struct {
	*fakeCluster
	r *Reconciler
}

// withCopies gives a running network volumes, and an operator that keeps copies, as after an upgrade.
func withCopies(w *fakeCluster) *copyingCluster {
	w.t.Helper()
	c := &copyingCluster{fakeCluster: w}
	c.restartOperator()
	for ordinal := range desired.Replicas(w.network()) {
		c.bind(ordinal, fmt.Sprint("first-", ordinal))
	}
	return c
}

// newCopyingCluster has a ready network whose key has been copied.
func newCopyingCluster(t *testing.T, spec string) *copyingCluster {
	t.Helper()
	w, _ := onVersion3(t, spec)
	c := withCopies(w)
	c.settle()
	return c
}

func (c *copyingCluster) restartOperator() {
	c.r = c.operator()
	c.r.Config.Namespace = operatorNamespace
}

func (c *copyingCluster) settle() {
	c.t.Helper()
	c.runFor(c.r, 4, treasurycopy.CheckInterval)
}

// setClaimRef changes a volume, which is created if it is missing.
func (c *copyingCluster) setClaimRef(name string, ref corev1.ObjectReference, phase corev1.PersistentVolumePhase) {
	c.t.Helper()
	volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: name}}
	if c.api.Get(c.t.Context(), client.ObjectKey{Name: name}, volume) != nil {
		volume.UID, volume.Spec.PersistentVolumeReclaimPolicy = c.uid(), deletePolicy
		c.must(c.api.Create(c.t.Context(), volume))
	}
	volume.Spec.ClaimRef = &ref
	c.must(c.api.Update(c.t.Context(), volume))
	volume.Status.Phase = phase
	c.must(c.api.Status().Update(c.t.Context(), volume))
}

// nameVolume does what the author of a claim can do, and more: the claim also says that it is bound.
func (c *copyingCluster) nameVolume(ordinal int32, volume string) *corev1.PersistentVolumeClaim {
	c.t.Helper()
	claim := c.claimAt(ordinal)
	claim.Spec.VolumeName = volume
	c.must(c.api.Update(c.t.Context(), claim))
	claim.Status.Phase = corev1.ClaimBound
	c.must(c.api.Status().Update(c.t.Context(), claim))
	return claim
}

func (c *copyingCluster) bind(ordinal int32, volume string) {
	c.t.Helper()
	claim := c.nameVolume(ordinal, volume)
	c.setClaimRef(volume, corev1.ObjectReference{Namespace: testNamespace, Name: claim.Name, UID: claim.UID}, corev1.VolumeBound)
}

// loseNamespace deletes everything but the invitation, which Git has, and applies the PoSNetwork again. The first volumes are released.
// Their disks stay, so the new pods have the old ledger.
func (c *copyingCluster) loseNamespace() {
	c.t.Helper()
	c.recreate("")
	for ordinal := range desired.Replicas(c.network()) {
		claim := c.claimAt(ordinal)
		c.must(c.api.Delete(c.t.Context(), claim))
		ref := corev1.ObjectReference{Namespace: testNamespace, Name: claim.Name, UID: claim.UID}
		c.setClaimRef(claim.Spec.VolumeName, ref, corev1.VolumeReleased)

		next := desired.Claim(c.network(), ordinal, desired.VolumeSize(c.network()))
		c.must(c.api.Create(c.t.Context(), next))
		c.nameVolume(ordinal, "")
	}
	c.deleteObject(desired.GenesisName(testName), &corev1.ConfigMap{})
	if c.hasSecret() {
		c.deleteObject(treasurySecret, &corev1.Secret{})
	}
}

// returnToVolumes binds the new claims to the first volumes.
func (c *copyingCluster) returnToVolumes() {
	c.t.Helper()
	for ordinal := range desired.Replicas(c.network()) {
		c.bind(ordinal, fmt.Sprint("first-", ordinal))
	}
}

func (c *copyingCluster) wantSame(what string, want, got any) {
	c.t.Helper()
	if !reflect.DeepEqual(want, got) {
		c.t.Fatalf("%s: got %v, want %v", what, got, want)
	}
}

func (c *copyingCluster) hasSecret() bool { return c.get(treasurySecret, &corev1.Secret{}) }

func (c *copyingCluster) copies() []corev1.Secret {
	c.t.Helper()
	var list corev1.SecretList
	c.must(c.api.List(c.t.Context(), &list, client.InNamespace(operatorNamespace)))
	return list.Items
}

// wantCopy checks that there is one copy, with this key, and returns it.
func (c *copyingCluster) wantCopy(key chain.Address) *corev1.Secret {
	c.t.Helper()
	all := c.copies()
	c.wantSame("the number of copies", 1, len(all))
	_, got := kube.NamedAccount(&all[0])
	c.wantSame("the key of the copy", key, got)
	return &all[0]
}

func (c *copyingCluster) key() chain.Address { return c.storedTreasuryKey().Public() }

func (c *copyingCluster) setRetention(retention v1alpha1.Retention) {
	c.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = retention })
}

func ownerNames(s *corev1.Secret) (names []string) {
	for _, ref := range s.OwnerReferences {
		names = append(names, ref.Name)
	}
	return names
}

func TestTheVolumesOwnACopyOfTheTreasurysKey(t *testing.T) {
	t.Parallel()
	w, _ := onVersion3(t, `{metadata: {annotations: {reflect-to: everyone}}}`)
	pods := w.readyPods()
	c := withCopies(w)
	c.settle()

	kept := c.wantCopy(c.key())
	c.wantSame("the owners", []string{"first-0", "first-1", "first-2", "first-3"}, ownerNames(kept))
	for _, ref := range kept.OwnerReferences {
		volume := &corev1.PersistentVolume{}
		c.must(c.api.Get(t.Context(), client.ObjectKey{Name: ref.Name}, volume))
		c.wantSame("an owner", metav1.OwnerReference{APIVersion: "v1", Kind: "PersistentVolume", Name: volume.Name, UID: volume.UID}, ref)
	}
	c.wantSame("the annotation of spec.metadata", "", kept.Annotations["reflect-to"])
	c.wantSame("the pods", pods, c.readyPods())
	c.wantWarning("")

	writes := c.writes
	c.restartOperator()
	c.runFor(c.r, 2, time.Second)
	c.wantSame("the writes of a new operator at rest", 0, c.writes-writes)

	// The volume of a reset pod stays an owner.
	c.loseVolume(2)
	c.rounds(c.r, 2)
	c.bind(2, "second-2")
	c.settle()
	c.wantSame("the owners", []string{"first-0", "first-1", "first-2", "first-3", "second-2"}, ownerNames(c.wantCopy(c.key())))

	c.setRetention(v1alpha1.DeleteData)
	c.runFor(c.r, 1, time.Second)
	c.wantSame("the number of copies", 0, len(c.copies()))
}

func TestTheCurrentKeyReturnsWithTheVolumesAlthoughTheOperatorEndsAfterEachWrite(t *testing.T) {
	t.Parallel()
	w, _ := onVersion3(t, oneValidator)
	c := withCopies(w)
	crashing := func(rounds int) {
		writes := 0
		c.before = func(string) error {
			if c.writes > writes {
				return errors.New("the operator has ended")
			}
			return nil
		}
		for range rounds {
			writes = c.writes
			c.restartOperator()
			_ = c.reconcile(c.r) // it fails after its first write
			c.kubernetes()
		}
		c.before = nil
	}
	crashing(15)
	treasury, first, second := c.treasuryAddress(), c.storedTreasuryKey(), c.newKey()
	c.wantCopy(first.Public())

	c.storeTreasuryKey(second, "")
	c.settle()
	c.wantCopy(first.Public()) // the chain does not know the second
	c.changeTreasuryKeys(first, 1, second)
	c.runFor(c.r, 1, time.Second)
	c.wantCopy(second.Public())

	c.loseNamespace()
	c.returnToVolumes()
	crashing(40)
	stored := &corev1.Secret{}
	c.get(treasurySecret, stored)
	named, key := kube.NamedAccount(stored)
	c.wantSame("the account and its key", []chain.Address{treasury, second.Public()}, []chain.Address{named, key})
	c.wantCopy(key)
	c.untilReady(c.r)
	c.wantNotDegraded()

	// The return has ended.
	c.deleteObject(treasurySecret, &corev1.Secret{})
	c.settle()
	c.wantSame("whether the Secret exists", false, c.hasSecret())
}

func TestADeletedKeyStaysOutOfANetworkThatKeptRunning(t *testing.T) {
	t.Parallel()
	c := newCopyingCluster(t, oneValidator)
	key := c.key()
	c.deleteObject(treasurySecret, &corev1.Secret{})
	c.settle()
	c.wantSame("whether the Secret exists", false, c.hasSecret())

	c.recreate("") // on the same claims
	c.settle()
	c.wantSame("whether the Secret exists", false, c.hasSecret())
	c.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMissing, "")
	c.wantCopy(key)
}

func TestAReturnEndsAlthoughTheOperatorMayNoLongerChangeVolumes(t *testing.T) {
	t.Parallel()
	c := newCopyingCluster(t, oneValidator)
	key := c.key()
	c.loseNamespace()
	c.returnToVolumes()
	c.before = func(call string) error {
		if call == "dry run" || strings.HasPrefix(call, "patch *v1.PersistentVolume ") {
			return forbidden("patch")
		}
		return nil
	}
	c.settle()
	c.wantSame("the key in the Secret", key, c.key())

	c.deleteObject(treasurySecret, &corev1.Secret{})
	c.settle()
	c.wantSame("whether the Secret exists", false, c.hasSecret())
}

func TestOnlyABoundOwnerOfTheCopyGetsOrDeletesTheKey(t *testing.T) {
	t.Parallel()
	editCopy := func(c *copyingCluster, edit func(*corev1.Secret)) {
		c.returnToVolumes()
		kept := &c.copies()[0]
		edit(kept)
		c.must(c.api.Update(c.t.Context(), kept))
	}
	// Each network has the old name, and nodes that answer with the old chain.
	for name, arrange := range map[string]func(*copyingCluster){
		"its claim only names the volume": func(c *copyingCluster) { c.nameVolume(0, "first-0") },
		"the volume is bound to another claim": func(c *copyingCluster) {
			claim := c.nameVolume(0, "first-0")
			c.setClaimRef("first-0", corev1.ObjectReference{Namespace: testNamespace, Name: claim.Name, UID: c.uid()}, corev1.VolumeBound)
		},
		"another volume has the old name and annotations": func(c *copyingCluster) {
			c.returnToVolumes()
			volume := &corev1.PersistentVolume{}
			c.must(c.api.Get(c.t.Context(), client.ObjectKey{Name: "first-0"}, volume))
			c.must(c.api.Delete(c.t.Context(), volume))
			volume.UID, volume.ResourceVersion = c.uid(), ""
			c.must(c.api.Create(c.t.Context(), volume))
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
			c := newCopyingCluster(t, oneValidator)
			key := c.key()
			c.loseNamespace()
			arrange(c)
			before := c.wantCopy(key)

			c.settle()
			c.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMissing, "")
			c.setRetention(v1alpha1.DeleteData)
			c.settle()
			c.wantSame("whether the Secret exists", false, c.hasSecret())
			c.wantSame("the version of the copy", before.ResourceVersion, c.wantCopy(key).ResourceVersion)
		})
	}
}

func TestAReturnWithAnOutdatedKeyOverwritesNeitherTheSecretNorTheCopy(t *testing.T) {
	t.Parallel()
	c := newCopyingCluster(t, oneValidator)
	first, second := c.storedTreasuryKey(), c.newKey()
	c.changeTreasuryKeys(first, 1, second)
	c.storeTreasuryKey(second, "")
	c.settle()

	c.loseNamespace()
	c.returnToVolumes()
	c.storeTreasuryKey(first, "")
	c.setRetention(v1alpha1.DeleteData) // which must not delete the only current key
	c.settle()
	c.wantSame("the key in the Secret", chain.Address(first.Public()), c.key())
	kept := c.wantCopy(second.Public())
	c.wantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse, v1alpha1.ReasonStorageDiffers, kept.Name)

	c.deleteObject(treasurySecret, &corev1.Secret{})
	c.runFor(c.r, 1, time.Second)
	c.wantSame("the key in the Secret", chain.Address(second.Public()), c.key())
	c.wantSame("the number of copies", 0, len(c.copies()))
}

func TestACopyMovesWithANetworkThatBringsItsKeyToAnotherNamespace(t *testing.T) {
	t.Parallel()
	c := newCopyingCluster(t, oneValidator)
	key := c.storedTreasuryKey()
	c.loseNamespace()
	kept := c.wantCopy(key.Public())
	kept.Labels["posnet.dev/treasury-namespace"] = "bank"
	c.must(c.api.Update(t.Context(), kept))

	c.returnToVolumes()
	c.storeTreasuryKey(key, "")
	c.settle()
	c.wantSame("the namespace of the copy", testNamespace, c.wantCopy(key.Public()).Labels["posnet.dev/treasury-namespace"])
}

func TestTheSecretOfAStoreIsCopiedButLeftToTheStore(t *testing.T) {
	t.Parallel()
	c := newCopyingCluster(t, oneValidator)
	key, stored := c.key(), &corev1.Secret{}
	c.get(treasurySecret, stored)
	stored.Annotations[kube.SealedSecretsAnnotation] = "true"
	c.must(c.api.Update(t.Context(), stored))
	c.runFor(c.r, 1, time.Second)

	c.loseNamespace()
	c.returnToVolumes()
	c.settle()
	c.wantSame("whether the Secret exists", false, c.hasSecret())
	c.wantCopy(key)
}

func TestAMemberThatReturnsGetsItsTreasuryInsteadOfANewOne(t *testing.T) {
	t.Parallel()
	w, _, _ := joined(t)
	c := withCopies(w)
	c.settle()
	key := c.key()

	c.loseNamespace()
	for ordinal := range int32(4) { // the volumes are reserved, and bound later
		ref := corev1.ObjectReference{Namespace: testNamespace, Name: desired.ClaimName(testName, ordinal)}
		c.setClaimRef(fmt.Sprint("first-", ordinal), ref, corev1.VolumeAvailable)
	}
	c.must(c.reconcile(c.r))
	c.wantSame("whether the Secret exists", false, c.hasSecret())

	c.returnToVolumes()
	c.settle()
	c.untilReady(c.r)
	c.wantSame("the key in the Secret", key, c.key())
	c.wantSame("the number of treasuries", 1, len(c.accounts))
	c.wantCopy(key)
	c.wantNotDegraded()
}

func TestAMembersEmptyAccountDoesNotReplaceTheCopyOfItsTreasury(t *testing.T) {
	t.Parallel()
	w, _, _ := joined(t)
	c := withCopies(w)
	c.settle()
	key, other := c.key(), c.newKey()

	c.storeTreasuryKey(other, chain.Address(other.Public()).String())
	c.settle()
	c.wantCopy(key)
}

func TestWithoutACopyTheStatusWarnsUntilTheNetworkIsSaved(t *testing.T) {
	t.Parallel()
	refuse := func(calls ...string) func(*copyingCluster) {
		return func(c *copyingCluster) {
			c.before = func(call string) error {
				if slices.ContainsFunc(calls, func(prefix string) bool { return strings.HasPrefix(call, prefix) }) {
					return forbidden("use")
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
			c.must(c.api.Delete(c.t.Context(), &c.copies()[0]))
			refuse("patch *v1.PersistentVolume ", "dry run")(c)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, _ := onVersion3(t, oneValidator)
			c := withCopies(w)
			limit(c)
			save := func(marker string) {
				c.edit(func(n *v1alpha1.PoSNetwork) { n.Annotations = map[string]string{"posnet.dev/saved": marker} })
				c.runFor(c.r, 1, time.Second)
			}

			c.settle()
			c.wantSame("the number of copies", 0, len(c.copies()))
			c.wantWarning(v1alpha1.ReasonTreasuryNotSaved)
			c.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "kubectl posnet save demo")

			save(`{"uid":"that of an earlier network","objects":{"Secret demo-treasury":"00"}}`)
			c.wantWarning(v1alpha1.ReasonTreasuryNotSaved)
			save(fmt.Sprintf(`{"uid":%q,"objects":{"Secret demo-treasury":"00"}}`, c.network().UID))
			c.wantWarning("")

			c.setRetention(v1alpha1.DeleteData)
			save("")
			c.wantWarning("")
		})
	}
}
