//go:build unix

package conformance

var ticketScenarios = []scenario{
	{"a ticket pays a name once from two machines", allClients, func(s *scene) {
		o := s.order("Auftrag-für-1")
		s.expectAll(paid, s.machine().pay(o), s.machineOf(s.clientAfter(1)).pay(o))
		s.expectOnlyTicket(o.name)
	}},

	{"a ticket that has emptied the account is paid", allClients, func(s *scene) {
		o := s.order("order-1")
		o.amount = funds - minFee
		s.expect(s.machine().pay(o), paid)
		s.expect(s.machine().pay(o), paid)
	}},

	{"two tickets with equal contents are both paid", allClients, func(s *scene) {
		o := s.equalOrder("order-1")
		c := s.machine()
		s.expectAll(paid, c.pay(o), c.pay(o.named("order-2")))
		s.expectPayments(o, 2)
	}},

	{"a ticket that another machine uses first is paid", allClients, func(s *scene) {
		o := s.order("order-1")
		s.front.become(s.overtaken(s.ticketTransfer(o), s.honest))
		s.expect(s.machine().pay(o), paid)
	}},

	{"a ticket that another machine has pending is awaited", allClients, func(s *scene) {
		o := s.order("order-1")
		id := s.byHand(s.ticketTransfer(o))
		rivals := func(r *request) bool { return submissions(r) && r.tx.Tx.ID() != id }
		pool := on(rivals, s.chain.refusing(lowFee), s.honest)
		s.front.become(on(first(3, ticketReads), edited(s.honest, pendingTicket), pool))

		s.expect(s.machine().pay(o), paid)
	}},

	{"a ticket that another payment uses first is refused", allClients, func(s *scene) {
		o := s.order("order-1")
		other := s.ticketTransfer(o.larger())
		s.front.become(s.overtaken(other, s.honest))

		s.expectMention(s.expect(s.machine().pay(o), refused), other.ID())
		s.expectOnlyTicket(o.name)
	}},

	{"two outboxes pay a name once", allClients, func(s *scene) {
		o := s.order("order-1")
		s.expect(s.caller().pay(o), paid)
		s.expectFee(minFee)

		s.expect(s.callerOf(s.clientAfter(1), s.otherOutbox()).pay(o), paid)
		s.expectOnlyTicket(o.name)
	}},

	{"an outbox with ordinary nonces gives a new name its ticket", allClients, func(s *scene) {
		s.byHand(s.stored(s.order("order-1")))
		s.expect(s.caller().pay(s.order("order-2")), paid)
		s.expectOnlyTicket("order-2")
	}},

	{"a payment waits for block 1", allClients, func(s *scene) {
		s.ownChain()
		early := s.chain.sibling(s.dir, "early")
		s.t.Cleanup(early.stop)
		s.must(early.startAt(0))

		o := s.order("order-1")
		asked := newEvent()
		beforeBlock1 := seemingSynced(early.serve)
		askedAgain := on(accountReads, firing(asked, beforeBlock1), beforeBlock1)
		s.front.become(on(first(3, accountReads), beforeBlock1, askedAgain)) // a client that does not wait reads twice too
		waiting := s.caller().pay(o)
		s.await(asked, waiting)
		s.heal()
		s.expect(waiting, paid)
		s.expectOnlyTicket(o.name)
	}},

	{"a payment is refused before block 1 of a chain without empty blocks", allClients, func(s *scene) {
		validator, err := create(s.dir, "own", append(funding(s.payer), "--max-idle", "0")...)
		s.must(err)
		s.t.Cleanup(validator.stop)
		s.must(validator.startAt(0))
		s.use(validator)

		s.expectMention(s.expect(s.caller().pay(s.order("order-1")), refused), "block")
		s.expectNothingSent()
	}},

	{"an interrupted payment that another machine has made is paid", allClients, func(s *scene) {
		o := s.order("order-1")
		c := s.caller()
		s.withheldTicket(c, o)
		c.kill()
		s.byHand(s.ticketTransfer(o))
		s.heal()

		s.expect(s.caller().pay(o), paid)
		s.expectOnlyTicket(o.name)
	}},

	{"a ticket is cancelled from another machine", allClients, func(s *scene) {
		o := s.order("order-1")
		waiting := s.withheldTicket(s.machine(), o)
		s.expect(s.machine(via(s.gateway(s.honest))).cancelTicket(o.name), cancelled)
		s.heal()
		s.expect(waiting, cancelled)

		c := s.machine()
		s.expect(c.pay(o), cancelled)
		s.expect(c.cancelTicket(o.name), cancelled)
		s.expectOnlyTicket(o.name)
	}},

	{"an account without POS cancels where minFee is 0", allClients, func(s *scene) {
		s.foundChain(append(dayAhead(), "--min-fee", "0")...)
		s.payFrom(newKey())
		o := s.order("order-1")

		s.expect(s.machine().cancelTicket(o.name), cancelled)
		s.expect(s.machine().cancelTicket(o.name), cancelled)
		s.expect(s.machine().pay(o), cancelled)
		s.expectOnlyTicket(o.name)
	}},

	{"a ticket that is paid first is not cancelled", allClients, func(s *scene) {
		o := s.order("order-1")
		s.front.become(s.overtaken(s.ticketTransfer(o), s.honest))
		c := s.caller()
		s.expectMention(s.expect(c.cancelTicket(o.name), refused), "paid")
		s.expect(c.pay(o), paid)
	}},

	{"a ticket is not cancelled until that is final", allClients, func(s *scene) {
		accepted := newEvent()
		s.front.become(on(submissions, firing(accepted, s.chain.withholding), s.honest))
		cancel := func(deadline option) *call { return s.machine(deadline).cancelTicket("order-1") }
		s.expect(s.shortly(accepted, cancel), unknown)
	}},
}
