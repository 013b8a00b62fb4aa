//go:build unix

package conformance

import (
	"sync/atomic"

	"github.com/posnet/posnet/node/chain"
)

// runScenarios are about runs with the field. Only the command line begins one, but every client meets them.
var runScenarios = []scenario{
	{"the name of a run is refused for a single payment", allClients, func(s *scene) {
		d := s.wages(2)
		id := s.byHand(s.run(d, 2)[0].tx)
		s.expectMention(s.expect(s.machine().payDeal(d), refused), id) // although the payments are the same
		s.expect(s.knowingChain().payRow(s.wages(1).changing(0, otherMemo)), refused)
		s.expect(s.machine().cancelTicket(d.name), refused)
		s.expectHolding(s.payee, "POS", 2*pos)
	}},

	{"the files of a run are sent in any order after the first, each once", allClients, func(s *scene) {
		run := s.run(s.wages(3), 1)
		c := s.machine()
		for _, i := range []int{0, 2, 2, 1, 0} {
			s.expectPaidWith(c.sendDeal(run[i]), run[i].tx.ID())
		}
		s.expectHolding(s.payee, "POS", 3*pos)
	}},

	{"the file of a run is stopped by another use of its name", allClients, func(s *scene) {
		c := s.machine()
		for name, use := range map[string]func(deal) chain.Tx{
			"payment": func(d deal) chain.Tx { return s.ticketTransfer(s.order(d.name)) },
			"run":     func(d deal) chain.Tx { return s.run(deal{d.name, s.wages(3).parts}, 1)[2].tx },
		} {
			d := deal{name, s.wages(2).parts}
			s.byHand(use(d))
			for _, each := range s.run(d, 1) {
				s.expectUnsent(c.sendDeal(each), refused)
			}
		}
	}},

	{"the file of a deal is not paid by an equal deal of another run", allClients, func(s *scene) {
		d := s.wages(2)
		s.byHand(s.run(d.changing(1, otherMemo), 1)[0].tx)
		s.expect(s.machine().sendDeal(s.run(d, 1)[0]), refused)
	}},

	{"the name of a first deal is paid beside its run", allClients, func(s *scene) {
		run := s.run(deal{"INV-7", s.wages(2).parts}, 1)
		s.byHand(run[0].tx)

		o := s.order("INV-7" + firstDeal)
		c := s.machine()
		s.expectStatus(c.lookUp(o.name), unused)
		payment := c.pay(o)
		s.expectEarlier(payment, false)

		// The record of the payment is behind that of the deal.
		s.expectEarlier(c.pay(o), true)
		s.expectEarlier(s.machine().pay(o), true)
		s.expectMention(s.expect(c.pay(o.larger()), refused), payment.TxID)
		s.expectStatus(c.lookUp(o.name), paid)
		s.expectStatus(c.lookUp("INV-7"), partlyPaid)
	}},

	{"a run is paid beside the name of its first deal", allClients, func(s *scene) {
		s.byHand(s.ticketTransfer(s.order("INV-7" + firstDeal)))
		c := s.machine()
		s.expectStatus(c.lookUp("INV-7"), unused)

		only := s.run(deal{"INV-7", s.wages(2).parts}, 2)[0]
		for range 2 {
			s.expectPaidWith(c.sendDeal(only), only.tx.ID())
		}
		s.expectStatus(c.lookUp("INV-7"), paid)
	}},

	{"a cancellation closes no other name with one of its tickets", allClients, func(s *scene) {
		c := s.machine()
		s.expect(c.cancelTicket("INV-7"), cancelled)
		s.expect(s.machine().pay(s.order("INV-7"+firstDeal)), paid)

		s.expect(c.cancelTicket("INV-8"+firstDeal), cancelled)
		s.expect(s.machine().pay(s.order("INV-8")), paid)
	}},

	{"a payroll is paid beside the name of its first deal", commandLine, func(s *scene) {
		d := s.wages(2)
		s.byHand(s.ticketTransfer(s.order(d.name + firstDeal)))
		for range 2 {
			s.expect(s.machine().payPayroll(d), paid)
			s.expectHolding(s.payee, "POS", 7*pos)
		}
	}},

	{"the deals of a payroll are sent together after the first", commandLine, func(s *scene) {
		d := s.wages(2*chain.MaxParts + 1)
		tickets := s.dealTickets(d.name)

		// The second and the third deal each wait for the other.
		var seen [2]atomic.Bool
		together := newEvent()
		later := func(r *request) *answer {
			if s.usedBy(d.name) == nil {
				s.t.Error("a later deal was sent before the first was final")
			}
			for i := range seen {
				if submitting(tickets[i+1])(r) {
					seen[i].Store(true)
				}
			}
			if seen[0].Load() && seen[1].Load() {
				together.fire()
			}
			return held(newEvent(), together, s.honest)(r)
		}
		s.front.become(on(submitting(tickets[1]), later, on(submitting(tickets[2]), later, s.honest)))

		s.expect(s.machine().payPayroll(d), paid)
		s.expectHolding(s.payee, "POS", uint64(len(d.parts))*pos)
	}},

	{"a payroll with gaps is continued", commandLine, func(s *scene) {
		d := s.wages(2*chain.MaxParts + 1)
		s.byHand(s.run(d, chain.MaxParts)[1].tx)

		s.expect(s.machine().payPayroll(d), paid)
		s.expectSent(2)
		s.expectHolding(s.payee, "POS", uint64(len(d.parts))*pos)
	}},

	{"a payroll stops if another one with the same first deal overtakes it", commandLine, func(s *scene) {
		d := s.wages(chain.MaxParts + 1)
		rival := s.run(d.changing(chain.MaxParts, otherMemo), chain.MaxParts)
		s.front.become(s.overtaken(rival[0].tx, s.honest))

		for range 2 {
			s.expect(s.machine().payPayroll(d), refused)
		}
		s.expectOnlyTicket(d.name + firstDeal)
		s.expectHolding(s.payee, "POS", chain.MaxParts*pos)
	}},

	{"a payroll under the name of a single deal is refused", commandLine, func(s *scene) {
		d := s.wages(2)
		s.byHand(s.dealTx(d))
		s.expect(s.machine().payPayroll(d), refused)
		s.expectNothingSent()
	}},

	{"a payroll whose name is cancelled pays nothing", commandLine, func(s *scene) {
		d := s.wages(chain.MaxParts + 1)
		s.cancelByHand(d.name)
		s.expect(s.machine().payPayroll(d), refused, cancelled)
		s.expectNothingSent()
	}},
}

func otherMemo(p *part) { p.Memo = "another " + p.Memo }
