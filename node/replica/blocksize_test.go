package replica

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
)

func TestBlocksShrinkWhileTheyFailRoundsAndGrowAgain(t *testing.T) {
	t.Parallel()
	params := chain.DefaultParams()
	allowed := int(params.MaxTxs)
	var s blockSizer
	if s.decided(allowed, nil, &params); s.maxTxs(0, &params) != allowed {
		t.Fatal("a block that was decided in time changed something")
	}
	if s.decided(allowed, []int{0, smallBlock}, &params); s.maxTxs(0, &params) != allowed {
		t.Fatal("rounds that failed without a large block made blocks smaller")
	}
	s.decided(allowed, []int{allowed}, &params)
	half := s.maxTxs(0, &params)
	if half != allowed/2 {
		t.Fatalf("after a round that failed with a block of %d the next has at most %d", allowed, half)
	}
	if s.decided(half/2, nil, &params); s.maxTxs(0, &params) != half {
		t.Fatal("a block that was not full says nothing about larger ones")
	}
	blocks := 0
	for ; s.maxTxs(0, &params) < allowed; blocks++ {
		if blocks == 100 {
			t.Fatalf("blocks do not grow: at most %d", s.maxTxs(0, &params))
		}
		s.decided(s.maxTxs(0, &params), nil, &params)
	}
	if blocks < 5 {
		t.Errorf("blocks are back at the size that failed after %d", blocks)
	}
}

// Each round that failed halves a block, down to the size that is not to blame. The next height begins with what was in time.
func TestBlocksShrinkWithEachRoundThatFails(t *testing.T) {
	t.Parallel()
	params := chain.DefaultParams()
	var s blockSizer
	for round, want := range map[uint64]int{0: 5000, 1: 2500, 2: 1250, 3: 625, 4: smallBlock, 40: smallBlock, 1 << 63: smallBlock} {
		if got := s.maxTxs(round, &params); got != want {
			t.Errorf("round %d: at most %d, want %d", round, got, want)
		}
	}
	for _, c := range []struct {
		before int
		failed []int
		want   int
	}{
		{0, []int{5000}, 2500},
		{0, []int{5000, 2500}, 1250},
		{0, []int{5000, 0, 100, 2500}, 1250}, // a small one failed for another reason
		{2500, []int{5000}, 2500},            // another forger's
		{1000, []int{smallBlock + 1}, smallBlock},
		{smallBlock, []int{3000}, smallBlock},
	} {
		s := blockSizer{limit: c.before}
		if s.decided(1, c.failed, &params); s.maxTxs(0, &params) != c.want {
			t.Errorf("from %d, after %v failed: at most %d, want %d", c.before, c.failed, s.maxTxs(0, &params), c.want)
		}
	}
	params.MinTxs, params.MaxTxs = 3, 200
	if got := s.maxTxs(9, &params); got != 200 {
		t.Errorf("blocks of 200 shrink to %d: they are not what makes rounds fail", got)
	}
	params.MinTxs, params.MaxTxs = 4000, 5000
	if got := s.maxTxs(9, &params); got != 4000 {
		t.Errorf("at most %d, and a block needs 4000", got)
	}
}

// Whatever happens, a block may have what makes it valid, and no more than is allowed.
func TestTheBlockSizeKeepsToTheParameters(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		params := chain.DefaultParams()
		params.MaxTxs = rapid.Uint64Range(1, 10_000).Draw(t, "maxTxs")
		params.MinTxs = rapid.Uint64Range(1, params.MaxTxs).Draw(t, "minTxs")
		var s blockSizer
		sizes := rapid.IntRange(0, int(params.MaxTxs))
		for range rapid.IntRange(0, 60).Draw(t, "blocks") {
			s.decided(sizes.Draw(t, "txs"), rapid.SliceOfN(sizes, 0, 3).Draw(t, "failed"), &params)
			most := s.maxTxs(rapid.Uint64Range(0, 50).Draw(t, "round"), &params)
			if most < int(params.MinTxs) || most > int(params.MaxTxs) || most < min(smallBlock, int(params.MaxTxs)) {
				t.Fatalf("at most %d transactions, with parameters from %d to %d", most, params.MinTxs, params.MaxTxs)
			}
		}
	})
}

func TestBlocksOfDealsGrowAndShrinkByWeight(t *testing.T) {
	t.Parallel()
	params := chain.DefaultParams()
	const dealWeight = chain.MaxParts + 1

	s := blockSizer{limit: smallBlock}
	for range 60 {
		s.decided(s.maxWeight(0, &params)/dealWeight*dealWeight, nil, &params)
	}
	grown := s.maxWeight(0, &params)
	if grown < 2*int(params.MaxTxs) || s.maxTxs(0, &params) != int(params.MaxTxs) {
		t.Fatalf("full blocks of whole deals lead to a weight of %d and %d transactions", grown, s.maxTxs(0, &params))
	}
	if got := s.maxWeight(1, &params); got != grown/2 {
		t.Errorf("round 1 allows a weight of %d, want %d", got, grown/2)
	}

	s.decided(grown/2, []int{grown}, &params)
	if got := s.maxWeight(0, &params); got != grown/2 {
		t.Errorf("after a failed round the weight is %d, want %d", got, grown/2)
	}
}

func TestABlockWeighsItsPartsAndApprovals(t *testing.T) {
	t.Parallel()
	part := chain.Part{From: chain.Address{1}, To: chain.Address{2}, Amount: 1}
	payload := chain.DealPayload([]chain.Part{part, part})
	deal := &chain.SignedTx{
		Tx:        chain.Tx{Kind: chain.TxDeal, From: part.From, Nonce: 1, ValidUntil: 1, Payload: payload},
		Approvals: []chain.Approval{{Account: part.From, Key: part.From}},
	}

	if got := weightOf([]*chain.SignedTx{deal, deal}); got != 6 {
		t.Errorf("two deals weigh %d, want 6", got)
	}
	if got := proposedWeights([]*chain.Block{{Txs: [][]byte{chain.Encode(deal), {0}}}}); got[0] != 4 {
		t.Errorf("a deal and a malformed transaction weigh %d, want 4", got[0])
	}
}
