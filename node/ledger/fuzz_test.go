package ledger

import (
	"testing"

	"github.com/posnet/posnet/hack/testing/hostile"
	"github.com/posnet/posnet/node/chain"
)

// one is a state of one value, under every key.
type one []byte

func (o one) Get([]byte) ([]byte, error) { return o, nil }

func valueReader[T any](name string, key []byte, sample *T) hostile.Reader {
	return hostile.Reader{
		Name: name, Write: chain.Encode, Samples: [][]byte{chain.Encode(sample)},
		Read: func(b []byte) (any, error) {
			v := new(T)
			if b == nil {
				b = []byte{} // nil means that there is no value
			}
			_, err := Load(one(b), key, v)
			return v, err
		},
	}
}

// valueReaders read what the store gives back.
func valueReaders() []hostile.Reader {
	var a chain.Address
	keys := chain.ValidatorKeys{Consensus: chain.PublicKey{1}, VRF: chain.PublicKey{2}, Peer: chain.PublicKey{3}}
	sets := []SetEntry{{From: 1, Set: make([]byte, 300)}, {From: 9, Set: make([]byte, 200)}}
	params, first := chain.DefaultParams(), chain.ParamsV1()
	earned := Uint128{High: 1 << 40, Low: 7}
	votes := []Ballot{{Voter: a, Decision: chain.Hash{3}, ValidUntil: 1 << 41}}
	return []hostile.Reader{
		valueReader("account", AccountKey(a), &Account{Balance: 1 << 40, Nonce: 7}),
		valueReader("validator", ValidatorKey(a), &Validator{Keys: keys, Bonded: 5, Shares: 5, Registered: 1, Forged: 300}),
		valueReader("validator of version 2", ValidatorKey(a), &Validator{Keys: keys, Bonded: 5, Shares: 5, Record: ValidatorRecord{Missed: 3, Due: 9, Earned: earned}}),
		valueReader("bond", BondKey(a, a), &Bond{Shares: 1 << 33}),
		valueReader("bond of version 2", BondKey(a, a), &Bond{Shares: 1 << 33, Seen: earned}),
		valueReader("unbonding", UnbondingKey(), &Unbonding{First: 3, Next: 900, Past: 1 << 33, Mark: 1 << 34, MarkTime: 1 << 41}),
		valueReader("leaving", UnbondingEntryKey(7), &UnbondingEntry{Height: 9, Staker: a, Validator: a, Amount: 1 << 50}),
		valueReader("votes", BallotsKey(), &votes),
		valueReader("system", SystemKey(), &System{Height: 9, Time: 1 << 40, Seed: chain.Hash{1}, Supply: 1 << 59}),
		valueReader("params", ParamsKey(), &params),
		valueReader("params of version 1", ParamsKey(), &first),
		valueReader("sets", SetsKey(), &sets),
		valueReader("owner", OwnerKey(chain.PublicKey{}), &chain.Address{9}),
	}
}

func TestValuesHoldAgainstHostileInput(t *testing.T) { // measures memory: not in parallel
	for _, r := range valueReaders() {
		r.Check(t)
	}
}

func FuzzValues(f *testing.F) { hostile.FuzzAll(f, valueReaders()) }
