package desk_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/web"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/request"
)

// post submits a form of Acme. It returns the text of the answer, or the request to which that leads.
func (o *office) post(path string, form url.Values) (text string, _ *desk.Entry) {
	o.t.Helper()
	form.Set("account", o.Acme.Address.String())
	form.Set("asset", httpapitest.Euro)
	r := httptest.NewRequestWithContext(o.ctx, http.MethodPost, path, strings.NewReader(form.Encode()))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	answer := httptest.NewRecorder()
	web.New(o.Desk, slog.New(slog.DiscardHandler)).ServeHTTP(answer, r)
	if answer.Code != http.StatusSeeOther {
		return html.UnescapeString(markup.ReplaceAllString(answer.Body.String(), " ")), nil
	}

	_, id, err := deskapi.SplitLink("http://localhost/" + strings.TrimLeft(answer.Header().Get("Location"), "./"))
	o.must(err)
	return "", o.entry(o.Get(o.ctx, id))
}

// item returns what the JSON route says about a request.
func (o *office) item(e *desk.Entry) (item deskapi.Item) {
	o.t.Helper()
	o.must(json.Unmarshal([]byte(o.page("GET", deskapi.RequestsPath+"/"+e.ID.String())), &item))
	return item
}

func (o *office) says(text string, all ...string) {
	o.t.Helper()
	for _, words := range all {
		if !strings.Contains(text, words) {
			o.t.Errorf("%q is missing from: %s", words, text)
		}
	}
}

func TestAPaidInvoiceIsEnteredOnlyWithPayAgainWhichApproversSee(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	paid := o.pay(o.propose("rent"))

	form := url.Values{"name": {"rent-2"}, "to": {"The worker"}, "amount": {"1"}, "memo": {"Rent"}}
	text, _ := o.post("/pay", form)
	o.says(text, "was already paid on", paid.Opened.Deals[0].ID.String(), "with 1.00", "period or instalment", "“Pay again”")
	o.lists("", "rent")

	form.Set("pay-again", "on")
	_, e := o.post("/pay", form)
	o.reads(e.Link, "this payment is made even if its invoice is already paid", "!duplicate")
	if item := o.item(e); !slices.Equal(item.Again, []int{1}) || len(item.PaidInvoices)+len(item.Warnings) > 0 {
		t.Errorf("got %+v, want only again", item)
	}
	o.pay(e)
	o.hasPaid(200)
	o.reads(e.Link, "What approvers were warned of", "made even if")
}

func TestARunWithPaidInvoicesIsRefusedInItsPreviewUntilEachIsListed(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.payElsewhere("one", "row 2")
	o.payElsewhere("two", "row 102")
	run := o.payroll("may", 102)
	o.refused(failure(o.ProposeRun(o.ctx, run)), deskapi.CodeInvoicePaid, "line 3: ", "line 103: ", "with 0.01", "“Pay again”")

	form := url.Values{"name": {"may"}, "content": {base64.RawURLEncoding.EncodeToString(run.CSV)}, "preview": {""}}
	text, _ := o.post("/upload", form)
	o.says(text, "Check the columns", "the invoices of 2 rows are already paid", "line 103: ")

	form.Del("preview")
	for again, refusal := range map[string]string{"The worker,ROW 2": "line 103: ", "The walker,row 2": "under “Pay again”"} {
		form.Set("pay-again", again)
		text, _ = o.post("/upload", form)
		o.says(text, refusal, again)
	}

	form.Set("pay-again", "The worker,ROW 2\r\n\r\n"+o.Worker.Address.String()+", row 102\r\n")
	_, e := o.post("/upload", form)
	o.reads(e.Link, "payments 2, 102 are made even if their invoices are already paid", "Go to the 2 marked rows")
	o.pay(e)
	o.hasPaid(2 + 102)
}

func TestOnlyTheFirstPaidInvoicesAreLookedUpAndAllLinesAreNamed(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.pay(o.entry(o.ProposeRun(o.ctx, o.payroll("may", 300))))

	before := o.asked.Load()
	o.refused(failure(o.ProposeRun(o.ctx, o.payroll("june", 300))), deskapi.CodeInvoicePaid, "line 6: ", "lines 7 to 301: ")
	if asked := o.asked.Load() - before; asked > 30 {
		t.Errorf("the refusal takes %d requests", asked)
	}
}

