package controllers

import (
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/volumes"
)

func (w *fakeCluster) declareStorage(size, logLevel string) {
	w.t.Helper()
	q := resource.MustParse(size)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Size, n.Spec.LogLevel = &q, logLevel })
}

// As `helm rollback` does it: all of the spec goes back at once.
func TestARevertAppliesAlthoughVolumesHaveGrown(t *testing.T) {
	t.Parallel()
	for grown, size := range map[string]string{"has grown": "2Gi", "was to grow, and its storage hangs": "1Gi"} {
		t.Run(grown, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, `{storage: {size: 1Gi}, logLevel: info}`)
			r := w.operator()
			w.untilReady(r)
			w.declareStorage("2Gi", "debug")
			for range 8 {
				w.must(w.reconcile(r))
				for i := range int32(4) {
					w.hold(i, size)
				}
				w.clock = w.clock.Add(volumes.GrowTimeout)
			}
			w.wantSizes("2Gi", "2Gi", "2Gi", "2Gi")
			w.declareStorage("1Gi", "info")
			w.untilReady(r)
			if got := w.setting(desired.LogLevelKey); got != "info" {
				t.Errorf("the log level is %s", got)
			}
			w.wantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse, v1alpha1.ReasonStorageDiffers, "data-"+testName+"-0 asks for 2Gi")
			w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
			w.declareStorage("2Gi", "info")
			w.must(w.reconcile(r))
			w.wantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "")
		})
	}
}

func TestTheClassOfAnExistingVolumeStays(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {storageClassName: local}}`)
	r := w.operator()
	w.untilReady(r)
	fast, five := "fast", int32(5)
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Storage.StorageClassName, n.Spec.Validators.Replicas = &fast, &five
	})
	w.untilReady(r)
	if was, is := *w.volume(0).Spec.StorageClassName, *w.volume(4).Spec.StorageClassName; was != "local" || is != fast {
		t.Errorf("the first volume has the class %s, a new one %s", was, is)
	}
	w.wantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse, v1alpha1.ReasonStorageDiffers, "another storage class")
}

func TestStorageIsCorrectedBeforeThereIsAVolume(t *testing.T) {
	t.Parallel()
	local := "local"
	for to, class := range map[string]*string{"another class": &local, "the default class": nil} {
		t.Run(to, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, `{storage: {storageClassName: typo}}`)
			r := w.operator()
			w.rounds(r, 3)
			w.outlastGrace(r)
			w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonVolumePending, `class "typo" does not exist`)
			w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.StorageClassName = class })
			w.untilReady(r)
		})
	}
}

// Velero restores a volume into a new claim, which waits with a selector until the data is there.
func TestAClaimThatWaitsForItsDataIsKept(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {storageClassName: local}}`)
	c := desired.Claim(w.network(), 0, resource.MustParse("1Gi"))
	c.Spec.StorageClassName = new("other")
	c.Spec.Selector = &metav1.LabelSelector{MatchLabels: map[string]string{"velero.io/dynamic-pv-restore": "shop"}}
	c.Status.Phase = corev1.ClaimPending
	w.must(w.api.Create(t.Context(), c))
	w.must(w.reconcile(w.operator()))
	if w.volume(0).Spec.Selector == nil {
		t.Error("another claim has taken its place")
	}
}

