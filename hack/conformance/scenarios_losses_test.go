//go:build unix

package conformance

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

var lossScenarios = []scenario{
	{"a lost payment is repeated although a stale node is first", allClients, repeatsLostPayment(unchanged)},
	{"a lost payment is repeated although an unsynced stale node is first", allClients, repeatsLostPayment(unsynced)},

	{"lost tickets are used again although a stale node is first", allClients, func(s *scene) {
		lose := s.losingChain()
		o, mistake := s.order("order-1"), s.order("mistake")
		s.expect(s.caller().pay(o), paid)
		s.expect(s.caller().cancelTicket(mistake.name), cancelled)
		staleFirst := via(s.gateway(withoutRecords(lose().returned.serve)), s.front) // so each used ticket is read alone

		for _, name := range []string{o.name, mistake.name} {
			if got := s.expect(s.machine(staleFirst).lookUp(name), succeeded, errored).Status; got != "unused" {
				s.t.Errorf("the lookup of the lost name %s is %q, want unused", name, got)
			}
		}

		s.missPaymentSurvey()
		s.expect(s.caller(staleFirst).cancelTicket(mistake.name), cancelled)
		if s.usedBy(mistake.name) == nil {
			s.t.Fatal("the lost cancellation was not sent again")
		}
		s.missPaymentSurvey()
		s.expect(s.caller(staleFirst).pay(o), paid)
		s.expectPayments(o, 1)
	}},

	{"a lost cancellation of a nonce is sent again", commandLine, func(s *scene) {
		lose := s.losingChain()
		o := s.order("mistake")
		s.stored(o)
		s.expect(s.caller().tx("cancel", o.name, "--wait"), succeeded)
		staleFirst := via(s.gateway(lose().returned.serve), s.front)

		s.expect(s.caller(staleFirst).tx("cancel", o.name, "--wait"), succeeded)
		if s.account(addressOf(s.payer)).Nonce != 1 {
			s.t.Fatal("the lost cancellation was not sent again")
		}
		s.expect(s.caller().pay(o), cancelled)
	}},

	{"a lost cancellation by hand does not end the name", libraries, func(s *scene) {
		lose := s.losingChain()
		o := s.order("order-1")
		s.byHand(cancellation(s.stored(o)))
		s.expect(s.caller().pay(o), cancelled)
		staleFirst := via(s.gateway(lose().returned.serve), s.front)

		s.missPaymentSurvey()
		s.expect(s.caller(staleFirst).pay(o), paid)
	}},

	{"an unsynced stale node does not decide after a wait", libraries, func(s *scene) {
		lose := s.losingChain()
		o := s.order("order-1")
		s.stored(o)
		s.expect(s.caller().pay(o), paid)
		old := lose().returned

		// The good node is down until the stale one has been asked to wait, and no survey reaches it.
		waited := newEvent()
		stale := on(waits, firing(waited, old.serve), on(submissions, old.withholding, old.serve))
		s.front.become(on(before(waited), reset, on(statusReads, reset, s.honest)))

		s.expect(s.caller(via(s.gateway(unsynced(stale)), s.front)).pay(o), paid)
		s.expectPayments(o, 1)
	}},

	{"new payments are not final on the abandoned branch", allClients, func(s *scene) {
		old := s.losingChain()().returned
		s.missPaymentSurvey() // only the old node's header leads to the recovered one
		s.payAloneAndTogether(s.caller(via(s.gateway(unsynced(old.serve)), s.front)))
	}},

	{"an old validator that knows of no recovery gets no stored nonce", allClients, func(s *scene) {
		old := s.losingChain()().returned
		o := s.order("order-1")
		s.stored(o)
		s.expect(s.caller(via(s.gateway(old.serve), s.down(), s.front)).pay(o), paid)
		s.expectPayments(o, 1)
	}},

	{"a stored nonce whose replacement is lost gets no ticket", allClients, func(s *scene) {
		lose := s.losingChain()
		o := s.order("order-1")
		tx := s.stored(o)
		s.byHand(s.other(tx.Nonce))
		staleFirst := via(s.gateway(lose().returned.serve), s.front)

		s.missPaymentSurvey()
		s.expectPaidWith(s.caller(staleFirst).pay(o), tx.ID())
	}},

	{"a stored nonce gets no ticket on the word of an earlier survey", libraries, func(s *scene) {
		lose := s.losingChain()
		first := s.gateway(s.honest)
		c := s.caller(via(first, s.front))
		for range 2 { // the repetition asks all nodes, which otherwise counts for a minute
			s.expect(c.pay(s.order("order-1")), paid)
		}

		o := s.order("order-2")
		tx := s.stored(o)
		s.byHand(s.other(tx.Nonce))
		first.become(lose().returned.serve)
		s.expectPaidWith(c.pay(o), tx.ID())
	}},

	{"one failed status hides no recovery", allClients, func(s *scene) {
		old := s.gateway(s.losingChain()().returned.serve)
		s.front.become(on(first(1, statusReads), proxyError(http.StatusBadGateway), s.honest))

		o := s.order("order-1")
		s.expect(s.caller(via(old, s.front)).pay(o), paid)
		s.expectPayments(o, 1)
	}},

	{"an old validator that knows of no recovery gets no new ticket", allClients, func(s *scene) {
		old := s.losingChain()().returned
		oldFirst := via(s.gateway(old.serve), s.front)
		s.payAloneAndTogether(s.caller(oldFirst))

		d := s.payroll("POS")
		s.expect(s.machine(oldFirst).send(d, s.file(d.name, s.dealTx(d), s.payer)), paid)
		s.expect(s.machine(oldFirst).cancelTicket("mistake"), cancelled)
		for _, name := range []string{d.name, "mistake"} {
			if s.usedBy(name) == nil {
				s.t.Errorf("the ticket of %s is unused on the recovered chain", name)
			}
		}
	}},

	{"the height of an old validator without X-Losses attracts no payment", allClients, func(s *scene) {
		lose := s.losingChain()
		s.outgrowRecovery()
		old := s.gateway(withoutLosses(lose().returned.serve))

		o := s.order("order-1")
		s.expect(s.caller(via(s.front, old)).pay(o), paid)
		s.expectPayments(o, 1)
	}},

	{"a frozen second node only delays a payment", allClients, func(s *scene) {
		s.payAndReadBy(s.caller(via(s.front, s.gateway(frozen)), usualFirstTimeout))
	}},

	{"a frozen second node is named", allClients, func(s *scene) {
		spare := s.gateway(frozen)
		c := s.caller(via(s.front, spare), usualFirstTimeout)
		s.expectWarning(c, s.expect(c.pay(s.order("order-1")), paid), spare.url, "has not answered")
	}},

	{"two running branches are named once", allClients, func(s *scene) {
		old := s.gateway(s.losingChain()().returned.serve)
		for i, nodes := range []option{via(old, s.front), via(s.front, old)} {
			c, o := s.caller(nodes), s.order(fmt.Sprint("order-", i))
			s.expect(c.pay(o), paid)
			text := c.warnings(s.expect(c.pay(o), paid))
			if want := s.front.url + " has a recovery that " + old.url + " lacks"; strings.Count(text, want) != 1 {
				s.t.Errorf("got %q, want one warning that %s", text, want)
			}
		}
	}},

	{"payments continue while a claimed recovery makes every node unsynced", allClients, func(s *scene) {
		s.front.become(unsynced(s.honest))
		s.payAloneAndTogether(s.caller(via(s.gateway(unsynced(s.honest)), s.front)))
	}},

	{"a running caller forgets the heights of lost blocks", allClients, func(s *scene) {
		lose := s.losingChain()
		o := s.order("order-1")
		c := s.caller()
		s.expect(c.pay(o), paid)
		s.outgrowRecovery()
		s.expectBalance(c.balance(o.to), o.amount)
		lose()

		if again := s.expect(c.pay(o), paid); again.Earlier != nil && *again.Earlier {
			s.t.Error("the repeated payment is reported as an earlier one")
		}
		s.expectBalance(c.balance(o.to), o.amount)
	}},

	{"a running caller forgets the version of a chain after a loss", libraries, func(s *scene) {
		lose := s.losingChain()
		c := s.knowingChain()
		lose()

		// The upgrade is among the lost blocks. An answer without an account reveals the loss.
		s.front.become(showing(func(account object) { account["protocol"] = chain.Version3 }, s.honest))
		s.expect(c.read("balances", operation{Accounts: s.parties(), Assets: onlyPOS}), succeeded)
		s.expectMention(s.expect(c.pay(s.order("order-1")), refused), "upgrade")
		s.expectSent(1)
	}},

	{"a lost invoice is paid although a stale node is first", allClients, func(s *scene) {
		lose := s.losingChain()
		o := s.order("order-1")
		s.byHand(s.ticketTransfer(o.named("lost")))
		stale := s.gateway(lose().returned.serve)

		// The recovered node is hidden until the stale one has refused the payment.
		refusal := newEvent()
		stale.become(on(submissions, firing(refusal, stale.behaviour()), stale.behaviour()))
		s.front.become(on(before(refusal), proxyError(http.StatusBadGateway), s.honest))
		s.expect(s.machine(via(stale, s.front)).pay(o), paid)
		s.expectPayments(o, 1)
	}},

	{"a follower names the first lost height", libraries, func(s *scene) {
		lose := s.losingChain()
		s.byHand(s.other(1))
		s.byHand(s.transfer(2, s.order("order-1")))
		query := operation{Accounts: s.parties(), Assets: onlyPOS}
		page := s.expect(s.caller().read("entries", query), succeeded)
		cursor := s.cursor() // it names its block, as those of earlier releases do
		loss := lose()

		// The stale node must not take over, and the one that is down must not be waited for.
		c := s.caller(via(s.front, s.gateway(loss.returned.serve), s.down()))
		for _, follower := range []*call{c.read("followEntries", query.after(page, 1)), c.follow(s.payee, cursor, 1)} {
			s.expectCode(follower, api.CodeCursorAhead)
			s.expectMention(follower, fmt.Sprintf("blocks from height %d on are lost", loss.firstHeight))
		}
	}},

	{"a waiting call sends a forgotten payment again", allClients, func(s *scene) {
		waiting, _ := s.withheld(s.order("order-1"))
		s.heal()
		s.expect(waiting, paid)
	}},
}

