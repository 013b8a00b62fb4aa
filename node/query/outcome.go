package query

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/staking"
	"github.com/posnet/posnet/node/store"
)

// Outcome implements httpapi.Chain.
func (c *Chain) Outcome(_ context.Context, tx *chain.SignedTx) (*httpapi.Outcome, error) {
	view, m, err := c.latest()
	if err != nil {
		return nil, err
	}
	defer view.Close()

	from, nonce := tx.Tx.From, tx.Tx.Nonce
	if chain.IsTicket(nonce) {
		return c.ticketOutcome(m, &tx.Tx)
	}

	account, err := ledger.ReadAccount(m.State, from)
	if err != nil {
		return nil, err
	}
	if account.Nonce < nonce {
		return c.openOutcome(m, &tx.Tx)
	}

	out := &httpapi.Outcome{Height: m.Height}
	found, err := c.finalTx(tx.Tx.ID())
	switch {
	case err == nil:
		out.Status, out.By = api.OutcomeFinal, found
		return out, nil
	case !errors.Is(err, httpapi.ErrNotFound):
		return nil, err
	}

	out.Status = api.OutcomeReplaced
	if c.from.Accounts == nil {
		if first := c.from.Store.Base(); first > 1 { // it may have happened before
			return nil, httpapi.BeforeHistory{First: first}
		}
		return out, nil
	}
	out.By, err = c.sentWithNonce(from, nonce, m.Height)
	return out, err
}

// openOutcome is the outcome of a transaction whose nonce or ticket is unused, or the refusal for a paid invoice.
//
// The expiry comes first. A client that has seen its transaction accepted may trust no refusal of it. It signs again
// after the expiry, and trusts the refusal of the new transaction.
func (c *Chain) openOutcome(state *staking.StateView, tx *chain.Tx) (*httpapi.Outcome, error) {
	out := &httpapi.Outcome{Height: state.Height, Status: api.OutcomePending}
	if state.Params.Expired(tx.ValidUntil, state.Height+1, state.Time+1) {
		out.Status = api.OutcomeExpired
		return out, nil
	}
	if err := checkInvoices(state.State, tx); err != nil {
		return nil, err
	}

	if rival := c.from.Pool().WithNonce(tx.From, tx.Nonce); rival != nil && rival.ID != tx.ID() {
		out.By = &httpapi.Tx{Raw: rival.Raw}
	}
	return out, nil
}

// sentWithNonce finds the final transaction of an account with an ordinary nonce that is used.
func (c *Chain) sentWithNonce(from chain.Address, nonce, tip uint64) (*httpapi.Tx, error) {
	for _, direction := range []store.Direction{store.Sent, store.Dealt} {
		found, err := c.searchNonce(from, direction, nonce, tip)
		if err != nil || found != nil {
			return found, err
		}
	}
	if first := c.from.Store.Base(); first > 1 {
		return nil, httpapi.BeforeHistory{First: first}
	}
	return nil, fmt.Errorf("nonce %d of %s is used, and no block has it: %w", nonce, from, store.ErrCorrupt)
}

// searchNonce is sentWithNonce in one direction of the index; nil if it is not there. The nonces ascend, so a few are read.
func (c *Chain) searchNonce(from chain.Address, d store.Direction, nonce, tip uint64) (found *httpapi.Tx, err error) {
	low, high := history.At(max(c.from.Store.Base(), 1), 0), history.At(tip+1, 0)
	blocks := blockReader{of: c}
	for low.Compare(high.TxLocation) < 0 {
		middle := low.Middle(high)
		at, tx, err := c.nextSent(&blocks, from, d, middle, high)
		switch {
		case err != nil:
			return nil, err
		case tx == nil || tx.Tx.Nonce > nonce:
			high = middle
		case tx.Tx.Nonce < nonce:
			low = history.After(at)
		default:
			return txAt(blocks.last, at), nil
		}
	}
	return found, nil
}

// nextSent is the first transaction that an account sent, from a position to below another; nil if there is none.
func (c *Chain) nextSent(
	blocks *blockReader, from chain.Address, d store.Direction, low, high history.Position,
) (at store.TxLocation, tx *chain.SignedTx, err error) {
	for {
		places, err := c.from.Accounts.Find(from, d, low, high, 1, false)
		if err != nil || len(places) == 0 {
			return at, nil, historyError(err)
		}
		at = places[0]
		b, err := blocks.at(at.Height)
		if err != nil {
			return at, nil, err
		}
		if int(at.Index) >= len(b.Txs) {
			return at, nil, fmt.Errorf("transaction %d of block %d: %w", at.Index, at.Height, store.ErrCorrupt)
		}
		tx, err = chain.DecodeTx(b.Txs[at.Index])
		if err != nil || tx.Tx.From == from {
			return at, tx, err
		}
		low = history.After(at) // another address with the same beginning
	}
}
