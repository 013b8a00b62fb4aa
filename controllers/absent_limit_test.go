package controllers

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
)

// withFormerLimit is a network whose genesis has just been stored as release 0.8.0 makes it, and the hash of that.
func withFormerLimit(t *testing.T, spec string) (*fakeCluster, string) {
	t.Helper()
	w := newFakeCluster(t, spec)
	r, stored := w.operator(), &corev1.ConfigMap{}
	for range 10 {
		w.must(w.reconcile(r))
		if w.get(desired.GenesisName(testName), stored) {
			break
		}
		w.kubernetes()
	}
	g, err := chain.ParseGenesis([]byte(stored.Data[desired.GenesisFile]))
	w.must(err)
	if g.Params.Staking.AbsentLimit != 100_000 {
		t.Fatalf("a new chain has the limit %d", g.Params.Staking.AbsentLimit)
	}

	g.Params.Staking.AbsentLimit = 1000
	file, err := g.MarshalFile()
	w.must(err)
	hash := g.Hash().String()
	w.loseGenesis()
	clear(w.stored)
	w.must(w.api.Create(t.Context(), desired.GenesisConfigMap(w.network(), file, hash)))

	n := w.network()
	n.Status.GenesisHash = hash
	w.must(w.api.Status().Update(t.Context(), n))
	return w, hash
}

func TestAChainWithTheFormerAbsentLimitKeepsItWithoutComplaint(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		spec string
		lost bool
	}{
		"without staking":              {spec: `{}`},
		"with a defaulted limit":       {spec: `{params: {staking: {minStake: "2", absentLimit: 1000}}}`},
		"lost before any node read it": {spec: `{}`, lost: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, hash := withFormerLimit(t, c.spec)
			if c.lost {
				w.loseGenesis()
			}
			w.kubernetes()

			r := w.operator()
			w.untilReady(r)
			w.wantRest(r)
			w.wantNoProblem()
			if s := w.network().Status; s.GenesisHash != hash || s.Reason != v1alpha1.ReasonStable || !w.adopted[hash] {
				t.Errorf("the network is %s with the genesis %s, want %s", s.Reason, s.GenesisHash, hash)
			}
			if got := eventsWith(r, "Warning"); len(got) > 0 && !c.lost {
				t.Errorf("the operator warns: %q", got)
			}
		})
	}
}
