package deliveries

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"sync"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/controllers/internal/preflight"
	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func network(t *testing.T, spec string) *v1alpha1.PoSNetwork {
	t.Helper()
	n := &v1alpha1.PoSNetwork{Name: "web", Namespace: "shop", UID: "1"}
	if err := yaml.UnmarshalStrict([]byte(spec), &n.Spec); err != nil {
		t.Fatal(err)
	}
	return n
}

// printer is an empty cluster that prints the pods, the claims and the connection directories that it is given.
type printer struct{ bytes.Buffer }

func (p *printer) Apply(_ context.Context, o desired.Object) error {
	switch o := o.(type) {
	case *appsv1.Deployment:
		return p.print(o.Spec.Template)
	case *corev1.Secret:
		return p.print(map[string]string{"server-name": string(o.Data["server-name"]), "ca.crt": string(o.Data["ca.crt"])})
	}
	return nil
}

func (p *printer) Create(_ context.Context, o client.Object) error {
	if _, isSecret := o.(*corev1.Secret); isSecret {
		return nil
	}
	return p.print(o)
}

func (p *printer) print(value any) error {
	text, err := yaml.Marshal(value)
	p.WriteString("---\n" + string(text))
	return err
}

func (*printer) Delete(context.Context, client.Object) error                      { return nil }
func (*printer) Remove(context.Context, client.Object) error                      { return nil }
func (*printer) Patch(context.Context, client.Object, client.Object) error        { return nil }
func (*printer) Get(context.Context, string, client.Object) (bool, error)         { return false, nil }
func (*printer) List(context.Context, map[string]string, client.ObjectList) error { return nil }

func (*printer) Resolve(context.Context, preflight.Reference) (preflight.Object, error) {
	return preflight.Object{Exists: true}, nil
}

func TestThePodsAndTheClaimAreTheGoldenOnes(t *testing.T) {
	t.Parallel()
	n := network(t, `
storage: {storageClassName: fast}
telemetry: {datadog: {enabled: false}}
exports:
- {name: books, databaseSecret: db-app, caSecret: db-ca, schema: shop,
   accounts: [pos132yw8ht5p8cetl2jmvknewjawt9xwzdlrk2pyxlnwjyqrdq0dawqz2t6gu, pos132r4llc7kwz9z4m6e4d0aeq9g4jk3htu38sfpp36q4tmc7h5nutsw77840],
   from: 7, serviceAccountName: books}
webhooks:
- name: erp
  url: https://erp.example/posnet?key=$(HOME)$$
  caSecret: erp-ca
  assets: [POS, EURB.812.3]
  skip: [1-0-0-c1571854, 2-0-0-c1571854]
  podTemplate:
    labels: {team: erp, app.kubernetes.io/component: validator}
    annotations: {sidecar.istio.io/inject: "false"}
    env:
    - {name: HTTPS_PROXY, value: "http://user:$(HOME)@proxy"}
    - {name: no_proxy, value: .internal}
    - {name: POSNET_CONNECTION_DIR, value: /ignored}`)
	got := &printer{}
	runner := &companion.Runner{
		Cluster:  got,
		Nodes:    desired.Input{Network: n, Image: "posnet:v1", ClusterDomain: "cluster.local"},
		Pods:     2,
		Endpoint: &desired.Endpoint{HTTPS: true, Host: "web-api.shop.svc", CA: []byte("AUTHORITY")},
	}
	new(Memory).Sync(t.Context(), Input{Network: n, Genesis: "GENESIS"}, Cluster{Companions: runner, Objects: got})

	golden.Check(t, "testdata/objects.yaml", got.Bytes())
}

func TestTheDefaultPositionPrefersRepeatsToAGap(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		in                   Input
		inStatus, last, want int64
	}{
		"a new or joined network":      {in: Input{Height: 900}, want: 1},
		"a running network":            {in: Input{Height: 900}, inStatus: 800, want: 801},
		"a stopped network":            {inStatus: 800, want: 801},
		"a chain that has lost blocks": {in: Input{Height: 700}, inStatus: 800, want: 701},
		"a restore":                    {in: Input{Height: 800, Restoring: true}, inStatus: 800, want: 1},
		"an earlier declaration":       {in: Input{Height: 900}, inStatus: 800, last: 5, want: 5},
	} {
		x.in.Network = &v1alpha1.PoSNetwork{Status: v1alpha1.PoSNetworkStatus{Height: x.inStatus}}
		if got := defaultFrom(&x.in, &target{last: v1alpha1.DeliveryStatus{From: x.last}}); got != x.want {
			t.Errorf("%s: it begins at %d, want %d", name, got, x.want)
		}
	}
}

