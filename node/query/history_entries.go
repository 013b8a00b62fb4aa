package query

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/store"
)

// entryAt returns the entry of a place in a block: a transaction with its payouts, or behind the last one the payouts
// of the block itself. It is empty if the query excludes it, or if it is of another address with the same beginning.
func (c *Chain) entryAt(q *httpapi.HistoryQuery, b *chain.Block, at store.TxLocation) (httpapi.HistoryEntry, error) {
	switch {
	case int(at.Index) < len(b.Txs):
		return c.transactionEntry(q, b, at)
	case int(at.Index) == len(b.Txs):
		return c.blockEntry(q, b, at)
	}
	return httpapi.HistoryEntry{}, fmt.Errorf("transaction %d of block %d: %w", at.Index, at.Height, store.ErrCorrupt)
}

// transactionEntry returns a transaction, and what it paid out of the account's stake.
func (c *Chain) transactionEntry(q *httpapi.HistoryQuery, b *chain.Block, at store.TxLocation) (httpapi.HistoryEntry, error) {
	var entry httpapi.HistoryEntry
	signed, err := chain.DecodeTx(b.Txs[at.Index])
	if err != nil {
		return entry, err
	}

	tx := &signed.Tx
	sent, received := rolesOf(q.Account, tx)
	isListed := q.AllKinds || tx.Kind.Version() < chain.Version3 // the API lists newer kinds only on request
	if isListed && (q.Sent && sent || q.Received && received) {
		entry.Tx = c.historyTx(b, at)
	}

	changesOwnStake := sent && (tx.Kind == chain.TxStake || tx.Kind == chain.TxAdjust)
	if !q.Received || !q.Staking || !changesOwnStake {
		return entry, nil
	}
	paid, err := c.from.Store.Payouts(at.Height)
	if err != nil {
		return entry, err
	}
	for _, p := range paid.Stake {
		byThisTx := p.Kind != ledger.PayoutReturned && p.Tx == uint64(at.Index)
		if p.To == q.Account && byThisTx {
			payout := c.payout(b, at, p.Kind, p.Amount, p.Validator)
			payout.Transaction = new(tx.ID())
			entry.Payouts = append(entry.Payouts, payout)
		}
	}
	return entry, nil
}

// rolesOf reports whether an account sends a transaction or gives in it, and whether it receives or is affected.
func rolesOf(account chain.Address, tx *chain.Tx) (sent, received bool) {
	sent = tx.From == account
	received = tx.To == account && tx.Kind.Version() >= chain.Version3
	for _, payment := range tx.Payments() {
		sent = sent || payment.From == account
		received = received || payment.To == account
	}
	return sent, received
}

// blockEntry returns what a block itself paid to the account: stake that came back, and the income of its forger.
func (c *Chain) blockEntry(q *httpapi.HistoryQuery, b *chain.Block, at store.TxLocation) (httpapi.HistoryEntry, error) {
	var entry httpapi.HistoryEntry
	if !q.Received {
		return entry, nil
	}
	paid, err := c.from.Store.Payouts(at.Height)
	if err != nil {
		return entry, err
	}

	for _, p := range paid.Stake {
		if q.Staking && p.To == q.Account && p.Kind == ledger.PayoutReturned {
			entry.Payouts = append(entry.Payouts, c.payout(b, at, p.Kind, p.Amount, p.Validator))
		}
	}
	if q.Forging && b.Header.Forger == q.Account && paid.Forged > 0 {
		entry.Payouts = append(entry.Payouts, c.payout(b, at, ledger.PayoutForged, paid.Forged, q.Account))
	}
	return entry, nil
}

func (c *Chain) payout(b *chain.Block, at store.TxLocation, kind ledger.PayoutKind, amount uint64, validator chain.Address) api.Payout {
	return api.Payout{
		Position:  history.Position{TxLocation: at}.Text(c.from.Hash),
		Height:    at.Height,
		Time:      api.TimeOfMillis(b.Header.Time),
		Kind:      kind.String(),
		Amount:    api.Units(amount),
		Validator: validator,
	}
}
