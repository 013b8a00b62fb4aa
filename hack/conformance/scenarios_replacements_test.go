//go:build unix

package conformance

import (
	"strconv"
	"strings"
)

var replacementScenarios = []scenario{
	{"a fee raised by hand pays the order", allClients, func(s *scene) {
		o := s.order("order-1")
		waiting, tx, release := s.payPending(o)
		s.offer(dearer(tx))
		release()

		s.expect(waiting, paid)
		s.expect(s.caller().pay(o), paid)
	}},

	{"a fee raised with the command line pays the order", allClients, func(s *scene) {
		o := s.order("order-1")
		waiting, tx, release := s.payPending(o)
		nonce := strconv.FormatUint(tx.Nonce, 10)
		raise := s.owner().tx("transfer", o.to.String(), "5", "--memo", o.memo, "--nonce", nonce, "--fee", "0.01")
		s.expect(raise, succeeded)
		release()

		s.expect(waiting, paid)
	}},

	{"a fee raised by hand with another validUntil is unknown", allClients, func(s *scene) {
		o := s.order("order-1")
		waiting, tx, release := s.payPending(o)
		raised := prolonged(dearer(tx))
		s.offer(raised)
		release()

		if !strings.Contains(s.expect(waiting, unknown).Message, raised.ID().String()) {
			s.t.Errorf("the error does not name %s: %s", raised.ID(), waiting.Message)
		}
		s.expect(s.caller().pay(o), unknown)
	}},

	{"a resend by hand with the same fee is unknown", allClients, func(s *scene) {
		s.stored(s.order("order-1"))
		waiting, tx := s.withheld(s.order("order-1"))
		s.byHand(prolonged(tx))
		s.heal()
		s.expect(waiting, unknown)
	}},

	{"a cancellation by hand ends the name", allClients, func(s *scene) {
		o := s.order("order-1")
		waiting, tx, release := s.payPending(o)
		s.offer(cancellation(tx))
		release()
		s.expect(waiting, cancelled)

		c := s.caller()
		s.expect(c.pay(o), cancelled)
		s.expect(c.pay(s.order("order-2")), paid)
	}},

	{"a cancellation with the command line ends the name", allClients, func(s *scene) {
		waiting, tx, release := s.payPending(s.order("order-1"))
		s.expect(s.owner().tx("cancel", tx.ID().String(), "--wait=false"), succeeded)
		release()
		s.expect(waiting, cancelled)
	}},

	{"a transfer to oneself with another validUntil does not cancel", allClients, func(s *scene) {
		waiting, tx, release := s.payPending(s.order("order-1"))
		s.offer(prolonged(cancellation(tx)))
		release()
		s.expect(waiting, paid)
	}},

	{"a transfer to oneself with a memo does not cancel", allClients, func(s *scene) {
		waiting, tx, release := s.payPending(s.order("order-1"))
		note := cancellation(tx)
		note.Memo = []byte("note")
		s.offer(note)
		release()
		s.expect(waiting, paid)
	}},

	{"a payment that differs only in its memo does not pay the order", allClients, func(s *scene) {
		waiting, tx, release := s.payPending(s.order("order-1"))
		tx.Memo = []byte("order-2")
		s.offer(dearer(tx))
		release()
		s.expect(waiting, paid)
	}},

	{"two callers sign a replaced payment again once", allClients, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.other(s.stored(o).Nonce))
		s.expectAll(paid, s.caller().pay(o), s.caller().pay(o))
	}},

	{"a payment that stays pending is unknown at the deadline", allClients, func(s *scene) {
		o := s.order("order-1")
		accepted := newEvent()
		s.front.become(on(submissions, firing(accepted, s.chain.withholding), s.honest))
		s.expect(s.payShortly(accepted, o), unknown)

		s.heal()
		s.expect(s.caller().pay(o), paid)
	}},

	{"a payment that expired after a kill is signed again", allClients, func(s *scene) {
		o := s.order("order-1")
		s.front.become(misled(formerTime, s.honest))
		s.interrupted(o, s.chain.withholding)
		s.expectAll(paid, s.caller().pay(o), s.caller().pay(o))
	}},

	{"a payment that another caller has signed again is paid", libraries, func(s *scene) {
		o := s.order("order-1")
		s.stored(o, expiredAlready)

		sending, release := newEvent(), newEvent()
		slowNode := s.gateway(on(submissions, held(sending, release, s.honest), s.honest))
		slow := s.caller(via(slowNode)).pay(o)
		s.await(sending, slow)

		s.expect(s.caller().pay(o), paid)
		release.fire()
		s.expect(slow, paid)
	}},

	{"a payment that always expires ends", allClients, func(s *scene) {
		sent := newEvent()
		s.front.become(on(submissions, firing(sent, s.honest), showing(formerTime, s.honest)))
		s.expect(s.payShortly(sent, s.order("order-1")), unknown, refused)
	}},
}
