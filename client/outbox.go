package client

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// Outbox has the signed transactions that releases up to 0.11.0 stored under the names of their payments. This package only
// reads it, and a new program needs none. [DirOutbox] reads one in files.
//
// Keep passing an outbox of release 0.10.0 or earlier: it can hold payments without a ticket, which the chain does not know
// by their names. One of 0.11.0 knows which payments may be under way, and recognises them after their blocks are pruned.
type Outbox interface {
	// Get returns what is kept for a name, or nil. It must return an error, not nil, if the value cannot be read.
	Get(ctx context.Context, name string) (signed []byte, err error)
}

// stored is a signed transaction.
type stored struct {
	raw []byte
	tx  *chain.Tx
}

// decoded reads a transaction that has been signed or verified.
func decoded(raw []byte) *chain.SignedTx {
	signed, _ := chain.DecodeTx(raw)
	return signed
}

// outboxEntry is what an outbox has for a name: a verified transaction, or else the reason why that cannot be read.
type outboxEntry struct {
	*stored
	err error
	box Outbox
}

// readOutbox returns the entry of an order's name, or nil if there is none. box may be nil.
func (n *Network) readOutbox(ctx context.Context, box Outbox, o *order) *outboxEntry {
	if box == nil {
		return nil
	}

	raw, err := box.Get(ctx, o.name.Text)
	switch {
	case err != nil:
		return &outboxEntry{err: fmt.Errorf("look it up in the outbox: %w", err)}
	case len(raw) == 0:
		return nil
	}

	tx, err := settlement.Verify(n.genesis, raw)
	switch {
	case err != nil:
		return &outboxEntry{err: fmt.Errorf("the outbox has an unusable transaction for it: %w", err)}
	case tx.Nonce == o.want.Nonce:
		n.inFlight.add(tx) // the outbox does not say whether it was sent
	case chain.IsTicket(tx.Nonce):
		return &outboxEntry{err: errors.New("the outbox has a transaction with the ticket of another name for it")}
	}
	return &outboxEntry{stored: &stored{raw: raw, tx: tx}, box: box}
}

// isOverruledBy reports whether the record of a name, which may be nil, decides before its entry. It needs a tag. But no
// cancellation stops a transaction with an ordinary nonce, which may even have paid before it.
func (e *outboxEntry) isOverruledBy(record *api.UsedBy) bool {
	if record == nil || record.Tag == "" {
		return false
	}
	return record.Content != "" || e.err != nil || chain.IsTicket(e.tx.Nonce)
}

// resume continues what the outbox has for a name.
func (c *ticketCall) resume(ctx context.Context, entry *outboxEntry) (step, error) {
	switch {
	case entry.err != nil:
		return nil, unknown(entry.err)
	case !chain.IsTicket(entry.tx.Nonce):
		return c.followNonce(ctx, entry)
	case c.cancels:
		c.origin = originOutbox
		return c.decide, nil
	case !settlement.SamePayments(entry.tx, &c.want):
		return c.refuseOtherEntry(ctx, entry.tx)
	}

	// What was begun without the field ends without it, so the stored transaction becomes the order.
	asked := c.order
	c.order = c.net.orderOf(entry.tx, asked.name.Text, originOutbox)
	c.assets, c.fee, c.asked = asked.assets, asked.fee, asked
	c.held, c.state = entry.stored, txReady
	if c.isDealOfRun() { // it has other tickets than the call has read
		return c.read, nil
	}
	return c.decide, nil
}

// refuseOtherEntry ends a call whose name the outbox holds for other payments. Another machine may have made the order's
// payments all the same, or may be about to.
func (c *ticketCall) refuseOtherEntry(ctx context.Context, other *chain.Tx) (step, error) {
	makesOrder := func(tx *chain.Tx) bool { return settlement.SamePayments(tx, &c.want) }
	switch record := c.view.Own.UsedBy; {
	case record != nil && record.Id != other.ID():
		return c.decide, nil
	case slices.ContainsFunc(c.view.open, makesOrder):
		return nil, unknown(errors.New("it is pending, but the outbox holds its name for another payment"))
	case record != nil:
		return nil, usedBy(record.Id, record.Height, c.net.otherPayment(ctx, &c.want, other))
	}
	return nil, c.net.otherPayment(ctx, &c.want, other)
}

// addFieldToPayAgain replaces a nameless transaction of the outbox, which a paid invoice has ended, by the caller's order if
// that has Again. Only the field can say so, and both have the same ticket.
func (c *ticketCall) addFieldToPayAgain() {
	if c.asked != nil && len(settlement.FieldOf(&c.asked.want).Again) > 0 {
		c.order = c.asked
		c.held, c.state, c.cause = nil, txMissing, nil
	}
}
