package payer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/settlement"
)

// lockedRequestTimeout limits a request to the nodes while this call holds a lock for which others may wait.
const lockedRequestTimeout = 8 * time.Second

var (
	errLockedTimeout = fmt.Errorf("no answer within %s", lockedRequestTimeout)
	errNonceTaken    = errors.New("another command took the nonce while the transaction was signed")
)

// newPayment is an order that is about to get an ordinary nonce, the account's next number. It has no name, or a reusable
// one, which only the outbox ties to that nonce. Once its transaction is stored there, the payment is a [tracked].
type newPayment struct{ *call }

func (d newPayment) prepareAndBegin(ctx context.Context) (*tracked, error) {
	if d.order.Prepare != nil {
		account, err := d.nodes.Account(ctx, d.order.Tx.From, false)
		if err != nil {
			return nil, err
		}
		if err := needVersion3(account); err != nil {
			return nil, err
		}
		if err := d.prepare(ctx); err != nil {
			return nil, err
		}
	}
	return d.begin(ctx)
}

// begin returns the payment of this name that was begun earlier, or else signs, stores and sends a new one. While no
// node answers, it releases the locks between its attempts.
func (d newPayment) begin(ctx context.Context) (*tracked, error) {
	for {
		if p, err := d.findExisting(); p != nil || err != nil {
			return p, err
		}

		p, err := d.create(ctx)
		again := errors.Is(err, errLockedTimeout) || errors.Is(err, errNonceTaken)
		if !again || ctx.Err() != nil {
			return p, err
		}
	}
}

// findExisting returns the stored payment of the order's name, or nil.
func (d newPayment) findExisting() (*tracked, error) {
	s := d.journal.nameStatus(d.order.Tx.From, d.order.Name)
	switch {
	case s.entryErr != nil:
		return nil, s.entryErr
	case s.entry == nil:
		return nil, refuseLibrary(s)
	}
	if err := d.refuseOtherPayment(s.entry); err != nil {
		return nil, err
	}
	return &tracked{call: d.call, Entry: s.entry, signer: d.order.Signer}, nil
}

// create signs under the lock of the account, so that a slow signer holds up no other account.
func (d newPayment) create(ctx context.Context) (*tracked, error) {
	lockAccount := func(box *outbox.Box) (func(), error) { return box.LockAccount(ctx, d.order.Tx.From) }
	release, err := d.journal.lockForNew(lockAccount)
	if errors.Is(err, outbox.ErrBusy) {
		return nil, fmt.Errorf("nothing was sent: another payment from %s is waiting for its signer or a node: %w",
			d.order.Tx.From, context.Cause(ctx))
	}
	if err != nil {
		return nil, err
	}
	defer release()
	if p, err := d.findExisting(); p != nil || err != nil {
		return p, err
	}

	inFlight, unreadable := d.journal.unfinished()
	if unreadable != nil {
		d.warn("%v", unreadable)
	}
	tx, err := d.complete(ctx, inFlight)
	if err != nil {
		return nil, err
	}
	raw, err := d.sign(ctx, tx)
	if err != nil {
		return nil, err
	}

	e := outbox.New(d.order.Name, d.genesis, tx, raw)
	e.Request = d.order.Summary
	e.Losses = d.losses
	return d.storeAndSend(ctx, e, inFlight)
}

// storeAndSend stores a new entry and sends it once. inFlight are the unfinished entries from before it was signed.
func (d newPayment) storeAndSend(ctx context.Context, e *outbox.Entry, inFlight []*outbox.Entry) (*tracked, error) {
	release, err := d.journal.lockForNew((*outbox.Box).Lock)
	if err != nil {
		return nil, err
	}
	defer release()

	// Look the name up once more, under the lock that covers the write.
	if p, err := d.findExisting(); p != nil || err != nil {
		return p, err
	}
	if err := d.checkUnique(e); err != nil {
		return nil, err
	}
	if err := d.claimNonce(e, inFlight); err != nil {
		return nil, err
	}

	p := &tracked{call: d.call, Entry: e, signer: d.order.Signer, choseNonce: d.order.Nonce == 0, seenUnfinished: true}
	if err := p.store(); err != nil {
		if err := d.journal.unavailable(err); err != nil {
			return nil, err
		}
	}
	p.sendFirst(ctx)
	if d.order.Nonce != 0 && p.Name == "" && p.State == settlement.Sent {
		d.mergeRaised(p)
	}
	return p, nil
}