func TestAClaimWithoutAVolumeIsDeletedWithTheNetwork(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {storageClassName: typo}}`)
	w.rounds(w.operator(), 3)
	w.collectGarbage(w.network())
	if w.get(desired.ClaimName(testName, 0), &corev1.PersistentVolumeClaim{}) {
		t.Error("the claim is left over")
	}
}

// The network owns each claim until its keys matter: if it is deleted after that, the chain is retained.
func TestRetainedVolumesHaveNoOwnerOnceTheirKeysHaveStake(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	begun := false
	w.before = func(call string) error {
		if begun = begun || call == "create *v1.ConfigMap "+desired.GenesisName(testName); begun {
			for i := range int32(4) {
				if owners := w.volume(i).OwnerReferences; len(owners) != 0 {
					t.Errorf("%s: the volume of validator %d goes with %+v", call, i, owners)
				}
			}
		}
		return nil
	}
	w.untilReady(w.operator())
	if !begun {
		t.Error("no genesis was created")
	}
}

// As an admission policy that asks every object for a label needs it.
func TestPodsAndClaimsAreCreatedWithTheMetadataOfTheSpec(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{metadata: {labels: {team: a}, annotations: {cost: b}}}`)
	r := w.operator()
	w.must(w.reconcile(r))
	template := w.set().Spec.Template
	if c := w.volume(3); c.Labels["team"] != "a" || c.Annotations["cost"] != "b" || template.Labels["team"] != "a" || template.Annotations["cost"] != "b" {
		t.Errorf("the claim has the metadata %+v, pods get %+v", c.ObjectMeta, template.ObjectMeta)
	}
	w.untilReady(r)
	five := int32(5)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Metadata.Labels["team"], n.Spec.Validators.Replicas = "c", &five })
	w.must(w.reconcile(r)) // before Kubernetes creates the pod
	if c := w.volume(4); c.Labels["team"] != "c" {
		t.Errorf("the claim of a later pod has the labels %v", c.Labels)
	}
}

// An admission policy may demand a label that the network did not have from the beginning.
func TestMetadataReachesNewPodsAndRestartsNone(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 2)
	before := w.pods()
	for _, team := range []string{"a", "b"} {
		w.edit(func(n *v1alpha1.PoSNetwork) {
			n.Spec.Metadata = &v1alpha1.MetadataSpec{Labels: map[string]string{"team": team}}
		})
		w.rounds(r, 6)
		for i, p := range w.pods() {
			if p.UID != before[i].UID {
				t.Errorf("%s was replaced for the label %s", p.Name, team)
			}
		}
		if got := w.set().Spec.Template.Labels["team"]; got != team {
			t.Errorf("new pods get the label %q, want %s", got, team)
		}
	}
	writes := w.writes
	w.rounds(r, 3)
	if w.writes != writes {
		t.Errorf("%d writes at rest", w.writes-writes)
	}
	w.must(w.api.Delete(t.Context(), &before[1]))
	w.rounds(r, 3)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.rounds(r, 8)
	if got := w.tags(); got != "v2 v2 v2 v2" {
		t.Errorf("pods run %s after the next template", got)
	}
}

func TestARefusedClaimIsReportedAndTheChainContinues(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.before = func(call string) error {
		if strings.HasPrefix(call, "create *v1.PersistentVolumeClaim") {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "persistentvolumeclaims"}, "data", errors.New("exceeded quota"))
		}
		return nil
	}
	five := int32(5)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Replicas, n.Spec.LogLevel = &five, "debug" })
	w.must(w.reconcile(r))
	w.outlastGrace(r)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonObjectRefused, "create volume claim data-"+testName+"-4")
	if got := *w.set().Spec.Replicas; got != 5 {
		t.Errorf("the StatefulSet has %d replicas", got)
	}
}

// The StatefulSet controller may be faster, or the cache of the operator behind; a quota then refuses one more claim.
func TestAClaimThatExistsAlreadyIsUsed(t *testing.T) {
	t.Parallel()
	for answer, refusal := range map[string]error{
		"it exists": nil, "the quota is used up": apierrors.NewForbidden(schema.GroupResource{Resource: "persistentvolumeclaims"}, "data", errors.New("exceeded quota")),
	} {
		t.Run(answer, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, `{}`)
			theirs := desired.Claim(w.network(), 1, resource.MustParse("10Gi"))
			theirs.OwnerReferences = nil
			w.before = func(call string) error {
				if call != "create *v1.PersistentVolumeClaim "+theirs.Name {
					return nil
				}
				w.must(w.api.Create(t.Context(), theirs))
				return refusal
			}
			r := w.operator()
			w.must(w.reconcile(r))
			w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
			w.untilReady(r)
			if w.volume(1).UID != theirs.UID {
				t.Error("the claim was replaced")
			}
		})
	}
}

// A claim that was deleted by force can still be restored, since the pod on a machine keeps its volume.
func TestTheClaimOfARunningPodIsNotReplaced(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.must(w.api.Delete(t.Context(), w.volume(2)))
	w.must(w.reconcile(r))
	if w.get(desired.ClaimName(testName, 2), &corev1.PersistentVolumeClaim{}) {
		t.Error("validator 2 has an empty volume")
	}
}
