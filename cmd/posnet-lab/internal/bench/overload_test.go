package bench

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

func TestOverloadTellsWhatBecameOfTheNetwork(t *testing.T) {
	t.Parallel()
	require.Long(t, "overloads a network")
	_, url, faucet := busy(t)
	metrics := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte("# HELP process_resident_memory_bytes Resident.\nprocess_resident_memory_bytes 1.048576e+06\n"))
	}))
	t.Cleanup(metrics.Close)
	args := []string{
		"overload", "--key-file", faucet, "--target", url, "--accounts", "100", "--batch", "5", "--streams", "1", "--measure", "1s",
		"--normal", "200ms", "--metrics", metrics.URL,
	}
	var got overloadResult
	text := sampled(t, func() bool { return got.Overload.FinalPerSecond > 0 && got.Overload.Finality.P99 > 0 }, &got, append(args, "-o", "json")...)
	if strings.Count(text, "\n") != 1 {
		t.Errorf("not one line: %s", text)
	}
	if err := json.Unmarshal([]byte(text), &got); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	if got.Interrupted || !got.PeakMeasured || got.Peak < 1 || got.Overload.Seconds < 0.25 || got.Overload.FinalPerSecond <= 0 || got.Overload.Finality.P99 <= 0 {
		t.Errorf("%+v", got)
	}
	if asked := got.Peak * 3; got.Overload.Asked != asked || got.Before.Asked != got.Peak/2 {
		t.Errorf("asked for %.0f and %.0f a second of a peak of %.0f", got.Before.Asked, got.Overload.Asked, got.Peak)
	}
	if m := got.Memory; m.Most == nil && m.Before == nil && m.After == nil {
		t.Errorf("no memory was seen: %s", text)
	} else if m.Most != nil && *m.Most != 1<<20 {
		t.Errorf("%v bytes, want those of the metrics", *m.Most)
	}
	clitest.Shows(t, sampled(t, nil, nil, append(args, "--peak", "100")...), "100 transfers a second, as given", "OFFERED/s", "overload", "as quick as before")
}

func TestOverloadOffersAgainWhatIsRefusedForTheMoment(t *testing.T) {
	t.Parallel()
	solo, url, _ := eager(t, 0)
	var full bool
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if full = !full; full && strings.HasSuffix(r.URL.Path, "/batch/") {
			w.WriteHeader(http.StatusServiceUnavailable)
			_, _ = w.Write([]byte(`{"error":{"code":"too_many_waiters","message":"come back"}}`))
			return
		}
		http.Redirect(w, r, url+r.URL.Path, http.StatusTemporaryRedirect)
	}))
	t.Cleanup(web.Close)
	o := poorOverload(t, solo, web.URL, 4)
	s := &stream{next: o.queue.nextBatch(0)}
	if err := o.offerBatch(t.Context(), o.clients[0], s, 4); client.Code(err) != api.CodeTooManyWaiters || s.offered != 4 || len(s.next) != 4 {
		t.Fatalf("refused whole: %d left (%v), want all to be offered again", s.offered, err)
	}
	err := o.offerBatch(t.Context(), o.clients[0], s, 4)
	if got := o.counts(); err != nil || got.offered != 8 || got.codes["too_many_waiters"] != 4 || got.taken+got.lost != 4 {
		t.Errorf("%+v with %d left (%v)", got, s.offered, err) // accounts without money are refused permanently
	}
}

