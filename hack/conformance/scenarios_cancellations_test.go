//go:build unix

package conformance

import "github.com/posnet/posnet/node/keys"

// cancellationScenarios are about the two tickets of a name. See also ticketScenarios and versionScenarios.
var cancellationScenarios = []scenario{
	{"one transaction cancels a name for every form of payment", allClients, func(s *scene) {
		d := s.wages(2)
		s.expect(s.machine().cancelTicket(d.name), cancelled)
		s.expectSent(1)

		c := s.machineOf(s.clientAfter(1))
		s.expect(c.payDeal(d), cancelled)
		s.expect(c.sendDeal(s.run(d, 1)[1]), cancelled)
		for _, old := range []deal{d, d.ending(firstDeal)} {
			s.expect(c.send(old, s.file("", s.namelessDeal(old), s.payer)), cancelled)
		}
		s.expectHolding(s.payee, "POS", 0)
	}},

	{"one transaction stops a run that has begun", allClients, func(s *scene) {
		run := s.run(s.wages(3), 1)
		s.byHand(run[1].tx)

		c := s.machine()
		for range 2 {
			s.expectPartlyCancelled(c.cancelTicket("wages"))
			s.expectSent(1)
		}
		s.expectHolding(s.payee, "POS", pos)
		s.expectStopped(c.lookUp("wages"))
	}},

	{"a stopped run is not reported as cancelled", allClients, func(s *scene) {
		d := s.wages(3)
		run := s.run(d, 1)
		s.byHand(run[1].tx)
		s.cancelByHand(d.name)

		c := s.machine()
		s.expectStopped(c.lookUp(d.name))
		s.expect(c.payDeal(d), refused)
		s.expect(c.sendDeal(run[0]), cancelled)
		s.expectPaidWith(c.sendDeal(run[1]), run[1].tx.ID())
		s.expect(c.sendDeal(run[2]), cancelled)
	}},

	{"a run that begins while it is cancelled is not reported as cancelled", allClients, func(s *scene) {
		s.front.become(s.overtaken(s.run(s.wages(2), 1)[0].tx, s.honest))
		c := s.machine()
		s.expectPartlyCancelled(c.cancelTicket("wages"))
		s.expectStopped(c.lookUp("wages"))
	}},

	{"several keys cancel a name with one file", allClients, func(s *scene) {
		alice, bob, _ := s.twoOfThree()
		s.cancelWithFiles("wages", alice, bob)
		s.expectSent(1)
		s.expectCancelled("wages", "wages"+firstDeal)
	}},

	{"a name is cancelled while a nameless first deal is pending", allClients, func(s *scene) {
		s.front.become(s.inPool(s.namelessTransfer(s.order("wages" + firstDeal))))
		s.expect(s.machine().cancelTicket("wages"), cancelled)
		s.expectCancelled("wages", "wages"+firstDeal)
	}},

	{"a repeated cancellation completes a nameless one", allClients, func(s *scene) {
		s.byHand(s.namelessCancellation("wages"))
		s.byHand(s.namelessCancellation("rent" + firstDeal))
		c := s.machine()
		s.expect(c.cancelTicket("wages"), cancelled)
		s.expect(c.cancelTicket("rent"), cancelled)
		s.expectCancelled("wages"+firstDeal, "rent")
	}},

	{"a nameless cancellation is unknown until the first deal is cancelled", allClients, func(s *scene) {
		s.byHand(s.namelessCancellation("wages"))
		accepted := newEvent()
		s.front.become(on(submissions, firing(accepted, s.chain.withholding), s.honest))
		cancel := func(deadline option) *call { return s.machine(deadline).cancelTicket("wages") }
		s.expect(s.shortly(accepted, cancel), unknown)
	}},

	{"a nameless cancellation is too late if the first deal is paid meanwhile", allClients, func(s *scene) {
		s.byHand(s.namelessCancellation("wages"))
		s.front.become(s.overtaken(s.namelessDeal(s.wages(2).ending(firstDeal)), s.honest))
		s.expect(s.machine().cancelTicket("wages"), refused)
	}},

	{"a cancellation is too late if a nameless first deal overtakes it", allClients, func(s *scene) {
		s.front.become(s.overtaken(s.namelessDeal(s.wages(2).ending(firstDeal)), s.honest))
		s.expect(s.machine().cancelTicket("wages"), refused)
	}},

	{"the file of a nameless cancellation is sent although the other ticket is cancelled", allClients, func(s *scene) {
		s.byHand(s.namelessCancellation("wages"))
		const name = "wages" + firstDeal
		c := s.machine()
		file := s.expectMissing(c.approve(s.file(name, s.namelessCancellation(name), s.payer), s.payer), 0)
		s.expect(c.read("send", operation{File: file}), paid, cancelled)
		s.expectCancelled(name)
	}},

	{"the file of a nameless cancellation is sent while that of the other ticket is pending", allClients, func(s *scene) {
		s.front.become(s.inPool(s.namelessCancellation("wages")))
		const name = "wages" + firstDeal
		s.expect(s.machine().read("send", operation{File: s.file(name, s.namelessCancellation(name), s.payer)}), paid, cancelled)
		s.expectCancelled(name)
	}},
}

// expectPartlyCancelled waits for the cancellation of a run of which some deals are paid.
func (s *scene) expectPartlyCancelled(c *call) {
	s.t.Helper()
	if s.expect(c, refused).Status != partlyPaid { // only the command line has a field for it
		s.expectMention(c, "paid", "cancelled")
	}
}

// expectStopped waits for the lookup of a run whose unpaid deals are cancelled.
func (s *scene) expectStopped(c *call) {
	s.t.Helper()
	if !s.expectStatus(c, partlyPaid).Stopped {
		s.t.Errorf("%s does not say that the other deals are cancelled", c.what)
	}
}

// cancelWithFiles lets two keys of the payer's account propose, approve and send the cancellation of a name.
func (s *scene) cancelWithFiles(name string, proposer, second keys.PrivateKey) {
	s.t.Helper()
	next := s.clientAfter(1)
	if s.client.isCommandLine() {
		next = s.client // its cancellation may be a request, which the libraries do not read
	}
	author, approver := s.machine(s.withKey(proposer)), s.machineOf(next, s.withKey(second))

	op := operation{Name: name, For: addressOf(s.payer).String()}
	for _, file := range s.expect(author.read("proposeCancellations", op), succeeded).Files {
		file = s.expect(author.approve(file, s.payer), succeeded).File
		file = s.expect(approver.approve(file, s.payer), succeeded).File
		s.expect(approver.read("send", operation{File: file}), paid, cancelled)
	}
}