// mergeRaised handles a caller that has raised a fee by hand: p has no name, and repeats an unfinished payment with the
// same nonce and expiry. It merges p into that payment's entry. With two entries, a failure would be reported twice, and
// the user might pay both again. The caller holds the lock.
func (d newPayment) mergeRaised(p *tracked) {
	unfinished, _ := d.journal.unfinished() // create has reported unreadable entries
	for _, original := range unfinished {
		old, raised := original.Tx(), p.Tx()
		sameNonce := original.ID != p.ID && old.From == raised.From && old.Nonce == raised.Nonce
		if !sameNonce || !original.State.Pursued() || !settlement.SameExpiry(old, raised) || !settlement.Equal(old, raised) {
			continue
		}

		original.Replace(raised, p.Raw())
		original.State = settlement.Sent
		if err := d.journal.box.Put(original); err != nil {
			return // both entries stay
		}
		p.removeOrWarn()
		p.Entry = original
		return
	}
}

// checkUnique fails if the outbox has a final payment with the very same transaction as e. The nodes would report e as
// final too, although the money has moved only once. An expiry is normally partly random, so this can happen only if the
// caller has set the expiry, and the nonce was set too or came from a node that lags.
func (d newPayment) checkUnique(e *outbox.Entry) error {
	if d.journal.box == nil || !d.order.Expiry.Given {
		return nil
	}
	resentByHand := e.Name == "" && d.order.Nonce != 0
	if resentByHand {
		return nil
	}
	for _, other := range d.journal.box.WithID(e.ID) {
		if other.State != settlement.Final || other.Genesis != d.genesis {
			continue
		}
		return fmt.Errorf("the very same transaction, %s, has paid %s in block %d: ask a node that has that block, "+
			"or leave --nonce and --valid-until to this command", e.ID, other.Label(), other.Height)
	}
	return nil
}

// claimNonce checks the nonce of e against the unfinished entries of the outbox. inFlight are those that existed before
// e was signed.
//
// If the call chose the nonce, and an entry that is not among inFlight has it too, another command has taken it
// meanwhile: claimNonce fails with errNonceTaken, and begin retries. If that entry is among inFlight, as a refused
// payment may be, both entries record each other as rivals: different payments with one nonce. When one becomes final,
// the other is then known to have failed, even if their contents are equal.
func (d newPayment) claimNonce(e *outbox.Entry, inFlight []*outbox.Entry) error {
	unfinished, _ := d.journal.unfinished() // create has reported unreadable entries
	for _, other := range unfinished {
		if other.Tx().From != e.Tx().From || other.Tx().Nonce != e.Tx().Nonce {
			continue
		}

		known := slices.ContainsFunc(inFlight, func(k *outbox.Entry) bool { return other.Has(k.ID) })
		switch {
		case other.Has(e.ID):
			return fmt.Errorf("the very same transaction, %s, was sent before: leave --nonce or --valid-until to this command",
				e.ID)
		case d.order.Nonce != 0: // it may be meant to take the place of the other
			if other.State == settlement.Sent && !settlement.Equal(other.Tx(), e.Tx()) {
				d.warn("nonce %d is that of payment %s, which differs: only one of the two can happen",
					d.order.Nonce, other.Label())
			}
			continue
		case !known:
			return errNonceTaken
		}

		e.Rivals = append(e.Rivals, other.ID)
		other.Rivals = append(other.Rivals, e.ID)
		rival := &tracked{call: d.call, Entry: other}
		rival.storeOrWarn()
	}
	return nil
}
