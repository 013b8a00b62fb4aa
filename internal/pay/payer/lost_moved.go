package payer

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// movedSearch finds archived payments that may have been made again with another nonce. The command line and the
// libraries do that for a name whose transaction has expired, and the archive does not have the name.
//
// It also finds payments of the outbox that may have been made again under another name, with a release up to 0.5.0.
// Those could not list what was lost.
type movedSearch struct {
	call     *call
	archived []Archived
	stored   []*Lost // all that the outbox has

	final map[senderSince][]*chain.Tx // the histories that have been read
	// unnoted caches the results of [movedSearch.paidWithoutNote].
	unnoted map[senderSince][]*chain.Tx
}

func newMovedSearch(c *call, archived []Archived, stored []*Lost) *movedSearch {
	return &movedSearch{
		call: c, archived: archived, stored: stored,
		final: map[senderSince][]*chain.Tx{}, unnoted: map[senderSince][]*chain.Tx{},
	}
}

// senderSince identifies what an account has sent from a height on.
type senderSince struct {
	from   chain.Address
	height uint64
}

// check changes the status of a lost payment if repeating it could pay twice.
func (m *movedSearch) check(ctx context.Context, l *Lost) {
	var later []*chain.Tx
	switch {
	case l.Cancellation || !l.IsRepeatable():
	case !l.archived && !l.IsUrgent():
		later = m.paidWithoutNote(ctx, l)
	case l.archived && l.entry != nil && l.Status == LostUnsigned:
		var err error
		if later, err = m.sentAfter(ctx, l); err != nil {
			l.Status = LostUnknown
			l.Remedy = l.remedy()
		}
	}

	for _, tx := range later {
		if sameEffect(l.Tx, tx) && !m.wasLostToo(tx, l) {
			l.Status = LostPossiblyRepeated
			l.Remedy = fmt.Sprintf("transaction %s is equal, and was made after the loss: unless that is this payment, pay again", tx.ID())
			return
		}
	}
}

// paidWithoutNote returns the transactions of a lost payment's sender that became final after its loss, and that the
// outbox has stored without that loss. It returns none if no node has the sender's history.
func (m *movedSearch) paidWithoutNote(ctx context.Context, l *Lost) []*chain.Tx {
	since := senderSince{l.Tx.From, l.Loss.FirstHeight}
	if known, ok := m.unnoted[since]; ok {
		return known
	}

	ids := map[chain.Hash]bool{}
	for _, other := range m.stored {
		mayBeLater := other.Height == 0 || other.Height > l.Loss.EmptyUntil
		if other.Tx.From == since.from && mayBeLater && !slices.Contains(other.seen(), l.Loss) {
			ids[other.ID] = true
		}
	}

	var found []*chain.Tx
	if len(ids) > 0 {
		final, _ := m.finalSince(ctx, since)
		found = slices.DeleteFunc(slices.Clone(final), func(tx *chain.Tx) bool { return !ids[tx.ID()] })
	}
	m.unnoted[since] = found
	return found
}

// sentAfter returns what the chain and the outbox have of the sender of a lost payment, since its loss.
func (m *movedSearch) sentAfter(ctx context.Context, l *Lost) ([]*chain.Tx, error) {
	final, err := m.finalSince(ctx, senderSince{l.Tx.From, l.Loss.FirstHeight})
	if err != nil {
		return nil, err
	}

	later := slices.Clone(final)
	for _, other := range m.stored {
		isKept := other.Height > 0 && other.Height < l.Loss.FirstHeight
		if other.Tx.From == l.Tx.From && !isKept && slices.Contains(other.seen(), l.Loss) {
			later = append(later, other.Tx)
		}
	}
	return later, nil
}

func (m *movedSearch) finalSince(ctx context.Context, since senderSince) ([]*chain.Tx, error) {
	if known, ok := m.final[since]; ok {
		return known, nil
	}

	var all []*chain.Tx
	for page, err := range m.call.sentPages(ctx, since.from, since.height) {
		if err != nil {
			return nil, err
		}
		for _, final := range page.Transactions {
			if final.Tx.From == since.from && final.Height >= since.height {
				all = append(all, settlement.TxOf(&final.Tx))
			}
		}
	}
	m.final[since] = all
	return all, nil
}

// wasLostToo reports whether a transaction repeats one that was lost together with l, and has kept its nonce.
func (m *movedSearch) wasLostToo(tx *chain.Tx, l *Lost) bool {
	return slices.ContainsFunc(m.archived, func(a Archived) bool {
		return a.Loss == l.Loss && a.Signed.Tx.Nonce == tx.Nonce && sameEffect(&a.Signed.Tx, tx)
	})
}
