//go:build unix

package conformance

import (
	"github.com/posnet/posnet/node/chain"
)

var aliasScenarios = []scenario{
	{"a deal is paid by the first deal of its payroll", allClients, onVersion3(func(s *scene) {
		d := s.wages(2)
		id := s.byHand(s.dealTx(d.ending(firstDeal)))

		c := s.machine()
		s.expectPaidWith(c.payDeal(d), id)
		s.expect(c.payDeal(d.corrected()), refused)
		s.expect(c.cancelTicket(d.name), refused)
		s.expectNothingSent()
	})},

	{"the first deal of a payroll is paid by a deal with its name", allClients, onVersion3(func(s *scene) {
		d := s.wages(2)
		id := s.byHand(s.dealTx(d))
		s.expectPaidWith(s.machine().payDeal(d.ending(firstDeal)), id)
		s.expectNothingSent()
	})},

	{"the second deal of a payroll is no alias", allClients, onVersion3(func(s *scene) {
		d := s.wages(2)
		s.byHand(s.dealTx(d.ending(firstDeal)))
		s.expect(s.machine().payDeal(d.ending("#2")), paid)
		s.expectHolding(s.payee, "POS", 4*pos)
	})},

	{"a cancelled alias cancels the name", allClients, onVersion3(func(s *scene) {
		d := s.wages(2)
		s.cancelByHand(d.name + firstDeal)

		c := s.machine()
		s.expect(c.payDeal(d), cancelled)
		s.expectNothingSent()
		s.expect(c.cancelTicket(d.name), cancelled)
	})},

	{"a payroll whose name is cancelled pays nothing", commandLine, onVersion3(func(s *scene) {
		d := s.wages(chain.MaxParts + 1)
		s.expect(s.machine().cancelTicket(d.name), cancelled)
		s.expect(s.machine().payPayroll(d), refused, cancelled)
		s.expectHolding(s.payee, "POS", 0)
	})},

	{"a name with a line end is paid by its visible form", allClients, onVersion3(func(s *scene) {
		d := s.wages(1)
		id := s.byHand(s.dealTx(d))
		s.expectPaidWith(s.caller().payRow(d.ending(lineEnd)), id)
		s.expectNothingSent()
	})},

	{"a name with a line end keeps its own ticket", allClients, onVersion3(func(s *scene) {
		d := s.wages(2).ending(lineEnd)
		s.expect(s.machine().payDeal(d), paid)
		s.expectOnlyTicket(d.name)
	})},

	{"a name with a line end finds its visible form in the outbox", allClients, func(s *scene) {
		d := s.wages(1)
		c := s.caller()
		original := s.expect(c.read("pay", d.asPayment()), paid)
		again := s.expect(c.read("pay", d.ending(lineEnd).asPayment()), paid)
		if again.TxID != original.TxID {
			s.t.Errorf("the name is paid by %s, and with a line end by %s", original.TxID, again.TxID)
		}
	}},

	{"a pending alias is awaited", allClients, onVersion3(func(s *scene) {
		d := s.wages(2)
		id := s.byHand(s.dealTx(d.ending(firstDeal)))
		s.front.become(on(first(2, s.readsOf(d.name+firstDeal)), edited(s.honest, pendingTicket), s.honest))

		s.expectPaidWith(s.machine().payDeal(d), id)
		s.expectUnused(d.name)
	})},

	{"a pending alias with other payments is unknown", allClients, onVersion3(func(s *scene) {
		d := s.wages(2)
		s.expectUnknownAtRead(d.name+firstDeal, s.inPool(s.order(d.name+firstDeal)), d)
	})},

	{"an alias that cannot be read is unknown", allClients, onVersion3(func(s *scene) {
		d := s.wages(2)
		s.expectUnknownAtRead(d.name+firstDeal, reset, d)
	})},

	{"a pending alias is cancelled in place of the name", allClients, onVersion3(func(s *scene) {
		o := s.order("wages" + firstDeal)
		s.front.become(s.inPool(o))
		s.expect(s.machine().cancelTicket("wages"), cancelled)
		s.expectOnlyTicket(o.name, "wages")
		s.expectCancelled(o.name)
	})},

	{"a stored ticket is not sent again after its alias is cancelled", allClients, onVersion3(func(s *scene) {
		d := s.wages(2)
		c := s.caller()
		s.expect(s.killedAtSubmission(c, reset, func() *call { return c.payDeal(d) }), killed)
		s.cancelByHand(d.name + firstDeal)

		read := newEvent()
		s.front.become(on(s.readsOf(d.name+firstDeal), firing(read, s.honest), s.honest))
		s.expect(s.shortly(read, func(deadline option) *call { return s.caller(deadline).payDeal(d) }), unknown)
		s.expectUnused(d.name)
	})},
}

// expectUnknownAtRead pays a deal while b answers for the ticket of a name. Nothing may be sent.
func (s *scene) expectUnknownAtRead(name string, b behaviour, d deal) {
	s.t.Helper()
	read := newEvent()
	s.front.become(on(s.readsOf(name), firing(read, b), s.honest))
	s.expect(s.shortly(read, func(deadline option) *call { return s.machine(deadline).payDeal(d) }), unknown)
	s.expectNothingSent()
}

