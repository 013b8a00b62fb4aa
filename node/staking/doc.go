// Package staking explains the state to users: what an account has bonded, earned and unbonding and until when, why a validator is not in the
// set, and the open proposals. It only reads what the ledger wrote, and answers in the types of the API.
package staking

import (
	"fmt"
	"math/bits"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/stake"
)

// StateView is the state of a chain after its last block.
type StateView struct {
	State   ledger.Reader
	Genesis chain.Hash
	Height  uint64       // of that block
	Time    uint64       // of that block, Unix milliseconds
	Now     uint64       // Unix milliseconds: the clock, or the time of the block if that is later
	Pace    uint64       // milliseconds from one block to the next, lately; 0: unknown
	Params  chain.Params // for the next block
	Set     *stake.Set   // of the next block
}

// Commission is the part of a block's income that its forger keeps, in permille. In version 1 that is all.
func Commission(p *chain.Params) uint64 {
	if p.Version() < 2 {
		return 1000
	}
	return p.Staking.CommissionPermille
}

func (m *StateView) load(key []byte, into any) error {
	found, err := ledger.Load(m.State, key, into)
	if err == nil && !found {
		err = fmt.Errorf("state value %q is missing: the data directory is damaged", key[:1])
	}
	return err
}

// after is how long so many blocks take, in milliseconds.
func (m *StateView) after(blocks uint64) uint64 {
	hi, ms := bits.Mul64(blocks, m.Pace)
	if hi > 0 {
		return latest
	}
	return min(ms, latest)
}

// latest is the latest time that is shown: the end of the year 9999.
const latest = 253_402_300_799_999