// repeatsLostPayment plays a loss after which the first node still has the payment.
func repeatsLostPayment(appearance func(behaviour) behaviour) func(*scene) {
	return func(s *scene) {
		lose := s.losingChain()
		o := s.order("order-1")
		s.stored(o)
		s.expect(s.caller().pay(o), paid)
		s.outgrowRecovery()
		stale := s.gateway(appearance(lose().returned.serve))

		s.missPaymentSurvey()
		s.expect(s.caller(via(stale, s.front)).pay(o), paid)
		s.expectPayments(o, 1)
	}
}

// missPaymentSurvey hides the recovered node when a client asks all nodes before it pays, until it has read a ticket or sent a
// transaction. The client must then find the loss in another way. Once that node has answered a read of an account, it is
// hidden no longer: its header has revealed the loss, and the command line needs the status to list it.
func (s *scene) missPaymentSurvey() {
	earlier := s.journal.paymentRequestCount()
	found := newEvent()
	isEarly := func(r *request) bool {
		return statusReads(r) && s.journal.paymentRequestCount() == earlier && !isClosed(found.done)
	}
	s.front.become(on(isEarly, proxyError(http.StatusBadGateway), on(accountReads, firing(found, s.honest), s.honest)))
}

// outgrowRecovery makes more blocks than a recovery skips, so that a stale node does not seem to lag.
func (s *scene) outgrowRecovery() {
	next := s.account(addressOf(s.payer)).NextNonce
	for i := range uint64(2 * emptyBlocks) {
		s.byHand(s.other(next + i))
	}
}

