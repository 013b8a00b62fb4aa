package payer

import (
	"cmp"
	"errors"
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// slot is a nonce or ticket of an account, which one transaction can use.
type slot struct {
	from  chain.Address
	nonce uint64
	tag   chain.Tag // only where names must be told apart
}

func slotOf(tx *chain.Tx) slot { return slot{from: tx.From, nonce: tx.Nonce} }

// nameSlotOf identifies the name of a transaction with the field.
func nameSlotOf(tx *chain.Tx) slot { return slot{from: tx.From, tag: settlement.FieldOf(tx).Tag} }

// suspects returns the transactions that a loss (final blocks that a recovery has undone) may have removed from the
// chain. It merges two sources: stored are those of the outbox, and s.Archived those of the lost blocks in the backup.
// The caller must still ask the chain about each.
func (s LostSearch) suspects(genesis chain.Hash, stored []*Lost) (all []*Lost) {
	slices.SortStableFunc(stored, func(a, b *Lost) int { return cmp.Compare(len(b.seen()), len(a.seen())) })
	for i, a := range slices.Backward(s.Archived) {
		l := lostOfArchived(genesis, a)
		l.position = i + 1
		stored = append(stored, l)
	}

	var slots []slot
	firstTags := map[slot]chain.Tag{}
	bySlot := map[slot][]*Lost{} // the newest first
	for _, l := range stored {
		at := slotOf(l.Tx)
		if !s.selects(l) {
			continue
		}

		// Two names with one ticket are different payments, and the chain takes both.
		tag := settlement.FieldOf(l.Tx).Tag
		if firstTags[at] = cmp.Or(firstTags[at], tag); tag != firstTags[at] {
			at.tag = tag
		}
		if bySlot[at] == nil {
			slots = append(slots, at)
		}
		bySlot[at] = append(bySlot[at], l)
	}

	for _, at := range slots {
		for _, l := range mergeSlot(bySlot[at]) {
			mayBeUndone := l.archived
			if !l.archived {
				l.Loss, mayBeUndone = lossSince(s.Losses, l.seen(), l.Height)
			}
			if mayBeUndone {
				all = append(all, l)
			}
		}
	}
	return all
}

func (s LostSearch) selects(l *Lost) bool {
	approved := l.record != nil && slices.Contains(s.Accounts, l.record.Account)
	return len(s.Accounts) == 0 || slices.Contains(s.Accounts, l.Tx.From) || approved
}

// mergeSlot reduces the transactions that share one nonce or ticket. It merges a transaction of the archive into an
// earlier element that is the same payment, and drops the payments that were cancelled. If no payment remains, it
// returns the cancellations. Otherwise it returns the payments, and marks all but one as superseded or taken, because
// only one can use the nonce again.
func mergeSlot(newestFirst []*Lost) []*Lost {
	var distinct []*Lost
	for _, l := range newestFirst {
		i := slices.IndexFunc(distinct, func(known *Lost) bool { return l.archived && known.covers(l) })
		if i < 0 {
			distinct = append(distinct, l)
			continue
		}
		known := distinct[i]
		known.inArchive = true
		known.position = cmp.Or(known.position, l.position)
		if known.Height == 0 && known.ID == l.ID && !slices.Contains(known.seen(), l.Loss) {
			known.Height = l.Height
		}
	}

	var payments, cancellations []*Lost
	for _, l := range distinct {
		switch {
		case l.Cancellation:
			cancellations = append(cancellations, l)
		case !slices.ContainsFunc(distinct, func(other *Lost) bool { return other.cancels(l) }):
			payments = append(payments, l)
		}
	}
	if len(payments) == 0 && len(cancellations) > 1 && cancellations[0].record != nil {
		// Each deal of a run stands for its cancellation. Prefer the one that is signed.
		signed := max(0, slices.IndexFunc(cancellations, func(l *Lost) bool { return l.signed != nil }))
		return cancellations[signed : signed+1]
	}
	if len(payments) == 0 {
		return cancellations
	}

	// The newest payment that is known to have been final gets the nonce, or else the newest of all. Once it has used
	// the nonce, the cancelled payments cannot happen either, so their cancellations need not be repeated.
	winner := payments[max(0, slices.IndexFunc(payments, func(l *Lost) bool { return l.Height > 0 }))]
	winner.stopsOther = slices.ContainsFunc(cancellations, func(l *Lost) bool { return l.Height > 0 })
	for _, l := range payments {
		switch {
		case l == winner:
		case l.record != nil:
			l.Status = LostSuperseded
		default:
			l.Status = LostTaken
			l.UsedBy = winner.ID
		}
	}
	return payments
}

// cancels reports whether l is the cancellation of a payment, which has the same nonce. A ticket belongs to one name,
// so any cancellation with it is. An ordinary nonce may have been given to several payments in turn. A cancellation
// copies the expiry of its payment, which identifies that payment. Signing again after a loss can change an expiry, so
// a transaction whose ID is in l's entry counts too.
func (l *Lost) cancels(payment *Lost) bool {
	if !l.Cancellation || l.record != nil {
		return l.Cancellation
	}
	return l.entry.Has(payment.ID) || l.entry.Tx().ValidUntil == payment.Tx.ValidUntil
}

// covers reports whether a transaction with the same nonce is the same payment or cancellation as l.
func (l *Lost) covers(other *Lost) bool {
	switch {
	case l.Cancellation || other.Cancellation:
		return l.ID == other.ID || other.Cancellation && l.cancels(other)
	case l.record != nil:
		return sameEffect(l.Tx, other.Tx)
	}
	return isPaidBy(l.entry, other.Tx)
}

// readOutbox returns all transactions of this chain that a node may have accepted. The error lists unreadable files.
func (e *Engine) readOutbox() (all []*Lost, unreadable error) {
	if e.box == nil {
		return nil, nil
	}

	entries, errEntries := e.box.All()
	for _, entry := range entries {
		if entry.Genesis == e.genesis && !isRefused(entry) {
			all = append(all, lostOfEntry(entry))
		}
	}
	records, errRecords := e.box.Tickets()
	for _, record := range records {
		if record.Genesis == e.genesis && (record.MayHaveHappened() || record.State == settlement.Cancelled) {
			all = append(all, lostOfRecord(record))
		}
	}
	return all, errors.Join(errEntries, errRecords)
}

func lostOfEntry(e *outbox.Entry) *Lost {
	l := &Lost{Name: e.Name, Height: e.Height, entry: e}
	if isUnwanted(e) {
		l.setCancellation(cancellationOf(e), e.Tx())
	} else {
		signed, _ := chain.DecodeTx(e.Raw()) // the outbox has verified it
		l.setSigned(signed)
	}
	return l
}

func lostOfRecord(record *outbox.Ticket) *Lost {
	l := &Lost{Name: record.Name, Height: record.Height, record: record}
	l.setSigned(record.Signed())
	if !isCancelled(record) || l.Cancellation {
		return l
	}

	payment := l.Tx
	l.setCancellation(nil, payment)
	if len(payment.Name) == 0 {
		return l
	}
	if !record.InRun { // its name may be a partner's, so only the field shows the sender's
		field := settlement.FieldOf(payment)
		l.Tx.Name = (&chain.Name{Tag: field.Tag, Also: field.Also}).Encode()
		return l
	}

	run, _, _ := settlement.PayrollOf(record.Name) // it was the run that was cancelled
	l.Name, l.record = run, new(singleClaim(record.Genesis, run).record(record.Account))
	l.record.Genesis, l.record.Height, l.record.Losses = record.Genesis, record.Height, record.Losses
	settlement.NameOf(record.Genesis, run).SetCancellation(l.Tx)
	return l
}

func lostOfArchived(genesis chain.Hash, a Archived) *Lost {
	l := &Lost{Height: a.Height, Loss: a.Loss, archived: true}
	l.setSigned(a.Signed)

	if tx := l.Tx; chain.IsTicket(tx.Nonce) {
		l.record = &outbox.Ticket{Genesis: genesis, Account: tx.From, From: tx.From, Nonce: tx.Nonce, State: settlement.Final}
		l.record.Height = a.Height
		l.record.SetSigned(a.Signed)
		return l
	}
	l.entry = outbox.New("", genesis, l.Tx, chain.Encode(a.Signed))
	l.entry.State = settlement.Final
	l.entry.Height = a.Height
	l.entry.Repeated = true
	return l
}

func (l *Lost) setSigned(signed *chain.SignedTx) {
	l.signed = signed
	l.Tx = &signed.Tx
	l.ID = signed.Tx.ID()
	l.Cancellation = settlement.IsCancellation(l.Tx)
}

// setCancellation makes l the cancellation of a payment. signed is nil if the outbox does not have the signed
// cancellation, as when another machine has sent it. It is then rebuilt from the payment, without a signature or an ID.
func (l *Lost) setCancellation(signed *chain.SignedTx, payment *chain.Tx) {
	if signed != nil {
		l.setSigned(signed)
		return
	}
	l.signed = nil
	l.Tx = settlement.Cancellation(payment, 0)
	l.ID = chain.Hash{}
	l.Cancellation = true
}

// seen returns the losses that were known when the outbox stored the transaction's state. Only other losses can have
// undone it since.
func (l *Lost) seen() api.Losses {
	if l.entry != nil {
		return l.entry.Losses
	}
	return l.record.Losses
}
