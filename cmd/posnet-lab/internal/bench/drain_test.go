package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// fullOnce is a node in front of url whose pool is full when the first batch comes. It then calls when.
func fullOnce(t *testing.T, url string, when func()) (base string, batches *atomic.Int64) {
	t.Helper()
	batches = &atomic.Int64{}
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/batch/") && batches.Add(1) == 1 {
			w.WriteHeader(http.StatusServiceUnavailable)
			_, _ = w.Write([]byte(`{"error":{"code":"pool_full","message":"come back"}}`))
			when()
			return
		}
		http.Redirect(w, r, url+r.URL.Path, http.StatusTemporaryRedirect)
	}))
	t.Cleanup(web.Close)
	return web.URL, batches
}

// testTargets are those of a measurement of one node, which is not checked.
func testTargets(t *testing.T, url string) *targets {
	t.Helper()
	clients, err := clientsOf(t.Context(), []string{url})
	if err != nil {
		t.Fatal(err)
	}
	return &targets{Remote: &cli.Remote{Timeout: time.Hour}, clients: clients, progress: cli.NewProgress(io.Discard, true)}
}

// poorOverload has one stream, whose accounts have no money: nodes refuse their transfers permanently.
func poorOverload(t *testing.T, solo *httpapitest.Solo, url string, batch int) *overload {
	t.Helper()
	o := &overload{unsent: make([]stream, 1)}
	o.targets, o.repeats = testTargets(t, url), true
	o.set.payer = payer{key: solo.Faucet, hash: solo.GenesisHash(), account: &api.Account{NextNonce: 1}}
	o.set.derive(2)
	o.queue, o.chain = newTxQueue(&o.set, 1, batch), newChainWatch(o.clients[0], 0, time.Minute)
	o.resetCounts()
	return o
}

func TestAParcelThatWasBegunIsDeliveredAfterTheEndOfALoad(t *testing.T) {
	t.Parallel()
	solo, url, _ := eager(t, 0)
	sending, end := context.WithCancel(t.Context())
	base, batches := fullOnce(t, url, end)
	l := &poorOverload(t, solo, base, 4).load
	l.repeats = false
	if err := l.send(sending, t.Context(), l.clients[0], 0, time.Now()); err == nil {
		t.Error("a first batch that is refused as a whole is no error")
	}
	if batches.Load() != 2 {
		t.Errorf("%d batches were sent, want the one that was refused for the moment once more", batches.Load())
	}
}

func TestFinishOffersAgainWhatWasOfferedAndNothingNew(t *testing.T) {
	t.Parallel()
	solo, url, _ := eager(t, 0)
	base, batches := fullOnce(t, url, func() {})
	o := poorOverload(t, solo, base, 2)
	old, fresh, s := o.queue.nextBatch(0), o.queue.nextBatch(0), &o.unsent[0]
	s.next = slices.Concat(old, fresh)
	if err := o.offerBatch(t.Context(), o.clients[0], s, 2); client.Code(err) != "pool_full" || s.offered != 2 || len(s.next) != 4 {
		t.Fatalf("%d left (%v) of a full pool, want 2", s.offered, err)
	}
	o.finish(t.Context())
	if got := o.counts(); batches.Load() != 2 || got.offered != 4 || s.offered != 0 || !slices.EqualFunc(s.next, fresh, bytes.Equal) {
		t.Errorf("%d batches, %+v, and %d wait", batches.Load(), got, len(s.next))
	}
}

func TestWhatPoolsHoldAfterALoadIsToldWithWhetherItMoves(t *testing.T) {
	t.Parallel()
	var looks, fewer atomic.Int64
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, `{"mempool":{"transactions":%d}}`, max(0, 1000-fewer.Load()*looks.Add(1)))
	}))
	t.Cleanup(web.Close)
	s := &sender{targets: testTargets(t, web.URL)}
	for _, c := range []struct {
		name  string
		fewer int64
		how   drainPolicy
		want  func(backlog) bool
		says  string
	}{
		{"all leave", 500, drainPolicy{time.Minute, time.Minute, 0}, func(w backlog) bool { return w == backlog{} }, ""},
		{"none leaves", 0, drainPolicy{time.Minute, 0, 0}, func(w backlog) bool { return w == backlog{Transfers: 1000, Stuck: true} }, "taken by the next block"},
		{"they leave slowly", 1, drainPolicy{0, time.Minute, 0}, func(w backlog) bool { return w.Transfers == 999 && !w.Stuck }, "by themselves"},
	} {
		looks.Store(0)
		fewer.Store(c.fewer)
		got := s.drain(t.Context(), c.how)
		var out bytes.Buffer
		showBacklog(&out, got)
		if got == nil || !c.want(*got) || !strings.Contains(out.String(), c.says) || (c.says == "") != (out.Len() == 0) {
			t.Errorf("%s: %+v: %q", c.name, got, out.String())
		}
	}
}

