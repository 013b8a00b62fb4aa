package payer

import (
	"cmp"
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
	taken   map[uint64]api.Ticket // also the pending ones; no nameless record without its transaction, which another node may have
}

// batchReader is [client.Client.Tickets] or [client.Client.TicketRecords].
type batchReader func(context.Context, chain.Address, []uint64) (*api.TicketBatch, error)

func readTickets(ctx context.Context, ask batchReader, address chain.Address, tickets []uint64) (ticketsRead, error) {
	read := ticketsRead{unused: map[uint64]bool{}, taken: map[uint64]api.Ticket{}}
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
			if used := record.UsedBy; used == nil || used.Transaction != nil || used.Tag != "" {
				read.taken[record.Ticket] = record
			}
		}
	}
	return read, nil
}

// Preread reads at once what a call, or the deals of a run, would ask the nodes one by one: the sender, the tickets, and the
// issuers of assets. Calls that compare, propose or approve may share one. A call that sends gets it through [Preread.For],
// so that it acts on the chain as it is then, and stops using it when it sends. One goroutine owns it.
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

// For forgets all that p has read, and returns p for the deals with these names, and for the names of their runs. If the
// batch has failed, it is not tried again.
func (p *Preread) For(deals ...string) *Preread {
	var tickets []uint64
	for _, deal := range deals {
		run, _, _ := settlement.PayrollOf(deal)
		for _, name := range []string{deal, run} {
			if ticket, err := chain.TicketFor(p.genesis, name); err == nil {
				tickets = append(tickets, ticket)
			}
		}
	}
	return p.forTickets(tickets)
}

func (p *Preread) forTickets(tickets []uint64) *Preread {
	p.Expire()
	slices.Sort(tickets)
	p.tickets = slices.Compact(tickets)
	return p
}

// readsFor returns the [Preread] of the call's order, or else a new one for the tickets of some claims.
func (c *call) readsFor(account chain.Address, claims ...claim) *Preread {
	if c.order.Preread != nil {
		return c.order.Preread
	}
	var tickets []uint64
	for _, of := range claims {
		tickets = append(tickets, of.own, cmp.Or(of.other, of.own))
	}
	return c.engine.Preread(account).forTickets(tickets)
}

// Expire makes the next use ask the nodes again. p may be nil.
func (p *Preread) Expire() {
	if p != nil {
		p.readAt = time.Time{}
	}
}

// account returns nil if the caller must read the account itself. p may be nil.
func (p *Preread) account(ctx context.Context, address chain.Address) *api.Account {
	if p == nil || address != p.address || p.hasFailed || len(p.tickets) == 0 {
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

// Account returns an account. It asks the nodes if the batch does not have it.
func (p *Preread) Account(ctx context.Context, address chain.Address) (*api.Account, error) {
	if sender := p.account(ctx, address); sender != nil {
		return sender, nil
	}
	return p.nodes.Account(ctx, address, false)
}

// Ticket returns the state of a ticket. It asks the nodes if the batch does not have it.
func (p *Preread) Ticket(ctx context.Context, address chain.Address, ticket uint64) (*api.Ticket, error) {
	if sender := p.account(ctx, address); sender != nil {
		if p.read.unused[ticket] {
			return &api.Ticket{Account: address, Ticket: ticket, Status: api.TicketUnused, Height: sender.Height}, nil
		}
		if record, isTaken := p.read.taken[ticket]; isTaken {
			return &record, nil
		}
	}
	return p.nodes.LookUpTicket(ctx, address, ticket)
}

// readAgreement is [approval.ReadAgreement] with the call's [Preread].
func (c *call) readAgreement(ctx context.Context, tx *chain.Tx) (chain.Agreement, error) {
	if sender := c.order.Preread.account(ctx, tx.From); sender != nil {
		return c.agreementOf(ctx, sender, tx)
	}
	return approval.ReadAgreement(ctx, c.nodes, tx)
}
