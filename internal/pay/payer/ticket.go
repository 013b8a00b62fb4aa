package payer

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// phase says what an error of a call means for its caller.
type phase int

const (
	// phaseFree: no transaction under the name is final, or can become final without another approval. An error is a
	// refusal. A cancellation returns to it, because its errors are about the cancellation and not about the payment.
	phaseFree phase = iota
	// phaseTaken: a transaction of an earlier call is final, or may become final, and no node has accepted one from this
	// call. An error leaves the outcome unknown. A payment that is found final was paid earlier.
	phaseTaken
	// phaseSent: a node may have accepted a transaction from this call. An error leaves the outcome unknown, unless it
	// proves that the transaction can never be final.
	phaseSent
)

// ticket is what one call knows of one ticket of an account, from the outbox and from the nodes. A ticket is a nonce
// that is derived from a payment's name, its idempotency key. The chain lets the account use it only once.
type ticket struct {
	// Ticket is the record as it is stored, or will be. A record without a name is never stored.
	outbox.Ticket
	call  *call
	claim claim
	// label is what messages call the payment: a name, an ID or the path of a file.
	label string
	// want is the transaction that the call is about: that of its order, its file or its record, or a cancellation. It
	// need not have a fee or an expiry. It is never nil, but empty if the call only reads.
	want *chain.Tx

	// read sets these three. They stay as they are until the next read.

	status  *NameStatus
	sender  *api.Account // the account From
	onChain *api.Ticket  // of the claim's own ticket; never nil

	initialState NameState // status.State() when the ticket was opened
	phase        phase     // begins as phaseTaken if initialState is taken
	// replaces is the transaction that the record had, possibly "", when the call signed a new one. It is nil before that,
	// and after the new one is stored. Storing fails with errChanged if another call has stored its own meanwhile.
	replaces *string
}

// openOrder opens the ticket of the call's order. It signs nothing. An error carries an outcome.
func (c *call) openOrder(ctx context.Context) (*ticket, error) {
	name, tx := c.order.Name, &c.order.Tx
	if _, err := chain.TicketFor(c.genesis, name); err != nil {
		return nil, AsRefused(err)
	}
	of := singleClaim(c.genesis, name)
	if run, index, isDeal := settlement.PayrollOf(name); isDeal && c.order.InPayroll {
		of = dealClaim(c.genesis, run, index, len(tx.Name) > 0)
	}
	return c.open(ctx, of.record(tx.From), of, tx, name)
}

// openName is [call.openOrder] for a call that only reads a name.
func (c *call) openName(ctx context.Context, account chain.Address, name string) (*ticket, error) {
	if _, err := chain.TicketFor(c.genesis, name); err != nil {
		return nil, AsRefused(err)
	}
	of := singleClaim(c.genesis, name)
	return c.open(ctx, of.record(account), of, new(chain.Tx), name)
}

// openRecord is [call.openOrder] for what the outbox has stored, or a node or the archive has shown.
func (c *call) openRecord(ctx context.Context, record *outbox.Ticket, label string) (*ticket, error) {
	want := cmp.Or(cmp.Or(transactionsOf(record)...), new(chain.Tx))
	return c.open(ctx, *record, claimOfRecord(c.genesis, record), want, label)
}

// open reads what the outbox and the nodes know of a claim. wanted is the record to use if the outbox has none under its
// name. An error carries an outcome.
func (c *call) open(ctx context.Context, wanted outbox.Ticket, of claim, want *chain.Tx, label string) (*ticket, error) {
	wanted.Genesis = c.genesis
	t := &ticket{Ticket: wanted, call: c, claim: of, want: want, label: label}
	stored := c.journal.statusOf(&wanted)
	t.status = stored
	conflict := refuseOtherNonce(stored, t)
	if conflict != nil {
		t.Name, t.status = "", &NameStatus{account: t.Account} // the call continues only if the chain overrules the outbox
	}
	if t.status.record != nil {
		t.Ticket = *t.status.record
	}
	if t.Transaction != "" {
		t.status.record = new(t.Ticket) // the outbox may lack this record, if its transaction was fetched from a node
	}

	err := t.read(ctx)
	switch {
	case conflict != nil && (err != nil || !t.status.overrules(stored, want)):
		return nil, conflict
	case err != nil:
		return nil, err
	}
	if t.initialState = t.status.State(); t.initialState.Taken() {
		t.phase = phaseTaken
	}
	return t, t.refuseNamelessRace()
}

