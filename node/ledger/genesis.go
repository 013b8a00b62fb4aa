package ledger

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger/tree"
	"github.com/posnet/posnet/node/stake"
)

// FromGenesis is the state of height 0. It fails if a key of the genesis is
// not usable.
func FromGenesis(g *chain.Genesis) (*Outcome, error) {
	if err := g.Check(); err != nil {
		return nil, fmt.Errorf("genesis: %w", err)
	}
	state := newOverlay(empty{}, 0)
	sys := System{Time: g.Time, Seed: stake.GenesisSeed(g.Hash())}
	for i, a := range g.Accounts {
		if err := keys.CheckPublicKey(a.Address); err != nil {
			return nil, fmt.Errorf("genesis accounts[%d] %s: %w", i, a.Address, err)
		}
		state.putAccount(a.Address, Account{Balance: a.Balance})
		sys.Supply += a.Balance
	}
	for i, v := range g.Validators {
		for _, k := range []chain.PublicKey{chain.PublicKey(v.Address), v.Keys.Consensus, v.Keys.VRF, v.Keys.Peer} {
			if err := keys.CheckPublicKey(k); err != nil {
				return nil, fmt.Errorf("genesis validators[%d] %s: key %s: %w", i, v.Address, k, err)
			}
		}
		if err := registerValidator(state, v.Address, &v.Keys, Validator{}); err != nil {
			return nil, fmt.Errorf("genesis validators[%d]: %w", i, err)
		}
	}
	for i, b := range g.Bonds {
		if err := keys.CheckPublicKey(b.Staker); err != nil {
			return nil, fmt.Errorf("genesis bonds[%d] staker %s: %w", i, b.Staker, err)
		}
		s, err := loadBond(state, b.Staker, b.Validator)
		if err == nil {
			err = s.add(b.Amount)
		}
		if err != nil {
			return nil, fmt.Errorf("genesis bonds[%d]: %w", i, err)
		}
		s.store(state)
		sys.Supply += b.Amount
	}
	set, err := stake.GenesisSet(g)
	if err != nil {
		return nil, fmt.Errorf("genesis: %w", err)
	}
	if room := MaxSetSize(&g.Params); set.Len() > room {
		return nil, fmt.Errorf("genesis: %d validators have stake: with these maxBytes and setDelay at most %d may", set.Len(), room)
	}
	state.put(SystemKey(), sys)
	state.put(ParamsKey(), g.Params)
	state.put(SetsKey(), []SetEntry{{From: 1, Set: set.Encode()}})
	if g.Params.Version() > 1 {
		state.put(UnbondingKey(), Unbonding{MarkTime: g.Time})
	}
	out := &Outcome{System: sys, Params: g.Params, Next: set}
	out.Changes, out.Slots = state.changes()
	out.State, out.Tree, err = tree.NewFlat(nil).Apply(tree.NoVersion, 0, updates(out.Changes))
	if err != nil {
		return nil, fmt.Errorf("genesis: %w", err)
	}
	return out, nil
}

type empty struct{}

func (empty) Get([]byte) ([]byte, error) { return nil, nil }
