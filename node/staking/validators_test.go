package staking_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
)

func TestTheCodeOfANoteTellsAFullSetFromOtherObstacles(t *testing.T) {
	t.Parallel()
	const pos = chain.UnitsPerPOS
	solo := httpapitest.New(t, func(g *chain.Genesis) {
		g.Params.MaxBytes = 64 << 10
		g.Bonds[0].Amount = 100_000 * pos // so that it forges alone
		for i := range ledger.MaxSetSize(&g.Params) - 1 {
			key := func(n byte) [32]byte {
				return keys.FromSeed([keys.SeedSize]byte{n, byte(i), byte(i >> 8)}).Public()
			}
			address, own := key(0), chain.ValidatorKeys{Consensus: key(1), VRF: key(2), Peer: key(3)}
			g.Validators = append(g.Validators, chain.GenesisValidator{Address: address, Keys: own})
			g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: address, Validator: address, Amount: 2 * pos})
		}
	})

	// Each round bonds 1 POS more to the spare validator: from none to more than the lightest member has.
	for bonded, want := range []string{api.NoteExcluded, api.NoteSetFull, api.NoteSetFull, api.NoteMayEnter} {
		all, err := solo.Validators(t.Context(), 0)
		require.NoError(t, err)
		spare := all.Validators[slices.IndexFunc(all.Validators, func(v api.Validator) bool { return v.Address == solo.Spare })]
		if spare.NoteCode != want {
			t.Errorf("with %d POS, the note %q has the code %q, want %q", bonded, spare.Note, spare.NoteCode, want)
		}

		stake := chain.Tx{Kind: chain.TxStake, Nonce: uint64(bonded + 1), To: solo.Spare, Amount: pos, Fee: 1000, ValidUntil: 1000}
		solo.ForgeWith([][]byte{solo.Sign(solo.Faucet, stake)})
	}
}
