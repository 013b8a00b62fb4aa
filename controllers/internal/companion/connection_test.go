package companion

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/preflight"
)

// memoryCluster stores what is applied. It has no pods.
type memoryCluster struct{ api client.Client }

func (c memoryCluster) Apply(ctx context.Context, o desired.Object) error {
	if err := c.Remove(ctx, o); err != nil {
		return err
	}
	return c.api.Create(ctx, o)
}

func (c memoryCluster) Remove(ctx context.Context, o client.Object) error {
	return client.IgnoreNotFound(c.api.Delete(ctx, o))
}

func (c memoryCluster) Get(ctx context.Context, name string, into client.Object) (bool, error) {
	err := c.api.Get(ctx, client.ObjectKey{Namespace: "shop", Name: name}, into)
	return err == nil, client.IgnoreNotFound(err)
}

func (memoryCluster) Delete(context.Context, client.Object) error                      { return nil }
func (memoryCluster) Patch(context.Context, client.Object, client.Object) error        { return nil }
func (memoryCluster) List(context.Context, map[string]string, client.ObjectList) error { return nil }

func (memoryCluster) Resolve(context.Context, preflight.Reference) (preflight.Object, error) {
	return preflight.Object{Exists: true}, nil
}

func TestACompanionRestartsForTLSButNotForANewAuthorityOrAnUnknownEndpoint(t *testing.T) {
	t.Parallel()
	n := &v1alpha1.PoSNetwork{Name: "web", Namespace: "shop"}
	cluster := memoryCluster{fake.NewClientBuilder().Build()}
	run := func(endpoint *desired.Endpoint) (State, appsv1.DeploymentSpec) {
		r := &Runner{Cluster: cluster, Nodes: desired.Input{Network: n, ClusterDomain: "cluster.local"}, Pods: 1, Endpoint: endpoint}
		state, d := r.Run(t.Context(), Spec{Name: "backup", ReadsAPI: true}), &appsv1.Deployment{}
		if _, err := cluster.Get(t.Context(), "web-backup", d); err != nil {
			t.Fatal(err)
		}
		return state, d.Spec
	}
	withAuthority := func(ca string) *desired.Endpoint {
		return &desired.Endpoint{HTTPS: true, Host: "web-api.shop.svc", CA: []byte(ca)}
	}

	if state, d := run(nil); !strings.Contains(state.Waits, "spec.api.tlsSecret") || d.Replicas != nil {
		t.Errorf("without an endpoint, the state is %+v and the Deployment %+v", state, d)
	}
	run(new(desired.PlainEndpoint(n)))
	_, first := run(withAuthority("old"))
	if args := first.Template.Spec.Containers[0].Args; !slices.Contains(args, "--node=https://web-0.web-p2p.shop.svc.cluster.local.:8050") {
		t.Errorf("with TLS, the arguments are %q", args)
	}
	for _, endpoint := range []*desired.Endpoint{withAuthority("old and new"), nil} {
		if _, d := run(endpoint); !reflect.DeepEqual(d, first) {
			t.Errorf("with the endpoint %+v, the Deployment becomes %+v", endpoint, d)
		}
	}
}
