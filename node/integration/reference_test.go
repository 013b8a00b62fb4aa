package integration

import (
	"crypto/sha256"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/reference"
	"github.com/posnet/posnet/node/ledger/tree"
)

// The reference, which follows docs/protocol.md alone, comes, from the blocks of a real network, to the state that its headers name.
func TestTheReferenceFollowsARealChain(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 3, func(p *chain.Params) {
		p.MinFee, p.BlockReward, p.MaxIdle, p.SetDelay, p.EvidenceMaxAge = 10, 1007, 100, 2, 5
		p.Staking.Unbonding, p.Staking.CommissionPermille = 200, 100
	})
	for i := range 3 {
		network.start(i)
	}
	var n struct{ Address chain.Address }
	network.get(1, "node", &n)
	send := func(nonce uint64, tx chain.Tx) {
		tx.Nonce, tx.Fee, tx.ValidUntil = nonce, 10, chain.FirstTime<<4
		network.sign(0, tx, "?wait=final")
	}
	send(1, chain.Tx{Kind: chain.TxStake, To: n.Address, Amount: 12345})
	send(2, chain.Tx{Kind: chain.TxAdjust, To: n.Address, Payload: chain.TargetPayload(99)})
	send(3, chain.Tx{Kind: chain.TxTransfer, To: n.Address, Amount: 1})
	last := network.height(0) + 20 // and what left is paid
	network.eventually("more blocks", func() bool { return network.height(0) >= last })

	c := network.client(0)
	b, err := reference.Open(network.genesis)
	if err != nil {
		t.Fatal(err)
	}
	for height := uint64(1); height <= last; height++ {
		raw, err := c.RawBlock(t.Context(), height, time.Second)
		if err != nil {
			t.Fatal(err)
		}
		block, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
		if err != nil {
			t.Fatal(err)
		}
		if err := b.Add(block); err != nil {
			t.Fatal(err)
		}
		if root := rootOf(t, b.State()); root != block.Header.State {
			t.Fatalf("after block %d the reference has the state root %s, its header has %s", height, root, block.Header.State)
		}
	}
	if len(b.Queue) != 1 {
		t.Errorf("%d times stake left, want once", len(b.Queue))
	}
}

func rootOf(t *testing.T, state map[string][]byte) chain.Hash {
	t.Helper()
	var all []tree.Update
	for key, value := range state {
		all = append(all, tree.Update{Key: ledger.TreeKey([]byte(key)), ValueHash: sha256.Sum256(value)})
	}
	root, _, err := tree.NewFlat(nil).Apply(tree.NoVersion, 0, all)
	if err != nil {
		t.Fatal(err)
	}
	return root
}
