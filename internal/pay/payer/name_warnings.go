package payer

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/settlement"
)

// A call succeeds without paying if its name, or an alias such as NAME#1 for NAME, is already paid: it takes the order
// for a retry. In release 0.4.0 an alias was a separate payment, and a new outbox could pay a name again. A user who
// relies on either would miss a payment without noticing, so these functions warn.

// warnOfAlias warns that nothing was paid for name, because sent, the transaction of its alias, is the same payment.
func (c *call) warnOfAlias(ctx context.Context, name, alias string, sent *Sent) {
	c.warn("nothing was paid for %q: it is the same payment as %q, which %s. If it is a separate payment, repeat it "+
		"under a name that differs in more than a final #1 or white space", name, alias, c.whenPaid(ctx, sent))
}

// warnIfByAlias is [call.warnOfAlias] for the result of a step, if an alias has decided it.
func (c *call) warnIfByAlias(ctx context.Context, sent *Sent, err error) {
	if err == nil && sent != nil && sent.Alias != "" && isPayment(sent.Tx) {
		c.warnOfAlias(ctx, sent.Name, sent.Alias, sent)
	}
}

// warnIfPaidElsewhere warns if nothing was paid because the name's own ticket was taken earlier, and this outbox has no
// record of it. An order that asks for a ticket gets no warning: its caller expects the chain to remember names.
func (c *call) warnIfPaidElsewhere(ctx context.Context, sent *Sent, err error) {
	foundOwnTicket := err == nil && sent.Earlier && sent.Alias == ""
	if !foundOwnTicket || c.order.wantsTicket() || c.journal.hasTicket(sent.From, c.order.Name) {
		return
	}
	c.warn("nothing was paid for %q: that name %s, from elsewhere. An account pays a name only once, so give a new "+
		"payment a new name, such as one with its month. If this is a repetition, --ticket omits this warning",
		c.order.Name, c.whenPaid(ctx, sent))
}

// whenPaid continues a sentence about a payment that another call has sent.
func (c *call) whenPaid(ctx context.Context, sent *Sent) string {
	if sent.Status != string(settlement.Final) {
		return "is pending"
	}
	if at := c.engine.BlockTime(ctx, sent.Height); at != nil {
		return fmt.Sprintf("was paid on %s UTC in block %d", at.UTC().Format(time.DateTime), sent.Height)
	}
	return fmt.Sprintf("was paid in block %d", sent.Height)
}
