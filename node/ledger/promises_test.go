package ledger

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/reference"
)

// promises is what people may rely on whatever happens, and what must be remembered to see it.
type promises struct {
	times     map[uint64]uint64         // of blocks, by height
	unbonding map[uint64]uint64         // the least time in force in a block
	faults    []fault                   // that were punished
	used      map[reference.Ticket]bool // nonces and tickets, each with the tag of its name
	audit     *reference.Audit
}

// fault is a contradiction in a height, for which a validator was punished in a block.
type fault struct {
	who       chain.Address
	in, taken uint64
}

// hold looks at what a block has done to the reference.
func (p *promises) hold(h *history, before *reference.Ledger, b *chain.Block) {
	now, height, delay := h.reference, b.Header.Height, h.genesis.Params.SetDelay
	p.times[height], p.unbonding[height] = b.Header.Time, now.Params.Staking.Unbonding

	burnt := p.pay(h, before, height)
	for _, raw := range b.Evidence {
		f := faultIn(h, raw)
		f.taken = height
		for _, last := range p.faults {
			if last.who == f.who && f.in < last.taken+delay {
				h.Fatalf("block %d punishes for height %d, and block %d did so before", height, f.in, last.taken)
			}
		}
		for _, l := range now.Queue[:now.First] {
			if l.Validator == f.who && l.Height+delay > f.in {
				h.Fatalf("block %d punishes for height %d, in which %s acted that left in %d and was paid", height, f.in, l.Amount, l.Height)
			}
		}
		p.faults = append(p.faults, f)
		burnt = burnt.Plus(before.Validators[f.who].Bonded.Permille(now.Params.SlashPermille))
	}
	minted := now.Supply.Plus(burnt).Minus(before.Supply)
	if room := reference.N(chain.MaxSupply).Minus(before.Supply).Plus(burnt); minted.String() != least(due(before, now), room).String() {
		h.Fatalf("block %d: %s burnt, and %s came into the world", height, burnt, minted)
	}
	p.count(h)
	if err := p.audit.Add(b); err != nil {
		h.Fatalf("%v", err)
	}
}

// due is what a block mints if the largest supply allows it.
func due(before, now *reference.Ledger) reference.Int {
	reward := reference.N(now.Params.BlockReward)
	if now.Version < 3 {
		return reward
	}

	full := reward.Times(reference.N(1000))
	if before.Version < 3 || full.Less(before.Pot) {
		return reference.N(0)
	}
	return least(reward.Times(reference.N(now.Time/10_000-before.Time/10_000)), full.Minus(before.Pot))
}

func faultIn(h *history, evidence []byte) fault {
	e, err := chain.DecodeEvidence(evidence)
	if err != nil {
		h.Fatalf("%v", err)
	}
	var vote chain.SignedVote
	mustDecode(h, e.A, &vote)
	return fault{who: e.Validator, in: vote.Vote.Height}
}

// excuse looks at evidence that a block cannot have: the fault is old in blocks and in time, or nobody is there to be punished.
func (p *promises) excuse(h *history, evidence []byte, height uint64) {
	f := faultIn(h, evidence)
	v := h.reference.Validators[f.who]
	if v == nil || v.JailedAt > 0 || h.reference.Members[f.who] && len(h.reference.Members) == 1 {
		return
	}
	if height-f.in <= h.genesis.Params.EvidenceMaxAge || p.times[height-1]-p.times[f.in] < p.shortest(f.in, height) {
		h.Fatalf("block %d does not punish %s for height %d", height, f.who, f.in)
	}
}

// shortest is the least unbonding time in force from one block to another; 0 where one had version 1.
func (p *promises) shortest(from, to uint64) uint64 {
	least := ^uint64(0)
	for at := from; at < to; at++ {
		least = min(least, p.unbonding[at])
	}
	return least
}

func least(a, b reference.Int) reference.Int {
	if b.Less(a) {
		return b
	}
	return a
}

