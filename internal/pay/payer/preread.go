package payer

import (
	"context"
	"slices"
	"time"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

const (
	// ticketsPerRequest is the most that [client.Client.Tickets] takes.
	ticketsPerRequest = 256
	// prereadLife is for how long a [Preread] answers before it asks the nodes again, as while a slow signer works.
	prereadLife = 2 * time.Second
)

// UnusedTickets reads an account, and which of some of its tickets are neither used nor pending. An expiry counts only if
// it was read before the tickets, so the account is that of the first request.
func UnusedTickets(
	ctx context.Context, nodes *client.Client, address chain.Address, tickets []uint64,
) (account *api.Account, unused map[uint64]bool, _ error) {
	unused = map[uint64]bool{}
	for some := range slices.Chunk(tickets, ticketsPerRequest) {
		batch, err := nodes.Tickets(ctx, address, some)
		if err != nil {
			return nil, nil, err
		}
		if account == nil {
			account = &batch.Account
		}
		for _, ticket := range batch.Unused {
			unused[ticket] = true
		}
	}
	return account, unused, nil
}

// Preread has what each deal of a run would ask the nodes again: the sender, the unused tickets, and the issuers of assets.
// It is for calls that compare, propose or approve. A call that sends must not have one. One goroutine owns it.
type Preread struct {
	nodes   *client.Client
	address chain.Address
	tickets []uint64

	hasFailed bool // and is not tried again, because it may hang

	readAt  time.Time
	losses  api.LossMark // from before that read
	sender  *api.Account // nil if that has failed
	unused  map[uint64]bool
	issuers map[chain.AssetID]chain.Address
}

// Preread returns one for the deals with some names. It asks the nodes when it is first used.
func (e *Engine) Preread(account chain.Address, deals ...string) *Preread {
	p := &Preread{nodes: e.config.Nodes, address: account}
	for _, deal := range deals {
		for _, name := range append(settlement.DealAliases(deal), deal) {
			if ticket, err := chain.TicketFor(e.genesis, name); err == nil {
				p.tickets = append(p.tickets, ticket)
			}
		}
	}
	return p
}

// Expire makes the next use ask the nodes again. p may be nil.
func (p *Preread) Expire() {
	if p != nil {
		p.readAt = time.Time{}
	}
}

// account returns nil if the caller must read the account itself. p may be nil.
func (p *Preread) account(ctx context.Context, address chain.Address) *api.Account {
	if p == nil || address != p.address || p.hasFailed {
		return nil
	}
	if losses, _ := p.nodes.LossMark(); losses != p.losses || time.Since(p.readAt) > prereadLife {
		// After a failure, each call reads what it needs, and reports the error. A proxy may refuse batches.
		var err error
		p.sender, p.unused, err = UnusedTickets(ctx, p.nodes, p.address, p.tickets)
		p.hasFailed = err != nil
		p.readAt, p.losses, p.issuers = time.Now(), losses, map[chain.AssetID]chain.Address{}
	}
	return p.sender
}

func (p *Preread) issuerOf(ctx context.Context, id chain.AssetID) (chain.Address, error) {
	if issuer, isKnown := p.issuers[id]; isKnown {
		return issuer, nil
	}
	asset, err := p.nodes.AssetByNumber(ctx, uint64(id), false)
	if err != nil {
		return chain.Address{}, err
	}
	p.issuers[id] = asset.Issuer
	return asset.Issuer, nil
}

// readAccount returns an account, from the call's [Preread] if that has it.
func (c *call) readAccount(ctx context.Context, address chain.Address) (*api.Account, error) {
	if sender := c.order.Preread.account(ctx, address); sender != nil && sender.Protocol >= chain.Version3 {
		return sender, nil
	}
	return c.nodes.Account(ctx, address, false)
}

// lookUpTicket returns the state of a ticket, from the call's [Preread] if that has it as unused.
func (c *call) lookUpTicket(ctx context.Context, address chain.Address, ticket uint64) (*api.Ticket, error) {
	if sender := c.order.Preread.account(ctx, address); sender != nil && c.order.Preread.unused[ticket] {
		return &api.Ticket{Account: address, Ticket: ticket, Status: api.TicketUnused, Height: sender.Height}, nil
	}
	return c.nodes.LookUpTicket(ctx, address, ticket)
}

// readAgreement is [approval.ReadAgreement] with the call's [Preread].
func (c *call) readAgreement(ctx context.Context, tx *chain.Tx) (chain.Agreement, error) {
	if sender := c.order.Preread.account(ctx, tx.From); sender != nil {
		return c.agreementOf(ctx, sender, tx)
	}
	return approval.ReadAgreement(ctx, c.nodes, tx)
}
