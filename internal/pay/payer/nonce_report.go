package payer

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// report returns the result of a payment with an ordinary nonce whose state is settled, so that there is nothing more
// to wait for. err is the error that came with that state, or nil. The returned error tells the user whether to pay
// again.
func (p *tracked) report(state settlement.State, err error) (*Sent, error) {
	sent := sentOf(p, state)
	switch {
	case state == settlement.Final:
		return sent, nil
	case state == settlement.Cancelled && hasOutcome(err): // the chain lacks the cancellation, as after a recovery
		sent.Status = string(NameLost)
		return sent, err
	case state == settlement.Cancelled:
		return sent, AsRefused(fmt.Errorf("payment %s was cancelled and did not happen; "+
			"to make it after all, give it another name", p.Label()))
	case state == settlement.Superseded:
		return sent, AsUnknown(fmt.Errorf("payment %s: %w. Count the payment as made, "+
			"unless you know that this transaction was meant for another one", p.Label(), err))
	case p.Foreign:
		return sent, AsRefused(fmt.Errorf("transaction %s has failed without a cancellation, "+
			"so the program that sent it may sign the payment again", p.ID))
	case p.Name == "" && errors.Is(p.unwritable, errGone):
		return sent, AsUnknown(fmt.Errorf("transaction %s failed, and another command that waited for it may have paid again: "+
			"see 'posnet query history'", p.ID))
	}

	sent.PayAgain = true
	next := "pay again"
	if p.call.order.Expiry.Given && sent.Status == api.OutcomeExpired {
		next += ", with a later --valid-until; a number without a unit is a block height"
	}
	err = fmt.Errorf("payment %s did not happen, and cannot any more: %s", p.Label(), next)
	return sent, AsFailed(err)
}

// undecided wraps the error of a call that cannot learn the outcome of its payment. A node may have accepted the
// transaction, so the outcome is [Unknown], and the message says how to continue.
func (p *tracked) undecided(err error) error {
	next := p.nextStep()
	if client.Code(err) == string(chain.RefusedFee) {
		next += " --key-file FILE, which raises the fee to the network's minimum"
	}
	return AsUnknown(fmt.Errorf("%w; it is not known whether the payment happens; %s", err, next))
}

// nextStep is what to do about a payment whose outcome is not known.
func (p *tracked) nextStep() string {
	switch {
	case p.call.order.NextStep != "":
		return p.call.order.NextStep
	case p.call.journal.box == nil:
		return fmt.Sprintf("ask with: posnet query tx %s", p.ID)
	}
	return "continue with: " + p.call.engine.ResumeCommand(p.Label())
}

// sentOf describes a payment for the caller, with the details of the last answer that a node gave about it.
func sentOf(p *tracked, state settlement.State) *Sent {
	sent := describe(p.Tx(), string(state))
	sent.Name = p.Name
	sent.Request = p.Request
	sent.Earlier = state == settlement.Final && !p.seenUnfinished

	o := p.lastOutcome
	switch {
	case state == settlement.Final && o != nil && o.Status != api.OutcomePending:
		paid := settlement.Paid(o)
		sent.ID, sent.Height, sent.Fee = paid.Id, paid.Height, paid.Tx.Fee
		sent.Asset = paid.Asset
	case state == settlement.Final:
		sent.Height = p.Height
	case o != nil && state != settlement.Cancelled && state != settlement.Cancelling:
		sent.Status, sent.MissingNonces = o.Status, o.MissingNonces
	case o != nil && state == settlement.Cancelling:
		sent.MissingNonces = o.MissingNonces
	}
	return sent
}
