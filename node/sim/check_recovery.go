package sim

import (
	"maps"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/reference"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
)

// A recovery changes none of the checks. A block that any honest node has decided must stay in the chain, also if that
// node is lost. Only a record that accepts a loss lets the checkers forget blocks, and only those that no member has.

// RecoveryTotals count what has happened in runs that lose their quorum.
type RecoveryTotals struct {
	Final     int `json:"final"`     // records in final blocks
	Carried   int `json:"carried"`   // of those, with a carried block
	Rescued   int `json:"rescued"`   // of those, with one that had been final only on nodes that are not members
	Replanned int `json:"replanned"` // of the final ones, those that replace an earlier record or follow a pending one
	WithLoss  int `json:"withLoss"`  // of the final ones, those that accept a loss
	Lost      int `json:"lost"`      // blocks that those have lost
	Refused   int `json:"refused"`   // files that nodes have refused
}

// Add adds the figures of another run.
func (t *RecoveryTotals) Add(other RecoveryTotals) {
	t.Final += other.Final
	t.Carried += other.Carried
	t.Rescued += other.Rescued
	t.Replanned += other.Replanned
	t.WithLoss += other.WithLoss
	t.Lost += other.Lost
	t.Refused += other.Refused
}

// history is what the checkers keep in a run that may lose its quorum.
type history struct {
	blocks    []replica.FinalBlock      // each as it was first decided
	deciders  map[uint64]*Node          // by height: the node that decided it first
	lossy     map[uint64]chain.Hash     // by height: the record that accepts a loss, under which it was decided
	lastVotes map[votesUnder]chain.Vote // the last that has left a node
}

// votesUnder are the votes of one node under one list of records.
type votesUnder struct {
	node *Node
	list *recovery.List
}

// ExpectRecoveries prepares the checkers for a run that loses its quorum, and gives the owners time to recover it.
func (s *Simulation) ExpectRecoveries() {
	s.history = &history{deciders: map[uint64]*Node{}, lossy: map[uint64]chain.Hash{}, lastVotes: map[votesUnder]chain.Vote{}}
}

// OnFinal calls see with each block when an honest node decides it first.
func (s *Simulation) OnFinal(see func(replica.FinalBlock)) { s.finals = append(s.finals, see) }

// noteFirstDecision records a block that no honest node had decided before.
func (n *Node) noteFirstDecision(d replica.FinalBlock) {
	for _, see := range n.finals {
		see(d)
	}
	if n.history == nil {
		return
	}
	height := d.Block.Header.Height
	n.history.blocks = append(n.history.blocks, d)
	n.history.deciders[height] = n

	record, totals := n.Recoveries.Opening(height), &n.result.Recoveries
	if record == nil {
		return
	}
	totals.Final++
	if record.Carried != nil {
		totals.Carried++
		if first := n.history.deciders[record.Height]; first != nil && !record.HasMember(first.Address()) {
			totals.Rescued++
		}
	}
	previous := n.Recoveries.Find(record.Previous)
	followsPending := previous != nil && previous.Governs(record.Height)
	if followsPending || len(record.Replaces) > 0 {
		totals.Replanned++
	}
	if record.AcceptLoss {
		totals.WithLoss++
	}
}

// acceptLoss settles a conflict between a block of this node and another branch, if a record that accepts a loss has
// caused it. The machines of the abandoned branch are destroyed, as the manual demands. That may be this node.
func (n *Node) acceptLoss(height uint64, block chain.Hash) {
	if n.history == nil {
		return
	}
	first, known := n.blocks[height]
	conflicts := known && first != block
	if lossy, ok := n.history.lossy[height]; ok && conflicts && n.Recoveries.Find(lossy) == nil {
		n.Lose()
		return
	}
	record := n.Recoveries.Governing(height)
	if record == nil || !record.AcceptLoss || known && !conflicts {
		return
	}

	n.history.lossy[height] = record.ID
	others := slices.DeleteFunc(slices.Clone(n.Nodes), func(other *Node) bool {
		return other == n || other.Gone || other.Height < height
	})
	memberHasIt := slices.ContainsFunc(others, func(other *Node) bool {
		return record.HasMember(other.Address()) && other.Recoveries.Find(record.ID) != nil
	})
	if !conflicts || memberHasIt {
		return
	}
	for _, other := range others {
		other.Lose()
	}
	n.forgetFrom(height)
}

// forgetFrom takes the checkers and the clients back to the block below a height.
func (n *Node) forgetFrom(height uint64) {
	n.Logf("the blocks from %d on are lost", height)
	before := len(n.blocks)
	maps.DeleteFunc(n.blocks, func(h uint64, _ chain.Hash) bool { return h >= height })
	maps.DeleteFunc(n.paidAt, func(_ string, h uint64) bool { return h >= height })
	maps.DeleteFunc(n.history.lossy, func(h uint64, _ chain.Hash) bool { return h > height })
	n.result.Recoveries.Lost += before - len(n.blocks)
	n.history.blocks = slices.DeleteFunc(n.history.blocks, func(d replica.FinalBlock) bool { return d.Block.Header.Height >= height })

	n.Reference, _ = reference.Open(n.Genesis) // it has succeeded before
	n.audit, n.Paid = reference.NewAudit(), nil
	n.lottery = lottery{won: map[chain.Address]share{}}
	for _, d := range n.history.blocks {
		n.lottery.check(n, d)
		n.checkReference(d)
	}
	for _, client := range n.load.all {
		client.final = n.Reference.Accounts[client.key.Public()].Nonce
		client.nonce = client.final
	}
}

// checkRounds: votes under a record come after all that its members have cast before. Otherwise the highest lock would
// not be the latest.
func (n *Node) checkRounds(v *chain.Vote) {
	if n.history == nil {
		return
	}
	n.history.lastVotes[votesUnder{n, n.Recoveries}] = *v
	record := n.Recoveries.Governing(v.Height)
	if record == nil {
		return
	}

	overlaps := false
	for by, earlier := range n.history.lastVotes {
		isBefore := record.HasMember(by.node.Address()) && by.list.Find(record.ID) == nil
		overlaps = overlaps || isBefore && earlier.Height == v.Height && earlier.Round >= record.Round
	}
	if overlaps {
		n.ReportViolation("recovery: %s votes under %s, a member of which had reached its first round before", n.Name, record.ID.Short())
	}
}
