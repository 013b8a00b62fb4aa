package payer

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// ticket is what one call knows of one ticket of an account, from the outbox and from the nodes. A ticket is a nonce
// that is derived from a payment's name, its idempotency key. The chain lets the account use it only once.
type ticket struct {
	// Ticket is the record as it is stored, or will be. A record without a name is never stored.
	outbox.Ticket
	call *call

	// paymentName is the name from which the ticket is derived; "" if that is not known. It can differ from the record's
	// Name: an account that approves another account's transaction may record it under a name of its own.
	paymentName string
	// requestedName is the name that the caller gave, if paymentName is an alias of it; otherwise "".
	requestedName string
	// label is what messages call the payment: a name, an ID or the path of a file.
	label string
	// inFile is the transaction of the call's approval file; nil if the call has none.
	inFile *chain.Tx

	// openOwnTicket reads these four. They are not refreshed: to see a change, open the ticket again.

	status       *NameStatus
	initialState NameState    // status.State(), before any alias was read
	sender       *api.Account // the account From
	onChain      *api.Ticket  // never nil

	// mayBeAccepted means that a transaction with the ticket may be final, or become final, whatever fails now. While it
	// is set, classify makes an error Unknown instead of Refused. It begins as initialState.Taken(), and is set when a
	// transaction stays pending. Only cancel clears it, because its errors are about the cancellation.
	mayBeAccepted bool
	// refused means that the nodes have refused the transaction that this call sent last. storeAndSend sets it after
	// each request. An earlier transaction may still be accepted.
	refused bool
	// replaces is the transaction that the record had, possibly "", when attempt signed a new one. It is nil before that,
	// and after the new one is stored. store fails with errChanged if another call has stored its own meanwhile.
	replaces *string
	// cancelsAliases is set by a call that cancels the name's other tickets after this one. Until it has, a record that
	// is cancelling stays so, and [Engine.Resume] finds it after an interruption or a crash.
	cancelsAliases bool
}

// readTicket returns the ticket with which a call must continue for a name. That is the name's own ticket, unless an
// alias (another name for the same payment) is already in use: see [ticket.resolve]. It signs nothing. An error carries
// an outcome.
func (c *call) readTicket(ctx context.Context, from chain.Address, name string) (*ticket, error) {
	t, err := c.readOwnTicket(ctx, from, name)
	if err != nil {
		return nil, err
	}
	return t.resolve(ctx)
}

// readOwnTicket is [call.readTicket] for a caller that considers the aliases itself.
func (c *call) readOwnTicket(ctx context.Context, from chain.Address, name string) (*ticket, error) {
	nonce, err := chain.TicketFor(c.genesis, name)
	if err != nil {
		return nil, AsRefused(err)
	}
	t, err := c.openOwnTicket(ctx, outbox.Ticket{Name: name, Account: from, From: from, Nonce: nonce}, name)
	if err != nil {
		return nil, err
	}
	if c.order.InPayroll || t.initialState != NameUnused {
		return t, t.askAliases(ctx)
	}
	// Nothing is signed for the name. So if it ends in #1, it does not stand for the payroll whose first deal that would be.
	if err := c.readAliases(ctx, t.status, c.journal.aliases(from, name)); err != nil {
		return nil, Undecided(err)
	}
	return t, nil
}

// openTicket is [call.readTicket] for a caller that has a record instead of a name. The ticket is taken from the record,
// and not derived from its Name, which may be empty or a local name for another account's transaction.
func (c *call) openTicket(ctx context.Context, wanted outbox.Ticket, label string) (*ticket, error) {
	t, err := c.openOwnTicket(ctx, wanted, label)
	if err != nil {
		return nil, err
	}
	if err := t.askAliases(ctx); err != nil {
		return nil, err
	}
	return t.resolve(ctx)
}

func (t *ticket) askAliases(ctx context.Context) error {
	if err := t.call.askAliases(ctx, t.status, t.paymentName); err != nil {
		return Undecided(err)
	}
	return nil
}

// openOwnTicket reads what the outbox and the nodes know of one ticket. An error carries an outcome.
func (c *call) openOwnTicket(ctx context.Context, wanted outbox.Ticket, label string) (*ticket, error) {
	wanted.Genesis = c.genesis
	t := &ticket{Ticket: wanted, call: c, label: label}
	if settlement.IsTicketOf(c.genesis, t.Name, t.Nonce) {
		t.paymentName = t.Name
	}
	name := c.journal.nameStatus(t.Account, t.Name)
	if err := refuseOtherNonce(name, t); err != nil {
		return nil, err
	}
	if name.record != nil {
		t.Ticket = *name.record
		// A KeyOnly record only notes that this account's key has signed the name for From. Now the account itself takes
		// part in that transaction, so the record becomes a full one.
		t.KeyOnly = false
	}

	var err error
	if t.sender, err = c.accountWithTickets(ctx, t.From); err != nil {
		return nil, err
	}
	if t.Transaction != "" {
		name.record = &t.Ticket // the outbox may lack this record, if its transaction was fetched from a node
	}
	name.sender = t.sender
	if err := c.askChain(ctx, name, &t.Ticket); err != nil {
		return nil, Undecided(err)
	}

	c.hasVersion3 = true
	c.ticketRead = true
	t.status = name
	t.sender = name.sender
	t.onChain = name.onChain
	t.initialState = name.State()
	t.mayBeAccepted = t.initialState.Taken()
	return t, nil
}

