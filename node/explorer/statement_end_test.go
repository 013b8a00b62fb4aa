package explorer_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/posnet/posnet/node/httpapi"
)

func TestALateNodeShowsAPeriodThatHasEndedOnNoPageAndInNoFile(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.periodRows = 2
	payMany(t, w, 1, 3)
	w.Forge()
	now := time.Date(2026, 2, 2, 0, 0, 0, 0, time.UTC)
	w.now = func() time.Time { return now }
	h := w.Serve(t, httpapi.Options{}).Handler()

	const month = "?month=2026-01"
	account := accountPath(w.Faucet.Public())
	secondPage := account + month + "&row=1-1-0-" + w.GenesisHash().String()[:8]
	expect := func(status int, texts ...string) {
		t.Helper()
		for _, path := range []string{account + month, secondPage, account + "/statement.csv" + month, account + "/statement.xlsx" + month} {
			if status != http.StatusOK {
				shows(t, h, path, status, texts...)
			} else if got := view(h, path); got.Code != status {
				t.Errorf("%s: status %d, want %d", path, got.Code, status)
			}
		}
	}
	expect(http.StatusOK)

	w.catchingUp = true
	expect(http.StatusServiceUnavailable, "2026-01-01T00:00:01.000Z")
	shows(t, h, account, http.StatusOK, "order 3.")

	now = now.AddDate(0, 0, -2)
	expect(http.StatusOK)
}
