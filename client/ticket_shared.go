package client

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/pause"
	"github.com/posnet/posnet/node/settlement"
)

// A shared submission can tell a call only that its transaction is pending or final. In every other case the call makes
// its own request, and that decides.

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

// counts reports whether the call can use a shared read that began when a mark of the losses was seen.
func (c *ticketCall) counts(ctx context.Context, shown shownTickets, seen api.LossMark) bool {
	if shown.account == nil || shown.account.Protocol < chain.Version3 {
		return false
	}
	if shown.anyUsed() {
		return !c.net.survey.outdates(ctx, seen)
	}
	return c.key == nil || c.isAffordable(shown.account) // a file has its fee already
}

// tickets are those that must be unused before the call signs: its own, and those of the aliases that count.
func (c *ticketCall) tickets() []uint64 {
	tickets := []uint64{c.want.Nonce}
	if c.alone {
		return tickets
	}

	for _, alias := range settlement.Aliases(c.name) {
		ticket, _ := chain.TicketFor(c.net.genesis, alias) // an alias is not empty
		tickets = append(tickets, ticket)
	}
	return tickets
}

// poll submits the held transaction, and waits for a while for its outcome.
func (c *ticketCall) poll(ctx context.Context) (*api.Outcome, error) {
	began := time.Now()
	for {
		outcome, cutShort, err := c.pollOnce(ctx)
		if !cutShort || time.Since(began) >= longestHold {
			return outcome, err
		}
	}
}

// pollOnce takes part in one request. cutShort means that the transaction is pending, and that its wait has ended
// because another one was final.
func (c *ticketCall) pollOnce(ctx context.Context) (outcome *api.Outcome, cutShort bool, err error) {
	began := time.Now()
	turn, err := c.net.sharing.submit(ctx, c.held.raw)
	if err != nil {
		c.net.inFlight.add(c.ticket(), c.held.tx) // also if the cause is the refusal of another call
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
