//go:build unix

package conformance

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// machine is a caller that shares nothing with others. A library has no outbox, and the command line an empty one.
func (s *scene) machine(options ...option) *caller { return s.machineOf(s.client, options...) }

func (s *scene) machineOf(program *client, options ...option) *caller {
	outbox := func(s *settings) { s.Outbox = "" }
	if program.isCommandLine() {
		outbox = s.otherOutbox()
	}
	return s.callerOf(program, append(options, outbox)...)
}

// withKey gives a caller another key than the payer's.
func (s *scene) withKey(key keys.PrivateKey) option {
	file := s.saveKey(key)
	return func(s *settings) {
		s.KeyFile = file
		s.Address = addressOf(key)
	}
}

func (c *caller) cancelTicket(name string) *call {
	op := operation{Op: "cancel", Name: name}
	return c.start(fmt.Sprintf("cancel %q", name), nil, func() report { return c.perform(op) })
}

func (s *scene) ticketOf(name string) uint64 {
	ticket, err := chain.TicketFor(s.genesis, name)
	s.must(err)
	return ticket
}

// usedBy is the record of the payer's ticket for a name, or nil.
func (s *scene) usedBy(name string) *api.UsedBy {
	var ticket api.Ticket
	s.must(s.chain.get(fmt.Sprintf("/accounts/%s/tickets/%d", addressOf(s.payer), s.ticketOf(name)), &ticket))
	return ticket.UsedBy
}

// ticketed makes tx a transaction of the payer with the ticket of a name, an ample fee, and two days' validity.
func (s *scene) ticketed(name string, tx chain.Tx) chain.Tx {
	tx.From = addressOf(s.payer)
	tx.Nonce = s.ticketOf(name)
	tx.Fee = 20 * minFee
	tx.ValidUntil = uint64(time.Now().Add(48 * time.Hour).UnixMilli())
	return tx
}

// ticketTransfer is the transaction with which another machine pays an order.
func (s *scene) ticketTransfer(o order) chain.Tx { return s.ticketed(o.name, s.transfer(0, o)) }

// overtaken makes tx final after the client has found its ticket unused, and before its submission reaches the node.
func (s *scene) overtaken(tx chain.Tx, b behaviour) behaviour {
	overtake := func(r *request) *answer {
		s.byHand(tx)
		return b(r)
	}
	return on(submissions, overtake, b)
}

// withheldTicket starts a payment with a ticket that the gateway keeps from the chain until heal.
func (s *scene) withheldTicket(c *caller, o order) *call {
	s.t.Helper()
	accepted := newEvent()
	s.front.become(on(submissions, firing(accepted, s.chain.withholding), s.honest))
	waiting := c.pay(o)
	s.await(accepted, waiting)
	return waiting
}

func ticketReads(r *request) bool { return strings.Contains(r.path, "/tickets/") || sharedReads(r) }

// prunedTicket edits an answer as if the block that used the ticket were pruned.
func prunedTicket(body object) {
	if used, ok := body["usedBy"].(object); ok {
		delete(used, "transaction")
	}
	records, _ := body["records"].([]any) // of a shared read
	for _, record := range records {
		prunedTicket(record.(object))
	}
}

// pendingTicket edits the record of a used ticket as if its transaction still waited in the pool. In a shared
// read it edits each record.
func pendingTicket(ticket object) {
	if _, isShared := ticket["unused"]; isShared {
		records, _ := ticket["records"].([]any)
		for _, record := range records {
			pendingTicket(record.(object))
		}
		return
	}

	final := ticket["usedBy"].(object)["transaction"].(object)
	delete(ticket, "usedBy")
	ticket["status"] = "pending"
	ticket["pending"] = object{"id": final["id"], "status": "pending", "tx": final["tx"]}
}

// expectOnlyTicket fails if a transaction was sent without the ticket of a name, unless it cancels one of the others.
func (s *scene) expectOnlyTicket(name string, cancelledToo ...string) {
	s.t.Helper()
	for _, seen := range s.journal.sightings() {
		tx := &seen.tx.Tx
		cancels := func(other string) bool { return tx.Nonce == s.ticketOf(other) && len(rowsOf(tx)) == 0 }
		if tx.Nonce != s.ticketOf(name) && !slices.ContainsFunc(cancelledToo, cancels) {
			s.t.Errorf("transaction %s has nonce %d, want the ticket %d", seen.id, tx.Nonce, s.ticketOf(name))
		}
	}
}

// expectMention fails unless the message of a call has all these values.
func (s *scene) expectMention(c *call, values ...any) {
	s.t.Helper()
	for _, value := range values {
		if !strings.Contains(c.Message, fmt.Sprint(value)) {
			s.t.Errorf("%s: the message does not name %v: %s", c.what, value, c.Message)
		}
	}
}
