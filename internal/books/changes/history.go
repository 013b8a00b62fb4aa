package changes

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Item is a transaction in the history of an account with what it paid out, or a payout alone.
type Item struct {
	Tx      *api.HistoryTx
	Payouts []api.Payout // with Tx, those that it caused; otherwise one
}

// Height is the height of its block.
func (it *Item) Height() uint64 {
	if it.Tx != nil {
		return it.Tx.Height
	}
	return it.Payouts[0].Height
}

func (it *Item) position() position {
	if it.Tx != nil {
		return parsePosition(it.Tx.Height, it.Tx.Position)
	}
	return parsePosition(it.Payouts[0].Height, it.Payouts[0].Position)
}

// Items are the transactions and payouts of a page in its order: newest or oldest first. In a block, payouts that
// belong to no transaction come after the transactions.
func Items(page *api.HistoryPage, newestFirst bool) []Item {
	var txs, alone []Item
	for i := range page.Transactions {
		txs = append(txs, Item{Tx: &page.Transactions[i]})
	}
	for _, p := range page.Payouts {
		i := slices.IndexFunc(txs, func(it Item) bool { return p.Transaction != nil && *p.Transaction == it.Tx.Tx.Id })
		if i >= 0 {
			txs[i].Payouts = append(txs[i].Payouts, p)
		} else {
			alone = append(alone, Item{Payouts: []api.Payout{p}})
		}
	}

	all, order := slices.Concat(txs, alone), 1
	if newestFirst {
		all, order = slices.Concat(alone, txs), -1
	}
	slices.SortStableFunc(all, func(a, b Item) int { return order * cmp.Compare(a.Height(), b.Height()) })
	return all
}

// stepsOfHistory groups a page, newest first, by position.
func stepsOfHistory(page *api.HistoryPage, account chain.Address) []step {
	var all []step
	for _, item := range Items(page, true) {
		at := item.position()
		if len(all) == 0 || all[len(all)-1].position != at || item.Tx != nil {
			all = append(all, step{position: at, tx: item.Tx})
		}

		last := &all[len(all)-1]
		last.entries = append(last.entries, item.entries(account)...)
	}
	return all
}

// entries stands in for those of a node that has none. They have only the fields that a [Line] needs.
func (it *Item) entries(account chain.Address) []api.Entry {
	var all []api.Entry
	if it.Tx != nil {
		t := &it.Tx.Tx
		add := func(kind string, amount api.SignedUnits) {
			all = append(all, api.Entry{Kind: kind, Amount: amount, Transaction: &t.Id})
		}
		if t.From == account {
			add(api.EntrySent, -api.SignedUnits(t.Amount))
			add(api.EntryFee, -api.SignedUnits(t.Fee))
		}
		if t.Kind == chain.TxTransfer && t.To == account {
			add(api.EntryReceived, api.SignedUnits(t.Amount))
		}
	}

	for _, p := range it.Payouts {
		all = append(all, api.Entry{
			Kind: p.Kind, Amount: api.SignedUnits(p.Amount), Time: p.Time, Transaction: p.Transaction, Counterparty: &p.Validator,
		})
	}
	return all
}
