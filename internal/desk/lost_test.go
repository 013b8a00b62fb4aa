package desk_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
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
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// recovered is a node that publishes losses.
type recovered struct {
	*httpapitest.Solo
	losses api.Losses
}

func (r recovered) Chain() httpapi.Chain { return r }

func (r recovered) Status() api.Status {
	status := r.Solo.Status()
	status.Losses = r.losses
	return status
}

func (r recovered) Freshness() httpapi.Freshness {
	now := r.Solo.Freshness()
	now.Losses = r.losses.Mark()
	return now
}

// firstLostHeight follows the history of the market, and the switch to version 4.
const firstLostHeight = 13

// lose replaces all blocks after the history of the market: the first with the kept transactions, the others empty.
func (o *office) lose(kept ...[]byte) {
	tip := o.solo.Tip()
	o.solo = httpapitest.New(o.t)
	o.solo.Trade()
	o.solo.UpgradeToVersion4()
	for _, raw := range kept {
		o.solo.Commit(raw)
	}

	loss := api.Loss{Recovery: chain.Hash{byte(len(o.losses) + 1)}, FirstHeight: o.solo.Tip() + 1, EmptyUntil: tip + 1}
	// The recovery follows the entry of all requests so far.
	recoveredAt := uint64(time.Now().Add(time.Second).UnixMilli())
	usual := o.solo.Pace
	o.solo.Pace = recoveredAt - o.solo.View().Time
	for o.solo.Tip() < loss.EmptyUntil {
		o.solo.Forge()
		o.solo.Pace = usual
	}
	o.losses = append(slices.Clone(o.losses), loss)
	o.useNode(recovered{o.solo, o.losses})
}

// pay makes a request final.
func (o *office) pay(e *desk.Entry) *desk.Entry {
	o.t.Helper()
	o.approve(e, o.Alice, o.Bob)
	o.settle()
	return o.is(e, request.Final)
}

// listsLost fails the test unless the desk lists these names as lost.
func (o *office) listsLost(names string) *desk.Listing {
	o.t.Helper()
	list, err := o.List(o.ctx, 0)
	o.must(err)
	if got := namesOf(list.Lost); got != names {
		o.t.Fatalf("the desk lists %q as lost, want %q", got, names)
	}
	return list
}

// dropEndStatus leaves the mark of an end as release 0.5.0 has written it.
func (o *office) dropEndStatus(e *desk.Entry) {
	mark := fmt.Appendf(nil, `{"time":%q}`, time.UnixMilli(int64(e.ValidUntil)).Add(-day).Format(time.RFC3339))
	o.must(os.WriteFile(o.files(e, "ended.json")[0], mark, 0o600))
}

// page calls a page, or a JSON route, and returns the body.
func (o *office) page(method, path string) string {
	handler := web.New(o.Desk, slog.New(slog.DiscardHandler))
	if strings.HasPrefix(path, "/api/") {
		handler = o.handler()
	}
	r, answer := httptest.NewRequestWithContext(o.ctx, method, path, nil), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+token)
	handler.ServeHTTP(answer, r)
	if answer.Code >= http.StatusBadRequest {
		o.t.Fatalf("%s %s: %d %s", method, path, answer.Code, answer.Body)
	}
	return answer.Body.String()
}

