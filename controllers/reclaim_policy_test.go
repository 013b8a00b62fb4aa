package controllers

import (
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/volumes"
)

const (
	retainPolicy = corev1.PersistentVolumeReclaimRetain
	deletePolicy = corev1.PersistentVolumeReclaimDelete
)

// putVolume adds a PersistentVolume that names a claim.
func (w *fakeCluster) putVolume(
	name string, claim corev1.ObjectReference, policy corev1.PersistentVolumeReclaimPolicy, phase corev1.PersistentVolumePhase,
) {
	w.t.Helper()
	volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: name}}
	w.must(client.IgnoreNotFound(w.api.Delete(w.t.Context(), volume)))
	volume.Spec = corev1.PersistentVolumeSpec{PersistentVolumeReclaimPolicy: policy, ClaimRef: &claim}
	w.must(w.api.Create(w.t.Context(), volume))
	volume.Status.Phase = phase
	w.must(w.api.Status().Update(w.t.Context(), volume))
}

// bindVolume binds a claim to a new volume of the same name.
func (w *fakeCluster) bindVolume(name string, policy corev1.PersistentVolumeReclaimPolicy) {
	w.t.Helper()
	c := &corev1.PersistentVolumeClaim{}
	if !w.get(name, c) {
		w.t.Fatalf("there is no claim %s", name)
	}
	w.putVolume(name, corev1.ObjectReference{Namespace: c.Namespace, Name: name, UID: c.UID}, policy, corev1.VolumeBound)
	c.Spec.VolumeName = name
	w.must(w.api.Update(w.t.Context(), c))
	c.Status.Phase = corev1.ClaimBound
	w.must(w.api.Status().Update(w.t.Context(), c))
}

func (w *fakeCluster) wantPolicy(want corev1.PersistentVolumeReclaimPolicy, names ...string) {
	w.t.Helper()
	for _, name := range names {
		volume := &corev1.PersistentVolume{}
		w.must(w.api.Get(w.t.Context(), client.ObjectKey{Name: name}, volume))
		if got := volume.Spec.PersistentVolumeReclaimPolicy; got != want {
			w.t.Errorf("volume %s has the policy %s, want %s", name, got, want)
		}
	}
}

