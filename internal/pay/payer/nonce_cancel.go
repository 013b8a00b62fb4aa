package payer

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/pkg/pause"
)

// cancellation stops a payment with an ordinary nonce, by using that nonce for a transfer to the sender.
type cancellation struct{ *tracked }

// stop cancels a payment, and returns its outcome.
func (p cancellation) stop(ctx context.Context) (*Sent, error) {
	if p.call.order.Expiry.Given {
		p.call.warn("--valid-until has no effect: this cancellation expires with the payment")
	}

	err := errChanged
	for errors.Is(err, errChanged) {
		err = p.beginCancellation(ctx)
	}
	if err != nil {
		return nil, err
	}
	return p.await(ctx, p.call.order.Wait)
}

// await returns the outcome of a payment that is being cancelled. It is an error if the payment is final.
func (p cancellation) await(ctx context.Context, wait bool) (*Sent, error) {
	sent, err := p.settle(ctx, wait)
	switch {
	case sent == nil:
		return nil, err
	case sent.Status == string(settlement.Cancelled):
		return sent, nil
	case sent.Status == string(settlement.Final):
		return sent, AsRefused(fmt.Errorf("payment %s is final since block %d, and cannot be cancelled",
			p.Label(), sent.Height))
	}
	return sent, err
}

// beginCancellation stores that a payment is to be cancelled, so that no call sends or signs it again, and then sends
// the cancellation.
func (p cancellation) beginCancellation(ctx context.Context) error {
	p.call.readLosses(ctx)
	if p.State == settlement.Cancelled {
		return p.reopenIfLost(ctx)
	}
	if p.NeverAccepted() {
		return p.cancelRefused()
	}

	account, err := p.call.nodes.Account(ctx, p.Tx().From, false)
	if err != nil {
		return err
	}
	if account.Height < p.Height && p.State == settlement.Final && !p.mayBeUndone() {
		return fmt.Errorf("payment %s was final in block %d, which no node has", p.Label(), p.Height)
	}
	leavesGap := p.Height > 0 && account.Nonce < p.Tx().Nonce // its block is lost, and later nonces wait for this one

	var cancellation []byte // nil: the outcome is decided already
	if MayStillHappen(account, p.Tx()) || leavesGap {
		if cancellation, err = p.signCancellation(ctx, account); err != nil {
			return err
		}
	}

	before, err := p.markCancelling(cancellation)
	if err != nil || p.State != settlement.Cancelling {
		return err
	}
	p.newOutcome, err = p.sendCancellation(ctx, false)
	if client.NotAccepted(err) && cancellation != nil {
		p.unmarkCancelling(before)
		return AsRefused(fmt.Errorf("payment %s cannot be cancelled: %w", p.Label(), err))
	}
	return nil // settle asks again after any other error
}

// reopenIfLost checks a payment that the outbox has as cancelled, because a recovery may have undone the block of its
// cancellation. If the chain shows it as neither cancelled nor paid, it sets the payment back to cancelling, and
// returns errChanged so that the caller cancels it again.
func (p cancellation) reopenIfLost(ctx context.Context) error {
	found, err := p.call.checkEntry(ctx, p.Entry)
	if err != nil {
		return p.undecided(err)
	}
	if found.state == NameCancelled || found.state == NamePaid {
		return nil
	}

	release, changed := p.lock()
	defer release()
	if changed || p.State != settlement.Cancelled {
		return errChanged
	}
	p.State = settlement.Cancelling
	return cmp.Or(p.store(), errChanged)
}

// cancelRefused cancels a payment that no node has accepted, by only marking it in the outbox. A refused payment does
// not keep its nonce, so another order may have that nonce now, and sending a cancellation could displace that order.
func (p cancellation) cancelRefused() error {
	release, changed := p.lock()
	defer release()
	if changed || !p.NeverAccepted() {
		return errChanged
	}
	p.State = settlement.Cancelled
	return p.store()
}

// signCancellation signs the cancellation. Its fee is that of the order, if one is given. The default, and the minimum,
// is the lowest fee that the network accepts and that replaces the payment in a node's pool.
func (p cancellation) signCancellation(ctx context.Context, account *api.Account) ([]byte, error) {
	displaced := p.Tx().Fee
	occupant, own, err := p.occupant(ctx, account)
	if err != nil {
		return nil, err
	}
	if own && !settlement.IsCancellation(occupant) {
		displaced = occupant.Fee
	}

	if err := p.call.checkSignerSuffices(ctx, account, settlement.Cancellation(p.Tx(), 0)); err != nil {
		return nil, AsRefused(fmt.Errorf("payment %s is not cancelled: %w", p.Label(), err))
	}
	weight := settlement.WeightFor(settlement.Cancellation(p.Tx(), 0), p.call.order.Signer.Key)
	least := max(client.Fee(account)*weight, settlement.ReplacementFee(displaced))
	fee := least
	if p.call.order.Fee != "" {
		if fee, err = p.call.feeOf(account, weight); err != nil {
			return nil, AsRefused(err)
		}
	}
	if fee < least {
		return nil, AsRefused(fmt.Errorf("--fee: cancelling payment %s takes a fee of at least %s POS",
			p.Label(), chain.FormatPOS(least)))
	}

	tx := settlement.Cancellation(p.Tx(), fee)
	if client.Expired(account, tx.ValidUntil) {
		tx.ValidUntil = client.Expiry(account)
	}
	raw, err := p.call.sign(ctx, tx)
	if err != nil {
		return nil, AsRefused(fmt.Errorf("payment %s is not cancelled: %w", p.Label(), err))
	}
	return raw, nil
}

