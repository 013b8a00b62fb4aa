package reference

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

// room is the largest size of a set with which its certificate leaves room in a block, and the future sets fit one value.
func room(p *chain.Params) int {
	return int(min(4096, p.MaxBytes/160, (1<<23)/(p.SetDelay+2)/160))
}

// join adds a validator with its first stake to the set, in version 1. Members that left in the same block still take up room.
func (b *Ledger) join(validator chain.Address) error {
	b.Members[validator] = true
	taken := len(b.Members)
	for i, before := 0, b.Sets[len(b.Sets)-1].Set; i < before.Len(); i++ {
		if !b.Members[before.At(i).Address] {
			taken++
		}
	}
	if taken > room(&b.Next) {
		return chain.Refuse(chain.RefusedNotValidator, "the validator set is full")
	}
	return nil
}

// enter lets a validator join the latest set: section 7.
func (b *Ledger) enter(validator chain.Address) error {
	v := b.Validators[validator]
	switch {
	case v == nil:
		return chain.Refuse(chain.RefusedNoEntry, "%s is not a validator", validator)
	case b.Members[validator]:
		return chain.Refuse(chain.RefusedNoEntry, "it is a member already")
	case v.Suspended:
		return chain.Refuse(chain.RefusedNoEntry, "it is barred")
	case v.Bonded.Less(N(b.Next.Staking.MinStake)):
		return chain.Refuse(chain.RefusedNoEntry, "it has %s, and a member needs %d", v.Bonded, b.Next.Staking.MinStake)
	case v.JailedAt != 0 && !b.over(v.JailedAt):
		return chain.Refuse(chain.RefusedNoEntry, "it was jailed in block %d", v.JailedAt)
	}
	if len(b.Members) >= room(&b.Next) {
		lightest := b.lightest()
		if !b.weight(lightest).Less(v.Bonded) {
			return chain.Refuse(chain.RefusedNoEntry, "the set is full, and no member has less")
		}
		delete(b.Members, lightest)
	}
	b.Members[validator] = true
	delete(b.recovered, validator)
	v.JailedAt, v.Missed = 0, 0
	return nil
}

// lightest is the member with the least weight, of equals the one with the highest address.
func (b *Ledger) lightest() (found chain.Address) {
	for a := range b.Members {
		if found.IsZero() {
			found = a
		}
		weight, lowest := b.weight(a), b.weight(found)
		if weight.Less(lowest) || !lowest.Less(weight) && bytes.Compare(a[:], found[:]) > 0 {
			found = a
		}
	}
	return found
}

// leave removes a validator from the latest set, unless it is the last one.
func (b *Ledger) leave(validator chain.Address) error {
	if b.Members[validator] && len(b.Members) == 1 {
		return chain.Refuse(chain.RefusedLast, "%s is the last member of the validator set", validator)
	}
	delete(b.Members, validator)
	return nil
}

// weigh gives a validator the weight that is bonded to it.
func (b *Ledger) weigh(validator chain.Address) error {
	delete(b.recovered, validator)
	return b.leaveIfLight(validator)
}

// leaveIfLight removes a member with too little weight.
func (b *Ledger) leaveIfLight(validator chain.Address) error {
	if !b.weight(validator).Less(N(b.Next.Staking.MinStake)) {
		return nil
	}
	return b.leave(validator)
}

// punish burns stake of a validator that contradicted itself, and jails it: section 11. The signatures were verified before.
func (b *Ledger) punish(e *chain.Evidence) error {
	one, _, err := e.Claims(b.genesis)
	if err != nil {
		return err
	}
	v := b.Validators[e.Validator]
	switch {
	case one.Height > b.Height || one.Height < b.evidence:
		return fmt.Errorf("evidence of height %d: block %d takes that of %d and later", one.Height, b.Height, b.evidence)
	case v == nil || v.JailedAt != 0:
		return fmt.Errorf("evidence of height %d: %s is jailed, or not a validator", one.Height, e.Validator)
	}
	if err := b.leave(e.Validator); err != nil {
		return err
	}
	burnt := v.Bonded.Permille(b.Params.SlashPermille)
	v.Bonded, v.JailedAt = v.Bonded.Minus(burnt), b.Height
	b.burn(burnt)
	return nil
}

// latest is the latest set, each member with its weight.
func (b *Ledger) latest() *stake.Set {
	var members []stake.Validator
	for a := range b.Members {
		members = append(members, stake.Validator{Address: a, Keys: b.Validators[a].Keys, Stake: b.weight(a).Uint64()})
	}
	set, err := stake.NewSet(members)
	if err != nil {
		panic(fmt.Sprintf("reference: block %d leaves no validator set: %v", b.Height, err))
	}
	return set
}

// changeSet records from which height the latest set acts, and drops past sets.
func (b *Ledger) changeSet() {
	if set := b.latest(); set.Hash() != b.Sets[len(b.Sets)-1].Set.Hash() {
		b.Sets = append(b.Sets, SetFrom{b.Height + b.Params.SetDelay, set})
	}
	for len(b.Sets) > 1 && b.Sets[1].From <= b.Height {
		b.Sets = b.Sets[1:]
	}
}

// SetOf is the validator set of a height, from the last block's on.
func (b *Ledger) SetOf(height uint64) *stake.Set {
	set := b.Sets[0].Set
	for _, s := range b.Sets {
		if s.From <= height {
			set = s.Set
		}
	}
	return set
}

// miss counts the absence of a validator that won the first round and neither forged nor signed the previous block.
func (b *Ledger) miss(h *chain.Header, certificate *chain.Certificate) {
	if b.Version == 1 {
		return
	}
	b.Validators[h.Forger].Missed = 0
	limit := b.Params.Staking.AbsentLimit
	if h.Round != 1 || limit == 0 {
		return
	}
	set := b.SetOf(h.Height)
	winner := set.At(set.Winner(b.Seed, h.Height, 0)).Address
	v := b.Validators[winner]
	if b.signed(certificate, winner) {
		v.Missed = 0
		return
	}
	v.Missed++
	if v.Missed >= limit && len(b.Members) > 1 {
		delete(b.Members, winner)
	}
}

// signed reports whether a validator signed the certificate of the previous block.
func (b *Ledger) signed(c *chain.Certificate, validator chain.Address) bool {
	if c == nil {
		return false
	}
	set := b.SetOf(b.Height - 1)
	signers, err := c.Indices(set.Len())
	i, member := set.Index(validator)
	return err == nil && member && slices.Contains(signers, i)
}
