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

// UnusedTickets reads an account, and which of some of its tickets are neither used nor pending.
func UnusedTickets(
	ctx context.Context, nodes *client.Client, address chain.Address, tickets []uint64,
) (account *api.Account, unused map[uint64]bool, _ error) {
	read, err := readTickets(ctx, nodes.Tickets, address, tickets)
	return read.account, read.unused, err
}

// ticketsRead is what some batches say about an account's tickets. A ticket that is in neither map must be read by itself.
type ticketsRead struct {
	account *api.Account // of the first batch, because an expiry counts only if it was read before the tickets
	unused  map[uint64]bool
	used    map[uint64]api.Ticket // only those with their transaction: for any other, another node may have the block
}

// batchReader is [client.Client.Tickets] or [client.Client.TicketRecords].
type batchReader func(context.Context, chain.Address, []uint64) (*api.TicketBatch, error)

func readTickets(ctx context.Context, ask batchReader, address chain.Address, tickets []uint64) (ticketsRead, error) {
	read := ticketsRead{unused: map[uint64]bool{}, used: map[uint64]api.Ticket{}}
	for some := range slices.Chunk(tickets, ticketsPerRequest) {
		batch, err := ask(ctx, address, some)
		if err != nil {
			return ticketsRead{}, err
		}
		if read.account == nil {
			read.account = &batch.Account
		}
		for _, ticket := range batch.Unused {
			read.unused[ticket] = true
		}
		for _, record := range batch.Records {
			if record.UsedBy != nil && record.UsedBy.Transaction != nil {
				read.used[record.Ticket] = record
			}
		}
	}
	return read, nil
}

// Preread reads at once what the deals of a run would ask the nodes one by one: the sender, the tickets, and the issuers of
// assets. Calls that compare, propose or approve may share one. A call that sends gets it through [Preread.For], so that it
// acts on the chain as it is then, and stops using it when it sends. One goroutine owns it.
type Preread struct {
	nodes   *client.Client
	genesis chain.Hash
	address chain.Address
	tickets []uint64

	hasFailed bool // and is not tried again, because it may hang

	readAt  time.Time
	losses  api.LossMark // from before that read
	read    ticketsRead  // empty if that has failed
	issuers map[chain.AssetID]chain.Address
}

// Preread returns one for the deals with some names. It asks the nodes when it is first used.
func (e *Engine) Preread(account chain.Address, deals ...string) *Preread {
	return (&Preread{nodes: e.config.Nodes, genesis: e.genesis, address: account}).For(deals...)
}

// For forgets all that p has read, and returns p for the deals with these names. If the batch has failed, it is not tried again.
func (p *Preread) For(deals ...string) *Preread {
	p.Expire()
	p.tickets = nil
	for _, deal := range deals {
		for _, name := range append(settlement.DealAliases(deal), deal) {
			if ticket, err := chain.TicketFor(p.genesis, name); err == nil {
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
		p.read, err = readTickets(ctx, p.nodes.TicketRecords, p.address, p.tickets)
		p.hasFailed = err != nil
		p.readAt, p.losses, p.issuers = time.Now(), losses, map[chain.AssetID]chain.Address{}
	}
	return p.read.account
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

// lookUpTicket returns the state of a ticket, from the call's [Preread] if that has it.
func (c *call) lookUpTicket(ctx context.Context, address chain.Address, ticket uint64) (*api.Ticket, error) {
	if sender := c.order.Preread.account(ctx, address); sender != nil {
		read := c.order.Preread.read
		if read.unused[ticket] {
			return &api.Ticket{Account: address, Ticket: ticket, Status: api.TicketUnused, Height: sender.Height}, nil
		}
		if record, isUsed := read.used[ticket]; isUsed {
			return &record, nil
		}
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
