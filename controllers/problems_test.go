package controllers

import (
	"context"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAChainThatStandsStillIsNotReady(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.stuck = true
	w.must(w.reconcile(r))
	w.clock = w.clock.Add(20 * time.Second)
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.clock = w.clock.Add(11 * time.Second)
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonChainHalted, "halted at height 7")
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonNotAvailable, "ChainHalted")
	w.stuck = false
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}

func TestFullDisksAreReported(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.full[desired.ClaimName(testName, 1)] = true
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonDiskFull, "validator 1 has a full disk (volume claim data-demo-1)")
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	if w.mayEvict("demo-2") { // the pod with the full disk is ready, and does not vote
		t.Error("another validator may be evicted, which would halt the chain")
	}
	for claim := range w.disks {
		w.full[claim] = true
	}
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonNoQuorum, "validators with 0 of 4000 POS")
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonDegraded, "DiskFull")
}

func TestAValidatorThatLostItsVolumeIsNoneAnyMore(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {stakePolicy: Report}}`)
	r := w.operator()
	w.untilReady(r)
	w.loseVolume(2)
	w.rounds(r, 3)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonValidatorLost, "validator 2 lost the volume")
	if got := w.network().Status.ReadyValidators; got != "3/4" {
		t.Errorf("%s validators are ready", got)
	}
	// One more may not go now, and the budget knows.
	if w.mayEvict("demo-1") {
		t.Error("another validator may be evicted, which would halt the chain")
	}
}

// With the keys of a third of the stake gone nothing becomes final, so the advice to give stake would be of no use.
func TestTooMuchLostStakeIsTheEndOfTheChain(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.loseVolume(1)
	w.loseVolume(2)
	w.rounds(r, 4)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonChainLost, "validators 1 and 2 lost the volumes with their keys")
}

func TestAChainIsAlsoLostWithValidatorsThatWereAddedLater(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.scaleTo(6)
	w.untilStaked(r, "1000 1000 1000 1000 1000 1000")
	address := w.network().Status.Validators[4].Address
	w.loseVolume(4)
	w.loseVolume(5)
	w.must(w.reconcile(r)) // while the pods are missing
	r = w.operator()
	w.rounds(r, 4)
	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonChainLost, "validators 4 and 5 lost the volumes with their keys")
	w.joins[2], w.says[2] = api.ReasonListening, "not heard since the start: "+address
	w.must(w.reconcile(r))
	if got := w.network().Status.Validators[2].Message; got != "not heard since the start: demo-4 (lost keys)" {
		t.Error(got)
	}
}

func TestAChainIsAlsoLostAfterItWasScaledDown(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.scaleTo(3)
	w.rounds(r, 20)
	w.loseVolume(1)
	w.rounds(r, 4)
	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonChainLost, "validator 1 lost")
}

func TestAChainIsNotLostWhilePodsOnlyFailToAnswer(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 1}}`)
	r := w.operator()
	w.untilReady(r)
	w.scaleTo(4)
	w.untilStaked(r, "1000 1000 1000 1000")
	w.loseVolume(3)
	for _, p := range w.pods() {
		w.down[p.Status.PodIP] = true
	}
	w.rounds(r, 5)
	if got := w.network().Status; got.Reason == v1alpha1.ReasonChainLost || got.Validators[3].LostAddress == "" {
		t.Errorf("%s: %+v", got.Reason, got.Validators)
	}
}