func TestARequestThatDiffersOnlyInAgainIsNotTakenForTheWaitingOne(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.propose("rent")
	payment := o.invoice("rent", "1")
	payment.Again = true
	o.refused(failure(o.ProposePayment(o.ctx, payment)), deskapi.CodeNameWaits, "the invoices that it pays again")
}

func TestAWaitingRequestWhoseInvoiceIsPaidSaysSoAndTakesNoApproval(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.entry(o.ProposeRun(o.ctx, o.payroll("may", 3)))
	o.approve(e, o.Alice)
	o.pay(o.entry(o.ProposePayment(o.ctx, o.invoice("row 2", "5"))))

	o.reads(e.Link, `row 2: the invoice "row 2" of “The worker” was already paid on`, "with 5.00", "cannot be approved", "!Approve with")
	if paid := o.item(e).PaidInvoices; len(paid) != 1 || paid[0].Row != 2 || paid[0].Earlier.Amount != 500 {
		t.Errorf("got the paid invoices %+v, want row 2", paid)
	}

	complete := o.signed(e.Opened.Request(), o.Alice, o.Bob).Marshal()
	o.refused(o.tryApproval(e, o.Bob), deskapi.CodeInvoicePaid, "row 2: ")
	o.refused(failure(o.Submit(o.ctx, complete)), deskapi.CodeInvoicePaid)
	o.is(e, request.Incomplete)

	o.dir = t.TempDir()
	o.restart()
	o.refused(failure(o.Submit(o.ctx, complete)), deskapi.CodeInvoicePaid)
}

func TestTheListMarksARequestWhoseInvoiceIsPaidOrUnread(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	payment := desk.Payment{From: o.Acme.Address, Name: "first", To: "Total", Amount: "0.1", Asset: "POS", Memo: "INV-7"}
	first := o.entry(o.ProposePayment(o.ctx, payment))
	payment.Name, payment.Amount = "second", "0.2"
	o.entry(o.ProposePayment(o.ctx, payment))
	o.reads("/", "!Has warnings")

	o.hidesInvoices.Store(true)
	o.reads("/", "Has warnings")
	o.hidesInvoices.Store(false)

	o.pay(first)
	o.reads("/", "Has warnings")
}

func TestNothingIsApprovedOrCalledUnpaidWhileInvoicesCannotBeRead(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.run("may", 2)
	o.hidesInvoices.Store(true)

	o.reads(e.Link, "not known whether an invoice is already paid")
	if !o.item(e).InvoicesUnread {
		t.Error("the JSON does not say that the invoices are unread")
	}
	o.refused(o.tryApproval(e, o.Alice), desk.CodeInvalid, "read which invoices are paid")
	o.refused(failure(o.ProposeRun(o.ctx, o.payroll("june", 2))), desk.CodeInvalid, "read which invoices are paid")
	o.pay(o.entry(o.ProposeCancellation(o.ctx, e.ID)))
}

func TestACompleteRunWithAPaidInvoiceIsHeldUpForGoodAndItsRestCanBePaid(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	run := o.payroll("may", 103)
	run.Again = "The worker,row 1"
	e := o.entry(o.ProposeRun(o.ctx, run))
	o.approve(e, o.Alice, o.Bob)
	for _, memo := range []string{"row 1", "row 102", "row 103"} {
		o.payElsewhere("other "+memo, memo)
	}

	if round := o.settle(); round.Refused != 1 {
		t.Errorf("the round counts %d refused requests, want 1", round.Refused)
	}
	held := o.is(e, request.Complete)
	if held.RefusalCode != deskapi.CodeInvoicePaid || held.PaidRows != 0 {
		t.Errorf("got %+v, want a run that is held up as a whole", held.Item)
	}
	o.says(held.Refusal, "row 102: ", "period or instalment", "“Pay again”")
	o.reads(e.Link, "Held up", "Cancel it", "row 103: ", "!tries until it expires")

	o.hidesInvoices.Store(true) // another attempt would change the reason
	o.settle()
	if now := o.is(e, request.Complete); now.Refusal != held.Refusal {
		t.Errorf("the desk has tried again: %s", now.Refusal)
	}
	o.hidesInvoices.Store(false)

	o.pay(o.entry(o.ProposeCancellation(o.ctx, e.ID)))
	text, _ := o.post(e.Link+"/rest", url.Values{"without": {"102"}})
	o.says(text, "line 103: ", "Pay again")
	_, rest := o.post(e.Link+"/rest", url.Values{"without": {"102"}, "pay-again": {"The worker,row 103"}})
	o.pay(rest)
	o.hasPaid(3 + 102)
}

