package reference

import (
	"bytes"
	"encoding/binary"
	"maps"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// The state of a chain is pairs of a key and a value: section 14.

// Value is the value of a key in the state; nil: there is none.
func (b *Ledger) Value(key []byte) []byte {
	about := key[1:]
	switch key[0] {
	case 'a':
		if a := b.Accounts[chain.Address(about)]; a != nil {
			return a.encode()
		}
	case 'v':
		if v := b.Validators[chain.Address(about)]; v != nil {
			return v.encode()
		}
	case 'b':
		if bond := b.Bonds[Bonding{chain.Address(about[:32]), chain.Address(about[32:])}]; bond != nil {
			return bond.encode()
		}
	case 'u':
		if n := binary.BigEndian.Uint64(about); n < uint64(len(b.Queue)) {
			l := b.Queue[n]
			return chain.Encode([]any{l.Height, l.Staker, l.Validator, l.Amount.Uint64()})
		}
	case 'q':
		if b.Version > 1 {
			return chain.Encode([]any{uint64(b.First), uint64(len(b.Queue)), b.Past, b.Mark, b.MarkTime})
		}
	case 'd':
		return b.votes()
	case 'k':
		for a, v := range b.Validators {
			if slices.Contains(roles(v.Keys), chain.PublicKey(about)) {
				return chain.Encode(a)
			}
		}
	case 's':
		return b.system()
	case 'p':
		return chain.Encode(b.Next)
	case 't':
		return b.sets()
	}
	return b.valueV3(key[0], about)
}

// State is all of the state, by key.
func (b *Ledger) State() map[string][]byte {
	keys := append(b.keysV3(), "q", "d", "s", "p", "t")
	for a := range b.Accounts {
		keys = append(keys, "a"+string(a[:]))
	}
	for a, v := range b.Validators {
		keys = append(keys, "v"+string(a[:]))
		for _, key := range roles(v.Keys) {
			keys = append(keys, "k"+string(key[:]))
		}
	}
	for name := range b.Bonds {
		keys = append(keys, "b"+string(name.Validator[:])+string(name.Staker[:]))
	}
	for n := range b.Queue {
		keys = append(keys, "u"+string(chain.Uint64(uint64(n))))
	}
	state := map[string][]byte{}
	for _, key := range keys {
		if value := b.Value([]byte(key)); value != nil {
			state[key] = value
		}
	}
	return state
}

// Fields of versions 2 and 3 are omitted while all of them are 0.

func (a *Account) encode() []byte {
	fields := []any{a.Balance.Uint64(), a.Nonce}
	if a.Serial != 0 {
		fields = append(fields, a.Serial)
	}
	return chain.Encode(fields)
}

func (b *Ledger) system() []byte {
	fields := []any{b.Height, b.Time, b.Seed, b.Supply.Uint64()}
	if b.Version >= 3 {
		fields = append(fields, []any{b.Version, b.Pot.Uint64()})
	}
	return chain.Encode(fields)
}

func (v *Validator) encode() []byte {
	fields := []any{v.Keys, v.Bonded.Uint64(), v.Shares.Uint64(), v.Registered, v.JailedAt, v.Forged}
	barred := uint64(0)
	if v.Suspended {
		barred = 1
	}
	if v.Missed != 0 || v.Suspended || !v.Due.IsZero() || !v.Earned.IsZero() {
		fields = append(fields, []any{v.Missed, barred, v.Due.Uint64(), halves(v.Earned)})
	}
	return chain.Encode(fields)
}

func (b *Bond) encode() []byte {
	fields := []any{b.Shares.Uint64()}
	if !b.Seen.IsZero() {
		fields = append(fields, halves(b.Seen))
	}
	return chain.Encode(fields)
}

// halves writes a number below 2^128 as two.
func halves(a Int) []uint64 { return []uint64{a.Over(two64).Uint64(), a.Mod(two64).Uint64()} }

func (b *Ledger) sets() []byte {
	pairs := []any{}
	for _, s := range b.Sets {
		pairs = append(pairs, []any{s.From, s.Set.Encode()})
	}
	return chain.Encode(pairs)
}

func (b *Ledger) votes() []byte {
	if b.Votes == nil {
		return nil
	}
	voters := slices.SortedFunc(maps.Keys(b.Votes), func(x, y chain.Address) int { return bytes.Compare(x[:], y[:]) })
	list := []any{}
	for _, a := range voters {
		list = append(list, []any{a, b.Votes[a].For, b.Votes[a].ValidUntil})
	}
	return chain.Encode(list)
}
