package request

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/approval"
)

// Err says why the request is not final, or is nil. It carries its outcome.
func (o *Opened) Err() error { return o.ErrFor(audience.Terminal) }

// ErrFor is [Opened.Err] for any audience.
func (o *Opened) ErrFor(reader audience.Audience) error {
	if o.Status == Final {
		return nil
	}
	return o.Classify(o.whyNotFinal(reader))
}

func (o *Opened) whyNotFinal(reader audience.Audience) error {
	name := o.request.name
	if o.request.IsCancellation() {
		name = o.request.PaymentName()
	}
	name = cmp.Or(name, "without a name")
	at := slices.IndexFunc(o.Deals, func(d Deal) bool { return d.Status == o.Status })

	switch {
	case o.Status == Incomplete:
		var missing []string
		for _, m := range o.Missing {
			missing = append(missing, m.String())
		}
		return payer.AsUnknown(fmt.Errorf("the request %s waits for approvals: %s", name, strings.Join(missing, "; ")))
	case o.IsOpen():
		return payer.AsUnknown(fmt.Errorf("the request %s is not final yet", name))
	case o.Status == Unknown:
		return payer.AsUnknown(fmt.Errorf("transaction %s has used a name of the request %s in block %d, and no node that was "+
			"asked still has it: ask one that keeps that block", o.Deals[at].UsedBy, name, o.Deals[at].Height))
	case o.request.IsCancellation() && o.Status == Expired:
		return fmt.Errorf("payment %s is not cancelled: the cancellation has expired; cancel it again", name)
	case o.request.IsCancellation() && o.request.hasField():
		return fmt.Errorf("payment %s is paid, and cannot be cancelled. If it is a run that a release up to 0.11.0 has begun, "+
			"it may have unpaid deals: cancel it again to stop those", name)
	case o.request.IsCancellation():
		return fmt.Errorf("payment %s is paid, and cannot be cancelled", name)
	case o.Status == Expired:
		return payer.AsFailed(fmt.Errorf("the request %s has expired: propose it again under the same name", name))
	case o.Status == Cancelled && o.request.hasField() && o.Count(Incomplete, Complete, Pending) > 0:
		return payer.AsUnknown(fmt.Errorf("a release up to 0.11.0 has cancelled only one deal of %s, and others can still be paid: "+
			"cancel the whole name before you pay any row in another way", name))
	case o.Status == Cancelled:
		return fmt.Errorf("payment %s was cancelled; to make what is unpaid after all, give that another name", name)
	case o.Deals[at].Height == 0:
		return errors.New("the request can never be sent: the account's keys have changed since it was made")
	}
	return fmt.Errorf("a name of the request %s was used for something else, in block %d: %s, "+
		"and use a new name only for what is unpaid", name, o.Deals[at].Height, reader.LookUp(o.Deals[at].UsedBy))
}

// Classify gives an error, which must not be nil, its outcome. That is unknown if rows are or may be paid, because any other
// would tell a script that none is.
func (o *Opened) Classify(err error) error {
	if o.Status == Final {
		return payer.OrUndecided(err)
	}
	if o.PaidRows > 0 {
		return payer.AsPartlyPaid(err, fmt.Sprintf("%d of %d rows are paid", o.PaidRows, o.Rows))
	}

	result := o.tracker.engine.Classify(err, payer.Subject{})
	switch {
	case result.Outcome == payer.Unknown:
	case slices.ContainsFunc(o.Deals, func(d Deal) bool { return d.Status == Pending || d.contested }):
		return payer.AsUnknown(fmt.Errorf("%v; a transaction with this name may still become final", err))
	case o.tracker.engine.MayHaveSent(o.sender, o.unusedFiles()...):
		return payer.AsPartlyPaid(err, "a transaction with this name was sent earlier from this machine, and may still become final")
	}
	return result.Err
}

// unusedFiles returns the files that no block has decided.
func (o *Opened) unusedFiles() (files []*approval.File) {
	for i, deal := range o.Deals {
		if deal.Height == 0 {
			files = append(files, o.request.files[i])
		}
	}
	return files
}

// Differences continues a sentence about another request of the same name with what distinguishes it from this one, in
// parentheses. It is "" if there is no difference to tell.
func (o *Opened) Differences(other *Request) string {
	if o.request.IsCancellation() || other.IsCancellation() {
		return ""
	}
	if len(other.files) != len(o.request.files) {
		return fmt.Sprintf(" (its number of payments is %d, not %d)", other.Rows(), o.request.Rows())
	}

	for i, file := range o.request.files {
		text := o.tracker.engine.Differences(&other.files[i].Tx, &file.Tx)
		if text != "" && i > 0 {
			return fmt.Sprintf(" in deal %d%s", i+1, text)
		}
		if text != "" {
			return text
		}
	}
	if !slices.Equal(o.request.AgainRows(), other.AgainRows()) {
		return " (it differs in the invoices that it pays again)"
	}
	return ""
}
