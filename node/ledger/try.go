package ledger

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

// DryRunner try transactions on the decided state. Clients cause them before their signatures are verified, so one has to cost less than a
// signature: what all need is read once for each block. The zero value is ready to use, for one chain and one goroutine at a time.
type DryRunner struct {
	sets   stake.SetCache
	system []byte     // the value of the state that next continues from
	next   *execution // is only copied
}

// Try returns an error unless the effect of a transaction is possible on the decided state. It checks neither nonce, fee and amount of its
// sender nor its signatures and who agrees, which a pool checks itself.
func (m *DryRunner) Try(r Reader, genesis chain.Hash, t *chain.Tx) error {
	x, err := m.begin(r, genesis)
	if err != nil {
		return err
	}
	if x.version < 2 && t.Kind == chain.TxStake {
		var v Validator
		if _, err := Load(r, ValidatorKey(t.To), &v); err != nil {
			return err
		}
		if v.JailedAt != 0 { // which a block may contain
			return chain.Refuse(chain.RefusedNotValidator, "%s contradicted itself and is jailed permanently, so this stake would be lost: choose another validator", t.To)
		}
	}
	return x.effect(t)
}

// begin is [next], and reuses what the last trial has read if there was no block since.
func (m *DryRunner) begin(r Reader, genesis chain.Hash) (*execution, error) {
	system, err := r.Get(SystemKey())
	if err != nil {
		return nil, fmt.Errorf("read state %q: %w", SystemKey(), err)
	}
	if m.next == nil || !bytes.Equal(system, m.system) {
		x, err := next(r, genesis, &m.sets)
		if err != nil {
			return nil, err
		}
		m.next, m.system = x, bytes.Clone(system)
	}
	x := *m.next
	x.state, x.weights = newOverlay(r, 2), map[chain.Address]uint64{}
	return &x, nil
}

// Exclusion is why a validator cannot enter the set.
type Exclusion struct {
	Refusal *chain.Refusal // nil if it can
	SetFull bool           // it could enter a set with room
}

// ExclusionReasons returns why each of some accounts cannot enter the validator set in the block after the decided
// state. From version 2 on.
func ExclusionReasons(r Reader, genesis chain.Hash, sets *stake.SetCache, some []chain.Address) ([]Exclusion, error) {
	x, err := next(r, genesis, sets)
	if err != nil {
		return nil, err
	}
	why := make([]Exclusion, len(some))
	for i, a := range some {
		clear(x.weights) // each is independent

		var v Validator
		err := x.loadCandidate(a, &v)
		if err == nil {
			err = x.takePlace(a, v)
			why[i].SetFull = err != nil
		}
		if err != nil && !errors.As(err, &why[i].Refusal) {
			return nil, err
		}
	}
	return why, nil
}
