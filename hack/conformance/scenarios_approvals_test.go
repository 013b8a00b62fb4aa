//go:build unix

package conformance

import (
	"encoding/hex"
	"strings"

	"github.com/posnet/posnet/node/keys"
)

var approvalScenarios = []scenario{
	{"two of three approve a file with different clients", allClients, func(s *scene) {
		alice, _, carol := s.twoOfThree()
		d := s.payroll("POS")
		author := s.machine(s.withKey(alice))
		file := s.expectMissing(author.approve(s.proposed(author, d), s.payer), 1)
		s.expectNothingSent()

		second := s.machineOf(s.clientAfter(1), s.withKey(carol))
		file = s.expectMissing(second.approve(file, s.payer), 0)
		s.expect(author.send(d, file), paid)
	}},

	{"every client reads an approval file", allClients, func(s *scene) {
		alice, bob, _ := s.twoOfThree()
		d := s.payroll("POS")
		file := s.expectMissing(s.machine(s.withKey(bob)).approve(s.file(d.name, s.dealTx(d), alice), s.payer), 0)
		for _, program := range clients {
			s.expect(s.machineOf(program).send(d, file), paid)
		}
	}},

	{"one approval of two pays nothing", allClients, func(s *scene) {
		alice, _, _ := s.twoOfThree()
		d := s.payroll("POS")
		c := s.machine(s.withKey(alice))
		file := s.expectMissing(c.approve(s.file(d.name, s.dealTx(d), alice), s.payer), 1)

		s.expectUnsent(c.send(d, file), refused)
		s.expect(c.payWith(s.order("order-1"), operation{For: addressOf(s.payer).String()}), refused)
		s.expectHolding(s.payee, "POS", 0)
	}},

	{"a spare approval is not added", allClients, func(s *scene) {
		alice, bob, carol := s.twoOfThree()
		d := s.payroll("POS")
		tx := s.dealTx(d)
		tx.Fee = minFee * tx.Weight(2)

		c := s.machine(s.withKey(carol))
		file := s.expectMissing(c.approve(s.file(d.name, tx, alice, bob), s.payer), 0)
		s.expect(c.send(d, file), paid)
	}},

	{"the approval of a replaced key is dropped", allClients, func(s *scene) {
		alice, bob, carol := s.twoOfThree()
		d := s.payroll("POS")
		file := s.file(d.name, s.dealTx(d), alice)
		dave := newKey()
		s.must(s.chain.finalise(s.approved(s.keysChange(2, 2, bob, carol, dave), bob, carol)))

		s.expect(s.machine(s.withKey(alice)).approve(file, s.payer), errored)
		file = s.expectMissing(s.machine(s.withKey(bob)).approve(file, s.payer), 1)
		c := s.machine(s.withKey(dave))
		file = s.expectMissing(c.approve(file, s.payer), 0)
		s.expect(c.send(d, file), paid)
	}},

	{"a new key approves the unfinished payments of a replaced one", allClients, func(s *scene) {
		stored, interrupted := s.order("order-1"), s.order("order-2")
		s.storedTicket(stored)
		s.interrupted(interrupted, s.chain.withholding)

		c := s.caller(s.withKey(s.replaceKey()))
		forPayer := operation{For: addressOf(s.payer).String()}
		s.expect(c.payWith(stored, forPayer), paid)
		s.expect(c.payWith(interrupted, forPayer), paid)
		s.expect(s.machine().pay(s.order("order-3")), refused)
	}},

	{"an exchange needs the approval of both sides", allClients, func(s *scene) {
		d, buyer := s.exchange()
		seller := s.machine()
		s.expect(seller.payDeal(d), refused)
		file := s.expectMissing(seller.approve(s.proposed(seller, d), s.payer), 1)
		s.expectUnsent(seller.send(d, file), refused)

		other := s.machineOf(s.clientAfter(1), s.withKey(buyer))
		file = s.expectMissing(other.approve(file, buyer), 0)
		s.expectAll(paid, other.send(d, file), seller.send(d, file))
		s.expectHolding(addressOf(buyer), d.parts[0].Asset, 2*pos)
		s.expectHolding(addressOf(buyer), "POS", 7*pos)
	}},

	{"an exchange that is valid for days is not approved", allClients, func(s *scene) {
		d, buyer := s.exchange()
		s.expect(s.machine(s.withKey(buyer)).approve(s.file(d.name, s.dealTx(d), s.payer), buyer), errored)
		s.expectNothingSent()
	}},

	{"an altered file is not approved", allClients, func(s *scene) {
		alice, bob, _ := s.twoOfThree()
		file := s.file("payroll-1", s.namelessDeal(s.payroll("POS")), alice) // the field would show the change too
		other := addressOf(newKey())
		file = strings.Replace(file, hex.EncodeToString(s.payee[:]), hex.EncodeToString(other[:]), 1)

		s.expect(s.machine(s.withKey(bob)).approve(file, s.payer), errored)
		s.expectNothingSent()
	}},

	{"a file of another chain is not approved", allClients, func(s *scene) {
		file := s.file("payroll-1", s.dealTx(s.payroll("POS")), s.payer)
		s.use(shared.foreign)
		s.expect(s.machine().approve(file, s.payer), errored)
		s.expectNothingSent()
	}},

	{"an expired approval file leaves its name free", allClients, func(s *scene) {
		d := s.payroll("POS")
		tx := s.dealTx(d)
		tx.ValidUntil = 1
		expired := refused
		if s.client.isCommandLine() {
			expired = unknown // exit code 4
		}

		c := s.machine()
		s.expectUnsent(c.send(d, s.file(d.name, tx, s.payer)), expired)
		s.expect(c.payDeal(d), paid)
		s.expect(c.send(d, s.file(d.name, tx, s.payer)), paid)
	}},

	{"an approval file of a cancelled name pays nothing", allClients, func(s *scene) {
		d := s.payroll("POS")
		s.expect(s.machine().cancelTicket(d.name), cancelled)
		s.expect(s.machine().send(d, s.file(d.name, s.dealTx(d), s.payer)), cancelled)
	}},
}

// exchange sells 2 units of a new asset for 3 POS, to a buyer who has 10. It moves the scene to a chain that follows the clock,
// because an exchange must expire soon.
func (s *scene) exchange() (d deal, buyer keys.PrivateKey) {
	s.ownChain()
	buyer = newKey()
	s.byHand(s.transfer(1, order{to: addressOf(buyer), amount: 10 * pos}))
	return deal{"trade-1", []part{
		s.part(addressOf(buyer), s.issue(), 2*pos, ""),
		{From: addressOf(buyer), To: addressOf(s.payer), Asset: "POS", Amount: 3 * pos},
	}}, buyer
}
