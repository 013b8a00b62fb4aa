package desk_test

import (
	"testing"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
)

func TestANewPaymentOrRunCannotTakeTheNameOfAFirstDeal(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.refused(failure(o.ProposePayment(o.ctx, o.invoice("INV-7#1", "1"))), desk.CodeInvalid, "is reserved")
	o.refused(failure(o.ProposeRun(o.ctx, o.payroll(" INV-7#1 ", 2))), desk.CodeInvalid, "is reserved")

	o.propose("Order")
	o.propose("Order #1")
	o.lists("Order Order #1", "")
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

func TestAWaitingRequestIsFoundUnderANameThatANewOneCannotHave(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.entry(o.Submit(o.ctx, o.firstDeal("may").Marshal()))

	err := failure(o.ProposePayment(o.ctx, o.invoice("may#1", "1")))
	o.refused(err, deskapi.CodeNameWaits)
	if link := desk.ErrorOf(err).Link; link != e.Link {
		t.Errorf("the refusal links to %q, want %q", link, e.Link)
	}
}
