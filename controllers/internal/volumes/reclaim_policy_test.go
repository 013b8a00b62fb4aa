package volumes_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/volumes"
)

// putVolume adds a PersistentVolume that names a claim.
func putVolume(
	w *fakecluster.Cluster,
	name string, claim corev1.ObjectReference, policy corev1.PersistentVolumeReclaimPolicy, phase corev1.PersistentVolumePhase,
) {
	w.T.Helper()
	volume := &corev1.PersistentVolume{Name: name}
	w.Must(client.IgnoreNotFound(w.API.Delete(w.T.Context(), volume)))
	volume.Spec = corev1.PersistentVolumeSpec{PersistentVolumeReclaimPolicy: policy, ClaimRef: &claim}
	w.Must(w.API.Create(w.T.Context(), volume))
	volume.Status.Phase = phase
	w.Must(w.API.Status().Update(w.T.Context(), volume))
}

// bindVolume binds a claim to a new volume of the same name.
func bindVolume(w *fakecluster.Cluster, name string, policy corev1.PersistentVolumeReclaimPolicy) {
	w.T.Helper()
	c := &corev1.PersistentVolumeClaim{}
	if !w.Get(name, c) {
		w.T.Fatalf("there is no claim %s", name)
	}
	putVolume(w, name, corev1.ObjectReference{Namespace: c.Namespace, Name: name, UID: c.UID}, policy, corev1.VolumeBound)
	c.Spec.VolumeName = name
	w.Must(w.API.Update(w.T.Context(), c))
	c.Status.Phase = corev1.ClaimBound
	w.Must(w.API.Status().Update(w.T.Context(), c))
}

