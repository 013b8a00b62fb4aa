package query

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/store"
)

// maxTakeSearch is how many transactions of the other direction are read for one page, to find a take among them.
const maxTakeSearch = 100

// checkCovered fails if the span of a page has a payment that the search of the index does not come across.
func (c *Chain) checkCovered(q *httpapi.HistoryQuery, covered span) error {
	if covered.isEmpty() {
		return nil
	}
	if err := c.from.Accounts.CheckComplete(covered.from, covered.to); err != nil {
		return err
	}

	// A take pays its sender, so the index has it under the other direction, for the issuer and for the holder.
	switch {
	case q.AllKinds:
		return nil
	case !q.Sent:
		return c.refuseTakes(q.Account, covered, store.Dealt, store.Gave)
	case !q.Received:
		return c.refuseTakes(q.Account, covered, store.Got)
	}
	return nil
}

// refuseTakes fails if an account has a take in a span, or too many transactions there to find out.
func (c *Chain) refuseTakes(account chain.Address, covered span, in ...store.Direction) error {
	blocks := &blockReader{of: c}
	for _, direction := range in {
		places, err := c.from.Accounts.Find(account, direction, covered.from, covered.to, maxTakeSearch+1, false)
		if err != nil {
			return err
		}
		if len(places) > maxTakeSearch {
			return httpapi.Omitted{What: "transactions of newer kinds", Height: places[0].Height}
		}

		for _, at := range places {
			b, err := blocks.at(at.Height)
			if err != nil {
				return err
			}
			if int(at.Index) >= len(b.Txs) {
				return fmt.Errorf("transaction %d of block %d: %w", at.Index, at.Height, store.ErrCorrupt)
			}
			signed, err := chain.DecodeTx(b.Txs[at.Index])
			if err != nil {
				return err
			}
			if tx := &signed.Tx; tx.Kind == chain.TxTake && (tx.From == account || tx.To == account) {
				return omittedTx(tx, at)
			}
		}
	}
	return nil
}

func omittedTx(tx *chain.Tx, at store.TxLocation) error {
	return httpapi.Omitted{What: "a transaction of the kind " + tx.Kind.String(), Height: at.Height}
}
