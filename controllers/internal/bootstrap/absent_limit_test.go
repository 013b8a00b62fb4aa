package bootstrap_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/chain"
)

// withFormerLimit is a network whose genesis has just been stored as release 0.8.0 makes it, and the hash of that.
func withFormerLimit(t *testing.T, spec string) (*fakecluster.Cluster, string) {
	t.Helper()
	w := fakecluster.New(t, spec)
	r, stored := w.Operator(), &corev1.ConfigMap{}
	for range 10 {
		w.Must(w.Reconcile(r))
		if w.Get(desired.GenesisName(fakecluster.Name), stored) {
			break
		}
		w.Kubernetes()
	}
	g, err := chain.ParseGenesis([]byte(stored.Data[desired.GenesisFile]))
	w.Must(err)
	if g.Params.Staking.AbsentLimit != 100_000 {
		t.Fatalf("a new chain has the limit %d", g.Params.Staking.AbsentLimit)
	}

	g.Params.Staking.AbsentLimit = 1000
	file, err := g.MarshalFile()
	w.Must(err)
	hash := g.Hash().String()
	w.LoseGenesis()
	clear(w.StoredGeneses)
	w.Must(w.API.Create(t.Context(), desired.GenesisConfigMap(w.Network(), file, hash)))

	n := w.Network()
	n.Status.GenesisHash = hash
	w.Must(w.API.Status().Update(t.Context(), n))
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
				w.LoseGenesis()
			}
			w.Kubernetes()

			r := w.Operator()
			w.UntilReady(r)
			w.WantRest(r)
			w.WantNoProblem()
			if s := w.Network().Status; s.GenesisHash != hash || s.Reason != v1alpha1.ReasonStable || !w.Adopted[hash] {
				t.Errorf("the network is %s with the genesis %s, want %s", s.Reason, s.GenesisHash, hash)
			}
			if got := fakecluster.EventsWith(r, "Warning"); len(got) > 0 && !c.lost {
				t.Errorf("the operator warns: %q", got)
			}
		})
	}
}
