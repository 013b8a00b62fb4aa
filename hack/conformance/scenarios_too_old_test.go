//go:build unix

package conformance

import (
	"net/http"
	"strings"
)

var tooOldScenarios = []scenario{
	{"a node without X-Losses is too old", allClients, refusedAsTooOld(withoutLosses)},
	{"a node without any of its headers is too old", allClients, refusedAsTooOld(undescribed)},

	{"another node answers in place of one that is too old", allClients, func(s *scene) {
		s.payAndRead(s.gateway(withoutLosses(s.honest)), s.front)
	}},

	{"an error without headers does not make a node too old", allClients, func(s *scene) {
		unavailable := undescribed(s.chain.refusing("unavailable"))
		everything := func(*request) bool { return true }
		s.front.become(on(first(2, everything), inTurn(proxyError(http.StatusBadGateway), unavailable), s.honest))
		s.expect(s.caller().pay(s.order("order-1")), paid)
	}},

	{"a genesis without headers does not make a node too old", allClients, func(s *scene) {
		genesisReads := func(r *request) bool { return r.path == "/genesis" }
		s.front.become(on(first(1, genesisReads), undescribed(s.honest), s.honest)) // the node is starting
		s.expect(s.caller().pay(s.order("order-1")), paid)
	}},

	{"a submission to a node that is too old is unknown", allClients, func(s *scene) {
		o, sent := s.order("order-1"), newEvent()
		s.front.become(on(submissions, firing(sent, withoutLosses(s.honest)), on(before(sent), s.honest, withoutLosses(s.honest))))
		s.expect(s.payShortly(sent, o), unknown)

		s.heal()
		s.expect(s.caller().pay(o), paid)
		s.expectPayments(o, 1)
	}},

	{"a refusal without X-Losses is unknown", allClients, func(s *scene) {
		refusal := newEvent()
		s.front.become(on(submissions, firing(refusal, withoutLosses(s.chain.refusing(noFunds))), s.honest))
		s.expect(s.payShortly(refusal, s.order("order-1")), unknown)
	}},
}

// refusedAsTooOld reads and pays at a node behind a proxy. Both calls end long before their deadline, and say why.
func refusedAsTooOld(proxy func(behaviour) behaviour) func(*scene) {
	return func(s *scene) {
		s.front.become(proxy(s.honest))
		read := s.expect(s.caller().balance(s.payee), errored)
		payment := s.expect(s.caller().pay(s.order("order-1")), refused, unknown) // a driver that cannot connect says unknown
		s.expectNothingSent()

		for _, told := range []*call{read, payment} {
			for _, words := range []string{lossesHeader, "too old", "proxy"} {
				if !strings.Contains(told.Message, words) {
					s.t.Errorf("%s does not say %q: %s", told.what, words, told.Message)
				}
			}
		}
	}
}
