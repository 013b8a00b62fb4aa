package proxytest_test

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/hack/testing/proxytest"
)

// dropped is the status of a request that got no response.
const dropped = 0

func statusOf(url string) int {
	response, err := http.Post(url, "", nil)
	if err != nil {
		return dropped
	}
	response.Body.Close()
	return response.StatusCode
}

func TestAHookDecidesWhatTheTargetAndTheClientReceive(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		hook      proxytest.Hook
		status    int
		forwarded bool
	}{
		"no hook":      {nil, http.StatusOK, true},
		"Drop":         {func(http.ResponseWriter, *http.Request, http.Handler) { proxytest.Drop() }, dropped, false},
		"DropResponse": {func(_ http.ResponseWriter, r *http.Request, f http.Handler) { proxytest.DropResponse(r, f) }, dropped, true},
	} {
		var forwarded atomic.Bool
		target := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { forwarded.Store(true) }))
		t.Cleanup(target.Close)

		status := statusOf(proxytest.Start(t, target.URL, c.hook))
		if status != c.status || forwarded.Load() != c.forwarded {
			t.Errorf("%s: got status %d, forwarded %t; want %d, %t", name, status, forwarded.Load(), c.status, c.forwarded)
		}
	}
}

func TestAFailedTargetIsABadGatewayOrADroppedConnection(t *testing.T) {
	t.Parallel()
	target := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	t.Cleanup(target.Close)

	if got := statusOf(proxytest.Start(t, target.URL, nil)); got != http.StatusBadGateway {
		t.Errorf("by default: got status %d, want 502", got)
	}
	if got := statusOf(proxytest.Start(t, target.URL, nil, proxytest.DropOnError())); got != dropped {
		t.Errorf("with DropOnError: got status %d, want no response", got)
	}
}
