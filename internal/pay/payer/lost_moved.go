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
	// unnoted caches the results of [movedSearch.storedWithoutNote].
	unnoted map[senderSince][]*Lost
}

func newMovedSearch(c *call, archived []Archived, stored []*Lost) *movedSearch {
	return &movedSearch{
		call: c, archived: archived, stored: stored,
		final: map[senderSince][]*chain.Tx{}, unnoted: map[senderSince][]*Lost{},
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
	var err error
	switch {
	case l.Cancellation || !l.IsRepeatable():
	case !l.archived && !l.IsUrgent():
		later, err = m.paidWithoutNote(ctx, l)
	case l.archived && l.entry != nil && l.Status == LostUnsigned:
		later, err = m.sentAfter(ctx, l)
	}
	if err != nil {
		l.Status = LostUnknown
		l.Remedy = l.remedy()
		return
	}

	for _, tx := range later {
		if sameEffect(l.Tx, tx) && !m.wasLostToo(tx, l) {
			l.Status = LostPossiblyRepeated
			l.Remedy = fmt.Sprintf("transaction %s is equal, and was made after the loss: unless that is this payment, pay again", tx.ID())
			return
		}
	}
}

// paidWithoutNote returns the transactions that equal a lost payment, became final after its loss, and are stored without
// that loss. It needs the sender's history only if the outbox has a candidate.
func (m *movedSearch) paidWithoutNote(ctx context.Context, l *Lost) ([]*chain.Tx, error) {
	equal := map[chain.Hash]bool{}
	for _, other := range m.storedWithoutNote(l) {
		if other.ID != l.ID && sameEffect(l.Tx, other.Tx) {
			equal[other.ID] = true
		}
	}
	if len(equal) == 0 {
		return nil, nil
	}

	final, err := m.finalSince(ctx, l)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(final), func(tx *chain.Tx) bool { return !equal[tx.ID()] }), nil
}

// storedWithoutNote returns what a lost payment's sender may have sent after the loss, without storing that loss.
func (m *movedSearch) storedWithoutNote(l *Lost) []*Lost {
	since := senderSince{l.Tx.From, l.Loss.FirstHeight}
	if known, ok := m.unnoted[since]; ok {
		return known
	}

	var found []*Lost
	for _, other := range m.stored {
		mayBeLater := other.Height == 0 || other.Height > l.Loss.EmptyUntil
		if other.Tx.From == since.from && mayBeLater && !slices.Contains(other.seen(), l.Loss) {
			found = append(found, other)
		}
	}
	m.unnoted[since] = found
	return found
}

// sentAfter returns what the chain and the outbox have of the sender of a lost payment, since its loss.
func (m *movedSearch) sentAfter(ctx context.Context, l *Lost) ([]*chain.Tx, error) {
	final, err := m.finalSince(ctx, l)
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

// finalSince returns all that the sender of a lost payment has sent since its loss. It fails if some may be pruned.
func (m *movedSearch) finalSince(ctx context.Context, l *Lost) ([]*chain.Tx, error) {
	since := senderSince{l.Tx.From, l.Loss.FirstHeight}
	if known, ok := m.final[since]; ok {
		return known, nil
	}

	var all []*chain.Tx
	for page, err := range m.call.sentPages(ctx, since.from, since.height) {
		if err != nil {
			return nil, err
		}
		if page.FirstHeight > l.Loss.EmptyUntil+1 {
			return nil, fmt.Errorf("the node has no transactions below height %d", page.FirstHeight)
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
