//go:build unix

package conformance

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// namelessScenarios follow the table of docs/client-rules.md, "What began without the field", and then its list.
var namelessScenarios = []scenario{
	{"a nameless payment has paid its name", allClients, func(s *scene) {
		o := s.order("order-1")
		id := s.byHand(s.namelessTransfer(o))
		for _, c := range []*caller{s.machine(), s.knowingChain()} {
			s.expectPaidWith(c.pay(o), id)
			s.expectConflicts(c, o)
			s.expectFound(c.lookUp(o.name), paid, id)
			s.expect(c.cancelTicket(o.name), refused)
		}
	}},

	{"a nameless payment that is pruned is unknown", allClients, func(s *scene) {
		o := s.order("order-1")
		id := s.byHand(s.namelessTransfer(o))
		s.front.become(edited(s.honest, prunedTicket))

		c := s.machine()
		s.expectMention(s.expect(c.pay(o), unknown), id, s.usedBy(o.name).Height)
		s.expectUnknownStatus(c.lookUp(o.name), "no node")
		s.expectNothingSent()
	}},

	{"a ticket that a pruned nameless payment uses first is unknown", allClients, func(s *scene) {
		o := s.order("order-1")
		s.front.become(s.overtaken(s.namelessTransfer(o), edited(s.honest, prunedTicket)))
		s.expect(s.machine().pay(o), unknown)
		s.expectOnlyTicket(o.name)
	}},

	{"a second node shows a pruned nameless payment", allClients, func(s *scene) {
		o := s.order("order-1")
		id := s.byHand(s.namelessTransfer(o))
		pruned := s.gateway(edited(s.honest, prunedTicket))
		s.expectPaidWith(s.machine(via(pruned, s.front)).pay(o), id)
	}},

	{"the outbox recognises its pruned nameless payment", allClients, func(s *scene) {
		o := s.order("order-1")
		id := s.byHand(s.storedTicket(o))
		s.front.become(edited(s.honest, prunedTicket))
		s.expectPaidWith(s.caller().pay(o), id)
	}},

	{"a name is unknown while a nameless first deal is pending", allClients, func(s *scene) {
		o := s.order("wages")
		read := newEvent()
		pool := s.inPool(s.namelessTransfer(o.named(o.name + firstDeal)))
		s.front.become(on(s.readsOf(o.name+firstDeal), firing(read, pool), pool))

		s.expect(s.payShortly(read, o), unknown)
		s.expectUnknownStatus(s.machine().lookUp(o.name), "run")
		s.expectNothingSent()
	}},

	{"the name of a nameless run is refused", allClients, func(s *scene) {
		d := s.wages(2)
		id := s.byHand(s.namelessDeal(d.ending(firstDeal)))

		c := s.machine()
		s.expectMention(s.expect(c.payDeal(d), refused), id)
		s.expectUnknownStatus(c.lookUp(d.name), "run")
		s.expect(c.propose(d), errored)
		s.expect(c.cancelTicket(d.name), refused)
		s.expectNothingSent()

		s.expectMention(s.expect(s.knowingChain().pay(s.order(d.name)), refused), id)
	}},

	{"a nameless first deal that is pruned is no cancellation", allClients, func(s *scene) {
		o := s.order("wages")
		s.byHand(s.namelessCancellation(o.name + firstDeal))
		s.front.become(edited(s.honest, prunedTicket))

		c := s.machine()
		s.expect(c.pay(o), refused)
		s.expectUnknownStatus(c.lookUp(o.name), "run")
	}},

	{"a nameless cancellation of a name does not hide its run", allClients, func(s *scene) {
		d := s.wages(2)
		s.byHand(s.namelessDeal(d.ending(firstDeal)))
		s.byHand(s.namelessCancellation(d.name))

		c := s.machine()
		s.expect(c.payDeal(d), refused)
		s.expectUnknownStatus(c.lookUp(d.name), "run")
		s.expect(c.cancelTicket(d.name), refused)
		s.expect(s.knowingChain().payDeal(d), refused)
	}},

	{"a nameless cancellation of either ticket cancels a name", allClients, func(s *scene) {
		s.byHand(s.namelessCancellation("order-1"))
		s.byHand(s.namelessCancellation("order-2" + firstDeal))
		withoutPOS := s.namelessCancellation("order-3")
		s.byHand(*settlement.WithoutPOS(&withoutPOS, withoutPOS.Fee, s.validator()))

		known := s.knowingChain()
		for _, name := range []string{"order-1", "order-2", "order-3"} {
			c := s.machine()
			s.expectAll(cancelled, c.pay(s.order(name)), known.pay(s.order(name)))
			s.expectStatus(c.lookUp(name), cancelled)
		}
	}},

	{"a pending nameless payment is awaited", allClients, func(s *scene) {
		o := s.order("order-1")
		tx := s.namelessTransfer(o)
		s.front.become(s.inPool(tx))
		s.expectFound(s.machine().lookUp(o.name), pending, tx.ID())

		s.byHand(tx)
		s.front.become(on(first(2, ticketReads), edited(s.honest, pendingTicket), s.honest))
		s.expectPaidWith(s.machine().pay(o), tx.ID())
	}},

	{"a stored nameless payment is sent as it is", allClients, func(s *scene) {
		o := s.order("order-1")
		tx := s.storedTicket(o)
		c := s.caller()
		s.expectConflicts(c, o)
		s.expectPaidWith(c.pay(o), tx.ID())
		s.expectSent(1)
	}},

	{"an expired nameless payment is signed again without the field", allClients, func(s *scene) {
		o := s.order("order-1")
		s.storedTicket(o, expiredAlready)
		s.expect(s.caller().pay(o), paid)
		s.expectOnlyTicket(o.name)
		s.expectOnlyNameless()
	}},

	{"a stored nameless payment is unknown after its other ticket is used", allClients, func(s *scene) {
		cancelledRun, paidRun := s.order("order-1"), s.order("order-2")
		s.storedTicket(cancelledRun)
		s.storedTicket(paidRun)
		s.left = s.left[:1] // no client could keep a node that has the second from paying its name twice
		s.byHand(s.namelessCancellation(cancelledRun.name + firstDeal))
		s.byHand(s.namelessTransfer(s.order(paidRun.name + firstDeal)))

		for _, o := range []order{cancelledRun, paidRun} {
			read := newEvent()
			s.front.become(on(s.readsOf(o.name+firstDeal), firing(read, s.honest), s.honest))
			s.expect(s.payShortly(read, o), unknown)
		}
		s.expectNothingSent()
	}},

	{"a stored nameless payment is not looked up as cancelled by its other ticket", commandLine, func(s *scene) {
		o := s.order("order-1")
		s.storedTicket(o)
		s.byHand(s.namelessCancellation(o.name + firstDeal))
		if status := s.finish(s.caller().lookUp(o.name)).Status; status != pending && status != unknown {
			s.t.Errorf("the status is %q, although the chain would still accept the payment", status)
		}
	}},

	{"a nameless file is unknown if its other ticket cannot be read", allClients, func(s *scene) {
		d := s.wages(2)
		file := s.file(d.name, s.namelessDeal(d), s.payer)
		read := newEvent()
		s.front.become(on(s.readsOf(d.name+firstDeal), firing(read, reset), s.honest))
		s.expect(s.shortly(read, func(deadline option) *call { return s.machine(deadline).send(d, file) }), unknown)
		s.expectNothingSent()
	}},

	{"the file of a nameless deal is stopped by a nameless run of its name", allClients, func(s *scene) {
		d := s.wages(2)
		s.byHand(s.namelessDeal(d.corrected().ending(firstDeal)))

		c := s.knowingChain()
		s.expect(c.approve(s.file(d.name, s.namelessDeal(d)), s.payer), errored, unknown)
		s.expect(c.send(d, s.file(d.name, s.namelessDeal(d), s.payer)), refused, unknown)
		s.expectSent(1)
	}},
}