var newOutboxScenarios = []scenario{
	{"two new outboxes pay a name once", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		s.expect(s.caller().pay(o), paid)
		if fee := s.lastSent().Fee; fee != minFee {
			s.t.Errorf("the fee is %d, want %d", fee, minFee)
		}

		s.expect(s.callerOf(s.clientAfter(1), s.otherOutbox()).pay(o), paid)
		s.expectOnlyTicket(o.name)
	})},

	{"a new outbox stays new when it has payments", allClients, onVersion3(func(s *scene) {
		s.expect(s.caller().pay(s.order("order-1")), paid)
		s.expect(s.caller().payRow(s.wages(1)), paid)
	})},

	{"a new outbox reads no ticket on version 2", allClients, func(s *scene) {
		read := newEvent()
		s.front.become(on(ticketReads, firing(read, s.honest), s.honest))
		s.expect(s.caller().pay(s.order("order-1")), paid)
		if isClosed(read.done) {
			s.t.Error("a ticket was read")
		}
	}},

	{"an existing outbox keeps ordinary nonces", allClients, onVersion3(func(s *scene) {
		s.expect(s.caller(withOutbox(s.existingOutbox(s.client))).pay(s.order("order-1")), paid)
		if nonce := s.lastSent().Nonce; nonce != 1 {
			s.t.Errorf("the payment has nonce %d, want 1", nonce)
		}
	})},

	{"an existing outbox finds the ticket of a name", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		id := s.byHand(s.ticketTransfer(o))
		s.expectPaidWith(s.caller(withOutbox(s.existingOutbox(s.client))).pay(o), id)
		s.expectNothingSent()
	})},

	{"an existing outbox finds a cancelled alias", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		s.cancelByHand(o.name + firstDeal)
		s.expect(s.caller(withOutbox(s.existingOutbox(s.client))).pay(o), cancelled)
		s.expectNothingSent()
	})},

	{"an existing outbox signs nothing if tickets cannot be read", allClients, onVersion3(func(s *scene) {
		s.outbox = s.existingOutbox(s.client)
		read := newEvent()
		s.front.become(on(ticketReads, firing(read, reset), s.honest))
		s.expect(s.payShortly(read, s.order("order-1")), unknown)
		s.expectNothingSent()
	})},
}

var lookupScenarios = []scenario{
	{"a payment says whether it was made earlier", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		s.expectEarlier(s.caller().pay(o), false)
		s.expectEarlier(s.caller().pay(o), true)
		s.expectEarlier(s.machine().payByTicket(o), true)
	})},

	{"a lookup tells what has become of a name", allClients, onVersion3(func(s *scene) {
		d := s.wages(2)
		c := s.machine()
		s.expectStatus(c.lookUp(d.name), "unused")

		id := s.byHand(s.dealTx(d.ending(firstDeal)))
		for _, name := range []string{d.name, d.name + lineEnd} {
			if found := s.expectStatus(c.lookUp(name), paid); found.TxID != id.String() {
				s.t.Errorf("%q is paid by %q, want %s", name, found.TxID, id)
			}
		}

		s.cancelByHand("order-1")
		s.expectStatus(c.lookUp("order-1"), cancelled)
		s.front.become(s.inPool(s.order("order-2")))
		s.expectStatus(c.lookUp("order-2"), "pending")
		s.expectNothingSent()
	})},

	{"a name is pending after an unknown outcome", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		c := s.leftInFlight(o)
		tx := s.lastSent()
		for _, name := range []string{o.name, o.name + lineEnd} {
			if found := s.expectStatus(c.lookUp(name), "pending"); found.TxID != tx.ID().String() {
				s.t.Errorf("%q is pending with %q, want %s", name, found.TxID, tx.ID())
			}
		}
		s.expectStatus(c.lookUp("order-2"), "unused")

		s.expect(c.cancelTicket(o.name), cancelled)
		s.expectStatus(c.lookUp(o.name), cancelled)
	})},

	{"a name is pending after an unknown outcome although its alias is cancelled", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		c := s.leftInFlight(o)
		s.cancelByHand(o.name + firstDeal) // the chain would still accept the payment
		s.expectStatus(c.lookUp(o.name), "pending")
	})},

	{"a name is pending while its payment is being sent", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		arrived, release := newEvent(), newEvent()
		s.front.become(on(submissions, held(arrived, release, s.honest), s.honest))

		c := s.caller()
		paying := c.payByTicket(o)
		s.await(arrived, paying)
		s.expectStatus(c.lookUp(o.name), "pending")

		release.fire()
		s.expect(paying, paid)
		s.expectStatus(c.lookUp(o.name), paid)
	})},

	{"a name is unused after a refusal", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		s.front.become(on(submissions, s.chain.refusing(noFunds), s.honest))

		c := s.caller()
		s.expect(c.payByTicket(o), refused)
		s.expectStatus(c.lookUp(o.name), "unused")
	})},
}

// leftInFlight returns a caller whose payment has ended as unknown. No node has it, but the audit delivers it.
func (s *scene) leftInFlight(o order) *caller {
	s.t.Helper()
	sent := newEvent()
	s.front.become(on(submissions, firing(sent, s.chain.withholding), s.honest))
	defer s.heal()

	// Only the payment gets the short deadline. A library remembers it in its process, and the command line in its outbox.
	c := s.machine()
	pay := func(deadline option) *call {
		var short settings
		deadline(&short)
		if s.client.isCommandLine() {
			return s.caller(withOutbox(c.Outbox), deadline).payByTicket(o)
		}
		return c.payWith(o, operation{Ticket: true, TimeoutMs: short.TimeoutMs})
	}
	s.expect(s.shortly(sent, pay), unknown)
	return c
}
