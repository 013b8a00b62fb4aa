package volumes_test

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
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/volumes"
)

// labelCommand hands the claims of some ordinals to the operator.
func labelCommand(ordinals ...int32) string {
	command := "kubectl -n default label pvc"
	for _, ordinal := range ordinals {
		command += " " + desired.ClaimName(fakecluster.Name, ordinal)
	}
	return command + " --overwrite app.kubernetes.io/managed-by=" + desired.ManagedBy + " posnet.dev/network=demo"
}

// onUserClaims is a ready network whose pods of some ordinals have begun on the user's claims of 10Gi.
func onUserClaims(t *testing.T, spec string, ordinals ...int32) (*fakecluster.Cluster, *controllers.Reconciler) {
	t.Helper()
	w := fakecluster.New(t, spec)
	for _, ordinal := range ordinals {
		w.Must(w.API.Create(t.Context(), fakecluster.UserClaim(ordinal, "10Gi")))
	}
	forbidClaimWrites(w, ordinals...)
	r := w.Operator()
	w.UntilReady(r)
	return w, r
}

// forbidClaimWrites fails the test at each write to the claims of some ordinals.
func forbidClaimWrites(w *fakecluster.Cluster, ordinals ...int32) {
	w.Before = func(call string) error {
		for _, ordinal := range ordinals {
			if strings.HasSuffix(call, " "+desired.ClaimName(fakecluster.Name, ordinal)) && !strings.HasPrefix(call, "get ") {
				w.T.Errorf("the operator calls %s", call)
			}
		}
		return nil
	}
}

// labelClaims does what labelCommand does.
func labelClaims(w *fakecluster.Cluster, ordinals ...int32) {
	w.T.Helper()
	w.Before = nil
	for _, ordinal := range ordinals {
		c := w.Volume(ordinal)
		metav1.SetMetaDataLabel(&c.ObjectMeta, desired.ManagedByLabel, desired.ManagedBy)
		metav1.SetMetaDataLabel(&c.ObjectMeta, desired.NetworkLabel, fakecluster.Name)
		w.Must(w.API.Update(w.T.Context(), c))
	}
}

// stripClaims leaves claims as if the user had made them.
func stripClaims(w *fakecluster.Cluster, ordinals ...int32) {
	w.T.Helper()
	for _, ordinal := range ordinals {
		c := w.Volume(ordinal)
		c.Labels, c.Annotations = nil, nil
		w.Must(w.API.Update(w.T.Context(), c))
	}
}

func wantStorageSynced(w *fakecluster.Cluster) {
	w.T.Helper()
	w.WantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "")
}

// wantToldToLabel expects a whole command in a condition, and the text before it.
func wantToldToLabel(w *fakecluster.Cluster, kind, text string, ordinals ...int32) {
	w.T.Helper()
	if c := w.Condition(kind); !strings.Contains(c.Message, text) || !strings.Contains(c.Message, labelCommand(ordinals...)) {
		w.T.Errorf("%s says %q, want %q and %q", kind, c.Message, text, labelCommand(ordinals...))
	}
}

func TestANetworkBeginsOnUserClaimsAndWritesToNone(t *testing.T) {
	t.Parallel()
	w, r := onUserClaims(t, `{}`, 0, 1, 2, 3)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Peering = &v1alpha1.PeeringSpec{Type: "LoadBalancer", Pods: 1} })
	w.Rounds(r, 1)
	w.GiveAddress(0, corev1.LoadBalancerIngress{IP: "192.0.2.1"}) // the operator records it on a claim of its own
	w.UntilRolledOut(r)
	w.WantNoProblem()
	wantStorageSynced(w)
	w.WantRest(r)

	w.DeclareTag("v2")
	w.Rounds(r, 1)
	w.UntilRolledOut(r)
}