func TestRetentionIsAppliedToTheVolumesAndTakenBack(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{desks: [{name: finance, accounts: [`+fakecluster.Acme+`]}], webhooks: [{name: erp, assets: [POS], url: "https://erp.example/"}]}`)
	w.DeclareSurveyedBackup("", nil)
	r := w.Operator()
	w.UntilReady(r)
	for _, name := range []string{"data-demo-0", "data-demo-2", "data-demo-3", fakecluster.DeskName, fakecluster.WebhookName, "books"} {
		bindVolume(w, name, fakecluster.DeletePolicy)
	}
	bindVolume(w, "data-demo-1", fakecluster.RetainPolicy)
	w.RunFor(r, 1, time.Second)
	w.WantPolicy(fakecluster.RetainPolicy, "data-demo-0", "data-demo-2", "data-demo-3", fakecluster.DeskName, fakecluster.WebhookName,
		"books")
	w.WantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "can be applied")

	w.Before = func(call string) error {
		if strings.Contains(call, "PersistentVolume ") {
			t.Errorf("each reconcile calls %s", call)
		}
		return nil
	}
	w.RunFor(r, 1, time.Second)
	w.Before = nil

	// One volume is about to lose its claim, and another has lost it.
	w.DeleteClaimInUse(2)
	released := &corev1.PersistentVolume{}
	w.Must(w.API.Get(t.Context(), client.ObjectKey{Name: "data-demo-3"}, released))
	released.Status.Phase = corev1.VolumeReleased
	w.Must(w.API.Status().Update(t.Context(), released))

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })
	w.RunFor(r, 1, time.Second)
	w.WantPolicy(fakecluster.DeletePolicy, "data-demo-0", fakecluster.DeskName, fakecluster.WebhookName)
	w.WantPolicy(fakecluster.RetainPolicy, "data-demo-1", "data-demo-2", "data-demo-3", "books")
}

func TestAVolumeIsRetainedWhileOtherStepsAreBlockedButNotDuringAPause(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.OneValidator)
	r := w.Operator()
	w.UntilReady(r)
	bindVolume(w, "data-demo-0", fakecluster.DeletePolicy)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = true })
	w.RunFor(r, 1, time.Second)
	w.WantPolicy(fakecluster.DeletePolicy, "data-demo-0")
	w.WantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse, v1alpha1.ReasonStorageDiffers, "not applied yet")

	w.DeleteClaimInUse(0)
	w.Must(w.API.Delete(t.Context(), &corev1.Secret{
		Namespace: fakecluster.Namespace,
		Name:      "demo-treasury",
	}))
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = false })
	w.RunFor(r, 2, time.Second)
	w.WantPolicy(fakecluster.RetainPolicy, "data-demo-0")
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonKeysAtRisk, "on retained volumes")
}

func TestAnOperatorWithoutRightsToVolumesSaysSoAndRunsTheNetwork(t *testing.T) {
	t.Parallel()
	for _, verbs := range []string{"patch", "get list patch"} {
		w := fakecluster.New(t, fakecluster.OneValidator)
		w.Before = func(call string) error {
			verb, kind, _ := strings.Cut(call+" ", " ")
			ofVolumes := strings.HasPrefix(kind, "*v1.PersistentVolume ") || strings.HasPrefix(kind, "*v1.PersistentVolumeList")
			if ofVolumes && strings.Contains(verbs, verb) {
				return fakecluster.Forbidden(verb)
			}
			return nil
		}
		r := w.Operator()
		w.UntilReady(r)
		bindVolume(w, "data-demo-0", fakecluster.DeletePolicy)
		w.RunFor(r, 2, volumes.PolicyCheckInterval)

		w.WantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "may not read or change")
		w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
		w.WantWarning("")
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
		"released":                    {fakecluster.Namespace, "data-demo-0", fakecluster.RetainPolicy, corev1.VolumeReleased, 0},
		"of a larger network":         {fakecluster.Namespace, "data-demo-7", fakecluster.RetainPolicy, corev1.VolumeReleased, 0},
		"reserved for its claim":      {fakecluster.Namespace, "data-demo-0", fakecluster.RetainPolicy, corev1.VolumeAvailable, 0},
		"reserved for a later pod":    {fakecluster.Namespace, "data-demo-7", fakecluster.RetainPolicy, corev1.VolumeAvailable, 1},
		"about to be deleted":         {fakecluster.Namespace, "data-demo-0", fakecluster.DeletePolicy, corev1.VolumeReleased, 1},
		"of another namespace":        {"other", "data-demo-0", fakecluster.RetainPolicy, corev1.VolumeReleased, 1},
		"of a network with more name": {fakecluster.Namespace, "data-demo-2-0", fakecluster.RetainPolicy, corev1.VolumeReleased, 1},
		"of a desk":                   {fakecluster.Namespace, fakecluster.DeskName, fakecluster.RetainPolicy, corev1.VolumeReleased, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, fakecluster.OneValidator)
			putVolume(w, "old", corev1.ObjectReference{Namespace: c.namespace, Name: c.claim}, c.policy, c.phase)
			w.RunFor(w.Operator(), 5, time.Second)
			w.WantGeneses(c.geneses)
		})
	}
}

func TestAnAnnotationBeginsAChainBesideTheRemainsOfAnother(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewSurveyedCluster(t, "", fakecluster.SurveyFinds([32]byte{1}))
	annotate := func(value string) {
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Annotations = map[string]string{v1alpha1.BeginAnewAnnotation: value} })
	}
	uid := string(w.Network().UID)
	advice := "--overwrite posnet.dev/begin-anew=" + uid

	w.Run(4, time.Minute)
	w.WantStalled(v1alpha1.ReasonOtherChain, advice)
	putVolume(w.Cluster, "old", corev1.ObjectReference{Namespace: fakecluster.Namespace, Name: "data-demo-0"}, fakecluster.RetainPolicy,
		corev1.VolumeReleased)
	annotate("that of the last PoSNetwork, which has stayed in Git")
	w.Run(2, time.Hour)
	w.WantStalled(v1alpha1.ReasonOldVolumes, advice)
	w.WantStalled(v1alpha1.ReasonOldVolumes, "--volumes")
	w.WantGeneses(0)

	annotate(uid)
	w.Run(4, time.Second)
	w.WantGeneses(1)
	w.WantNoProblem()
	w.WantPolicy(fakecluster.RetainPolicy, "old")
}

func TestOldVolumesStopNoRestore(t *testing.T) {
	t.Parallel()
	w := fakecluster.LostClusterWith(t, `{}`)
	putVolume(w.Cluster, "old", corev1.ObjectReference{Namespace: fakecluster.Namespace, Name: "data-demo-0"}, fakecluster.RetainPolicy,
		corev1.VolumeReleased)
	w.RestoreTreasury()
	w.Run(3, time.Second)
	w.UntilRestored()
}

func TestNoChainBeginsOnTheClaimOfAnotherApplication(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.OneValidator)
	claim := desired.Claim(w.Network(), 0, desired.VolumeSize(w.Network()))
	claim.Labels = map[string]string{desired.NameLabel: "postgresql"}
	w.Must(w.API.Create(t.Context(), claim))
	r := w.Operator()
	w.RunFor(r, 5, time.Second)
	w.WantGeneses(0)
	w.WantStalled(v1alpha1.ReasonForeignClaim, "label pvc data-demo-0 --overwrite")

	w.Get(claim.Name, claim)
	claim.Labels[desired.ManagedByLabel], claim.Labels[desired.NetworkLabel] = desired.ManagedBy, fakecluster.Name
	w.Must(w.API.Update(t.Context(), claim))
	w.UntilReady(r)
}
