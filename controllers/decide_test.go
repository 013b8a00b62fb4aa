package controllers

import (
	"reflect"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/node/chain"
)

func TestDecideDependsOnlyOnItsArguments(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	o, err := r.observe(t.Context(), w.network())
	w.must(err)
	untouched, err := r.observe(t.Context(), w.network())
	w.must(err)
	untouched.treasuryKey = o.treasuryKey // two copies of a key are not deeply equal

	first, _, err := decide(o, carryOver{}, r.Config, w.clock)
	w.must(err)
	second, _, err := decide(o, carryOver{}, r.Config, w.clock)
	w.must(err)

	if !reflect.DeepEqual(first, second) {
		t.Errorf("decided %+v, and then %+v", first, second)
	}
	if !reflect.DeepEqual(o, untouched) { //nolint:govet // without TLS, its only field for an error is nil
		t.Error("decide has changed the observation")
	}
}

func TestTheHeightOfAnUpgradeLeavesTimeToReadOfIt(t *testing.T) {
	t.Parallel()
	start := paceSample{height: 1000, at: time.Unix(0, 0)}
	for name, c := range map[string]struct{ height, want uint64 }{
		"a busy chain gets a minute of blocks": {1100, 1700},
		"an idle chain gets the least notice":  {1000, 1000 + leastNotice},
		"a node that is behind counts as idle": {990, 990 + leastNotice},
	} {
		if got := start.heightAfterNotice(c.height, start.at.Add(10*time.Second)); got != c.want {
			t.Errorf("%s: height %d, want %d", name, got, c.want)
		}
	}
}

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
		o := &observation{
			net:     &v1alpha1.PoSNetwork{},
			pods:    []*podView{{node: c.node}},
			account: &chainclient.Account{Bonds: map[chain.Address]uint64{lost: 7}},
			chain: &chainView{validators: chainclient.Validators{Validators: []chainclient.Validator{
				{Address: pod, Stake: c.inSet, Bonded: c.inSet},
				{Address: lost, Stake: 7, Bonded: 7},
			}}},
		}
		bonds, stays, _ := o.planOtherBonds([]uint64{c.declared})
		unbonds := len(bonds) == 1 && bonds[0].Validator == lost && bonds[0].Wanted == 0
		if unbonds != c.unbonds || (stays == 0) != c.unbonds {
			t.Errorf("%s: bonds %+v and %d of other stake, want to unbond: %v", name, bonds, stays, c.unbonds)
		}
	}
}
