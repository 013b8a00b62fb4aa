package volumes_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/volumes"
)

func declareStorage(w *fakecluster.Cluster, size, logLevel string) {
	w.T.Helper()
	q := resource.MustParse(size)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Size, n.Spec.LogLevel = &q, logLevel })
}

// As `helm rollback` does it: all of the spec goes back at once.
func TestARevertAppliesAlthoughVolumesHaveGrown(t *testing.T) {
	t.Parallel()
	for grown, size := range map[string]string{"has grown": "2Gi", "was to grow, and its storage hangs": "1Gi"} {
		t.Run(grown, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, `{storage: {size: 1Gi}, logLevel: info}`)
			r := w.Operator()
			w.UntilReady(r)
			declareStorage(w, "2Gi", "debug")
			for range 8 {
				w.Must(w.Reconcile(r))
				for i := range int32(4) {
					hold(w, i, size)
				}
				w.Clock = w.Clock.Add(volumes.GrowTimeout)
			}
			wantSizes(w, "2Gi", "2Gi", "2Gi", "2Gi")
			declareStorage(w, "1Gi", "info")
			w.UntilReady(r)
			if got := w.Setting(desired.LogLevelKey); got != "info" {
				t.Errorf("the log level is %s", got)
			}
			w.WantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse, v1alpha1.ReasonStorageDiffers,
				"data-"+fakecluster.Name+"-0 asks for 2Gi")
			w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
			declareStorage(w, "2Gi", "info")
			w.Must(w.Reconcile(r))
			w.WantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "")
		})
	}
}

func TestTheClassOfAnExistingVolumeStays(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {storageClassName: local}}`)
	r := w.Operator()
	w.UntilReady(r)
	fast, five := "fast", int32(5)
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Storage.StorageClassName, n.Spec.Validators.Replicas = &fast, &five
	})
	w.UntilReady(r)
	if was, is := *w.Volume(0).Spec.StorageClassName, *w.Volume(4).Spec.StorageClassName; was != "local" || is != fast {
		t.Errorf("the first volume has the class %s, a new one %s", was, is)
	}
	w.WantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse, v1alpha1.ReasonStorageDiffers, "another storage class")
}

func TestStorageIsCorrectedBeforeThereIsAVolume(t *testing.T) {
	t.Parallel()
	local := "local"
	for to, class := range map[string]*string{"another class": &local, "the default class": nil} {
		t.Run(to, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, `{storage: {storageClassName: typo}}`)
			r := w.Operator()
			w.Rounds(r, 3)
			w.OutlastGrace(r)
			w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonVolumePending, `class "typo" does not exist`)
			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.StorageClassName = class })
			w.UntilReady(r)
		})
	}
}

// Velero restores a volume into a new claim, which waits with a selector until the data is there.
func TestAClaimThatWaitsForItsDataIsKept(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {storageClassName: local}}`)
	c := desired.Claim(w.Network(), 0, resource.MustParse("1Gi"))
	c.Spec.StorageClassName = new("other")
	c.Spec.Selector = &metav1.LabelSelector{MatchLabels: map[string]string{"velero.io/dynamic-pv-restore": "shop"}}
	c.Status.Phase = corev1.ClaimPending
	w.Must(w.API.Create(t.Context(), c))
	w.Must(w.Reconcile(w.Operator()))
	if w.Volume(0).Spec.Selector == nil {
		t.Error("another claim has taken its place")
	}
}

func TestAClaimWithoutAVolumeIsDeletedWithTheNetwork(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {storageClassName: typo}}`)
	w.Rounds(w.Operator(), 3)
	w.CollectGarbage(w.Network())
	if w.Get(desired.ClaimName(fakecluster.Name, 0), &corev1.PersistentVolumeClaim{}) {
		t.Error("the claim is left over")
	}
}

// The network owns each claim until its keys matter: if it is deleted after that, the chain is retained.
func TestRetainedVolumesHaveNoOwnerOnceTheirKeysHaveStake(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	begun := false
	w.Before = func(call string) error {
		if begun = begun || call == "create *v1.ConfigMap "+desired.GenesisName(fakecluster.Name); begun {
			for i := range int32(4) {
				if owners := w.Volume(i).OwnerReferences; len(owners) != 0 {
					t.Errorf("%s: the volume of validator %d goes with %+v", call, i, owners)
				}
			}
		}
		return nil
	}
	w.UntilReady(w.Operator())
	if !begun {
		t.Error("no genesis was created")
	}
}

// As an admission policy that asks every object for a label needs it.
func TestPodsAndClaimsAreCreatedWithTheMetadataOfTheSpec(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{metadata: {labels: {team: a}, annotations: {cost: b}}}`)
	r := w.Operator()
	w.Must(w.Reconcile(r))
	template := w.Set().Spec.Template
	if c := w.Volume(3); c.Labels["team"] != "a" || c.Annotations["cost"] != "b" || template.Labels["team"] != "a" || template.Annotations["cost"] != "b" {
		t.Errorf("the claim has the metadata %+v, pods get %+v", c.ObjectMeta, template.ObjectMeta)
	}
	w.UntilReady(r)
	five := int32(5)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Metadata.Labels["team"], n.Spec.Validators.Replicas = "c", &five })
	w.Must(w.Reconcile(r)) // before Kubernetes creates the pod
	if c := w.Volume(4); c.Labels["team"] != "c" {
		t.Errorf("the claim of a later pod has the labels %v", c.Labels)
	}
}