func TestTheNetworkIsBackWhenASecondIsAsQuickAsBefore(t *testing.T) {
	t.Parallel()
	began := time.Now()
	// flow is ten blocks a second of ten transfers each, which take some milliseconds.
	flow := func(w *chainWatch, from, to time.Duration, took time.Duration) {
		for at := from + 100*time.Millisecond; at <= to; at += 100 * time.Millisecond {
			seen := began.Add(at)
			w.add(final(t, w, 10, seen.Add(-took)), seen)
		}
	}
	for _, c := range []struct {
		name string
		seen func(*chainWatch)
		want float64 // -1: never
	}{
		{"at once", func(w *chainWatch) { flow(w, 0, 5*time.Second, 50*time.Millisecond) }, 0},
		{"when the queue is empty", func(w *chainWatch) {
			flow(w, 0, 2*time.Second, time.Second)
			flow(w, 2*time.Second, 5*time.Second, 50*time.Millisecond)
		}, 2},
		{"never while it is slow", func(w *chainWatch) { flow(w, 0, 5*time.Second, 201*time.Millisecond) }, -1},
		{"never while nothing comes", func(*chainWatch) {}, -1},
		{"at a bearable time", func(w *chainWatch) { flow(w, 0, 5*time.Second, 199*time.Millisecond) }, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			w := newChainWatch(nil, 0, time.Minute)
			c.seen(w)
			got := w.findRecovery(began, began.Add(5*time.Second), 100, 100)
			switch {
			case got == nil && c.want >= 0:
				t.Errorf("never, want after %v s", c.want)
			case got != nil && *got != c.want:
				t.Errorf("after %v s, want %v", *got, c.want)
			}
		})
	}
}

func TestMemoryIsTheSumOfAllNodes(t *testing.T) {
	t.Parallel()
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/metrics" {
			_, _ = w.Write([]byte("process_resident_memory_bytes 1000\n"))
		}
	}))
	t.Cleanup(web.Close)
	sample := func(metrics []string, pids []int) (float64, error) {
		m := newMemorySampler(metrics, pids)
		if m.record(t.Context()); m.last == nil {
			return 0, m.err
		}
		return *m.last, m.err
	}
	if sum, err := sample([]string{web.URL, strings.TrimPrefix(web.URL, "http://") + "/metrics"}, nil); err != nil || sum != 2000 {
		t.Errorf("%v bytes (%v), want 2000", sum, err)
	}
	if _, err := sample([]string{web.URL + "/other"}, nil); err == nil || !strings.Contains(err.Error(), "private port") {
		t.Errorf("what is not a node's: %v", err)
	}
	if _, err := os.Stat("/proc/self/statm"); err == nil {
		if sum, err := sample(nil, []int{os.Getpid()}); err != nil || sum < 1<<20 {
			t.Errorf("this process holds %v bytes (%v)", sum, err)
		}
		if _, err := residentOf(1 << 30); err == nil || !strings.Contains(err.Error(), strconv.Itoa(1<<30)) {
			t.Errorf("a process that is none: %v", err)
		}
	}
}

// final returns transfers that were sent at a time, for a block.
func final(t *testing.T, w *chainWatch, n int, sent time.Time) (txs [][]byte) {
	t.Helper()
	for range n {
		txs = append(txs, binary.BigEndian.AppendUint64(nil, rand.Uint64()))
	}
	if !w.markSent(t.Context(), txs, sent) {
		t.Fatal("they were not sent")
	}
	return txs
}

func TestNoMoreTransfersAreInFlightThanTheLimit(t *testing.T) {
	t.Parallel()
	w := newChainWatch(nil, 0, time.Minute)
	w.limit = 10
	six, four := final(t, w, 6, time.Time{}), final(t, w, 4, time.Time{})
	one := [][]byte{make([]byte, 8)}
	ended, end := context.WithCancel(t.Context())
	end()
	if w.markSent(ended, one, time.Time{}) {
		t.Error("an eleventh is sent")
	}
	sent := make(chan bool)
	go func() { sent <- w.markSent(t.Context(), one, time.Time{}) }()
	w.add(six, time.Now())
	if !<-sent || w.inFlight() != 5 {
		t.Errorf("%d are in flight once six are final, want 5", w.inFlight())
	}
	for _, tx := range four {
		w.forget(tx)
	}
	if w.inFlight() != 1 {
		t.Errorf("%d are in flight once four are refused, want 1", w.inFlight())
	}
}
