package payer

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// ticket is what is known of one ticket of an account.
type ticket struct {
	outbox.Ticket // as it is stored, or will be; without a name, nothing is
	call          *call
	found         NameState // when the ticket was read
	label         string    // what messages call it
	payer         *api.Account
	onChain       *api.Ticket
	inFile        *chain.Tx // the transaction of the call's file; nil: it has none

	// doubt means that a transaction with the ticket may be final or become so, whatever fails now.
	doubt bool
	// refused means that the nodes have refused the transaction that this call sent last.
	refused bool
}

// readTicket returns the state of the ticket of a name. It signs nothing. An error is judged.
func (c *call) readTicket(ctx context.Context, from chain.Address, name string) (*ticket, error) {
	nonce, err := chain.TicketFor(c.genesis, name)
	if err != nil {
		return nil, AsRefused(err)
	}
	return c.openTicket(ctx, outbox.Ticket{Name: name, Account: from, From: from, Nonce: nonce}, name)
}

// openTicket reads what the outbox and the nodes know of a ticket. An error is judged.
func (c *call) openTicket(ctx context.Context, wanted outbox.Ticket, label string) (*ticket, error) {
	wanted.Genesis = c.genesis
	t := &ticket{Ticket: wanted, call: c, label: label}
	name := c.journal.standing(t.Account, t.Name)
	if err := refuseOtherNonce(name, t); err != nil {
		return nil, err
	}
	if name.record != nil {
		t.Ticket = *name.record
		t.KeyOnly = false // the key's own account takes part now
	}

	var err error
	if t.payer, err = c.nodes.Account(ctx, t.From, false); err != nil {
		return nil, Undecided(err)
	}
	if err := needVersion3(t.payer); err != nil {
		return nil, AsRefused(err)
	}
	if t.Transaction != "" {
		name.record = &t.Ticket // also that of a transaction which only the nodes have
	}
	name.sender = t.payer
	if err := c.askChain(ctx, name, &t.Ticket); err != nil {
		return nil, Undecided(err)
	}

	c.hasVersion3 = true
	c.ticketRead = true
	t.onChain = name.onChain
	t.found = name.State()
	t.doubt = t.found.Taken()
	return t, nil
}

// ticketOfFile reads the state of a file's ticket. named has the name and account under which the outbox knows it, if any.
func (c *call) ticketOfFile(ctx context.Context, file *approval.File, path string, named outbox.Ticket) (*ticket, error) {
	if file.Genesis != c.genesis {
		return nil, AsRefused(fmt.Errorf("%s is for chain %s, and the node at %s belongs to chain %s: name another with --node",
			path, file.Genesis.Short(), c.nodes.Address(), c.genesis.Short()))
	}

	named.From = file.Tx.From
	named.Nonce = file.Tx.Nonce
	t, err := c.openTicket(ctx, named, path)
	if err != nil {
		return nil, err
	}
	t.inFile = &file.Tx
	return t, nil
}

// stored returns the outbox's transaction, if a node may have accepted it and it has not expired.
func (t *ticket) stored() *chain.SignedTx { return liveTransaction(&t.Ticket, t.payer) }

// dropUnaccepted forgets a stored transaction that was refused or has expired, so that it is not resumed in place of
// its successor.
func (t *ticket) dropUnaccepted() {
	if !t.MayHaveHappened() {
		t.State = ""
		t.Transaction = ""
	}
}

// pending returns the transaction that waits with the ticket at the node, or nil.
func (t *ticket) pending() *chain.SignedTx {
	if t.onChain.Pending == nil {
		return nil
	}
	return settlement.SignedOf(&t.onChain.Pending.Tx)
}

// store writes the record of a name before its transaction leaves this process.
func (t *ticket) store() error {
	if t.Name == "" {
		return nil
	}
	release, err := t.call.journal.lockForNew((*outbox.Box).Lock)
	if err != nil {
		return err
	}
	defer release()
	if t.call.journal.box == nil {
		return nil
	}

	// Another call may have given the name another nonce meanwhile.
	if err := refuseOtherNonce(t.call.journal.standing(t.Account, t.Name), t); err != nil {
		return err
	}
	if err := t.call.journal.box.PutTicket(&t.Ticket); err != nil {
		return t.call.journal.unavailable(err)
	}
	return nil
}

// advance records the new state of the stored transaction. It only warns if that fails: the chain knows the outcome.
func (t *ticket) advance(next settlement.State) {
	if t.Transaction == "" || t.State == next {
		return
	}
	t.State = next
	if err := t.store(); err != nil {
		t.call.warn("the outcome of payment %s cannot be kept: %v", t.label, err)
	}
}

// failed judges an error: it is a refusal only if no transaction with the ticket can be on its way.
func (t *ticket) failed(err error) error {
	if isJudged(err) {
		return err
	}
	if t.doubt {
		return Undecided(err)
	}
	return AsRefused(err)
}
