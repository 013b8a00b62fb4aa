package faults_test

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
)

func TestAChainReachesVersion3AndTradesAmongThieves(t *testing.T) {
	t.Parallel()
	p := chain.ParamsV1()
	cfg := sim.Config{
		Seed: 1, Nodes: 4, Heights: 100, CalmHeights: 5, TxEvery: 200, Params: &p,
		Upgrade: 2, Version3: 5, UpgradeWithin: 2000,
		Faults: []sim.Fault{find(t, "thieves"), find(t, "invalid-block-theft"), find(t, "altered-approvals")},
	}
	res := must(t, cfg)

	for kind := chain.TxDeal; kind <= chain.TxTake; kind++ {
		if res.Kinds[kind.String()] == 0 {
			t.Errorf("no %s became final: %v", kind, res.Kinds)
		}
	}
	for _, f := range cfg.Faults {
		if res.Fired[f.Name] == 0 {
			t.Errorf("%s was never injected", f.Name)
		}
	}
}

func TestAValidatorWithOtherKeysEntersByItsNodeKey(t *testing.T) {
	t.Parallel()
	entered := false
	must(t, sim.Config{
		Seed: 1, Nodes: 4, Heights: 30, FaultLeast: 30_000, Params: quick(), Version3: 1,
		Faults: []sim.Fault{find(t, "validator-changes-keys"), find(t, "equivocating-voter")},
		Decided: func(_ *sim.Node, d replica.FinalBlock) {
			for _, tx := range d.Outcome.Txs {
				entered = entered || tx.Tx.Kind == chain.TxEnter && tx.Signature.IsZero()
			}
		},
	})
	if !entered {
		t.Error("no validator entered without the key of its account")
	}
}
