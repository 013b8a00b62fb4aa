package durable_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestRetentionThatIsNotInEffectIsReported(t *testing.T) {
	t.Parallel()
	for refused, want := range map[string]string{
		"data-demo-3":   "would delete PersistentVolumeClaim data-demo-3",
		"demo-genesis":  "would delete ConfigMap demo-genesis",
		"demo-treasury": "not in effect yet",
	} {
		w := fakecluster.New(t, `{storage: {retention: Delete}}`)
		r := w.Operator()
		w.UntilReady(r)
		w.Before = func(call string) error {
			if strings.HasPrefix(call, "patch") && strings.HasSuffix(call, refused) {
				return apierrors.NewForbidden(schema.GroupResource{}, refused, errors.New("a policy forbids it"))
			}
			return nil
		}
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.RetainData })
		w.Rounds(r, 2)
		w.WantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse, v1alpha1.ReasonStorageDiffers, want)
		w.Before = nil
		w.Rounds(r, 2)
		w.WantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "")
	}
}

func TestClaimsThatAnOlderOperatorGaveToTheStatefulSetAreNotRetained(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	c := &corev1.PersistentVolumeClaim{}
	w.Get("data-demo-0", c)
	c.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "StatefulSet", Name: fakecluster.Name, UID: w.Set().UID}}
	w.Must(w.API.Update(t.Context(), c))
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = true })
	w.Rounds(r, 2)
	w.WantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse, v1alpha1.ReasonStorageDiffers, "data-demo-0")
}

func TestANetworkWithoutAFaucetDoesNotAskForItsSecret(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)

	w.Before = func(call string) error {
		if strings.Contains(call, "demo-faucet") {
			t.Errorf("the operator calls %s", call)
		}
		return nil
	}
	w.Must(w.Reconcile(r))
}

func TestRecreatedBeforeTheGarbageIsCollected(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {retention: Delete}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 10)
	old := w.Network()
	w.Must(w.API.Delete(t.Context(), old))
	w.Clock = w.Clock.Add(time.Second)
	w.Must(w.API.Create(t.Context(), &v1alpha1.PoSNetwork{
		Name: fakecluster.Name, Namespace: fakecluster.Namespace, UID: w.UID(), Generation: 1,
		CreationTimestamp: metav1.NewTime(w.Clock),
		Spec:              old.Spec,
	}))
	w.Must(w.Reconcile(r)) // faster than the garbage collector
	w.CollectGarbage(old)
	for i := range int32(4) {
		w.LoseVolume(i)
	}
	w.UntilReady(r)
}

func TestRetentionDecidesWhatGoesWithTheNetwork(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{faucet: {enabled: true}}`)
	r := w.Operator()
	w.UntilReady(r)
	owners := func() (n int) {
		for name, o := range map[string]client.Object{
			desired.GenesisName(fakecluster.Name): &corev1.ConfigMap{}, desired.TreasuryName(fakecluster.Name): &corev1.Secret{}, desired.FaucetName(fakecluster.Name): &corev1.Secret{},
			desired.ClaimName(fakecluster.Name, 0): &corev1.PersistentVolumeClaim{},
		} {
			if !w.Get(name, o) {
				t.Fatalf("%s is gone", name)
			}
			n += len(o.GetOwnerReferences())
		}
		return n
	}
	if got := owners(); got != 0 {
		t.Errorf("%d owners of what must be retained", got)
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })
	w.Must(w.Reconcile(r))
	if got := owners(); got != 4 {
		t.Errorf("%d of 4 objects go with the network", got)
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.RetainData })
	w.Must(w.Reconcile(r))
	if got := owners(); got != 0 {
		t.Errorf("%d owners of what must be retained again", got)
	}
}

func TestARecreatedNetworkTakesUpItsChain(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.UntilReady(w.Operator())
	hash := w.OnlyGenesis()
	// The network goes; the garbage collector takes what it owned, and the volumes, genesis and treasury stay.
	old := w.Network()
	spec := old.Spec
	w.Must(w.API.Delete(t.Context(), old))
	w.CollectGarbage(old)
	w.Must(w.API.Create(t.Context(), &v1alpha1.PoSNetwork{
		Name: fakecluster.Name, Namespace: fakecluster.Namespace, UID: w.UID(), Generation: 1,
		CreationTimestamp: metav1.NewTime(w.Clock.Add(time.Hour)),
		Spec:              spec,
	}))
	w.UntilReady(w.Operator())
	if got := w.OnlyGenesis(); got != hash || w.Network().Status.GenesisHash != hash || len(w.Accounts) != 1 {
		t.Errorf("genesis %s, want %s; treasuries %v", got, hash, w.Accounts)
	}
}

func TestWhatIsKeptCannotBePruned(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{faucet: {enabled: true}, metadata: {labels: {team: chain}}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Must(w.Reconcile(r))
	kept := map[string]client.Object{
		desired.GenesisName(fakecluster.Name): &corev1.ConfigMap{}, desired.TreasuryName(fakecluster.Name): &corev1.Secret{},
		desired.FaucetName(fakecluster.Name): &corev1.Secret{}, desired.ClaimName(fakecluster.Name, 2): &corev1.PersistentVolumeClaim{},
	}
	for name, o := range kept {
		w.Get(name, o)
		a := o.GetAnnotations()
		if a["argocd.argoproj.io/sync-options"] != "Prune=false,Delete=false" || a["kustomize.toolkit.fluxcd.io/prune"] != "disabled" || a["helm.sh/resource-policy"] != "keep" {
			t.Errorf("%s can be pruned: %v", name, a)
		}
		if o.GetLabels()["app.kubernetes.io/instance"] != "" || o.GetLabels()["team"] != "chain" {
			t.Errorf("%s has the labels %v", name, o.GetLabels())
		}
	}
	// The metadata goes again, restarting nothing.
	uids := strings.Join(w.ReadyPods(), " ")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Metadata = nil })
	w.Rounds(r, 3)
	for name, o := range kept {
		if w.Get(name, o); o.GetLabels()["team"] != "" {
			t.Errorf("%s still has the label", name)
		}
	}
	if got := strings.Join(w.ReadyPods(), " "); got != uids {
		t.Error("pods were replaced for a label")
	}
}

func TestRetainKeepsTheVolumesOfValidatorsThatLeft(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {retention: Delete}}`)
	r := w.Operator()
	w.UntilReady(r)
	set := w.Set()
	claim := &corev1.PersistentVolumeClaim{}
	// The StatefulSet controller owns the claims of its pods while they go with it, and forgets those of pods that left.
	for i := range int32(4) {
		w.Get(desired.ClaimName(fakecluster.Name, i), claim)
		claim.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "StatefulSet", Name: set.Name, UID: set.UID}}
		w.Must(w.API.Update(t.Context(), claim))
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) { three := int32(3); n.Spec.Validators.Replicas = &three })
	w.Rounds(r, 2)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.RetainData })
	w.Rounds(r, 2)
	if w.Get(desired.ClaimName(fakecluster.Name, 3), claim); len(claim.OwnerReferences) != 0 {
		t.Errorf("the volume of the validator that left goes with %+v", claim.OwnerReferences)
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })
	w.Rounds(r, 2)
	if w.Get(desired.ClaimName(fakecluster.Name, 3), claim); len(claim.OwnerReferences) != 1 ||
		claim.OwnerReferences[0].UID != w.Network().UID {
		t.Errorf("the volume of the validator that left goes with %+v, want the network", claim.OwnerReferences)
	}
}
