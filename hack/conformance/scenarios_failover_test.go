//go:build unix

package conformance

import (
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/connection"
)

var failoverScenarios = []scenario{
	{"the first node is down", allClients, func(s *scene) { s.payAndRead(s.down(), s.front) }},

	{"the first node is frozen", allClients, func(s *scene) { s.payAndReadBehind(frozen) }},

	{"a frozen node leaves time for the next one", allClients, func(s *scene) {
		asked := newEvent()
		s.front.become(firing(asked, s.honest))
		deadline := within(connection.DefaultFirstTimeout - 200*time.Millisecond)
		c := s.caller(via(s.gateway(frozen), s.front), deadline, usualFirstTimeout)

		s.must(poll(func() error { // a slow machine may need several calls
			read := s.finish(c.balance(s.payee))
			if !isClosed(asked.done) {
				return fmt.Errorf("the second node was not asked: %s", read.Message)
			}
			return nil
		}))
	}},

	{"the first node freezes at the payment", allClients, func(s *scene) {
		s.payAndReadBehind(on(submissions, frozen, s.honest))
	}},

	{"the first nodes answer with errors", allClients, func(s *scene) {
		nodes := []*gateway{s.gateway(reset)}
		for _, status := range []int{http.StatusBadGateway, http.StatusRequestTimeout, http.StatusTooManyRequests} {
			nodes = append(nodes, s.gateway(proxyError(status)))
		}
		s.payAndRead(append(nodes, s.front)...)
	}},

	{"the first node has no genesis yet", allClients, func(s *scene) {
		s.payAndRead(s.gateway(shared.unborn.serve), s.front)
	}},

	{"the first node is cut off", allClients, func(s *scene) {
		s.payAndRead(s.gateway(shared.cutOff.serve), s.front)
	}},

	{"the first node is cut off and sends no headers", allClients, func(s *scene) {
		s.payAndRead(s.gateway(undescribed(shared.cutOff.serve)), s.front)
	}},

	{"the first node keeps the payment pending", allClients, func(s *scene) {
		s.payAndRead(s.gateway(on(submissions, s.chain.withholding, s.honest)), s.front)
	}},

	{"the only node loses three answers", allClients, func(s *scene) {
		faults := inTurn(reset, proxyError(http.StatusGatewayTimeout), proxyError(http.StatusOK))
		s.front.become(on(first(3, submissions), lost(s.honest, faults), s.honest))
		s.payAndRead(s.front)
	}},

	{"the outcome of another transaction is ignored", allClients, func(s *scene) {
		earlier := s.other(1)
		s.byHand(earlier)
		mixedUp := func(*request) *answer {
			a, _ := s.chain.put(sign(s.payer, s.genesis, earlier))
			return a
		}
		s.front.become(on(first(1, submissions), mixedUp, s.honest))
		s.expect(s.caller().pay(s.order("order-1")), paid)
	}},

	{"a replacement with another nonce is ignored", allClients, func(s *scene) {
		s.payDespiteReplacement(s.byHand(s.other(1)), 2)
	}},

	{"a replacement by another sender is ignored", allClients, func(s *scene) {
		s.newPayer()()
		var gifts api.HistoryPage
		s.must(s.chain.get("/accounts/"+addressOf(s.payer).String()+"/transactions?kinds=all", &gifts))
		s.payDespiteReplacement(gifts.Transactions[0].Tx.Id, 1)
	}},

	{"a node without history does not decide", allClients, func(s *scene) {
		o := s.order("order-1")
		s.byHand(dearer(s.stored(o)))
		s.must(shared.noHistory.reach(s.status(s.chain).Height))

		answered := newEvent()
		noHistory := s.gateway(on(submissions, firing(answered, shared.noHistory.serve), shared.noHistory.serve))
		s.expect(s.payShortly(answered, o, via(noHistory, s.gateway(frozen)), usualFirstTimeout), unknown)
		s.expect(s.caller(via(noHistory)).pay(o), unknown)
		s.expect(s.caller(via(noHistory, s.front)).pay(o), paid)
	}},

	{"a node without the old blocks does not decide", allClients, func(s *scene) {
		s.ownChain()
		o := s.order("order-1")
		cursor := s.cursor()
		id := s.byHand(s.stored(o))
		late := s.gateway(s.joinBySnapshot().serve)

		alone := s.caller(via(late))
		s.expect(alone.pay(o), unknown)
		s.expect(alone.follow(s.payee, cursor, 1), errored)

		both := s.caller(via(late, s.front))
		s.expectFollowed(s.expect(both.follow(s.payee, cursor, 1), succeeded), id)
		s.expect(both.pay(o), paid)
	}},
}

// payAndRead expects that a payment and a read succeed through these nodes.
func (s *scene) payAndRead(nodes ...*gateway) {
	s.t.Helper()
	s.payAndReadBy(s.caller(via(nodes...)))
}

// payAndReadBehind is payAndRead where the first node freezes, and the second is honest.
func (s *scene) payAndReadBehind(freezing behaviour) {
	s.t.Helper()
	s.payAndReadBy(s.caller(via(s.gateway(freezing), s.front), usualFirstTimeout))
}

func (s *scene) payAndReadBy(c *caller) {
	s.t.Helper()
	o := s.order("order-1")
	s.expect(c.pay(o), paid)
	s.expectBalance(c.balance(o.to), o.amount)
}

// payDespiteReplacement pays while the first answer claims that an unrelated transaction has used a stored nonce.
func (s *scene) payDespiteReplacement(by chain.Hash, nonce uint64) {
	s.t.Helper()
	s.stored(s.order("order-1"), withNonce(nonce))
	var unrelated api.Transaction
	s.must(s.chain.get("/transactions/"+by.String(), &unrelated))

	replaced := edited(s.honest, func(outcome object) {
		delete(outcome, "transaction")
		outcome["status"] = "replaced"
		outcome["by"] = unrelated
		outcome["payAgain"] = true
	})
	s.front.become(on(first(1, submissions), thenDoing(replaced, s.finalise), s.honest))
	s.expect(s.caller().pay(s.order("order-1")), paid)
}

// joinBySnapshot starts a node that lacks all blocks so far.
func (s *scene) joinBySnapshot() *node {
	lacking := s.status(s.chain).Height
	s.must(s.chain.reach(lacking + 2))
	trusted := s.status(s.chain)

	height := strconv.FormatUint(trusted.Height, 10)
	n := s.join("late", "--trust-height", height, "--trust-hash", trusted.BlockHash.String())
	s.must(n.reach(trusted.Height + 1))
	return n
}
