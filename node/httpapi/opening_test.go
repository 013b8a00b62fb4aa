package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// opening is a node that is starting when it is first asked for its state, and runs from then on.
type opening struct {
	httpapi.Backend
	isStarting atomic.Bool
}

func (o *opening) Node() api.Node {
	n := o.Backend.Node()
	if o.isStarting.Swap(false) {
		n.State = api.StateStarting
	}
	return n
}

func TestAnAnswerHasItsHeadersIfTheChainOpensDuringTheRequest(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	backend := &opening{Backend: w.Solo}
	w.serveBackend(backend, httpapi.Options{})
	backend.isStarting.Store(true)

	answer := httptest.NewRecorder()
	w.server.Handler().ServeHTTP(answer, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/api/v1/status", nil))
	if answer.Code != http.StatusOK || answer.Header().Get(api.HeaderLosses) == "" {
		t.Errorf("status %d, headers %v", answer.Code, answer.Header())
	}
}