// markCancelling stores a cancellation, which may be nil, and returns the entry's earlier state.
func (p cancellation) markCancelling(cancellation []byte) (before settlement.State, err error) {
	release, changed := p.lock()
	defer release()
	if changed {
		return "", errChanged
	}

	before = p.State
	decided := cancellation == nil && (p.fetched || !before.Open())
	if decided || before == settlement.Cancelled {
		return before, nil
	}
	if errors.Is(p.unwritable, errGone) && (p.fetched || p.Name != "" && p.nameIsFree()) {
		p.unwritable = nil
	}

	p.State = settlement.Cancelling
	if cancellation != nil {
		p.Cancellation = hex.EncodeToString(cancellation)
	}
	return before, p.store()
}

// nameIsFree reports whether the outbox has no entry under the payment's name. That happens if another call has just
// found that the payment failed, and has removed its entry.
func (p cancellation) nameIsFree() bool {
	e, err := p.call.journal.box.Current(p.Entry)
	return e == nil && err == nil
}

// unmarkCancelling undoes markCancelling after the nodes have refused the cancellation, so that the payment continues
// in its earlier state.
func (p cancellation) unmarkCancelling(before settlement.State) {
	release, changed := p.lock()
	defer release()
	if changed || p.State != settlement.Cancelling || before == settlement.Cancelling {
		return
	}

	p.State, p.Cancellation = before, ""
	if p.fetched {
		p.removeOrWarn()
	} else {
		p.storeOrWarn()
	}
}

// occupiedPause is the delay between requests while another payment has the nonce of one that is being cancelled.
const occupiedPause = 500 * time.Millisecond

// sendCancellation sends the stored cancellation, and returns the outcome of the payment that it cancels.
//
// A node reports the outcome of a transaction in answer to its submission. Submitting the payment could make it happen,
// however, so that is done only once it cannot get into a block any more. Until then, the outcome is pending.
func (p cancellation) sendCancellation(ctx context.Context, longPoll bool) (*api.Outcome, error) {
	account, err := p.call.nodes.Account(ctx, p.Tx().From, false)
	if err != nil {
		return nil, err
	}
	// A cancellation normally expires with its payment. One that was signed after a recovery undid a block can be valid
	// for longer, so both expiries are checked.
	signed := cancellationOf(p.Entry)
	if !MayStillHappen(account, p.Tx()) && (signed == nil || !MayStillHappen(account, &signed.Tx)) {
		return p.call.nodes.Put(ctx, p.Raw(), 0)
	}

	occupant, own, err := p.occupant(ctx, account)
	if err != nil {
		return nil, err
	}
	pending := &api.Outcome{Id: p.ID, Status: api.OutcomePending, Height: account.Height}
	if p.Cancellation == "" || occupant != nil && !own { // the other payment will use the nonce
		if longPoll {
			pause.For(ctx, occupiedPause)
		}
		return pending, nil
	}

	o, err := p.call.submit(ctx, p.RawCancellation(), longPoll)
	switch {
	case err != nil:
		return nil, err
	case o.Status == api.OutcomePending:
		pending.MissingNonces = o.MissingNonces
		return pending, nil
	}
	return p.call.nodes.Put(ctx, p.Raw(), 0)
}

// occupant returns the pending transaction that occupies the nonce of a payment, or nil. own means that it is that
// payment, with any fee, or its cancellation.
func (p cancellation) occupant(ctx context.Context, account *api.Account) (tx *chain.Tx, own bool, err error) {
	if rival := p.resendRival(ctx); rival != nil {
		return rival, false, nil
	}
	if account.NextNonce == p.Tx().Nonce {
		return nil, false, nil // the nonce is free
	}
	pending, err := PendingWithNonce(ctx, p.call.nodes, account.Address, p.Tx().Nonce)
	if pending == nil || err != nil {
		return nil, false, err
	}

	tx = settlement.TxOf(pending)
	stored := cancellationOf(p.Entry)
	cancels := settlement.IsCancellation(tx) && tx.ValidUntil == p.Tx().ValidUntil || stored != nil && stored.Tx.ID() == pending.Id
	return tx, cancels || settlement.Equal(tx, p.Tx()) && !p.isOtherPayment(pending), nil
}

// resendRival looks in the outbox for a rival of p: another payment that was signed with the same nonce, and that a
// node has accepted. It sends the rival again, since the current node may lack it, and returns its transaction if that
// may still be pending. Otherwise it returns nil.
func (p *tracked) resendRival(ctx context.Context) *chain.Tx {
	unfinished, _ := p.call.journal.unfinished() // after an error, occupant still checks the node's pool
	for _, other := range unfinished {
		if other.State != settlement.Sent || !slices.ContainsFunc(p.Rivals, other.Has) {
			continue
		}
		o, err := p.call.nodes.Put(ctx, other.Raw(), 0)
		if !client.NotAccepted(err) && (err != nil || o.Status == api.OutcomePending) {
			return other.Tx()
		}
	}
	return nil
}
