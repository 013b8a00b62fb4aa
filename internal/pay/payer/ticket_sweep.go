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

// finishTicketIfKnown finishes a record whose own payment has used its ticket. Any other outcome has to be reported.
func (c *call) finishTicketIfKnown(ctx context.Context, record *outbox.Ticket) {
	tx := transactionOf(record)
	if settlement.IsCancellation(tx) {
		return // 'posnet tx resume' exits with 1 for it
	}
	onChain, err := tryingOnce(c.nodes).LookUpTicket(ctx, record.From, record.Nonce)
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
	now, _ := box.FindTicket(record.Genesis, record.Account, record.Name)
	if now == nil || now.Transaction != record.Transaction || !now.State.Open() {
		return
	}

	now.State = settlement.Final
	now.Height = onChain.UsedBy.Height
	now.Losses = c.losses
	now.Files = nil
	_ = box.PutTicket(now) // otherwise the next call asks again
}
