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

func holdingReader() hostile.Reader {
	return hostile.Reader{
		Name:    "holding",
		Samples: [][]byte{(&Holding{Amount: 1 << 50, Frozen: true}).encode()},
		Write:   func(v any) []byte { return v.(*Holding).encode() },
		Read: func(b []byte) (any, error) {
			h, err := ReadHolding(one(append([]byte{}, b...)), chain.Address{}, 1, &Asset{})
			return &h, err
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
		valueReader("account of version 3", AccountKey(a), &Account{Balance: 1 << 40, Nonce: 7, Serial: 300}),
		valueReader("system of version 3", SystemKey(), &System{Height: 9, Protocol: Protocol{Version: 3, Pot: 1 << 40}}),
		valueReader("keys", KeysKey(a), &chain.Keys{Pay: 1, Admin: 2, Keys: []chain.Address{{1}, {2}}}),
		valueReader("ticket", TicketKey(a, chain.FirstTicket), &Ticket{ID: chain.Hash{1}, Height: 1 << 33}),
		valueReader("name", TicketKey(a, chain.FirstTicket), &Ticket{Height: 9, Name: chain.Tag{2}, Content: chain.Tag{3}, Unpaid: 300}),
		valueReader("cancelled name", TicketKey(a, chain.FirstTicket), &Ticket{Height: 9, Name: chain.Tag{2}}),
		valueReader("invoice", InvoiceKey(chain.Hash{1}), &Invoice{Height: 1 << 33, Owner: chain.Tag{4}}),
		valueReader("invoice without an owner", InvoiceKey(chain.Hash{1}), &Invoice{Height: 9}),
		valueReader("asset", AssetKey(1<<16), &Asset{Issuer: a, Name: []byte("EURB"), Decimals: 2, Limit: 1 << 60, Control: 2}),
		holdingReader(),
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
