package controllers

import (
	"context"
	"os"
	"regexp"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/invitation"
)

// beforeFirstBlock are nodes whose chain has no block yet.
type beforeFirstBlock struct{ *fakeCluster }

func (w beforeFirstBlock) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := w.fakeCluster.Node(ctx, host)
	n.Height = 0
	return n, err
}

func (w beforeFirstBlock) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	s, err := w.fakeCluster.Status(ctx, host, token)
	s.Height = 0
	return s, err
}

func TestOwnersWhoBeginTogetherAsTheManualSaysAskForVersion4(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, joinSpec)
	r := w.operator()
	w.rounds(r, 3)
	file := &corev1.ConfigMap{}
	w.get(desired.IdentityName(testName), file)
	identities, err := invitation.ParseIdentities([]byte(file.Data[invitation.IdentityKey]))
	w.must(err)

	page, err := os.ReadFile("../docs/owners.md")
	w.must(err)
	patch := regexp.MustCompile(`upgrade: \{version.*?\}`).Find(page)
	w.edit(func(n *v1alpha1.PoSNetwork) { w.must(yaml.Unmarshal(patch, &n.Spec)) })
	w.stuck, r.Nodes = true, beforeFirstBlock{w} // no version has a quorum
	w.rounds(r, 1)
	w.invite(w.chainOfOthers(identities...), "", seed)
	w.rounds(r, 4)
	w.wantLiveUpgrade("4@1")

	w.stuck, r.Nodes = false, w
	w.rounds(r, 4)
	w.wantHealthy()
	w.wantProtocol(4, "the newest")
}
