package controllers

import (
	"maps"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/volumes"
)

// labelCommand hands the claims of some ordinals to the operator.
func labelCommand(ordinals ...int32) string {
	command := "kubectl -n default label pvc"
	for _, ordinal := range ordinals {
		command += " " + desired.ClaimName(testName, ordinal)
	}
	return command + " --overwrite app.kubernetes.io/managed-by=" + desired.ManagedBy + " posnet.dev/network=demo"
}

// userClaim is a claim as a user writes it.
func userClaim(ordinal int32, size string) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: desired.ClaimName(testName, ordinal)},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOncePod},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(size)}},
		},
	}
}

// onUserClaims is a ready network whose pods of some ordinals have begun on the user's claims of 10Gi.
func onUserClaims(t *testing.T, spec string, ordinals ...int32) (*fakeCluster, *Reconciler) {
	t.Helper()
	w := newFakeCluster(t, spec)
	for _, ordinal := range ordinals {
		w.must(w.api.Create(t.Context(), userClaim(ordinal, "10Gi")))
	}
	w.forbidClaimWrites(ordinals...)
	r := w.operator()
	w.untilReady(r)
	return w, r
}

// forbidClaimWrites fails the test at each write to the claims of some ordinals.
func (w *fakeCluster) forbidClaimWrites(ordinals ...int32) {
	w.before = func(call string) error {
		for _, ordinal := range ordinals {
			if strings.HasSuffix(call, " "+desired.ClaimName(testName, ordinal)) && !strings.HasPrefix(call, "get ") {
				w.t.Errorf("the operator calls %s", call)
			}
		}
		return nil
	}
}

// labelClaims does what labelCommand does.
func (w *fakeCluster) labelClaims(ordinals ...int32) {
	w.t.Helper()
	w.before = nil
	for _, ordinal := range ordinals {
		c := w.volume(ordinal)
		metav1.SetMetaDataLabel(&c.ObjectMeta, desired.ManagedByLabel, desired.ManagedBy)
		metav1.SetMetaDataLabel(&c.ObjectMeta, desired.NetworkLabel, testName)
		w.must(w.api.Update(w.t.Context(), c))
	}
}

// stripClaims leaves claims as if the user had made them.
func (w *fakeCluster) stripClaims(ordinals ...int32) {
	w.t.Helper()
	for _, ordinal := range ordinals {
		c := w.volume(ordinal)
		c.Labels, c.Annotations = nil, nil
		w.must(w.api.Update(w.t.Context(), c))
	}
}

func (w *fakeCluster) wantStorageSynced() {
	w.t.Helper()
	w.wantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "")
}

// wantToldToLabel expects a whole command in a condition, and the text before it.
func (w *fakeCluster) wantToldToLabel(kind, text string, ordinals ...int32) {
	w.t.Helper()
	if c := w.condition(kind); !strings.Contains(c.Message, text) || !strings.Contains(c.Message, labelCommand(ordinals...)) {
		w.t.Errorf("%s says %q, want %q and %q", kind, c.Message, text, labelCommand(ordinals...))
	}
}

func TestANetworkBeginsOnUserClaimsAndWritesToNone(t *testing.T) {
	t.Parallel()
	w, r := onUserClaims(t, `{}`, 0, 1, 2, 3)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Peering = &v1alpha1.PeeringSpec{Type: "LoadBalancer", Pods: 1} })
	w.rounds(r, 1)
	w.giveAddress(0, corev1.LoadBalancerIngress{IP: "192.0.2.1"}) // the operator records it on a claim of its own
	w.untilRolledOut(r)
	w.wantNoProblem()
	w.wantStorageSynced()
	w.wantRest(r)

	w.declareTag("v2")
	w.rounds(r, 1)
	w.untilRolledOut(r)
}

func TestANetworkThatRunsOnUserClaimsStaysReadyWithoutARestart(t *testing.T) {
	t.Parallel()
	w, _ := readyNetwork(t, `{}`)
	pods := w.podIdentities()
	w.stripClaims(0, 1, 2, 3)
	genesis := &corev1.ConfigMap{}
	w.get(desired.GenesisName(testName), genesis)
	delete(genesis.Annotations, desired.ValidatorsAnnotation) // earlier releases have not recorded such claims
	w.must(w.api.Update(t.Context(), genesis))
	w.forbidClaimWrites(0, 1, 2, 3)

	r := w.operator()
	for range 3 {
		w.runFor(r, 1, time.Minute)
		w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	}
	w.wantSamePods(pods)
	w.wantStorageSynced()
	w.wantRest(r)
}

