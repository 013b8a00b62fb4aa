package mempool_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/mempool"
)

func TestOnlyTransactionsOfOwnClientsAreTimedFromTheirFirstSubmission(t *testing.T) {
	t.Parallel()
	alice, bob := newUser(1), newUser(2)
	state := newModel()
	state.balance[alice.addr], state.balance[bob.addr] = 1_000_000, 1_000_000
	now := uint64(1000)
	var took []uint64
	p := newPool(t, state, func(c *mempool.Config) {
		c.Now = func() uint64 { return now }
		c.OnFinal = func(millis uint64) { took = append(took, millis) }
	})

	own := row(alice, bob, 1, 2, 10)
	first := p.AddOwn(own[:1])[0]
	now += 300
	second := p.AddOwn(own)[1] // repeats the first
	ofPeer := mustAdd(t, p, row(bob, alice, 1, 1, 10)[0])
	now += 50

	state.nonce[alice.addr], state.nonce[bob.addr] = 2, 1
	err := committed(p, 1, 0, []chain.Hash{first.ID, second.ID, ofPeer.ID}, []chain.Address{alice.addr, bob.addr})
	if want := []uint64{350, 50}; err != nil || !slices.Equal(took, want) {
		t.Errorf("they took %v ms (%v), want %v", took, err, want)
	}
}
