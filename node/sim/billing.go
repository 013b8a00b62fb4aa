package sim

import (
	"fmt"
	"math/rand/v2"

	"github.com/posnet/posnet/node/chain"
)

// billing is the load of version 4: programs of one trader that know nothing of each other, and settle the same bill in
// different ways. Each talks to another node, so that the pools hold rivals, and only the chain can decide between them.
type billing struct {
	*Simulation
	r     *rand.Rand
	bills int
}

// bill is some invoices with consecutive numbers.
type bill struct {
	payer, payee chain.Address
	first, count int
}

func (s *Simulation) openBilling() {
	if s.cfg.Version4 == 0 || s.cfg.TxEvery == 0 {
		return
	}

	b := &billing{Simulation: s, r: Stream(s.cfg.Seed, "billing")}
	s.Always(1, func() uint64 {
		if s.Reference.Version >= chain.Version3 { // names also arrive just before the switch
			b.settle()
		}
		return Between(b.r, 0, 6*s.cfg.TxEvery) // a bill takes several transactions
	})
}

// settle lets two or three programs pay or cancel a new bill, most often at the same moment.
func (b *billing) settle() {
	b.bills++
	due := bill{payer: b.Trader(1), payee: b.Trader(2), first: 2 * b.bills, count: 1 + b.r.IntN(3)} // it may overlap the next

	nodes := b.r.Perm(len(b.Nodes))
	for program := range 2 + b.r.IntN(2) {
		name := fmt.Sprint("bill ", b.bills)
		if b.r.IntN(3) == 0 {
			name += fmt.Sprint(" of program ", program)
		}
		node, wait := b.Nodes[nodes[program%len(nodes)]], b.r.Uint64N(2)*b.anyPause()
		for _, tx := range b.anyWay(name, due) {
			b.After(wait, func() { b.attempt(node, tx) })
			if b.r.IntN(2) == 0 { // it does not learn the outcome, and tries another node
				b.After(wait+b.anyPause(), func() { b.attempt(b.Nodes[b.r.IntN(len(b.Nodes))], tx) })
			}
			wait += b.r.Uint64N(2) * b.anyPause() // a cancellation can come between two deals
		}
	}
}

func (b *billing) anyPause() uint64 { return Between(b.r, 1, 10<<b.r.IntN(9)) }

func (b *billing) attempt(node *Node, tx chain.Tx) {
	b.result.Names.Sent++
	b.SubmitTo(node, b.signAnew(tx, b.r))
}

// anyWay is the transactions with which one program settles a bill under a name.
func (b *billing) anyWay(name string, due bill) []chain.Tx {
	tag := chain.NameTag(b.GenesisHash, name)
	ticketOf := func(deal int) uint64 { return chain.NameTag(b.GenesisHash, fmt.Sprint(name, "#", deal)).Ticket() }

	way := b.r.IntN(8)
	if way == 0 {
		n := chain.Name{Tag: tag, Also: ticketOf(1)}
		return []chain.Tx{{Kind: chain.TxTransfer, From: due.payer, Nonce: tag.Ticket(), To: due.payer, Amount: 1, Name: n.Encode()}}
	}

	parts := b.partsOf(due)
	isNameless, isRun := way == 1, b.r.IntN(2) == 0
	n := chain.Name{Tag: tag, Content: chain.TagOf(fmt.Append(nil, isRun), chain.DealPayload(parts)), Deals: 1}
	txs := []chain.Tx{payment(parts, tag.Ticket())}
	if isRun {
		txs, n.Deals = nil, uint64(len(parts))
		for i := range parts {
			txs = append(txs, payment(parts[i:i+1], ticketOf(i+1)))
		}
	} else {
		n.Also = ticketOf(1)
	}

	for i := range txs {
		n.Again = nil
		if b.r.IntN(6) == 0 {
			n.Again = []byte{0} // any further payments stay checked
		}
		if !isNameless {
			txs[i].Name = n.Encode()
		}
	}
	return txs
}

// partsOf has a payment for each invoice, in the spelling of one program.
func (b *billing) partsOf(due bill) []chain.Part {
	spelling := []string{"inv-%d", "INV-%d", " 0Inv - %d"}[b.r.IntN(3)]
	parts := make([]chain.Part, due.count)
	for i := range parts {
		parts[i] = chain.Part{From: due.payer, To: due.payee, Amount: 100, Memo: fmt.Appendf(nil, spelling, due.first+i)}
	}
	return parts
}

// payment is a transfer for one part, and a deal for more.
func payment(parts []chain.Part, ticket uint64) chain.Tx {
	p := parts[0]
	if len(parts) == 1 {
		return chain.Tx{Kind: chain.TxTransfer, From: p.From, Nonce: ticket, To: p.To, Amount: p.Amount, Memo: p.Memo}
	}
	return chain.Tx{Kind: chain.TxDeal, From: p.From, Nonce: ticket, Payload: chain.DealPayload(parts)}
}
