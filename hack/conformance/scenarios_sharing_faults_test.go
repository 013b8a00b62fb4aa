//go:build unix

package conformance

import (
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
)

var batchFaultScenarios = []scenario{
	{"a refusal after the lost answer to a batch is unknown", libraries, func(s *scene) {
		s.expectUnknownAfter(reset)
	}},

	{"a refusal after a proxy's 404 for a batch is unknown", libraries, func(s *scene) {
		s.expectUnknownAfter(proxyError(http.StatusNotFound))
	}},

	{"a refusal after a short answer to a batch is unknown", libraries, func(s *scene) {
		s.expectUnknownAfter(s.chain.claiming(refused, withoutLast))
	}},

	{"a refusal after wrong IDs in a batch is unknown", libraries, func(s *scene) {
		s.expectUnknownAfter(s.chain.claiming(refused, withWrongIDs))
	}},

	{"a refusal after an unknown status in a batch is unknown", libraries, func(s *scene) {
		s.expectUnknownAfter(s.chain.claiming("postponed", intact))
	}},

	{"a refusal after a pending batch is unknown", libraries, func(s *scene) {
		s.expectUnknownAfter(s.chain.claiming("pending", intact))
	}},

	{"a batch that one node loses and the next refuses is unknown", libraries, func(s *scene) {
		next := s.gateway(func(r *request) *answer { return s.front.behaviour()(r) })
		s.expectUnknownAfter(reset, via(s.front, next))
	}},

	{"a batch whose answer is lost is paid once", libraries, func(s *scene) {
		s.expectPaidDespite(lost(s.honest, reset))
	}},

	{"a cut answer to a batch pays nothing", libraries, func(s *scene) {
		s.expectPaidDespite(cut(s.chain.claiming("final", intact)))
	}},

	{"a short answer to a batch pays nothing", libraries, func(s *scene) {
		s.expectPaidDespite(s.chain.claiming("final", withoutLast))
	}},

	{"wrong IDs in a batch pay nothing", libraries, func(s *scene) {
		s.expectPaidDespite(s.chain.claiming("final", withWrongIDs))
	}},

	{"final without a height in a batch pays nothing", libraries, func(s *scene) {
		s.expectPaidDespite(s.chain.claiming("final", withField("height", 0)))
	}},

	{"a reordered answer to a batch pays no other transaction", libraries, func(s *scene) {
		s.expectPaidDespite(func(r *request) *answer {
			s.byHand(r.batch[0].Tx)
			return s.chain.invent(http.StatusOK, func(height uint64) any {
				outcomes := outcomesOf(r, refused, 0)
				outcomes[0] = outcomesOf(r, "final", height)[0]
				return object{"height": height, "outcomes": rotated(outcomes)}
			})
		})
	}},

	{"a refusal in a batch decides nothing", libraries, func(s *scene) {
		s.expectPaidDespite(s.chain.claiming(refused, intact))
	}},

	{"a shared read of another account is ignored", libraries, func(s *scene) {
		s.expectStoppedDespite(func(account object) { account["address"] = s.payee.String() })
	}},

	{"a shared read from before version 3 is ignored", libraries, func(s *scene) {
		s.expectStoppedDespite(func(account object) { account["protocol"] = 2 })
	}},
}

// expectUnknownAfter lets the gateway accept batches and give the answer of instead. It refuses their transactions when
// they come again.
func (s *scene) expectUnknownAfter(instead behaviour, options ...option) {
	s.t.Helper()
	accept := func(r *request) *answer {
		r.journal.delivered(r, s.chain.claiming("pending", intact)(r))
		return instead(r)
	}
	refuse := on(batches, s.chain.claiming(refused, intact), s.chain.refusing(noFunds))
	alone := func(r *request) *answer { // it is never pending, and so does not come again
		s.finalise(r)
		return s.honest(r)
	}

	c := s.machine(options...)
	s.untilShared(crowdSize, func(crowd []order) bool {
		s.front.become(gathering(on(resubmissions, refuse, on(batches, accept, on(submissions, alone, s.honest)))))
		for i, payment := range payEach(c.pay, crowd) {
			s.finish(payment)
			if s.usedBy(crowd[i].name) == nil {
				s.expect(payment, unknown)
			}
		}
		return slices.ContainsFunc(crowd, s.wasBatched)
	})
}

