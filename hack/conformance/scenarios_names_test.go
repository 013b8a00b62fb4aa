//go:build unix

package conformance

import (
	"fmt"
	"strings"
)

var nameScenarios = []scenario{
	{"a name pays once however often it is repeated", allClients, func(s *scene) {
		o := s.order("order-1")
		c := s.caller()
		s.expect(c.pay(o), paid)
		s.expect(c.pay(o), paid)
		s.expect(s.caller().pay(o), paid)
		s.expectOnlyTicket(o.name)
	}},

	{"an empty name is refused", allClients, func(s *scene) {
		s.expect(s.caller().pay(s.order("")), refused)
		s.expect(s.caller().pay(s.order(" ")), refused)
		s.expectNothingSent()
	}},

	{"a name of the index is refused", []string{"go", "typescript"}, func(s *scene) {
		s.expect(s.caller().pay(s.order("posnet-tx-"+strings.Repeat("0", 32))), refused)
		s.expectNothingSent()
	}},

	{"a transfer to oneself is refused", allClients, func(s *scene) {
		o := s.order("order-1")
		o.to = addressOf(s.payer)
		s.expect(s.caller().pay(o), refused)
		s.expectNothingSent()
	}},

	{"a name that can be mistaken for another is refused", allClients, func(s *scene) {
		c := s.knowingChain()
		for _, name := range []string{"wages" + lineEnd, " wages", "wages ", "wa\tges", "\ufeffwages"} {
			s.expectMention(s.expect(c.pay(s.order("order-1").named(name)), refused), "white space")
		}

		d := s.wages(2).ending(lineEnd)
		s.expect(c.payDeal(d), refused)
		s.expect(c.propose(d), errored)
		s.expect(c.lookUp(d.name), errored)
		s.expect(c.cancelTicket(d.name), refused)
		s.expectSent(1)
	}},

	{"a payroll with a line end is refused", commandLine, func(s *scene) {
		s.expect(s.caller().payPayroll(s.wages(2).ending(lineEnd)), refused)
		s.expectNothingSent()
	}},

	{"a name with a line end is not its visible form", allClients, func(s *scene) {
		o := s.order("rent")
		c := s.caller()
		s.expect(c.pay(o), paid)
		s.expect(c.pay(o.named(o.name+lineEnd)), refused)
		s.expect(c.lookUp(o.name+lineEnd), errored)
		s.expectSent(1)
	}},

	{"a name is looked up before it is refused", allClients, func(s *scene) {
		o := s.order("order-1").named("rent" + lineEnd)
		id := s.byHand(s.namelessTransfer(o))

		c := s.knowingChain()
		s.expectPaidWith(c.pay(o), id)
		s.expectFound(c.lookUp(o.name), paid, id)
		s.expectSent(1)
	}},

	{"names that resemble those of deals are ordinary ones", allClients, func(s *scene) {
		c := s.machine()
		for i, name := range []string{"Order", "Order#1", "Order #1", "#1", "Order#2", "order"} {
			o := s.order(fmt.Sprint("order-", i)).named(name)
			s.expectEarlier(c.pay(o), false)
			s.expectPayments(o, 1)
		}
	}},

	{"the name of another payment is refused", allClients, func(s *scene) {
		o := s.order("order-1")
		c := s.caller()
		s.expect(c.pay(o), paid)
		s.expectConflicts(c, o)
		s.expectConflicts(s.machine(), o)
	}},

	{"one name in two processes at once", allClients, func(s *scene) {
		callers := []*caller{s.caller(), s.caller()}
		for i := range 4 {
			o := s.order(fmt.Sprint("order-", i))
			s.expectAll(paid, callers[0].pay(o), callers[1].pay(o), callers[0].pay(o))
		}
	}},

	{"one name in two processes of which one reads late", allClients, func(s *scene) {
		o := s.order("order-1")
		reading, release := newEvent(), newEvent()
		slowNode := s.gateway(on(accountReads, held(reading, release, s.honest), s.honest))
		slow := s.caller(via(slowNode)).pay(o)
		s.await(reading, slow)

		fast := s.caller().pay(o)
		s.meanwhile(fast)
		release.fire()
		s.expectAll(paid, slow, fast)
	}},

	{"equal orders at once in one process", allClients, func(s *scene) {
		c := s.caller()
		var calls []*call
		for i := range 6 {
			calls = append(calls, c.pay(s.equalOrder(fmt.Sprint("order-", i))))
		}
		s.expectAll(paid, calls...)
	}},

	{"equal orders at once in two processes", libraries, func(s *scene) {
		callers := []*caller{s.caller(), s.caller()}
		var calls []*call
		for i := range 6 {
			calls = append(calls, callers[i%2].pay(s.order("equal").named(fmt.Sprint("order-", i)).paidAgain()))
		}
		s.expectAll(paid, calls...)
	}},

	{"equal orders after a refusal", allClients, func(s *scene) {
		o := s.equalOrder("order-1")
		c := s.caller()
		s.front.become(on(submissions, s.chain.refusing(noFunds), s.honest))
		s.expect(c.pay(o), refused)

		s.heal()
		s.expect(c.pay(o.named("order-2")), paid)
		s.expect(s.caller().pay(o), paid)
	}},

	{"an equal payment that had the nonce before the first request is separate", commandLine, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.transfer(1, o))

		s.front.become(misled(unusedNonce, s.honest))
		s.expect(s.caller().transfer(o), succeeded)
		s.expectPayments(o, 2)
	}},

	{"an equal payment with a higher fee is not known to be separate", commandLine, func(s *scene) {
		o := s.order("order-1")
		s.byHand(dearer(s.transfer(1, o)))

		s.front.become(misled(unusedNonce, s.honest))
		s.expect(s.caller().transfer(o), unknown)
	}},

	{"an equal payment is not known to be separate after a lost answer", commandLine, func(s *scene) {
		resend := func(r *request) { s.byHand(prolonged(r.tx.Tx)) }
		s.front.become(on(first(1, submissions), thenDoing(proxyError(502), resend), s.honest))
		s.expect(s.caller().transfer(s.order("order-1")), unknown)
	}},

	{"an equal payment is not known to be separate in a later call", allClients, func(s *scene) {
		o := s.order("order-1")
		s.byHand(prolonged(s.stored(o)))
		s.expect(s.caller().pay(o), unknown)
	}},
}

// expectConflicts gives the name of an order to other payments. Each refusal must say what differs.
func (s *scene) expectConflicts(c *caller, o order) {
	s.t.Helper()
	stranger := addressOf(newKey())
	for changed, values := range map[order][]any{
		{name: o.name, to: stranger, amount: o.amount, memo: o.memo}: {o.to, stranger},
		o.larger(): {"5.000001"},
		{name: o.name, to: o.to, amount: o.amount, memo: "another memo"}: {o.memo, "another memo"},
	} {
		s.expectMention(s.expect(c.pay(changed), refused), values...)
		s.expectPayments(changed, 0)
	}
}