// namelessRunScenarios are about runs that release 0.11.0 has proposed or begun.
var namelessRunScenarios = []scenario{
	{"the file of a nameless first deal is stopped by any use of its name", allClients, func(s *scene) {
		c := s.machine()
		for name, use := range map[string]func(order) chain.Tx{"named": s.ticketTransfer, "nameless": s.namelessTransfer} {
			s.byHand(use(s.order(name)))
			d := deal{name + firstDeal, s.wages(2).parts}
			s.expect(c.approve(s.file(d.name, s.namelessDeal(d)), s.payer), errored)
			s.expect(c.send(d, s.file(d.name, s.namelessDeal(d), s.payer)), refused)
		}
		s.expectNothingSent()
	}},

	{"the file of a nameless first deal whose name is cancelled pays nothing", allClients, func(s *scene) {
		d := s.wages(2).ending(firstDeal)
		s.byHand(s.namelessCancellation("wages"))
		s.expectUnsent(s.machine().send(d, s.file(d.name, s.namelessDeal(d), s.payer)), cancelled)
		s.expectNothingSent()
	}},

	{"the file of a nameless first deal is not sent while its name is pending", allClients, func(s *scene) {
		d := s.wages(2).ending(firstDeal)
		file := s.file(d.name, s.namelessDeal(d), s.payer)
		read := newEvent()
		pool := s.inPool(s.namelessTransfer(s.order("wages")))
		s.front.become(on(s.readsOf("wages"), firing(read, pool), pool))

		s.expect(s.shortly(read, func(deadline option) *call { return s.machine(deadline).send(d, file) }), unknown)
		s.expectNothingSent()
	}},

	{"the files of a nameless run are sent", allClients, func(s *scene) {
		rows := s.wages(2).parts
		c := s.machine()
		for _, d := range []deal{{"wages" + firstDeal, rows[:1]}, {"wages" + secondDeal, rows[1:]}} {
			tx := s.namelessDeal(d)
			for range 2 {
				s.expectPaidWith(c.send(d, s.file(d.name, tx, s.payer)), tx.ID())
			}
		}
	}},

	{"a nameless run is continued in order, and without the field", commandLine, (*scene).expectNamelessRunContinued},

	{"a nameless run is not continued with other rows", commandLine, func(s *scene) {
		d := s.beginNamelessRun()
		s.expect(s.machine().payPayroll(d.corrected()), refused)
		s.expectNothingSent()
	}},

	{"a nameless run ends at a cancelled deal", commandLine, func(s *scene) {
		d := s.beginNamelessRun()
		s.byHand(s.namelessCancellation(d.name + secondDeal))
		s.expect(s.machine().payPayroll(d), refused, cancelled)
		s.expectNothingSent()
	}},

	{"a payroll under the name of a nameless payment is refused", commandLine, func(s *scene) {
		s.byHand(s.namelessTransfer(s.order("wages")))
		s.expect(s.machine().payPayroll(s.wages(2)), refused)
		s.expectNothingSent()
	}},
}

