package peers

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

// equalValidators returns a set whose addresses and keys are the numbers from 1 to count.
func equalValidators(t *testing.T, count byte) *stake.Set {
	t.Helper()
	var validators []stake.Validator
	for n := byte(1); n <= count; n++ {
		v := stake.Validator{Address: chain.Address{n}, Stake: chain.UnitsPerPOS}
		v.Keys = chain.ValidatorKeys{Consensus: chain.PublicKey{n}, VRF: chain.PublicKey{n}, Peer: chain.PublicKey{n}}
		validators = append(validators, v)
	}
	set, err := stake.NewSet(validators)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func peer(key byte, height uint64) gossip.Peer {
	return gossip.Peer{Key: chain.PublicKey{key}, Height: height}
}

func TestOnlyPresentValidatorsThatHaveClaimedAHeightMakeAQuorum(t *testing.T) {
	t.Parallel()
	const self, offline = 1, 4
	view := &replica.View{
		Height:     10,
		Set:        equalValidators(t, 4),
		OnlineBy:   map[chain.Address]bool{{1}: true, {2}: true},
		TrailingBy: map[chain.Address]bool{{3}: true},
	}

	for name, c := range map[string]struct {
		peers []gossip.Peer
		want  uint64 // 0: unknown
	}{
		"they are level, or one block ahead": {peers: []gossip.Peer{peer(2, 10), peer(3, 11)}, want: 11},
		"one is further ahead":               {peers: []gossip.Peer{peer(3, 1000), peer(2, 10)}, want: 1000},
		"one has just reconnected":           {peers: []gossip.Peer{peer(2, 10), peer(3, 0)}},
		"one is offline":                     {peers: []gossip.Peer{peer(2, 10), peer(offline, 10)}},
		"one is no validator":                {peers: []gossip.Peer{peer(2, 10), peer(9, 10)}},
	} {
		if got, known := QuorumHeight(c.peers, view, chain.PublicKey{self}); got != c.want || known != (c.want > 0) {
			t.Errorf("%s: got %d and %t, want %d", name, got, known, c.want)
		}
	}
}
