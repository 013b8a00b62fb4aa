package reference

import (
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

// A recovery record replaces the validator set: section 19. Whether the owners have adopted it cannot be seen in the blocks.

// recoverChain begins the block of a record.
func (b *Ledger) recoverChain(r *chain.Recovery, h *chain.Header) error {
	members, err := membersOf(r)
	if err != nil {
		return err
	}
	if err := b.checkOpens(r, h, members); err != nil {
		return err
	}
	b.emptyUntil = max(b.emptyUntil, r.EmptyUntil)

	next := b.nextWeights(r)
	for _, heir := range r.Heirs {
		i, _ := members.Index(heir.Address)
		if err := b.inherit(heir, members.At(i).Keys); err != nil {
			return err
		}
	}
	for _, removed := range r.Removed {
		if b.Validators[removed.Address] == nil {
			return fmt.Errorf("the removed %s is not a validator", removed.Address)
		}
		b.Validators[removed.Address].Suspended = true
	}
	for _, m := range r.Members {
		if v := b.Validators[m.Address]; v == nil || v.Keys != m.Keys {
			return fmt.Errorf("the member %s is not a validator with these keys", m.Address)
		}
	}

	b.replaceSets(members, next)
	return nil
}

func membersOf(r *chain.Recovery) (*stake.Set, error) {
	var members []stake.Validator
	for _, m := range r.Members {
		members = append(members, stake.Validator{Address: m.Address, Keys: m.Keys, Stake: m.Stake})
	}
	return stake.NewSet(members)
}

// checkOpens requires that a header is that of the record's block.
func (b *Ledger) checkOpens(r *chain.Recovery, h *chain.Header, members *stake.Set) error {
	height, follows := r.Height, h.Parent == r.Parent
	if r.Carried != nil {
		height, follows = r.Height+1, h.Parent == r.Carried.BlockHash && b.parent == r.Parent
	}

	switch {
	case r.Genesis != b.genesis:
		return errors.New("it is of another chain")
	case h.Height != height:
		return fmt.Errorf("its block is %d", height)
	case !follows:
		return errors.New("it follows other blocks")
	case h.Round < r.Round:
		return fmt.Errorf("round %d is before its first round %d", h.Round, r.Round)
	case h.Set != members.Hash():
		return errors.New("the header does not name its members")
	}
	return nil
}

// nextWeights has the members whose next weight is not 0.
func (b *Ledger) nextWeights(r *chain.Recovery) map[chain.Address]Int {
	lostOf := map[chain.Address]chain.Address{}
	for _, heir := range r.Heirs {
		lostOf[heir.Address] = heir.Lost
	}

	next := map[chain.Address]Int{}
	for _, m := range r.Members {
		source, isHeir := lostOf[m.Address]
		if !isHeir {
			source = m.Address
		}
		if b.Members[source] {
			next[m.Address] = b.weight(source)
		}
	}
	return next
}

// inherit registers an heir, and moves the bonds of its lost validator to it.
func (b *Ledger) inherit(heir chain.Heir, k chain.ValidatorKeys) error {
	lost := b.Validators[heir.Lost]
	if lost == nil || b.Validators[heir.Address] != nil {
		return fmt.Errorf("%s is not a validator, or its heir %s is one", heir.Lost, heir.Address)
	}
	if err := checkUsable(heir.Address); err != nil {
		return err
	}
	if err := b.checkNewKeys(heir.Address, k); err != nil {
		return err
	}

	copied := N(0)
	for _, staker := range heir.Stakers {
		bond := b.Bonds[Bonding{heir.Lost, staker}]
		if bond == nil || bond.Shares.IsZero() {
			continue
		}
		b.Bonds[Bonding{heir.Address, staker}] = new(*bond)
		copied = copied.Plus(bond.Shares)
		bond.Shares = N(0)
	}
	if !copied.Minus(lost.Shares).IsZero() {
		return fmt.Errorf("the listed stakers of %s have %s of its %s shares", heir.Lost, copied, lost.Shares)
	}

	b.Validators[heir.Address] = &Validator{
		Keys: k, Registered: b.Height, Bonded: lost.Bonded, Shares: lost.Shares, Due: lost.Due, Earned: lost.Earned,
	}
	lost.Bonded, lost.Shares, lost.Due = N(0), N(0), N(0)
	return nil
}

// replaceSets lets the members act at once, and gives them their next weights in the latest set.
func (b *Ledger) replaceSets(members *stake.Set, next map[chain.Address]Int) {
	var earlier []SetFrom
	for _, s := range b.Sets {
		if s.From < b.Height {
			earlier = append(earlier, s)
		}
	}
	b.Sets = slices.Concat(earlier, []SetFrom{{b.Height, members}})

	if len(next) == 0 {
		for i := range members.Len() {
			next[members.At(i).Address] = N(members.At(i).Stake)
		}
	}
	b.Members, b.recovered = map[chain.Address]bool{}, next
	for a := range next {
		b.Members[a] = true
	}
}

// weight is that of a member in the latest set.
func (b *Ledger) weight(member chain.Address) Int {
	if weight, ok := b.recovered[member]; ok {
		return weight
	}
	return b.Validators[member].Bonded
}
