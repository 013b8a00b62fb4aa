//go:build unix

package conformance

import "github.com/posnet/posnet/node/chain"

// storedScenarios are about a name that the outbox holds with an ordinary nonce. See also replacementScenarios.
var storedScenarios = []scenario{
	{"a stored ordinary nonce does not become a ticket", allClients, func(s *scene) {
		o := s.order("order-1")
		tx := s.stored(o)
		s.expectPaidWith(s.caller().pay(o), tx.ID())

		again := s.caller().pay(o)
		s.expectPaidWith(again, tx.ID())
		s.expectEarlier(again, true)
		s.expectSent(1)
	}},

	{"a stored ordinary nonce is paid on a chain of version 2", allClients, func(s *scene) {
		s.use(shared.version2)
		o := s.order("order-1")
		tx := s.stored(o)
		s.expectPaidWith(s.caller().pay(o), tx.ID())
	}},

	{"a stored transfer to oneself is paid", allClients, func(s *scene) {
		o := s.order("order-1")
		o.to = addressOf(s.payer)
		tx := s.stored(o)
		s.expectPaidWith(s.caller().pay(o), tx.ID())
	}},

	{"a stored ordinary nonce belongs to one payment", allClients, func(s *scene) {
		o := s.order("order-1")
		s.stored(o)
		s.expectConflicts(s.caller(), o)

		s.expect(s.caller(s.withKey(newKey())).pay(o), refused)
		s.expectNothingSent()
	}},

	{"an expired ordinary nonce gives way to the ticket", allClients, func(s *scene) {
		o := s.order("order-1")
		s.stored(o, expiredAlready)
		s.expect(s.caller().pay(o), paid)
		if nonce := s.lastSent().Nonce; nonce != s.ticketOf(o.name) {
			s.t.Fatalf("the payment was signed again with nonce %d, want its ticket", nonce)
		}

		id := s.usedBy(o.name).Id
		s.expectPaidWith(s.caller().pay(o), id)
		s.expectPaidWith(s.machine().pay(o), id)
	}},

	{"a failed ordinary nonce finds the payment of another machine", allClients, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.other(s.stored(o).Nonce))
		id := s.byHand(s.ticketTransfer(o))
		s.expectPaidWith(s.caller().pay(o), id)
	}},

	{"an ordinary nonce is not sent after a nameless ticket has paid its name", allClients, func(s *scene) {
		o := s.order("order-1")
		s.stored(o)
		s.left = nil // no client could keep a node that has it from paying the name twice
		id := s.byHand(s.namelessTransfer(o))
		s.expectPaidWith(s.caller().pay(o), id)
		s.expectNothingSent()
	}},

	{"a failed ordinary nonce gets a nameless ticket on a chain of version 3", libraries, func(s *scene) {
		s.useVersion3()
		o := s.order("order-1")
		s.stored(o, expiredAlready)
		s.names.noteNameless(o.name)
		s.expect(s.caller().pay(o), paid)
	}},

	{"a failed ordinary nonce waits for the upgrade of a chain of version 3", commandLine, func(s *scene) {
		s.useVersion3()
		o := s.order("order-1")
		s.stored(o, expiredAlready)
		s.expectMention(s.expect(s.caller().pay(o), refused), "upgrade")
	}},

	{"a refused ordinary nonce is unknown", allClients, func(s *scene) {
		o := s.order("order-1")
		s.stored(o)
		refusal := newEvent()
		s.front.become(on(submissions, firing(refusal, s.chain.refusing(noFunds)), s.honest))
		s.expect(s.payShortly(refusal, o), unknown)
		s.expectSent(1)
	}},

	{"a refused ordinary nonce that was sent again is not refused any more", commandLine, func(s *scene) {
		o := s.order("order-1")
		s.storedRefusal(o)
		s.interrupted(o, s.chain.withholding)

		refusal := newEvent()
		s.front.become(on(submissions, firing(refusal, s.chain.refusing(noFunds)), s.honest))
		s.expect(s.payShortly(refusal, o), unknown)
	}},

	{"the fee of a stored nonce is raised", commandLine, func(s *scene) {
		const old = minFee - 1
		o := s.order("order-1")
		s.stored(o, withFee(old))
		s.expect(s.caller().pay(o), paid)
		s.expectFee(old + (old+9)/10)
	}},

	{"an ordinary nonce with too low a fee is unknown until it expires", libraries, func(s *scene) {
		o := s.order("order-1")
		s.stored(o, withFee(minFee/2))
		s.expectMention(s.expect(s.caller().pay(o), unknown), "expire")
		s.expectSent(1)
	}},

	{"a validUntil of 0 is never the same", allClients, func(s *scene) {
		o := s.order("order-1")
		s.byHand(dearer(s.stored(o, withoutExpiry)))
		s.expect(s.caller().pay(o), unknown)
	}},

	{"equal orders with one stored nonce are both paid", allClients, func(s *scene) {
		o := s.equalOrder("order-1")
		other := o.named("order-2")
		tx := s.stored(o)
		s.stored(other, func(later *chain.Tx) { later.ValidUntil = tx.ValidUntil + 1 })

		c := s.caller()
		s.expect(c.pay(other), paid)
		s.expect(c.pay(o), paid)
	}},

	{"a cancellation does not pass a stored ordinary nonce by", allClients, func(s *scene) {
		o := s.order("order-1")
		s.stored(o)
		if s.expect(s.caller().cancelTicket(o.name), cancelled, refused, unknown).Result == cancelled {
			s.deliverLate()
			s.expectPayments(o, 0)
		}
	}},

	{"a paid ordinary nonce is not cancelled", allClients, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.stored(o))
		s.expect(s.caller().cancelTicket(o.name), refused)
	}},

	{"a cancellation by another machine does not end a stored ordinary nonce", allClients, func(s *scene) {
		final, open := s.order("order-1"), s.order("order-2")
		id := s.byHand(s.stored(final))
		s.stored(open, withNonce(2))
		s.cancelByHand(final.name)
		s.cancelByHand(open.name)

		c := s.caller()
		s.expectPaidWith(c.pay(final), id)
		s.expect(c.cancelTicket(final.name), refused)
		s.expect(c.pay(open), paid, unknown)
	}},

	{"a deal does not pass a stored ordinary nonce by", allClients, func(s *scene) {
		d := s.wages(2)
		s.stored(order{name: d.name, to: s.payee, amount: pos, memo: d.parts[0].Memo})
		s.expect(s.caller().payDeal(d), refused, unknown)
		s.expectUnused(d.name)
	}},

	{"a payroll or a file does not pass a stored ordinary nonce by", commandLine, func(s *scene) {
		d := s.wages(2)
		s.stored(order{name: d.name, to: s.payee, amount: pos, memo: d.parts[0].Memo})
		c := s.caller()
		s.expect(c.payPayroll(d), refused, unknown)
		s.expect(c.send(d, s.file(d.name, s.dealTx(d), s.payer)), refused, unknown)
		s.expect(c.read("propose", operation{Name: d.name, Parts: d.parts}), errored, unknown)
		s.expectUnused(d.name)
		s.expectUnused(d.name + firstDeal)
	}},
}
