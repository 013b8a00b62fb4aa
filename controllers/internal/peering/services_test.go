package peering_test

import (
	"errors"
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/peering"
)

func TestAddressesComeChangeAndGoWithoutARestart(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	pods, hash := fmt.Sprint(w.ReadyPods()), ""
	wantAnnounced := func(want string) {
		t.Helper()
		w.WantRest(r)
		before := hash
		if hash = w.Pods()[0].Annotations[desired.PeeringAnnotation]; w.Setting(desired.AnnounceKey) != want || hash == before {
			t.Errorf("the pods announce %q, want %q; their annotation was %q and is %q", w.Setting(desired.AnnounceKey), want, before, hash)
		}
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Peering = &v1alpha1.PeeringSpec{Type: "LoadBalancer", Pods: 2, Annotations: map[string]string{"dns": "{ordinal}.acme.example"}}
	})
	w.Rounds(r, 1)
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonWaitingForAddress, "demo-peer-0")
	s := &corev1.Service{}
	w.Get("demo-peer-1", s)
	if len(s.Spec.Ports) != 1 || s.Spec.Ports[0].Protocol != corev1.ProtocolTCP || !s.Spec.PublishNotReadyAddresses ||
		s.Spec.Selector[appsv1.StatefulSetPodNameLabel] != "demo-1" || s.Annotations["dns"] != "1.acme.example" || !w.PeerPortIsOpen() {
		t.Errorf("the Service is %+v, or the port is closed", s)
	}

	w.GiveAddress(0, corev1.LoadBalancerIngress{IP: "2001:db8::1"})
	w.GiveAddress(1)
	wantAnnounced("0 [2001:db8::1]:8010")
	w.Clock = w.Clock.Add(peering.AddressTimeout)
	w.Rounds(r, 1)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonWaitingForAddress, "Service demo-peer-1 has had no address for 5 min")
	w.GiveAddress(1, corev1.LoadBalancerIngress{Hostname: "lb.example"})
	wantAnnounced("0 [2001:db8::1]:8010\n1 lb.example:8010")
	w.WantHealthy()

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Peering.Host = "{ordinal}.acme.example" })
	wantAnnounced("0 0.acme.example:8010\n1 1.acme.example:8010")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Peering.Type, n.Spec.Peering.Pods = "NodePort", 1 })
	w.Rounds(r, 1)
	w.GiveAddress(0)
	wantAnnounced("0 0.acme.example:30000")
	if w.Get("demo-peer-1", s) {
		t.Error("the second Service is left")
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Peering, n.Spec.Owner = nil, "acme" })
	wantAnnounced("")
	if w.Get("demo-peer-0", s) || w.PeerPortIsOpen() || w.Setting(desired.OwnerKey) != "acme" || pods != fmt.Sprint(w.ReadyPods()) {
		t.Error("a Service is left, the port is open, the owner is missing, or pods were restarted")
	}
}

func TestOnlyExistingPodsGetAServiceAndKeepItWhileStopped(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{peering: {type: NodePort, pods: 9, host: a.example}}`)
	r := w.Operator()
	w.Rounds(r, 3)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.Rounds(r, 3)
	if s := (&corev1.Service{}); !w.Get("demo-peer-3", s) || w.Get("demo-peer-4", s) {
		t.Error("there are not four Services")
	}
}

func TestARefusedServiceDoesNotBlockTheChain(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{peering: {type: LoadBalancer}}`)
	r, last := w.Operator(), ""
	w.Before = func(call string) (err error) {
		if call == "apply" && last == "get *v1.Service demo-peer-0" {
			err = apierrors.NewForbidden(schema.GroupResource{Resource: "services"}, "demo-peer-0", errors.New("exceeded quota"))
		}
		last = call
		return err
	}
	w.Rounds(r, 5)
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.OutlastGrace(r)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonObjectRefused, "exceeded quota")
}
