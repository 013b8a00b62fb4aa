package controllers_test

import (
	"context"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestANewOperatorRecordsItsVersionAndRestartsNoPod(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.UntilReady(w.Operator())

	upgraded := w.Operator()
	upgraded.Config.Version = "v9.0.0"
	w.Rounds(upgraded, 2)

	n := &v1alpha1.PoSNetwork{}
	w.Get(fakecluster.Name, n)
	s := n.Status
	if s.OperatorVersion != "v9.0.0" || s.NodeVersions != s.Validators[0].Version || len(w.Evicted) > 0 {
		t.Errorf("the operator has %q, the nodes have %q, and %v were evicted", s.OperatorVersion, s.NodeVersions, w.Evicted)
	}
}

func TestEachVersionOfARolloutIsListedOnce(t *testing.T) {
	t.Parallel()
	got := controllers.NodeVersions([]v1alpha1.ValidatorStatus{{Version: "v1"}, {Version: "v1"}, {}, {Version: "v2"}})
	if got != "v1,v2" {
		t.Errorf("got %q, want v1,v2", got)
	}
}

func TestVersionsThatAnOlderCRDPrunesAreNotWrittenAgainAndAgain(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.OneValidator)
	r := w.Operator()
	r.Config.Version = "v9.0.0"
	r.Client = interceptor.NewClient(r.Client.(client.WithWatch), interceptor.Funcs{
		SubResourcePatch: func(
			ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch,
			opts ...client.SubResourcePatchOption,
		) error {
			if n, isNetwork := o.(*v1alpha1.PoSNetwork); isNetwork {
				n.Status.NodeVersions, n.Status.OperatorVersion = "", ""
			}
			return c.SubResource(sub).Patch(ctx, o, p, opts...)
		},
	})
	w.UntilReady(r)
	w.Rounds(r, 2)
	w.WantRest(r)
}
