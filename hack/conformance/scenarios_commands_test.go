//go:build unix

package conformance

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
)

var commandScenarios = []scenario{
	{"cancel stops the command that waits", commandLine, func(s *scene) {
		o := s.order("order-1")
		waiting, _, release := s.payPending(o)
		s.expect(s.caller().tx("cancel", o.name, "--wait=false"), succeeded)
		release()

		s.expect(waiting, cancelled)
		s.expect(s.caller().pay(o), cancelled)
	}},

	{"cancel stops a suspended command without a name", commandLine, func(s *scene) {
		o := s.order("mistake")
		waiting, tx, release := s.transferPending(o)
		suspended, resume := newEvent(), newEvent()
		s.front.become(held(suspended, resume, s.honest))
		s.await(suspended, waiting)

		c := s.caller(via(s.gateway(s.honest)))
		s.expect(c.tx("cancel", tx.ID().String(), "--wait=false"), succeeded)
		release()
		s.expect(c.tx("cancel", tx.ID().String(), "--wait"), succeeded, errored)

		resume.fire()
		s.expect(waiting, cancelled)
		s.expectPayments(o, 0)
	}},

	{"cancel of a refused payment does not harm another order", commandLine, func(s *scene) {
		o := s.order("order-1")
		s.storedRefusal(o, withNonce(2))

		waiting, tx, release := s.transferPending(s.order("order-2"))
		s.finish(s.caller().tx("cancel", o.name, "--wait=false"))
		release()
		s.expectTransferredBy(waiting, tx)
	}},

	{"cancel of a final payment fails", commandLine, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.interrupted(o, s.honest))
		s.expect(s.caller().tx("cancel", o.name, "--wait"), errored)
		s.expect(s.caller().pay(o), paid)
	}},

	{"cancel pays the current minFee", commandLine, cancelAfterRaise(minFee)},
	{"cancel pays the given fee after minFee was raised", commandLine, cancelAfterRaise(10*minFee, "--fee", "0.01")},

	{"a repeated payment pays the given fee after minFee was raised", commandLine, func(s *scene) {
		o := s.order("order-1")
		s.front.become(misled(formerFee, s.honest))
		s.interrupted(o, s.chain.withholding)

		s.expect(s.caller().payWithFlags(o, "--fee", "0.01"), paid)
		s.expectFee(10 * minFee)
	}},

	{"a name with a nonce or without an expiry is refused, unless it is paid", commandLine, func(s *scene) {
		o := s.order("order-1")
		options := [][]string{{"--nonce", "1"}, {"--valid-until", "0"}}
		for _, flags := range options {
			s.expectMention(s.expect(s.machine().payWithFlags(o, flags...), refused), flags[0])
		}
		s.expectNothingSent()

		id := s.byHand(s.ticketTransfer(o))
		for _, flags := range options {
			s.expectPaidWith(s.machine().payWithFlags(o, flags...), id)
		}
	}},

	{"a stored payment is repeated with its nonce and without an expiry", commandLine, func(s *scene) {
		o := s.order("order-1")
		tx := s.stored(o, withoutExpiry)
		s.expectPaidWith(s.caller().payWithFlags(o, "--nonce", "1", "--valid-until", "0"), tx.ID())
	}},

	{"a payment without --wait leaves the outbox", commandLine, func(s *scene) {
		c := s.caller()
		s.expect(c.tx("transfer", s.payee.String(), "5"), succeeded)
		id := s.byHand(s.lastSent())

		if told := s.expect(c.tx("transfer", s.payee.String(), "5"), succeeded); told.Message != "" {
			s.t.Errorf("the next payment warns: %s", told.Message)
		}
		for path, content := range s.outboxFiles() {
			if filepath.Dir(path) == s.outbox && bytes.Contains(content, []byte(id.String())) {
				s.t.Errorf("%s keeps the final payment as unfinished", path)
			}
		}
	}},

	{"resuming an unknown name is an error in JSON", commandLine, func(s *scene) {
		out := s.caller().runTx("resume", "order-1")
		if out.exit != exitRefused || !strings.Contains(out.stdout, `"error"`) {
			s.t.Errorf("got exit code %d and %q, want 1 and an error object", out.exit, out.stdout)
		}
	}},

	{"two users share an outbox", commandLine, func(s *scene) {
		if os.Geteuid() != 0 {
			require.Unavailable(s.t, "needs root")
		}
		const group = 61000
		for _, dir := range []string{filepath.Dir(s.dir), s.dir} {
			s.must(os.Chmod(dir, 0o755))
		}
		s.must(os.Chown(s.outbox, 0, group))
		s.must(os.Chmod(s.outbox, 0o770|os.ModeSetgid))

		program := filepath.Join(s.dir, "posnet") // the checkout may be private
		s.must(process.Command(s.t.Context(), "install", "-m", "755", s.client.command[0], program).Run())
		groupWritable := &client{name: "cli", command: []string{"sh", "-c", `umask 007; exec "$0" "$@"`, program}}

		for _, uid := range []int{61001, 61002} {
			s.must(os.Chown(s.keyFile, uid, group))
			c := s.callerOf(groupWritable, func(to *settings) {
				to.user = &syscall.Credential{Uid: uint32(uid), Gid: group}
			})
			s.expect(c.pay(s.order("order-1")), paid)
			s.expect(c.pay(s.order("of user "+strconv.Itoa(uid))), paid)
		}
	}},
}

// cancelAfterRaise cancels a payment whose fee is below minFee.
func cancelAfterRaise(wantFee uint64, flags ...string) func(*scene) {
	return func(s *scene) {
		o := s.order("order-1")
		s.stored(o, withFee(minFee/2))

		c := s.caller()
		s.expect(c.tx(slices.Concat([]string{"cancel", o.name, "--wait"}, flags)...), succeeded)
		s.expectFee(wantFee)
		s.expect(c.pay(o), cancelled)
		s.expect(c.pay(s.order("order-2")), paid)
	}
}

// expectFee checks the payer's only transaction.
func (s *scene) expectFee(want uint64) {
	s.t.Helper()
	if final := s.finalTransactions(); len(final) != 1 || final[0].Fee != want {
		s.t.Fatalf("want one transaction with a fee of %d, of %d that are final", want, len(final))
	}
}