// ticketOfFile is [call.readTicket] for an approval file. It trusts file.Name, so the caller must have verified that the
// file's ticket is derived from that name. named has the name and the account under which the outbox records the file,
// if any.
func (c *call) ticketOfFile(ctx context.Context, file *approval.File, path string, named outbox.Ticket) (*ticket, error) {
	if file.Genesis != c.genesis {
		return nil, AsRefused(fmt.Errorf("%s is for chain %s, and the node at %s belongs to chain %s: name another with --node",
			path, file.Genesis.Short(), c.nodes.Address(), c.genesis.Short()))
	}

	named.From = file.Tx.From
	named.Nonce = file.Tx.Nonce
	t, err := c.openOwnTicket(ctx, named, path)
	if err != nil {
		return nil, err
	}
	t.inFile = &file.Tx
	t.paymentName = file.Name
	if err := refusePaidItself(ctx, t); err != nil {
		return nil, err
	}
	if err := t.askAliases(ctx); err != nil {
		return nil, err
	}
	return t.resolve(ctx)
}

// stored returns the outbox's transaction, if a node may have accepted it and it has not expired.
func (t *ticket) stored() *chain.SignedTx { return liveTransaction(&t.Ticket, t.sender) }

// dropUnaccepted forgets a stored transaction that was refused or has expired, so that it is not resumed in place of
// its successor.
func (t *ticket) dropUnaccepted() {
	if !t.MayHaveHappened() {
		t.State = ""
		t.Transaction = ""
		t.Height = 0
		t.Request = ""
		t.SignedHere = false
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
	now := t.call.journal.nameStatus(t.Account, t.Name)
	if err := refuseOtherNonce(now, t); err != nil {
		return err
	}
	// The record must keep the transaction that may be final: after pruning, only its ID shows that the name is paid.
	if t.replaces != nil && now.record != nil && now.record.Transaction != *t.replaces && now.record.MayHaveHappened() {
		return errChanged
	}
	t.replaces = nil

	if err := t.call.journal.box.PutTicket(&t.Ticket); err != nil {
		return t.call.journal.unavailable(err)
	}
	return nil
}

// advance records the new state of the stored transaction.
func (t *ticket) advance(next settlement.State) {
	if t.Transaction == "" || t.State == next {
		return
	}
	t.State = next
	t.storeOrWarn()
}

// finish records that the block at height has used the ticket, or that of an alias, and drops the approval files from
// the record, because they must not be sent any more. It writes the record only if something has changed.
func (t *ticket) finish(next settlement.State, height uint64) {
	hasFiles := len(t.Files) > 0
	t.Files = nil

	hasMoved := t.Height != 0 && t.Height != height || len(t.call.losses.Since(t.Losses)) > 0
	if t.Transaction != "" && (t.State != next || hasMoved) {
		t.State = next
		t.Height = height
		t.Losses = t.call.losses
		t.storeOrWarn()
	} else if hasFiles {
		t.storeOrWarn()
	}
}

// keepUser copies the transaction that has used the ticket into the record, so that it can be sent again if a recovery
// undoes its block. That is needed in two cases: the record has only approval files and no sent transaction, or it has a
// cancellation that came too late to stop the payment. keepUser does not write the record; finish does.
func (t *ticket) keepUser(used *api.UsedBy) {
	if used.Transaction == nil {
		return
	}
	user, stored := settlement.SignedOf(&used.Transaction.Tx), transactionOf(&t.Ticket)
	onlyFiles := stored == nil && len(t.Files) > 0
	cameTooLate := stored != nil && settlement.IsCancellation(stored) && isPayment(&user.Tx)
	if !onlyFiles && !cameTooLate {
		return
	}
	if tx, err := settlement.Verify(t.Genesis, chain.Encode(user)); err == nil && tx.From == t.From && tx.Nonce == t.Nonce {
		t.SetSigned(user)
		t.State = settlement.Sent // finish replaces this state, and writes the record because it has changed
	}
}

// storeOrWarn stores the record, and only warns if that fails: the chain knows the outcome.
func (t *ticket) storeOrWarn() {
	if err := t.store(); err != nil {
		t.call.warn("the outcome of payment %s cannot be kept: %v", t.label, err)
	}
}

// classify attaches an outcome to an error that carries none. It is Refused only if no transaction with the ticket can
// have been accepted.
func (t *ticket) classify(err error) error {
	if hasOutcome(err) {
		return err
	}
	if t.mayBeAccepted {
		return Undecided(err)
	}
	return AsRefused(err)
}
