package recovery

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/stake"
)

// Opening returns the record that the block of a height contains, or nil.
func (l *List) Opening(height uint64) *Record {
	return l.last(func(r *Record) bool { return r.BlockHeight() == height })
}

// Governing returns the record under which members vote on a height, or nil.
func (l *List) Governing(height uint64) *Record {
	return l.last(func(r *Record) bool { return r.Governs(height) })
}

// Before returns the last record whose block is at or below a height, or nil. The sets from that block on follow from
// its members.
func (l *List) Before(height uint64) *Record {
	return l.last(func(r *Record) bool { return r.BlockHeight() <= height })
}

// Pending returns the newest record if a chain with this last height lacks its block, and otherwise nil.
func (l *List) Pending(tip uint64) *Record {
	if r := l.Newest(); r.isPendingAt(tip + 1) {
		return r
	}
	return nil
}

// MustBeEmpty reports whether the block of a height has no transactions, and is due at once.
func (l *List) MustBeEmpty(height uint64) bool {
	return l.last(func(r *Record) bool { return r.BlockHeight() <= height && height <= r.EmptyUntil }) != nil
}

// EmptyBlocksLeft returns how many empty blocks still follow a chain with this last height. It is 0 while a record is pending.
func (l *List) EmptyBlocksLeft(tip uint64) uint64 {
	if l.Pending(tip) != nil {
		return 0
	}
	last := tip
	for _, r := range l.Path() {
		last = max(last, r.EmptyUntil)
	}
	return last - tip
}

// SetAt returns the set that the header of a height names. scheduled is the one that the block before has named.
func (l *List) SetAt(height uint64, scheduled *stake.Set) *stake.Set {
	if r := l.Opening(height); r != nil {
		return r.Set
	}
	return scheduled
}

// NextSet returns the hash of the set that the header after h names.
func (l *List) NextSet(h *chain.Header) chain.Hash {
	if r := l.Opening(h.Height + 1); r != nil {
		return r.Set.Hash()
	}
	return h.NextSet
}

// CheckBlock refuses the block of a height if a record names another one.
func (l *List) CheckBlock(height uint64, block chain.Hash) error {
	for _, r := range l.Path() {
		named := block
		if r.Height == height+1 {
			named = r.Parent
		} else if r.Carries(height) {
			named = r.Carried.BlockHash
		}
		if named != block {
			return fmt.Errorf("block %d is %s, and the recovery %s names %s", height, block.Short(), r.ID.Short(), named.Short())
		}
	}
	return nil
}

// VerifyCertificate is [stake.Set.VerifyCertificate] on a chain with these records. set is the one that the block's
// header names.
func (l *List) VerifyCertificate(
	set *stake.Set, genesis chain.Hash, height uint64, block chain.Hash, c *chain.Certificate, known *keys.SignatureCache,
) error {
	_, err := l.Certifier(set, genesis, height, block, c, known)
	return err
}

// Certifier is [List.VerifyCertificate], and also returns the record under which the certificate was signed, or nil.
func (l *List) Certifier(
	set *stake.Set, genesis chain.Hash, height uint64, block chain.Hash, c *chain.Certificate, known *keys.SignatureCache,
) (*Record, error) {
	if err := l.CheckBlock(height, block); err != nil {
		return nil, err
	}

	opening, domain := l.Opening(height), genesis
	if opening != nil {
		if set.Hash() != opening.Set.Hash() {
			return nil, fmt.Errorf("block %d does not name the members of the recovery %s", height, opening.ID.Short())
		}
		domain = opening.ID
	}
	ordinaryErr := set.VerifyCertificate(domain, height, block, c, known)
	if ordinaryErr == nil {
		return opening, nil
	}

	for _, r := range l.Path() {
		if c == nil || !r.Carries(height) {
			continue
		}
		ofMembers, err := r.Set.Reindex(c, set)
		if err == nil && r.Set.VerifyCertificate(r.ID, height, block, ofMembers, known) == nil {
			return r, nil
		}
	}
	return nil, ordinaryErr
}

// CheckChain refuses records that would undo a block of a node. inEffect is the fingerprint of the last record on which
// its blocks and their certificates depend, or zero.
func (l *List) CheckChain(inEffect chain.Hash, tip uint64, block chain.Hash) error {
	later := l.Path()
	if !inEffect.IsZero() {
		i := slices.IndexFunc(later, func(r *Record) bool { return r.ID == inEffect })
		if i < 0 {
			return fmt.Errorf("its blocks follow the recovery %s, which this one does not continue", inEffect.Short())
		}
		later = later[i+1:]
	}

	for _, r := range later {
		if tip >= r.Height && !r.Carries(tip) {
			return fmt.Errorf("it has final blocks up to %d, and the recovery continues from block %d", tip, r.Height-1)
		}
	}
	return l.CheckBlock(tip, block)
}
