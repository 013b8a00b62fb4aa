package desk_test

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/web"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
)

func TestTheCorrectionOfARunKeepsItsAssetIfItHasOnlyOne(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	correction := func(e *desk.Entry) string {
		o.entry(o.Reject(o.ctx, e.ID))
		return o.page("GET", "/upload?correct="+e.ID.String())
	}
	const euroIsChosen = `value="` + httpapitest.Euro + `" selected`

	if form := correction(o.run("may", 2)); !strings.Contains(form, euroIsChosen) {
		t.Errorf("the form has lost the asset:\n%s", form)
	}

	mixed := o.made("june", payer.Expiry{}, o.Acme.Gives(o.Worker, 1, o.EuroID, "a"), o.Acme.Gives(o.Worker, 1, chain.POS, "b"))
	if form := correction(o.entry(o.Submit(o.ctx, mixed.Marshal()))); strings.Contains(form, euroIsChosen) {
		t.Errorf("the form has chosen one of two assets:\n%s", form)
	}
}

func TestAReadOnlyTokenGetsNoFormThatItCannotSubmit(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	auditor := desk.WithCaller(t.Context(), desk.Caller{ID: "auditor", ReadOnly: true})

	for path, want := range map[string]int{
		"/pay": http.StatusForbidden, "/upload": http.StatusForbidden, "/passkey": http.StatusForbidden, "/statement": http.StatusOK,
	} {
		answer := httptest.NewRecorder()
		web.New(o.Desk, slog.New(slog.DiscardHandler)).ServeHTTP(answer, httptest.NewRequestWithContext(auditor, http.MethodGet, path, nil))
		hasForm := strings.Contains(answer.Body.String(), "<form")
		if answer.Code != want || hasForm != (want == http.StatusOK) {
			t.Errorf("%s: got %d, want %d; it has a form: %t", path, answer.Code, want, hasForm)
		}
	}
}
