package deliveries_test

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
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/volumes"
)

func TestAWebhookThatIsDeclaredWithItsNetworkBeginsAtBlockOneHoweverLateItStarts(t *testing.T) {
	t.Parallel()
	w := &fakecluster.BooksCluster{BackedUpCluster: &fakecluster.BackedUpCluster{}}
	w.R, w.PrivateNodes = fakecluster.New(t, `{validators: {replicas: 1}, `+fakecluster.WithBooks+`}`).PrivateOperator()
	w.Before = func(call string) error {
		if strings.HasPrefix(call, "create *v1.PersistentVolumeClaim "+fakecluster.WebhookName) {
			return errors.New("exceeded quota")
		}
		return nil
	}
	w.UntilReady(w.R)
	w.Wait(time.Hour)
	w.WantBooks(v1alpha1.ReasonFailing, "exceeded quota")

	w.Before = nil
	w.RestartOperator()
	w.Settle()
	w.WantArg(fakecluster.WebhookName, "--from=1")
}

func TestALaterWebhookBeginsAfterTheHeightThatItsAuthorCouldSeeAndStaysThere(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBooksCluster(t, fakecluster.OneValidator)
	w.Wait(controllers.HeightInterval)
	want := fmt.Sprint("--from=", w.Network().Status.Height+1)

	w.DeclareWebhook()
	w.Clock = w.Clock.Add(time.Hour) // the operator is down, and a Job of the same apply pays
	w.Settle()
	w.WantArg(fakecluster.WebhookName, want)
	pod := w.CompanionPod(fakecluster.WebhookName)

	w.RestartOperator()
	w.Wait(time.Hour)
	w.Settle()
	if w.CompanionPod(fakecluster.WebhookName).UID != pod.UID {
		t.Error("the pod was replaced")
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Webhooks = nil })
	w.Settle()
	w.Wait(time.Hour)
	w.DeclareWebhook()
	w.Settle()
	w.WantArg(fakecluster.WebhookName, want)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Webhooks[0].From = 7 }) // it counts if there is no cursor file yet
	w.Settle()
	w.WantArg(fakecluster.WebhookName, "--from=7")
}

func TestALostClaimIsReplacedByOneThatBeginsAtTheHeightInTheStatus(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Webhooks[0].From = 2 })
	w.Settle()
	delivered := w.Network().Status.Webhooks[0].Height

	claim := &corev1.PersistentVolumeClaim{}
	w.Get(fakecluster.WebhookName, claim)
	claim.Finalizers = []string{volumes.ClaimProtection}
	w.Must(w.API.Update(t.Context(), claim))
	w.DeleteObject(fakecluster.WebhookName, claim)
	w.Settle()
	if w.Get(fakecluster.WebhookName, &corev1.Pod{}) {
		t.Fatal("a pod holds the deleted claim")
	}

	w.Wait(time.Hour)
	w.Get(fakecluster.WebhookName, claim)
	claim.Finalizers = nil
	w.Must(w.API.Update(t.Context(), claim))
	w.Settle()
	w.WantArg(fakecluster.WebhookName, fmt.Sprint("--from=", delivered))
	w.WantBooks(v1alpha1.ReasonCurrent, "")
}

func TestTheClaimOfAWebhookIsNotThatOfAValidator(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	claim := &corev1.PersistentVolumeClaim{}
	w.Get(fakecluster.WebhookName, claim)

	for _, phase := range []corev1.PersistentVolumeClaimPhase{corev1.ClaimPending, corev1.ClaimBound} {
		claim.Status.Phase = phase
		w.Must(w.API.Status().Update(t.Context(), claim))
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Size = new(resource.MustParse("20Gi")) })
		w.Wait(time.Second)
		w.Wait(time.Second)

		now := &corev1.PersistentVolumeClaim{}
		if !w.Get(fakecluster.WebhookName, now) || now.ResourceVersion != claim.ResourceVersion {
			t.Errorf("a claim that is %s has become %+v", phase, now)
		}
	}
	w.WantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "")
}

func TestTheDataOfARemovedWebhookFollowsTheRetention(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	w.GuardOwners(w.R)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Webhooks = nil })

	for _, retention := range []v1alpha1.Retention{"", v1alpha1.DeleteData, v1alpha1.RetainData} {
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = retention })
		w.Settle()
		for _, o := range []client.Object{&corev1.PersistentVolumeClaim{}, &corev1.Secret{}} {
			exists := w.Get(fakecluster.WebhookName, o)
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
		w := fakecluster.NewCurrentBooks(t)
		claim := &corev1.PersistentVolumeClaim{}
		w.Get(fakecluster.WebhookName, claim)
		change(claim)
		w.Must(w.API.Update(t.Context(), claim))
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })

		w.Settle()
		w.Wait(time.Minute)
		w.WantBooks(v1alpha1.ReasonFailing, says)
		w.Get(fakecluster.WebhookName, claim)
		if w.Get(fakecluster.WebhookName, &corev1.Pod{}) || len(claim.OwnerReferences) > 0 {
			t.Errorf("a claim that %s has a pod, or the owners %v", says, claim.OwnerReferences)
		}
	}
}

func TestTheSigningSecretIsCreatedOnceUnlessTheOwnerSuppliesIt(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	secret := &corev1.Secret{}
	w.Get(fakecluster.WebhookName, secret)
	if events := w.EventsAbout("give it to the receiver"); len(events) != 1 || !strings.HasPrefix(string(secret.Data["secret"]), "whsec_") {
		t.Errorf("the events are %q, and the Secret has %q", events, secret.Data)
	}

	w.PutSecret(fakecluster.WebhookName, map[string]string{"secret": "theirs"})
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })
	w.Settle()
	theirs := &corev1.Secret{}
	w.Get(fakecluster.WebhookName, theirs)
	if string(theirs.Data["secret"]) != "theirs" || len(theirs.OwnerReferences) > 0 {
		t.Errorf("the owner's Secret has become %+v", theirs)
	}
}
