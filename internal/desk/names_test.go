package desk_test

import (
	"testing"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/request"
)

func TestAPaymentWithTheNameOfADealIsNoPartOfThatRun(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	payment, run := o.propose("INV-7#1"), o.run("INV-7", 2)
	o.lists("INV-7#1 INV-7", "")

	cancellation := o.entry(o.ProposeCancellation(o.ctx, payment.ID))
	o.reads(cancellation.Link, "Cancel INV-7#1", "Stops 1.00")
	o.reads(run.Link, "!has been proposed")
	o.pay(cancellation)
	o.is(payment, request.Cancelled)

	o.pay(run)
	o.hasPaid(2)
	o.hasHistory("name=INV-7", "INV-7 Paid 2", "Cancel INV-7#1 Done 1", "INV-7#1 Cancelled 1")
}

func TestANameInOtherCapitalsDoesNotPayItsInvoiceAgain(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	payment := o.invoice("acme-1", "1")
	payment.Memo = ""
	o.pay(o.entry(o.ProposePayment(o.ctx, payment)))

	payment.Name = "ACME-1"
	o.refused(failure(o.ProposePayment(o.ctx, payment)), deskapi.CodeInvoicePaid)
}

func TestOnVersion3TheDeskBeginsNothingAndEndsWhatExists(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	o.refused(failure(o.ProposePayment(o.ctx, o.invoice("rent", "1"))), desk.CodeInvalid, "version 4")
	o.refused(failure(o.ProposeRun(o.ctx, o.payroll("may", 2))), desk.CodeInvalid, "version 4")

	o.pay(o.entry(o.Submit(o.ctx, o.nameless("june", o.cents("a"), o.cents("b")).Marshal())))
	stopped := o.entry(o.Submit(o.ctx, o.nameless("july", o.cents("c"), o.cents("d")).Marshal()))
	o.pay(o.entry(o.ProposeCancellation(o.ctx, stopped.ID)))
	o.is(stopped, request.Cancelled)
	o.hasPaid(2)
}

func TestASecondVersionOfANameIsToldWhatDiffers(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.propose("rent")
	o.refused(failure(o.ProposePayment(o.ctx, o.invoice("rent", "2"))), deskapi.CodeNameWaits, "its amount is 1.00", "not 2.00")
	o.refused(failure(o.ProposeRun(o.ctx, o.payroll("rent", 101))), deskapi.CodeNameWaits, "payments is 1, not 101")
}

func TestAPaymentNeedsItsAsset(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	payment := o.invoice("rent", "1")
	payment.Asset = ""
	o.refused(failure(o.ProposePayment(o.ctx, payment)), desk.CodeInvalid, "the asset is missing")
}

func TestTheCancellationOfALoneDealShowsWhatItStops(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	run := o.run("may", 102)
	o.dir = t.TempDir() // a desk that has only the deal
	o.restart()
	deal := o.entry(o.Submit(o.ctx, run.Opened.Request().Files()[1].Marshal()))

	o.reads(o.entry(o.ProposeCancellation(o.ctx, deal.ID)).Link, "Cancel may", "Stops 0.02")
}
