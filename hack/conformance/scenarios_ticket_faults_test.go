//go:build unix

package conformance

import (
	"net/http"
)

var ticketFaultScenarios = []scenario{
	{"a ticket whose transaction is pruned is unknown", allClients, func(s *scene) {
		o := s.order("order-1")
		id := s.byHand(s.ticketTransfer(o))
		s.front.become(edited(s.honest, prunedTicket))

		s.expectMention(s.expect(s.machine().pay(o), unknown), id, s.usedBy(o.name).Height)
		s.expectOnlyTicket(o.name)
	}},

	{"a ticket that a pruned transaction uses first is unknown", allClients, func(s *scene) {
		o := s.order("order-1")
		s.front.become(s.overtaken(s.ticketTransfer(o), edited(s.honest, prunedTicket)))
		s.expect(s.machine().pay(o), unknown)
		s.expectOnlyTicket(o.name)
	}},

	{"a second node shows the pruned transaction of a ticket", allClients, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.ticketTransfer(o))
		pruned := s.gateway(edited(s.honest, prunedTicket))
		s.expect(s.machine(via(pruned, s.front)).pay(o), paid)
	}},

	{"the outbox recognises the pruned transaction of a ticket", allClients, func(s *scene) {
		o := s.order("order-1")
		s.expect(s.caller().pay(o), paid)
		s.front.become(edited(s.honest, prunedTicket))
		s.expect(s.caller().pay(o), paid)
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
