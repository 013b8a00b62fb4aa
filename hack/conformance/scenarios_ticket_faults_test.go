//go:build unix

package conformance

import (
	"net/http"
)

var ticketFaultScenarios = []scenario{
	{"a name whose transaction is pruned needs no outbox", allClients, func(s *scene) {
		o, mistake := s.order("order-1"), s.order("mistake")
		id := s.byHand(s.ticketTransfer(o))
		s.cancelByHand(mistake.name)
		s.front.become(edited(s.honest, prunedTicket))

		c := s.machine()
		s.expectPaidWith(c.pay(o), id)
		s.expectMention(s.expect(c.pay(o.larger()), refused), id)
		s.expect(c.pay(mistake), cancelled)
		s.expectFound(c.lookUp(o.name), paid, id)
		s.expectStatus(c.lookUp(mistake.name), cancelled)
	}},

	{"a name is paid at a node without its block", allClients, func(s *scene) {
		s.ownChain()
		o := s.order("order-1")
		id := s.byHand(s.ticketTransfer(o))
		late := via(s.gateway(s.joinBySnapshot().serve))

		for _, c := range []*caller{s.machine(late), s.knowingChain(late)} {
			again := c.pay(o)
			s.expectPaidWith(again, id)
			s.expectEarlier(again, true)
			s.expectPaidInvoice(c.pay(o.named("order-2")), s.usedBy(o.name).Height)
		}
	}},

	{"a name is paid at a node without history", allClients, func(s *scene) {
		o := s.order("order-1")
		id := s.byHand(s.ticketTransfer(o))
		s.must(shared.noHistory.reach(s.status(s.chain).Height))
		s.expectPaidWith(s.machine(via(s.gateway(shared.noHistory.serve))).pay(o), id)
	}},

	{"a name that a pruned transaction uses first is paid", allClients, func(s *scene) {
		o := s.order("order-1")
		tx := s.ticketTransfer(o)
		s.front.become(s.overtaken(tx, edited(s.honest, prunedTicket)))
		s.expectPaidWith(s.machine().pay(o), tx.ID())
	}},

	{"a ticket is unknown if no node answers", allClients, func(s *scene) {
		s.expectUnknownWithout(func(*request) bool { return true })
	}},

	{"a ticket is unknown if its record cannot be read", allClients, func(s *scene) {
		s.expectUnknownWithout(func(r *request) bool { return ticketReads(r) || submissions(r) })
	}},

	{"a ticket whose answers are lost is paid", allClients, func(s *scene) {
		faulty := lost(s.honest, inTurn(reset, proxyError(http.StatusBadGateway)))
		s.front.become(on(first(2, submissions), faulty, s.honest))
		s.expect(s.machine().pay(s.order("order-1")), paid)
		s.expectOnlyTicket("order-1")
	}},

	{"a ticket that is refused after it was accepted is unknown", allClients, func(s *scene) {
		denied := newEvent()
		refusing := on(submissions, firing(denied, s.chain.refusing(noFunds)), s.honest)
		pay := func(deadline option) *call {
			s.front.become(on(first(1, submissions), s.chain.withholding, refusing))
			return s.machine(deadline).pay(s.order("order-1"))
		}
		s.expect(s.shortly(denied, pay), unknown)
	}},

	{"a ticket that is refused because another machine has paid is paid", allClients, func(s *scene) {
		o := s.order("order-1")
		s.front.become(s.overtaken(s.ticketTransfer(o), on(submissions, s.chain.refusing(noFunds), s.honest)))
		s.expect(s.machine().pay(o), paid)
	}},

	{"an expired payment is signed again with its ticket", allClients, func(s *scene) {
		s.ownChainAhead()
		s.front.become(misled(formerTime, s.honest))
		s.expect(s.caller().pay(s.order("order-1")), paid)

		s.expectOnlyTicket("order-1")
		if sent := s.journal.sightings(); len(sent) != 2 {
			s.t.Errorf("%d transactions were sent, want 2", len(sent))
		}
	}},

	{"a final ticket stays paid after its expiry", allClients, func(s *scene) {
		s.ownChainAhead()
		const blocks = 4
		d := s.payroll("POS")
		tx := s.dealTx(d)
		tx.ValidUntil = s.status(s.chain).Height + blocks
		s.byHand(tx)
		for nonce := range uint64(blocks) {
			s.byHand(s.other(nonce + 1))
		}

		s.expect(s.machine().send(d, s.file(d.name, tx, s.payer)), paid)
		s.expect(s.machine().payDeal(d), paid)
		s.expectHolding(s.payee, "POS", 5*pos)
	}},
}

// expectUnknownWithout repeats a final payment on another machine, while some requests get no answer.
func (s *scene) expectUnknownWithout(some func(*request) bool) {
	s.t.Helper()
	o := s.order("order-1")
	s.byHand(s.ticketTransfer(o))

	asked := newEvent()
	s.front.become(on(some, firing(asked, reset), s.honest))
	pay := func(deadline option) *call { return s.machine(deadline).pay(o) }
	s.expect(s.shortly(asked, pay), unknown)
}