func TestARolloutSparesPodsWhoseUserClaimsAreDeleted(t *testing.T) {
	t.Parallel()
	w, r := onUserClaims(t, `{}`, 0, 1, 2, 3)
	pods := w.podIdentities()
	for ordinal := range int32(4) {
		w.addLocalVolume(ordinal, corev1.PersistentVolumeReclaimDelete)
		w.deleteClaimInUse(ordinal)
	}
	w.declareTag("v2")
	w.runFor(r, 4, time.Minute)

	w.wantStalled(v1alpha1.ReasonKeysAtRisk, "patch pv pv-data-demo-0 pv-data-demo-1", "script for your own claims")
	w.wantSamePods(pods)
	if w.mayEvict("demo-0") {
		t.Error("a drain may evict a pod")
	}
}

func TestWhatTheSpecAsksOfAUserClaimWaitsForItsLabels(t *testing.T) {
	t.Parallel()
	larger := resource.MustParse("20Gi")
	isLarger := func(c *corev1.PersistentVolumeClaim) bool { return c.Spec.Resources.Requests.Storage().Value() > 10*gi }
	for field, x := range map[string]struct {
		declare func(*v1alpha1.PoSNetworkSpec)
		applied func(*corev1.PersistentVolumeClaim) bool
	}{
		"spec.storage.size":    {func(s *v1alpha1.PoSNetworkSpec) { s.Storage.Size = &larger }, isLarger},
		"spec.storage.maxSize": {func(s *v1alpha1.PoSNetworkSpec) { s.Storage.MaxSize = &larger }, isLarger},
		"spec.storage.retention": {
			func(s *v1alpha1.PoSNetworkSpec) { s.Storage.Retention = v1alpha1.DeleteData },
			func(c *corev1.PersistentVolumeClaim) bool { return len(c.OwnerReferences) == 1 },
		},
		"spec.metadata": {
			func(s *v1alpha1.PoSNetworkSpec) {
				s.Metadata = &v1alpha1.MetadataSpec{Labels: map[string]string{"team": "a"}}
			},
			func(c *corev1.PersistentVolumeClaim) bool { return c.Labels["team"] == "a" },
		},
	} {
		t.Run(field, func(t *testing.T) {
			t.Parallel()
			w, r := onUserClaims(t, `{}`, 0, 2)
			pods := w.podIdentities()
			w.edit(func(n *v1alpha1.PoSNetwork) { x.declare(&n.Spec) })
			w.rounds(r, 1)
			w.wantToldToLabel(v1alpha1.ConditionStorageSynced, "cannot apply "+field+", because", 0, 2)

			w.fill(1, 9, 10, 0)
			w.grow(r)
			w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
			if !x.applied(w.volume(3)) {
				t.Error("the operator's own claim waits too")
			}

			w.labelClaims(0, 2)
			w.grow(r)
			w.wantStorageSynced()
			w.wantSamePods(pods)
			if !x.applied(w.volume(0)) || !x.applied(w.volume(2)) {
				t.Error("the labels have no effect")
			}
		})
	}
}

