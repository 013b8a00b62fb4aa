package desk_test

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/web"
)

func TestACancellationAndItsRequestLinkToEachOther(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	links := func(from, to *desk.Entry) {
		t.Helper()
		if !strings.Contains(o.page("GET", from.Link), `href="`+to.ID.String()+`"`) {
			t.Errorf("%s lacks a link to %s", from.Link, to.Link)
		}
	}
	o.entry(o.Reject(o.ctx, o.run("may", 2).ID))
	run := o.run("may", 102)
	o.payFirstDeal(run)

	cancellation := o.entry(o.ProposeCancellation(o.ctx, run.ID))
	links(cancellation, run)
	o.pay(cancellation)
	for range 2 { // before and after the records replace the directories
		links(cancellation, run)
		links(run, cancellation)
		o.retireAll()
	}
}

func TestAStoppedRunSaysThatItsSuccessorHasLeftRowsOut(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	cancelled, expired := o.run("may", 102), o.run("june", 103)
	o.payFirstDeal(cancelled)
	o.pay(o.entry(o.ProposeCancellation(o.ctx, cancelled.ID)))
	o.expire(expired)

	o.pay(o.entry(o.ProposeRest(o.ctx, cancelled.ID, nil, "", false)))
	o.pay(o.entry(o.ProposeRest(o.ctx, expired.ID, []int{101, 103}, "", false)))
	o.retireAll()
	o.reads(cancelled.Link, "Superseded by may-rest (paid)", "!left out")
	o.reads(expired.Link, "Superseded by june (paid)", "left out 2 unpaid rows")
}

func TestAnErrorKeepsTheRowsToLeaveOut(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.run("may", 3)
	o.expire(e)

	for _, typed := range []string{"1, 7", "1 and 2", "3-2", "1-", "0", "1-99999999999", "1,002"} {
		r := httptest.NewRequestWithContext(o.ctx, http.MethodPost, e.Link+"/rest?without="+url.QueryEscape(typed), nil)
		answer := httptest.NewRecorder()
		web.New(o.Desk, slog.New(slog.DiscardHandler)).ServeHTTP(answer, r)
		if answer.Code != http.StatusUnprocessableEntity || !strings.Contains(answer.Body.String(), `value="`+typed+`"`) {
			t.Errorf("%q gives %d %s", typed, answer.Code, answer.Body)
		}
	}
}

func TestRowsToLeaveOutAreListsAndRanges(t *testing.T) {
	t.Parallel()
	for _, typed := range []string{"2,3,4", "2-4", "4 2, 3, 3", "2 to 4", "2; 3 – 4"} {
		o := newOffice(t)
		e := o.run("may", 6)
		o.expire(e)
		text, rest := o.post(e.Link+"/rest", url.Values{"without": {typed}})
		if rest == nil {
			t.Fatalf("%q is refused: %s", typed, text)
		}
		o.reads(rest.Link, "left out: [2 3 4]")
	}
}