func TestOverloadExplainsWhatItsTableShows(t *testing.T) {
	t.Parallel()
	r := &overloadResult{
		Peak: 100, PeakMeasured: true, PeakSeconds: 3,
		Before: phase{OfferedPerSecond: 50, FinalPerSecond: 60, RefusedCodes: map[string]uint64{"bad_nonce": 4}},
		After:  phase{OfferedPerSecond: 50, FinalPerSecond: 50, Lost: 2, RefusedCodes: map[string]uint64{"pool_full": 1}},
	}
	var out bytes.Buffer
	if err := cli.Render(&out, "table", r, showOverload); err != nil {
		t.Fatal(err)
	}
	clitest.Shows(t, out.String(), "measured for 3.0 s: too short", "so it may be", "bad_nonce: the transfer is in a block already", "REFUSED counts every offering", "2 transfers permanently refused")
	if notes := (&overloadResult{}).notes(); len(notes) != 0 {
		t.Errorf("what needs no explanation is explained: %q", notes)
	}
}

func TestOverloadSaysWhenItsPeakWasNone(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		measured    bool
		final       float64
		explainable bool
	}{{true, 1000, false}, {true, 1090, false}, {true, 1200, true}, {false, 1200, false}} {
		r := &overloadResult{Peak: 1000, PeakMeasured: c.measured, PeakSeconds: 20, Overload: phase{OfferedPerSecond: 3000, FinalPerSecond: c.final}}
		if said := strings.Contains(strings.Join(r.notes(), "\n"), "more than the peak that was measured"); said != c.explainable {
			t.Errorf("%+v: %q", c, r.notes())
		}
	}
}

func TestWhatWasInterruptedSaysSo(t *testing.T) {
	t.Parallel()
	for _, was := range []bool{false, true} {
		var load, reads, overload bytes.Buffer
		err := errors.Join(cli.Render(&load, "table", &loadResult{Interrupted: was}, showLoad), cli.Render(&reads, "table", &readsResult{Interrupted: was}, showReads),
			cli.Render(&overload, "table", &overloadResult{Interrupted: was}, showOverload))
		if err != nil {
			t.Fatal(err)
		}
		for _, out := range []string{load.String(), reads.String(), overload.String()} {
			if strings.Contains(out, "interrupted") != was {
				t.Errorf("interrupted %v: %s", was, out)
			}
		}
	}
}

func TestLoadExplainsWhyMoreIsFinalThanWasTaken(t *testing.T) {
	t.Parallel()
	for final, explained := range map[uint64]bool{9: false, 10: false, 11: true} {
		var out bytes.Buffer
		if err := cli.Render(&out, "table", &loadResult{Submitted: 10, Final: final}, showLoad); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(out.String(), "before the counting began") != explained {
			t.Errorf("%d final of 10 taken: %s", final, out.String())
		}
	}
}

func TestANonceThatWasUsedIsNotLost(t *testing.T) {
	t.Parallel()
	solo, _, _ := eager(t, 0)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(map[string]any{"accepted": 0, "refused": []map[string]any{{"index": 0, "code": "bad_nonce", "message": "m"}, {"index": 1, "code": "fee_too_low", "message": "m"}}})
	}))
	t.Cleanup(web.Close)
	o := poorOverload(t, solo, web.URL, 2)
	s := &stream{next: o.queue.nextBatch(0)}
	if err := o.offerBatch(t.Context(), o.clients[0], s, 2); err != nil || s.offered != 0 {
		t.Fatalf("%d left (%v)", s.offered, err)
	}
	if got := o.counts(); got.lost != 1 || got.codes["bad_nonce"] != 1 {
		t.Errorf("%+v, want one lost and one in a block", got)
	}
}
