package desk_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/payroll"
)

func TestACommandPutsNoValueOfItsFileIntoAURL(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	handler := o.handler()
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if query := r.URL.RawQuery; privateValue.MatchString(query) || strings.Contains(query, ".") {
			t.Errorf("a URL has a value or a figure: %s", r.URL)
		}
		handler.ServeHTTP(w, r)
	}))
	defer web.Close()

	run := o.privateRun("unused")
	options := payroll.Options{Audience: audience.Form, Meanings: run.Meanings}
	o.must(options.SetAsset("POS"))
	o.must(options.SetControlTotal("9"))
	file, err := payroll.Parse(run.CSV, options)
	o.must(err)

	client, err := deskapi.NewClient(web.URL, token)
	o.must(err)
	report := file.ReportForDesk()
	item, err := client.Submit(o.ctx, o.wage("may"), &report)
	o.must(err)
	o.reads(deskapi.PagePath(item.ID), "Bank Sparkasse", "in hospital", "Matches: 9.00")
}

func TestAReportInTheQueryIsRefused(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	r := o.wage("may")
	submit := func(query string, body []byte, status int, words string) {
		t.Helper()
		post := httptest.NewRequestWithContext(o.ctx, http.MethodPost, deskapi.RequestsPath+query, bytes.NewReader(body))
		post.Header.Set("Authorization", "Bearer "+token)
		answer := httptest.NewRecorder()
		o.handler().ServeHTTP(answer, post)
		if answer.Code != status || !strings.Contains(answer.Body.String(), words) {
			t.Errorf("%q: got %d %s, want %d with %q", query, answer.Code, answer.Body, status, words)
		}
	}

	for _, query := range []string{"?control-total=9.00", "?group=Status%3A+Open", "?rows=1&warning=odd"} {
		submit(query, r.Marshal(), http.StatusBadRequest, "update posnet")
	}
	o.refused(failure(o.Get(o.ctx, r.ID())), desk.CodeNotFound, "")

	submit("?trace=1", r.Marshal(), http.StatusOK, r.ID().String())
}
