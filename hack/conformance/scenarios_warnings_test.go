//go:build unix

package conformance

import (
	"fmt"
	"strings"
)

// whiteSpaceScenarios are about the other tickets of a name: those of its first deal, and of its other spellings.
var whiteSpaceScenarios = []scenario{
	{"a nameless file of a cancelled payroll pays nothing", allClients, func(s *scene) {
		d := s.wages(2).ending(firstDeal)
		s.expect(s.machine().cancelTicket("wages"), cancelled)
		s.expect(s.machineOf(s.clientAfter(1)).send(d, s.file("", s.dealTx(d), s.payer)), cancelled)
		s.expectHolding(s.payee, "POS", 0)
	}},

	{"a nameless file of a payroll that several keys have cancelled pays nothing", allClients, func(s *scene) {
		alice, bob, _ := s.twoOfThree()
		d := s.wages(2).ending(firstDeal)
		next := s.clientAfter(1)
		if s.client.isCommandLine() {
			next = s.client // its cancellation is a request, which the libraries do not read
		}
		author, approver := s.machine(s.withKey(alice)), s.machineOf(next, s.withKey(bob))

		op := operation{Name: "wages", For: addressOf(s.payer).String()}
		for _, file := range s.expect(author.read("proposeCancellations", op), succeeded).Files {
			file = s.expect(author.approve(file, s.payer), succeeded).File
			file = s.expect(approver.approve(file, s.payer), succeeded).File
			s.expect(approver.read("send", operation{File: file}), paid, cancelled)
		}
		s.expectCancelled("wages", d.name)
		s.expect(approver.send(d, s.file("", s.dealTx(d), alice, bob)), cancelled)
		s.expectHolding(s.payee, "POS", 0)
	}},

	{"a cancellation uses up every spelling of its name", allClients, func(s *scene) {
		s.expect(s.machine().cancelTicket("wages"+lineEnd), cancelled)
		s.expectCancelled("wages"+lineEnd, "wages"+lineEnd+firstDeal, "wages", "wages"+firstDeal)
	}},

	{"a repeated cancellation completes an earlier one", allClients, func(s *scene) {
		s.cancelByHand("wages")
		s.cancelByHand("rent" + firstDeal)
		c := s.machine()
		s.expect(c.cancelTicket("wages"), cancelled)
		s.expect(c.cancelTicket("rent"), cancelled)
		s.expectCancelled("wages"+firstDeal, "rent")
	}},

	{"a cancellation is unknown until the first deal is cancelled", allClients, func(s *scene) {
		s.cancelByHand("wages")
		accepted := newEvent()
		s.front.become(on(submissions, firing(accepted, s.chain.withholding), s.honest))
		cancel := func(deadline option) *call { return s.machine(deadline).cancelTicket("wages") }
		s.expect(s.shortly(accepted, cancel), unknown)
	}},

	{"a cancellation is too late if the first deal is paid meanwhile", allClients, func(s *scene) {
		s.cancelByHand("wages")
		s.front.become(s.overtaken(s.dealTx(s.wages(2).ending(firstDeal)), s.honest))
		s.expect(s.machine().cancelTicket("wages"), refused)
	}},

	{"an account with the fee of one cancellation cancels", allClients, func(s *scene) {
		o := s.order("order-1")
		o.amount = funds - 2*minFee - 1
		s.expect(s.machine().pay(o), paid)

		c := s.machine()
		if text := c.warnings(s.expect(c.cancelTicket("wages"), cancelled)); strings.Contains(text, "wages"+firstDeal) {
			s.t.Errorf("the cancellation of a payment names a deal: %s", text)
		}
		s.expectCancelled("wages")
	}},

	{"a cancellation's file is sent although its alias is cancelled", allClients, func(s *scene) {
		s.cancelByHand("wages")
		tx := s.ticketTransfer(order{name: "wages" + firstDeal, to: addressOf(s.payer), amount: 1})
		c := s.machine()
		file := s.expectMissing(c.approve(s.file("wages"+firstDeal, tx, s.payer), s.payer), 0)
		s.expect(c.read("send", operation{File: file}), paid, cancelled)
		s.expectCancelled("wages" + firstDeal)
	}},

	{"a cancellation's file is sent while that of its alias is pending", allClients, func(s *scene) {
		s.cancelByHand("wages")
		s.front.become(on(first(1, s.readsOf("wages")), edited(s.honest, pendingTicket), s.honest))

		tx := s.ticketTransfer(order{name: "wages" + firstDeal, to: addressOf(s.payer), amount: 1})
		s.expect(s.machine().read("send", operation{File: s.file("wages"+firstDeal, tx, s.payer)}), paid, cancelled)
		s.expectCancelled("wages" + firstDeal)
	}},

	{"a reformatted file of a payroll finds the payment of its name", commandLine, func(s *scene) {
		d := s.wages(2)
		c := s.caller()
		file := s.expect(c.read("proposePayroll", operation{Name: d.name, Parts: d.parts}), succeeded).File
		id := s.byHand(s.dealTx(d))

		s.expectPaidWith(s.machine().read("send", operation{File: s.reformatted(file)}), id)
		s.expectUnused(d.name + firstDeal)
	}},

	{"a waiting file stops the other spellings of its name", commandLine, func(s *scene) {
		c := s.caller()
		for i, waits := range []string{"propose", "proposePayroll"} {
			d := s.wages(2).ending(fmt.Sprint("-", i))
			s.expect(c.read(waits, operation{Name: d.name, Parts: d.parts}), succeeded)
			s.expect(c.payDeal(d.ending(lineEnd)), unknown)
			if waits == "propose" { // a waiting payroll is continued in its own spelling
				s.expect(c.payPayroll(d.ending(lineEnd)), unknown)
			}
		}
		s.expectNothingSent()
	}},
}

// silenceScenarios are calls that find an earlier payment where their caller may have meant a new one.
var silenceScenarios = []scenario{
	{"a name with a line end is not paid in silence", allClients, func(s *scene) {
		d := s.wages(1)
		c := s.caller()
		s.expect(c.read("pay", d.asPayment()), paid)
		s.expectWarning(c, s.expect(c.read("pay", d.ending(lineEnd).asPayment()), paid), "nothing was paid", `wages\r`)
	}},

	{"a payroll that a deal has paid is not paid in silence", commandLine, func(s *scene) {
		d := s.wages(2)
		s.byHand(s.dealTx(d))
		c := s.machine()
		s.expectWarning(c, s.expect(c.payPayroll(d), paid), "nothing was paid")
	}},

	{"a repetition with its outbox has no warning", allClients, func(s *scene) {
		o := s.order("rent")
		c := s.caller()
		s.expect(c.pay(o), paid)
		if text := c.warnings(s.expect(c.pay(o), paid)); strings.Contains(text, "nothing was paid") {
			s.t.Errorf("a repetition has a warning: %s", text)
		}
	}},

	{"resuming an unknown name is an error in JSON", commandLine, func(s *scene) {
		out := s.caller().runTx("resume", "order-1")
		if out.exit != exitRefused || !strings.Contains(out.stdout, `"error"`) {
			s.t.Errorf("got exit code %d and %q, want 1 and an error object", out.exit, out.stdout)
		}
	}},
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