func TestALostPaymentIsListedAndKeptAndSentOnlyWhenAPersonAsks(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	kept := o.pay(o.propose("kept"))
	page, route, file := o.pay(o.propose("page")), o.pay(o.propose("route")), o.pay(o.propose("file"))
	if paths := o.files(kept, "checked.json"); len(paths) > 0 {
		t.Errorf("a chain without a loss has cost %v", paths)
	}
	o.lose(kept.Opened.Request().Files()[0].Signed())

	var list deskapi.List
	o.must(json.Unmarshal([]byte(o.page("GET", deskapi.RequestsPath)), &list))
	if len(list.Lost) != 3 || len(list.Requests) != 3 || *list.Lost[0].Lost != (deskapi.Loss{FirstHeight: firstLostHeight + 1}) {
		t.Fatalf("got %+v", list)
	}
	if !strings.Contains(o.page("GET", "/"), "3 lost requests") || !strings.Contains(o.page("GET", page.Link), "Send again") {
		t.Error("the pages do not show the loss")
	}
	o.SetClockAhead(90 * day)
	o.settle()
	o.restart()
	o.settle()
	o.listsLost("page route file")
	o.hasPaid(100)

	o.page("POST", page.Link+"/resend")
	o.page("POST", "/api"+route.Link+"/resend")
	o.entry(o.Submit(o.ctx, file.Opened.Request().Marshal()))
	o.settle()
	o.entry(o.Resend(o.ctx, page.ID))
	o.listsLost("")
	o.hasPaid(400)

	o.lose() // asking once does not cover the next loss
	o.settle()
	o.hasPaid(0)
	if list, _ := o.List(o.ctx, 0); !strings.HasSuffix(namesOf(list.Lost), "page route file") {
		t.Errorf("after another loss, the desk lists %q", namesOf(list.Lost))
	}
}

func TestTheCheckAfterALossContinuesAfterARestart(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	for _, name := range []string{"a", "b", "c"} {
		o.pay(o.propose(name))
	}
	o.lose()

	o.SetChecks(1)
	if list := o.listsLost("c"); list.Unchecked != 2 {
		t.Errorf("%d requests are unchecked, want 2", list.Unchecked)
	}
	o.settle() // two rounds
	o.restart()
	o.SetChecks(1)
	if list := o.listsLost("a b c"); list.Unchecked != 0 {
		t.Errorf("%d requests are unchecked, want none", list.Unchecked)
	}
}

func TestAPaymentWhoseCancellationWasLostIsNeverSent(t *testing.T) {
	t.Parallel()
	for _, isDismissed := range []bool{false, true} {
		o := newOffice(t)
		o.pay(o.propose("other"))
		e := o.propose("wrong")
		cancellation := o.pay(o.entry(o.ProposeCancellation(o.ctx, e.ID)))
		o.dropEndStatus(e)
		o.lose()

		if strings.Contains(o.page("GET", e.Link), "Approve with") {
			t.Error("the page asks for approvals")
		}
		complete := o.signed(e.Opened.Request(), o.Alice, o.Bob).Marshal()
		o.refused(failure(o.Submit(o.ctx, complete)), desk.CodeCancelled, "first lost height 13")
		o.settle()
		if list := o.listsLost("wrong other wrong"); !list.Lost[0].Cancellation || !list.Lost[2].Lost.Cancelled {
			t.Fatalf("got %+v first, and %+v last", list.Lost[0].Item, list.Lost[2].Lost)
		}
		if page := o.page("GET", e.Link); strings.Contains(page, "Send again") || !strings.Contains(page, "Send the cancellation again") {
			t.Errorf("the page offers the wrong thing: %s", page)
		}

		if isDismissed {
			o.entry(o.Reject(o.ctx, cancellation.ID))
			o.settle()
			o.refused(failure(o.Resend(o.ctx, e.ID)), desk.CodeCancelled)
			o.entry(o.Reject(o.ctx, e.ID))
			o.refused(failure(o.ProposePayment(o.ctx, o.invoice("wrong", "1"))), desk.CodeCancelled)
		} else {
			o.entry(o.Resend(o.ctx, cancellation.ID))
			o.settle()
			o.is(e, request.Cancelled)
		}
		o.settle()
		o.listsLost("other")
		o.hasPaid(0)
	}
}

func TestALostCancellationThatWasSentElsewhereStopsThePayment(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.propose("wrong")
	cancellation, err := request.NewTracker(o.engine, time.Minute).ProposeCancellation(o.ctx, e.Opened.Request(), payer.Terms{})
	o.must(err)
	o.solo.Commit(o.signed(cancellation, o.Alice, o.Bob).Files()[0].Signed())
	o.settle()
	o.lose()

	o.approve(e, o.Alice, o.Bob)
	o.refused(failure(o.Resend(o.ctx, e.ID)), desk.CodeCancelled)
	o.pay(o.entry(o.ProposeCancellation(o.ctx, e.ID)))
	o.listsLost("")
	o.hasPaid(0)
}

