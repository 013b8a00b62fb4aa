package controllers

import (
	"context"
	"net/http"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// privateNodes are nodes that are private if their pod says so. They then fail the test for a request without their token.
type privateNodes struct {
	*fakeCluster
	// peers replaces the peers of all nodes, unless it is nil.
	peers chainclient.Peers
	// unattested makes all nodes fail to prove their identity.
	unattested bool
	// remember makes all nodes private, as by their data directories.
	remember bool
	// refuses makes the nodes that mount the Secret of this name refuse the operator's token.
	refuses string
}

func (w *fakeCluster) privateOperator() (*Reconciler, *privateNodes) {
	r, nodes := w.operator(), &privateNodes{fakeCluster: w}
	r.Nodes = nodes
	return r, nodes
}

func (p *privateNodes) specAt(host string) *corev1.PodSpec {
	pods, _ := p.running()
	return new(lists.Find(pods, func(pod corev1.Pod) bool { return pod.Status.PodIP == host }).Spec)
}

// refusal is also that of a private node without a list of tokens, which makes its own.
func (p *privateNodes) refusal(host string) error {
	mounted := desired.TokenSecretOf(p.specAt(host))
	if (p.refuses != "" && p.refuses == mounted) || (p.remember && mounted == "") {
		return &client.Error{Status: http.StatusUnauthorized, Code: api.CodeUnauthorized}
	}
	return nil
}

func (p *privateNodes) checkToken(host, token string) {
	spec, secret := p.specAt(host), &corev1.Secret{}
	if !desired.IsPrivate(spec) {
		return
	}
	p.get(desired.TokenSecretOf(spec), secret)
	if want := tokenfile.First(secret.Data[desired.TokenKey]); token != want || want == "" {
		p.t.Errorf("a private node is sent the token %q, and has %q", token, want)
	}
}

func (p *privateNodes) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := p.fakeCluster.Node(ctx, host)
	n.Private = p.remember || desired.IsPrivate(p.specAt(host))
	n.Validator = n.Validator && n.GenesisHash != "" && p.joins[int32(n.Ordinal)] == ""
	return n, err
}

func (p *privateNodes) Attest(ctx context.Context, host string, secret []byte, uid string, ordinal int32) (chain.Identity, error) {
	if p.unattested || uid != desired.NetworkUIDOf(p.specAt(host)) {
		return chain.Identity{}, chainclient.ErrRefused
	}
	return p.fakeCluster.Attest(ctx, host, secret, uid, ordinal)
}

func (p *privateNodes) Peers(ctx context.Context, host, token string) (chainclient.Peers, error) {
	p.checkToken(host, token)
	if p.peers != nil {
		return slices.Clone(p.peers), nil
	}
	return p.fakeCluster.Peers(ctx, host, token)
}

func (p *privateNodes) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	if err := p.refusal(host); err != nil {
		return chainclient.Status{}, err
	}
	p.checkToken(host, token)
	return p.fakeCluster.Status(ctx, host, token)
}

func (p *privateNodes) TooOld(ctx context.Context, host, token string) (bool, error) {
	p.checkToken(host, token)
	return p.fakeCluster.TooOld(ctx, host, token)
}

func (p *privateNodes) Validators(ctx context.Context, host, token string) (chainclient.Validators, error) {
	p.checkToken(host, token)
	return p.fakeCluster.Validators(ctx, host, token)
}

func (p *privateNodes) BlockHash(ctx context.Context, host, token string, height uint64) (chain.Hash, error) {
	p.checkToken(host, token)
	return p.fakeCluster.BlockHash(ctx, host, token, height)
}

func (p *privateNodes) Genesis(ctx context.Context, host, token string, want chain.Hash) (*chain.Genesis, error) {
	if err := p.refusal(host); err != nil {
		return nil, err
	}
	p.checkToken(host, token)
	return p.fakeCluster.Genesis(ctx, host, token, want)
}

func (p *privateNodes) Params(ctx context.Context, host, token string) (*chain.Params, error) {
	p.checkToken(host, token)
	return p.fakeCluster.Params(ctx, host, token)
}

func (p *privateNodes) Account(ctx context.Context, host, token string, a chain.Address) (*chainclient.Account, error) {
	p.checkToken(host, token)
	return p.fakeCluster.Account(ctx, host, token, a)
}

func (p *privateNodes) Submit(ctx context.Context, host, token string, raw []byte) error {
	p.checkToken(host, token)
	return p.fakeCluster.Submit(ctx, host, token, raw)
}
