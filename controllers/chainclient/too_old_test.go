package chainclient_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestOnlyASuccessfulAnswerWithoutLossesShowsThatANodeIsTooOld(t *testing.T) {
	t.Parallel()
	const status = `{"height":7}`
	for name, c := range map[string]struct {
		code          int
		losses, body  string
		tooOld, fails bool
	}{
		"a node of today":      {code: http.StatusOK, losses: "0", body: status},
		"a node without it":    {code: http.StatusOK, body: status, tooOld: true},
		"a node that starts":   {code: http.StatusServiceUnavailable, fails: true},
		"a refused token":      {code: http.StatusUnauthorized, fails: true},
		"the page of a server": {code: http.StatusOK, body: "<html>", fails: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				w.Header().Set(api.HeaderGenesisHash, chain.Sum(nil).String())
				if c.losses != "" {
					w.Header().Set(api.HeaderLosses, c.losses)
				}
				w.WriteHeader(c.code)
				_, _ = io.WriteString(w, c.body)
			}))
			defer server.Close()
			nodes, host := chainclient.New(time.Minute), server.Listener.Addr().String()
			defer nodes.CloseIdle()

			tooOld, err := nodes.TooOld(t.Context(), host, "")
			if tooOld != c.tooOld || (err != nil) != c.fails {
				t.Errorf("too old: %t, error: %v; want %t, and an error: %t", tooOld, err, c.tooOld, c.fails)
			}
			if got, err := nodes.Status(t.Context(), host, ""); !c.fails && (err != nil || got.Height != 7) {
				t.Errorf("the status has height %d and the error %v, want 7", got.Height, err)
			}
		})
	}
}
