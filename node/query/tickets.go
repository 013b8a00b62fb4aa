package query

import (
	"context"
	"errors"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/staking"
)

// Ticket implements httpapi.Chain.
func (c *Chain) Ticket(_ context.Context, account chain.Address, ticket uint64, proof bool) (*httpapi.Ticket, error) {
	var proven [][]byte
	if proof {
		proven = [][]byte{ledger.TicketKey(account, ticket)}
	}

	// The pool is read first: a transaction that leaves it for a block is then in the state.
	waiting := c.from.Pool().WithNonce(account, ticket)
	view, state, err := c.latest(proven...)
	if err != nil {
		return nil, err
	}
	defer view.Close()

	out := &httpapi.Ticket{Height: state.Height}
	out.UsedBy, err = c.userOf(state.State, account, ticket)
	if err != nil {
		return nil, err
	}
	if out.UsedBy == nil && waiting != nil {
		out.Pending = &httpapi.Tx{Raw: waiting.Raw}
	}
	if proof {
		out.Proof, err = c.prove(view, state.Height, ledger.TicketKey(account, ticket))
	}
	return out, err
}

// UnusedTickets implements httpapi.Chain.
func (c *Chain) UnusedTickets(_ context.Context, account chain.Address, tickets []uint64) ([]uint64, error) {
	// The pool is read first, as in Ticket.
	pool := c.from.Pool()
	notPending := slices.DeleteFunc(slices.Clone(tickets), func(ticket uint64) bool { return pool.WithNonce(account, ticket) != nil })

	view, err := c.from.Store.View()
	if err != nil {
		return nil, err
	}
	defer view.Close()

	asked := make([]ledger.TicketOf, len(notPending))
	for i, ticket := range notPending {
		asked[i] = ledger.TicketOf{Account: account, Nonce: ticket}
	}
	view.PreloadTickets(asked)

	state := view.StateReader()
	unused := make([]uint64, 0, len(notPending))
	for _, ticket := range notPending {
		record, err := ledger.ReadTicket(state, account, ticket)
		if err != nil {
			return nil, err
		}
		if record == nil {
			unused = append(unused, ticket)
		}
	}
	return unused, nil
}

// userOf returns the transaction that has used a ticket; nil if there is none.
func (c *Chain) userOf(state ledger.Reader, account chain.Address, ticket uint64) (user *httpapi.UsedBy, err error) {
	record, err := ledger.ReadTicket(state, account, ticket)
	if err != nil || record == nil {
		return nil, err
	}

	user = &httpapi.UsedBy{ID: record.ID, Height: record.Height}
	user.Tx, err = c.finalTx(record.ID)
	if err != nil && !errors.Is(err, httpapi.ErrNotFound) {
		return nil, err
	}
	return user, nil
}

// ticketOutcome is the outcome of a transaction with a ticket. The ticket's record decides it, with or without the block.
func (c *Chain) ticketOutcome(state *staking.StateView, tx *chain.Tx) (*httpapi.Outcome, error) {
	user, err := c.userOf(state.State, tx.From, tx.Nonce)
	if err != nil {
		return nil, err
	}

	switch {
	case user == nil:
		return c.openOutcome(state, tx), nil
	case user.ID == tx.ID():
		return &httpapi.Outcome{Status: api.OutcomeFinal, Height: state.Height, UsedBy: user}, nil
	}
	return &httpapi.Outcome{Status: api.OutcomeReplaced, Height: state.Height, UsedBy: user}, nil
}
