//go:build unix

package conformance

import (
	"net/http"
	"strings"

	"github.com/posnet/posnet/node/httpapi/api"
)

// loneScenarios are about a connection that knows the chain, and so reads a name only after a failure.
var loneScenarios = []scenario{
	{"a lone payment is one request", libraries, func(s *scene) {
		s.front.become(on(waits, s.finalising, s.honest))
		c := s.caller()
		s.payFirst(c.pay)

		earlier := s.journal.requestCount()
		s.expect(c.pay(s.order("order-1")), paid)
		s.expect(c.payDeal(s.wages(2)), paid)
		if got := s.journal.requestCount() - earlier; got != 2 {
			s.t.Errorf("a payment and a deal have made %d requests, want 2", got)
		}
	}},

	{"a lone payment finds what has become of its name", libraries, func(s *scene) {
		c := s.knowingChain()
		o := s.order("order-1")
		s.expectEarlier(c.pay(o), false)
		s.expectEarlier(c.pay(o), true)
		s.expectUsedNames(c)
	}},

	{"a signer that fails does not hide what has become of a name", libraries, func(s *scene) {
		signer := s.gateway(signing(s.payer))
		c := s.knowingChain(signedBy(signer))
		signer.become(proxyError(http.StatusInternalServerError))
		s.expectUsedNames(c)
		s.expect(c.pay(s.order("order-1")), refused)
	}},

	{"a refusal does not hide what has become of a name", libraries, func(s *scene) {
		c := s.knowingChain()
		s.front.become(on(submissions, s.chain.refusing(noFunds), s.honest))
		s.expectUsedNames(c)
		s.expect(c.pay(s.order("order-1")), refused)
	}},

	{"an asset that is not confirmed does not hide that a name is paid", libraries, func(s *scene) {
		d := s.payroll(s.issue())
		id := s.byHand(s.dealTx(d))
		c := s.knowingChain()

		assetReads := func(r *request) bool { return strings.HasPrefix(r.path, "/assets/") }
		s.front.become(on(assetReads, s.chain.refusing(api.CodeNotFound), s.honest))
		s.expectPaidWith(c.payDeal(d), id)
		s.expect(c.payDeal(d.ending("-2")), refused)
		s.expectSent(1)
	}},

	{"a refusal is unknown if the name cannot be read", libraries, func(s *scene) {
		c := s.knowingChain()
		asked := newEvent()
		s.front.become(on(submissions, s.chain.refusing(noFunds), on(ticketReads, firing(asked, reset), s.honest)))
		s.expect(c.payShortly(asked, s.order("order-1")), unknown)
	}},

	{"a refusal is unknown while another payment of the name is pending", libraries, func(s *scene) {
		c := s.knowingChain()
		o := s.order("order-1")
		read := newEvent()
		pool := s.inPool(s.ticketTransfer(o.larger()))
		s.front.become(on(submissions, s.chain.refusing(lowFee), on(ticketReads, firing(read, pool), pool)))
		s.expect(c.payShortly(read, o), unknown)
	}},

	{"a lone transfer to oneself is refused", libraries, func(s *scene) {
		o := s.order("order-1")
		o.to = addressOf(s.payer)
		s.expect(s.knowingChain().pay(o), refused)
		s.expectSent(1)
	}},
}

// expectUsedNames repeats three names that another machine has used: one paid, one with another amount, and one cancelled.
func (s *scene) expectUsedNames(c *caller) {
	s.t.Helper()
	same, other, mistake := s.order("same"), s.order("other"), s.order("mistake")
	id := s.byHand(s.ticketTransfer(same))
	again := c.pay(same)
	s.expectPaidWith(again, id)
	s.expectEarlier(again, true)

	id = s.byHand(s.ticketTransfer(other.larger()))
	s.expectMention(s.expect(c.pay(other), refused), id)

	s.cancelByHand(mistake.name)
	s.expect(c.pay(mistake), cancelled)
}
