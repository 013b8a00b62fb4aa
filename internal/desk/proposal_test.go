package desk_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/payroll"
)

func TestACommandPutsNoValueOfItsFileIntoAURL(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		knowsProposals bool
		shows          []string
	}{
		"a desk gets them in the body": {true, []string{"Bank Sparkasse", "in hospital", "Matches: 9.00"}},
		"a desk of release 0.9.0 gets the headings and warnings": {false, []string{
			"Bank only the author has seen", `"Status" is not used`, "Matches: the figures", "!Sparkasse", "!hospital",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t)
			handler := o.handler()
			web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if query := r.URL.RawQuery; privateValue.MatchString(query) || strings.Contains(query, ".") {
					t.Errorf("a URL has a value or a figure: %s", r.URL)
				}
				if !c.knowsProposals && r.URL.Query().Has(deskapi.ProposalParameter) {
					r.URL.RawQuery = ""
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
			item, err := client.Submit(o.ctx, o.wage("may"), file.ReportOfCommand())
			o.must(err)
			o.reads(deskapi.PagePath(item.ID), c.shows...)
		})
	}
}

func TestACommandOfRelease090SendsItsReportInTheQuery(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	r := o.wage("may")
	const query = "?control-total=9.00&group=Status%3A+Open&rows=1&warning=line+2%3A+odd"
	post := httptest.NewRequestWithContext(o.ctx, http.MethodPost, deskapi.RequestsPath+query, bytes.NewReader(r.Marshal()))
	post.Header.Set("Authorization", "Bearer "+token)
	o.handler().ServeHTTP(httptest.NewRecorder(), post)

	o.reads(deskapi.PagePath(r.ID()), "Matches: 9.00", "Status Open", "line 2: odd")
}
