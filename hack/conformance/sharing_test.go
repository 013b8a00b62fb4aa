//go:build unix

package conformance

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/posnet/posnet/node/chain"
)

// batches are the requests PUT /transactions.
func batches(r *request) bool { return r.batch != nil }

// sharedReads are the requests for an account with some of its tickets.
func sharedReads(r *request) bool { return strings.HasSuffix(r.path, "/tickets") }

// groupReads are the shared reads of several calls. One call reads at most the tickets of a name, and that of a later deal.
func groupReads(r *request) bool { return len(r.tickets()) > ticketsOfAName+1 }

// tickets are those that a shared read asks for.
func (r *request) tickets() (tickets []uint64) {
	for number := range strings.SplitSeq(r.query.Get("tickets"), ",") {
		if ticket, err := strconv.ParseUint(number, 10, 64); err == nil {
			tickets = append(tickets, ticket)
		}
	}
	return tickets
}

// outcomesOf gives each transaction of a batch a status, with the height of its block unless that is 0.
func outcomesOf(r *request, status string, height uint64) (outcomes []object) {
	for _, tx := range r.batch {
		outcome := object{"id": tx.Tx.ID(), "status": status}
		if height > 0 {
			outcome["height"] = height
		}
		if status == refused {
			outcome["code"] = noFunds
			outcome["message"] = "the gateway says " + noFunds
		}
		outcomes = append(outcomes, outcome)
	}
	return outcomes
}

// damage changes the outcomes of a batch.
type damage func([]object) []object

func intact(outcomes []object) []object { return outcomes }

func withoutLast(outcomes []object) []object { return outcomes[:len(outcomes)-1] }

// rotated moves each outcome to the place of another transaction.
func rotated(outcomes []object) []object { return slices.Concat(outcomes[1:], outcomes[:1]) }

// withField sets a field of each outcome.
func withField(name string, value any) damage {
	return func(outcomes []object) []object {
		for _, outcome := range outcomes {
			outcome[name] = value
		}
		return outcomes
	}
}

var withWrongIDs = withField("id", chain.Sum([]byte("another transaction")))

// claiming answers a batch with one status for all its transactions, without asking the node.
func (n *node) claiming(status string, change damage) behaviour {
	return func(r *request) *answer {
		return n.invent(http.StatusOK, func(height uint64) any {
			block := height
			if status != "final" {
				block = 0
			}
			return object{"height": height, "outcomes": change(outcomesOf(r, status, block))}
		})
	}
}

// cut ends the answers of b before their last brackets.
func cut(b behaviour) behaviour {
	return func(r *request) *answer {
		a := b(r)
		if a != nil {
			a.body = a.body[:len(a.body)-2]
		}
		return a
	}
}

// gathering holds a submission that comes first and alone until another one arrives, so that the other calls gather
// behind it. At least two calls must submit.
func gathering(b behaviour) behaviour {
	var count atomic.Int64
	company := newEvent()
	return func(r *request) *answer {
		if !submissions(r) {
			return b(r)
		}
		if count.Add(1) > 1 || batches(r) {
			company.fire()
		}
		return held(newEvent(), company, b)(r)
	}
}

const (
	crowdSize = 12
	maxCrowds = 20
)

// untilShared plays with new orders until play reports that the calls have shared the request under test. Which calls
// share one depends on timing, so play must expect the right results either way. What it returns must never be a claim
// about results or costs, which would then pass as the best of all attempts.
func (s *scene) untilShared(size int, play func(crowd []order) bool) {
	s.t.Helper()
	for range maxCrowds {
		if play(s.crowd(size)) {
			return
		}
	}
	s.t.Fatalf("in %d attempts, the calls did not share their requests as the test needs", maxCrowds)
}

// crowd returns small orders with names that no call has had.
func (s *scene) crowd(size int) (orders []order) {
	earlier := len(s.journal.allCalls())
	for i := range size {
		o := s.order(fmt.Sprint("order-", earlier, "-", i))
		o.amount = 1000
		orders = append(orders, o)
	}
	return orders
}

// payEach starts the payments of all orders at once.
func payEach(pay func(order) *call, orders []order) (calls []*call) {
	for _, o := range orders {
		calls = append(calls, pay(o))
	}
	return calls
}

// sendOrder pays an order with a complete approval file. Unlike a payment, that always begins with a read.
func (c *caller) sendOrder(o order) *call {
	s := c.scene
	d := s.dealOf(o)
	return c.send(d, s.file(d.name, s.dealTx(d), s.payer))
}

// sightingsOf are the transactions that were sent with the ticket of an order.
func (s *scene) sightingsOf(o order) []sighting {
	ticket := s.ticketOf(o.name)
	return slices.DeleteFunc(s.journal.sightings(), func(seen sighting) bool { return seen.tx.Tx.Nonce != ticket })
}

// wasBatched reports whether a batch has had a transaction with the ticket of an order.
func (s *scene) wasBatched(o order) bool {
	return slices.ContainsFunc(s.sightingsOf(o), func(seen sighting) bool { return seen.batched })
}

// resubmissions have a transaction that a node has accepted before.
func resubmissions(r *request) bool {
	return slices.ContainsFunc(r.journal.sightings(), func(seen sighting) bool {
		return len(seen.accepted) > 0 && submitting(seen.tx.Tx.Nonce)(r)
	})
}

// submitting selects the submissions that have a transaction with a ticket.
func submitting(ticket uint64) func(*request) bool {
	return func(r *request) bool {
		return slices.ContainsFunc(r.transactions(), func(tx *chain.SignedTx) bool { return tx.Tx.Nonce == ticket })
	}
}

// richer makes a client sign a payment that the node refuses for lack of funds.
func richer(account object) { account["balance"] = strconv.Itoa(10 * funds) }