func TestLostKeysGetNoMoreStake(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 5}}`)
	r := w.operator()
	w.untilReady(r)
	w.quota = 4
	w.loseVolume(4)
	w.rounds(r, 3)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "2000" })
	w.rounds(r, 20)
	if got := w.network().Status.TotalStake; got != "8000" {
		t.Errorf("the total stake is %s, want 4 * 2000", got)
	}
}

// loseVolume deletes a volume claim and the pod on it, as a person does.
func (w *fakeCluster) loseVolume(ordinal int32) {
	w.t.Helper()
	claim := desired.ClaimName(testName, ordinal)
	for name, o := range map[string]client.Object{claim: &corev1.PersistentVolumeClaim{}, desired.PodName(testName, ordinal): &corev1.Pod{}} {
		if w.get(name, o) {
			w.must(w.api.Delete(w.t.Context(), o))
		}
	}
	delete(w.disks, claim)
}

func TestAGenesisWithoutItsVolumesIsPointedOut(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	w.untilReady(w.operator())
	w.recreate(``)
	for i := range int32(4) {
		w.loseVolume(i)
	}
	r := w.operator()
	w.rounds(r, 4)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonChainLost,
		"no pod has the keys of a validator of genesis "+w.onlyGenesis()+" in ConfigMap demo-genesis: the volumes of validators 0, 1, 2 and 3 are newer")
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonDegraded, "ChainLost")
}

// recreate deletes the network, lets what it owned go, and applies it again; class is another storage class.
func (w *fakeCluster) recreate(class string) {
	w.t.Helper()
	old := w.network()
	spec := old.Spec
	if spec.Storage.StorageClassName = nil; class != "" {
		spec.Storage.StorageClassName = &class
	}
	w.must(w.api.Delete(w.t.Context(), old))
	w.collectGarbage(old)
	w.clock = w.clock.Add(time.Hour)
	w.must(w.api.Create(w.t.Context(), &v1alpha1.PoSNetwork{
		ObjectMeta: metav1.ObjectMeta{Name: testName, Namespace: testNamespace, UID: w.uid(), Generation: 1, CreationTimestamp: metav1.NewTime(w.clock)},
		Spec:       spec,
	}))
}

func TestAStorageClassThatDoesNotExistIsReportedAndCorrected(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {storageClassName: typo}}`)
	r := w.operator()
	w.rounds(r, 3)
	w.outlastGrace(r)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonVolumePending, `class "typo" does not exist`)
	w.recreate("local")
	w.untilReady(w.operator())
}

func TestAQuotaThatRefusesPodsIsReported(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	w.quota = 2
	r := w.operator()
	w.rounds(r, 3)
	w.outlastGrace(r)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodsNotCreated, "in StatefulSet demo failed error: exceeded quota")
	w.quota = 0
	w.untilReady(r)
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestAPodThatNoMachineTakesIsReported(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.unplaced[3] = true
	w.rounds(r, 5)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "") // a new machine may be on its way
	w.rounds(r, 10)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "0/4 nodes are available")
}

func TestMistakesAreReportedBeforeTheGenesisKeepsThem(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct{ spec, want string }{
		"an override without a pod": {`{validators: {replicas: 3, overrides: [{ordinal: 3, stake: "50000"}]}}`, "names validator 3, and the 3 validators are 0 to 2"},
		"a typo inside affinity":    {`{scheduling: {affinity: {podAntiAfinity: {}}}}`, `unknown field "podAntiAfinity"`},
		"memory in thousandths":     {`{resources: {limits: {memory: 512m}}}`, "memory is 512m, which is 1 bytes: write Mi"},
		"a volume of ten bytes":     {`{storage: {size: 10}}`, "storage.size is 10, which is 10 bytes: write Mi"},
		"a variable that is no one": {`{podTemplate: {env: [{name: POSNET_LIVE_DIR, value: x}]}}`, "sets POSNET_LIVE_DIR, which the operator sets itself"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, x.spec)
			r := w.operator()
			w.rounds(r, 2)
			w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvalidSpec, x.want)
			if len(w.pods()) > 0 {
				t.Error("pods were made of it")
			}
		})
	}
}

func TestAMistakeInARunningNetworkChangesNothing(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Scheduling.Affinity = rawExtension(`{"nodeAfinity": {}}`)
	})
	uids := strings.Join(w.readyPods(), " ")
	w.rounds(r, 4)
	if got := strings.Join(w.readyPods(), " "); got != uids {
		t.Error("pods were replaced for a typo")
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvalidSpec, "nodeAfinity")
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}

