//go:build unix

package conformance

import (
	"fmt"
	"strings"
)

// whiteSpaceScenarios use files that have lost their names, as scene.file writes them, and names with a line end.
var whiteSpaceScenarios = []scenario{
	{"a reformatted file of a cancelled payroll pays nothing", allClients, onVersion3(func(s *scene) {
		d := s.wages(2).ending(firstDeal)
		s.expect(s.machine().cancelTicket("wages"), cancelled)
		s.expect(s.machineOf(s.clientAfter(1)).send(d, s.file(s.dealTx(d), s.payer)), cancelled)
		s.expectHolding(s.payee, "POS", 0)
	})},

	{"a reformatted file of a payroll that several keys have cancelled pays nothing", allClients, onVersion3(func(s *scene) {
		alice, bob, _ := s.twoOfThree()
		d := s.wages(2).ending(firstDeal)
		author, approver := s.machine(s.withKey(alice)), s.machineOf(s.clientAfter(1), s.withKey(bob))

		op := operation{Name: "wages", For: addressOf(s.payer).String()}
		for _, file := range s.expect(author.read("proposeCancellations", op), succeeded).Files {
			file = s.expectMissing(author.approve(file, s.payer), 1)
			file = s.expectMissing(approver.approve(file, s.payer), 0)
			s.expect(approver.read("send", operation{File: file}), paid, cancelled)
		}
		s.expectCancelled("wages", d.name)
		s.expect(approver.send(d, s.file(s.dealTx(d), alice, bob)), cancelled)
		s.expectHolding(s.payee, "POS", 0)
	})},

	{"a cancellation uses up every spelling of its name", allClients, onVersion3(func(s *scene) {
		s.expect(s.machine().cancelTicket("wages"+lineEnd), cancelled)
		s.expectCancelled("wages"+lineEnd, "wages"+lineEnd+firstDeal, "wages", "wages"+firstDeal)
	})},

	{"a repeated cancellation completes an earlier one", allClients, onVersion3(func(s *scene) {
		s.cancelByHand("wages")
		s.cancelByHand("rent" + firstDeal)
		c := s.machine()
		s.expect(c.cancelTicket("wages"), cancelled)
		s.expect(c.cancelTicket("rent"), cancelled)
		s.expectCancelled("wages"+firstDeal, "rent")
	})},

	{"a cancellation is unknown until the first deal is cancelled", allClients, onVersion3(func(s *scene) {
		s.cancelByHand("wages")
		accepted := newEvent()
		s.front.become(on(submissions, firing(accepted, s.chain.withholding), s.honest))
		cancel := func(deadline option) *call { return s.machine(deadline).cancelTicket("wages") }
		s.expect(s.shortly(accepted, cancel), unknown)
	})},

	{"a cancellation is too late if the first deal is paid meanwhile", allClients, onVersion3(func(s *scene) {
		s.cancelByHand("wages")
		s.front.become(s.overtaken(s.dealTx(s.wages(2).ending(firstDeal)), s.honest))
		s.expect(s.machine().cancelTicket("wages"), refused)
	})},

	{"an account with the fee of one cancellation is warned", allClients, onVersion3(func(s *scene) {
		o := s.order("order-1")
		o.amount = funds - 2*minFee - 1
		s.expect(s.machine().payByTicket(o), paid)

		c := s.machine()
		s.expectWarning(c, s.expect(c.cancelTicket("wages"), cancelled), "wages#1", "unused")
		s.expectCancelled("wages")
	})},

	{"a payment under a partly cancelled name points out the open ticket", libraries, onVersion3(func(s *scene) {
		s.cancelByHand("wages")
		c := s.machine()
		s.expectWarning(c, s.expect(c.payDeal(s.wages(2)), cancelled), "wages#1", "unused")
	})},

	{"a cancellation's file is sent although its alias is cancelled", allClients, onVersion3(func(s *scene) {
		s.cancelByHand("wages")
		tx := s.ticketTransfer(order{name: "wages" + firstDeal, to: addressOf(s.payer), amount: 1})
		c := s.machine()
		file := s.expectMissing(c.approve(named(s.file(tx, s.payer), "wages"+firstDeal), s.payer), 0)
		s.expect(c.read("send", operation{File: file}), paid, cancelled)
		s.expectCancelled("wages" + firstDeal)
	})},

	{"a cancellation's file is sent while that of its alias is pending", allClients, onVersion3(func(s *scene) {
		s.cancelByHand("wages")
		s.front.become(on(first(1, s.readsOf("wages")), edited(s.honest, pendingTicket), s.honest))

		tx := s.ticketTransfer(order{name: "wages" + firstDeal, to: addressOf(s.payer), amount: 1})
		s.expect(s.machine().read("send", operation{File: named(s.file(tx, s.payer), "wages"+firstDeal)}), paid, cancelled)
		s.expectCancelled("wages" + firstDeal)
	})},

	{"a file without a name is paid with a warning", allClients, onVersion3(func(s *scene) {
		d := s.wages(2)
		c := s.machine()
		s.expectWarning(c, s.expect(c.send(d, s.file(s.dealTx(d), s.payer)), paid), "has no name")
	})},

	{"an outbox knows the name of its reformatted file", commandLine, onVersion3(func(s *scene) {
		d := s.wages(2)
		c := s.caller()
		file := s.expect(c.read("proposePayroll", operation{Name: d.name, Parts: d.parts}), succeeded).File
		id := s.byHand(s.dealTx(d))

		s.expectPaidWith(c.read("send", operation{File: strings.Join(strings.Fields(file), "")}), id)
		s.expectUnused(d.name + firstDeal)
	})},

	{"a waiting file stops the other spellings of its name", commandLine, onVersion3(func(s *scene) {
		c := s.caller()
		for i, waits := range []string{"propose", "proposePayroll"} {
			for j, endings := range [][2]string{{"", lineEnd}, {lineEnd, ""}} {
				d := s.wages(2).ending(fmt.Sprint("-", i, j))
				other := d.ending(endings[1])
				s.expect(c.read(waits, operation{Name: d.name + endings[0], Parts: d.parts}), succeeded)
				s.expect(c.payDeal(other), unknown)
				if waits == "propose" { // a waiting payroll is continued in its own spelling
					s.expect(c.payPayroll(other), unknown)
				}
			}
		}
		s.expectNothingSent()
	})},

	{"a first deal with a line end is paid by its payroll's name", allClients, onVersion3(func(s *scene) {
		d := s.wages(2)
		id := s.byHand(s.dealTx(d))
		s.expectPaidWith(s.machine().read("deal", operation{Name: d.name + firstDeal + lineEnd, Parts: d.parts}), id)
		s.expectNothingSent()
	})},
}

