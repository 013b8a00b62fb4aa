package payer

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/settlement"
)

// A call succeeds without paying if its name, or an alias such as NAME#1 for NAME, is already paid: it takes the order
// for a retry. A user who meant a separate payment would miss it without noticing, so these functions warn.

// warnOfAlias warns that nothing was paid for name, because sent, the transaction of its alias, is the same payment.
func (c *call) warnOfAlias(ctx context.Context, name, alias string, sent *Sent) {
	spelling := ""
	if PaymentName(alias) != PaymentName(name) {
		spelling = fmt.Sprintf(", spelt %q,", PaymentName(alias))
	}
	c.warn("nothing was paid for %q: the same payment with that name%s %s", PaymentName(name), spelling, c.whenPaid(ctx, sent))
}

// warnIfByAlias is [call.warnOfAlias] for the result of a step, if an alias has decided it.
func (c *call) warnIfByAlias(ctx context.Context, sent *Sent, err error) {
	if err == nil && sent != nil && sent.Alias != "" && isPayment(sent.Tx) {
		c.warnOfAlias(ctx, sent.Name, sent.Alias, sent)
	}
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
