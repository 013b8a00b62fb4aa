package payer

import (
	"context"
	"iter"
	"net/url"
	"slices"
	"strconv"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// finding is the result of comparing an entry with the chain. An entry is what the outbox stores of a payment with an
// ordinary nonce, the account's sequence number.
type finding struct {
	state  NameState
	height uint64 // of the block that has paid or cancelled it, if it is known
	// rival is the transaction that has the nonce of a lost entry, in a block or in the pool; nil if the nonce is free.
	rival *chain.Tx
	// rivalHeight is the block of the rival; 0 while that is pending.
	rivalHeight uint64
}

// checkEntry is the one function that compares an entry with the chain. It does so even if the entry is stored as final,
// because a loss may have undone that: a recovery of the chain can discard final blocks. If any node then reports a loss
// that the call did not know, the answers may have come from the old chain, so it asks again. It sends and stores
// nothing.
func (c *call) checkEntry(ctx context.Context, e *outbox.Entry) (finding, error) {
	switch {
	case e.State == settlement.Cancelled && e.Cancellation == "" && e.Height == 0:
		// It was cancelled without a transaction, because no node had accepted the payment, or it had expired.
		return finding{state: NameCancelled}, nil
	case e.State == settlement.Refused || e.State == settlement.Failed:
		if state, height := finalState(ctx, c.nodes, e); height > 0 && state == settlement.Final {
			return finding{state: NamePaid, height: height}, nil
		}
		return finding{state: NameUnused}, nil
	}

	for {
		c.readLosses(ctx)
		account, err := c.nodes.Account(ctx, e.Tx().From, false)
		if err != nil {
			return finding{}, err
		}

		var found finding
		if account.Nonce < e.Tx().Nonce {
			found, err = c.checkUnused(ctx, account, e)
		} else {
			found = c.checkUsed(ctx, e)
		}
		if err != nil || found.state == NamePending || !c.learnsOfLoss(ctx) {
			return found, err
		}
	}
}

// mayHaveLost reports whether a loss may have undone the transaction of an entry. That needs a loss that the entry has
// not recorded and that can include its block, and a transaction that is not known to have expired before that loss.
func (c *call) mayHaveLost(ctx context.Context, e *outbox.Entry) bool {
	_, hasLoss := lossSince(c.losses, e.Losses, e.Height)
	return hasLoss && !c.expiredBeforeLosses(ctx, lostOfEntry(e))
}

// checkUnused is checkEntry for a nonce that no block has used.
func (c *call) checkUnused(ctx context.Context, account *api.Account, e *outbox.Entry) (finding, error) {
	mayBeUndone := c.mayHaveLost(ctx, e)
	isValid := MayStillHappen(account, e.Tx())
	switch {
	case e.Open() && !mayBeUndone && isValid:
		return finding{state: NamePending}, nil
	case e.Open() && !mayBeUndone:
		return finding{state: NameUnknown}, nil // it has expired, which [Engine.Resume] will report
	case e.State == settlement.Cancelled && e.Height == 0 && !isValid:
		return finding{state: NameCancelled}, nil // no block has a cancellation, but the payment has expired
	case isBehind(account, c.losses, e.Losses, e.Height):
		return finding{state: NameUnknown}, nil
	}

	pending, err := PendingWithNonce(ctx, c.nodes, account.Address, e.Tx().Nonce)
	if err != nil || pending == nil {
		return finding{state: NameLost}, err
	}
	waiting := settlement.TxOf(pending)
	if isUnwanted(e) && settlement.IsCancellation(waiting) || !isUnwanted(e) && isPaidBy(e, waiting) {
		return finding{state: NamePending}, nil
	}
	return finding{state: NameLost, rival: waiting}, nil
}

// checkUsed is checkEntry for a nonce that a block has used.
func (c *call) checkUsed(ctx context.Context, e *outbox.Entry) finding {
	switch state, height := finalState(ctx, c.nodes, e); {
	case height > 0 && state == settlement.Final:
		return finding{state: NamePaid, height: height}
	case height > 0:
		return finding{state: NameCancelled, height: height}
	}

	mayBeUndone := c.mayHaveLost(ctx, e)
	if !mayBeUndone && e.State != settlement.Final {
		return asStored(e)
	}
	user := c.userOfNonce(ctx, e)
	switch {
	case user == nil && mayBeUndone:
		return finding{state: NameUnknown}
	case user == nil:
		return asStored(e) // its block is pruned
	}

	by := settlement.TxOf(&user.Tx)
	switch {
	case isPaidBy(e, by):
		return finding{state: NamePaid, height: user.Height}
	case isUnwanted(e) || settlement.IsCancellation(by) && settlement.SameExpiry(e.Tx(), by):
		return finding{state: NameCancelled, height: user.Height}
	case e.State == settlement.Superseded && settlement.Equal(e.Tx(), by):
		return asStored(e)
	}
	return finding{state: NameLost, rival: by, rivalHeight: user.Height}
}

// asStored returns the finding that the entry's stored state implies. checkUsed falls back on it if the nonce is used,
// and the nodes show nothing that contradicts that state.
func asStored(e *outbox.Entry) finding {
	switch e.State {
	case settlement.Final:
		return finding{state: NamePaid, height: e.Height}
	case settlement.Cancelled:
		return finding{state: NameCancelled, height: e.Height}
	}
	return finding{state: NameUnknown} // resuming it may tell
}

// historyPage is how many final transactions are read with one request.
const historyPage = 100

// sentPages reads the history of a sender, newest first, until a page reaches below a height.
func (c *call) sentPages(ctx context.Context, from chain.Address, lowest uint64) iter.Seq2[*api.HistoryPage, error] {
	return func(yield func(*api.HistoryPage, error) bool) {
		query := url.Values{"direction": {"out"}, "kinds": {"all"}, "limit": {strconv.Itoa(historyPage)}}
		for {
			page, err := tryingOnce(c.nodes).History(ctx, from, query)
			if !yield(page, err) || err != nil {
				return
			}
			isLow := slices.ContainsFunc(page.Transactions, func(tx api.HistoryTx) bool { return tx.Height < lowest })
			if isLow || page.Next == nil {
				return
			}
			query.Set("cursor", *page.Next)
		}
	}
}

// userOfNonce searches the sender's history for the transaction that has used the nonce of an entry. It returns nil if no
// node shows that transaction. It also gives up if the node has pruned the entry's block and no loss can have undone that
// block, because the stored outcome then still holds.
func (c *call) userOfNonce(ctx context.Context, e *outbox.Entry) *api.HistoryTx {
	tx := e.Tx()
	loss, mayBeUndone := lossSince(c.losses, e.Losses, e.Height)
	for page, err := range c.sentPages(ctx, tx.From, loss.FirstHeight) {
		if err != nil || !mayBeUndone && e.Height < page.FirstHeight {
			return nil
		}
		for i, final := range page.Transactions {
			isOwn := final.Tx.From == tx.From
			switch {
			case isOwn && final.Tx.Nonce == tx.Nonce:
				return &page.Transactions[i]
			case isOwn && final.Tx.Nonce < tx.Nonce:
				return nil
			}
		}
	}
	return nil
}

// isPaidBy reports whether a transaction with the nonce of an entry is its payment, with any fee.
func isPaidBy(e *outbox.Entry, tx *chain.Tx) bool {
	return e.Has(tx.ID()) || settlement.SameExpiry(e.Tx(), tx) && settlement.Equal(e.Tx(), tx)
}

// isUnwanted reports whether the owner of a payment has cancelled it, or begun to.
func isUnwanted(e *outbox.Entry) bool {
	return e.State == settlement.Cancelled || e.State == settlement.Cancelling
}

// cancellationOf returns the stored cancellation of an entry, or nil.
func cancellationOf(e *outbox.Entry) *chain.SignedTx {
	signed, err := chain.DecodeTx(e.RawCancellation())
	if err != nil {
		return nil
	}
	return signed
}
