package payer

import (
	"context"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/settlement"
)

// sweepTickets is the part of [Engine.Sweep] for names with tickets.
func (c *call) sweepTickets(ctx context.Context) {
	if c.journal.box == nil {
		return
	}
	for _, record := range c.journal.box.TicketsToSweep(ctx, c.genesis, sweepEntries) {
		if record.Name != c.order.Name && ctx.Err() == nil {
			c.finishTicketIfKnown(ctx, record)
		}
	}
}

// finishTicketIfKnown marks an outbox record as final if a node reports that the record's own transaction has used its
// ticket. After any other outcome the record stays unfinished, so that 'posnet tx resume' reports it to the user.
func (c *call) finishTicketIfKnown(ctx context.Context, record *outbox.Ticket) {
	tx := transactionOf(record)
	if settlement.IsCancellation(tx) {
		return // left to 'posnet tx resume', which reports the cancellation with exit code 1
	}
	onChain, err := tryingOnce(c.nodes).LookUpTicket(ctx, record.From, record.Nonce)
	if field := settlement.FieldOf(tx); err == nil && len(tx.Name) > 0 && (settlement.Name{Tag: field.Tag}).IsHiddenBy(onChain) {
		onChain, err = tryingOnce(c.nodes).TicketOfName(ctx, record.From, record.Nonce, field.Tag, false)
	}
	if err != nil || onChain.UsedBy == nil || onChain.UsedBy.Id != tx.ID() {
		return
	}
	c.engine.reached(onChain.UsedBy.Height)

	box := c.journal.box
	release, err := box.Lock()
	if err != nil {
		return
	}
	defer release()
	now, _ := box.CurrentTicket(record)
	if now == nil || now.Transaction != record.Transaction || !now.State.Open() {
		return
	}

	now.State = settlement.Final
	now.Height = onChain.UsedBy.Height
	now.Losses = c.losses
	now.Files = nil
	_ = box.PutTicket(now) // otherwise the next call asks again
}
