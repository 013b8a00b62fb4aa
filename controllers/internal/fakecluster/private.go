package fakecluster

import (
	"context"
	"net/http"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// PrivateNodes are nodes that are private if their pod says so. They then fail the test for a request without their token.
type PrivateNodes struct {
	*Cluster
	// PeerLists replaces the peers of all nodes, unless it is nil.
	PeerLists chainclient.Peers
	// Unattested makes all nodes fail to prove their identity.
	Unattested bool
	// Remember makes all nodes private, as by their data directories.
	Remember bool
	// Refuses makes the nodes that mount the Secret of this name refuse the operator's token.
	Refuses string
}

func (w *Cluster) PrivateOperator() (*controllers.Reconciler, *PrivateNodes) {
	r, nodes := w.Operator(), &PrivateNodes{Cluster: w}
	r.Nodes = nodes
	return r, nodes
}

func (p *PrivateNodes) specAt(host string) *corev1.PodSpec {
	pods, _ := p.Running()
	return new(lists.Find(pods, func(pod corev1.Pod) bool { return pod.Status.PodIP == host }).Spec)
}

// refusal is also that of a private node without a list of tokens, which makes its own.
func (p *PrivateNodes) refusal(host string) error {
	mounted := desired.TokenSecretOf(p.specAt(host))
	if (p.Refuses != "" && p.Refuses == mounted) || (p.Remember && mounted == "") {
		return &client.Error{Status: http.StatusUnauthorized, Code: api.CodeUnauthorized}
	}
	return nil
}

func (p *PrivateNodes) checkToken(host, token string) {
	spec, secret := p.specAt(host), &corev1.Secret{}
	if !desired.IsPrivate(spec) {
		return
	}
	p.Get(desired.TokenSecretOf(spec), secret)
	if want := tokenfile.First(secret.Data[desired.TokenKey]); token != want || want == "" {
		p.T.Errorf("a private node is sent the token %q, and has %q", token, want)
	}
}

func (p *PrivateNodes) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := p.Cluster.Node(ctx, host)
	n.Private = p.Remember || desired.IsPrivate(p.specAt(host))
	n.Validator = n.Validator && n.GenesisHash != "" && p.Joins[int32(n.Ordinal)] == ""
	return n, err
}

func (p *PrivateNodes) Attest(ctx context.Context, host string, secret []byte, uid string, ordinal int32) (chain.Identity, error) {
	if p.Unattested || uid != desired.NetworkUIDOf(p.specAt(host)) {
		return chain.Identity{}, chainclient.ErrRefused
	}
	return p.Cluster.Attest(ctx, host, secret, uid, ordinal)
}

func (p *PrivateNodes) Peers(ctx context.Context, host, token string) (chainclient.Peers, error) {
	p.checkToken(host, token)
	if p.PeerLists != nil {
		return slices.Clone(p.PeerLists), nil
	}
	return p.Cluster.Peers(ctx, host, token)
}

func (p *PrivateNodes) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	if err := p.refusal(host); err != nil {
		return chainclient.Status{}, err
	}
	p.checkToken(host, token)
	return p.Cluster.Status(ctx, host, token)
}

func (p *PrivateNodes) TooOld(ctx context.Context, host, token string) (bool, error) {
	p.checkToken(host, token)
	return p.Cluster.TooOld(ctx, host, token)
}

func (p *PrivateNodes) Validators(ctx context.Context, host, token string) (chainclient.Validators, error) {
	p.checkToken(host, token)
	return p.Cluster.Validators(ctx, host, token)
}

func (p *PrivateNodes) BlockHash(ctx context.Context, host, token string, height uint64) (chain.Hash, error) {
	p.checkToken(host, token)
	return p.Cluster.BlockHash(ctx, host, token, height)
}

func (p *PrivateNodes) Genesis(ctx context.Context, host, token string, want chain.Hash) (*chain.Genesis, error) {
	if err := p.refusal(host); err != nil {
		return nil, err
	}
	p.checkToken(host, token)
	return p.Cluster.Genesis(ctx, host, token, want)
}

func (p *PrivateNodes) Params(ctx context.Context, host, token string) (*chain.Params, error) {
	p.checkToken(host, token)
	return p.Cluster.Params(ctx, host, token)
}

func (p *PrivateNodes) Account(ctx context.Context, host, token string, a chain.Address) (*chainclient.Account, error) {
	p.checkToken(host, token)
	return p.Cluster.Account(ctx, host, token, a)
}

func (p *PrivateNodes) Submit(ctx context.Context, host, token string, raw []byte) error {
	p.checkToken(host, token)
	return p.Cluster.Submit(ctx, host, token, raw)
}

// UntilRolledOut waits until the pods have the template of the spec, and checks that they restart one by one.
func (w *Cluster) UntilRolledOut(r *controllers.Reconciler) {
	w.T.Helper()
	for range 30 {
		w.Clock = w.Clock.Add(10 * time.Second)
		w.Rounds(r, 1)
		w.WantHealthy()
		if w.Network().Status.Reason == v1alpha1.ReasonStable {
			return
		}
	}
	w.T.Fatalf("the rollout does not end: %+v", w.Network().Status.Conditions)
}
