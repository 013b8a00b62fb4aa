// Package continuity decides whether the pods of a network still have its one chain.
//
// [Compare] checks their blocks against each other, and against a block that the operator has recorded. [Loss] says
// whether the chain, or the quorum that could continue it, is gone. Neither reads a cluster or a clock.
package continuity

import (
	"cmp"
	"slices"
	"strings"

	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// Pod is a pod whose node answers, and has the network's genesis.
type Pod struct {
	Ordinal int32
	// First and Height are those of its oldest and newest block. Height is 0 if it has none.
	First, Height uint64
	// Loading means that it opens its store or fetches the chain, so that its height is about to rise.
	Loading bool
	// Emptied means that it cannot vote, because it has lost the record of what its keys signed.
	Emptied bool
	// Stake is that of its validator, in base units.
	Stake uint64
}

func (p Pod) has(height uint64) bool { return max(p.First, 1) <= height && height <= p.Height }

// Block is a final block. Its hash is zero if only the height is known.
type Block struct {
	Height uint64
	Hash   chain.Hash
}

// Query asks a pod for the hash of its block at a height.
type Query struct {
	Ordinal int32
	Height  uint64
}

// Fetch returns the answers to queries in their order, with a zero hash for each that has failed.
type Fetch func([]Query) []chain.Hash

// RecordState is what the pods have at the height of the recorded block.
type RecordState int

const (
	// RecordUnchecked means that no pod has reached that height, or that the request has failed.
	RecordUnchecked RecordState = iota
	// RecordPassed means that a pod has reached that height, but the block is pruned or its hash was not recorded.
	RecordPassed
	// RecordConfirmed means that the most advanced pod with a block of that height has the recorded one.
	RecordConfirmed
	// RecordReplaced means that it has another.
	RecordReplaced
)

// Comparison is the result of [Compare].
type Comparison struct {
	// Sides are the ordinals of the pods, grouped by their block at a height where they differ; nil if none differ.
	Sides [][]int32
	// Complete means that every pod with blocks could be compared with the others.
	Complete bool
	Record   RecordState
}

// Compare checks the newest block of each pod at the next more advanced pod that has not pruned it. A hash covers all
// earlier blocks, so about two queries for each pod show whether all are on one chain, however far some lag.
func Compare(pods []Pod, recorded Block, fetch Fetch) Comparison {
	known := hashes{fetch: fetch, byQuery: map[Query]chain.Hash{}}
	withBlocks := slices.DeleteFunc(slices.Clone(pods), func(p Pod) bool { return p.Height == 0 })
	answering := known.loadTips(withBlocks)

	var tips, checks []Query
	for i, p := range answering {
		ahead := queriesAt(answering[i+1:], p.Height)
		if len(ahead) > 0 {
			tips = append(tips, Query{p.Ordinal, p.Height})
			checks = append(checks, ahead[0])
		}
	}
	known.load(checks)

	result := Comparison{Complete: len(checks) >= len(withBlocks)-1, Record: known.checkRecord(answering, recorded)}
	for i, check := range checks {
		switch hash := known.byQuery[check]; {
		case hash.IsZero():
			result.Complete = false
		case hash != known.byQuery[tips[i]] && result.Sides == nil:
			result.Sides = known.sides(queriesAt(withBlocks, check.Height))
		}
	}
	return result
}

// Disagreement describes the sides, or is empty. It names no height, since each new text is a write of the status.
func (c Comparison) Disagreement() string {
	if c.Sides == nil {
		return ""
	}
	var names []string
	for _, side := range c.Sides {
		names = append(names, policy.Names(side))
	}
	return "the pods are on different chains, with different blocks at the same height: " + strings.Join(names, " against ")
}

// queriesAt returns a query for each pod that has the block of a height.
func queriesAt(pods []Pod, height uint64) (queries []Query) {
	for _, p := range pods {
		if p.has(height) {
			queries = append(queries, Query{p.Ordinal, height})
		}
	}
	return queries
}

// hashes are the answers of one comparison. No query is sent twice.
type hashes struct {
	fetch   Fetch
	byQuery map[Query]chain.Hash
}

func (h hashes) load(queries []Query) {
	missing := slices.DeleteFunc(slices.Clone(queries), func(q Query) bool {
		_, sent := h.byQuery[q]
		return sent
	})
	for i, hash := range h.fetch(missing) {
		h.byQuery[missing[i]] = hash
	}
}

// loadTips asks each pod for its newest block, and returns those that answer, the lowest first.
func (h hashes) loadTips(pods []Pod) []Pod {
	var tips []Query
	for _, p := range pods {
		tips = append(tips, Query{p.Ordinal, p.Height})
	}
	h.load(tips)

	answering := slices.DeleteFunc(slices.Clone(pods), func(p Pod) bool {
		return h.byQuery[Query{p.Ordinal, p.Height}].IsZero()
	})
	slices.SortStableFunc(answering, func(a, b Pod) int {
		return cmp.Or(cmp.Compare(a.Height, b.Height), cmp.Compare(b.First, a.First))
	})
	return answering
}

// checkRecord looks for the recorded block. The pods are sorted by height.
func (h hashes) checkRecord(pods []Pod, recorded Block) RecordState {
	if Highest(pods) < recorded.Height {
		return RecordUnchecked
	}
	holders := queriesAt(pods, recorded.Height)
	if len(holders) == 0 || recorded.Hash.IsZero() {
		return RecordPassed
	}

	query := holders[len(holders)-1]
	h.load([]Query{query})
	switch h.byQuery[query] {
	case chain.Hash{}:
		return RecordUnchecked
	case recorded.Hash:
		return RecordConfirmed
	}
	return RecordReplaced
}

// sides groups the pods by their answers.
func (h hashes) sides(queries []Query) (sides [][]int32) {
	h.load(queries)
	positions := map[chain.Hash]int{}
	for _, q := range queries {
		hash := h.byQuery[q]
		if i, seen := positions[hash]; seen {
			sides[i] = append(sides[i], q.Ordinal)
		} else if !hash.IsZero() {
			positions[hash] = len(sides)
			sides = append(sides, []int32{q.Ordinal})
		}
	}
	return sides
}

// Highest returns the height of the most advanced pod, or 0.
func Highest(pods []Pod) (height uint64) {
	for _, p := range pods {
		height = max(height, p.Height)
	}
	return height
}