func TestANamelessRunIsStoppedOnlyByWhatOthersHavePaid(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.entry(o.Submit(o.ctx, o.nameless("may", o.cents("split"), o.cents("split", "other")).Marshal()))
	o.payFirstDeal(e)
	o.payNameless("one", "other")

	o.reads(e.Link, `row 3: the invoice "other"`, "!row 2: the invoice", "!may be a duplicate", "!Approve with")
	o.refused(o.tryApproval(e, o.Alice), deskapi.CodeInvoicePaid, "cancel the run")
}

func TestANamelessRunIsHeldUpByAnInvoiceThatIsPaidMeanwhile(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.entry(o.Submit(o.ctx, o.nameless("may", o.cents("a"), o.cents("b")).Marshal()))
	o.payFirstDeal(e)
	o.approve(e, o.Alice, o.Bob)
	o.payElsewhere("one", "b")
	o.settle()

	if held := o.is(e, request.Complete); held.RefusalCode != deskapi.CodeInvoicePaid || held.PaidRows != 1 {
		t.Errorf("got %+v, want a run that is held up after its first row", held.Item)
	}
	o.pay(o.entry(o.ProposeCancellation(o.ctx, e.ID)))
	o.is(e, request.Cancelled)
}

func TestAPaymentWithoutAMemoShowsItsInvoiceAndAPartnerIsWarned(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	payment := o.invoice("INV-7", "1")
	payment.Memo = ""
	o.reads(o.entry(o.ProposePayment(o.ctx, payment)).Link, "Invoice INV-7 The payment has no memo", "!the sender has chosen")

	exchange := o.made("trade-1", payer.Expiry{}, o.Mill.Gives(o.Acme, 5, o.BoltID, "order 1"), o.Acme.Gives(o.Mill, 100, o.EuroID, ""))
	o.reads(o.entry(o.Submit(o.ctx, exchange.Marshal())).Link,
		"None, so its invoice is trade-1", "payment 2 has no memo, so its invoice is the name that the sender has chosen")

	bare := o.made("trade-2", payer.Expiry{}, o.Mill.Gives(o.Acme, 5, o.BoltID, ""), o.Acme.Gives(o.Mill, 100, o.EuroID, ""))
	o.reads(o.entry(o.Submit(o.ctx, bare.Marshal())).Link, "!were not compared")
	o.reads(o.run("may", 2, "memo", "note").Link, "were not compared")
}

func TestTheListsOfARunWithGapsAreTrue(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.run("may", 202)
	files := o.signed(e.Opened.Request(), o.Alice, o.Bob).Files()
	o.solo.Commit(files[0].Signed())
	o.solo.Commit(files[2].Signed())
	o.reads(e.Link, "202 rows , 102 paid", "100, paid", "!101, paid", "!200, paid", "201, paid")

	o.expire(e)
	o.settle()
	o.reads(e.Link, "to leave rows out, cancel it first", "Propose a cancellation")
	o.refused(failure(o.ProposeRest(o.ctx, e.ID, []int{101}, "", false)), desk.CodeInvalid, "cancel it first")

	cancellation := o.entry(o.ProposeCancellation(o.ctx, e.ID))
	o.reads(cancellation.Link, "in 100 rows")
	o.pay(cancellation)
	o.is(e, request.Cancelled)

	var unpaid []string
	for row := 102; row <= 200; row++ {
		unpaid = append(unpaid, fmt.Sprint("1 may ", row))
	}
	rest := o.entry(o.ProposeRest(o.ctx, e.ID, []int{101}, "", false))
	o.hasRows(rest, unpaid...)
	o.pay(rest)
	o.hasPaid(201)
	o.paidRowsEqualTheStatements()
}
