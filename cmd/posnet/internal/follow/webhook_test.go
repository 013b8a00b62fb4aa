package follow

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/httpapi/api"
)

var anEntry = api.Entry{ID: "812-3-1-c1571854", Kind: api.EntryReceived, Time: api.TimeOfMillis(1_767_225_600_250)}

// deliverTo delivers an entry to a receiver whose responses come in turn, and returns the delays and the warnings.
func deliverTo(t *testing.T, secrets string, responses ...http.HandlerFunc) (delays []time.Duration, warnings string) {
	t.Helper()
	var requests atomic.Int64
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost || r.URL.Path != "/sesame" || r.Header.Get("Webhook-Id") != anEntry.ID {
			t.Errorf("got %s %s with the id %q", r.Method, r.URL, r.Header.Get("Webhook-Id"))
		}
		responses[requests.Add(1)-1](w, r)
	}))
	defer web.Close()

	target := strings.Replace(web.URL, "//", "//shop:sesame@", 1) + "/sesame?key=sesame"
	hook, err := newWebhook(target, writeFile(t, secrets), patience, func(text string) { warnings += text + "\n" })
	must(t, err)
	defer hook.close()
	hook.pause = func(_ context.Context, d time.Duration) bool {
		delays = append(delays, d)
		return true
	}

	must(t, hook.deliver(t.Context(), &anEntry))
	if got := requests.Load(); got != int64(len(responses)) {
		t.Errorf("the entry counts as delivered after %d requests, want %d", got, len(responses))
	}
	return delays, warnings
}

func respond(status int, header ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		for pair := range slices.Chunk(header, 2) {
			w.Header().Set(pair[0], pair[1])
		}
		w.WriteHeader(status)
	}
}

func disconnect(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

func expectSeconds(t *testing.T, delays []time.Duration, seconds ...int) {
	t.Helper()
	if !slices.EqualFunc(delays, seconds, func(d time.Duration, s int) bool { return d == time.Duration(s)*time.Second }) {
		t.Errorf("the delays are %v, want %v seconds", delays, seconds)
	}
}

func TestFailuresAreRetriedWithGrowingDelays(t *testing.T) {
	t.Parallel()
	responses := []http.HandlerFunc{disconnect}
	for _, status := range []int{400, 401, 403, 404, 409, 422, 429, 500, 502, 503, 202} {
		responses = append(responses, respond(status))
	}

	delays, warnings := deliverTo(t, secretOf("a"), responses...)
	expectSeconds(t, delays, 1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300)
	clitest.Shows(t, warnings, anEntry.ID, "503 Service Unavailable; trying again in 5m")
	for line := range strings.Lines(warnings) {
		isUnauthorized := strings.Contains(line, "is 401") || strings.Contains(line, "is 403")
		if isUnauthorized && (strings.Contains(line, "--skip") || !strings.Contains(line, "--secret-file")) {
			t.Errorf("the advice is not about the secret: %s", line)
		}
	}
	if strings.Contains(warnings, "sesame") {
		t.Errorf("the warnings show the URL:\n%s", warnings)
	}
}

func TestAReceiverMayAskForALongerDelay(t *testing.T) {
	t.Parallel()
	after := func(value string) http.HandlerFunc { return respond(http.StatusTooManyRequests, "Retry-After", value) }
	delays, _ := deliverTo(t, secretOf("a"), after("30"), after("0"), after("-1"), after("99999999999999"), respond(200))
	expectSeconds(t, delays, 30, 2, 4, 300)
}

func TestRedirectsAreNotFollowed(t *testing.T) {
	t.Parallel()
	to := func(status int) http.HandlerFunc { return respond(status, "Location", "/login") }
	_, warnings := deliverTo(t, secretOf("a"), to(301), to(302), to(303), to(307), to(308), respond(200))
	clitest.Shows(t, warnings, "give the final URL to --post")
}

func TestARequestIsAStandardWebhookForEachSecret(t *testing.T) {
	t.Parallel()
	deliverTo(t, secretOf("a")+"\r\n\n"+secretOf("b"), func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		clitest.Shows(t, string(body), `{"type":"entry.received","timestamp":"2026-01-01T00:00:00.250Z","data":{`)
		clitest.Shows(t, r.Header.Get("Content-Type"), "application/json")

		for letter, valid := range map[string]bool{"a": true, "b": true, "c": false} {
			library, _ := standardwebhooks.NewWebhook(secretOf(letter))
			if err := library.Verify(body, r.Header); (err == nil) != valid {
				t.Errorf("with secret %s, the library says: %v", letter, err)
			}
		}
	})
}
