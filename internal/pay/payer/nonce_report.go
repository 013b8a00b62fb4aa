package payer

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// report explains the outcome of a payment that is not open any more. err is that of its last answer.
func (p *tracked) report(state settlement.State, err error) (*Sent, error) {
	sent := sentOf(p, state)
	switch {
	case state == settlement.Final:
		return sent, nil
	case state == settlement.Cancelled && hasOutcome(err): // the cancellation is lost
		sent.Status = string(NameLost)
		return sent, err
	case state == settlement.Cancelled:
		return sent, AsRefused(fmt.Errorf("payment %s was cancelled and did not happen; "+
			"to make it after all, give it another name", p.Label()))
	case state == settlement.Superseded:
		return sent, AsUnknown(fmt.Errorf("payment %s: %w. If so, the payment is made; if not, make it under another name",
			p.Label(), err))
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

// undecided explains an error of the nodes for a payment that one of them may have accepted.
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

// sentOf describes a payment by its last answer.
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