// pay looks at the stake that a block has paid, and returns how much of it had to be burnt.
func (p *promises) pay(h *history, before *reference.Ledger, height uint64) (burnt reference.Int) {
	now, delay := h.reference, h.genesis.Params.SetDelay
	for _, l := range now.Queue[before.First:now.First] {
		acted := l.Height + delay - 1 // the last height in which it did
		if height-1 < acted+h.genesis.Params.EvidenceMaxAge || p.times[height-1]-p.times[acted] < p.shortest(l.Height, height) {
			h.Fatalf("block %d pays stake that left in %d, %d ms after it had acted", height, l.Height, p.times[height-1]-p.times[acted])
		}
		hits := 0
		for _, f := range p.faults {
			if f.who == l.Validator && f.taken > l.Height {
				hits++
			}
		}
		if hits > 1 {
			h.Fatalf("block %d: stake that left in %d is punished %d times", height, l.Height, hits)
		}
		if hits == 1 {
			burnt = burnt.Plus(l.Amount.Permille(now.Params.SlashPermille))
		}
	}
	return burnt
}

// count adds up who has what.
func (p *promises) count(h *history) {
	now := h.reference
	if sum := now.Sum(); sum.String() != now.Supply.String() {
		h.Fatalf("height %d: there is %s, and all have %s", now.Height, now.Supply, sum)
	}
	room := MaxSetSize(&now.Next)
	for _, s := range now.Sets {
		if s.Set.Len() > room {
			h.Fatalf("height %d: a set of %d, with room for %d", now.Height, s.Set.Len(), room)
		}
	}
	shares, earned := map[chain.Address]reference.Int{}, map[chain.Address]reference.Int{}
	for name, bond := range now.Bonds {
		v := now.Validators[name.Validator]
		shares[name.Validator] = shares[name.Validator].Plus(bond.Shares)
		part := v.Earned.Minus(bond.Seen).Mod(wide)
		earned[name.Validator] = earned[name.Validator].Plus(bond.Shares.Times(part).Over(word))
	}
	for a, v := range now.Validators {
		if v.Shares.Less(v.Bonded) || v.Shares.String() != shares[a].String() || v.Due.Less(earned[a]) {
			h.Fatalf("height %d: %s bonded as %s shares, of which stakers have %s; they have earned %s, and %s is there",
				now.Height, v.Bonded, v.Shares, shares[a], earned[a], v.Due)
		}
	}
}

var (
	word = reference.N(1 << 32).Times(reference.N(1 << 32))
	wide = word.Times(word)
)

// settle lets time pass with all validators online: then no stake that left and no validator waits any more.
func (h *history) settle() {
	p := &h.genesis.Params
	if h.reference.Version < 2 {
		return
	}
	waiting := uint64(len(h.reference.Queue) - h.reference.First)
	blocks, entered := p.EvidenceMaxAge+2*p.SetDelay+waiting/h.reference.Next.MaxTxs+6, 0
	if p.SetDelay > 100 {
		blocks = 3
	}
	for range blocks {
		b := h.header(h.reference.Next.Staking.Unbonding, 0)
		b.Certificate = h.certificate(^uint64(0))
		for _, one := range h.people {
			tx := chain.Tx{Kind: chain.TxEnter, From: one.address(), To: one.address(), ValidUntil: b.Header.Height, Nonce: h.account(one.address()).Nonce + 1}
			b.Txs = append(b.Txs, chain.Encode(&chain.SignedTx{Tx: tx, Signature: unverified}))
		}
		h.add(b)
		entered += len(b.Txs)
	}
	if entered > len(h.people) {
		h.Fatalf("%d entered, though nobody left: they take each other's places", entered)
	}
	if p.SetDelay > 100 {
		return
	}
	if h.reference.First < len(h.reference.Queue) {
		h.Fatalf("%d still wait for their stake", len(h.reference.Queue)-h.reference.First)
	}
	for a, v := range h.reference.Validators {
		if !h.reference.Members[a] && !v.Suspended && !v.Bonded.Less(reference.N(h.reference.Next.Staking.MinStake)) {
			h.Fatalf("%s is kept out of the set: %+v", a, v)
		}
	}
}
