package treasury

import (
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
)

func TestStakeOfAValidatorWithoutAPodIsUnbondedOnlyAfterAllPodsHaveJoined(t *testing.T) {
	t.Parallel()
	pod, lost := chain.Address{1}, chain.Address{2}
	for name, c := range map[string]struct {
		node     *chainclient.Node
		inSet    uint64 // the stake of the pod that counts
		declared uint64
		unbonds  bool
	}{
		"the pod is in the set":        {&chainclient.Node{Address: pod}, 10, 10, true},
		"the pod is to have no stake":  {&chainclient.Node{Address: pod}, 0, 0, true},
		"the pod has yet to join":      {&chainclient.Node{Address: pod}, 0, 10, false},
		"the pod's address is unknown": {nil, 0, 0, false},
	} {
		o := &view.Observation{
			Network: &v1alpha1.PoSNetwork{},
			Pods:    []*view.Pod{{Node: c.node}},
			Account: &chainclient.Account{Bonds: map[chain.Address]uint64{lost: 7}},
			Chain: &view.Chain{Validators: chainclient.Validators{Validators: []chainclient.Validator{
				{Address: pod, Stake: c.inSet, Bonded: c.inSet},
				{Address: lost, Stake: 7, Bonded: 7},
			}}},
		}
		in := &Input{Cluster: o.Cluster(), Validators: o.Validators(), Chain: o.Chain, Account: o.Account}
		bonds, stays, _ := in.planOtherBonds([]uint64{c.declared})
		unbonds := len(bonds) == 1 && bonds[0].Validator == lost && bonds[0].Wanted == 0
		if unbonds != c.unbonds || (stays == 0) != c.unbonds {
			t.Errorf("%s: bonds %+v and %d of other stake, want to unbond: %v", name, bonds, stays, c.unbonds)
		}
	}
}
