//go:build unix

package conformance

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// guardScenarios each isolate one check that other checks cover in the remaining scenarios. See the program in guards/.
var guardScenarios = []scenario{
	{"the expiry of another transaction is ignored", allClients, func(s *scene) {
		s.stored(s.order("order-1"))
		expired := edited(s.chain.withholding, func(outcome object) {
			outcome["id"] = chain.Hash{1}
			outcome["status"] = "expired"
			outcome["payAgain"] = true
		})
		s.front.become(on(first(1, submissions), expired, s.honest))
		s.expect(s.caller().pay(s.order("order-1")), paid, unknown)
		s.expectSent(1)
	}},

	{"an equal payment that takes the nonce just after an expiry is not paid again", libraries, func(s *scene) {
		o := s.order("order-1")
		s.stored(o, expiredAlready)
		resend := func(r *request) { s.byHand(s.transfer(r.tx.Tx.Nonce, o)) }
		s.front.become(on(first(1, submissions), thenDoing(s.honest, resend), s.honest))
		s.expect(s.caller().pay(o), unknown)
	}},

	{"a final outcome with another transaction is ignored", allClients, func(s *scene) {
		o := s.order("order-1")
		var other api.Transaction
		s.must(s.chain.get("/transactions/"+s.byHand(s.other(s.stored(o).Nonce)).String(), &other))

		final := edited(s.honest, func(outcome object) {
			delete(outcome, "by")
			outcome["status"] = "final"
			outcome["transaction"] = other
			outcome["payAgain"] = false
		})
		s.front.become(on(first(1, submissions), final, s.honest))
		s.expect(s.caller().pay(o), paid, unknown)
	}},

	{"a replacement that has lost its memo is not another payment", allClients, func(s *scene) {
		o := s.order("order-1")
		s.byHand(dearer(s.stored(o)))

		damaged := edited(s.honest, func(outcome object) {
			by := outcome["by"].(object)["tx"].(object)
			delete(by, "memo")
			delete(by, "memoHex")
		})
		s.front.become(on(first(1, submissions), damaged, s.honest))
		s.expect(s.caller().pay(o), paid, unknown)
	}},

	{"a payment that differs only in its amount does not pay the order", allClients, func(s *scene) {
		o := s.order("order-1")
		tx := s.stored(o)
		tx.Amount++
		s.byHand(tx)

		c := s.caller()
		s.expectPaidInvoice(c.pay(o), tx.ID())
		s.expect(c.pay(o.paidAgain()), paid)
	}},

	{"a payment that differs only in its recipient does not pay the order", allClients, replacedBy(func(tx chain.Tx) chain.Tx {
		tx.To = addressOf(newKey())
		return tx
	})},

	{"a transfer to oneself of another amount does not cancel", allClients, replacedBy(func(tx chain.Tx) chain.Tx {
		tx = cancellation(tx)
		tx.Amount++
		return tx
	})},

	{"a transfer of 1 base unit to another account does not cancel", allClients, replacedBy(func(tx chain.Tx) chain.Tx {
		tx = cancellation(tx)
		tx.To = addressOf(newKey())
		return tx
	})},

	{"a lagging node refuses after unavailable without minHeight", allClients, func(s *scene) {
		refusedAfter(s.chain.refusing(api.CodeUnavailable))(s)
	}},

	{"a raised fee replaces the old one in a pool", libraries, func(s *scene) {
		const old = minFee - 1
		o := s.order("order-1")
		s.storedTicket(o, withFee(old))

		s.expect(s.caller().pay(o), paid)
		s.expectFee(old + (old+9)/10)
	}},

	{"a refusal of the raised fee is unknown if the old one may be accepted", allClients, func(s *scene) {
		o := s.order("order-1")
		s.front.become(misled(formerFee, s.honest))
		c, old := s.unfinished(o)

		refusal := newEvent()
		raised := func(r *request) bool { return r.tx != nil && r.tx.Tx.Fee > old.Fee }
		s.front.become(on(raised, firing(refusal, s.chain.refusing(noFunds)), s.honest))
		s.expect(c.payShortly(refusal, o), unknown)
	}},

	// Near its deadline a client leaves any node, so a payment that succeeds does not show that it moved on in time.
	{"a client does not keep waiting at one node", allClients, func(s *scene) {
		asked := newEvent()
		second := s.gateway(on(submissions, firing(asked, s.honest), s.honest))
		tooOften := func(*request) *answer {
			s.t.Error("the client keeps asking the node at which the payment is pending")
			return nil
		}
		early := func(r *request) bool { return submissions(r) && before(asked)(r) }
		limited := on(first(10, submissions), s.chain.withholding, tooOften)
		s.front.become(on(early, limited, s.honest))
		s.expect(s.caller(via(s.front, second)).pay(s.order("order-1")), paid)
	}},

	{"cancel of a refused payment sends nothing", commandLine, func(s *scene) {
		o := s.order("order-1")
		s.storedRefusal(o)

		c := s.caller()
		s.expect(c.tx("cancel", o.name, "--wait=false"), succeeded)
		s.expectNothingSent()
		s.expect(c.pay(o), cancelled)
	}},

	{"cancel of an unsent payment does not displace another order", commandLine, func(s *scene) {
		o := s.order("order-1")
		s.stored(o, withNonce(2))

		waiting, tx, release := s.transferPending(s.order("order-2"))
		s.finish(s.caller().tx("cancel", o.name, "--wait=false"))
		release()
		s.expectTransferredBy(waiting, tx)
	}},

	{"a refused payment that is repeated does not displace another order", commandLine, func(s *scene) {
		o := s.order("order-1")
		s.storedRefusal(o, withNonce(2), withFee(10*minFee))

		waiting, tx, release := s.transferPending(s.order("order-2"))
		s.expectMention(s.expect(s.caller().payWithFlags(o, "--fee", "0.01"), refused), tx.ID())
		release()
		s.expectTransferredBy(waiting, tx)

		// Only now can the stored transaction never become final, so the name gets its ticket.
		s.expectPaidWith(s.finish(s.caller().payWithFlags(o, "--fee", "0.01")), s.usedBy(o.name).Id)
	}},
}

// replacedBy lets a transaction that neither pays nor cancels the order use the nonce of its stored payment.
func replacedBy(change func(chain.Tx) chain.Tx) func(*scene) {
	return func(s *scene) {
		o := s.order("order-1")
		s.byHand(change(s.stored(o)))
		s.expect(s.caller().pay(o), paid)
	}
}

// expectTransferredBy waits for a transfer without a name, which nothing may have replaced.
func (s *scene) expectTransferredBy(c *call, tx chain.Tx) {
	s.t.Helper()
	if s.expect(c, succeeded).TxID != tx.ID().String() {
		s.t.Errorf("transaction %s was replaced", tx.ID())
	}
}

// expectSent checks how many different transactions have reached the gateways.
func (s *scene) expectSent(want int) {
	s.t.Helper()
	if got := len(s.journal.sightings()); got != want {
		s.t.Errorf("%d transactions were sent, want %d", got, want)
	}
}
