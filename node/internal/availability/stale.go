package availability

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// A seed or a validator may report a recovery that this node lacks, and which may have undone its last blocks. Other peers
// count only on a node that has no connection at all. Such a report is only a claim, so it must not stop a working chain:
//
//   - With a quorum present, a node answers as usual, but says that it is not synced. Clients then ask their other nodes first,
//     and a recovered one shows them the loss. If none does, they use this node's answer.
//   - Without a quorum, a node is stale. It does not say how a transaction has ended. Its entries stay readable.

// missedRecovery returns the fingerprint of a recovery that another node reports, and this one lacks.
func (c *Chain) missedRecovery() (fingerprint chain.Hash, found bool) {
	for _, other := range c.OtherRecoveries() {
		if !other.Theirs.IsZero() && c.View().Recoveries.Find(other.Theirs) == nil {
			return other.Theirs, true
		}
	}
	return chain.Hash{}, false
}

// Freshness implements httpapi.Chain.
func (c *Chain) Freshness() httpapi.Freshness {
	now := c.Chain.Freshness()
	if _, missed := c.missedRecovery(); missed {
		now.Synced = false
	}
	return now
}

// stale returns an [httpapi.ErrUnavailable] if the node is stale, and otherwise nil.
func (c *Chain) stale() error {
	v := c.View()
	if v.HasQuorumPresent() {
		return nil
	}

	if fingerprint, missed := c.missedRecovery(); missed {
		return fmt.Errorf("%w: this node hears no quorum and lacks the recovery %s, which may have undone its last blocks: "+
			"use a node that has adopted it", httpapi.ErrUnavailable, fingerprint.Short())
	}
	return nil
}

// unlessStale returns an answer that says how a transaction has ended, or the error of a stale node.
func unlessStale[T any](c *Chain, answer *T) (*T, error) {
	if err := c.stale(); err != nil {
		return nil, err
	}
	return answer, nil
}

// Tx implements httpapi.Chain.
func (c *Chain) Tx(ctx context.Context, id chain.Hash) (*httpapi.Tx, error) {
	tx, err := c.Chain.Tx(ctx, id)
	if err != nil || !tx.Final {
		return tx, err
	}
	return unlessStale(c, tx)
}

// Outcome implements httpapi.Chain.
func (c *Chain) Outcome(ctx context.Context, tx *chain.SignedTx) (*httpapi.Outcome, error) {
	outcome, err := c.Chain.Outcome(ctx, tx)
	if _, isRefused := errors.AsType[*chain.Refusal](err); isRefused { // for a paid invoice, which ends it too
		return nil, cmp.Or(c.stale(), err)
	}
	if err != nil || outcome.Status == api.OutcomePending {
		return outcome, err
	}
	return unlessStale(c, outcome)
}

// Ticket implements httpapi.Chain.
func (c *Chain) Ticket(ctx context.Context, account chain.Address, nonce uint64, name chain.Tag, proof bool) (*httpapi.Ticket, error) {
	ticket, err := c.Chain.Ticket(ctx, account, nonce, name, proof)
	if err != nil || ticket.UsedBy == nil {
		return ticket, err
	}
	return unlessStale(c, ticket)
}

// Invoices implements httpapi.Chain.
func (c *Chain) Invoices(ctx context.Context, invoices []chain.Hash, owner chain.Tag) (*api.InvoiceBatch, error) {
	read, err := c.Chain.Invoices(ctx, invoices, owner)
	if err != nil || !slices.ContainsFunc(read.Invoices, func(i api.Invoice) bool { return i.PaidAt > 0 }) {
		return read, err
	}
	return unlessStale(c, read)
}

// FindFinal implements httpapi.Chain.
func (c *Chain) FindFinal(ctx context.Context, txs []httpapi.TxRef) (*httpapi.Finality, error) {
	found, err := c.Chain.FindFinal(ctx, txs)
	if err != nil || !slices.ContainsFunc(found.Blocks, func(height uint64) bool { return height > 0 }) {
		return found, err
	}
	return unlessStale(c, found)
}
