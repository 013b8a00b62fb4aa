//go:build unix

package conformance

import "sync/atomic"

// cost is what some calls have asked of a node. It is the same however they were grouped. The number of groups is not,
// because a group leaves after 10 ms: the tests of each client count them, with control over time.
type cost struct {
	ticketsRead      int // in shared reads
	transactionsSent int
	otherRequests    int
}

// ticketsOfAName are its own and that of its first deal.
const ticketsOfAName = 2

// expectCost pays all orders at once, at a gateway with the behaviour b. No part of the cost may exceed that of limit.
func (s *scene) expectCost(limit cost, b behaviour, pay func(order) *call, crowd []order) {
	s.t.Helper()
	var tickets, transactions, others atomic.Int64
	s.front.become(func(r *request) *answer {
		switch {
		case sharedReads(r):
			tickets.Add(int64(len(r.tickets())))
		case submissions(r):
			transactions.Add(int64(len(r.transactions())))
		default:
			others.Add(1)
		}
		return b(r)
	})
	s.expectAll(paid, payEach(pay, crowd)...)

	got := cost{int(tickets.Load()), int(transactions.Load()), int(others.Load())}
	if got.ticketsRead > limit.ticketsRead || got.transactionsSent > limit.transactionsSent || got.otherRequests > limit.otherRequests {
		s.t.Fatalf("%d calls have cost %+v, want at most %+v", len(crowd), got, limit)
	}
}

// payFirst makes a connection know the chain. Until then, a payment begins with a read.
func (s *scene) payFirst(pay func(order) *call) {
	s.t.Helper()
	o := s.crowd(1)[0]
	o.to = addressOf(newKey()) // the payee's balance stays
	s.expect(pay(o), paid)
}

// finalising answers a submission when all its transactions are final, so that no call has to ask again.
func (s *scene) finalising(r *request) *answer {
	for _, tx := range r.batch {
		s.offer(tx.Tx) // so that they share blocks
	}
	for _, tx := range r.transactions() {
		s.byHand(tx.Tx)
	}
	return s.honest(r)
}
