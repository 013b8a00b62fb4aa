// Package catchup brings a node that is behind to the tip: it fetches final blocks with their commit certificates from peers and passes them
// on, in order, to be verified and applied.
//
// [Engine] decides everything and has no clock, so that the simulator runs it too; [Catchup] gives it the real clock and real peers. What both
// have in common with joining by snapshot is in package fetch.
//
// # What peers are trusted with
//
// What a peer claims to have is a hint where to ask, and nothing else. A block counts when its certificate verifies under the validator set
// that this node has itself reached, so blocks are applied strictly one after the other: each may change the set of those that follow. A peer
// that brings something wrong is blamed; one that fails, stalls or brings nothing cools down, but only briefly if all do. Peers that
// delivered before are asked first, whatever others claim.
//
// # How it is fast
//
// Several batches of blocks are fetched at once, from different peers where there are any, while the first is being applied:
//
//	applied ─────►│ batch 1: being applied │ batch 2: here │ batch 3: requested │ …
//
// The blocks of a batch are passed on together, so that they can share one sync of the disk.
//
// When the batch that is needed next is late, another peer is asked for it too, and the first answer counts (a hedged request). If that one
// brings only a part, the others still count for what remains, so no peer slows a node down by bringing one block at a time just before
// another peer would.
//
// A request lasts as long as its bytes arrive. On a thin link, the batches become smaller, and hedged requests wait longer (pace.go). One
// that is no faster than the first is cancelled ([fetch.Tracker.Compare]).
//
// A peer that joined by snapshot has no blocks below some height, and reports that: it is not asked for them. A peer that is a single block
// ahead is asked only if consensus does not bring that block in a moment.
//
// # Bounds
//
// At most [Window] batches of [BatchBlocks] blocks are held or wanted, each brought by one answer of at most [MaxAnswerBytes]; at most
// [MaxRequests] requests are unanswered, at most [fetch.PerPeer] of them with one peer; at most [fetch.MaxScores] peers have a score.
// [Engine.Check] verifies these. While a block is being applied, [Catchup] keeps at most MaxRequests further answers waiting.
package catchup
