package sim

import (
	"bytes"
	"maps"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
)

// released checks a frame before it leaves a process.
func (n *Node) released(kind byte, payload []byte) {
	if n.cfg.Log != nil {
		n.remember(kind, payload)
	}
	n.checkEquivocation(kind, payload)
	if kind == replica.FrameState {
		n.checkBounds()
	}
	if n.cfg.Released != nil {
		n.cfg.Released(n, kind, payload)
	}
}

// decided checks a block that is final and durable on a node.
func (n *Node) decided(d replica.FinalBlock) {
	n.note('d', n.Index, d.Hash[:])
	n.Height = max(n.Height, d.Block.Header.Height)
	n.acceptLoss(d.Block.Header.Height, d.Hash)
	if n.honest() && !n.Gone { // what others decide proves nothing
		n.checkAgreement(d)
		n.lottery.check(n, d)
		n.checkReference(d)
	}
	n.checkBounds()
	if n.cfg.Decided != nil {
		n.cfg.Decided(n, d)
	}
}

// rememberedHeights is how many heights [Simulation].blocks covers: no node lags that far behind.
const rememberedHeights = 5000

// checkAgreement: honest nodes never decide two blocks at a height, and compute the same state for each.
func (n *Node) checkAgreement(d replica.FinalBlock) {
	h := &d.Block.Header
	if first, known := n.blocks[h.Height]; !known {
		n.firstDecision(d)
		n.noteFirstDecision(d)
	} else if first != d.Hash {
		n.ReportViolation("agreement: height %d is block %s on %s and block %s on another node", h.Height, d.Hash.Short(), n.Name, first.Short())
	}
	if d.Outcome.State != h.State {
		n.ReportViolation("agreement: %s computed the state root %s for height %d, the block says %s", n.Name, d.Outcome.State.Short(), h.Height, h.State.Short())
	}
}

// firstDecision records a block that no honest node had decided before.
func (s *Simulation) firstDecision(d replica.FinalBlock) {
	h := &d.Block.Header
	s.blocks[h.Height] = d.Hash
	delete(s.blocks, h.Height-min(h.Height, rememberedHeights))
	if parent, known := s.blocks[h.Height-1]; known && parent != h.Parent {
		s.ReportViolation("agreement: the parent of height %d is block %s, decided was %s", h.Height, h.Parent.Short(), parent.Short())
	}
	s.result.Transfers += uint64(len(d.Block.Txs))
	if d.Block.Recovery() == nil {
		s.result.Evidence += len(d.Block.Evidence)
	}
	if d.Certificate.Round > 0 {
		s.result.Rounds++
	}
	if s.recoveryFrom > 0 && h.Height >= s.recoveryFrom && d.Certificate.Round > s.roundLimit {
		s.ReportViolation("liveness: height %d needed round %d although the faults have ended: expected at most %d", h.Height, d.Certificate.Round, s.roundLimit)
	}
	for _, tx := range d.Outcome.Txs {
		s.result.Kinds[tx.Tx.Kind.String()]++
		s.countName(&tx.Tx)
	}
	if h.Version == 2 && s.version2From == 0 {
		s.version2From = h.Height
	}
	s.checkOrders(h.Height, d.Outcome.Txs)
	s.load.final(d.Outcome.Txs)
	s.Logf("height %d is final: block %s of round %d, decided in round %d, %d transactions, %d pieces of evidence",
		h.Height, d.Hash.Short(), h.Round, d.Certificate.Round, len(d.Block.Txs), len(d.Block.Evidence))
}

// checkDurability: what a node has called final is there after every restart.
func (n *Node) checkDurability() {
	tip, err := n.Store.Tip()
	if err != nil || tip.Height < n.Height {
		n.ReportViolation("durability: %s had decided height %d and starts again at %d (%v)", n.Name, n.Height, tip.Height, err)
		return
	}
	n.acceptLoss(tip.Height, tip.Hash)
	if first, known := n.blocks[tip.Height]; known && first != tip.Hash && n.honest() && !n.Gone {
		n.ReportViolation("durability: %s starts with block %s at height %d, decided was %s", n.Name, tip.Hash.Short(), tip.Height, first.Short())
	}
	// A commit may be durable although a crash came before its acknowledgement.
	n.Height = max(n.Height, tip.Height)
}

// checkBounds: every queue of a node stays within its documented bound, whenever the node sends its vote state or decides a block.
func (n *Node) checkBounds() {
	if n.Replica == nil {
		return // it sends while it opens
	}
	err := n.Replica.MemoryUse().Check()
	if err == nil && n.engine != nil {
		err = n.engine.Check()
	}
	if err != nil {
		n.ReportViolation("bounds: %s: %v", n.Name, err)
	}
}

// checkAccusation: evidence never names an honest validator.
func (n *Node) checkAccusation(e *chain.Evidence) {
	for _, v := range n.Nodes {
		if v.public.Address == e.Validator && !v.Byzantine && !v.misoperated {
			n.ReportViolation("accusations: %s has evidence against honest %s", n.Name, v.Name)
		}
	}
	if n.cfg.Contradicted != nil {
		n.cfg.Contradicted(n, e)
	}
}

