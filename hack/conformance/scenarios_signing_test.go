//go:build unix

package conformance

import "net/http"

var signerScenarios = []scenario{
	{"a signer that fails or lies sends nothing", allClients, func(s *scene) {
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
		results := []string{refused}
		if !s.client.isCommandLine() {
			results = append(results, unknown) // no time may be left for the read that follows a failure
		}
		s.expect(s.payShortly(asked, o, signedBy(signer)), results...)

		release.fire()
		s.expect(s.caller().pay(s.order("order-2")), paid)
		s.expectPayments(o, 0)
	}},

	{"a late signature is not sent", commandLine, func(s *scene) {
		late, fast := s.overtakeSigner(s.order("order-1"), signing(s.payer))
		s.expectAll(paid, late, fast)
		s.expectSent(1)
	}},

	{"a late signature finds what another caller has paid", libraries, func(s *scene) {
		late, fast := s.overtakeSigner(s.order("order-1"), signing(s.payer))
		s.expectAll(paid, late, fast)
	}},

	{"a signer that fails late does not refuse what another caller has paid", libraries, func(s *scene) {
		late, fast := s.overtakeSigner(s.order("order-1"), proxyError(http.StatusInternalServerError))
		s.expectAll(paid, fast, late)
	}},

	{"a signer that fails late does not refuse what another caller has signed again", libraries, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.other(s.stored(o).Nonce))

		late, fast := s.overtakeSigner(o, proxyError(http.StatusInternalServerError))
		s.expectAll(paid, fast, late)
	}},

	{"an interrupted command needs no signer", commandLine, func(s *scene) {
		o := s.order("order-1")
		signer := s.gateway(signing(s.payer))
		s.interrupted(o, reset, signedBy(signer))

		signer.become(reset)
		s.expect(s.caller(signedBy(signer)).pay(o), paid)
	}},

	{"a stored payment needs no signer", allClients, func(s *scene) {
		o := s.order("order-1")
		tx := s.storedTicket(o)
		s.expectPaidWith(s.caller(signedBy(s.gateway(reset))).pay(o), tx.ID())
	}},

	{"a kill while signing leaves nothing", allClients, func(s *scene) {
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
		signer := s.gateway(signing(s.payer))
		c, _ := s.unfinished(o, signedBy(signer))
		for _, seen := range s.journal.sightings() {
			s.expectExpired(seen)
		}

		signer.become(proxyError(http.StatusInternalServerError))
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
