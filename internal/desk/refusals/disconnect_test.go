package refusals

import (
	"bytes"
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/pkg/server/accesslog"
)

func TestAClientThatDisconnectsIsNoOutageAndHidesNoRefusal(t *testing.T) {
	t.Parallel()
	gone, cancel := context.WithCancel(t.Context())
	cancel()

	for status, want := range map[int]bool{http.StatusServiceUnavailable: false, http.StatusUnauthorized: true} {
		var out bytes.Buffer
		log := accesslog.New(slog.New(slog.NewTextHandler(&out, nil)))
		r := httptest.NewRequestWithContext(gone, http.MethodGet, "/", http.NoBody)
		Note(Watch(r, log, "", func(string) bool { return false }), &deskapi.Error{Status: status})
		log.Flush()
		if logged := out.Len() > 0; logged != want {
			t.Errorf("status %d is logged: %t, want %t", status, logged, want)
		}
	}
}