func TestTwoValidatorsOnOneMachineAreNotFaultTolerant(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.wantCondition(v1alpha1.ConditionFaultTolerant, metav1.ConditionTrue, v1alpha1.ReasonSurvivesOneLoss, "")
	for _, p := range w.pods() {
		if p.Name == "demo-2" {
			p.Spec.NodeName = "machine-1"
			w.must(w.api.Update(t.Context(), &p))
		}
	}
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionFaultTolerant, metav1.ConditionFalse, v1alpha1.ReasonSharedMachine, "machine-1")
}

func TestAClientThatRevertsAnObjectIsReported(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	spoil := func() {
		s := &corev1.Service{}
		w.get(desired.PeerServiceName(testName), s)
		s.Spec.PublishNotReadyAddresses = false
		w.must(w.api.Update(t.Context(), s))
	}
	for range 20 {
		spoil()
		w.must(w.reconcile(r))
	}
	if w.writes > 60 {
		t.Errorf("%d writes: it never stops", w.writes)
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonObjectContested, "Service demo-p2p is reverted")
	w.clock = w.clock.Add(2 * time.Minute)
	w.must(w.reconcile(r))
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestAPortChangedByHandIsPutRight(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	s := &corev1.Service{}
	w.get(desired.APIServiceName(testName), s)
	s.Spec.Ports[0].Port = 80
	w.must(w.api.Update(t.Context(), s))
	w.must(w.reconcile(r))
	w.get(desired.APIServiceName(testName), s)
	if len(s.Spec.Ports) != 1 || s.Spec.Ports[0].Port != desired.APIPort {
		t.Errorf("ports are %+v", s.Spec.Ports)
	}
}

// A namespace restored from a backup, or an orphaning deletion, leaves objects without owners.
func TestObjectsWithoutOwnersAreTakenUpAgain(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{faucet: {enabled: true}}`)
	w.untilReady(w.operator())
	hash := w.onlyGenesis()
	n := w.network()
	w.owned(n, func(o client.Object) error {
		o.SetOwnerReferences(nil)
		return w.api.Update(t.Context(), o)
	})
	n.UID = types.UID("restored")
	n.Status = v1alpha1.PoSNetworkStatus{}
	w.must(w.api.Delete(t.Context(), n))
	n.ResourceVersion = ""
	w.must(w.api.Create(t.Context(), n))
	w.untilReady(w.operator())
	if w.onlyGenesis() != hash {
		t.Error("there is another genesis")
	}
	for name, o := range map[string]client.Object{testName: w.set(), desired.APIServiceName(testName): &corev1.Service{}} {
		if w.get(name, o); !metav1.IsControlledBy(o, w.network()) {
			t.Errorf("%s belongs to %+v", name, o.GetOwnerReferences())
		}
	}
}

// An orphaning deletion removes the owners while the operator still sees the network as it was.
func TestANetworkThatIsBeingDeletedIsNotWrittenBackAsOwner(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {retention: Delete}, faucet: {enabled: true}}`)
	r := w.operator()
	w.untilReady(r)
	w.must(w.reconcile(r))
	n := w.network()
	w.owned(n, func(o client.Object) error {
		o.SetOwnerReferences(nil)
		return w.api.Update(t.Context(), o)
	})
	deleted := interceptor.Funcs{Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
		err := c.Get(ctx, key, o, opts...)
		if n, ok := o.(*v1alpha1.PoSNetwork); ok {
			now := metav1.NewTime(w.clock)
			n.DeletionTimestamp = &now
		}
		return err
	}}
	r.Reader = interceptor.NewClient(w.api, deleted)
	for range 3 {
		w.must(w.reconcile(r))
	}
	w.owned(n, func(o client.Object) error {
		t.Errorf("%T %s belongs to the network that is being deleted", o, o.GetName())
		return nil
	})
}

