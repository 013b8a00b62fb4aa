package faults

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
)

// zone is some nodes that are lost together. First the others stop hearing some votes of a height, so that the zone may
// decide a block that they do not know to be final. Then it is cut off, runs alone for a while, and ends.
type zone struct {
	d       *disaster
	members map[*sim.Node]bool
	height  uint64
	whenCut func()

	failedRounds uint64 // the first rounds of the height, in which blind and shy keep a quorum from most nodes
	blind        *sim.Node
	shy          *sim.Node
	informed     map[*sim.Node]bool // the nodes outside that get the prevotes of the later rounds
	isolates     bool               // the nodes outside get nothing of the height at all
	returns      bool               // it does not end

	begun, cut, reconnected bool
}

// loseZone plans the loss of some nodes at a height.
func (d *disaster) loseZone(members map[*sim.Node]bool, height uint64, whenCut func()) *zone {
	z := &zone{d: d, members: members, height: height, whenCut: whenCut, isolates: d.chance(0.2)}
	order := d.Perm(len(d.Validators()))
	z.blind, z.shy = d.Validators()[order[0]], d.Validators()[order[1]]
	z.informed = setOf(d.Nodes)
	if d.chance(0.5) {
		for _, n := range d.Nodes {
			z.informed[n] = d.chance(0.6)
		}
	}

	d.zones = append(d.zones, z)
	d.OnSend(func(m *sim.Message) {
		if z.drops(m) {
			m.Copies = 0
		}
	})
	d.OnFetch(func(f *sim.Fetch) {
		separated := z.members[f.By] != z.members[f.To] && z.begun && !z.reconnected
		f.Lost = f.Lost || d.Faulty && separated
	})
	return z
}

func (z *zone) drops(m *sim.Message) bool {
	if z.reconnected {
		return false
	}
	if z.cut {
		return z.members[m.From] != z.members[m.To]
	}

	height, round, vote := subjectOf(m)
	if height < z.height {
		return false
	}
	if vote != nil {
		z.begin()
	}

	isForBlock := vote != nil && !vote.Vote.BlockHash.IsZero()
	switch {
	case height == z.height && m.Kind == replica.FrameState:
		return false
	case height == z.height && round < z.failedRounds:
		hidden := isForBlock && vote.Validator == z.shy.Address()
		return hidden || vote == nil && m.To == z.blind
	case z.members[m.To]:
		return false
	case height > z.height || z.isolates:
		return true
	}
	return isForBlock && (vote.Vote.Kind == chain.Precommit || !z.informed[m.To])
}

// subjectOf returns the height and round that a message is about, and its vote if it is one. The height of other
// messages is 0.
func subjectOf(m *sim.Message) (height, round uint64, vote *chain.SignedVote) {
	switch m.Kind {
	case replica.FrameVote:
		vote = new(chain.SignedVote)
		if chain.Decode(m.Payload, vote, 1024) == nil {
			return vote.Vote.Height, vote.Vote.Round, vote
		}
	case replica.FrameState:
		if s, err := chain.DecodeVoteState(m.Payload); err == nil {
			return s.Height, s.Round, nil
		}
	case replica.FrameProposal, replica.FrameSeal:
		if p := proposalIn(m); p != nil {
			return p.Height, p.Round, nil
		}
	}
	return 0, 0, nil
}

// begin plans the cut, once the height has its first vote.
func (z *zone) begin() {
	if z.begun {
		return
	}
	z.begun = true
	rounds := z.failedRounds * (1000 + 250*z.failedRounds)
	z.d.Later(rounds+z.d.lasting(3, 2000), z.cutOff)
}

func (z *zone) cutOff() {
	if z.cut || z.reconnected {
		return
	}
	z.d.Logf("a zone of %d nodes is cut off", len(z.members))
	z.begun, z.cut = true, true
	z.whenCut()
	if z.returns {
		return
	}

	z.d.After(oneOf(z.d.random, 0, z.d.lasting(10, 3000)), z.end)
}

func (z *zone) end() {
	for _, n := range z.d.Nodes {
		if z.members[n] {
			n.Lose()
		}
	}
}

// reconnect ends the cut of a zone that returns.
func (z *zone) reconnect() {
	if z.returns && z.cut {
		z.d.Logf("the zone returns")
		z.cut, z.reconnected = false, true
	}
}
