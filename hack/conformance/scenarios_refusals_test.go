//go:build unix

package conformance

import (
	"net/http"

	"github.com/posnet/posnet/node/httpapi/api"
)

var refusalScenarios = []scenario{
	{"a payment without funds is refused until they arrive", allClients, func(s *scene) {
		fund := s.newPayer()
		o := s.order("order-1")
		c := s.caller()
		for range 2 {
			if told := s.expect(c.pay(o), refused); told.Code != noFunds {
				s.t.Errorf("got the code %q, want %s", told.Code, noFunds)
			}
		}

		fund()
		s.expect(c.pay(o), paid)
	}},

	{"a lagging node that shows no funds does not decide", allClients, func(s *scene) {
		s.newPayer()()
		lagging := s.gateway(ignoringMinHeight(seemingSynced(shared.cutOff.serve)))
		s.expect(s.caller(via(lagging, s.front)).pay(s.order("order-1")), paid)
	}},

	{"a payment that the account cannot afford leaves its name free", libraries, func(s *scene) {
		o := s.order("order-1")
		o.amount = funds - minFee + 1
		c := s.caller()
		s.expect(c.pay(o), refused)

		o.amount--
		s.expect(c.pay(o), paid)
	}},

	{"a refusal by one node does not decide", allClients, func(s *scene) {
		refusing := s.gateway(on(submissions, s.chain.refusing(noFunds), s.honest))
		s.expect(s.caller(via(refusing, s.front)).pay(s.order("order-1")), paid)
	}},

	{"a payment is refused if every node proves that it does not have it", allClients, func(s *scene) {
		nodes := []*gateway{s.down(), s.gateway(shared.foreign.serve), s.gateway(shared.cutOff.serve)}
		for _, code := range []string{api.CodeRateLimited, api.CodeTooManyWaiters, api.CodeAwaitingGenesis, noFunds} {
			nodes = append(nodes, s.gateway(on(submissions, s.chain.refusing(code), s.honest)))
		}
		s.expect(s.caller(via(nodes...), pinnedTo(s.genesis)).pay(s.order("order-1")), refused)
	}},

	{"a lagging node refuses after a lost answer", allClients, refusedAfter(reset)},
	{"a lagging node refuses after an error of a proxy", allClients, refusedAfter(proxyError(http.StatusBadGateway))},
	{"a lagging node refuses after a timeout", allClients, refusedAfter(frozen, usualFirstTimeout)},

	{"a lagging node refuses what an earlier command sent", commandLine, refusedByLaggingNode(func(s *scene, o order) {
		s.interrupted(o, s.honest)
	})},

	{"a lagging node refuses what an earlier release sent", allClients, refusedByLaggingNode(func(s *scene, o order) {
		s.byHand(s.storedTicket(o))
	})},

	{"a refusal after pending is unknown", allClients, func(s *scene) {
		refusal := newEvent()
		refusing := on(submissions, firing(refusal, s.chain.refusing(noFunds)), s.honest)
		s.front.become(on(first(1, submissions), s.chain.withholding, refusing))
		s.expect(s.payShortly(refusal, s.order("order-1")), unknown)
	}},

	{"a refused payment that was sent again is not refused any more", allClients, func(s *scene) {
		o := s.order("order-1")
		s.front.become(on(submissions, s.chain.refusing(noFunds), s.honest))
		s.expect(s.caller().pay(o), refused)
		c, _ := s.unfinished(o)

		refusal := newEvent()
		s.front.become(on(submissions, firing(refusal, s.chain.refusing(noFunds)), s.honest))
		s.expect(c.payShortly(refusal, o), unknown)
	}},

	{"an interrupted payment is unknown while no node answers", allClients, func(s *scene) {
		o := s.order("order-1")
		s.interrupted(o, s.honest)

		asked := newEvent()
		s.front.become(firing(asked, proxyError(http.StatusServiceUnavailable)))
		s.expect(s.payShortly(asked, o), unknown)
	}},

	{"a payment that spent the funds is paid when repeated", allClients, func(s *scene) {
		o := s.order("order-1")
		o.amount = funds - minFee
		s.byHand(s.interrupted(o, s.honest))
		s.expect(s.caller().pay(o), paid)
	}},

	{"a payment without funds does not hold up a concurrent one", allClients, func(s *scene) {
		tooMuch := s.order("too much")
		tooMuch.amount = 2 * funds
		c := s.caller()
		refusal := c.pay(tooMuch)
		s.expect(c.pay(s.order("small")), paid)
		s.expect(refusal, refused)
	}},
}

// newPayer changes to an account that is not in the genesis. The cut-off node never learns what fund gives it.
func (s *scene) newPayer() (fund func()) {
	key := newKey()
	gift := sign(s.payer, s.genesis, s.transfer(1, order{to: addressOf(key), amount: funds / 2}))
	s.payFrom(key)
	return func() { s.must(s.chain.finalise(gift)) }
}

// refusedAfter lets the first node take a payment and answer with a fault, until the second node has refused it.
func refusedAfter(fault behaviour, options ...option) func(*scene) {
	return func(s *scene) {
		s.newPayer()()
		lagging := ignoringMinHeight(seemingSynced(shared.cutOff.serve))

		// A withheld transaction leaves its ticket unused, so only the client's memory shows that it may have been accepted.
		for name, accept := range map[string]behaviour{"delivered": s.honest, "withheld": s.chain.withholding} {
			// The second node waits its turn: a client that finds the first one slow would submit only there, and be rightly refused.
			taken, refusal := newEvent(), newEvent()
			waiting := held(newEvent(), taken, on(submissions, firing(refusal, lagging), lagging))
			second := s.gateway(on(submissions, waiting, on(accountReads, waiting, lagging)))
			s.front.become(on(submissions, on(before(refusal), lost(firing(taken, accept), fault), s.honest), s.honest))

			o := s.order(name)
			c := s.caller(append(options, via(s.front, second))...)
			s.expect(c.pay(o), paid, unknown)
			s.expect(c.pay(o), paid)
		}
	}
}

// refusedByLaggingNode repeats a payment of the outbox, which send has given to the chain, at a node that lacks its funds.
func refusedByLaggingNode(send func(*scene, order)) func(*scene) {
	return func(s *scene) {
		s.newPayer()()
		o := s.order("order-1")
		send(s, o)

		refusal := newEvent()
		lagging := ignoringMinHeight(seemingSynced(shared.cutOff.serve))
		s.front.become(on(submissions, firing(refusal, lagging), lagging))
		s.expect(s.payShortly(refusal, o), unknown)

		s.heal()
		s.expect(s.caller().pay(o), paid)
	}
}
