package desk_test

import (
	"encoding/base64"
	"fmt"
	"html"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/web"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// submits posts a form, and returns the path to which the desk sends the browser.
func (o *office) submits(to string, form url.Values) string {
	o.t.Helper()
	r, answer := httptest.NewRequestWithContext(o.ctx, "POST", to, strings.NewReader(form.Encode())), httptest.NewRecorder()
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	web.New(o.Desk, slog.New(slog.DiscardHandler)).ServeHTTP(answer, r)
	if answer.Code != http.StatusSeeOther {
		o.t.Fatalf("POST %s: %d %s", to, answer.Code, answer.Body)
	}
	return path.Join(path.Dir(to), answer.Header().Get("Location"))
}

// approvalForm is what the page's script submits.
func (o *office) approvalForm(e *desk.Entry, by httpapitest.Party) url.Values {
	var signatures []string
	for _, signature := range o.approval(e.Opened.Request(), by).Signatures {
		signatures = append(signatures, base64.StdEncoding.EncodeToString(signature))
	}
	return url.Values{
		"account": {o.Acme.Address.String()}, "key": {base64.RawURLEncoding.EncodeToString(by.Address[:])},
		"signatures": {strings.Join(signatures, " ")},
	}
}

func TestARepeatedOrLateActionShowsItsRealResult(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	payment := url.Values{
		"account": {o.Acme.Address.String()}, "name": {"bill"}, "to": {"The worker"}, "amount": {"1"}, "asset": {httpapitest.Euro},
	}
	o.reads(o.submits("/pay", payment), "Waits for approval", "!already")
	o.reads(o.submits("/pay", payment), "This request was here already")
	e := o.lists("bill", "").Open[0]

	o.reads(o.submits(e.Link+"/approve", o.approvalForm(e, o.Alice)), "is stored", "!there already")
	o.reads(o.submits(e.Link+"/approve", o.approvalForm(e, o.Alice)), "is stored. It was there already")
	o.submits(e.Link+"/approve", o.approvalForm(e, o.Bob))
	o.reads(o.submits(e.Link+"/reject", nil), "was not rejected, because it has all approvals")

	o.settle()
	o.reads(o.submits(e.Link+"/approve", o.approvalForm(e, o.Bob)), "is stored. It was there already", "Paid", "!did not work")
	o.reads(o.submits(e.Link+"/approve", o.approvalForm(e, o.Carol)), "had ended before the approval of", "Paid", "!is stored")
	o.reads(o.submits(e.Link+"/reject", nil), "had ended before your rejection", "Paid")
	o.reads(o.submits(e.Link+"/cancel", nil), "no cancellation was proposed", "Paid")
	o.reads(o.submits("/pay", payment), "Entering it again has paid nothing")
	o.hasPaid(100)

	other := o.propose("other")
	o.reads(o.submits(other.Link+"/cancel", nil), "Cancel other", "!already")
	o.reads(o.submits(other.Link+"/cancel", nil), "Cancel other", "had been proposed already")
	o.reads("/", "A cancellation waits")
	o.reads(o.submits(other.Link+"/reject", url.Values{"reason": {"first"}}), "Rejected", "!already")
	o.reads(o.submits(other.Link+"/reject", url.Values{"reason": {"second"}}), "had been rejected already", "Reason first")
}

func TestARejectedRequestIsCorrectedAndCannotStopItsSuccessor(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	wrong := o.entry(o.ProposePayment(o.ctx, o.invoice("mill-31", "900")))
	o.reads("/pay?correct="+wrong.ID.String(), "!correcting")
	o.entry(o.Reject(o.ctx, wrong.ID))
	o.reads(wrong.Link, "Correct it", "Propose a cancellation")

	form := html.UnescapeString(o.page("GET", "/pay?correct="+wrong.ID.String()+"&amount=4711"))
	for _, field := range []string{
		`name="to" value="The worker"`, `name="amount" value="900.00"`, `name="name" value="mill-31"`, `name="memo" value="mill-31"`,
		httpapitest.Euro + `" selected`,
	} {
		if !strings.Contains(form, field) {
			t.Errorf("the form lacks %s", field)
		}
	}

	right := o.entry(o.ProposePayment(o.ctx, o.invoice("mill-31", "90")))
	o.reads(wrong.Link, "Superseded by", "!Correct it", "!Propose a cancellation")
	o.refused(failure(o.ProposeCancellation(o.ctx, wrong.ID)), deskapi.CodeNameWaits, "a cancellation would stop it")
	o.pay(right)

	run := o.run("may", 3)
	o.entry(o.Reject(o.ctx, run.ID))
	if form := o.page("GET", "/upload?correct="+run.ID.String()); !strings.Contains(form, `name="name" value="may"`) {
		t.Errorf("the form for the corrected file lacks its name:\n%s", form)
	}
}

func TestACancellationShowsWhatItStops(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	stopped := o.entry(o.ProposePayment(o.ctx, o.invoice("mill-31", "90")))
	single := o.entry(o.ProposeCancellation(o.ctx, stopped.ID))
	o.reads(single.Link, "Stops 90.00 "+httpapitest.Euro, "Payee The worker "+o.Worker.Address.String(), "Memo mill-31")
	o.reads("/api"+single.Link, "this stops the payment of 90.00 "+httpapitest.Euro+" to "+o.Worker.Address.String())
	o.entry(o.Reject(o.ctx, stopped.ID))
	o.refused(failure(o.ProposePayment(o.ctx, o.invoice("mill-31", "5"))), deskapi.CodeNameWaits, "reject that cancellation first")
	o.entry(o.Reject(o.ctx, single.ID))
	o.reads(single.Link, "It was meant to stop mill-31", "!can never be paid")
	o.entry(o.ProposePayment(o.ctx, o.invoice("mill-31", "5")))

	run := o.run("may", 130)
	o.payFirstDeal(run)
	o.reads(o.pay(o.entry(o.ProposeCancellation(o.ctx, run.ID))).Link, "Stops 0.30 "+httpapitest.Euro+" in 30 rows")
}

func TestANameThatDiffersOnlyInCaseIsRefused(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.pay(o.propose("acme-1"))
	o.retireAll()
	o.restart()
	o.run("Müller", 2)

	for _, name := range []string{"ACME-1", "Acme-1", "MÜLLER"} {
		payment := o.invoice(name, "1")
		payment.Memo = "another invoice"
		o.refused(failure(o.ProposePayment(o.ctx, payment)), desk.CodeInvalid, "only in its capitals")
		o.refused(failure(o.ProposeRun(o.ctx, o.payroll(name, 2))), desk.CodeInvalid, "only in its capitals")
		file := o.made(name, payer.Expiry{}, o.Acme.Gives(o.Worker, 1, o.EuroID, "another invoice")).Marshal()
		o.refused(failure(o.Submit(o.ctx, file)), desk.CodeInvalid, "only in its capitals")
	}
	o.is(o.propose("acme-1"), request.Final)
}

func TestTheFiguresOfTheHistoryBelongToTheSearch(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	mill := chain.Address{9}
	o.names += fmt.Sprintf("Mill,%s\nMiller Logistik,%s\n", mill, o.Stranger.Address)
	week := o.payroll("week-3", 0)
	week.CSV = append(week.CSV, "Mill,1.50,a\nMiller Logistik,2.00,b\nThe worker,4.00,c\n"...)
	o.pay(o.entry(o.ProposeRun(o.ctx, week)))

	for _, exact := range []string{"Mill", "mill", mill.String(), mill.String()[:12]} {
		o.reads("/history?payee="+exact, "1 of 3 rows to Mill 1.50", "!Miller")
	}
	o.reads("/history?payee=mil", "2 of 3 rows to Mill , Miller Logistik 3.50")
	o.names = strings.Replace(o.names, "Mill,", "Corn Ltd,", 1)
	for _, renamed := range []string{"Mill", "corn"} {
		o.reads("/history?payee="+renamed, "1 of 3 rows to Mill 1.50")
	}

	run := o.run("may", 250)
	o.payFirstDeal(run)
	o.pay(o.entry(o.ProposeCancellation(o.ctx, run.ID)))
	o.settle()
	o.reads("/history?name=may+99", "1 of 250 rows to The worker 0.01 "+httpapitest.Euro+" Paid", "!Cancelled")
	o.reads("/history?name=may+199", "Cancelled", "!Paid")
}

func TestADownloadIsIncompleteOnlyIfItsPeriodIs(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.nextBlockAt(time.Date(2026, time.June, 10, 12, 0, 0, 0, time.UTC))
	o.payFirstDeal(o.run("june", 101))

	for query, want := range map[string]string{
		"history.csv?from=2026-05-01&to=2026-05-31":  "history-2026-05.csv",
		"history.xlsx?from=2026-06-11":               "history-2026-06-11-to-now.xlsx",
		"history.xlsx?from=2026-06-01&to=2026-06-30": "incomplete-history-2026-06.xlsx",
		"history.csv": "incomplete-history-start-to-now.csv",
	} {
		if got := o.answerTo("/" + query).Header().Get("Content-Disposition"); !strings.HasSuffix(got, `="`+want+`"`) {
			t.Errorf("%s is offered as %s, want %s", query, got, want)
		}
	}
	o.reads("/history?to=2026-05-31", "!lacks")
	o.reads("/history?to=2026-06-10", "History lacks 100 paid rows")
}

func TestEveryPageSaysThatTheChainHasHaltedOrNoNodeAnswers(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	paths := []string{"/", o.propose("bill").Link, "/pay", "/upload", "/history", "/statement", "/passkey", "/notices", "/none"}
	everyPage := func(says string) {
		t.Helper()
		for _, path := range paths {
			if page := o.answerTo(path).Body.String(); !strings.Contains(page, says) {
				t.Errorf("%s does not say %q:\n%s", path, says, page)
			}
		}
	}

	everyPage(`<div id="notices" aria-live="polite"></div>`)
	o.solo.Warnings = []api.Warning{{Reason: api.WarningChainHalted, Message: "block 9 is due"}}
	everyPage("The chain has halted.")
	o.isDown.Store(true)
	everyPage("No node answers the desk.")
}

func TestAHeldUpPageFollowsItsRequest(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.entry(o.ProposePayment(o.ctx, o.invoice("big", "60000")))
	o.approve(e, o.Alice, o.Bob)
	o.settle()
	o.reads(e.Link, "Held up", "and needs 60,000.00", "!part 1", "!insufficient_balance")
	for _, isDown := range []bool{false, true} {
		if o.isDown.Store(isDown); o.answerTo(e.Link).Header().Get("Refresh") == "" {
			t.Errorf("the page does not reload itself; its node is down: %t", isDown)
		}
	}
}
