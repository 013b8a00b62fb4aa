//go:build unix

package conformance

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
)

var sharingScenarios = []scenario{
	{"many payments share their requests", libraries, func(s *scene) {
		s.expectFewRequests(s.machine().pay)
	}},

	{"many payments with an outbox share their requests", libraries, func(s *scene) {
		s.expectFewRequests(s.caller().pay)
	}},

	{"many approval files share their requests", libraries, func(s *scene) {
		c := s.machine()
		wasShared := func(o order) bool { return s.wasBatched(o) && s.journal.wasReadTogether(s.ticketOf(o.name)) }

		s.untilShared(crowdSize, func(crowd []order) bool {
			s.front.become(gathering(s.honest))
			s.expectAll(paid, payEach(c.sendOrder, crowd)...)
			return slices.ContainsFunc(crowd, wasShared)
		})
	}},

	{"one payment among many is refused", libraries, func(s *scene) {
		s.expectOneRefused(s.honest, s.wasBatched)
	}},

	{"one payment among many was paid earlier", libraries, oneAmongMany(func(s *scene, o order) func(*call) {
		id := s.byHand(s.ticketTransfer(o))
		return func(c *call) {
			s.expectPaidWith(c, id)
			s.expectEarlier(c, true)
		}
	})},

	{"one payment among many has the name of another", libraries, oneAmongMany(func(s *scene, o order) func(*call) {
		id := s.byHand(s.ticketTransfer(o.larger()))
		return func(c *call) { s.expectMention(s.expect(c, refused), id) }
	})},

	{"one payment among many was cancelled", libraries, oneAmongMany(func(s *scene, o order) func(*call) {
		s.cancelByHand(o.name)
		return func(c *call) { s.expect(c, cancelled) }
	})},

	{"one payment among many has the name of a nameless run", libraries, oneAmongMany(func(s *scene, o order) func(*call) {
		s.byHand(s.namelessTransfer(s.order("row 1").named(o.name + firstDeal)))
		return func(c *call) { s.expect(c, refused) }
	})},

	{"one payment among many has a paid invoice", libraries, oneAmongMany(func(s *scene, o order) func(*call) {
		id := s.byHand(s.ticketTransfer(o.named("other-" + o.name).larger()))
		return func(c *call) { s.expectPaidInvoice(c, id) }
	})},

	{"one payment of a batch is overtaken by an equal one", libraries, overtakenInBatch((*scene).ticketTransfer, paid)},
	{"one payment of a batch is overtaken by its cancellation", libraries, overtakenInBatch(func(s *scene, o order) chain.Tx {
		return s.cancellationOf(o.name)
	}, cancelled)},
	{"one payment of a batch is overtaken by another", libraries, overtakenInBatch(func(s *scene, o order) chain.Tx {
		return s.ticketTransfer(o.larger())
	}, refused)},

	{"each name twice among many is paid once", libraries, func(s *scene) {
		for _, c := range []*caller{s.machine(), s.caller()} {
			s.untilShared(crowdSize/2, func(crowd []order) bool {
				s.front.become(gathering(s.honest))
				s.expectAll(paid, payEach(c.pay, slices.Concat(crowd, crowd))...)
				return slices.ContainsFunc(crowd, s.wasBatched)
			})
		}
	}},

	{"a batch outlasts the deadline of one of its callers", libraries, func(s *scene) {
		c := s.machine()
		limit := time.Second
		s.untilShared(crowdSize, func(crowd []order) bool {
			limit += 200 * time.Millisecond // for a slow machine
			hasty := crowd[crowdSize/2]
			hasTicket := submitting(s.ticketOf(hasty.name))
			left, outlasted := newEvent(), newEvent()
			holding := held(newEvent(), left, firing(outlasted, s.honest))
			s.front.become(gathering(on(func(r *request) bool { return batches(r) && hasTicket(r) }, holding, s.honest)))

			others := payEach(c.pay, crowd[:crowdSize/2])
			impatient := c.payWith(hasty, operation{TimeoutMs: limit.Milliseconds()})
			others = append(others, payEach(c.pay, crowd[crowdSize/2+1:])...)

			s.finish(impatient)
			left.fire()
			s.expectAll(paid, others...)
			if s.wasBatched(hasty) {
				s.expect(impatient, unknown, paid) // paid, if it was also sent alone
			}
			s.expect(c.pay(hasty), paid)
			return impatient.Result == unknown && isClosed(outlasted.done)
		})
	}},

	{"a kill before the node has a batch loses nothing", libraries, func(s *scene) {
		s.expectPaidAfterKill(reset)
	}},

	{"a kill after the node has a batch pays nothing twice", libraries, func(s *scene) {
		s.expectPaidAfterKill(s.honest)
	}},
}

