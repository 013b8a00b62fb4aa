package faults

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/stake"
)

// planForger changes records after they were planned. It sees every prevote of the halted chain. Owners adopt what it
// makes, so only the checks of the members protect the chain.
type planForger struct {
	*injector
	prevotes []chain.SignedVote    // for blocks, in the order in which they were first sent
	sets     map[uint64]*stake.Set // by height
}

func newPlanForger(d *disaster, f *injector) *planForger {
	p := &planForger{injector: f, sets: map[uint64]*stake.Set{}}
	f.OnFinal(func(b replica.FinalBlock) { p.sets[b.Block.Header.Height+1] = b.Outcome.Next })
	f.OnSend(func(m *sim.Message) {
		if m.Kind != replica.FrameVote || m.From.Recoveries != nil || !d.first.begun {
			return
		}
		_, _, v := subjectOf(m)
		isForBlock := v != nil && v.Vote.Kind == chain.Prevote && !v.Vote.BlockHash.IsZero()
		if isForBlock && !slices.Contains(p.prevotes, *v) {
			p.prevotes = append(p.prevotes, *v)
		}
	})
	return p
}

// falsify returns a changed list, or the same one if no change applies.
func (p *planForger) falsify(planned *recovery.List) *recovery.List {
	changes := []func(*chain.Recovery){p.omitLock, p.carryOlderBlock, p.claimLaterRound, p.hideLoss, p.forgetRecords, p.lowerFirstRound}
	for _, i := range p.Perm(len(changes)) {
		r := planned.Newest().Recovery
		changes[i](&r)
		if !r.AcceptLoss || r.EmptyUntil < r.BlockHeight() {
			r.EmptyUntil = r.BlockHeight()
		}

		earlier := slices.DeleteFunc(planned.Records(), func(other chain.Recovery) bool {
			id := other.Fingerprint()
			isForgotten := len(r.Replaces) == 0 && slices.Contains(planned.Newest().Replaces, id)
			return id == planned.Fingerprint() || isForgotten
		})
		list, err := recovery.NewList(append(earlier, r))
		if err == nil && list.Fingerprint() != planned.Fingerprint() {
			p.injected()
			return list
		}
	}
	return planned
}

func (p *planForger) omitLock(r *chain.Recovery) { r.Carried = nil }

// carryOlderBlock carries the first block of the height, with the prevotes that it has had. They may be too few.
func (p *planForger) carryOlderBlock(r *chain.Recovery) {
	set := p.sets[r.Height]
	first := slices.IndexFunc(p.prevotes, func(v chain.SignedVote) bool { return v.Vote.Height == r.Height })
	if first < 0 || set == nil || r.Carried == nil {
		return
	}

	vote := p.prevotes[first].Vote
	c := &chain.Certificate{Height: vote.Height, Round: vote.Round, BlockHash: vote.BlockHash}
	c.Signers = make([]byte, (set.Len()+7)/8)
	for i := range set.Len() {
		at := slices.IndexFunc(p.prevotes, func(v chain.SignedVote) bool { return v.Vote == vote && v.Validator == set.At(i).Address })
		if at >= 0 {
			c.Signers[i/8] |= 1 << (i % 8)
			c.Signatures = append(c.Signatures, p.prevotes[at].Signature)
		}
	}
	r.Carried = c
}

func (p *planForger) claimLaterRound(r *chain.Recovery) {
	planned := r.Carried
	p.carryOlderBlock(r)
	if r.Carried != planned {
		r.Carried.Round = r.Round - 1
	}
}

func (p *planForger) hideLoss(r *chain.Recovery) { r.AcceptLoss = false }

// forgetRecords also hides the loss that the forgotten records may have caused.
func (p *planForger) forgetRecords(r *chain.Recovery) {
	if len(r.Replaces) > 0 {
		r.Replaces, r.AcceptLoss = nil, false
	}
}

func (p *planForger) lowerFirstRound(r *chain.Recovery) {
	if r.Round > chain.MinRecoveryRound+1 {
		r.Round = chain.MinRecoveryRound
	}
}
