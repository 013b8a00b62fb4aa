package payer

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/settlement"
)

// Release 0.4.0 paid an alias as a payment of its own, and paid a name again in a new outbox. Both now look like a
// repetition, so the call succeeds without paying. These warnings keep that from happening in silence.

// warnOfAlias points out that a name was not paid, because the transaction sent of another name counts for it.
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

// warnIfPaidElsewhere points out that only the chain knows the name of an order which has not asked for a ticket.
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
