package controllers

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/upgrade"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// params are those of the genesis that the nodes began with.
func (w *fakeCluster) params() chain.Params {
	w.t.Helper()
	w.onlyGenesis()
	return w.disks[desired.ClaimName(testName, 0)].genesis.Params
}

func (w *fakeCluster) wantProtocol(version int64, message string) {
	w.t.Helper()
	if p := w.network().Status.Protocol; p == nil || p.Version != version || !strings.Contains(p.Message, message) {
		w.t.Errorf("status.protocol is %+v, want version %d and %q", p, version, message)
	}
}

func TestAChainBeginsWithVersion4(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	w.untilReady(w.operator())
	treasury := &corev1.Secret{}
	w.get(desired.TreasuryName(testName), treasury)
	if p := w.params(); p.Version() != 2 || p.Authority.String() != string(treasury.Data[desired.AddressKey]) {
		t.Errorf("the parameters are %+v, want those of version 2 and the treasury %s as authority", p, treasury.Data[desired.AddressKey])
	}
	w.rounds(w.operator(), 2)
	w.wantProtocol(4, "the newest that the nodes support")
}

func TestANewChainWaitsForImagesThatKnowVersion3(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{params: {staking: {minStake: "5"}}}`)
	w.released[1] = true
	r := w.operator()
	for range 4 {
		w.must(w.reconcile(r))
		w.kubernetes()
	}
	if c := w.condition(v1alpha1.ConditionDegraded); c.Reason != v1alpha1.ReasonInvalidSpec || !strings.Contains(c.Message, "image of validator 1 does not support") || len(w.stored) != 0 {
		t.Errorf("Degraded is %+v, geneses %v", c, w.stored)
	}
	// Pods of the newer image take the place of the others although there is that problem.
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for range 4 {
		w.must(w.reconcile(r))
		w.kubernetes()
	}
	if w.tags() != "v2 v2 v2 v2" {
		t.Errorf("the pods run %s", w.tags())
	}
	w.released[1] = false
	w.untilReady(r)
	if p := w.params(); p.Staking.MinStake != 5*chain.UnitsPerPOS {
		t.Errorf("the parameters are %+v", p)
	}
}

// A network of the first release: the API server wrote the defaults of that time into its spec, its operator no protocol into status.
func TestANewOperatorWritesNothingToAnOlderNetwork(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{params: {evidenceMaxAge: 100000}}`)
	for i := range int32(4) {
		w.released[i] = true
	}
	w.storeOldGenesis(1)
	w.untilReady(w.operator())
	n := w.network()
	n.Status.Protocol = nil
	w.must(w.api.Status().Update(t.Context(), n))
	writes := w.writes
	r := w.operator()
	for range 3 {
		w.must(w.reconcile(r))
	}
	if w.writes != writes {
		t.Errorf("%d writes", w.writes-writes)
	}
	if c := w.condition(v1alpha1.ConditionDegraded); c.Status != metav1.ConditionFalse || w.params() != chain.ParamsV1() {
		t.Errorf("Degraded is %+v, the parameters are %+v", c, w.params())
	}
	w.clock = w.clock.Add(HeightInterval)
	w.must(w.reconcile(r))
	w.wantProtocol(1, "version 2 is possible once the image of validators 0, 1, 2 and 3 is newer")
}

func TestStatusShowsHowFarAnUpgradeOfTheProtocolIs(t *testing.T) {
	t.Parallel()
	pod := func(ordinal int32, p *api.Protocol) *view.Pod {
		return &view.Pod{Ordinal: ordinal, Node: &api.Node{GenesisHash: "abc", Protocol: p}}
	}
	ready, wants := &api.Protocol{Known: 2, Version: 1}, &api.Protocol{Known: 2, Version: 1, Upgrade: 500}
	for want, pods := range map[string][]*view.Pod{
		"set spec.upgrade.version to 2; with":                {pod(0, ready), pod(1, ready)},
		"only validator 1 would switch to version 2":         {pod(0, ready), pod(1, wants)},
		"the nodes switch to version 2 at height 500":        {pod(0, wants), pod(1, wants)},
		"is possible once the image of validator 0 is newer": {pod(0, nil), pod(1, ready)},
	} {
		if got := protocolStatus(pods, upgrade.Decision{}); got == nil || got.Version != 1 || !strings.Contains(got.Message, want) {
			t.Errorf("status is %+v, want %q", got, want)
		}
	}
	if got := protocolStatus((view.Pods{{}, {Node: &api.Node{}}}).WithGenesis(), upgrade.Decision{}); got != nil {
		t.Errorf("status is %+v before there is a chain", got)
	}
}
