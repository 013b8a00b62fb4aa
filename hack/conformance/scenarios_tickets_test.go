//go:build unix

package conformance

var ticketScenarios = []scenario{
	{"a ticket pays a name once from two machines", allClients, onVersion3(func(s *scene) {
		o := s.order("Auftrag-für-1")
		s.expectAll(paid, s.machine().payByTicket(o), s.machineOf(s.clientAfter(1)).payByTicket(o))
		s.expectOnlyTicket(o.name)
	})},

	{"a ticket that has emptied the account is paid", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		o.amount = funds - minFee
		s.expect(s.machine().payByTicket(o), paid)
		s.expect(s.machine().payByTicket(o), paid)
	})},

	{"two tickets with equal contents are both paid", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		c := s.machine()
		s.expectAll(paid, c.payByTicket(o), c.payByTicket(o.named("order-2")))
		s.expectPayments(o, 2)
	})},

	{"a ticket that another machine uses first is paid", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		s.front.become(s.overtaken(s.ticketTransfer(o), s.honest))
		s.expect(s.machine().payByTicket(o), paid)
	})},

	{"a ticket that another machine has pending is awaited", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		id := s.byHand(s.ticketTransfer(o))
		rivals := func(r *request) bool { return submissions(r) && r.tx.Tx.ID() != id }
		pool := on(rivals, s.chain.refusing(lowFee), s.honest)
		s.front.become(on(first(3, ticketReads), edited(s.honest, pendingTicket), pool))

		s.expect(s.machine().payByTicket(o), paid)
	})},

	{"a ticket that another payment uses first is refused", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		other := s.ticketTransfer(o)
		other.Amount++
		s.front.become(s.overtaken(other, s.honest))

		s.expectMention(s.expect(s.machine().payByTicket(o), refused), other.ID())
		s.expectOnlyTicket(o.name)
	})},

	{"a ticket is refused on a chain of version 2", allClients, func(s *scene) {
		s.expect(s.machine().payByTicket(s.order("order-1")), refused)
		s.expectNothingSent()
	}},

	{"a ticket with an empty name is refused", allClients, onVersion3(func(s *scene) {
		s.expect(s.machine().payByTicket(s.order("")), refused)
		s.expectNothingSent()
	})},

	{"a stored ordinary nonce does not become a ticket", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		s.outbox = s.existingOutbox(s.client)
		stored := s.interrupted(o, s.chain.withholding)
		if stored.Nonce != 1 {
			s.t.Errorf("a payment that asks for no ticket has nonce %d, want 1", stored.Nonce)
		}
		s.expect(s.caller().payByTicket(o), paid)
		s.expect(s.caller().payByTicket(o), paid)
	})},

	{"a stored ticket does not become an ordinary nonce", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		c := s.caller()
		s.withheldTicket(c, o)
		c.kill()
		s.byHand(s.ticketTransfer(o))
		s.heal()

		s.expect(s.caller().pay(o), paid)
		s.expectOnlyTicket(o.name)
	})},

	{"a ticket is cancelled from another machine", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		waiting := s.withheldTicket(s.machine(), o)
		s.expect(s.machine(via(s.gateway(s.honest))).cancelTicket(o.name), cancelled)
		s.heal()
		s.expect(waiting, cancelled)

		c := s.machine()
		s.expect(c.payByTicket(o), cancelled)
		s.expect(c.cancelTicket(o.name), cancelled)
		s.expectOnlyTicket(o.name, o.name+firstDeal)
	})},

	{"an account without POS cancels where minFee is 0", allClients, func(s *scene) {
		s.foundChain(withVersion3, append(dayAhead(), "--min-fee", "0")...)
		s.payFrom(newKey())
		o := s.order("order-1")

		s.expect(s.machine().cancelTicket(o.name), cancelled)
		s.expect(s.machine().cancelTicket(o.name), cancelled)
		s.expect(s.machine().payByTicket(o), cancelled)
		s.expectOnlyTicket(o.name, o.name+firstDeal)
	}},

	{"a ticket that is paid first is not cancelled", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		s.front.become(s.overtaken(s.ticketTransfer(o), s.honest))
		c := s.caller()
		s.expect(c.cancelTicket(o.name), refused)
		s.expect(c.payByTicket(o), paid)
	})},

	{"a ticket is not cancelled until that is final", allClients, onVersion3(func(s *scene) {
		accepted := newEvent()
		s.front.become(on(submissions, firing(accepted, s.chain.withholding), s.honest))
		cancel := func(deadline option) *call { return s.machine(deadline).cancelTicket("order-1") }
		s.expect(s.shortly(accepted, cancel), unknown)
	})},

	{"a ticket does not cancel a stored ordinary nonce", libraries, onVersion3(func(s *scene) {
		o := s.order("order-1")
		s.outbox = s.existingOutbox(s.client)
		s.interrupted(o, s.chain.withholding)
		s.expect(s.caller().cancelTicket(o.name), refused)
	})},
}