// beginNamelessRun pays the first of three deals, and returns all rows.
func (s *scene) beginNamelessRun() deal {
	d := s.wages(2*chain.MaxParts + 1)
	s.byHand(s.namelessDeal(deal{d.name + firstDeal, d.firstRows()}))
	return d
}

func (s *scene) expectNamelessRunContinued() {
	d := s.beginNamelessRun()
	node := s.front.behaviour()
	s.front.become(on(submitting(s.dealTickets(d.name)[2]), func(r *request) *answer {
		if s.usedBy(d.name+secondDeal) == nil {
			s.t.Error("the third deal was sent before the second was final")
		}
		return node(r)
	}, node))

	s.expect(s.machine().payPayroll(d), paid)
	s.expectHolding(s.payee, "POS", uint64(len(d.parts))*pos)
	s.expectOnlyNameless()
}

// expectOnlyNameless fails if a transaction with the field was sent.
func (s *scene) expectOnlyNameless() {
	s.t.Helper()
	for _, seen := range s.journal.sightings() {
		if len(seen.tx.Tx.Name) > 0 {
			s.t.Errorf("transaction %s has the field, although its name has begun without it", seen.id)
		}
	}
}

// validator is the account of the only validator of the scene's chain.
func (s *scene) validator() chain.Address {
	var listed struct {
		Validators []struct{ Address chain.Address }
	}
	s.must(s.chain.get("/validators", &listed))
	return listed.Validators[0].Address
}
