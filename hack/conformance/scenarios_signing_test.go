//go:build unix

package conformance

import "net/http"

var signerScenarios = []scenario{
	{"a signer that fails or lies stores nothing", allClients, func(s *scene) {
		truncated := func(r *request) *answer {
			a := signing(s.payer)(r)
			a.body = a.body[:63]
			return a
		}
		o := s.order("order-1")
		signer := s.gateway(reset)
		c := s.caller(signedBy(signer))
		for _, fault := range []behaviour{proxyError(http.StatusInternalServerError), signing(newKey()), truncated} {
			signer.become(fault)
			s.expect(c.pay(o), refused)
		}
		s.expectNothingSent()

		signer.become(signing(s.payer))
		s.expect(c.pay(o), paid)
	}},

	{"a signer that hangs is abandoned", allClients, func(s *scene) {
		o := s.order("order-1")
		asked, release := newEvent(), newEvent()
		signer := s.gateway(held(asked, release, signing(s.payer)))
		s.expect(s.payShortly(asked, o, signedBy(signer)), refused)

		release.fire()
		s.expect(s.caller().pay(s.order("order-2")), paid)
		s.expectPayments(o, 0)
	}},

	{"a late signature is not sent", allClients, func(s *scene) {
		o := s.order("order-1")
		late, fast := s.overtakeSigner(o, signing(s.payer))
		s.expectAll(paid, late, fast)

		if sent := s.journal.sightings(); len(sent) != 1 {
			s.t.Errorf("%d transactions were sent, want one", len(sent))
		}
	}},

	{"a signer that fails late does not refuse what another caller has paid", libraries, func(s *scene) {
		late, fast := s.overtakeSigner(s.order("order-1"), proxyError(http.StatusInternalServerError))
		s.expect(fast, paid)
		s.expect(late, paid, unknown)
	}},

	{"a signer that fails late does not refuse what another caller has signed again", libraries, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.other(s.stored(o).Nonce))

		late, fast := s.overtakeSigner(o, proxyError(http.StatusInternalServerError))
		s.expect(fast, paid)
		s.expect(late, paid, unknown)
	}},

	{"a stored payment needs no signer", allClients, func(s *scene) {
		o := s.order("order-1")
		signer := s.gateway(signing(s.payer))
		s.interrupted(o, reset, signedBy(signer))

		signer.become(reset)
		s.expect(s.caller(signedBy(signer)).pay(o), paid)
	}},

	{"a kill before storing leaves nothing", allClients, func(s *scene) {
		o := s.order("order-1")
		asked := newEvent()
		c := s.caller(signedBy(s.gateway(held(asked, newEvent(), reset))))
		s.await(asked, c.pay(o))
		c.kill()
		s.expectNothingSent()

		o.amount++ // the name is free
		s.expect(s.caller().pay(o), paid)
	}},

	{"a signer that fails after an expiry refuses the payment", allClients, func(s *scene) {
		o := s.order("order-1")
		s.front.become(misled(formerTime, s.honest))
		s.interrupted(o, s.chain.withholding)
		s.expectExpired(s.journal.sightings()[0])

		signer := s.gateway(proxyError(http.StatusInternalServerError))
		c := s.caller(signedBy(signer))
		s.expect(c.pay(o), refused)

		signer.become(signing(s.payer))
		s.expect(c.pay(o), paid)
	}},
}

// overtakeSigner holds the signer of one caller while another caller pays the same order.
func (s *scene) overtakeSigner(o order, then behaviour) (late, fast *call) {
	asked, release := newEvent(), newEvent()
	late = s.caller(signedBy(s.gateway(held(asked, release, then)))).pay(o)
	s.await(asked, late)

	fast = s.caller().pay(o)
	s.meanwhile(fast)
	release.fire()
	return late, fast
}
