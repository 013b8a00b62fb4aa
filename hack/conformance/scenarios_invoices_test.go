//go:build unix

package conformance

import (
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

var invoiceScenarios = []scenario{
	{"an invoice that another name has paid is refused", allClients, func(s *scene) {
		o := s.order("INV-7").named("order-1")
		id := s.byHand(s.ticketTransfer(o))
		var earlier api.InvoicePayment
		invoice := invoicesOf(new(s.ticketTransfer(o)), true)[0]
		s.must(s.chain.get("/invoices/"+invoice.String()+"/payment", &earlier))

		c := s.machine()
		for _, again := range []order{o.named("order-2"), o.named("order-3").larger()} {
			s.expectPaidInvoice(c.pay(again), id, earlier.Height, earlier.Time.UTC().Format(time.DateOnly), "memo", "again")
			s.expectStatus(c.lookUp(again.name), unused)
		}
		s.expectPaidWith(c.pay(o), id)
		s.expectPayments(o, 1)
	}},

	{"again pays a refused invoice under the same name", allClients, func(s *scene) {
		o := s.order("INV-7").named("order-2")
		s.byHand(s.ticketTransfer(o.named("order-1")))

		c := s.caller()
		s.expectPaidInvoice(c.pay(o))
		s.expectEarlier(c.pay(o.paidAgain()), false)

		// again is no part of the content, and does not repeat a name.
		s.expectEarlier(s.machine().pay(o), true)
		s.expectEarlier(s.machine().pay(o.paidAgain()), true)
		s.expectPayments(o, 2)
	}},

	{"a payment without a memo pays the invoice of its name", allClients, func(s *scene) {
		c := s.machine()
		byName := s.expect(c.pay(s.equalOrder("INV-7")), paid)
		s.expectPaidInvoice(c.pay(s.order("INV-7").named("order-1")), byName.TxID)
		s.expectPaidInvoice(c.pay(s.equalOrder("inv-7")), byName.TxID)

		byMemo := s.expect(c.pay(s.order("INV-8").named("order-2")), paid)
		s.expectPaidInvoice(c.pay(s.equalOrder("INV-8")), byMemo.TxID)
	}},

	{"an invoice is recognised in another spelling", allClients, func(s *scene) {
		id := s.byHand(s.ticketTransfer(s.order("7 Inv").named("order-1")))
		c := s.machine()
		for _, memo := range []string{"7inv", " 7 INV ", "007\u00a0Inv"} {
			s.expectPaidInvoice(c.pay(s.order(memo).named("order-2")), id)
		}
	}},

	{"another period, payee or asset is another invoice", allClients, func(s *scene) {
		o := s.order("rent").named("order-1")
		s.byHand(s.ticketTransfer(o))
		c := s.machine()
		s.expect(c.pay(s.order("rent 2027-02").named("order-2")), paid)
		s.expect(c.payDeal(deal{"order-3", []part{
			s.part(addressOf(newKey()), "POS", o.amount, o.memo), s.part(o.to, s.issue(), o.amount, o.memo),
		}}), paid)
	}},

	{"an invoice that a nameless transaction has paid is refused", allClients, func(s *scene) {
		o := s.order("order-1")
		id := s.byHand(s.transfer(1, o))
		s.expectPaidInvoice(s.machine().pay(o), id)
	}},

	{"a stored nameless payment of an invoice that a name has paid is refused", allClients, func(s *scene) {
		o := s.order("order-1")
		s.storedTicket(o)
		id := s.byHand(s.ticketTransfer(o.named("order-2")))
		s.expectPaidInvoice(s.caller().pay(o), id)

		// The stored transaction can never become final, and only the field can say again.
		s.expect(s.caller().pay(o.paidAgain()), paid)
	}},

	{"a stored ordinary nonce whose invoice a name has paid is refused", allClients, func(s *scene) {
		o := s.order("order-1")
		s.stored(o)
		id := s.byHand(s.ticketTransfer(o.named("order-2")))
		s.expectPaidInvoice(s.caller().pay(o), id)
		s.expect(s.caller().pay(o.paidAgain()), paid)
	}},

	{"a paid invoice is refused without its earlier payment", allClients, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.ticketTransfer(o))
		paymentReads := func(r *request) bool { return strings.HasSuffix(r.path, "/payment") }
		s.front.become(on(paymentReads, s.chain.refusing(api.CodePruned), s.honest))
		s.expectPaidInvoice(s.machine().pay(o.named("order-2")), s.usedBy(o.name).Height, "again")
	}},

	{"an invoice that is paid while its payment is pending is refused", allClients, func(s *scene) {
		o := s.order("order-1")
		c := s.caller()
		waiting := s.withheldTicket(c, o)
		id := s.byHand(s.ticketTransfer(o.named("order-2")))
		s.heal()

		s.expectPaidInvoice(waiting, id)
		s.expectStatus(c.lookUp(o.name), unused)
		s.expect(c.pay(o.paidAgain()), paid)
	}},

	{"a paid invoice says nothing about an unfinished payment with again", allClients, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.ticketTransfer(o.named("order-2")))
		c, _ := s.unfinished(o.paidAgain())

		// The transaction with again can still become final. A client may also send it once more.
		asked := newEvent()
		s.front.become(on(s.readsOf(o.name), firing(asked, s.honest), on(submissions, firing(asked, s.honest), s.honest)))
		s.expect(c.payShortly(asked, o), paid, unknown)
	}},

	{"two names that race for an invoice pay it once", allClients, func(s *scene) {
		o := s.order("order-1")
		calls := []*call{s.machine().pay(o), s.machineOf(s.clientAfter(1)).pay(o.named("order-2"))}
		if s.finish(calls[0]).Result != paid {
			slices.Reverse(calls)
		}
		s.expectPaidInvoice(calls[1], s.expect(calls[0], paid).TxID)
		s.expectPayments(o, 1)
	}},

	{"a deal with one paid invoice pays nothing, unless that part has again", allClients, func(s *scene) {
		d, id := s.wagesWithPaidRow(3, 1)
		c := s.machine()
		s.expectPaidInvoice(c.payDeal(d), id, "again")
		s.expectPaidInvoice(c.payDeal(d.changing(0, markAgain)), id)
		s.expectHolding(s.payee, "POS", pos)

		s.expect(c.payDeal(d.changing(1, markAgain)), paid)
		s.expectHolding(s.payee, "POS", 4*pos)
		s.expectAgain(s.lastSent(), 1)
	}},

	{"a file with a paid invoice is neither proposed, approved nor paid", allClients, func(s *scene) {
		alice, bob, _ := s.twoOfThree()
		d := s.wages(2)
		tx := s.dealTx(d)
		earlier := s.approved(s.dealTx(deal{"earlier", d.parts[1:]}), alice, bob)
		s.must(s.chain.finalise(earlier))

		c := s.machine(s.withKey(alice))
		s.expectPaidInvoice(c.propose(d), earlier.Tx.ID(), "again")
		s.expectPaidInvoice(c.approve(s.file(d.name, tx), s.payer), earlier.Tx.ID())
		s.expectNothingSent()
		s.expectPaidInvoice(c.send(d, s.file(d.name, tx, alice, bob)), earlier.Tx.ID())
	}},

	{"a file with again passes from client to client", allClients, func(s *scene) {
		d, _ := s.wagesWithPaidRow(2, 1)
		d = d.changing(1, markAgain)
		alice, bob, _ := s.twoOfThree()

		author := s.machine(s.withKey(alice))
		file := s.expectMissing(author.approve(s.proposed(author, d), s.payer), 1)
		file = s.expectMissing(s.machineOf(s.clientAfter(1), s.withKey(bob)).approve(file, s.payer), 0)
		s.expect(author.send(d, file), paid)
		s.expectAgain(s.lastSent(), 1)
	}},

	{"a payroll with a paid invoice in its last deal pays nothing", commandLine, func(s *scene) {
		d, _ := s.wagesWithPaidRow(chain.MaxParts+1, chain.MaxParts)
		s.expect(s.machine().payPayroll(d), refused)
		s.expectNothingSent()
	}},
}

func markAgain(p *part) { p.Again = true }

// wagesWithPaidRow returns wages of which another name has paid one row, and the ID of that payment.
func (s *scene) wagesWithPaidRow(rows, paidRow int) (deal, chain.Hash) {
	d := s.wages(rows)
	return d, s.byHand(s.dealTx(deal{"earlier", d.parts[paidRow : paidRow+1]}))
}

// expectAgain fails unless the field of a transaction marks exactly one payment.
func (s *scene) expectAgain(tx chain.Tx, payment byte) {
	s.t.Helper()
	if field, _ := tx.ReadName(); !slices.Equal(field.Again, []byte{payment}) {
		s.t.Errorf("transaction %s has %v in again, want only %d", tx.ID(), field.Again, payment)
	}
}
