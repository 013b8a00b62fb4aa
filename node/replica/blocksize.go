package replica

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// blockSizer limits the weight of the blocks that this validator forges. On a slow link or machine a large block does not
// reach and convince two thirds of the stake within the timeout of a step, and a round that fails costs more than several smaller
// blocks. So the limit falls to half of a large block whose round failed, and grows slowly while full blocks are decided in time
// (D. Chiu and R. Jain, "Analysis of the Increase and Decrease Algorithms for Congestion Avoidance in Computer Networks", 1989).
// Other validators do not check it.
type blockSizer struct {
	limit int // weight, which is 1 for a plain transfer; 0: that of as many transfers as the chain's parameters allow
}

// smallBlock is the weight up to which a block cannot be the cause of a failed round.
const smallBlock = 500

// maxTxs is how many transactions a new block of some round may have: half as many for each round of the height that failed.
func (s *blockSizer) maxTxs(round uint64, p *chain.Params) int {
	limit := int(p.MaxTxs)
	if s.limit > 0 {
		limit = min(limit, s.limit)
	}
	return max(limit>>min(round, 32), min(limit, smallBlock), int(p.MinTxs))
}

// maxWeight is maxTxs for the sum of their weights, which only the bytes of a block bound in the protocol.
func (s *blockSizer) maxWeight(round uint64, p *chain.Params) int {
	limit := cmp.Or(s.limit, int(p.MaxTxs))
	return max(limit>>min(round, 32), smallBlock, int(p.MinTxs))
}

// decided adapts the limit after a block of some weight was decided. failed are the weights of those proposed in earlier rounds
// of the height: without a large one these failed for another reason, such as a forger that is down.
func (s *blockSizer) decided(weight int, failed []int, p *chain.Params) {
	limit := s.maxWeight(0, p)
	failed = slices.DeleteFunc(failed, func(size int) bool { return size <= smallBlock || size < weight })
	switch {
	case len(failed) > 0:
		limit = min(limit, max(slices.Max(failed), int(p.MaxTxs))) // growth that no block has used does not count
		s.limit = min(limit, max(slices.Min(failed)/2, limit>>len(failed), smallBlock))
	case weight >= limit-max(limit/8, chain.MaxParts+chain.MaxApprovals): // full, as far as whole deals can fill it
		s.limit = limit + limit/16 + 1
	}
}

func weightOf(txs []*chain.SignedTx) (weight int) {
	for _, tx := range txs {
		weight += int(tx.Weight())
	}
	return weight
}

// proposedWeights are the weights of blocks that may be invalid. Bytes that are no transaction count as 1.
func proposedWeights(blocks []*chain.Block) []int {
	weights := make([]int, len(blocks))
	for i, b := range blocks {
		for _, raw := range b.Txs {
			weight := uint64(1)
			if tx, err := chain.DecodeTx(raw); err == nil {
				weight = tx.Weight()
			}
			weights[i] += int(weight)
		}
	}
	return weights
}