func TestOnlyAnAddedWebhookOfANetworkThatWasNotRestoredHasANewReceiver(t *testing.T) {
	t.Parallel()
	losses := api.Losses{{Recovery: chain.Hash{1}, FirstHeight: 22, EmptyUntil: 122}}
	for name, x := range map[string]struct {
		inStatus, from      int64
		restoring, restored bool
		last                v1alpha1.DeliveryStatus
		want                string
	}{
		"added to a running network":     {inStatus: 800, from: 1, want: losses.Mark().String()},
		"declared with a joining one":    {},
		"a restore":                      {inStatus: 21, restoring: true, restored: true},
		"a restore with a late from":     {inStatus: 21, from: 50, restoring: true, restored: true, want: "0"},
		"added to a restored network":    {inStatus: 800, restored: true, want: "0"},
		"added there with a chosen from": {inStatus: 800, from: 22, restored: true},
		"a claim that replaces one":      {inStatus: 800, last: v1alpha1.DeliveryStatus{Name: "erp", Height: 75}, want: "0"},
	} {
		in := &Input{Network: network(t, ""), Losses: losses, Restoring: x.restoring}
		in.Network.Status.Height = x.inStatus
		if x.restored {
			in.Network.Spec.Restore = &v1alpha1.RestoreSpec{}
		}
		d := &target{last: x.last, webhook: &v1alpha1.WebhookSpec{From: x.from}}
		if got := claimAnnotations(in, d)[lossesAnnotation]; got != x.want {
			t.Errorf("%s: the known losses are %q, want %q", name, got, x.want)
		}
	}
}

func TestAWebhookGetsTheSettingsForALoss(t *testing.T) {
	t.Parallel()
	in := &Input{Network: network(t, `webhooks: [{name: erp, onLoss: Notify, undone: 22}]`)}
	spec := follower(in, declared(in)[0], 1, "0")

	hasFlags := slices.Contains(spec.Args, "--on-loss=notify") && slices.Contains(spec.Args, "--undone=22")
	if !hasFlags || !slices.Contains(spec.Env, corev1.EnvVar{Name: delivery.KnownLossesVariable, Value: "0"}) {
		t.Errorf("it has the arguments %q and the variables %v", spec.Args, spec.Env)
	}
}

// silentPods run, and answer no request. Each request returns once all have been sent.
type silentPods struct {
	t     *testing.T
	asked sync.WaitGroup
}

func (*silentPods) Run(context.Context, companion.Spec) companion.State {
	return companion.State{Host: "10.0.0.1"}
}
func (*silentPods) Keep(string) {}

func (p *silentPods) Delivery(ctx context.Context, _ string) (delivery.Status, error) {
	if _, limited := ctx.Deadline(); !limited {
		p.t.Error("a request has no deadline")
	}
	p.asked.Done()
	p.asked.Wait()
	return delivery.Status{}, context.DeadlineExceeded
}

func TestPodsAreAskedAtOnceAndTheConditionNamesOnlySome(t *testing.T) {
	t.Parallel()
	n := network(t, `exports: [{name: a}, {name: b}, {name: c}, {name: d}, {name: e}]`)
	pods := &silentPods{t: t}
	pods.asked.Add(len(n.Spec.Exports))

	result := new(Memory).Sync(t.Context(), Input{Network: n, Genesis: "GENESIS"}, Cluster{Companions: pods, Pods: pods})
	if message := result.Condition.Message; !strings.Contains(message, "export c: waiting") || !strings.HasSuffix(message, "2 more") {
		t.Errorf("the message is %q", message)
	}
}

func TestTheClaimOfARestoredWebhookKeepsItsFirstBlock(t *testing.T) {
	t.Parallel()
	in := &Input{Network: &v1alpha1.PoSNetwork{}, Restoring: true}
	d := &target{webhook: &v1alpha1.WebhookSpec{From: 28}}
	d.last.From = 1 // as the status had it while the network waited for the restore
	if from := claimAnnotations(in, d)[fromAnnotation]; from != "28" {
		t.Errorf("the claim begins at block %s, want 28", from)
	}
}
