//go:build unix

package conformance

import (
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

var loadScenarios = []scenario{
	{"repeating paid names costs one submission and one read each", libraries, func(s *scene) {
		s.expectCheapRepetition(40, func() *caller { return s.machine() })
	}},

	{"repeating 500 paid names with an outbox costs one submission and one read each", libraries, func(s *scene) {
		s.expectCheapRepetition(500, func() *caller { return s.caller() })
	}},

	{"paid names are found at a node that sends no records", libraries, func(s *scene) {
		s.front.become(withoutRecords(s.honest))
		c := s.machine()
		s.untilShared(crowdSize, func(crowd []order) bool {
			odd := crowd[crowdSize/2]
			id := s.byHand(s.ticketTransfer(odd))

			calls := payEach(c.sendOrder, crowd)
			s.expectAll(paid, calls...)
			s.expectPaidWith(calls[crowdSize/2], id)
			s.expectEarlier(calls[crowdSize/2], true)
			return s.journal.wasReadTogether(s.ticketOf(odd.name))
		})
	}},

	{"many lost payments are repeated although a stale node is first", libraries, func(s *scene) {
		lose := s.losingChain()
		crowd := s.crowd(crowdSize)
		s.expectAll(paid, payEach(s.machine().pay, crowd)...)
		stale := lose().returned
		s.missPaymentSurvey()

		// A lone call is held, so that it does not find the loss before the others have their records.
		shown := newEvent()
		others := on(accountReads, held(newEvent(), shown, stale.serve), stale.serve)
		staleFirst := via(s.gateway(on(sharedReads, firing(shown, stale.serve), others)), s.front)
		c := s.machine(staleFirst, usualFirstTimeout, patientWithSpares)
		s.expectAll(paid, payEach(c.pay, crowd)...)
		for _, o := range crowd {
			s.expectPayments(o, 1)
		}
	}},

	{"a proxy's 429 slows a batch down", libraries, slowedBy(batches, http.StatusTooManyRequests)},
	{"a proxy's 503 slows a batch down", libraries, slowedBy(batches, http.StatusServiceUnavailable)},
	{"a proxy's 429 slows a shared read down", libraries, slowedBy(sharedReads, http.StatusTooManyRequests)},

	{"a lone payment waits for a proxy's Retry-After", allClients, func(s *scene) {
		var refusedAt atomic.Pointer[time.Time]
		refuse := thenDoing(retryingAfter(2, proxyError(http.StatusTooManyRequests)), func(*request) { refusedAt.Store(new(time.Now())) })
		s.front.become(on(first(1, submissions), refuse, func(r *request) *answer {
			if at := refusedAt.Load(); at != nil && time.Since(*at) < 2*time.Second-timerSlack {
				s.t.Errorf("%s came after %s, want 2 s", r.path, time.Since(*at))
			}
			return s.honest(r)
		}))
		s.expect(s.caller().pay(s.order("order-1")), paid)
	}},

	{"a node gets at most 64 reads at once", libraries, func(s *scene) {
		const limit = 64
		c := s.caller()
		s.expect(c.balance(s.payee), succeeded)

		// The first reads are held for a second after the limit is reached, in which a client without one exceeds it.
		var inFlight atomic.Int64
		var reached sync.Once
		release := newEvent()
		s.front.become(func(r *request) *answer {
			defer inFlight.Add(-1)
			switch inFlight.Add(1) {
			case limit:
				reached.Do(func() { time.AfterFunc(time.Second, release.fire) })
			case limit + 1:
				s.t.Errorf("more than %d requests are in flight", limit)
			}
			return held(newEvent(), release, s.honest)(r)
		})

		var calls []*call
		for range 2 * limit {
			calls = append(calls, c.balance(s.payee))
		}
		s.expectAll(succeeded, calls...)
	}},
}

// timerSlack allows for timers that count whole milliseconds, and for a wall clock that is adjusted.
const timerSlack = 100 * time.Millisecond

// retryingAfter adds that header, in seconds.
func retryingAfter(seconds int, b behaviour) behaviour {
	return func(r *request) *answer {
		a := b(r)
		a.header.Set("Retry-After", strconv.Itoa(seconds))
		return a
	}
}

// expectCheapRepetition pays a crowd, and repeats it with a new caller. Each call may then take part in one submission, and in
// the read that follows it.
func (s *scene) expectCheapRepetition(size int, newCaller func() *caller) {
	s.t.Helper()
	crowd := s.crowd(size)
	payer := newCaller()
	s.expectAll(paid, payEach(payer.pay, crowd)...)
	payer.kill()

	repeat := newCaller().pay
	s.payFirst(repeat)
	s.expectCost(cost{ticketsRead: ticketsOfAName * size, transactionsSent: size}, s.honest, repeat, crowd)
}

// slowedBy lets a proxy refuse one shared request of several calls. The group must repeat it as it was, after the delay.
func slowedBy(some func(*request) bool, status int) func(*scene) {
	ticketsIn := func(r *request) []uint64 {
		tickets := r.tickets()
		for _, tx := range r.batch {
			tickets = append(tickets, tx.Tx.Nonce)
		}
		return tickets
	}
	ofGroup := func(r *request) bool { return some(r) && (len(r.batch) > 1 || groupReads(r)) }

	return func(s *scene) {
		c := s.machine()
		s.untilShared(crowdSize, func(crowd []order) bool {
			type refusal struct {
				at      time.Time
				tickets []uint64
			}
			var slowed atomic.Pointer[refusal]
			var repeatedAfter atomic.Int64 // a duration

			refuse := thenDoing(retryingAfter(2, proxyError(status)), func(r *request) {
				slowed.Store(&refusal{time.Now(), ticketsIn(r)})
			})
			observe := func(r *request) *answer {
				if last := slowed.Load(); last != nil && some(r) && slices.Equal(ticketsIn(r), last.tickets) {
					repeatedAfter.CompareAndSwap(0, int64(time.Since(last.at)))
				}
				return s.honest(r)
			}
			s.front.become(gathering(on(first(1, ofGroup), refuse, observe)))

			s.expectAll(paid, payEach(c.sendOrder, crowd)...)
			if slowed.Load() == nil {
				return false
			}
			if delay := time.Duration(repeatedAfter.Load()); delay < 2*time.Second-timerSlack {
				s.t.Errorf("the group has repeated its request after %s (0s: never), want 2 s", delay)
			}
			return true
		})
	}
}
