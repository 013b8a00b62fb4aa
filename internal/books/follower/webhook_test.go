package follower

import (
	"bytes"
	"context"
	"encoding/pem"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/httpapi/api"
)

// testTimeout ends a test that would otherwise hang.
const testTimeout = 3 * time.Minute

var must = require.NoError

func writeFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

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
	hook, err := newWebhook(target, writeFile(t, secrets), testTimeout, func(text string) { warnings += text + "\n" })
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

func TestRetryAfterMayBeADateByTheReceiversClock(t *testing.T) {
	t.Parallel()
	until := func(date string) http.HandlerFunc {
		return respond(http.StatusServiceUnavailable, "Date", "Sun, 01 Mar 2026 12:00:00 GMT", "Retry-After", date)
	}
	delays, _ := deliverTo(t, secretOf("a"),
		until("Sun, 01 Mar 2026 12:00:45 GMT"), until("Sun, 01 Mar 2026 11:00:00 GMT"), until("Fri, 31 Dec 9999 23:59:59 GMT"),
		until("soon"), respond(200))
	expectSeconds(t, delays, 45, 2, 300, 8)
}

func TestAMalformedResponseCannotShowTheURL(t *testing.T) {
	t.Parallel()
	_, warnings := deliverTo(t, secretOf("a"), respond(http.StatusFound, "Location", "/sesame/%zz"), respond(200))
	if !strings.Contains(warnings, "Location") || strings.Contains(warnings, "sesame") {
		t.Errorf("got %q, want the cause without the path", warnings)
	}
}

// stepper is a webhook that calls a function in place of each delay.
type stepper struct {
	*webhook
	warnings string
}

func newStepper(t *testing.T, target, secretFile string, timeout time.Duration, steps ...func()) *stepper {
	t.Helper()
	s := &stepper{}
	hook, err := newWebhook(target, secretFile, timeout, func(text string) { s.warnings += text + "\n" })
	must(t, err)
	t.Cleanup(hook.close)

	hook.reloaded = func(flag string, err error) {
		if err != nil {
			s.warnings += flag + ": " + err.Error() + "\n"
		}
	}
	hook.pause = func(context.Context, time.Duration) bool {
		if len(steps) == 0 {
			t.Fatalf("the entry is still not delivered:\n%s", s.warnings)
		}
		steps[0]()
		steps = steps[1:]
		return true
	}
	s.webhook = hook
	return s
}

func TestTheAuthorityOfTheReceiverIsReadAgain(t *testing.T) {
	t.Parallel()
	web := httptest.NewUnstartedServer(respond(http.StatusOK))
	web.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	web.StartTLS()
	t.Cleanup(web.Close)

	encode := func(der []byte) []byte { return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}) }
	other := bytes.Clone(web.Certificate().Raw)
	other[bytes.Index(other, web.Certificate().RawSubjectPublicKeyInfo)+60]++ // another key

	file := writeFile(t, string(encode(other)))
	renew := func() { must(t, os.WriteFile(file, encode(web.Certificate().Raw), 0o600)) }
	hook := newStepper(t, web.URL, writeFile(t, secretOf("a")), testTimeout, renew)
	must(t, hook.trust(file))
	must(t, hook.deliver(t.Context(), &anEntry))

	must(t, os.WriteFile(file, nil, 0o600))
	hook.close()
	must(t, hook.deliver(t.Context(), &anEntry))

	clitest.Shows(t, hook.warnings, "unknown authority", "--post-ca-file names", "has no certificate")
	if strings.Contains(hook.warnings, "--skip") {
		t.Errorf("the entry is blamed for the certificate:\n%s", hook.warnings)
	}
}

func TestAReceiverThatStallsHasADeadline(t *testing.T) {
	t.Parallel()
	var isCured atomic.Bool
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		if isCured.Load() {
			http.NewResponseController(w).Flush() // the status arrives, and the body never ends
		}
		<-r.Context().Done()
	}))
	t.Cleanup(web.Close)

	var hook *stepper
	hook = newStepper(t, web.URL, writeFile(t, secretOf("a")), 50*time.Millisecond, func() {
		isCured.Store(true)
		hook.http.Timeout = 0
	})
	must(t, hook.deliver(t.Context(), &anEntry))
	clitest.Shows(t, hook.warnings, "Timeout")
}
