//go:build unix

package conformance

import "github.com/posnet/posnet/node/chain"

var lookupScenarios = []scenario{
	{"a payment says whether it was made earlier", allClients, func(s *scene) {
		o := s.order("order-1")
		s.expectEarlier(s.caller().pay(o), false)
		s.expectEarlier(s.caller().pay(o), true)
		s.expectEarlier(s.machine().pay(o), true)
	}},

	{"a lookup tells what has become of a name", allClients, func(s *scene) {
		d := s.wages(chain.MaxParts)
		c := s.machine()
		s.expectStatus(c.lookUp(d.name), unused)
		id := s.byHand(s.dealTx(d))
		s.expectFound(c.lookUp(d.name), paid, id)

		s.cancelByHand("order-1")
		s.expectStatus(c.lookUp("order-1"), cancelled)

		tx := s.ticketTransfer(s.order("order-2"))
		s.front.become(s.inPool(tx))
		s.expectFound(c.lookUp("order-2"), pending, tx.ID())
		s.expectNothingSent()
	}},

	{"a run is looked up in one request", allClients, func(s *scene) {
		run := s.run(s.wages(3), 1)
		limit := 1
		if s.client.isCommandLine() {
			limit++ // it also counts the paid rows, for which it reads the last deal
		}

		c := s.machine()
		for i, status := range []string{partlyPaid, partlyPaid, paid} {
			s.byHand(run[len(run)-1-i].tx)

			earlier := s.journal.paymentRequestCount()
			if s.expectStatus(c.lookUp("wages"), status).Stopped {
				s.t.Error("a run without a cancellation is reported as stopped")
			}
			if got := s.journal.paymentRequestCount() - earlier; got > limit {
				s.t.Errorf("the lookup has made %d requests for tickets, want at most %d", got, limit)
			}
		}
	}},

	{"a run whose first deal is in a pool is pending", allClients, func(s *scene) {
		tx := s.ticketed("wages"+firstDeal, s.transfer(0, s.order("row 1")))
		s.name("wages").SetDeal(&tx, 0, 2, chain.TagOf([]byte("some content")), nil)
		s.front.become(s.inPool(tx))
		s.expectStatus(s.machine().lookUp("wages"), pending)
	}},

	{"a name is pending after an unknown outcome", allClients, func(s *scene) {
		o := s.order("order-1")
		c, tx := s.unfinished(o)
		s.expectFound(c.lookUp(o.name), pending, tx.ID())
		s.expectStatus(c.lookUp("order-2"), unused)

		s.expect(c.cancelTicket(o.name), cancelled)
		s.expectStatus(c.lookUp(o.name), cancelled)
	}},

	{"a name is pending while its payment is being sent", allClients, func(s *scene) {
		o := s.order("order-1")
		arrived, release := newEvent(), newEvent()
		s.front.become(on(submissions, held(arrived, release, s.honest), s.honest))

		c := s.caller()
		paying := c.pay(o)
		s.await(arrived, paying)
		s.expectStatus(c.lookUp(o.name), pending)

		release.fire()
		s.expect(paying, paid)
		s.expectStatus(c.lookUp(o.name), paid)
	}},

	{"a name is unused after a refusal", allClients, func(s *scene) {
		o := s.order("order-1")
		s.front.become(on(submissions, s.chain.refusing(noFunds), s.honest))

		c := s.caller()
		s.expect(c.pay(o), refused)
		s.expectStatus(c.lookUp(o.name), unused)
	}},
}
