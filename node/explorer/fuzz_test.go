package explorer_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/explorer"
	"github.com/posnet/posnet/node/httpapi"
)

// FuzzViews asks for any path and query. Whatever they are, the node is not at fault, and what they say is no markup.
func FuzzViews(f *testing.F) {
	w := newWorld(&testing.T{}, 25, 10) // it belongs to no test: that of a fuzz target may not be touched while it runs
	w.ForgeMany(3)
	site := explorer.New(w, explorer.Options{})
	server, err := httpapi.New(w, httpapi.Options{Site: site, Limits: httpapi.Limits{Rate: -1}})
	if err != nil {
		f.Fatal(err)
	}
	h := server.Handler()
	for _, p := range site.Pages() {
		f.Add(p.Path, "q=3&from=1&round=1&cursor=1")
	}
	f.Add("/blocks/2", "round=18446744073709551615")
	f.Add("/search", "q=<fuzz>")
	f.Add("/accounts/"+w.Spare.String(), "cursor=<fuzz>")
	f.Add("/accounts/"+w.Spare.String(), "memo=<fuzz>&month=2026-01&asset=POS")
	f.Add("/accounts/"+w.Spare.String()+"/statement.csv", "month=2026-01&asset=A.1.0")
	f.Add("/accounts/"+w.Spare.String(), "time-zone=<fuzz>")
	f.Add("/accounts/"+w.Spare.String(), "time-zone=Asia/Tokyo&month=0000-01&only=received")
	f.Add("/blocks", "before=2")
	f.Add("/assets/A.1.0", "")
	f.Add("/accounts/"+w.Spare.String(), "holdings="+w.Spare.String()+"~65536")
	f.Fuzz(func(t *testing.T, path, query string) {
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		r.URL.Path, r.URL.RawQuery = "/"+strings.TrimPrefix(path, "/"), query
		if got := ask(h, r); got.Code >= http.StatusInternalServerError || strings.Contains(got.Body.String(), "<fuzz>") {
			t.Fatalf("%q %q: %d %s", path, query, got.Code, got.Body)
		}
	})
}
