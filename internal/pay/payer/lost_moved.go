package payer

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// movedSearch finds lost payments that may already have been made again with another nonce, so that repeating them
// would pay twice. A payment is lost if a recovery has undone its block. There are two cases:
//
// A payment is known only from the archive (the backup, which has the lost blocks), and has expired. If its name was
// retried since, the command line or a library has signed it again with another nonce. The archive has no names, so
// only an equal transaction of the same sender shows that.
//
// A payment is in the outbox, and the user has paid it again under another name with a release up to 0.5.0. Those
// releases had no way to list or repeat lost payments.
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

// paidWithoutNote returns those of [movedSearch.storedWithoutNote] that have the same effect as the lost payment l, and
// became final after its loss. It reads the sender's history only if the outbox has such a candidate.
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

// storedWithoutNote returns the outbox's transactions that the sender of l may have sent after the loss with a release
// up to 0.5.0. Later releases store the chain's losses with each transaction, so these are the ones that lack this loss
// (the "note"), and whose height is unknown or above the lost blocks.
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

// sentAfter returns the transactions that the sender of l has made since the loss: those that are final on the chain,
// and those that the outbox has stored since, which may still become final.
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

// wasLostToo reports whether tx has the nonce and the effect of an archived transaction that was lost together with l.
// It is then the repetition of that transaction, and not l with a new nonce, although the two payments are equal.
func (m *movedSearch) wasLostToo(tx *chain.Tx, l *Lost) bool {
	return slices.ContainsFunc(m.archived, func(a Archived) bool {
		return a.Loss == l.Loss && a.Signed.Tx.Nonce == tx.Nonce && sameEffect(&a.Signed.Tx, tx)
	})
}
