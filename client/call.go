package client

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/pkg/pause"
)

// ticketCall is one call that pays, sends a file or cancels: docs/client-rules.md, "The steps of a payment".
//
// The chain lets an account use a ticket only once, so signing again cannot pay twice. The risk is in the result: a caller
// that is told "refused" may pay in another way. So only a read of the name can end a call with a refusal, and only if no
// transaction of the name can still become final.
type ticketCall struct {
	*order
	net *Network
	key *signingKey // nil if the call sends an approval file, whose transaction it cannot sign again

	state txState
	held  *stored // the transaction to send; nil before the first signature
	cause error   // why the state is txRefused or txUnsignable

	// view is the last read of the name. Before the first, it has only the account that the Network remembers.
	view *nameView
	// entry is what the outbox has for the name, until the first read has shown whether that matters.
	entry *outboxEntry

	receipt *Receipt // the result, once a step has returned neither a next step nor an error
	wasOpen bool     // the call has seen the payment before it was final, or has made it itself
	delay   delay
}

// txState is what has last happened to the transaction of a call. Whether a node may have accepted it is not part of the
// state: [inFlight] remembers that for all calls.
type txState int

const (
	// txMissing means that the call needs a new transaction: it has none yet, or held has expired.
	txMissing txState = iota
	// txReady means that held is to be sent, or sent again.
	txReady
	// txUnanswered means that a shared submission has called held neither final nor pending. Only a request of the call's
	// own can say why.
	txUnanswered
	// txOvertaken means that a node has called the ticket of held used. A read of the name says what that means.
	txOvertaken
	// txRefused means that the last submission of held has failed with cause. If that is a paid invoice, the nodes have
	// been checked for losses, and held can never become final.
	txRefused
	// txUnsignable means that the signer or the check of the assets has failed with cause. The call signs nothing more.
	txUnsignable
)

// step is a part of a call. It returns the next step, or nil when the call has ended with its receipt or with the error.
type step func(context.Context) (step, error)

// run makes the call, beginning with a step.
func (c *ticketCall) run(ctx context.Context, next step) (_ *Receipt, err error) {
	for next != nil && err == nil {
		next, err = next(ctx)
	}
	if err != nil {
		return nil, c.delay.explain(withoutForeignCause(ctx, err))
	}

	if !c.wasOpen && !c.cancels {
		reportEarlier(ctx, *c.receipt)
	}
	return c.receipt, nil
}

// read reads the name. If that fails, the outcome is unknown, because another machine may have paid.
func (c *ticketCall) read(ctx context.Context) (step, error) {
	view, err := c.net.readName(ctx, c.order)
	if err != nil && c.cause != nil {
		err = fmt.Errorf("%v; %w", c.cause, err)
	}
	if err != nil {
		return nil, unknown(withoutForeignCause(ctx, err))
	}

	c.view = view
	for _, ticket := range []*api.Ticket{view.Own, view.FirstDeal} {
		if ticket.Pending != nil {
			c.net.inFlight.add(settlement.TxOf(&ticket.Pending.Tx)) // it stays valid if this node forgets it
		}
	}

	entry := c.entry
	c.entry = nil
	if entry != nil && !entry.isOverruledBy(view.Own.UsedBy) {
		return c.resume(ctx, entry)
	}
	return c.decide, nil
}

// decide ends the call if the read of the name settles it.
func (c *ticketCall) decide(ctx context.Context) (_ step, err error) {
	if c.cancels && c.key != nil {
		return c.chooseCancellation()
	}

	c.receipt, err = c.net.judge(ctx, c.order, c.held, c.view)
	if c.receipt == nil && err == nil {
		return c.proceed, nil
	}

	// After a lost answer, the first read may show the transaction that this call has signed.
	signedHere := c.receipt != nil && c.held != nil && c.origin == originCaller && c.held.tx.ID() == c.receipt.ID
	c.wasOpen = c.wasOpen || signedHere
	return nil, err
}

