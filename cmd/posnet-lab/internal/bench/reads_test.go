package bench

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/chain"
)

// sampled runs a command with a longer --duration each time, until it has measured something: a busy machine may miss a short window. With
// enough, it decodes the output into result, and continues until that has enough samples.
func sampled(t *testing.T, enough func() bool, result any, args ...string) string {
	t.Helper()
	for window := 300 * time.Millisecond; ; window *= 4 {
		out, err := clitest.Run(t, NewCommand(), append(args, "--duration", window.String())...)
		if err == nil && enough != nil {
			err = json.Unmarshal([]byte(out), result)
		}
		if err == nil && (enough == nil || enough()) {
			return out
		}
		if window > 10*time.Second {
			t.Fatalf("too few samples in %s: %v\n%s", window, err, out)
		}
	}
}

func TestReadsAsksForAccountsThatTheChainShows(t *testing.T) {
	t.Parallel()
	_, url, _ := eager(t, 0)
	var got readsResult
	sampled(t, func() bool { return got.Reads > 0 }, &got, "reads", "--target", url+","+twin(t, url), "--rate", "500", "--warmup", "20ms", "--connections", "3", "-o", "json")
	if got.Reads == 0 || float64(got.Reads) > 600*got.Seconds || got.Errors != 0 || got.Accounts == 0 || got.Latency.P50 <= 0 || got.Latency.P99 < got.Latency.P50 {
		t.Errorf("%+v", got)
	}
	clitest.Shows(t, sampled(t, nil, nil, "reads", "--target", url, "--rate", "0", "--warmup", "0"), "as many as are answered", "16 connections", "p99")
}

func TestReadsCountsRefusalsByTheirCode(t *testing.T) {
	t.Parallel()
	_, url, _ := eager(t, 0)
	var asked atomic.Uint64
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.Path, "/accounts/") {
			http.Redirect(w, r, url+r.URL.Path, http.StatusTemporaryRedirect)
			return
		}
		switch asked.Add(1) % 3 {
		case 0:
			w.WriteHeader(http.StatusTooManyRequests)
			_, _ = w.Write([]byte(`{"error":{"code":"rate_limited","message":"slow down"}}`))
		case 1:
			w.WriteHeader(http.StatusBadGateway)
		default:
			_, _ = w.Write([]byte(`{}`))
		}
	}))
	t.Cleanup(web.Close)
	var got readsResult
	sampled(t, func() bool { return got.Reads >= 5 }, &got, "reads", "--target", web.URL, "--rate", "1000", "--warmup", "0", "--connections", "2", "-o", "json")
	if got.Reads == 0 || got.ErrorCodes["rate_limited"] == 0 || got.ErrorCodes["http_502"] == 0 || got.Errors != got.ErrorCodes["rate_limited"]+got.ErrorCodes["http_502"] {
		t.Errorf("%+v", got)
	}
}

// A node that is slower than it is asked falls behind: what it answers while it is counted counts all the same, from when it
// was due.
func TestReadsCountsLateAnswers(t *testing.T) {
	t.Parallel()
	_, url, _ := eager(t, 0)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.Path, "/accounts/") {
			http.Redirect(w, r, url+r.URL.Path, http.StatusTemporaryRedirect)
			return
		}
		late := time.NewTimer(10 * time.Millisecond) // a hundred a second, and 10,000 are asked for
		defer late.Stop()
		<-late.C
		_, _ = w.Write([]byte(`{}`))
	}))
	t.Cleanup(web.Close)
	var got readsResult
	sampled(t, func() bool { return got.Reads > 0 }, &got, "reads", "--target", web.URL, "--rate", "10000", "--warmup", "100ms", "--connections", "1", "-o", "json")
	if got.Reads == 0 || got.Latency.Max < 90 {
		t.Errorf("%d reads, the last after %.0f ms, of a node that falls behind: %+v", got.Reads, got.Latency.Max, got)
	}
}

// hanging gives the URL of a node that answers everything but reads of accounts.
func hanging(t *testing.T) string {
	t.Helper()
	_, url, _ := eager(t, 0)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "/accounts/") {
			<-r.Context().Done()
			return
		}
		http.Redirect(w, r, url+r.URL.Path, http.StatusTemporaryRedirect)
	}))
	t.Cleanup(web.Close)
	return web.URL
}

func TestReadsThatNobodyAnswersAreAnError(t *testing.T) {
	t.Parallel()
	o := &reads{targets: testTargets(t, hanging(t)), rate: 1000, duration: 50 * time.Millisecond, connections: 1, grace: time.Hour}
	o.Timeout = 50 * time.Millisecond // set after the first requests, which must succeed also on a busy machine
	var got readsResult
	err := o.measure(t.Context(), []chain.Address{{1}}, &got)
	if err == nil || !strings.Contains(err.Error(), "no read was answered") {
		t.Errorf("%+v (%v)", got, err)
	}
}

// A node that hangs is not waited for until --timeout: what it owes after the end counts as not answered.
func TestReadsDoesNotWaitForANodeThatHangs(t *testing.T) {
	t.Parallel()
	web := hanging(t)
	o := &reads{
		targets: testTargets(t, web), rate: 1000, duration: 200 * time.Millisecond, connections: 3,
		grace: 10 * time.Millisecond,
	}
	var got readsResult
	err := o.measure(t.Context(), []chain.Address{{1}}, &got)
	if late := got.ErrorCodes["not_answered"]; err == nil || got.Reads != 0 || late < 1 || late > 3 || late+got.Unsent != 200 {
		t.Errorf("%+v (%v), want 3 not answered and 197 not sent", got, err)
	}
}

func TestReadsSayThatTheyWereStopped(t *testing.T) {
	t.Parallel()
	o := &reads{targets: testTargets(t, hanging(t)), rate: 1, duration: time.Hour, connections: 1}
	ctx, stop := context.WithCancel(t.Context())
	stop()
	var got readsResult
	if err := o.measure(ctx, []chain.Address{{1}}, &got); err == nil || !got.Interrupted {
		t.Errorf("%+v (%v)", got, err)
	}
}

func TestReadsEndsWhenTheNodeIsGone(t *testing.T) {
	t.Parallel()
	_, url, _ := eager(t, 0)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "/accounts/") {
			panic(http.ErrAbortHandler) // hangs up
		}
		http.Redirect(w, r, url+r.URL.Path, http.StatusTemporaryRedirect)
	}))
	t.Cleanup(web.Close)
	out, err := clitest.Run(t, NewCommand(), "reads", "--target", web.URL, "--rate", "0", "--warmup", "0", "--duration", "1m", "--connections", "1", "-o", "json")
	if err == nil || !strings.Contains(err.Error(), "read the answer of") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestReadsRefusesWhatItCannotMeasure(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ says, args string }{
		{"--rate -1 must be from", "--rate -1"},
		{"--warmup -1s must not be negative", "--warmup -1s"},
		{"at most 20000000 reads", "--rate 50000 --duration 1h"},
		{"--connections", "--connections 0"},
		{"--accounts", "--accounts 0"},
	} {
		_, err := clitest.Run(t, NewCommand(), append([]string{"reads"}, strings.Fields(c.args)...)...)
		if err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("bench reads %s: %v, which does not mention %q", c.args, err, c.says)
		}
	}
}