func waits(r *request) bool { return r.query.Has("wait") }

func statusReads(r *request) bool { return r.path == "/status" }

// payAloneAndTogether expects new names to be paid once on the scene's chain, in their own requests and in shared ones.
func (s *scene) payAloneAndTogether(c *caller) {
	orders := []order{s.order("order-1"), s.order("order-2"), s.order("order-3"), s.order("order-4")}
	s.expectAll(paid, payEach(c.pay, orders[1:])...)
	s.expect(c.pay(orders[0]), paid)
	for _, o := range orders {
		s.expectPayments(o, 1)
	}
}

// unsynced makes a node report that it hears no quorum, or lacks the recovery of a seed.
func unsynced(b behaviour) behaviour {
	return func(r *request) *answer {
		a := b(r)
		if a != nil {
			a.header.Set(syncedHeader, "false")
		}
		return a
	}
}

// emptyBlocks is how many blocks a recovery of the suite skips.
const emptyBlocks = 3

// loss is a recovery that has undone blocks.
type loss struct {
	firstHeight uint64
	returned    *node // the old validator: it has the lost blocks, and is synced with itself
}

// losingChain moves the scene to a new chain without idle blocks. lose undoes all blocks that were made since, by a real
// recovery in which another node replaces the validator.
func (s *scene) losingChain() (lose func() loss) {
	s.ownChainAhead()
	old := s.chain
	s.runProgram("init", "--data-dir", filepath.Join(s.dir, "survivor")) // the recovery needs its identity
	survivor := s.join("survivor")
	s.must(survivor.reach(s.status(old).Height))
	survivor.stop()

	return func() loss {
		old.stop()
		s.recoverAt(survivor, old)
		s.use(survivor)
		s.journal.forgetCalls()

		old.foreign = true
		s.must(old.start())
		s.must(old.reach(1))
		return loss{firstHeight: s.status(survivor).Losses[0].FirstHeight, returned: old}
	}
}

// recoverAt continues the chain from the last block of a stopped node, which takes the place of the lost validator.
func (s *scene) recoverAt(survivor, lost *node) {
	survivor.flags = []string{"--genesis", lost.genesisFile()}
	s.must(survivor.start())
	s.must(survivor.reach(1))
	kept := s.status(survivor).Height

	key, _, err := keys.LoadPrivateFile(filepath.Join(lost.dir, "account.pem"))
	s.must(err)
	replacement := fmt.Sprintf("%s=%s", addressOf(key), filepath.Join(survivor.dir, "identity.json"))
	s.runProgram("recovery", "plan", "--node", survivor.running.URL(),
		"--accept-loss", "--skip", strconv.Itoa(emptyBlocks), "--replace", replacement, "--reason", "a test")

	survivor.stop()
	survivor.flags = append(survivor.flags, "--recovery", filepath.Join(s.dir, "recovery.json"))
	s.must(survivor.start())
	s.must(survivor.reach(kept + emptyBlocks))
}

// runProgram runs posnet in the scene's directory, as the owner of its nodes.
func (s *scene) runProgram(args ...string) {
	s.t.Helper()
	command := process.Command(s.t.Context(), append([]string{posnet}, args...)...)
	command.Dir = s.dir
	if output, err := command.CombinedOutput(); err != nil {
		s.t.Fatalf("posnet %s: %v\n%s", args[0], err, output)
	}
}
