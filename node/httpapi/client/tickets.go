package client

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"strconv"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Ticket returns the state of an account's ticket, a nonce that is derived from a payment's name: unused, pending in
// the node's pool, or used. If a node has pruned the nameless transaction that used it, a client of several nodes
// asks the others, and waits for those that are down.
func (c *Client) Ticket(ctx context.Context, account chain.Address, ticket uint64, proof bool) (*api.Ticket, error) {
	return c.ticket(ctx, question[api.Ticket]{}, account, ticket, chain.Tag{}, proof)
}

// TicketOfName is [Client.LookUpTicket] for the name with a tag: it leaves out what another name with the same ticket
// has done. The record says what has become of the name, also if it has no transaction.
func (c *Client) TicketOfName(
	ctx context.Context, account chain.Address, ticket uint64, name chain.Tag, proof bool,
) (*api.Ticket, error) {
	return c.ticket(ctx, question[api.Ticket]{acceptsPruned: true}, account, ticket, name, proof)
}

// LookUpTicket is [Client.Ticket] for a caller that can do without a pruned transaction: it waits for no node that is down.
func (c *Client) LookUpTicket(ctx context.Context, account chain.Address, ticket uint64) (*api.Ticket, error) {
	return c.ticket(ctx, question[api.Ticket]{acceptsPruned: true}, account, ticket, chain.Tag{}, false)
}

func (c *Client) ticket(
	ctx context.Context, q question[api.Ticket], account chain.Address, ticket uint64, name chain.Tag, proof bool,
) (*api.Ticket, error) {
	path := "/accounts/" + account.String() + "/tickets/" + strconv.FormatUint(ticket, 10)
	query := url.Values{}
	maps.Copy(query, withProof(proof))
	if !name.IsZero() {
		query.Set("name", name.String())
	}

	var pruned *api.Ticket
	q.ask = func(ctx context.Context, node *Client) (*api.Ticket, error) {
		out := new(api.Ticket)
		if err := node.request(ctx, http.MethodGet, path, query, nil, out); err != nil {
			return nil, err
		}
		out.Name = name.String() // the proofs must hold for the name that was asked for
		if !plausibleTicket(out, account, ticket) {
			return nil, &unexpectedResponse{address: node.Address(), code: http.StatusOK, text: "GET of a ticket without its state"}
		}
		if out.UsedBy != nil && out.UsedBy.Transaction == nil && out.UsedBy.Tag == "" {
			pruned = out
			return nil, errNoHistory
		}
		return out, nil
	}

	out, err := q.answer(ctx, c)
	if errors.Is(err, errNoHistory) { // no other node knows more
		return pruned, nil
	}
	return out, err
}

// plausibleTicket reports whether an answer is the state of a ticket. Anything else must not count as an unused one.
func plausibleTicket(t *api.Ticket, account chain.Address, ticket uint64) bool {
	if t.Account != account || t.Ticket != ticket {
		return false
	}

	switch t.Status {
	case api.TicketUnused:
		return t.UsedBy == nil && t.Pending == nil
	case api.TicketPending:
		return t.UsedBy == nil && t.Pending != nil && t.Pending.Tx.From == account && t.Pending.Tx.Nonce == ticket
	case api.TicketUsed:
		if t.UsedBy == nil {
			return false
		}
		isOfOtherName := t.Name != "" && t.UsedBy.Tag != "" && t.UsedBy.Tag != t.Name
		return !isOfOtherName && hasUsed(t.UsedBy, account, ticket)
	}
	return false
}

// hasUsed reports whether by plausibly describes the use of this ticket by this account. It must have an ID and a
// height. Its transaction is nil if the block is pruned, and must otherwise match.
func hasUsed(by *api.UsedBy, account chain.Address, ticket uint64) bool {
	if by.Id.IsZero() || by.Height == 0 {
		return false
	}
	tx := by.Transaction
	return tx == nil || tx.Id == by.Id && tx.Tx.From == account && tx.Tx.Nonce == ticket
}