func TestWhatIsKeptCannotBePruned(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{faucet: {enabled: true}, metadata: {labels: {team: chain}}}`)
	r := w.operator()
	w.untilReady(r)
	w.must(w.reconcile(r))
	kept := map[string]client.Object{
		desired.GenesisName(testName): &corev1.ConfigMap{}, desired.TreasuryName(testName): &corev1.Secret{},
		desired.FaucetName(testName): &corev1.Secret{}, desired.ClaimName(testName, 2): &corev1.PersistentVolumeClaim{},
	}
	for name, o := range kept {
		w.get(name, o)
		a := o.GetAnnotations()
		if a["argocd.argoproj.io/sync-options"] != "Prune=false,Delete=false" || a["kustomize.toolkit.fluxcd.io/prune"] != "disabled" || a["helm.sh/resource-policy"] != "keep" {
			t.Errorf("%s can be pruned: %v", name, a)
		}
		if o.GetLabels()["app.kubernetes.io/instance"] != "" || o.GetLabels()["team"] != "chain" {
			t.Errorf("%s has the labels %v", name, o.GetLabels())
		}
	}
	// The metadata goes again, restarting nothing.
	uids := strings.Join(w.readyPods(), " ")
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Metadata = nil })
	w.rounds(r, 3)
	for name, o := range kept {
		if w.get(name, o); o.GetLabels()["team"] != "" {
			t.Errorf("%s still has the label", name)
		}
	}
	if got := strings.Join(w.readyPods(), " "); got != uids {
		t.Error("pods were replaced for a label")
	}
}

func TestRetainKeepsTheVolumesOfValidatorsThatLeft(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {retention: Delete}}`)
	r := w.operator()
	w.untilReady(r)
	set := w.set()
	claim := &corev1.PersistentVolumeClaim{}
	// The StatefulSet controller owns the claims of its pods while they go with it, and forgets those of pods that left.
	for i := range int32(4) {
		w.get(desired.ClaimName(testName, i), claim)
		claim.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "StatefulSet", Name: set.Name, UID: set.UID}}
		w.must(w.api.Update(t.Context(), claim))
	}
	w.edit(func(n *v1alpha1.PoSNetwork) { three := int32(3); n.Spec.Validators.Replicas = &three })
	w.rounds(r, 2)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.RetainData })
	w.rounds(r, 2)
	if w.get(desired.ClaimName(testName, 3), claim); len(claim.OwnerReferences) != 0 {
		t.Errorf("the volume of the validator that left goes with %+v", claim.OwnerReferences)
	}
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })
	w.rounds(r, 2)
	if w.get(desired.ClaimName(testName, 3), claim); len(claim.OwnerReferences) != 1 || claim.OwnerReferences[0].UID != w.network().UID {
		t.Errorf("the volume of the validator that left goes with %+v, want the network", claim.OwnerReferences)
	}
}

func rawExtension(json string) *runtime.RawExtension { return &runtime.RawExtension{Raw: []byte(json)} }

// An operator that lost its lease while it slept still believes what it saw before.
func TestAnOperatorThatSleptOverwritesNothing(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	awake := w.operator()
	w.untilReady(awake)
	w.rounds(awake, 1)
	before, network := w.set(), w.network()
	w.edit(func(n *v1alpha1.PoSNetwork) { five := int32(5); n.Spec.Validators.Replicas = &five })
	w.rounds(awake, 3)
	asleep := w.operator()
	asleep.Client = interceptor.NewClient(w.api, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
			switch old := o.(type) {
			case *appsv1.StatefulSet:
				before.DeepCopyInto(old)
				return nil
			case *v1alpha1.PoSNetwork:
				network.DeepCopyInto(old)
				return nil
			}
			return c.Get(ctx, key, o, opts...)
		},
	})
	for range 3 {
		_ = w.reconcile(asleep)
	}
	if got := *w.set().Spec.Replicas; got != 5 {
		t.Errorf("the StatefulSet has %d replicas again", got)
	}
	if got := len(w.network().Status.Validators); got != 5 {
		t.Errorf("status lists %d validators again", got)
	}
}
