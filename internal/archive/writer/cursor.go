package writer

import (
	"fmt"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/archive/wire"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

const branchAdvice = "if a recovery has given up that block, the writer needs the recovery's file"

// cursor is the last block that the writer has verified, or has found in the listing.
type cursor struct {
	height uint64
	hash   chain.Hash // zero at height 0
	// nextSet is the hash of the next height's validators. A name does not tell it: it is zero until the block has been
	// fetched again, or at height 0 until the genesis has.
	nextSet chain.Hash
}

func (c cursor) knowsNextSet() bool { return !c.nextSet.IsZero() }

// needed is the height of the first block to fetch.
func (c cursor) needed() uint64 {
	if c.knowsNextSet() || c.height == 0 {
		return c.height + 1
	}
	return c.height
}

// advance verifies the blocks of an answer. It returns those before the first invalid one, and the cursor after them.
func (c cursor) advance(a *archive.Archive, answer *wire.Blocks) ([]archive.Block, cursor, error) {
	blocks, err := decodeAnswer(a, answer, c.needed())
	if err != nil {
		return nil, c, err
	}
	sets, err := setsOf(answer)
	if err != nil {
		return nil, c, err
	}

	for i := range blocks {
		b := &blocks[i]
		if err := c.check(a, b, sets[b.Header.Set]); err != nil {
			return blocks[:i], c, withRecoveryAdvice(a, blocks[i:], err)
		}
		c = cursor{height: b.Header.Height, hash: b.Hash, nextSet: a.Recoveries().NextSet(&b.Header)}
	}
	return blocks, c, nil
}

// check verifies the block that the cursor needs. set may be nil.
func (c cursor) check(a *archive.Archive, b *archive.Block, set *stake.Set) error {
	h := &b.Header
	switch {
	case !c.knowsNextSet() && b.Hash != c.hash:
		return fmt.Errorf("its block %d is %s, and the archive's is %s: %s", h.Height, b.Hash.Short(), c.hash.Short(), branchAdvice)
	case c.knowsNextSet() && h.Parent != c.hash:
		return fmt.Errorf("its block %d does not follow the archive's block %d: %s", h.Height, c.height, branchAdvice)
	case c.knowsNextSet() && h.Set != c.nextSet:
		return fmt.Errorf("its block %d names other validators than block %d does", h.Height, c.height)
	}
	return checkFinal(a, b, set)
}

// decodeAnswer returns the blocks of an answer, which must begin at a height. It verifies no signature.
func decodeAnswer(a *archive.Archive, answer *wire.Blocks, from uint64) ([]archive.Block, error) {
	blocks, err := a.DecodeBlocks(answer.Blocks, answer.Certificate)
	if err != nil {
		return nil, err
	}
	if first := blocks[0].Header.Height; first != from {
		return nil, fmt.Errorf("it sent block %d instead of %d", first, from)
	}
	return blocks, nil
}

// setsOf returns the validator sets of an answer by their hashes.
func setsOf(answer *wire.Blocks) (map[chain.Hash]*stake.Set, error) {
	sets := map[chain.Hash]*stake.Set{}
	for _, raw := range answer.Sets {
		set, err := stake.DecodeSet(raw)
		if err != nil {
			return nil, err
		}
		sets[set.Hash()] = set
	}
	return sets, nil
}

// checkFinal is [archive.Archive.CheckFinal] for a set that may be nil.
func checkFinal(a *archive.Archive, b *archive.Block, set *stake.Set) error {
	if set == nil {
		return fmt.Errorf("it sent block %d without its validators", b.Header.Height)
	}
	return a.CheckFinal(b, set)
}

// withRecoveryAdvice explains that blocks are refused because the user has not named a record. That is in the first of
// them, or in the second if it carries the first.
func withRecoveryAdvice(a *archive.Archive, refused []archive.Block, cause error) error {
	for _, b := range refused[:min(2, len(refused))] {
		decoded, err := chain.DecodeBlock(b.Raw, chain.MaxBlockBytes)
		if err != nil {
			return cause
		}
		record := decoded.Recovery()
		if record != nil && a.Recoveries().Find(record.Fingerprint()) == nil {
			return fmt.Errorf("its block %d has the recovery %s, whose file the writer was not given with --recovery",
				b.Header.Height, record.Fingerprint())
		}
	}
	return cause
}