// proceed chooses the next step of a call whose name is open.
func (c *ticketCall) proceed(ctx context.Context) (step, error) {
	c.wasOpen = true
	if c.isMadeBy(c.pending()) {
		return c.await, nil
	}
	if awaitsFirstBlock(c.view.account) {
		return c.read, c.net.awaitFirstBlock(ctx, c.want.From)
	}
	if c.origin == originFailedNonce && c.state == txMissing && c.view.account.Protocol == chain.Version3 {
		c.want.Name = nil // an earlier release has begun the name, so it is paid although the chain knows no field
	}
	if err := c.admit(c.view); err != nil {
		return c.fail(ctx, err)
	}

	switch {
	case c.state == txUnsignable:
		return c.fail(ctx, c.cause)
	case c.state == txMissing && c.key == nil:
		return nil, ErrExpired
	case c.state == txMissing || c.needsSignature():
		return c.sign, nil
	case c.state == txRefused:
		return c.fail(ctx, c.cause)
	case c.state == txUnanswered:
		return c.sendAlone, nil
	case c.state == txOvertaken: // the read disagrees, as after a loss
		pause.For(ctx, shortestHold)
	}
	return c.send, nil
}

// pending is the transaction that waited with the order's ticket at the last read, or nil.
func (c *ticketCall) pending() *api.Transaction { return c.view.ticket(c.want.Nonce).Pending }

// fail ends a call that cannot continue, and whose name was open at the read just before. A plain error tells the caller
// that the payment was not made, so the outcome is unknown while a transaction of the name can become final.
func (c *ticketCall) fail(ctx context.Context, cause error) (step, error) {
	open := c.view.open
	if c.held == nil {
		// A call that has submitted does not count these: two calls that are both refused would make each other unknown.
		open = slices.Concat(open, c.view.sending)
	}

	if paid := client.RefusedInvoice(&c.want, cause); paid != nil {
		open = slices.DeleteFunc(open, c.sharesInvoices)
		cause = c.net.invoicePaid(ctx, &c.want, paid)
	}
	if c.lacksAccount(cause) {
		cause = fmt.Errorf("%w; if the key is to pay for another account than %s, set For", cause, c.want.From)
	}

	switch {
	case c.cancels && c.key != nil:
		return nil, c.failCancellation(cause, open)
	case len(open) > 0:
		return nil, unknown(cause)
	}
	return nil, cause
}

// lacksAccount reports whether a payment was refused because the key's own account is empty. The caller may have meant an
// account that lists the key.
func (c *ticketCall) lacksAccount(refusal error) bool {
	paysForItself := c.key != nil && c.key.address == c.want.From && !c.cancels
	return paysForItself && c.view.account.Balance == 0 && client.Code(refusal) == string(chain.RefusedBalance)
}

// needsSignature reports whether the call can improve the held transaction by signing it again.
func (c *ticketCall) needsSignature() bool {
	if _, isPaid := client.PaidAt(c.cause); isPaid || c.key == nil {
		return false
	}

	held := decoded(c.held.raw)
	belowMinimum := held.Tx.Fee < client.Fee(c.view.account)*held.Weight()
	isOutbid := c.cancels && held.Tx.Fee < c.neededFee()
	ofOtherKey := c.state == txRefused && held.Signers()[0].Key != c.key.address // that key may have been replaced
	return belowMinimum || isOutbid || ofOtherKey
}

// neededFee is the fee of a transaction that the call signs now.
func (c *ticketCall) neededFee() uint64 {
	return c.leastFee(c.view, settlement.WeightFor(&c.want, c.key.address))
}

// sign signs a new transaction, or the held one with a higher fee. All have one ticket, so at most one becomes final.
func (c *ticketCall) sign(ctx context.Context) (step, error) {
	var err error
	tx := new(c.want)
	if c.state == txMissing {
		tx.Fee, tx.ValidUntil = c.neededFee(), client.Expiry(c.view.account)
		err = c.confirmAssets(ctx, c.net.assetNames)
	} else {
		tx.Fee, tx.ValidUntil = max(c.neededFee(), settlement.ReplacementFee(c.held.tx.Fee)), c.held.tx.ValidUntil
	}
	if c.cancels {
		tx = settlement.WithoutPOS(tx, uint64(c.view.account.Balance), c.net.validator)
	}

	var raw []byte
	if err == nil {
		raw, err = c.key.signTx(ctx, c.net.genesis, tx)
	}
	if err != nil {
		c.state, c.cause = txUnsignable, err
		return c.read, nil //nolint:nilerr // the read decides, because another machine may have paid
	}

	c.held = &stored{raw: raw, tx: tx}
	c.state, c.cause = txReady, nil
	return c.send, nil
}

