package httpapi_test

import (
	"net/http"
	"strconv"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/internal/metrics"
)

func TestOnlyRequestsThatKeepAClientOutCountAsRefusals(t *testing.T) {
	t.Parallel()
	const token, old = "a-token-that-is-long-enough", "Bearer a-token-that-was-replaced"
	const peers, auth = httpapi.BasePath + "/peers", "Authorization"
	counted := &metrics.New().HTTP
	w := newWorld(t, httpapi.Options{Metrics: counted, Tokens: httpapitest.Tokens(token)})

	for name, c := range map[string]struct {
		path    string
		header  []string
		code    int
		counted float64
	}{
		"an old token":                 {peers, []string{auth, old}, 401, 1},
		"no token":                     {peers, nil, 401, 1},
		"a stream without a token":     {httpapi.BasePath + "/events", []string{"Accept", "text/event-stream"}, 401, 1},
		"a browser's wrong password":   {"/", []string{auth, "Basic YTpi", "Accept", "text/html"}, 401, 1},
		"a browser before its login":   {"/", []string{"Accept", "text/html"}, 401, 0},
		"a link into the API":          {peers, []string{"Accept", "text/html"}, 401, 0},
		"a scanner":                    {"/.env", nil, 401, 0},
		"the operator tries its token": {peers, []string{auth, old, "User-Agent", "posnet-operator"}, 401, 0},
		"a block that is yet to come":  {httpapi.BasePath + "/blocks/99", []string{auth, "Bearer " + token}, 404, 0},
	} {
		refusals := counted.Refusals.WithLabelValues(strconv.Itoa(c.code))
		before := testutil.ToFloat64(refusals)
		code := w.plain(http.MethodGet, c.path, c.header...).Code
		counted := testutil.ToFloat64(refusals) - before
		if code != c.code || counted != c.counted {
			t.Errorf("%s: status %d, counted %v times; want %d and %v", name, code, counted, c.code, c.counted)
		}
	}
}

func TestARequestAboveTheRateLimitCountsAsARefusal(t *testing.T) {
	t.Parallel()
	counted := &metrics.New().HTTP
	w := newWorld(t, httpapi.Options{Metrics: counted, Limits: httpapi.Limits{Rate: 1e-6, Burst: 1}})
	for range 3 {
		w.plain(http.MethodGet, httpapi.BasePath+"/peers")
	}
	if got := testutil.ToFloat64(counted.Refusals.WithLabelValues("429")); got != 2 {
		t.Errorf("%v refusals, want 2", got)
	}
}
