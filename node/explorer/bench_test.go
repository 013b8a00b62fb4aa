package explorer_test

import (
	"net/http"
	"testing"

	"github.com/posnet/posnet/node/httpapi"
)

// BenchmarkStatement reads and writes a month of 10,000 rows, as a page and as files.
func BenchmarkStatement(b *testing.B) {
	const blocks, payments = 100, 50 // each payment has two entries
	w := newWorld(b, 25)
	for block := range uint64(blocks) {
		payMany(b, w, block*payments+1, (block+1)*payments)
		w.Forge()
	}
	h := w.Serve(b, httpapi.Options{Limits: httpapi.Limits{Rate: -1}}).Handler()

	for _, form := range []struct{ name, path string }{{"page", ""}, {"csv", "/statement.csv"}, {"xlsx", "/statement.xlsx"}} {
		b.Run(form.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if got := view(h, accountPath(w.Faucet.Public())+form.path+"?month=2026-01"); got.Code != http.StatusOK {
					b.Fatal(got)
				}
			}
		})
	}
}
