package peering_test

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
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func peeringService(w *fakecluster.Cluster, ordinal int32) *corev1.Service {
	w.T.Helper()
	s := &corev1.Service{}
	if !w.Get(desired.PeeringName(fakecluster.Name, ordinal), s) {
		w.T.Fatalf("validator %d has no Service", ordinal)
	}
	return s
}

// allocate gives the Service of pod 0 another node port, as the API server does for one that asks for none.
func allocate(w *fakecluster.Cluster, port int32) {
	w.T.Helper()
	s := peeringService(w, 0)
	s.Spec.Ports[0].NodePort = port
	w.Must(w.API.Update(w.T.Context(), s))
}

func wantAnnounced(w *fakecluster.Cluster, want string) {
	w.T.Helper()
	if got := w.Setting(desired.AnnounceKey); got != want {
		w.T.Errorf("the pods announce %q, want %q", got, want)
	}
}

func TestAChosenNodePortOutlivesItsService(t *testing.T) {
	t.Parallel()
	for name, join := range map[string]string{"with a genesis": "", "before an invitation": "join: {invitation: demo},"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, `{`+join+` validators: {replicas: 1}, peering: {type: NodePort, host: a.example}}`)
			r := w.Operator()
			w.Rounds(r, 1)
			allocate(w, 31234)
			w.Rounds(r, 3)

			w.Must(w.API.Delete(t.Context(), peeringService(w, 0)))
			w.Recreate("")
			r = w.Operator()
			w.Rounds(r, 3)
			wantAnnounced(w, "0 a.example:31234")

			allocate(w, 32000) // as after a restore by a backup tool
			w.WantRest(r)
			wantAnnounced(w, "0 a.example:31234")
		})
	}
}

func TestTheSpecFixesPortsAndAddresses(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 2}, peering: {type: NodePort, host: a.example, services: [{port: 30801}]}}`)
	r := w.Operator()
	w.Rounds(r, 3)
	wantAnnounced(w, "0 a.example:30801")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Peering.Services[0].Port = 30802 })
	w.WantRest(r)
	wantAnnounced(w, "0 a.example:30802")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Peering.Services = nil })
	genesis := &corev1.ConfigMap{}
	w.Get(desired.GenesisName(fakecluster.Name), genesis)
	w.Must(w.API.Delete(t.Context(), genesis))
	w.WantRest(r)
	wantAnnounced(w, "0 a.example:30802")

	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Peering = &v1alpha1.PeeringSpec{
			Type: "LoadBalancer", Host: "{ordinal}.example", Annotations: map[string]string{"eip": "any"},
			Services: []v1alpha1.PeeringServiceSpec{{Port: 443, LoadBalancerIP: "192.0.2.7", Annotations: map[string]string{"eip": "x"}}},
		}
	})
	w.WantRest(r)
	wantAnnounced(w, "0 0.example:443\n1 1.example:8010")
	if s := peeringService(w, 0); s.Spec.LoadBalancerIP != "192.0.2.7" || s.Annotations["eip"] != "x" {
		t.Errorf("the Service is %+v", s)
	}
}

func TestAnAddressThatOthersDoNotKnowIsReported(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.Relaying(t, 1)
	unlessTaken := func(object any, write func() error) error {
		text, err := json.Marshal(object)
		w.Must(err)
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
		for _, other := range w.Others {
			other.Away = away
		}
	}

	setAway(true)
	w.Must(w.API.Delete(t.Context(), peeringService(w, 0)))
	w.Rounds(r, 1)
	allocate(w, 32000)
	w.Rounds(r, 2)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonAddressChanged,
		"validator 0 moved from globex.example:30000 to globex.example:32000")

	// An owner that is behind is connected, and learns the address.
	w.Trailing = append(w.Trailing, w.Others[0].AccountKey.Public())
	w.Rounds(r, 2)
	if c := w.Condition(v1alpha1.ConditionDegraded); c.Reason == v1alpha1.ReasonAddressChanged {
		t.Errorf("the network counts as cut off: %s", c.Message)
	}

	w.Trailing = nil
	setAway(false)
	w.WantRest(r)
	w.WantHealthy()
	wantAnnounced(w, "0 globex.example:32000")
}

// The annotation makes the kubelet refresh the settings: if it changed first, nodes would get them a minute late.
func TestPodsAreAnnotatedOnlyOnceTheirSettingsHaveChanged(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{owner: acme, validators: {replicas: 1}}`)
	r := w.Operator()
	w.Rounds(r, 1)

	registers := map[string]string{} // by annotation
	for range 4 {
		w.Rounds(r, 1)
		annotation, now := w.Pods()[0].Annotations[desired.PeeringAnnotation], w.Setting(desired.RegisterKey)
		if before, seen := registers[annotation]; seen && before != now {
			t.Errorf("the setting has changed from %q to %q, and the annotation has not", before, now)
		}
		registers[annotation] = now
	}
}
