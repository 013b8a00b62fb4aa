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

// ticketsOfAName are its own and that of its alias.
const ticketsOfAName = 2

// expectCost pays all orders at once, at a gateway with the behaviour b.
func (s *scene) expectCost(want cost, b behaviour, pay func(order) *call, crowd []order) {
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
	if got != want {
		s.t.Fatalf("%d calls have cost %+v, want %+v", len(crowd), got, want)
	}
}

// payFirst shows a connection that the chain has tickets. Until then, a call that arrives alone makes its own requests.
func (s *scene) payFirst(pay func(order) *call) {
	s.t.Helper()
	s.expect(pay(s.crowd(1)[0]), paid)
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
