//go:build unix

package conformance

import (
	"github.com/posnet/posnet/node/chain"
)

var namedFileScenarios = []scenario{
	{"a file carries its name from client to client", allClients, onVersion3(func(s *scene) {
		alice, _, _ := s.twoOfThree()
		d := s.wages(2).ending("-März")
		file := s.proposed(s.machine(s.withKey(alice)), d)
		s.expectNamed(file, d.name)

		next := s.machineOf(s.clientAfter(1), s.withKey(alice))
		s.expectNamed(s.expectMissing(next.approve(file, s.payer), 1), d.name)
	})},

	{"the file of a payroll whose name is cancelled pays nothing", allClients, onVersion3(func(s *scene) {
		d := s.wages(2).ending(firstDeal)
		s.cancelByHand("wages")
		s.expectUnsent(s.machine().send(d, named(s.file(s.dealTx(d), s.payer), d.name)), cancelled)
		s.expectNothingSent()
	})},

	{"a file whose alias is paid is neither proposed nor approved", libraries, onVersion3(func(s *scene) {
		d := s.wages(2)
		c := s.machine()
		file := s.proposed(c, d)
		s.byHand(s.dealTx(d.ending(firstDeal)))

		s.expect(c.approve(file, s.payer), errored)
		s.expect(c.read("propose", operation{Name: d.name, Parts: d.parts, For: c.Address.String()}), errored)
	})},

	{"a name that the ticket does not confirm is ignored", allClients, onVersion3(func(s *scene) {
		d := s.wages(2)
		s.cancelByHand("other" + firstDeal)
		s.expect(s.machine().send(d, named(s.file(s.dealTx(d), s.payer), "other")), paid)
	})},

	{"copies that were approved in parallel are merged", allClients, onVersion3(func(s *scene) {
		alice, bob, carol := s.twoOfThree()
		d := s.wages(2)
		tx := s.dealTx(d)
		tx.Fee = minFee * tx.Weight(2) // too low for a spare approval

		c := s.machine()
		file := s.expectMissing(c.merge(named(s.file(tx, alice), d.name), s.file(tx, bob), s.file(tx, carol)), 0)
		s.expectNamed(file, d.name)
		s.expect(c.send(d, file), paid)
	})},

	{"files of two transactions are not merged", allClients, onVersion3(func(s *scene) {
		alice, bob, _ := s.twoOfThree()
		d := s.wages(2)
		s.expect(s.machine().merge(s.file(s.dealTx(d), alice), s.file(s.dealTx(d.corrected()), bob)), errored)
		s.expectNothingSent()
	})},
}

// releaseScenarios are skipped without the programs of release 0.4.0.
var releaseScenarios = []scenario{
	{"release 0.4.0 approves and sends a named file", allClients, onVersion3(func(s *scene) {
		old := s.releasedClient(s.client.name)
		alice, bob, _ := s.twoOfThree()
		d := s.wages(2)
		author := s.machine(s.withKey(alice))
		file := s.expectMissing(author.approve(s.proposed(author, d), s.payer), 1)
		s.expectNamed(file, d.name)

		second := s.machineOf(old, s.withKey(bob))
		file = s.expectMissing(second.approve(file, s.payer), 0)
		s.expect(second.send(d, file), paid)
		s.expect(author.send(d, file), paid)
	})},

	{"a payroll that release 0.4.0 began is finished", commandLine, onVersion3(func(s *scene) {
		d := s.wages(chain.MaxParts + 1)
		old := s.callerOf(s.releasedClient("cli"))
		s.expect(s.killedAtSubmission(old, s.honest, func() *call { return old.payPayroll(d) }), killed)

		s.expect(s.caller().payPayroll(d), paid)
		s.expect(s.machine().payPayroll(d), paid)
		s.expectHolding(s.payee, "POS", uint64(len(d.parts))*pos)
	})},

	{"a payroll that release 0.4.0 paid is not paid as a deal", allClients, onVersion3(func(s *scene) {
		d := s.wages(2)
		s.expect(s.machineOf(s.releasedClient("cli")).payPayroll(d), paid)
		s.expect(s.machine().payDeal(d), paid)
		s.expectHolding(s.payee, "POS", 2*pos)
	})},

	{"an outbox of release 0.4.0 keeps ordinary nonces", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		s.expect(s.callerOf(s.releasedClient(s.client.name)).pay(o), paid)

		c := s.caller()
		s.expect(c.pay(o), paid)
		s.expect(c.pay(s.order("order-2")), paid)
		if nonce := s.lastSent().Nonce; nonce != 2 {
			s.t.Errorf("the second payment has nonce %d, want 2", nonce)
		}
	})},

	{"release 0.4.0 continues in a new outbox", allClients, onVersion3(func(s *scene) {
		old := s.callerOf(s.releasedClient(s.client.name))
		o := s.order("order-1")
		s.interrupted(o, s.chain.withholding)

		s.expect(old.pay(o), paid)
		s.expectOnlyTicket(o.name)
		s.expect(old.pay(s.order("order-2")), paid)
	})},

	{"one payment among many is refused by a node of release 0.4.0", libraries, func(s *scene) {
		s.foundChainWith(s.releasedClient("cli").command[0], withVersion3)
		s.expectOneRefused(s.honest, func(o order) bool {
			return s.wasBatched(o) || s.journal.wasReadTogether(s.ticketOf(o.name))
		})
	}},
}
