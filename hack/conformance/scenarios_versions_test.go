//go:build unix

package conformance

import "strings"

// versionScenarios are about chains that have no names yet.
var versionScenarios = []scenario{
	{"a name is refused on a chain of version 2", allClients, func(s *scene) {
		s.use(shared.version2)
		s.expectMention(s.expect(s.caller().pay(s.order("order-1")), refused), "upgrade")
		s.expectNothingSent()
	}},

	{"a new name is refused on a chain of version 3", allClients, func(s *scene) {
		s.useVersion3()
		c := s.caller()
		s.expectMention(s.expect(c.pay(s.order("order-1")), refused), "upgrade")
		s.expectMention(s.expect(c.payDeal(s.wages(2)), refused), "upgrade")
		s.expectMention(s.expect(c.propose(s.wages(2)), errored), "upgrade")
		if s.client.isCommandLine() {
			s.expectMention(s.expect(c.payPayroll(s.wages(2)), refused), "upgrade")
		}
		s.expectNothingSent()
	}},

	{"what has begun is paid on a chain of version 3", allClients, func(s *scene) {
		s.useVersion3()
		final, stored, expired := s.order("order-1"), s.order("order-2"), s.order("order-3")
		id := s.byHand(s.namelessTransfer(final))
		tx := s.storedTicket(stored)
		s.storedTicket(expired, expiredAlready)

		c := s.caller()
		s.expectPaidWith(c.pay(final), id)
		s.expectPaidWith(c.pay(stored), tx.ID())
		s.expect(c.pay(expired), paid)
		s.expectFound(c.lookUp(final.name), paid, id)
		s.expectStatus(c.lookUp("order-4"), unused)
	}},

	{"a file is approved and sent on a chain of version 3", allClients, func(s *scene) {
		s.useVersion3()
		alice, bob, _ := s.twoOfThree()
		d := s.wages(2)
		c := s.machine(s.withKey(bob))
		file := s.expectMissing(c.approve(s.file(d.name, s.namelessDeal(d), alice), s.payer), 0)
		s.expect(c.send(d, file), paid)
	}},

	{"a payroll is continued on a chain of version 3", commandLine, func(s *scene) {
		s.useVersion3()
		s.expectNamelessRunContinued()
	}},

	{"a cancellation uses both tickets on a chain of version 3", allClients, func(s *scene) {
		s.useVersion3()
		c := s.machine()
		s.expect(c.cancelTicket("wages"), cancelled)
		s.expectCancelled("wages", "wages"+firstDeal)
		s.expectStatus(c.lookUp("wages"), cancelled)
		s.expect(c.payDeal(s.wages(2)), cancelled)
	}},

	{"several keys cancel both tickets on a chain of version 3", allClients, func(s *scene) {
		s.useVersion3()
		alice, bob, _ := s.twoOfThree()
		s.cancelWithFiles("wages", alice, bob)
		s.expectCancelled("wages", "wages"+firstDeal)
	}},

	{"a pending ticket is cancelled first on a chain of version 3", allClients, func(s *scene) {
		s.useVersion3()
		tx := s.namelessTransfer(s.order("wages" + firstDeal))
		s.front.become(s.inPool(tx))
		s.expect(s.machine().cancelTicket("wages"), cancelled)
		if first := s.journal.sightings()[0]; first.tx.Tx.Nonce != tx.Nonce {
			s.t.Errorf("the first cancellation has nonce %d, want the pending ticket %d", first.tx.Tx.Nonce, tx.Nonce)
		}
	}},

	{"an account with the fee of one cancellation cancels on a chain of version 3", allClients, func(s *scene) {
		s.useVersion3()
		s.byHand(s.transfer(1, order{to: s.payee, amount: funds - 2*minFee - 1}))
		s.expect(s.machine().cancelTicket("wages"), cancelled)
		s.expectCancelled("wages")
	}},
}

// useVersion3 moves the scene to a chain of that version. Its nodes may be of release 0.11.0, so they get no newer request.
func (s *scene) useVersion3() {
	s.use(shared.version3)
	s.front.become(func(r *request) *answer {
		if r.query.Has("name") || strings.HasPrefix(r.path, "/invoices") {
			s.t.Errorf("a node of release 0.11.0 does not know %s?%s", r.path, r.query.Encode())
		}
		return s.honest(r)
	})
}