func TestRetentionIsAppliedToTheVolumesAndTakenBack(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{desks: [{name: finance, accounts: [`+acme+`]}], webhooks: [{name: erp, assets: [POS], url: "https://erp.example/"}]}`)
	w.declareSurveyedBackup("", nil)
	r := w.operator()
	w.untilReady(r)
	for _, name := range []string{"data-demo-0", "data-demo-2", "data-demo-3", deskName, webhookName, "books"} {
		w.bindVolume(name, deletePolicy)
	}
	w.bindVolume("data-demo-1", retainPolicy)
	w.runFor(r, 1, time.Second)
	w.wantPolicy(retainPolicy, "data-demo-0", "data-demo-2", "data-demo-3", deskName, webhookName, "books")
	w.wantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "can be applied")

	w.before = func(call string) error {
		if strings.Contains(call, "PersistentVolume ") {
			t.Errorf("each reconcile calls %s", call)
		}
		return nil
	}
	w.runFor(r, 1, time.Second)
	w.before = nil

	// One volume is about to lose its claim, and another has lost it.
	w.deleteClaimInUse(2)
	released := &corev1.PersistentVolume{}
	w.must(w.api.Get(t.Context(), client.ObjectKey{Name: "data-demo-3"}, released))
	released.Status.Phase = corev1.VolumeReleased
	w.must(w.api.Status().Update(t.Context(), released))

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })
	w.runFor(r, 1, time.Second)
	w.wantPolicy(deletePolicy, "data-demo-0", deskName, webhookName)
	w.wantPolicy(retainPolicy, "data-demo-1", "data-demo-2", "data-demo-3", "books")
}

func TestAVolumeIsRetainedWhileOtherStepsAreBlockedButNotDuringAPause(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, oneValidator)
	r := w.operator()
	w.untilReady(r)
	w.bindVolume("data-demo-0", deletePolicy)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = true })
	w.runFor(r, 1, time.Second)
	w.wantPolicy(deletePolicy, "data-demo-0")
	w.wantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse, v1alpha1.ReasonStorageDiffers, "not applied yet")

	w.deleteClaimInUse(0)
	w.must(w.api.Delete(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: "demo-treasury"}}))
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = false })
	w.runFor(r, 2, time.Second)
	w.wantPolicy(retainPolicy, "data-demo-0")
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonKeysAtRisk, "on retained volumes")
}

func forbidden(verb string) error {
	return apierrors.NewForbidden(corev1.Resource("persistentvolumes"), "", errors.New(`User "operator" cannot `+verb+` resource`))
}

func TestAnOperatorWithoutRightsToVolumesSaysSoAndRunsTheNetwork(t *testing.T) {
	t.Parallel()
	for _, verbs := range []string{"patch", "get list patch"} {
		w := newFakeCluster(t, oneValidator)
		w.before = func(call string) error {
			verb, kind, _ := strings.Cut(call+" ", " ")
			ofVolumes := strings.HasPrefix(kind, "*v1.PersistentVolume ") || strings.HasPrefix(kind, "*v1.PersistentVolumeList")
			if ofVolumes && strings.Contains(verbs, verb) {
				return forbidden(verb)
			}
			return nil
		}
		r := w.operator()
		w.untilReady(r)
		w.bindVolume("data-demo-0", deletePolicy)
		w.runFor(r, 2, volumes.PolicyCheckInterval)

		w.wantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "may not read or change")
		w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
		w.wantWarning("")
	}
}

func TestOnlyTheRetainedVolumesOfItsValidatorsKeepANetworkFromBeginning(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		namespace, claim string
		policy           corev1.PersistentVolumeReclaimPolicy
		phase            corev1.PersistentVolumePhase
		geneses          int
	}{
		"released":                    {testNamespace, "data-demo-0", retainPolicy, corev1.VolumeReleased, 0},
		"of a larger network":         {testNamespace, "data-demo-7", retainPolicy, corev1.VolumeReleased, 0},
		"reserved for its claim":      {testNamespace, "data-demo-0", retainPolicy, corev1.VolumeAvailable, 0},
		"reserved for a later pod":    {testNamespace, "data-demo-7", retainPolicy, corev1.VolumeAvailable, 1},
		"about to be deleted":         {testNamespace, "data-demo-0", deletePolicy, corev1.VolumeReleased, 1},
		"of another namespace":        {"other", "data-demo-0", retainPolicy, corev1.VolumeReleased, 1},
		"of a network with more name": {testNamespace, "data-demo-2-0", retainPolicy, corev1.VolumeReleased, 1},
		"of a desk":                   {testNamespace, deskName, retainPolicy, corev1.VolumeReleased, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, oneValidator)
			w.putVolume("old", corev1.ObjectReference{Namespace: c.namespace, Name: c.claim}, c.policy, c.phase)
			w.runFor(w.operator(), 5, time.Second)
			w.wantGeneses(c.geneses)
		})
	}
}

func TestAnAnnotationBeginsAChainBesideTheRemainsOfAnother(t *testing.T) {
	t.Parallel()
	w := newSurveyedCluster(t, "", surveyFinds([32]byte{1}))
	annotate := func(value string) {
		w.edit(func(n *v1alpha1.PoSNetwork) { n.Annotations = map[string]string{v1alpha1.BeginAnewAnnotation: value} })
	}
	uid := string(w.network().UID)
	advice := "--overwrite posnet.dev/begin-anew=" + uid

	w.run(4, time.Minute)
	w.wantStalled(v1alpha1.ReasonOtherChain, advice)
	w.putVolume("old", corev1.ObjectReference{Namespace: testNamespace, Name: "data-demo-0"}, retainPolicy, corev1.VolumeReleased)
	annotate("that of the last PoSNetwork, which has stayed in Git")
	w.run(2, time.Hour)
	w.wantStalled(v1alpha1.ReasonOldVolumes, advice)
	w.wantStalled(v1alpha1.ReasonOldVolumes, "--volumes")
	w.wantGeneses(0)

	annotate(uid)
	w.run(4, time.Second)
	w.wantGeneses(1)
	w.wantNoProblem()
	w.wantPolicy(retainPolicy, "old")
}

func TestOldVolumesStopNoRestore(t *testing.T) {
	t.Parallel()
	w := lostClusterWith(t, `{}`)
	w.putVolume("old", corev1.ObjectReference{Namespace: testNamespace, Name: "data-demo-0"}, retainPolicy, corev1.VolumeReleased)
	w.restoreTreasury()
	w.run(3, time.Second)
	w.untilRestored()
}

func TestNoChainBeginsOnTheClaimOfAnotherApplication(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, oneValidator)
	claim := desired.Claim(w.network(), 0, desired.VolumeSize(w.network()))
	claim.Labels = map[string]string{desired.NameLabel: "postgresql"}
	w.must(w.api.Create(t.Context(), claim))
	r := w.operator()
	w.runFor(r, 5, time.Second)
	w.wantGeneses(0)
	w.wantStalled(v1alpha1.ReasonForeignClaim, "label pvc data-demo-0 --overwrite")

	w.get(claim.Name, claim)
	claim.Labels[desired.ManagedByLabel], claim.Labels[desired.NetworkLabel] = desired.ManagedBy, testName
	w.must(w.api.Update(t.Context(), claim))
	w.untilReady(r)
}
