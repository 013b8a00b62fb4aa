package payer

import "context"

// followEntry continues a name that the outbox has stored with an ordinary nonce, as releases up to 0.10.0 could. The
// chain does not know such a name, so its ticket would pay a second time. The entry leaves the outbox only when its
// transaction can never become final (see [tracked.advance]), and until then refuseOtherNonce denies the name its ticket.
//
// decided is false if the order must continue with the ticket.
func followEntry(ctx context.Context, c *call) (_ Result, decided bool) {
	s := c.journal.nameStatus(c.order.Tx.From, c.order.Name)
	if !s.hasOwnEntry() || c.order.InPayroll || c.order.ProposeAs != "" {
		return Result{}, false
	}
	if s.record != nil && !s.entry.State.MayHaveHappened() {
		return Result{}, false // sending the entry could pay the name beside its ticket
	}

	err := c.prepare(ctx)
	if err == nil {
		err = c.refuseOtherPayment(s.entry)
	}
	if err != nil {
		return c.result(Named(c.order.Name), nil, err), true
	}

	p := &tracked{call: c, Entry: s.entry, signer: c.order.Signer}
	result := p.pursue(ctx)
	return result, !p.lostNonce()
}
