//go:build unix

package conformance

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

var aliasScenarios = []scenario{
	{"a deal is paid by the first deal of its payroll", allClients, func(s *scene) {
		d := s.wages(2)
		id := s.byHand(s.dealTx(d.ending(firstDeal)))

		c := s.machine()
		s.expectPaidWith(c.payDeal(d), id)
		s.expect(c.payDeal(d.corrected()), refused)
		s.expect(c.cancelTicket(d.name), refused)
		s.expectNothingSent()
	}},

	{"the name of a first deal is refused", allClients, func(s *scene) {
		d := s.wages(1)
		c := s.machine()
		s.expect(c.payRow(d.ending(firstDeal)), refused)

		s.byHand(s.dealTx(d))
		s.expect(c.payRow(d.ending(firstDeal)), refused) // an equal instalment is not that payment
		s.expect(c.payDeal(s.wages(2).ending(firstDeal)), refused)
		s.expectStatus(c.lookUp(d.name+firstDeal), "unused")
		s.expectNothingSent()
	}},

	{"a name that ends with a space and #1 is an ordinary one", allClients, func(s *scene) {
		o := s.order("Order")
		c := s.machine()
		for i, name := range []string{"Order", "Order #1", "#1", "Order#2"} {
			s.expect(c.pay(o.named(name)), paid)
			s.expectPayments(o, i+1)
		}
	}},

	{"a name that can be mistaken for another is refused", allClients, func(s *scene) {
		c := s.caller()
		for _, name := range []string{"wages" + lineEnd, " wages", "wa\tges", "\ufeffwages"} {
			s.expect(c.pay(s.order("order-1").named(name)), refused)
		}
		d := s.wages(2).ending(lineEnd)
		s.expect(c.payDeal(d), refused)
		s.expect(c.read("propose", operation{Name: d.name, Parts: d.parts, For: c.Address.String()}), errored)
		s.expectNothingSent()
	}},

	{"a payroll with a line end is refused", commandLine, func(s *scene) {
		s.expect(s.caller().payPayroll(s.wages(2).ending(lineEnd)), refused)
		s.expectNothingSent()
	}},

	{"a name is looked up before it is refused", allClients, func(s *scene) {
		c := s.machine()
		for _, name := range []string{"rent" + lineEnd, "wages" + firstDeal} {
			o := s.order("order-1").named(name)
			id := s.byHand(s.ticketTransfer(o))
			s.expectPaidWith(c.pay(o), id)
			s.expectStatus(c.lookUp(name), paid)
		}
		s.expectNothingSent()
	}},

	{"the second deal of a payroll is no alias", allClients, func(s *scene) {
		d := s.wages(2)
		s.byHand(s.dealTx(d.ending(firstDeal)))
		s.expect(s.machine().payDeal(d.ending("#2")), paid)
		s.expectHolding(s.payee, "POS", 4*pos)
	}},

	{"a cancelled alias cancels the name", allClients, func(s *scene) {
		d := s.wages(2)
		s.cancelByHand(d.name + firstDeal)

		c := s.machine()
		s.expect(c.payDeal(d), cancelled)
		s.expectNothingSent()
		s.expect(c.cancelTicket(d.name), cancelled)
	}},

	{"a payroll whose name is cancelled pays nothing", commandLine, func(s *scene) {
		d := s.wages(chain.MaxParts + 1)
		s.expect(s.machine().cancelTicket(d.name), cancelled)
		s.expect(s.machine().payPayroll(d), refused, cancelled)
		s.expectHolding(s.payee, "POS", 0)
	}},

	{"a name with a line end is paid by its visible form", allClients, func(s *scene) {
		d := s.wages(1)
		id := s.byHand(s.dealTx(d))
		s.expectPaidWith(s.caller().payRow(d.ending(lineEnd)), id)
		s.expectNothingSent()
	}},

	{"a name with a line end finds its visible form in the outbox", allClients, func(s *scene) {
		o := s.order("order-1")
		tx := s.stored(o)
		s.expectPaidWith(s.caller().pay(o.named(o.name+lineEnd)), tx.ID())
	}},

	{"a pending alias is awaited", allClients, func(s *scene) {
		d := s.wages(2)
		id := s.byHand(s.dealTx(d.ending(firstDeal)))
		s.front.become(on(first(2, s.readsOf(d.name+firstDeal)), edited(s.honest, pendingTicket), s.honest))

		s.expectPaidWith(s.machine().payDeal(d), id)
		s.expectUnused(d.name)
	}},

	{"a pending alias with other payments is unknown", allClients, func(s *scene) {
		d := s.wages(2)
		s.expectUnknownAtRead(d.name+firstDeal, s.inPool(s.order(d.name+firstDeal)), d)
	}},

	{"an alias that cannot be read is unknown", allClients, func(s *scene) {
		d := s.wages(2)
		s.expectUnknownAtRead(d.name+firstDeal, reset, d)
	}},

	{"a pending alias is cancelled in place of the name", allClients, func(s *scene) {
		o := s.order("wages" + firstDeal)
		s.front.become(s.inPool(o))
		s.expect(s.machine().cancelTicket("wages"), cancelled)
		s.expectOnlyTicket(o.name, "wages")
		s.expectCancelled(o.name)
	}},

	{"a stored ticket is not sent again after its alias is cancelled", allClients, func(s *scene) {
		d := s.wages(2)
		c := s.caller()
		s.expect(s.killedAtSubmission(c, reset, func() *call { return c.payDeal(d) }), killed)
		s.cancelByHand(d.name + firstDeal)

		read := newEvent()
		s.front.become(on(s.readsOf(d.name+firstDeal), firing(read, s.honest), s.honest))
		s.expect(s.shortly(read, func(deadline option) *call { return s.caller(deadline).payDeal(d) }), unknown)
		s.expectUnused(d.name)
	}},
}

