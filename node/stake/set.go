package stake

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// Validator is a member of a set.
type Validator struct {
	_       struct{} `cbor:",toarray"`
	Address chain.Address
	Keys    chain.ValidatorKeys
	Stake   uint64 // base units; at least 1
}

// Set is the validator set of a height: in ascending order of address, each
// with stake. It never changes once made.
type Set struct {
	validators []Validator
	ends       []uint64 // ends[i] = stake of validators 0..i: where arc i ends
	hash       chain.Hash
}

// MaxValidators caps a set.
const MaxValidators = 1 << 12

// NewSet makes a set of validators in any order. It fails if one is listed twice or has no stake, if the sum exceeds [chain.MaxSupply], and for
// an empty set, which could never decide anything.
func NewSet(validators []Validator) (*Set, error) {
	if len(validators) == 0 {
		return nil, fmt.Errorf("a validator set needs at least one validator with stake")
	}
	if len(validators) > MaxValidators {
		return nil, fmt.Errorf("a validator set of %d: at most %d are allowed", len(validators), MaxValidators)
	}
	s := &Set{validators: slices.Clone(validators)}
	slices.SortFunc(s.validators, func(a, b Validator) int { return bytes.Compare(a.Address[:], b.Address[:]) })
	s.ends = make([]uint64, len(s.validators))
	total := uint64(0)
	for i, v := range s.validators {
		if i > 0 && s.validators[i-1].Address == v.Address {
			return nil, fmt.Errorf("validator %s is listed twice", v.Address)
		}
		if v.Stake == 0 || v.Stake > chain.MaxSupply || total+v.Stake > chain.MaxSupply {
			return nil, fmt.Errorf("validator %s: stake %d is not from 1 to the largest supply", v.Address, v.Stake)
		}
		total += v.Stake
		s.ends[i] = total
	}
	s.hash = chain.Sum(chain.Encode(s.validators))
	return s, nil
}

// GenesisSet is the set of the first height: the validators of a genesis that have bonds, and enough from version 2 on.
func GenesisSet(g *chain.Genesis) (*Set, error) {
	bonded := map[chain.Address]uint64{}
	for _, b := range g.Bonds {
		bonded[b.Validator] += b.Amount
	}
	var members []Validator
	for _, v := range g.Validators {
		if w := bonded[v.Address]; w > 0 && w >= g.Params.Staking.MinStake {
			members = append(members, Validator{Address: v.Address, Keys: v.Keys, Stake: w})
		}
	}
	return NewSet(members)
}

// RecoverySet is the set of the members of a recovery record.
func RecoverySet(r *chain.Recovery) (*Set, error) {
	members := make([]Validator, len(r.Members))
	for i, m := range r.Members {
		members[i] = Validator{Address: m.Address, Keys: m.Keys, Stake: m.Stake}
	}
	return NewSet(members)
}

// DecodeSet reads what [Set.Encode] wrote.
func DecodeSet(b []byte) (*Set, error) {
	var vs []Validator
	if err := chain.Decode(b, &vs, MaxValidators*256); err != nil {
		return nil, fmt.Errorf("read validator set: %w", err)
	}
	s, err := NewSet(vs)
	if err == nil && s.hash != chain.Sum(b) {
		return nil, fmt.Errorf("read validator set: %w: its validators are out of order", chain.ErrEncoding)
	}
	return s, err
}

// Encode is the canonical encoding; [Set.Hash] is its hash.
func (s *Set) Encode() []byte { return chain.Encode(s.validators) }

// Hash names the set; headers carry it.
func (s *Set) Hash() chain.Hash { return s.hash }

// Len is the number of validators.
func (s *Set) Len() int { return len(s.validators) }

// At is validator number i in canonical order.
func (s *Set) At(i int) Validator { return s.validators[i] }

// Total is the sum of stake, T.
func (s *Set) Total() uint64 { return s.ends[len(s.ends)-1] }

// Index finds a validator by address.
func (s *Set) Index(a chain.Address) (int, bool) {
	return slices.BinarySearchFunc(s.validators, a, func(v Validator, a chain.Address) int { return bytes.Compare(v.Address[:], a[:]) })
}

// ByPeer finds a validator by its node key.
func (s *Set) ByPeer(k chain.PublicKey) (int, bool) {
	for i := range s.validators {
		if s.validators[i].Keys.Peer == k {
			return i, true
		}
	}
	return 0, false
}

// SetCache remembers the sets that were decoded last: a chain reads the same few at every block. A nil *SetCache remembers nothing. It is not
// for concurrent use.
type SetCache struct {
	raw  [4][]byte
	sets [4]*Set
	next int
}

// Decode is [DecodeSet], once for the same bytes. It keeps raw, which must not change.
func (m *SetCache) Decode(raw []byte) (*Set, error) {
	if m == nil {
		return DecodeSet(raw)
	}
	for i, known := range m.raw {
		if m.sets[i] != nil && bytes.Equal(known, raw) {
			return m.sets[i], nil
		}
	}
	s, err := DecodeSet(raw)
	if err == nil {
		m.raw[m.next], m.sets[m.next] = raw, s
		m.next = (m.next + 1) % len(m.raw)
	}
	return s, err
}