func TestAUserClaimMakesNoOtherVolumeGrow(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {maxSize: 200Gi}}`)
	w.must(w.api.Create(t.Context(), userClaim(0, "100Gi")))
	r := w.operator()
	w.untilReady(r)
	w.fill(0, 90, 100, 5)
	w.grow(r)

	w.wantSizes("100Gi", "10Gi", "10Gi", "10Gi")
	w.wantToldToLabel(v1alpha1.ConditionDegraded, "will be full within a day", 0)
	if got := w.setting(desired.DiskSizeKey); got != "107374182400" {
		t.Errorf("the nodes may use %s bytes, want those of the largest volume", got)
	}
}

func TestALostValidatorOnAUserClaimIsReplacedOnlyOnceThatIsLabelled(t *testing.T) {
	t.Parallel()
	w, r := onUserClaims(t, `{validators: {replaceLostAfter: 15m}}`, 2)
	w.wantToldToLabel(v1alpha1.ConditionStorageSynced, "spec.validators.replaceLostAfter", 2)

	volume := w.strand(2, affinityConflict)
	claim := w.claimAt(2)
	w.runFor(r, 3, 10*time.Minute)
	w.wantToldToLabel(v1alpha1.ConditionDegraded, "replaceLostAfter waits", 2)

	w.labelClaims(2)
	w.runFor(r, 1, time.Second)
	w.must(w.api.Get(t.Context(), client.ObjectKeyFromObject(volume), volume))
	if w.stillHas(claim) || !volumes.Retained(volume) {
		t.Error("the labelled claim is not replaced, or its volume is not retained")
	}
}

func TestARestoreResetsAUserClaimOnlyOnceThatIsLabelled(t *testing.T) {
	t.Parallel()
	old := newRecoverable(t, `{}`)
	w := restorableOf(old, old)
	w.loseVolumes(1, 2, 3)
	for ordinal := range int32(4) { // the successors have fetched the survivor's blocks
		w.filled[w.validatorOf(ordinal)] = true
	}
	w.stripClaims(2)
	w.forbidClaimWrites(2)
	w.run(2, time.Minute)
	own, ofUser := w.claimAt(1), w.claimAt(2)

	w.setRestore(w.genesis.Hash().String())
	w.run(5, time.Second)
	w.wantStalled(v1alpha1.ReasonRestoreFailed, labelCommand(2))
	if w.stillHas(own) {
		t.Error("the operator's own claim waits too")
	}

	w.labelClaims(2)
	w.run(5, time.Second)
	w.initContainers(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
	w.run(10, time.Second)
	w.wantNotReady(v1alpha1.ReasonRestored, "plan demo --adopt")
	if w.stillHas(ofUser) {
		t.Error("the labelled claim is not reset")
	}
}

func TestAnUnboundUserClaimIsReportedAndKept(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {storageClassName: local}}`)
	c := userClaim(0, "10Gi")
	c.Spec.StorageClassName = new("typo")
	w.must(w.api.Create(t.Context(), c))
	w.forbidClaimWrites(0)
	r := w.operator()
	w.runFor(r, 4, time.Minute)
	w.wantStalled(v1alpha1.ReasonVolumePending, `"typo" not found`, labelCommand(0))

	w.labelClaims(0)
	w.untilReady(r)
}

func TestAUserClaimOutlastsScaling(t *testing.T) {
	t.Parallel()
	w, r := onUserClaims(t, `{validators: {replicas: 5}, storage: {retention: Delete}}`, 4)
	validator := w.validatorOf(4)
	w.scaleTo(4)
	w.untilReady(r)
	w.rounds(w.operator(), 3)
	w.wantToldToLabel(v1alpha1.ConditionStorageSynced, "spec.storage.retention", 4)

	w.scaleTo(5)
	w.untilReady(r)
	if !w.inSet(validator) {
		t.Error("the validator has not returned")
	}
}

func TestTheAddressOnAUserClaimIsKnownWithoutItsPod(t *testing.T) {
	t.Parallel()
	w, r := onUserClaims(t, `{}`, 3)
	w.rounds(r, 1)
	w.killPod(3)
	w.loseStatus()

	o := w.observation(w.operator())
	if got, _ := o.Validators().Address(3); got != w.validatorOf(3) {
		t.Errorf("the address is %s, want %s", got, w.validatorOf(3))
	}
}

func TestAClaimThatLosesALabelIsNotDeletedWithTheNetwork(t *testing.T) {
	t.Parallel()
	for _, label := range []string{desired.ManagedByLabel, desired.NetworkLabel} {
		w, r := readyNetwork(t, `{storage: {retention: Delete}}`)
		c := w.volume(1)
		delete(c.Labels, label)
		w.must(w.api.Update(t.Context(), c))
		w.wantRest(r)

		if now := w.volume(1); len(now.OwnerReferences) > 0 || !maps.Equal(now.Labels, c.Labels) {
			t.Errorf("without %s, the claim has the owners %v and the labels %v", label, now.OwnerReferences, now.Labels)
		}
	}
}

func TestAtRestOnlyUserClaimsAreReadByName(t *testing.T) {
	t.Parallel()
	w, r := onUserClaims(t, `{}`, 2)
	w.rounds(r, 2)

	var read []string
	w.before = func(call string) error {
		if name, isClaim := strings.CutPrefix(call, "get *v1.PersistentVolumeClaim "); isClaim {
			read = append(read, name)
		}
		return nil
	}
	w.must(w.reconcile(r))
	if got := strings.Join(read, " "); got != "data-demo-2" {
		t.Errorf("the operator reads %q, want data-demo-2 once", got)
	}
}
