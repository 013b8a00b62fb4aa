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

// refusesPayouts reports whether a query fails where it would omit a payout. A client that asks for all kinds, or
// chooses among the payouts, knows what it gets. Any other may take the list for everything that the account has received.
func refusesPayouts(q *httpapi.HistoryQuery) bool { return !q.AllKinds && !q.Staking }

// entryAt returns the entry of a place in a block: a transaction with its payouts, or behind the last one the payouts
// of the block itself. It is empty if the query excludes it, or if it is of another address with the same beginning.
// It fails with an [httpapi.Omitted] if a query without AllKinds would miss something there.
func (c *Chain) entryAt(q *httpapi.HistoryQuery, b *chain.Block, at store.TxLocation) (entry httpapi.HistoryEntry, err error) {
	switch {
	case int(at.Index) < len(b.Txs):
		entry, err = c.transactionEntry(q, b, at)
	case int(at.Index) == len(b.Txs):
		entry, err = c.blockEntry(q, b, at)
	default:
		err = fmt.Errorf("transaction %d of block %d: %w", at.Index, at.Height, store.ErrCorrupt)
	}

	if len(entry.Payouts) > 0 && refusesPayouts(q) {
		return entry, httpapi.Omitted{What: "a payout of the kind " + entry.Payouts[0].Kind, Height: at.Height}
	}
	return entry, err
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
	if (q.Sent && sent) || (q.Received && received) {
		// A client that knows only transfers would misread a newer kind: a deal has its payments in its parts.
		if !q.AllKinds && tx.Kind.Version() >= chain.Version3 {
			return entry, omittedTx(tx, at)
		}
		entry.Tx = c.historyTx(b, at)
	}

	changesOwnStake := sent && (tx.Kind == chain.TxStake || tx.Kind == chain.TxAdjust)
	needsPayouts := q.Received && (q.Staking || refusesPayouts(q))
	if !needsPayouts || !changesOwnStake {
		return entry, nil
	}
	paid, err := c.payoutsAt(at.Height)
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

// payoutsAt returns the payouts of a block. It fails if they are missing, unless the block is from before they were kept.
func (c *Chain) payoutsAt(height uint64) (*ledger.Payouts, error) {
	view, err := c.from.Store.View()
	if err != nil {
		return nil, err
	}
	defer view.Close()

	if height < c.from.Store.PayoutsFrom() {
		return c.from.Store.Payouts(height)
	}
	return view.Payouts(height)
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
	paid, err := c.payoutsAt(at.Height)
	if err != nil {
		return entry, err
	}

	staking, forging := q.Staking || refusesPayouts(q), q.Forging || refusesPayouts(q)
	for _, p := range paid.Stake {
		if staking && p.To == q.Account && p.Kind == ledger.PayoutReturned {
			entry.Payouts = append(entry.Payouts, c.payout(b, at, p.Kind, p.Amount, p.Validator))
		}
	}
	if forging && b.Header.Forger == q.Account && paid.Forged > 0 {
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
