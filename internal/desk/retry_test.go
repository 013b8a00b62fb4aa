package desk_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
)

// bill is an unsigned request under one name. Each number of days gives it another expiry, and so another ID.
func (o *office) bill(cents uint64, days int) *request.Request {
	o.t.Helper()
	return o.made("mill-17", payer.Expiry{Given: true, After: time.Duration(days) * day}, o.Acme.Gives(o.Worker, cents, o.EuroID, "17"))
}

// posts proposes a request as a program does. The answer must have a status, be about a request, and have a code or none.
func (o *office) posts(r *request.Request, status int, code string, about *request.Request) deskapi.Item {
	o.t.Helper()
	post := httptest.NewRequestWithContext(o.ctx, http.MethodPost, deskapi.RequestsPath, bytes.NewReader(r.Marshal()))
	post.Header.Set("Authorization", "Bearer "+token)
	answer := httptest.NewRecorder()
	o.handler().ServeHTTP(answer, post)

	var got struct {
		deskapi.Item
		Code string `json:"code"`
	}
	o.must(json.Unmarshal(answer.Body.Bytes(), &got))
	if answer.Code != status || got.Code != code || (about != nil && got.Link != deskapi.PagePath(about.ID())) {
		o.t.Fatalf("got %d %s, want %d %q, about the stored request", answer.Code, answer.Body, status, code)
	}
	return got.Item
}

func TestARetryThatWasSignedAnewGetsTheStoredRequest(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	first, anew, late := o.signed(o.bill(100, 1), o.Alice), o.bill(100, 2), o.bill(100, 3)
	other := o.bill(101, 2)

	for _, r := range []*request.Request{first, first, anew, o.signed(anew, o.Alice)} {
		if item := o.posts(r, http.StatusOK, "", first); item.ID != first.ID() || item.Missing[0].More != 1 {
			t.Fatalf("got %+v, want the first request with its approval", item)
		}
	}
	o.posts(other, http.StatusConflict, deskapi.CodeNameWaits, first)
	o.posts(o.signed(anew, o.Bob), http.StatusConflict, deskapi.CodeNameWaits, first) // his approval would be dropped
	o.lists("mill-17", "")

	o.posts(o.signed(first, o.Bob), http.StatusOK, "", first)
	o.posts(o.signed(anew, o.Alice, o.Carol), http.StatusOK, "", first)
	o.settle()
	if item := o.posts(late, http.StatusOK, "", first); item.Status != request.Final {
		t.Errorf("after the payment, a retry is %s", item.Status)
	}
	o.posts(other, http.StatusConflict, desk.CodeEnded, nil)
	o.settle()
	o.lists("", "mill-17")
	o.hasPaid(100)
}

func TestARetryAfterARejectionIsANewRequest(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	first, anew := o.bill(100, 1), o.bill(100, 2)
	o.posts(first, http.StatusOK, "", first)
	o.entry(o.Reject(o.ctx, first.ID()))
	o.posts(anew, http.StatusOK, "", anew)
}

func TestARetryThatWasSignedAnewDoesNotSendALostRequest(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	first, anew := o.bill(100, 1), o.bill(100, 2)
	o.pay(o.entry(o.Submit(o.ctx, first.Marshal())))
	o.lose()

	if item := o.posts(anew, http.StatusOK, "", first); item.Lost == nil {
		t.Errorf("got %+v, want the lost request", item)
	}
	o.settle()
	o.hasPaid(0)
}

func TestARetryMustAgreeWithWhatApproversSeeOfItsFile(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	report := payroll.Report{ControlTotal: "1.00"}
	first := o.entry(o.SubmitWithReport(o.ctx, o.bill(100, 1).Marshal(), report))
	anew := o.bill(100, 2).Marshal()

	if again := o.entry(o.SubmitWithReport(o.ctx, anew, report)); again.ID != first.ID {
		t.Errorf("the same payments wait twice")
	}
	o.refused(failure(o.SubmitWithReport(o.ctx, anew, payroll.Report{ControlTotal: "2.00"})), deskapi.CodeNameWaits)
}

func TestACommandThatLosesTheRaceToProposeIsNotRefused(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	web := httptest.NewServer(o.handler())
	defer web.Close()
	c, err := deskapi.NewClient(web.URL, token)
	o.must(err)

	first := o.entry(o.Submit(o.ctx, o.bill(100, 1).Marshal()))
	_, err = c.Submit(o.ctx, o.bill(100, 2), nil)
	if err == nil || deskapi.Refused(err) || !strings.Contains(err.Error(), c.Link(first.ID)) {
		t.Errorf("got %v, want an unknown outcome with the link of the first request", err)
	}
}
