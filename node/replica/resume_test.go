package replica

import (
	"math"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

func TestAPermissionToResumeIsUsedOnlyAboveAllThatAnotherProcessMayHaveSigned(t *testing.T) {
	t.Parallel()
	var members []stake.Validator
	for i := range byte(4) {
		own := chain.ValidatorKeys{Consensus: chain.PublicKey{i, 1}, VRF: chain.PublicKey{i, 2}, Peer: chain.PublicKey{i, 3}}
		members = append(members, stake.Validator{Address: chain.Address{i + 1}, Keys: own, Stake: 100})
	}
	set, err := stake.NewSet(members)
	if err != nil {
		t.Fatal(err)
	}

	for _, x := range []struct {
		name                string
		peers               []uint64 // the heights that the other validators have reported
		foreign, above, tip uint64
		want                bool
	}{
		{"the chain has passed the height", []uint64{10, 10, 9}, 20, 20, 22, true},
		{"there is no permission", []uint64{10, 10, 10}, 0, 0, 99, false},
		{"the node is below the height", []uint64{10, 10, 10}, 5, 20, 19, false},
		{"too few blocks show that the key is silent", []uint64{10, 10, 10}, 5, 20, 21, false},
		{"another process has signed above the height", []uint64{10, 10, 10}, 21, 20, 99, false},
		{"too few validators were heard", []uint64{10, 10}, 5, 20, 99, false},
		{"a validator of the quorum is far ahead", []uint64{10, 10, 100}, 5, 20, 99, false},
		{"the height is from a node that lags", []uint64{10, 10, 10}, 5, 6, 12, false},
		{"the chain has passed the quorum's height too", []uint64{10, 10, 10}, 5, 6, 13, true},
		{"the height is the largest number", []uint64{10, 10, 10}, 5, math.MaxUint64, 99, false},
	} {
		var g resumeGate
		g.noteForeign(x.foreign)
		g.noteForeign(0)
		for i, height := range x.peers {
			g.noteReport(members[i].Address, height)
			g.noteReport(members[i].Address, x.tip+2) // a busy chain is always ahead
		}
		if got := g.open(set, x.above, x.tip); got != x.want {
			t.Errorf("%s: resumes %t, want %t", x.name, got, x.want)
		}
	}
}
