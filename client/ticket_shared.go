package client

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/pause"
)

// Concurrent calls batch their reads and their submissions into shared requests (sharing.go). A call takes
// only two results from a shared submission: that its transaction is pending, or that it is final. In every other case,
// such as a refusal or an expiry, it submits the transaction again in a request of its own, and uses that answer.

// read returns the state of the account and of the tickets.
func (c *ticketCall) read(ctx context.Context) (ticketState, error) {
	seen := c.net.survey.mark()
	turn, err := c.net.sharing.read(ctx, c.want.From, c.tickets())
	if err != nil {
		return ticketState{}, fmt.Errorf("read its ticket: %w", err)
	}
	defer turn.End()

	if !c.counts(ctx, turn.Result, seen) {
		return c.readAlone(ctx)
	}
	return c.readTickets(ctx, turn.Result)
}

// counts reports whether the call can use the result of a shared read. If not, it must make its own requests.
//
// A used ticket ends the call, so it must not come from a block that a recovery has undone. seen identifies the losses,
// the undone ranges of blocks, that the client knew before the read; if it has learned of another one since, the result
// is discarded. So is a balance that is too low for the payment, because a node with newer blocks may show more.
func (c *ticketCall) counts(ctx context.Context, shown shownTickets, seen api.LossMark) bool {
	if shown.account == nil || shown.account.Protocol < chain.Version3 {
		return false
	}
	if shown.anyUsed() {
		return !c.net.survey.outdates(ctx, seen)
	}
	return c.key == nil || c.isAffordable(shown.account) // without a key, it sends an approval file and signs nothing
}

// tickets returns the tickets that must be unused before the call signs: that of its name, and those of its aliases.
func (c *ticketCall) tickets() []uint64 {
	tickets := []uint64{c.want.Nonce}
	for _, alias := range c.aliases() {
		ticket, _ := chain.TicketFor(c.net.genesis, alias) // an alias is not empty
		tickets = append(tickets, ticket)
	}
	return tickets
}

// poll submits c.held, the call's signed transaction, and waits briefly for its outcome, which may still be pending.
func (c *ticketCall) poll(ctx context.Context) (*api.Outcome, error) {
	began := time.Now()
	for {
		outcome, cutShort, err := c.pollOnce(ctx)
		if !cutShort || time.Since(began) >= longestHold {
			return outcome, err
		}
	}
}

// pollOnce submits the transaction once, in a shared request if possible. A node answers a shared request as soon as
// one of its transactions is final. cutShort means that this happened for another call's transaction, and that this
// call's is still pending.
func (c *ticketCall) pollOnce(ctx context.Context) (outcome *api.Outcome, cutShort bool, err error) {
	began := time.Now()
	turn, err := c.net.sharing.submit(ctx, c.held.raw)
	if err != nil {
		// ctx has ended, but the shared request may have sent the transaction. That holds even if err looks like a
		// refusal: it is the context's cause, which may be the error of another payment.
		c.net.inFlight.add(c.ticket(), c.held.tx)
		return nil, false, fmt.Errorf("it is not final yet: %w", err)
	}
	defer turn.End()

	shared := turn.Result
	if shared.MayBeAccepted {
		c.net.inFlight.add(c.ticket(), c.held.tx)
	}

	switch shared.Status {
	case api.OutcomeFinal:
		used := &api.UsedBy{Id: shared.ID, Height: shared.Height}
		return &api.Outcome{Id: shared.ID, Status: api.OutcomeFinal, UsedBy: used}, false, nil
	case api.OutcomePending:
		if !shared.cutShort {
			pause.For(ctx, shortestHold-time.Since(began)) // some proxies answer at once
		}
		return &api.Outcome{Id: shared.ID, Status: api.OutcomePending, Delay: shared.Delay}, shared.cutShort, nil
	}

	outcome, err = c.node.Poll(ctx, c.held.raw)
	return outcome, false, err
}
