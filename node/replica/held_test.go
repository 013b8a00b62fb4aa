package replica

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/stake"
)

// TestTheOutcomeOfABlockIsKeptWhileTheBlockIs: after many blocks in a height the
// outcomes of evicted ones are dropped, and never that of one that may still be
// decided: without it the replica could not commit the block.
func TestTheOutcomeOfABlockIsKeptWhileTheBlockIs(t *testing.T) {
	t.Parallel()
	forger := keys.FromSeed([32]byte{7, 1})
	set, err := stake.NewSet([]stake.Validator{{
		Address: keys.FromSeed([32]byte{7}).Public(), Stake: 1, Keys: chain.ValidatorKeys{Consensus: forger.Public()},
	}})
	if err != nil {
		t.Fatal(err)
	}
	r := &Replica{core: consensus.New(consensus.Config{}), outcomes: map[chain.Hash]*ledger.Outcome{}}
	r.core.Step(consensus.Begin{Height: 1, Set: set, Params: chain.DefaultParams()})
	b := &chain.Block{Header: chain.Header{ // of round 1, which asks for no proof of the lottery
		Version: chain.HeaderVersion, Height: 1, Round: 1, Forger: set.At(0).Address, Time: 1,
		TxRoot: chain.MerkleRoot(nil), Evidence: chain.MerkleRoot(nil), Set: set.Hash(), NextSet: set.Hash(),
	}}
	hash := b.Header.Hash()
	b.Signature = forger.Sign(chain.HeaderMessage(chain.Hash{}, hash))
	p, err := r.core.Rules().VerifyProposal(&chain.SignedProposal{Height: 1, Round: 1, ValidRound: -1, BlockHash: hash, Block: chain.Encode(b)}, 1)
	if err != nil {
		t.Fatal(err)
	}
	r.core.Step(consensus.ProposalReceived{Proposal: p})

	r.keepOutcome(hash, &ledger.Outcome{})
	for i := range uint64(maxOutcomes) {
		r.keepOutcome(chain.Sum(chain.Uint64(i)), &ledger.Outcome{})
	}
	if r.outcomes[hash] == nil {
		t.Error("a block is held, and its outcome was dropped")
	}
	if len(r.outcomes) != 2 {
		t.Errorf("%d outcomes are kept, want those of the block that is held and of the last one", len(r.outcomes))
	}
}
