//go:build unix

package conformance

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

var readScenarios = []scenario{
	{"a read has the own payment behind a load balancer", allClients, readOwnWrite(unchanged)},
	{"a read has the own payment if a proxy drops minHeight", allClients, readOwnWrite(ignoringMinHeight)},

	{"a read beside a frozen node does not miss the own payment silently", allClients, func(s *scene) {
		o := s.order("order-1")
		second := s.gateway(s.honest)
		c := s.caller(via(s.front, second), within(3*time.Second), usualFirstTimeout)
		s.must(poll(func() error { // a slow machine may need several calls
			if told := s.finish(c.pay(o)); told.Result != paid {
				return errors.New(told.Message)
			}
			return nil
		}))

		s.front.become(ignoringMinHeight(seemingSynced(shared.cutOff.serve)))
		second.become(frozen)
		s.expectNoStaleBalance(c, o)
	}},

	{"requests after a payment have its height as minHeight", allClients, func(s *scene) {
		c := s.caller()
		var payment api.Transaction
		s.must(s.chain.get("/transactions/"+s.expect(c.pay(s.order("order-1")), paid).TxID, &payment))

		check := func(r *request) *answer {
			if got, _ := strconv.ParseUint(r.query.Get("minHeight"), 10, 64); got < payment.Height {
				s.t.Errorf("%s has a minHeight of %d, want at least %d", r.path, got, payment.Height)
			}
			return s.honest(r)
		}
		s.front.become(on(accountReads, check, on(submissions, check, s.honest)))
		s.expect(c.balance(s.payee), succeeded)
		s.expect(c.pay(s.order("order-2")), paid)
	}},

	{"a read prefers a synced node", allClients, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.transfer(1, o))
		s.expectBalance(s.caller(via(s.gateway(shared.cutOff.serve), s.front)).balance(o.to), o.amount)
	}},

	{"a read uses a node that is not synced if there is no other", allClients, func(s *scene) {
		c := s.caller(via(s.gateway(shared.cutOff.serve), s.down()))
		s.expectBalance(c.balance(addressOf(s.payer)), funds)
	}},

	{"following resumes without gaps or duplicates", allClients, func(s *scene) {
		cursor := s.cursor()
		o := s.order("order-1")
		s.front.become(on(listings, inTurn(lost(s.honest, reset), s.honest), s.honest))
		c := s.caller(via(s.gateway(shared.cutOff.serve), s.front))

		earlier := s.byHand(s.transfer(1, o))
		following := c.follow(s.payee, cursor, 2)
		s.expectFollowed(following, earlier, s.byHand(s.transfer(2, o)))

		later := s.byHand(s.transfer(3, o))
		s.expectFollowed(c.follow(s.payee, following.Cursor, 1), later)
	}},

	{"a cursor ahead of the chain is an error", allClients, func(s *scene) {
		ahead := "1000000" + s.cursor()
		s.expectFollowError(ahead, "cursor_ahead")
	}},

	{"a cursor of another chain is an error", allClients, func(s *scene) {
		var page api.EventPage
		s.must(shared.foreign.get("/events", &page))
		s.expectFollowError(page.Next, api.CodeOtherChain)
	}},
}

// readOwnWrite reads through a load balancer whose first choice is a node without the payment.
func readOwnWrite(version func(behaviour) behaviour) func(*scene) {
	return func(s *scene) {
		o := s.order("order-1")
		s.front.become(version(s.honest))
		c := s.caller()
		s.expect(c.pay(o), paid)

		behind := seemingSynced(shared.cutOff.serve)

		// The command line waits only some seconds for its last payment, and then warns. A slow machine may need several calls.
		var read *call
		s.must(poll(func() error {
			s.front.become(version(on(first(2, accountReads), behind, s.honest)))
			read = s.finish(c.balance(o.to))
			if warns(read) {
				return errors.New(read.Message)
			}
			return nil
		}))
		s.expectBalance(read, o.amount)
	}
}

func warns(read *call) bool { return strings.Contains(read.Message, "last payment") }

// cursor is the position after all that is final.
func (s *scene) cursor() string {
	var page api.EventPage
	s.must(s.chain.get("/events", &page))
	return page.Next
}

func (s *scene) expectBalance(c *call, want uint64) {
	s.t.Helper()
	if s.expect(c, succeeded).Balance != strconv.FormatUint(want, 10) {
		s.t.Fatalf("got a balance of %s at height %d, want %d", c.Balance, c.Height, want)
	}
}

// expectNoStaleBalance allows a read to fail, but not to miss a paid order silently. The command line remembers the
// height between runs, and only warns if no node reaches it, because the chain may have been restored.
func (s *scene) expectNoStaleBalance(c *caller, o order) {
	s.t.Helper()
	read := s.finish(c.balance(o.to))
	balance, _ := strconv.ParseUint(read.Balance, 10, 64)
	if read.Result == succeeded && balance < o.amount && !warns(read) {
		s.t.Errorf("after paying %q, its recipient has %d at height %d", o.name, balance, read.Height)
	}
}

// expectFollowed checks the transactions that a call of follow has reported for the payee.
func (s *scene) expectFollowed(c *call, want ...chain.Hash) {
	s.t.Helper()
	got := s.expect(c, succeeded).listed

	var page api.EntryPage
	s.must(s.chain.get("/entries?accounts="+s.payee.String(), &page))
	for _, row := range c.Rows {
		i := slices.IndexFunc(page.Entries, func(e api.Entry) bool { return e.ID == row.ID })
		if i < 0 {
			s.t.Fatalf("the chain lacks the entry %v", row)
		}
		got = append(got, *page.Entries[i].Transaction)
	}
	if !slices.Equal(got, want) {
		s.t.Fatalf("got the payments %v, want %v", got, want)
	}
}

func (s *scene) expectFollowError(cursor, code string) {
	s.t.Helper()
	if told := s.expect(s.caller().follow(s.payee, cursor, 1), errored); told.Code != code {
		s.t.Errorf("got the code %q, want %s: %s", told.Code, code, told.Message)
	}
}
