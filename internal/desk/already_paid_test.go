package desk_test

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/pay/payer"
)

// payElsewhere pays a cent to the worker, without the desk.
func (o *office) payElsewhere(name, memo string) {
	o.t.Helper()
	r := o.signed(o.made(name, payer.Expiry{}, o.cents(memo)...), o.Alice, o.Bob)
	o.solo.Commit(r.Files()[0].Signed())
}

// payNameless is [office.payElsewhere] by a release up to 0.11.0.
func (o *office) payNameless(name, memo string) {
	o.t.Helper()
	o.solo.Commit(o.signed(o.nameless(name, o.cents(memo)), o.Alice, o.Bob).Files()[0].Signed())
}

func TestApproversAreWarnedOfAnInvoiceThatWasPaidBeforeVersion4(t *testing.T) {
	t.Parallel()
	const notRead, paid = "has not read all earlier payments", "may be a duplicate: the same payee, amount and memo were paid on"
	o := newOfficeOfVersion3(t)
	o.payNameless("one", "Row 1")
	e := o.entry(o.Submit(o.ctx, o.nameless("may", o.cents("row 1", "row 2", "row 3")).Marshal()))
	o.reads(e.Link, notRead, "!"+paid) // a page does not search

	o.must(o.ReadInvoices(o.ctx))
	o.reads(e.Link, "row 1 "+paid, "!"+notRead)

	o.payNameless("three", "row 3")
	before := o.asked.Load()
	o.must(o.ReadInvoices(o.ctx))
	if got := o.asked.Load() - before; got != 1 {
		t.Errorf("following takes %d requests, want 1", got)
	}
	o.reads(e.Link, "row 1 "+paid, "row 3 "+paid, "!row 2 may")

	o.isDown.Store(true)
	if o.ReadInvoices(o.ctx) == nil {
		t.Error("a node that is down has answered")
	}
	o.isDown.Store(false)
	o.reads(e.Link, notRead, "row 1 "+paid)
}

func TestAPaymentBeforeThePeriodIsNotRead(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	o.payNameless("one", "row 1")
	pass := func(d time.Duration) {
		usual := o.solo.Pace
		o.solo.Pace = uint64(d.Milliseconds())
		o.solo.Forge()
		o.solo.Pace = usual
	}
	pass(2 * day)
	o.payNameless("two", "row 2")
	pass(99 * day)
	o.solo.UpgradeToVersion4()

	o.must(o.ReadInvoices(o.ctx))
	o.reads(o.entry(o.ProposeRun(o.ctx, o.payroll("may", 2))).Link, "row 2 may be a duplicate", "!row 1 may", "!rows 1")
}

func TestAnInvoiceThatTheDeskHasPaidGetsOneWarning(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	o.pay(o.entry(o.Submit(o.ctx, o.nameless("may", o.cents("row 1", "row 2")).Marshal())))
	o.solo.UpgradeToVersion4()
	o.must(o.ReadInvoices(o.ctx))

	page := o.page("GET", o.entry(o.ProposeRun(o.ctx, o.payroll("june", 2))).Link)
	if got := strings.Count(page, "the same payee, amount and memo were"); got != 1 || !strings.Contains(page, "“may”") {
		t.Errorf("got %d warnings, want one that names the request", got)
	}
}

func TestAPaymentThatTheChainHasLostIsNoEarlierPayment(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	o.solo.UpgradeToVersion4()
	o.payElsewhere("one", "row 1")
	o.must(o.ReadInvoices(o.ctx))
	o.lose()
	e := o.entry(o.ProposeRun(o.ctx, o.payroll("may", 2)))

	if o.ReadInvoices(o.ctx) == nil {
		t.Error("the cursor has survived the loss")
	}
	o.must(o.ReadInvoices(o.ctx))
	o.reads(e.Link, "!duplicate", "!has not read")
}