func TestANetworkThatRunsOnUserClaimsStaysReadyWithoutARestart(t *testing.T) {
	t.Parallel()
	w, _ := fakecluster.ReadyNetwork(t, `{}`)
	pods := w.PodIdentities()
	stripClaims(w, 0, 1, 2, 3)
	genesis := &corev1.ConfigMap{}
	w.Get(desired.GenesisName(fakecluster.Name), genesis)
	delete(genesis.Annotations, desired.ValidatorsAnnotation) // earlier releases have not recorded such claims
	w.Must(w.API.Update(t.Context(), genesis))
	forbidClaimWrites(w, 0, 1, 2, 3)

	r := w.Operator()
	for range 3 {
		w.RunFor(r, 1, time.Minute)
		w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	}
	w.WantSamePods(pods)
	wantStorageSynced(w)
	w.WantRest(r)
}

func TestARolloutSparesPodsWhoseUserClaimsAreDeleted(t *testing.T) {
	t.Parallel()
	w, r := onUserClaims(t, `{}`, 0, 1, 2, 3)
	pods := w.PodIdentities()
	for ordinal := range int32(4) {
		w.AddLocalVolume(ordinal, corev1.PersistentVolumeReclaimDelete)
		w.DeleteClaimInUse(ordinal)
	}
	w.DeclareTag("v2")
	w.RunFor(r, 4, time.Minute)

	w.WantStalled(v1alpha1.ReasonKeysAtRisk, "patch pv pv-data-demo-0 pv-data-demo-1", "script for your own claims")
	w.WantSamePods(pods)
	if w.MayEvict("demo-0") {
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
			pods := w.PodIdentities()
			w.Edit(func(n *v1alpha1.PoSNetwork) { x.declare(&n.Spec) })
			w.Rounds(r, 1)
			wantToldToLabel(w, v1alpha1.ConditionStorageSynced, "cannot apply "+field+", because", 0, 2)

			fill(w, 1, 9, 10, 0)
			grow(w, r)
			w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
			if !x.applied(w.Volume(3)) {
				t.Error("the operator's own claim waits too")
			}

			labelClaims(w, 0, 2)
			grow(w, r)
			wantStorageSynced(w)
			w.WantSamePods(pods)
			if !x.applied(w.Volume(0)) || !x.applied(w.Volume(2)) {
				t.Error("the labels have no effect")
			}
		})
	}
}

func TestAUserClaimMakesNoOtherVolumeGrow(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {maxSize: 200Gi}}`)
	w.Must(w.API.Create(t.Context(), fakecluster.UserClaim(0, "100Gi")))
	r := w.Operator()
	w.UntilReady(r)
	fill(w, 0, 90, 100, 5)
	grow(w, r)

	wantSizes(w, "100Gi", "10Gi", "10Gi", "10Gi")
	wantToldToLabel(w, v1alpha1.ConditionDegraded, "will be full within a day", 0)
	if got := w.Setting(desired.DiskSizeKey); got != "107374182400" {
		t.Errorf("the nodes may use %s bytes, want those of the largest volume", got)
	}
}

func TestALostValidatorOnAUserClaimIsReplacedOnlyOnceThatIsLabelled(t *testing.T) {
	t.Parallel()
	w, r := onUserClaims(t, `{validators: {replaceLostAfter: 15m}}`, 2)
	wantToldToLabel(w, v1alpha1.ConditionStorageSynced, "spec.validators.replaceLostAfter", 2)

	volume := w.Strand(2, fakecluster.AffinityConflict)
	claim := w.ClaimAt(2)
	w.RunFor(r, 3, 10*time.Minute)
	wantToldToLabel(w, v1alpha1.ConditionDegraded, "replaceLostAfter waits", 2)

	labelClaims(w, 2)
	w.RunFor(r, 1, time.Second)
	w.Must(w.API.Get(t.Context(), client.ObjectKeyFromObject(volume), volume))
	if w.StillHas(claim) || !volumes.Retained(volume) {
		t.Error("the labelled claim is not replaced, or its volume is not retained")
	}
}

func TestARestoreResetsAUserClaimOnlyOnceThatIsLabelled(t *testing.T) {
	t.Parallel()
	old := fakecluster.NewRecoverable(t, `{}`)
	w := fakecluster.RestorableOf(old, old)
	w.LoseVolumes(1, 2, 3)
	for ordinal := range int32(4) { // the successors have fetched the survivor's blocks
		w.Filled[w.ValidatorOf(ordinal)] = true
	}
	stripClaims(w.Cluster, 2)
	forbidClaimWrites(w.Cluster, 2)
	w.Run(2, time.Minute)
	own, ofUser := w.ClaimAt(1), w.ClaimAt(2)

	w.SetRestore(w.ChainGenesis.Hash().String())
	w.Run(5, time.Second)
	w.WantStalled(v1alpha1.ReasonRestoreFailed, labelCommand(2))
	if w.StillHas(own) {
		t.Error("the operator's own claim waits too")
	}

	labelClaims(w.Cluster, 2)
	w.Run(5, time.Second)
	w.InitContainers(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
	w.Run(10, time.Second)
	w.WantNotReady(v1alpha1.ReasonRestored, "plan demo --adopt")
	if w.StillHas(ofUser) {
		t.Error("the labelled claim is not reset")
	}
}

func TestAnUnboundUserClaimIsReportedAndKept(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {storageClassName: local}}`)
	c := fakecluster.UserClaim(0, "10Gi")
	c.Spec.StorageClassName = new("typo")
	w.Must(w.API.Create(t.Context(), c))
	forbidClaimWrites(w, 0)
	r := w.Operator()
	w.RunFor(r, 4, time.Minute)
	w.WantStalled(v1alpha1.ReasonVolumePending, `"typo" not found`, labelCommand(0))

	labelClaims(w, 0)
	w.UntilReady(r)
}

