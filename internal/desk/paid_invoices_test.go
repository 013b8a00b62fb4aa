package desk_test

import (
	"encoding/base64"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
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

// pass forges a block after some time.
func (o *office) pass(d time.Duration) {
	usual := o.solo.Pace
	o.solo.Pace = uint64(d.Milliseconds())
	o.solo.Forge()
	o.solo.Pace = usual
}

// isHeldUp checks that the desk does not send a complete request, because of a paid invoice.
func (o *office) isHeldUp(e *desk.Entry) {
	o.t.Helper()
	o.settle()
	if held := o.is(e, request.Complete); held.RefusalCode != deskapi.CodeInvoicePaid {
		o.t.Errorf("got %+v, want a request that is held up for its invoice", held.Item)
	}
}

func TestAnInvoiceFromBeforeVersion4StopsAnUploadWithinThePeriod(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	o.payNameless("one", "row 1")
	o.pass(2 * day)
	o.payNameless("two", "ROW 2")
	o.pass(99 * day)
	o.solo.UpgradeToVersion4()

	run := o.payroll("may", 3)
	o.refused(failure(o.ProposeRun(o.ctx, run)), deskapi.CodeInvoicePaid, "signed: line 3: ", "with 0.01", "“Leave out paid rows”")
	run.SkipPaid = true
	if e := o.entry(o.ProposeRun(o.ctx, run)); e.Rows != 2 {
		t.Errorf("the request has %d rows, want 2", e.Rows)
	}

	o.pass(2 * day)
	o.entry(o.ProposeRun(o.ctx, o.payroll("june", 3)))
}

func TestWaitingRequestsOfVersion3AreStoppedByWhatWasPaidBeforeTheSwitch(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	waiting := o.entry(o.Submit(o.ctx, o.nameless("may", o.cents("a"), o.cents("b")).Marshal()))
	complete := o.entry(o.Submit(o.ctx, o.nameless("june", o.cents("c"), o.cents("b")).Marshal()))
	o.approve(complete, o.Alice, o.Bob)
	o.payNameless("one", "b")
	o.solo.UpgradeToVersion4()

	o.refused(o.tryApproval(waiting, o.Alice), deskapi.CodeInvoicePaid, "row 2: ", "cancel the run")
	o.isHeldUp(complete)
	o.hasPaid(1)
}

func TestApproversAreWarnedOfBlocksThatNoNodeHas(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	o.solo.UpgradeToVersion4()
	o.solo.Prune(o.solo.Forge())

	e := o.entry(o.ProposeRun(o.ctx, o.payroll("may", 2)))
	o.reads(e.Link, "so an invoice may already be paid")
	if o.item(e).MissingBefore.IsZero() {
		t.Error("the JSON does not say that blocks are missing")
	}
	o.pay(e)
	o.reads(e.Link, "What approvers were warned of", "so an invoice may already be paid")
}

func TestAPaymentThatTheChainHasLostIsNoEarlierPayment(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.payElsewhere("one", "row 1")
	run := o.payroll("may", 2)
	o.refused(failure(o.ProposeRun(o.ctx, run)), deskapi.CodeInvoicePaid)

	o.lose()
	run.SkipPaid = true
	if e := o.entry(o.ProposeRun(o.ctx, run)); e.Rows != 2 {
		t.Errorf("the request has %d rows, want both", e.Rows)
	}
}

func TestASingleNamelessPaymentOfAPaidInvoiceIsSentOnlyIfAnApproverWasWarned(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	submit := func(name string) *desk.Entry {
		return o.entry(o.Submit(o.ctx, o.nameless(name, o.cents("rent")).Marshal()))
	}
	both := []*desk.Entry{submit("may"), submit("june")}
	for _, e := range both {
		o.approve(e, o.Alice, o.Bob)
	}
	o.settle()
	o.hasPaid(1)
	if o.entry(o.Get(o.ctx, both[0].ID)).Status == request.Final {
		slices.Reverse(both)
	}
	o.isHeldUp(both[0])

	warned := submit("july")
	o.reads(warned.Link, `the invoice "rent"`, "Approve with")
	o.pay(warned)
	o.hasPaid(2)
}

func TestTheFormLeavesOutPaidRowsAndKeepsTheWarningsOfTheOthers(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.payElsewhere("one", "a")
	const file = "to,amount,memo,status\nThe worker,0.01,a,Paid\nThe worker,0.01,b,Open\nThe worker,0.01,c,on hold\n"
	form := url.Values{
		"name": {"may"}, "content": {base64.RawURLEncoding.EncodeToString([]byte(file))}, "control-total": {"0.03"}, "skip-paid": {"on"},
	}

	_, e := o.post("/upload", form)
	o.reads(e.Link, "skipped line 2: already paid", "with 1 skipped row")
	if warnings := e.FileWarnings(); e.Rows != 2 || len(warnings) != 1 || warnings[0].Rows != "2" {
		t.Errorf("got %d rows with the warnings %+v, want 2, and one about the second", e.Rows, warnings)
	}
	if _, repeated := o.post("/upload", form); repeated.ID != e.ID {
		t.Error("the repetition has entered another request")
	}
	o.pay(e)

	form.Set("name", "june")
	text, _ := o.post("/upload", form)
	o.says(text, "the name stays unused", "skipped lines 2 to 4")
	o.hasPaid(3)
}

func TestTheRestOfAHeldUpRunLacksOnlyWhatOthersHavePaid(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	run := o.payroll("may", 102)
	run.CSV = append(run.CSV, "The worker,0.01,row 1\n"...) // the second half of an invoice
	e := o.entry(o.ProposeRun(o.ctx, run))
	o.payFirstDeal(e)
	o.approve(e, o.Alice, o.Bob)
	o.payElsewhere("one", "row 101")
	o.isHeldUp(e)

	o.pay(o.entry(o.ProposeCancellation(o.ctx, e.ID)))
	o.reads(e.Link, "Leave out paid rows")
	o.refused(failure(o.ProposeRest(o.ctx, e.ID, nil, "", true)), deskapi.CodeInvoicePaid, "signed: line 103: ")
	_, rest := o.post(e.Link+"/rest", url.Values{"skip-paid": {"on"}, "pay-again": {"The worker,row 1"}})
	o.pay(rest)
	o.hasPaid(103)
}

func TestARunThatLacksFundsSaysHowMuch(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	tooMuch := append(o.cents("b"), o.Acme.Gives(o.Worker, 1<<40, o.EuroID, "c"))
	e := o.entry(o.Submit(o.ctx, o.nameless("may", o.cents("a"), tooMuch).Marshal()))
	o.approve(e, o.Alice, o.Bob)
	o.settle()
	o.reads(e.Link, "Held up", "once the money is there", "!insufficient_balance")
}

func TestAFileUnderLastMonthsNameIsToldToTakeItsOwn(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.pay(o.entry(o.ProposeRun(o.ctx, o.payroll("may", 2))))
	run := o.payroll("may", 0)
	run.CSV = append(run.CSV, "The worker,0.01,new\n"...)
	o.refused(failure(o.ProposeRun(o.ctx, run)), desk.CodeInvalid, "Unpaid: line 2.", "a name of its own", "“Leave out paid rows”")
}

func TestTwoCommandsCannotCompleteARequestPastItsWarnings(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	r, undecided := o.wage("may"), payroll.Report{Undecided: true}
	e := o.entry(o.SubmitWithReport(o.ctx, o.signed(r, o.Alice).Marshal(), undecided))
	o.refused(failure(o.SubmitWithReport(o.ctx, o.signed(r, o.Bob).Marshal(), undecided)), desk.CodeInvalid, "would complete")
	o.is(e, request.Incomplete)

	o.entry(o.SubmitWithReport(o.ctx, o.signed(r, o.Bob).Marshal(), payroll.Report{}))
	o.is(e, request.Complete)
}
