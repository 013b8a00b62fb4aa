package controllers

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

func (w *fakeCluster) peeringService(ordinal int32) *corev1.Service {
	w.t.Helper()
	s := &corev1.Service{}
	if !w.get(desired.PeeringName(testName, ordinal), s) {
		w.t.Fatalf("validator %d has no Service", ordinal)
	}
	return s
}

// allocate gives the Service of pod 0 another node port, as the API server does for one that asks for none.
func (w *fakeCluster) allocate(port int32) {
	w.t.Helper()
	s := w.peeringService(0)
	s.Spec.Ports[0].NodePort = port
	w.must(w.api.Update(w.t.Context(), s))
}

func (w *fakeCluster) wantAnnounced(want string) {
	w.t.Helper()
	if got := w.setting(desired.AnnounceKey); got != want {
		w.t.Errorf("the pods announce %q, want %q", got, want)
	}
}

func TestAChosenNodePortOutlivesItsService(t *testing.T) {
	t.Parallel()
	for name, join := range map[string]string{"with a genesis": "", "before an invitation": "join: {invitation: demo},"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, `{`+join+` validators: {replicas: 1}, peering: {type: NodePort, host: a.example}}`)
			r := w.operator()
			w.rounds(r, 1)
			w.allocate(31234)
			w.rounds(r, 3)

			w.must(w.api.Delete(t.Context(), w.peeringService(0)))
			w.recreate("")
			r = w.operator()
			w.rounds(r, 3)
			w.wantAnnounced("0 a.example:31234")

			w.allocate(32000) // as after a restore by a backup tool
			w.wantRest(r)
			w.wantAnnounced("0 a.example:31234")
		})
	}
}

func TestTheSpecFixesPortsAndAddresses(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 2}, peering: {type: NodePort, host: a.example, services: [{port: 30801}]}}`)
	r := w.operator()
	w.rounds(r, 3)
	w.wantAnnounced("0 a.example:30801")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Peering.Services[0].Port = 30802 })
	w.wantRest(r)
	w.wantAnnounced("0 a.example:30802")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Peering.Services = nil })
	genesis := &corev1.ConfigMap{}
	w.get(desired.GenesisName(testName), genesis)
	w.must(w.api.Delete(t.Context(), genesis))
	w.wantRest(r)
	w.wantAnnounced("0 a.example:30802")

	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Peering = &v1alpha1.PeeringSpec{
			Type: "LoadBalancer", Host: "{ordinal}.example", Annotations: map[string]string{"eip": "any"},
			Services: []v1alpha1.PeeringServiceSpec{{Port: 443, LoadBalancerIP: "192.0.2.7", Annotations: map[string]string{"eip": "x"}}},
		}
	})
	w.wantRest(r)
	w.wantAnnounced("0 0.example:443\n1 1.example:8010")
	if s := w.peeringService(0); s.Spec.LoadBalancerIP != "192.0.2.7" || s.Annotations["eip"] != "x" {
		t.Errorf("the Service is %+v", s)
	}
}

func TestAnAddressThatOthersDoNotKnowIsReported(t *testing.T) {
	t.Parallel()
	w, r := relaying(t, 1)
	unlessTaken := func(object any, write func() error) error {
		text, err := json.Marshal(object)
		w.must(err)
		if strings.Contains(string(text), `"nodePort":30000`) {
			return apierrors.NewInvalid(schema.GroupKind{Kind: "Service"}, "demo-peer-0", nil)
		}
		return write()
	}
	r.Client = interceptor.NewClient(r.Client.(client.WithWatch), interceptor.Funcs{
		Apply: func(ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			return unlessTaken(o, func() error { return c.Apply(ctx, o, opts...) })
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			return unlessTaken(o, func() error { return c.Patch(ctx, o, p, opts...) })
		},
	})
	setAway := func(away bool) {
		for _, other := range w.others {
			other.away = away
		}
	}

	setAway(true)
	w.must(w.api.Delete(t.Context(), w.peeringService(0)))
	w.rounds(r, 1)
	w.allocate(32000)
	w.rounds(r, 2)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonAddressChanged,
		"validator 0 moved from globex.example:30000 to globex.example:32000")

	// An owner that is behind is connected, and learns the address.
	w.trailing = append(w.trailing, w.others[0].account.Public())
	w.rounds(r, 2)
	if c := w.condition(v1alpha1.ConditionDegraded); c.Reason == v1alpha1.ReasonAddressChanged {
		t.Errorf("the network counts as cut off: %s", c.Message)
	}

	w.trailing = nil
	setAway(false)
	w.wantRest(r)
	w.wantHealthy()
	w.wantAnnounced("0 globex.example:32000")
}

// The annotation makes the kubelet refresh the settings: if it changed first, nodes would get them a minute late.
func TestPodsAreAnnotatedOnlyOnceTheirSettingsHaveChanged(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{owner: acme, validators: {replicas: 1}}`)
	r := w.operator()
	w.rounds(r, 1)

	registers := map[string]string{} // by annotation
	for range 4 {
		w.rounds(r, 1)
		annotation, now := w.pods()[0].Annotations[desired.PeeringAnnotation], w.setting(desired.RegisterKey)
		if before, seen := registers[annotation]; seen && before != now {
			t.Errorf("the setting has changed from %q to %q, and the annotation has not", before, now)
		}
		registers[annotation] = now
	}
}
