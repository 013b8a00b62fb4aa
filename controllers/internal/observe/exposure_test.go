package observe_test

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/exposure"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

const apiName = fakecluster.Name + "-api"

// outsideAddresses are the ways by which outsiders reach the network.
func outsideAddresses(w *fakecluster.Cluster) (kinds []string) {
	if service := (&corev1.Service{}); w.Get(apiName, service) && service.Spec.Type != corev1.ServiceTypeClusterIP {
		kinds = append(kinds, "service")
	}
	if w.Get(apiName, &networkingv1.Ingress{}) {
		kinds = append(kinds, "ingress")
	}
	if w.Get(desired.PeeringName(fakecluster.Name, 0), &corev1.Service{}) || w.PeerPortIsOpen() {
		kinds = append(kinds, "peering")
	}
	return kinds
}

func wantAddresses(w *fakecluster.Cluster, when string, want ...string) {
	w.T.Helper()
	if got := outsideAddresses(w); !slices.Equal(got, want) {
		w.T.Fatalf("%s, outsiders reach %q, want %q:\n%s", when, got, want, w.Messages())
	}
}

func exposeAll(n *v1alpha1.PoSNetwork) {
	n.Spec.Service.Type = "NodePort"
	n.Spec.API.Ingress = &v1alpha1.IngressSpec{Host: "api.example"}
	n.Spec.Peering = &v1alpha1.PeeringSpec{Type: "NodePort", Pods: 2, Host: "acme.example"}
}

// newUnstatedCluster has an open network without spec.private, as release 0.10.0 has begun it.
func newUnstatedCluster(t *testing.T, spec string) (*fakecluster.Cluster, *controllers.Reconciler) {
	t.Helper()
	w := fakecluster.New(t, spec)
	r, _ := w.PrivateOperator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = nil })
	w.RunFor(r, 30, 10*time.Second)
	wantPrivate(w, "without spec.private", false)
	return w, r
}

func TestAnAddressOpensOnlyAfterItsProtection(t *testing.T) {
	t.Parallel()
	for name, protect := range map[string]func(*v1alpha1.PoSNetwork){
		"privacy": func(n *v1alpha1.PoSNetwork) { n.Spec.Private = new(true) },
		"tokens":  func(n *v1alpha1.PoSNetwork) { n.Spec.API.RequireToken = true },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, `{}`)
			r, _ := w.PrivateOperator()
			w.UntilReady(r)
			w.Edit(func(n *v1alpha1.PoSNetwork) {
				protect(n)
				exposeAll(n)
			})

			isOpen := func(p corev1.Pod) bool { return desired.TokenSecretOf(&p.Spec) == "" }
			for turn := 0; slices.ContainsFunc(w.Pods(), isOpen); turn++ {
				if turn == 40 {
					t.Fatalf("the rollout does not end:\n%s", w.Messages())
				}
				w.RunFor(r, 1, 10*time.Second)
				wantAddresses(w, "during the rollout")
				w.WantCondition(v1alpha1.ConditionLedgerProtected, metav1.ConditionFalse, v1alpha1.ReasonAwaitsProtection, "allow-halt")
			}
			w.RunFor(r, 2, time.Second)
			wantAddresses(w, "after the rollout", "service", "ingress", "peering")
			w.WantWarning("")
		})
	}
}

func TestWhileThePodsLackTheirTokensAnAddressClosesButDoesNotOpen(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{service: {type: NodePort}}`)
	r := w.Operator()
	w.UntilReady(r)

	w.Edit(func(n *v1alpha1.PoSNetwork) {
		exposeAll(n)
		n.Spec.API.TokenSecret = "missing"
	})
	w.RunFor(r, 20, time.Minute)
	wantAddresses(w, "without the Secret", "service")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Service.Type = "ClusterIP" })
	w.RunFor(r, 1, time.Second)
	wantAddresses(w, "after the removal")
}

func TestAnOpenNetworkKeepsItsAddressesAndGetsNoNewOneUntilItsSpecSaysSo(t *testing.T) {
	t.Parallel()
	for _, hasRecord := range []bool{true, false} { // an earlier operator has written none
		w, r := newUnstatedCluster(t, `{service: {type: NodePort}, api: {ingress: {host: api.example}}}`)
		w.WantWarning(v1alpha1.ReasonPrivacyUnstated)
		pods := w.PodIdentities()
		if live := (&corev1.ConfigMap{}); !hasRecord && w.Get(desired.LiveName(fakecluster.Name), live) {
			delete(live.Annotations, exposure.Annotation)
			w.Must(w.API.Update(t.Context(), live))
		}

		w.Edit(exposeAll)
		w.RunFor(r, 2, time.Second)
		wantAddresses(w, "after the change", "service", "ingress")
		w.WantCondition(v1alpha1.ConditionLedgerProtected, metav1.ConditionFalse, v1alpha1.ReasonPrivacyUnstated, "spec.peering")

		w.DeleteObject(apiName, &corev1.Service{})
		w.DeleteObject(apiName, &networkingv1.Ingress{})
		w.RunFor(r, 2, time.Second)
		wantAddresses(w, "after their deletion", "service", "ingress")

		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = new(false) })
		w.RunFor(r, 5, 10*time.Second)
		wantAddresses(w, "with private: false", "service", "ingress", "peering")
		w.WantWarning("")
		w.WantSamePods(pods)
	}
}

func TestAnOpenNetworkThatIsAppliedAgainStaysOpenWithItsAddresses(t *testing.T) {
	t.Parallel()
	w, r := newUnstatedCluster(t, `{validators: {replicas: 1}, service: {type: NodePort}}`)
	w.Recreate("")
	w.UntilReady(r)
	wantPrivate(w, "in the new network", false)
	wantAddresses(w, "in the new network", "service")
}

func TestANetworkThatStillJoinsAnOpenChainGetsItsPeering(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.JoinSpec)
	r := w.Operator()
	w.Invite(w.ChainOfOthers(), fakecluster.BlockAt(100), fakecluster.Seed)
	w.Rounds(r, 3)

	w.Edit(exposeAll)
	w.Rounds(r, 1)
	wantAddresses(w, "before it has stake", "peering")
}