// send submits the held transaction, in one request with those of concurrent calls if there are any.
func (c *ticketCall) send(ctx context.Context) (step, error) { return c.submit(ctx, c.net.pollShared) }

// sendAlone is send with a request of the call's own.
func (c *ticketCall) sendAlone(ctx context.Context) (step, error) {
	return c.submit(ctx, c.net.pollAlone)
}

func (c *ticketCall) submit(ctx context.Context, poll func(context.Context, *stored) (*api.Outcome, error)) (step, error) {
	seen := c.net.survey.mark()
	outcome, err := poll(ctx, c.held)
	c.delay.note(outcome)
	c.state, c.cause = txReady, nil

	if err != nil {
		return c.afterFailure(ctx, err, seen)
	}

	ticket := ticketOf{c.want.From, c.want.Nonce}
	switch {
	case outcome.Status == api.OutcomeExpired:
		c.state = txMissing
		c.net.inFlight.drop(ticket, func(tx *chain.Tx) bool { return expiresBy(tx, c.held.tx.ValidUntil) })
	case outcome.Status == api.OutcomeFinal && !c.cancels:
		c.net.inFlight.drop(ticket, func(tx *chain.Tx) bool { return belongsTo(c.name, tx) })
		c.receipt, c.wasOpen = &Receipt{ID: outcome.Id, Height: settlement.UseOf(outcome).Height}, true
		return nil, nil
	case outcome.Status != api.OutcomePending: // also a final cancellation: the record says whether a run had begun
		c.state = txOvertaken
	case ctx.Err() != nil:
		return nil, unknown(fmt.Errorf("it is not final yet: %w", context.Cause(ctx)))
	case !c.cancels: // a cancellation reads, because it may have to outbid a payment that has arrived since
		c.wasOpen = true
		return c.send, nil
	}
	return c.read, nil
}

// afterFailure returns the step after a submission without an outcome. seen is the loss mark from before it.
func (c *ticketCall) afterFailure(ctx context.Context, err error, seen api.LossMark) (step, error) {
	_, isPaid := client.PaidAt(err)
	switch {
	case ctx.Err() != nil:
		return nil, unknown(err)
	case errors.Is(err, errUnanswered):
		c.state = txUnanswered
	case client.Garbled(err):
	case isPaid && c.net.survey.outdates(ctx, seen): // a recovery may have undone the payment of the invoice
	case isPaid:
		c.net.inFlight.drop(ticketOf{c.want.From, c.want.Nonce}, c.sharesInvoices)
		c.state, c.cause = txRefused, err
		c.addFieldToPayAgain()
	default:
		c.state, c.cause = txRefused, err
	}
	return c.read, nil
}

// await polls the pending transaction that makes the order's payments, which waits a short time for its outcome. A pool
// holds only one transaction for a ticket, so the call's own would not help.
func (c *ticketCall) await(ctx context.Context) (step, error) {
	pending := settlement.SignedOf(&c.pending().Tx)
	rival := &stored{raw: chain.Encode(pending), tx: &pending.Tx}
	outcome, err := c.net.pollShared(ctx, rival)
	if errors.Is(err, errUnanswered) {
		outcome, err = c.net.pollAlone(ctx, rival)
	}
	c.delay.note(outcome)

	if err != nil || outcome.Status == api.OutcomeExpired { // the node may list it as pending until its next block
		pause.For(ctx, shortestHold)
	}
	if ctx.Err() != nil {
		return nil, unknown(fmt.Errorf("transaction %s is not final yet: %w", rival.tx.ID(), context.Cause(ctx)))
	}
	return c.read, nil
}
