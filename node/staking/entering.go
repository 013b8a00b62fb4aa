package staking

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/stake"
)

// Entering returns the record of a validator that is on its way into the set: the active set or a scheduled one lacks
// it, and it has entered already or may do so. It returns nil for any other account.
func (m *StateView) Entering(a chain.Address) (*ledger.Validator, error) {
	var v ledger.Validator
	if known, err := ledger.Load(m.State, ledger.ValidatorKey(a), &v); err != nil || !known {
		return nil, err
	}

	inAll, inLatest, err := m.membership(a)
	switch {
	case err != nil || inAll || m.Params.Version() < 2:
		return nil, err
	case inLatest:
		return &v, nil
	}

	why, err := ledger.ExclusionReasons(m.State, m.Genesis, nil, []chain.Address{a})
	if err != nil || why[0].Refusal != nil {
		return nil, err
	}
	return &v, nil
}

// membership reports whether a validator is in all sets from the next block on, and whether it is in the last of them.
func (m *StateView) membership(a chain.Address) (inAll, inLatest bool, err error) {
	var sets []ledger.SetEntry
	if err := m.load(ledger.SetsKey(), &sets); err != nil {
		return false, false, err
	}

	_, inLatest = m.Set.Index(a)
	inAll = inLatest
	for _, scheduled := range sets {
		if scheduled.From <= m.Height+1 {
			continue
		}
		set, err := stake.DecodeSet(scheduled.Set)
		if err != nil {
			return false, false, err
		}
		_, inLatest = set.Index(a)
		inAll = inAll && inLatest
	}
	return inAll, inLatest, nil
}