// expectFewRequests requires that each of 40 payments at once takes part in one submission, and in no other request.
func (s *scene) expectFewRequests(pay func(order) *call) {
	s.t.Helper()
	const size = 40
	want := cost{transactionsSent: size}

	s.payFirst(pay)
	s.untilShared(size, func(crowd []order) bool {
		s.expectCost(want, gathering(on(waits, s.finalising, s.honest)), pay, crowd)
		return slices.ContainsFunc(crowd, s.wasBatched)
	})
}

// expectOneRefused pays crowds of which the node refuses one order, until done reports true for that order.
func (s *scene) expectOneRefused(b behaviour, done func(order) bool) {
	s.t.Helper()
	s.untilShared(crowdSize, func(crowd []order) bool {
		c := s.machine() // a new one, because b may stop its sharing
		defer c.kill()
		const odd = crowdSize / 2
		crowd[odd].amount = 2 * funds
		s.front.become(gathering(showing(richer, b)))

		calls := payEach(c.pay, crowd)
		if got := s.expect(calls[odd], refused).Code; got != noFunds {
			s.t.Errorf("the refusal has the code %q, want %s", got, noFunds)
		}
		s.expectAll(paid, slices.Delete(calls, odd, odd+1)...)
		return done(crowd[odd])
	})
}

// oneAmongMany uses the name or the invoice of one order of a crowd beforehand. prepare does that, and returns the check of
// its call. The first crowd has a new connection, and the later ones sign without a read.
func oneAmongMany(prepare func(*scene, order) func(*call)) func(*scene) {
	return func(s *scene) {
		c := s.machine()
		play := func(crowd []order) bool {
			const odd = crowdSize / 2
			check := prepare(s, crowd[odd])
			s.front.become(gathering(s.honest))

			calls := payEach(c.pay, crowd)
			check(calls[odd])
			s.expectAll(paid, slices.Delete(calls, odd, odd+1)...)
			return s.wasBatched(crowd[odd])
		}

		play(s.crowd(crowdSize))
		s.untilShared(crowdSize, play)
	}
}

// overtakenInBatch uses the ticket of one order of a crowd while its submission is on the way.
func overtakenInBatch(rivalOf func(*scene, order) chain.Tx, result string) func(*scene) {
	return func(s *scene) {
		c := s.machine()
		s.untilShared(crowdSize, func(crowd []order) bool {
			const odd = crowdSize / 2
			rival := rivalOf(s, crowd[odd])
			s.front.become(gathering(on(submitting(rival.Nonce), s.overtaken(rival, s.honest), s.honest)))

			calls := payEach(c.pay, crowd)
			s.expect(calls[odd], result)
			s.expectAll(paid, slices.Delete(calls, odd, odd+1)...)
			return s.wasBatched(crowd[odd])
		})
	}
}

// expectPaidAfterKill kills a caller when b has received its first batch. Another one repeats all its orders.
func (s *scene) expectPaidAfterKill(b behaviour) {
	s.t.Helper()
	c := s.caller()
	kill := func(*request) *answer {
		c.cancel()
		return nil
	}

	var orders []order
	s.untilShared(crowdSize, func(crowd []order) bool {
		orders = append(orders, crowd...)
		s.front.become(gathering(on(batches, lost(b, kill), s.honest)))
		for _, payment := range payEach(c.pay, crowd) {
			s.expect(payment, paid, killed)
		}
		return c.ctx.Err() != nil
	})
	c.kill()

	s.heal()
	s.expectAll(paid, payEach(s.caller().pay, orders)...)
}