// An admission policy may demand a label that the network did not have from the beginning.
func TestMetadataReachesNewPodsAndRestartsNone(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 2)
	before := w.Pods()
	for _, team := range []string{"a", "b"} {
		w.Edit(func(n *v1alpha1.PoSNetwork) {
			n.Spec.Metadata = &v1alpha1.MetadataSpec{Labels: map[string]string{"team": team}}
		})
		w.Rounds(r, 6)
		for i, p := range w.Pods() {
			if p.UID != before[i].UID {
				t.Errorf("%s was replaced for the label %s", p.Name, team)
			}
		}
		if got := w.Set().Spec.Template.Labels["team"]; got != team {
			t.Errorf("new pods get the label %q, want %s", got, team)
		}
	}
	writes := w.Writes
	w.Rounds(r, 3)
	if w.Writes != writes {
		t.Errorf("%d writes at rest", w.Writes-writes)
	}
	w.Must(w.API.Delete(t.Context(), &before[1]))
	w.Rounds(r, 3)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Rounds(r, 8)
	if got := w.Tags(); got != "v2 v2 v2 v2" {
		t.Errorf("pods run %s after the next template", got)
	}
}

func TestARefusedClaimIsReportedAndTheChainContinues(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Before = func(call string) error {
		if strings.HasPrefix(call, "create *v1.PersistentVolumeClaim") {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "persistentvolumeclaims"}, "data", errors.New("exceeded quota"))
		}
		return nil
	}
	five := int32(5)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Replicas, n.Spec.LogLevel = &five, "debug" })
	w.Must(w.Reconcile(r))
	w.OutlastGrace(r)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonObjectRefused,
		"create volume claim data-"+fakecluster.Name+"-4")
	if got := *w.Set().Spec.Replicas; got != 5 {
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
			w := fakecluster.New(t, `{}`)
			theirs := desired.Claim(w.Network(), 1, resource.MustParse("10Gi"))
			theirs.OwnerReferences = nil
			w.Before = func(call string) error {
				if call != "create *v1.PersistentVolumeClaim "+theirs.Name {
					return nil
				}
				w.Must(w.API.Create(t.Context(), theirs))
				return refusal
			}
			r := w.Operator()
			w.Must(w.Reconcile(r))
			w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
			w.UntilReady(r)
			if w.Volume(1).UID != theirs.UID {
				t.Error("the claim was replaced")
			}
		})
	}
}

// A claim that was deleted by force can still be restored, since the pod on a machine keeps its volume.
func TestTheClaimOfARunningPodIsNotReplaced(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Must(w.API.Delete(t.Context(), w.Volume(2)))
	w.Must(w.Reconcile(r))
	if w.Get(desired.ClaimName(fakecluster.Name, 2), &corev1.PersistentVolumeClaim{}) {
		t.Error("validator 2 has an empty volume")
	}
}

// docs/backup.md: "make the volumes from the copies, and the claims data-web-0 and so on"; then the PoSNetwork.
func TestClaimsMadeOfSnapshotsAreKept(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	class := "snapshot.storage.k8s.io"
	claim := &corev1.PersistentVolumeClaim{
		Name: desired.ClaimName(fakecluster.Name,
			0), Namespace: fakecluster.Namespace, UID: "restored", CreationTimestamp: metav1.NewTime(w.Clock.Add(-time.Minute)),
		Labels: desired.Labels(fakecluster.Name), Annotations: map[string]string{desired.AddressAnnotation: "pos1"},
		Spec:   corev1.PersistentVolumeClaimSpec{DataSource: &corev1.TypedLocalObjectReference{APIGroup: &class, Kind: "VolumeSnapshot", Name: "web-0"}},
		Status: corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimPending}, // until its first pod is scheduled
	}
	w.Must(w.API.Create(t.Context(), claim))
	w.Must(w.Reconcile(w.Operator()))
	if !w.Get(claim.Name, claim) {
		t.Error("the operator deleted the claim, and the StatefulSet makes an empty one with new keys")
	}
}

func TestAStorageClassThatDoesNotExistIsReportedAndCorrected(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {storageClassName: typo}}`)
	r := w.Operator()
	w.Rounds(r, 3)
	w.OutlastGrace(r)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonVolumePending, `class "typo" does not exist`)
	w.Recreate("local")
	w.UntilReady(w.Operator())
}
