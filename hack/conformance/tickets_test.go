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
	"github.com/posnet/posnet/node/settlement"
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

// lookUp gives the command line its outbox, which knows what a library's connection does.
func (c *caller) lookUp(name string) *call {
	return c.read("lookup", operation{Name: name, flags: []string{"--outbox", c.Outbox}})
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

// ticketed makes tx a nameless transaction of the payer with the ticket of a name, an ample fee, and two days' validity.
func (s *scene) ticketed(name string, tx chain.Tx) chain.Tx {
	tx.From = addressOf(s.payer)
	tx.Nonce = s.ticketOf(name)
	tx.Fee = 20 * minFee
	tx.ValidUntil = uint64(time.Now().Add(48 * time.Hour).UnixMilli())
	return tx
}

// name returns the name with a text on the scene's chain.
func (s *scene) name(text string) settlement.Name {
	s.names.note(text)
	return settlement.NameOf(s.genesis, text)
}

// ticketTransfer is the transaction with which another machine pays an order.
func (s *scene) ticketTransfer(o order) chain.Tx {
	tx := s.ticketed(o.name, s.transfer(0, o))
	s.name(o.name).SetSingle(&tx, nil)
	return tx
}

// cancellationOf is the transaction with which another machine cancels a name.
func (s *scene) cancellationOf(name string) chain.Tx {
	return cancellation(s.ticketTransfer(s.order(name)))
}

func (s *scene) cancelByHand(name string) { s.byHand(s.cancellationOf(name)) }

// namelessTransfer is the transaction with which release 0.11.0 pays an order.
func (s *scene) namelessTransfer(o order) chain.Tx {
	s.names.noteNameless(o.name)
	return s.ticketed(o.name, s.transfer(0, o))
}

// namelessCancellation uses up the one ticket of a text, as release 0.11.0 does.
func (s *scene) namelessCancellation(name string) chain.Tx {
	return cancellation(s.namelessTransfer(s.order(name)))
}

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

// readsOf selects the requests for the ticket of a name.
func (s *scene) readsOf(name string) func(*request) bool {
	ticket := s.ticketOf(name)
	return func(r *request) bool {
		return strings.HasSuffix(r.path, fmt.Sprint("/tickets/", ticket)) || slices.Contains(r.tickets(), ticket)
	}
}

// inPool shows a transaction as pending, until its ticket is used. No node has it.
func (s *scene) inPool(tx chain.Tx) behaviour {
	shown := api.Tx{
		Id: tx.ID(), Kind: tx.Kind, From: tx.From, To: tx.To, Nonce: tx.Nonce, Memo: string(tx.Memo), ValidUntil: tx.ValidUntil,
		Amount: api.Amount(tx.Amount), Fee: api.Amount(tx.Fee), Signature: sign(s.payer, s.genesis, tx).Signature,
	}
	if len(tx.Name) > 0 {
		shown.Name = new(api.Bytes(tx.Name))
	}
	waiting := api.Transaction{Id: tx.ID(), Status: pending, Tx: shown}
	isTicket := func(number any) bool { return fmt.Sprint(number) == fmt.Sprint(tx.Nonce) }

	alone := func(ticket object) {
		if isTicket(ticket["ticket"]) && ticket["usedBy"] == nil {
			ticket["status"] = pending
			ticket["pending"] = waiting
		}
	}
	together := func(body object) {
		free := body["unused"].([]any)
		if !slices.ContainsFunc(free, isTicket) {
			return
		}
		body["unused"] = slices.DeleteFunc(free, isTicket)
		record := object{"account": tx.From, "ticket": tx.Nonce, "height": body["account"].(object)["height"]}
		alone(record)
		records, _ := body["records"].([]any)
		body["records"] = append(records, record)
	}
	return on(sharedReads, edited(s.honest, together), on(ticketReads, edited(s.honest, alone), s.honest))
}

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

	used, _ := ticket["usedBy"].(object)
	final, isShown := used["transaction"].(object)
	if !isShown {
		return
	}
	delete(ticket, "usedBy")
	ticket["status"] = "pending"
	ticket["pending"] = object{"id": final["id"], "status": "pending", "tx": final["tx"]}
}

// expectOnlyTicket fails if a transaction was sent without the ticket of a name.
func (s *scene) expectOnlyTicket(name string) {
	s.t.Helper()
	for _, seen := range s.journal.sightings() {
		if nonce := seen.tx.Tx.Nonce; nonce != s.ticketOf(name) {
			s.t.Errorf("transaction %s has nonce %d, want the ticket %d", seen.id, nonce, s.ticketOf(name))
		}
	}
}

// expectUnused fails if the ticket of a name is used.
func (s *scene) expectUnused(name string) {
	s.t.Helper()
	if used := s.usedBy(name); used != nil {
		s.t.Fatalf("transaction %s has used the ticket of %q", used.Id, name)
	}
}

// expectCancelled fails unless a cancellation has used the ticket of each name.
func (s *scene) expectCancelled(names ...string) {
	s.t.Helper()
	for _, name := range names {
		used := s.usedBy(name)
		if used == nil || used.Content != "" || (used.Tag == "" && used.Transaction.Tx.To != addressOf(s.payer)) {
			s.t.Errorf("the ticket of %q is not cancelled", name)
		}
	}
}
