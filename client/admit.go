package client

import (
	"errors"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

var errToItself = errors.New("a transfer with a name to the paying account itself would be a cancellation: " +
	"check To, or send it with 'posnet tx transfer' without --once")

// errNameless refuses a payment's file without its name: nobody can check whether that name was paid as a run.
var errNameless = errors.New("the file lacks the name of its payment: set its field Name to the name under which it was proposed")

// admit returns an error if an order must not be signed or sent: docs/client-rules.md, "New names". Report it only after a
// read has shown the name as open, so that the retry of an earlier payment still finds that.
func (o *order) admit(v *nameView) error {
	if err := o.admitName(v); err != nil {
		return err
	}
	return checkProtocol(v.account, &o.want)
}

func (o *order) admitName(v *nameView) error {
	switch {
	case o.origin == originFile && o.lacksName():
		return errNameless
	case o.origin == originFile || o.origin == originOutbox:
		return nil
	case !o.cancels && settlement.CancelsTicket(&o.want):
		return errToItself
	case o.origin == originFailedNonce || (o.cancels && v.state().Status != StatusUnused):
		return nil
	}
	return settlement.CheckNewName(o.name.Text)
}

// lacksName reports whether only the sender pays in a file, and its name is not known. Another payer need not know it.
func (o *order) lacksName() bool {
	payments := o.want.Payments()
	othersPay := slices.ContainsFunc(payments, func(p chain.Part) bool { return p.From != o.want.From })
	return o.name.Text == "" && !o.cancels && len(payments) > 0 && !othersPay
}