func TestALostRequestThatHasExpiredIsEnteredAgainUnderItsName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e, old, unseen := o.pay(o.propose("new")), o.pay(o.propose("old")), o.propose("unseen")
	o.dropEndStatus(old)
	unapproved := o.propose("unapproved")
	o.approve(unseen, o.Alice, o.Bob)
	o.lose()
	o.expire(unapproved)

	o.settle()
	o.listsLost("new old unseen")
	o.refused(failure(o.Resend(o.ctx, e.ID)), desk.CodeEnded, "same name")
	o.entry(o.Reject(o.ctx, old.ID))
	o.pay(o.propose("new"))
	o.listsLost("unseen")
	o.hasPaid(100)
}

func TestAPartlyLostRunPaysOnlyItsLostRowsAgain(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.pay(o.entry(o.ProposeRun(o.ctx, o.payroll("may", 101))))
	o.lose(e.Opened.Request().Files()[0].Signed())

	o.settle()
	if list := o.listsLost("may"); list.Lost[0].PaidRows != 100 {
		t.Errorf("got %+v", list.Lost[0].Item)
	}
	o.entry(o.Resend(o.ctx, e.ID))
	o.settle()
	o.hasPaid(101)
}

func TestOfTheRequestsThatWereOpenAtALossOnlyTheApprovedOnesWaitForAPerson(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	approved, waiting, rejected := o.propose("approved"), o.propose("waiting"), o.propose("rejected")
	o.approve(approved, o.Alice, o.Bob)
	o.approve(waiting, o.Alice)
	o.entry(o.Reject(o.ctx, rejected.ID))
	o.lose()

	o.approve(waiting, o.Bob) // before any round
	o.pay(o.propose("later"))
	if list := o.listsLost("approved"); !list.Lost[0].Lost.WasOpen {
		t.Errorf("got %+v", list.Lost[0].Lost)
	}
	o.is(rejected, deskapi.Rejected)

	o.entry(o.Reject(o.ctx, approved.ID))
	o.refused(failure(o.Resend(o.ctx, approved.ID)), desk.CodeEnded)
	o.lose()
	o.settle()
	o.listsLost("waiting later")
	o.hasPaid(0)
}

func TestANodeThatHasMissedTheLossChangesNothing(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.pay(o.propose("invoice"))
	stale := o.solo
	o.lose()
	o.settle()

	o.useNode(stale)
	o.connect()
	o.restart()
	o.refused(failure(o.Get(o.ctx, e.ID)), desk.CodeUnavailable, "first lost height is 13")
	if round := o.Settle(o.ctx); round.Err == nil {
		t.Error("the round has succeeded")
	}

	o.useNode(recovered{o.solo, o.losses})
	o.listsLost("invoice")
}

func TestADeskSaysThatItsNodeIsTooOld(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	r := o.wage("may")
	o.isOld.Store(true)

	o.refused(failure(o.Submit(o.ctx, r.Marshal())), desk.CodeUnavailable, "tell its administrator")
	if err := o.Settle(o.ctx).Err; err == nil || !strings.Contains(err.Error(), "too old") {
		t.Errorf("its administrator is told %v", err)
	}
}

// recoverAll publishes a loss that keeps all blocks so far.
func (o *office) recoverAll() {
	first := o.solo.Forge()
	o.useNode(recovered{o.solo, api.Losses{{Recovery: chain.Hash{1}, FirstHeight: first, EmptyUntil: first}}})
}

func TestARequestThatHadExpiredBeforeALossIsNotLost(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.propose("late")
	o.approve(e, o.Alice, o.Bob)
	o.expire(e)
	o.recoverAll()

	o.settle()
	o.listsLost("")
	o.is(e, request.Expired)
}

func TestARequestThatWasEnteredAfterAnUnpublishedLossIsNotLost(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.approve(o.propose("later"), o.Alice, o.Bob)
	o.recoverAll() // the times of its blocks are long past

	o.settle()
	o.listsLost("")
	o.hasPaid(100)
}