func TestAUserClaimOutlastsScaling(t *testing.T) {
	t.Parallel()
	w, r := onUserClaims(t, `{validators: {replicas: 5}, storage: {retention: Delete}}`, 4)
	validator := w.ValidatorOf(4)
	w.ScaleTo(4)
	w.UntilReady(r)
	w.Rounds(w.Operator(), 3)
	wantToldToLabel(w, v1alpha1.ConditionStorageSynced, "spec.storage.retention", 4)

	w.ScaleTo(5)
	w.UntilReady(r)
	if !w.InSet(validator) {
		t.Error("the validator has not returned")
	}
}

func TestTheAddressOnAUserClaimIsKnownWithoutItsPod(t *testing.T) {
	t.Parallel()
	w, r := onUserClaims(t, `{}`, 3)
	w.Rounds(r, 1)
	w.KillPod(3)
	w.LoseStatus()

	o := w.Observation(w.Operator())
	if got, _ := o.Validators().Address(3); got != w.ValidatorOf(3) {
		t.Errorf("the address is %s, want %s", got, w.ValidatorOf(3))
	}
}

func TestAClaimThatLosesALabelIsNotDeletedWithTheNetwork(t *testing.T) {
	t.Parallel()
	for _, label := range []string{desired.ManagedByLabel, desired.NetworkLabel} {
		w, r := fakecluster.ReadyNetwork(t, `{storage: {retention: Delete}}`)
		c := w.Volume(1)
		delete(c.Labels, label)
		w.Must(w.API.Update(t.Context(), c))
		w.WantRest(r)

		if now := w.Volume(1); len(now.OwnerReferences) > 0 || !maps.Equal(now.Labels, c.Labels) {
			t.Errorf("without %s, the claim has the owners %v and the labels %v", label, now.OwnerReferences, now.Labels)
		}
	}
}

func TestAtRestOnlyUserClaimsAreReadByName(t *testing.T) {
	t.Parallel()
	w, r := onUserClaims(t, `{}`, 2)
	w.Rounds(r, 2)

	var read []string
	w.Before = func(call string) error {
		if name, isClaim := strings.CutPrefix(call, "get *v1.PersistentVolumeClaim "); isClaim {
			read = append(read, name)
		}
		return nil
	}
	w.Must(w.Reconcile(r))
	if got := strings.Join(read, " "); got != "data-demo-2" {
		t.Errorf("the operator reads %q, want data-demo-2 once", got)
	}
}