// silenceScenarios are calls that paid in release 0.4.0, and now only find an earlier payment.
var silenceScenarios = []scenario{
	{"an instalment that is an alias is not paid in silence", allClients, onVersion3(func(s *scene) {
		d := s.wages(1)
		c := s.caller()
		s.expect(c.payRow(d), paid)
		second := s.expect(c.payRow(d.ending(firstDeal)), paid)
		s.expectWarning(c, second, "nothing was paid", "wages#1", s.usedBy(d.name).Height, "separate payment")
	})},

	{"an instalment that follows a pending one is not paid in silence", allClients, onVersion3(func(s *scene) {
		d := s.wages(2)
		s.byHand(s.dealTx(d))
		s.front.become(on(first(1, s.readsOf(d.name)), edited(s.honest, pendingTicket), s.honest))

		c := s.machine()
		s.expectWarning(c, s.expect(c.payDeal(d.ending(firstDeal)), paid), "nothing was paid", "wages#1")
	})},

	{"a name with a line end is not paid in silence", allClients, func(s *scene) {
		d := s.wages(1)
		c := s.caller()
		s.expect(c.read("pay", d.asPayment()), paid)
		s.expectWarning(c, s.expect(c.read("pay", d.ending(lineEnd).asPayment()), paid), "nothing was paid", `wages\r`)
	}},

	{"a payroll that a deal has paid is not paid in silence", commandLine, onVersion3(func(s *scene) {
		d := s.wages(2)
		s.byHand(s.dealTx(d))
		c := s.machine()
		s.expectWarning(c, s.expect(c.payPayroll(d), paid), "nothing was paid")
	})},

	{"a name in a new outbox is not paid in silence", allClients, onVersion3(func(s *scene) {
		o := s.order("rent")
		s.expect(s.caller().pay(o), paid)
		c := s.caller(s.otherOutbox())
		s.expectWarning(c, s.expect(c.pay(o), paid), "nothing was paid", "rent", s.usedBy(o.name).Height, "new name")
	})},

	{"a repetition with its outbox or with a ticket has no warning", allClients, onVersion3(func(s *scene) {
		o := s.order("rent")
		own, other := s.caller(), s.caller(s.otherOutbox())
		s.expect(own.pay(o), paid)
		for _, text := range []string{
			own.warnings(s.expect(own.pay(o), paid)), other.warnings(s.expect(other.payByTicket(o), paid)),
		} {
			if strings.Contains(text, "nothing was paid") {
				s.t.Errorf("a repetition has a warning: %s", text)
			}
		}
	})},

	{"resuming an unknown name is an error in JSON", commandLine, onVersion3(func(s *scene) {
		out := s.caller().runTx("resume", "order-1")
		if out.exit != exitRefused || !strings.Contains(out.stdout, `"error"`) {
			s.t.Errorf("got exit code %d and %q, want 1 and an error object", out.exit, out.stdout)
		}
	})},
}

// warnings ends a caller, and returns the standard error of its last command, or of its driver.
func (c *caller) warnings(last *call) string {
	c.kill()
	return last.Message + c.stderr.String()
}

// expectWarning ends a caller, and fails unless it has written a warning with all these values.
func (s *scene) expectWarning(c *caller, last *call, values ...any) {
	s.t.Helper()
	text := c.warnings(last)
	for line := range strings.Lines(text) {
		hasAll := strings.Contains(strings.ToLower(line), "warn")
		for _, value := range values {
			hasAll = hasAll && strings.Contains(line, fmt.Sprint(value))
		}
		if hasAll {
			return
		}
	}
	s.t.Errorf("%s: no warning has %v: %s", last.what, values, text)
}

// expectCancelled fails unless a transaction without payments to others has used the ticket of each name.
func (s *scene) expectCancelled(names ...string) {
	s.t.Helper()
	for _, name := range names {
		if used := s.usedBy(name); used == nil || used.Transaction.Tx.To != addressOf(s.payer) {
			s.t.Errorf("the ticket of %q is not cancelled", name)
		}
	}
}
