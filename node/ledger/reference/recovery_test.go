package reference_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger/reference"
	"github.com/posnet/posnet/node/stake"
)

// The ledger leaves these rules to the replica, so its tests cannot compare them.
func TestTheBlockOfARecordMustFollowTheHaltedChainAndBeEmpty(t *testing.T) {
	t.Parallel()
	type blocks = []*chain.Block // from height 1
	for name, c := range map[string]struct {
		change func(*chain.Recovery, blocks)
		want   string
	}{
		"as specified":         {func(*chain.Recovery, blocks) {}, ""},
		"of another chain":     {func(r *chain.Recovery, _ blocks) { r.Genesis[0]++ }, "another chain"},
		"of another parent":    {func(r *chain.Recovery, _ blocks) { r.Parent[0]++ }, "follows other blocks"},
		"not the carried one":  {func(r *chain.Recovery, _ blocks) { r.Carried.BlockHash[0]++ }, "follows other blocks"},
		"one block late":       {func(r *chain.Recovery, _ blocks) { r.Carried = nil }, "its block is 2"},
		"with another set":     {func(_ *chain.Recovery, b blocks) { b[2].Header.Set[0]++ }, "does not name its members"},
		"with a transaction":   {func(_ *chain.Recovery, b blocks) { b[2].Txs = [][]byte{{0}} }, "block 3 has transactions"},
		"with one in the skip": {func(_ *chain.Recovery, b blocks) { b[3].Txs = [][]byte{{0}} }, "block 4 has transactions"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b, r, all := recoveredChain(t)
			c.change(r, all)
			all[2].Evidence = [][]byte{chain.Encode(r)}

			var got string
			for _, block := range all {
				if err := b.Add(block); err != nil {
					got = err.Error()
					break
				}
			}
			if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
				t.Errorf("got the error %q, want %q", got, c.want)
			}
		})
	}
}

// recoveredChain returns a new ledger, a record that carries block 2, and blocks 1 to 4 without evidence.
func recoveredChain(t *testing.T) (*reference.Ledger, *chain.Recovery, []*chain.Block) {
	t.Helper()
	key := func(n byte) chain.PublicKey { return keys.FromSeed([32]byte{n}).Public() }
	member := chain.RecoveryValidator{
		Address: chain.Address(key(1)), Stake: 1000 * chain.UnitsPerPOS,
		Keys: chain.ValidatorKeys{Consensus: key(2), VRF: key(3), Peer: key(4)},
	}
	g := &chain.Genesis{
		Params:     chain.DefaultParams(),
		Validators: []chain.GenesisValidator{{Address: member.Address, Keys: member.Keys}},
		Bonds:      []chain.GenesisBond{{Staker: member.Address, Validator: member.Address, Amount: member.Stake}},
	}
	b, err := reference.Open(g)
	if err != nil {
		t.Fatal(err)
	}

	r := &chain.Recovery{
		Genesis: g.Hash(), Height: 2, Parent: chain.Hash{1}, Carried: &chain.Certificate{Height: 2, BlockHash: chain.Hash{2}},
		Round: 2, AcceptLoss: true, EmptyUntil: 4, Members: []chain.RecoveryValidator{member}, Reason: "lost",
	}
	set, err := stake.RecoverySet(r)
	if err != nil {
		t.Fatal(err)
	}
	var all []*chain.Block
	for parent := range byte(4) {
		all = append(all, &chain.Block{Header: chain.Header{
			Version: 2, Height: uint64(parent) + 1, Parent: chain.Hash{parent}, Round: 2, Forger: member.Address, Set: set.Hash(),
		}})
	}
	return b, r, all
}