// expectPaidDespite gives all batches to b. Each order must be on the chain when its call ends.
func (s *scene) expectPaidDespite(b behaviour) {
	s.t.Helper()
	c := s.machine()
	s.untilShared(crowdSize, func(crowd []order) bool {
		s.front.become(gathering(on(batches, b, s.honest)))
		for i, payment := range payEach(c.pay, crowd) {
			s.expect(payment, paid)
			if s.usedBy(crowd[i].name) == nil {
				s.t.Fatalf("%s was reported as paid, but its ticket is unused", payment.what)
			}
		}
		return slices.ContainsFunc(crowd, s.wasBatched)
	})
}

// expectStoppedDespite answers the reads of groups with all tickets unused, and with an account that must not count. The calls send
// nameless first deals, which nothing but that read keeps from paying a cancelled name.
func (s *scene) expectStoppedDespite(edit func(account object)) {
	s.t.Helper()
	lying := func(r *request) *answer {
		return edited(s.honest, func(body object) {
			body["unused"] = r.tickets()
			delete(body, "records")
			edit(body["account"].(object))
		})(r)
	}
	s.front.become(on(groupReads, lying, s.honest))

	s.untilShared(crowdSize, func(crowd []order) bool {
		c := s.machine() // a new one, because the answer may stop its sharing
		defer c.kill()
		const odd = crowdSize / 2
		s.byHand(s.namelessCancellation(crowd[odd].name))

		calls := payEach(func(o order) *call {
			d := s.dealOf(o).ending(firstDeal)
			return c.send(d, s.file(d.name, s.namelessDeal(d), s.payer))
		}, crowd)
		s.expectUnsent(calls[odd], cancelled)
		s.expectAll(paid, slices.Delete(calls, odd, odd+1)...)
		return s.journal.wasReadTogether(s.ticketOf(crowd[odd].name))
	})
}

var unsharedScenarios = []scenario{
	{"a proxy's 404 stops sharing", libraries, blockedBy(sharedReads, http.StatusNotFound)},
	{"a proxy's 405 stops sharing", libraries, blockedBy(batches, http.StatusMethodNotAllowed)},
	{"a proxy's 413 stops sharing", libraries, blockedBy(batches, http.StatusRequestEntityTooLarge)},

	{"a refusal after a node has not known batches is a refusal", libraries, func(s *scene) {
		s.expectOneRefused(on(batches, s.chain.refusing(api.CodeNotFound), s.honest), s.wasBatched)
	}},
}

// sharingPause is for how long a client makes no request that a proxy has blocked.
const sharingPause = time.Minute

// blockedBy lets a proxy answer some shared requests. All orders are paid, and the next crowd does not try again.
func blockedBy(some func(*request) bool, status int) func(*scene) {
	return func(s *scene) {
		var blocked atomic.Int64
		proxy := on(some, thenDoing(proxyError(status), func(*request) { blocked.Add(1) }), s.honest)
		c := s.machine()
		payCrowd := func(crowd []order) bool {
			earlier := blocked.Load()
			s.front.become(gathering(proxy))
			s.expectAll(paid, payEach(c.pay, crowd)...)
			return blocked.Load() > earlier
		}

		began := time.Now()
		s.untilShared(crowdSize, payCrowd)
		triedAgain := payCrowd(s.crowd(crowdSize))
		if triedAgain && time.Since(began) < sharingPause {
			s.t.Error("the client has repeated a request that the proxy blocks")
		}
	}
}