// expectUnknownAtRead pays a deal while b answers for the ticket of a name. Nothing may be sent.
func (s *scene) expectUnknownAtRead(name string, b behaviour, d deal) {
	s.t.Helper()
	read := newEvent()
	s.front.become(on(s.readsOf(name), firing(read, b), s.honest))
	s.expect(s.shortly(read, func(deadline option) *call { return s.machine(deadline).payDeal(d) }), unknown)
	s.expectNothingSent()
}

var lookupScenarios = []scenario{
	{"a payment says whether it was made earlier", allClients, func(s *scene) {
		o := s.order("order-1")
		s.expectEarlier(s.caller().pay(o), false)
		s.expectEarlier(s.caller().pay(o), true)
		s.expectEarlier(s.machine().pay(o), true)
	}},

	{"a lookup tells what has become of a name", allClients, func(s *scene) {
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
	}},

	{"a half-paid run is partly paid", allClients, func(s *scene) {
		d := s.wages(2*chain.MaxParts + 1)
		c := s.machine()
		number := 0
		for rows := range slices.Chunk(d.parts, chain.MaxParts) {
			if number > 0 {
				s.expectStatus(c.lookUp(d.name), partlyPaid)
			}
			number++
			s.byHand(s.dealTx(deal{fmt.Sprint(d.name, "#", number), rows}))
		}
		s.expectStatus(c.lookUp(d.name), paid)
	}},

	{"a run whose second deal is cancelled is partly paid", allClients, func(s *scene) {
		d := s.wages(chain.MaxParts)
		s.byHand(s.dealTx(d.ending(firstDeal)))
		s.cancelByHand(d.name + secondDeal)
		s.expectStatus(s.machine().lookUp(d.name), partlyPaid)
	}},

	{"a full deal that is no run is paid", allClients, func(s *scene) {
		d := s.wages(chain.MaxParts)
		s.byHand(s.dealTx(d))
		s.expectStatus(s.machine().lookUp(d.name), paid)
	}},

	{"a name is pending after an unknown outcome", allClients, func(s *scene) {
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
	}},

	{"a name is pending after an unknown outcome although its alias is cancelled", allClients, func(s *scene) {
		o := s.order("order-1")
		c := s.leftInFlight(o)
		s.cancelByHand(o.name + firstDeal) // the chain would still accept the payment
		s.expectStatus(c.lookUp(o.name), "pending")
	}},

	{"a name is pending while its payment is being sent", allClients, func(s *scene) {
		o := s.order("order-1")
		arrived, release := newEvent(), newEvent()
		s.front.become(on(submissions, held(arrived, release, s.honest), s.honest))

		c := s.caller()
		paying := c.pay(o)
		s.await(arrived, paying)
		s.expectStatus(c.lookUp(o.name), "pending")

		release.fire()
		s.expect(paying, paid)
		s.expectStatus(c.lookUp(o.name), paid)
	}},

	{"a name is unused after a refusal", allClients, func(s *scene) {
		o := s.order("order-1")
		s.front.become(on(submissions, s.chain.refusing(noFunds), s.honest))

		c := s.caller()
		s.expect(c.pay(o), refused)
		s.expectStatus(c.lookUp(o.name), "unused")
	}},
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
			return s.caller(withOutbox(c.Outbox), deadline).pay(o)
		}
		return c.payWith(o, operation{TimeoutMs: short.TimeoutMs})
	}
	s.expect(s.shortly(sent, pay), unknown)
	return c
}
