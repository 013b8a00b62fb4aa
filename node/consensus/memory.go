package consensus

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
)

// Held is how many of something are kept in memory, and how many may be.
type Held struct {
	What       string
	Count, Max int
}

// MemoryUse lists what is kept in memory, which is bounded whatever peers do.
type MemoryUse []Held

// Check returns an error that names the first bound that is exceeded.
func (m MemoryUse) Check() error {
	for _, h := range m {
		if h.Count > h.Max {
			return fmt.Errorf("%d %s are held, above the bound of %d", h.Count, h.What, h.Max)
		}
	}
	return nil
}

// MemoryUse counts what is kept of the height. A round is kept while it is one of
// the last, the lock's, the valid value's, or among the two highest in which a
// validator has voted.
func (c *Core) MemoryUse() MemoryUse {
	votes, validators := 0, c.rules.Set.Len()
	//arch:orderless a sum
	for _, r := range c.rounds {
		for i := range validators {
			votes += len(r.prevotes.votes[i]) + len(r.precommits.votes[i])
		}
	}
	rounds := keptRounds + 3 + futureRounds*validators
	return MemoryUse{
		{"rounds of the height", len(c.rounds), rounds},
		{"blocks of the height", len(c.blocks), maxBlocks},
		{"votes of the height", votes, 2 * rounds * validators * maxVotes},
		{"peers that were answered", len(c.sent), maxAnswered},
	}
}

// Holds reports whether a block is among the proposed ones that are kept.
func (c *Core) Holds(hash chain.Hash) bool { return c.blocks[hash] != nil }

// ProposedBefore lists the blocks that were proposed in the rounds before one.
func (c *Core) ProposedBefore(round uint64) (blocks []*chain.Block) {
	for _, n := range c.sortedRounds() {
		if p := c.rounds[n].proposal; p != nil && n < round {
			blocks = append(blocks, p.block)
		}
	}
	return blocks
}
