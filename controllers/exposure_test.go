package controllers

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/exposure"
)

const apiName = testName + "-api"

// outsideAddresses are the ways by which outsiders reach the network.
func (w *fakeCluster) outsideAddresses() (kinds []string) {
	if service := (&corev1.Service{}); w.get(apiName, service) && service.Spec.Type != corev1.ServiceTypeClusterIP {
		kinds = append(kinds, "service")
	}
	if w.get(apiName, &networkingv1.Ingress{}) {
		kinds = append(kinds, "ingress")
	}
	if w.get(desired.PeeringName(testName, 0), &corev1.Service{}) || w.peerPortIsOpen() {
		kinds = append(kinds, "peering")
	}
	return kinds
}

func (w *fakeCluster) wantAddresses(when string, want ...string) {
	w.t.Helper()
	if got := w.outsideAddresses(); !slices.Equal(got, want) {
		w.t.Fatalf("%s, outsiders reach %q, want %q:\n%s", when, got, want, w.messages())
	}
}

func exposeAll(n *v1alpha1.PoSNetwork) {
	n.Spec.Service.Type = "NodePort"
	n.Spec.API.Ingress = &v1alpha1.IngressSpec{Host: "api.example"}
	n.Spec.Peering = &v1alpha1.PeeringSpec{Type: "NodePort", Pods: 2, Host: "acme.example"}
}

// newUnstatedCluster has an open network without spec.private, as release 0.10.0 has begun it.
func newUnstatedCluster(t *testing.T, spec string) (*fakeCluster, *Reconciler) {
	t.Helper()
	w := newFakeCluster(t, spec)
	r, _ := w.privateOperator()
	w.untilReady(r)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = nil })
	w.runFor(r, 30, 10*time.Second)
	w.wantPrivate("without spec.private", false)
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
			w := newFakeCluster(t, `{}`)
			r, _ := w.privateOperator()
			w.untilReady(r)
			w.edit(func(n *v1alpha1.PoSNetwork) {
				protect(n)
				exposeAll(n)
			})

			isOpen := func(p corev1.Pod) bool { return desired.TokenSecretOf(&p.Spec) == "" }
			for turn := 0; slices.ContainsFunc(w.pods(), isOpen); turn++ {
				if turn == 40 {
					t.Fatalf("the rollout does not end:\n%s", w.messages())
				}
				w.runFor(r, 1, 10*time.Second)
				w.wantAddresses("during the rollout")
				w.wantCondition(v1alpha1.ConditionLedgerProtected, metav1.ConditionFalse, v1alpha1.ReasonAwaitsProtection, "allow-halt")
			}
			w.runFor(r, 2, time.Second)
			w.wantAddresses("after the rollout", "service", "ingress", "peering")
			w.wantWarning("")
		})
	}
}

func TestWhileThePodsLackTheirTokensAnAddressClosesButDoesNotOpen(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{service: {type: NodePort}}`)
	r := w.operator()
	w.untilReady(r)

	w.edit(func(n *v1alpha1.PoSNetwork) {
		exposeAll(n)
		n.Spec.API.TokenSecret = "missing"
	})
	w.runFor(r, 20, time.Minute)
	w.wantAddresses("without the Secret", "service")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Service.Type = "ClusterIP" })
	w.runFor(r, 1, time.Second)
	w.wantAddresses("after the removal")
}

func TestAnOpenNetworkKeepsItsAddressesAndGetsNoNewOneUntilItsSpecSaysSo(t *testing.T) {
	t.Parallel()
	for _, hasRecord := range []bool{true, false} { // an earlier operator has written none
		w, r := newUnstatedCluster(t, `{service: {type: NodePort}, api: {ingress: {host: api.example}}}`)
		w.wantWarning(v1alpha1.ReasonPrivacyUnstated)
		pods := w.podIdentities()
		if live := (&corev1.ConfigMap{}); !hasRecord && w.get(desired.LiveName(testName), live) {
			delete(live.Annotations, exposure.Annotation)
			w.must(w.api.Update(t.Context(), live))
		}

		w.edit(exposeAll)
		w.runFor(r, 2, time.Second)
		w.wantAddresses("after the change", "service", "ingress")
		w.wantCondition(v1alpha1.ConditionLedgerProtected, metav1.ConditionFalse, v1alpha1.ReasonPrivacyUnstated, "spec.peering")

		w.deleteObject(apiName, &corev1.Service{})
		w.deleteObject(apiName, &networkingv1.Ingress{})
		w.runFor(r, 2, time.Second)
		w.wantAddresses("after their deletion", "service", "ingress")

		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = new(false) })
		w.runFor(r, 5, 10*time.Second)
		w.wantAddresses("with private: false", "service", "ingress", "peering")
		w.wantWarning("")
		w.wantSamePods(pods)
	}
}

func TestAnOpenNetworkThatIsAppliedAgainStaysOpenWithItsAddresses(t *testing.T) {
	t.Parallel()
	w, r := newUnstatedCluster(t, `{validators: {replicas: 1}, service: {type: NodePort}}`)
	w.recreate("")
	w.untilReady(r)
	w.wantPrivate("in the new network", false)
	w.wantAddresses("in the new network", "service")
}

func TestANetworkThatStillJoinsAnOpenChainGetsItsPeering(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, joinSpec)
	r := w.operator()
	w.invite(w.chainOfOthers(), blockAt(100), seed)
	w.rounds(r, 3)

	w.edit(exposeAll)
	w.rounds(r, 1)
	w.wantAddresses("before it has stake", "peering")
}