// read asks the nodes for the sender and the tickets of the claim. An error carries an outcome.
func (t *ticket) read(ctx context.Context) (err error) {
	c, s := t.call, new(*t.status)
	s.claim, s.openRun = t.claim, nil
	reads := c.readsFor(t.From, t.claim)
	if s.sender, err = c.accountWithTickets(ctx, reads, t.From); err != nil {
		return err
	}
	if err := c.askChain(ctx, reads, s); err != nil {
		return Undecided(err)
	}

	c.seen = seenTicket
	t.status, t.sender = s, s.sender
	t.setWant(t.want)
	return nil
}

// setWant makes tx the transaction of the call, which decides whether the record of an open run is in its way.
func (t *ticket) setWant(tx *chain.Tx) {
	t.want = tx
	t.status.narrowTo(tx)
	t.onChain = t.status.onChain
}

// used returns the record that has ended the call's transaction, or nil.
func (t *ticket) used() *api.UsedBy { return t.status.decidingUse(t.want) }

// refuseNamelessRace fails if the other ticket has ended the name, while a nameless payment with this one may still become
// final. The chain does not know that the two exclude each other.
func (t *ticket) refuseNamelessRace() error {
	used, own := t.used(), cmp.Or(t.pending(), t.stored())
	if used == nil || t.onChain.UsedBy != nil || own == nil || len(own.Tx.Name) > 0 || !isPayment(&own.Tx) {
		return nil
	}
	if settlement.CancelsTicket(t.want) {
		return nil
	}
	return AsUnknown(fmt.Errorf("payment %s is %s in another form, but transaction %s was sent for it too, "+
		"and may become final until %s; it is not sent again",
		t.label, t.status.otherTicket.ticketState(), own.Tx.ID(), chain.FormatUntil(own.Tx.ValidUntil)))
}

// refuseOtherTicket fails if a payment must wait, because a transaction with the other ticket may become final first, or
// was final and is lost. It is for a ticket that [ticket.used] shows as open.
func (t *ticket) refuseOtherTicket() error {
	other := t.status.otherTicket
	if other == nil || other.onChain.UsedBy != nil || settlement.CancelsTicket(t.want) {
		return nil
	}

	switch state, tx := other.ticketState(), other.transaction(); {
	case state == NameLost && isCancelled(other.record):
		return t.call.lostCancellation(other.name, other.record.Losses, other.record.Height, t.phase == phaseSent || t.stored() != nil)
	case other.openRun != nil && !other.isCancellation():
		return nil // the run has the name, so nothing but its cancellation can follow
	case state == NameLost:
		return AsUnknown(fmt.Errorf("%s was used in a block that is lost: see %s", t.nameInWords(), t.call.engine.LostCommand()))
	case other.recordErr != nil:
		return AsUnknown(other.recordErr)
	case !state.Taken():
		return nil
	case tx == nil:
		return Undecided(fmt.Errorf("%s is in use by another transaction", t.nameInWords()))
	case settlement.CancelsTicket(tx):
		return otherIsPending(t, tx)
	}

	// It may make the same payments, so a refusal could mislead the caller into paying again.
	purpose := "a single payment"
	if t.claim.role == roleSingle {
		purpose = "a payroll"
	}
	return AsUnknown(fmt.Errorf("%s was given to %s, whose transaction %s may still become final. To continue it, "+
		"repeat its command unchanged; use a new name only for a new payment", t.nameInWords(), purpose, other.transaction().ID()))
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
func (t *ticket) store() error { return storeAll(t.call.journal, t) }

// storeAll is [ticket.store] for several tickets, with one lock and one sync of the directory.
func storeAll(j *journal, tickets ...*ticket) error {
	tickets = slices.DeleteFunc(slices.Clone(tickets), func(t *ticket) bool { return t.Name == "" })
	if len(tickets) == 0 {
		return nil
	}
	release, err := j.lockForNew((*outbox.Box).Lock)
	if err != nil {
		return err
	}
	defer release()
	if j.box == nil {
		return nil
	}

	records := make([]*outbox.Ticket, len(tickets))
	for i, t := range tickets {
		// Another call may have given the name another nonce meanwhile.
		now := j.statusOf(&t.Ticket)
		if err := refuseOtherNonce(now, t); err != nil {
			return err
		}
		// The record must keep the transaction that may be final, which a recovery may make necessary again.
		if t.replaces != nil && now.record != nil && now.record.Transaction != *t.replaces && now.record.MayHaveHappened() {
			return errChanged
		}
		t.replaces = nil
		records[i] = &t.Ticket
	}
	if err := j.box.PutTicket(records...); err != nil {
		return j.unavailable(err)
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

// finish records that the block at height has ended the name, and drops the approval files from the record, because they
// must not be sent any more. It writes the record only if something has changed.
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
		t.Expired = t.Transaction == "" // otherwise it would look like a record of release 0.4.0 that waits for approval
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
	if t.phase != phaseFree {
		return Undecided(err)
	}
	return AsRefused(err)
}