// slot is where a validator may sign one thing only.
type slot struct {
	validator     chain.Address
	kind          byte
	height, round uint64
}

// checkEquivocation: an honest key never signs two things for one slot, in all that its processes ever send.
func (n *Node) checkEquivocation(kind byte, payload []byte) {
	if n.Byzantine || n.misoperated {
		return
	}
	s := slot{validator: n.public.Address, kind: kind}
	var signed chain.Hash
	switch kind {
	case replica.FrameVote:
		var v chain.SignedVote
		if err := chain.Decode(payload, &v, 1024); err != nil {
			n.ReportViolation("%s sends a vote that cannot be decoded: %v", n.Name, err)
			return
		}
		if v.Validator != n.public.Address {
			return // it forwards the vote of another validator
		}
		s.kind, s.height, s.round = byte(v.Vote.Kind), v.Vote.Height, v.Vote.Round
		signed = v.Vote.BlockHash
		n.checkRounds(&v.Vote)
	case replica.FrameProposal:
		var p chain.SignedProposal
		if err := chain.Decode(payload, &p, chain.MaxProposalBytes); err != nil {
			n.ReportViolation("%s sends a proposal that cannot be decoded: %v", n.Name, err)
			return
		}
		by := n.signerOf(&p) // any node forwards proposals
		if by == nil || by.Byzantine || by.misoperated {
			return
		}
		s = slot{by.public.Address, 'p', p.Height, p.Round}
		signed = chain.Sum(p.BlockHash[:], chain.Uint64(uint64(p.ValidRound)))
	default:
		return
	}
	if before, known := n.slots[s]; known && before != signed {
		n.ReportViolation("equivocation: two different messages of kind %d for height %d round %d left %s", s.kind, s.height, s.round, n.Name)
	}
	n.slots[s] = signed
	if len(n.slots) > 1<<17 {
		low := n.lowest()
		maps.DeleteFunc(n.slots, func(s slot, _ chain.Hash) bool { return s.height+100 < low })
	}
}

// signerOf is the node that signed a proposal which n sends.
func (n *Node) signerOf(p *chain.SignedProposal) *Node {
	block, err := chain.DecodeBlock(p.Block, chain.MaxBlockBytes)
	if err != nil {
		n.ReportViolation("%s sends a proposal whose block cannot be decoded: %v", n.Name, err)
		return nil
	}
	for _, v := range n.Nodes {
		switch {
		case v.twinOf != nil:
		case p.ValidRound < 0 && block.Header.Forger == v.public.Address,
			p.ValidRound >= 0 && n.signatures.Verify(v.public.Keys.Consensus, chain.ProposalMessage(n.GenesisHash, p), p.Signature):
			return v
		}
	}
	return nil
}

// checkReference: the state equals that which package reference computes from the blocks alone. Changes are compared after every block,
// and the whole state at the end.
func (n *Node) checkReference(d replica.FinalBlock) {
	b, height := n.Reference, d.Block.Header.Height
	if height == b.Height+1 {
		n.checkNames(d.Block)
		before := *b
		if err := b.Add(d.Block); err != nil {
			n.ReportViolation("reference: %v", err)
		} else if sum := b.Sum(); sum.String() != b.Supply.String() {
			n.ReportViolation("reference: after height %d the accounts, bonds and queue add up to %s, not to the supply %s", height, sum, b.Supply)
		} else {
			n.checkAssets(&before)
		}
	}
	if height != b.Height {
		return
	}
	for _, kv := range d.Outcome.Changes {
		if want := b.Value(kv.Key); !bytes.Equal(kv.Value, want) {
			n.ReportViolation("reference: height %d left %x in state %c %x of %s, want %x", height, kv.Value, kv.Key[0], kv.Key[1:], n.Name, want)
		}
	}
}

// checkFinalState compares the whole state on the disk of every honest node that is at the last height.
func (s *Simulation) checkFinalState() {
	s.result.Version, s.result.Unbonded = s.Reference.Version, s.Reference.First
	state := s.Reference.State()
	for _, n := range s.Nodes {
		if !n.Up() || !n.promised() || n.Height != s.Reference.Height || n.Height == 0 {
			continue
		}
		found := 0
		err := n.Store.ScanState(nil, nil, func(key, value []byte) bool {
			if key[0] >= ledger.LocalPrefix {
				return true
			}
			found++
			if !bytes.Equal(value, state[string(key)]) {
				s.ReportViolation("reference: the disk of %s has %x in state %c %x, want %x", n.Name, value, key[0], key[1:], state[string(key)])
			}
			return true
		})
		if err != nil || found != len(state) {
			s.ReportViolation("reference: the disk of %s has %d values, by the reference they are %d (%v)", n.Name, found, len(state), err)
		}
	}
}
