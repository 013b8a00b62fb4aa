package controllers

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/volumes"
)

func TestAWebhookThatIsDeclaredWithItsNetworkBeginsAtBlockOneHoweverLateItStarts(t *testing.T) {
	t.Parallel()
	w := &booksCluster{backedUpCluster: &backedUpCluster{}}
	w.r, w.privateNodes = newFakeCluster(t, `{validators: {replicas: 1}, `+withBooks+`}`).privateOperator()
	w.before = func(call string) error {
		if strings.HasPrefix(call, "create *v1.PersistentVolumeClaim "+webhookName) {
			return errors.New("exceeded quota")
		}
		return nil
	}
	w.untilReady(w.r)
	w.wait(time.Hour)
	w.wantBooks(v1alpha1.ReasonFailing, "exceeded quota")

	w.before = nil
	w.restartOperator()
	w.settle()
	w.wantArg(webhookName, "--from=1")
}

func TestALaterWebhookBeginsAfterTheHeightThatItsAuthorCouldSeeAndStaysThere(t *testing.T) {
	t.Parallel()
	w := newBooksCluster(t, oneValidator)
	w.wait(HeightInterval)
	want := fmt.Sprint("--from=", w.network().Status.Height+1)

	w.declareWebhook()
	w.clock = w.clock.Add(time.Hour) // the operator is down, and a Job of the same apply pays
	w.settle()
	w.wantArg(webhookName, want)
	pod := w.companionPod(webhookName)

	w.restartOperator()
	w.wait(time.Hour)
	w.settle()
	if w.companionPod(webhookName).UID != pod.UID {
		t.Error("the pod was replaced")
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Webhooks = nil })
	w.settle()
	w.wait(time.Hour)
	w.declareWebhook()
	w.settle()
	w.wantArg(webhookName, want)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Webhooks[0].From = 7 }) // it counts if there is no cursor file yet
	w.settle()
	w.wantArg(webhookName, "--from=7")
}

func TestALostClaimIsReplacedByOneThatBeginsAtTheHeightInTheStatus(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Webhooks[0].From = 2 })
	w.settle()
	delivered := w.network().Status.Webhooks[0].Height

	claim := &corev1.PersistentVolumeClaim{}
	w.get(webhookName, claim)
	claim.Finalizers = []string{volumes.ClaimProtection}
	w.must(w.api.Update(t.Context(), claim))
	w.deleteObject(webhookName, claim)
	w.settle()
	if w.get(webhookName, &corev1.Pod{}) {
		t.Fatal("a pod holds the deleted claim")
	}

	w.wait(time.Hour)
	w.get(webhookName, claim)
	claim.Finalizers = nil
	w.must(w.api.Update(t.Context(), claim))
	w.settle()
	w.wantArg(webhookName, fmt.Sprint("--from=", delivered))
	w.wantBooks(v1alpha1.ReasonCurrent, "")
}

func TestTheClaimOfAWebhookIsNotThatOfAValidator(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	claim := &corev1.PersistentVolumeClaim{}
	w.get(webhookName, claim)

	for _, phase := range []corev1.PersistentVolumeClaimPhase{corev1.ClaimPending, corev1.ClaimBound} {
		claim.Status.Phase = phase
		w.must(w.api.Status().Update(t.Context(), claim))
		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Size = new(resource.MustParse("20Gi")) })
		w.wait(time.Second)
		w.wait(time.Second)

		now := &corev1.PersistentVolumeClaim{}
		if !w.get(webhookName, now) || now.ResourceVersion != claim.ResourceVersion {
			t.Errorf("a claim that is %s has become %+v", phase, now)
		}
	}
	w.wantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "")
}

func TestTheDataOfARemovedWebhookFollowsTheRetention(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	w.guardOwners(w.r)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Webhooks = nil })

	for _, retention := range []v1alpha1.Retention{"", v1alpha1.DeleteData, v1alpha1.RetainData} {
		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = retention })
		w.settle()
		for _, o := range []client.Object{&corev1.PersistentVolumeClaim{}, &corev1.Secret{}} {
			exists := w.get(webhookName, o)
			if owned := len(o.GetOwnerReferences()) == 1; !exists || owned != (retention == v1alpha1.DeleteData) {
				t.Errorf("with the retention %q, %s has the owners %v", retention, kube.ObjectName(o), o.GetOwnerReferences())
			}
		}
	}
}

func TestAWebhookDoesNotUseAClaimOfAnotherChainOrOwner(t *testing.T) {
	t.Parallel()
	for says, change := range map[string]func(*corev1.PersistentVolumeClaim){
		"has a position on another chain": func(c *corev1.PersistentVolumeClaim) { c.Annotations[desired.GenesisHashAnnotation] = "other" },
		"does not belong to this network": func(c *corev1.PersistentVolumeClaim) { c.Labels = nil },
	} {
		w := newCurrentBooks(t)
		claim := &corev1.PersistentVolumeClaim{}
		w.get(webhookName, claim)
		change(claim)
		w.must(w.api.Update(t.Context(), claim))
		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })

		w.settle()
		w.wait(time.Minute)
		w.wantBooks(v1alpha1.ReasonFailing, says)
		w.get(webhookName, claim)
		if w.get(webhookName, &corev1.Pod{}) || len(claim.OwnerReferences) > 0 {
			t.Errorf("a claim that %s has a pod, or the owners %v", says, claim.OwnerReferences)
		}
	}
}

func TestTheSigningSecretIsCreatedOnceUnlessTheOwnerSuppliesIt(t *testing.T) {
	t.Parallel()
	w := newCurrentBooks(t)
	secret := &corev1.Secret{}
	w.get(webhookName, secret)
	if events := w.eventsAbout("give it to the receiver"); len(events) != 1 || !strings.HasPrefix(string(secret.Data["secret"]), "whsec_") {
		t.Errorf("the events are %q, and the Secret has %q", events, secret.Data)
	}

	w.putSecret(webhookName, map[string]string{"secret": "theirs"})
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })
	w.settle()
	theirs := &corev1.Secret{}
	w.get(webhookName, theirs)
	if string(theirs.Data["secret"]) != "theirs" || len(theirs.OwnerReferences) > 0 {
		t.Errorf("the owner's Secret has become %+v", theirs)
	}
}
