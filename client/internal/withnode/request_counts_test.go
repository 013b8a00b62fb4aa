package withnode_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/httpapi"
)

// countingLink reaches a node without a socket. A request takes a millisecond, which on a fake clock holds it until all
// other calls wait too.
type countingLink struct {
	solo     *httpapitest.Solo
	node     http.Handler
	requests atomic.Int64
}

func (l *countingLink) RoundTrip(r *http.Request) (*http.Response, error) {
	l.requests.Add(1)
	time.Sleep(time.Millisecond)

	if r.Method == http.MethodPut {
		block := time.AfterFunc(time.Millisecond, func() { l.solo.Forge() }) // while the submission waits
		defer block.Stop()
	}

	answer := httptest.NewRecorder()
	l.node.ServeHTTP(answer, r)
	return answer.Result(), nil
}

// newCountedOffice needs a fake clock.
func newCountedOffice(t *testing.T, solo *httpapitest.Solo) (*office, *countingLink) {
	link := &countingLink{solo: solo, node: must(httpapi.New(solo, httpapi.Options{})).Handler()}
	options := client.Options{Nodes: []string{"http://127.0.0.1"}, HTTP: &http.Client{Transport: link}}
	o := &office{t: t, solo: solo, from: solo.Faucet.Public(), net: must(client.ConnectWith(t.Context(), options))}
	t.Cleanup(o.net.Close)
	return o, link
}

// count returns how many requests a function makes.
func (l *countingLink) count(calls func()) int64 {
	before := l.requests.Load()
	calls()
	return l.requests.Load() - before
}

func TestALonePaymentIsOneRequestWhileTheChainIsKnown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o, link := newCountedOffice(t, newChain(t))
		expect := func(what string, want int64, call func()) {
			t.Helper()
			if got := link.count(call); got != want {
				t.Errorf("%s has made %d requests, want %d", what, got, want)
			}
		}

		expect("the first payment", 2, func() { must(o.pay("a", nil)) })
		expect("the second payment", 1, func() { must(o.pay("b", nil)) })
		expect("a payment with an outbox", 1, func() { must(o.pay("c", new(table))) })
		time.Sleep(9 * time.Minute)
		expect("a payment after nine minutes", 1, func() { must(o.pay("d", nil)) })
		time.Sleep(time.Minute)
		expect("a payment after ten minutes", 2, func() { must(o.pay("e", nil)) })

		expect("a repeated payment", 2, func() { must(o.pay("a", nil)) })
		expect("the lookup of an unused name", 1, func() { o.lookup("f") })
		expect("a lookup and the time of its block", 2, func() { o.lookup("a") })
	})
}

func TestManyPaymentsTakeFewRequestsAndSoDoesRepeatingThem(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const names = 40
		solo := newChain(t)
		payAll := func(o *office) func() {
			return func() {
				var calls sync.WaitGroup
				for i := range names {
					calls.Go(func() { expectError(t, errorOf(o.pay(fmt.Sprint("order-", i), nil)), nil) })
				}
				calls.Wait()
			}
		}

		o, link := newCountedOffice(t, solo)
		toPay, toRepeat := link.count(payAll(o)), link.count(payAll(o))
		if toPay >= names/4 || toRepeat >= names/4 {
			t.Errorf("got %d requests to pay and %d to repeat, want fewer than %d each", toPay, toRepeat, names/4)
		}

		// The first call is not delayed, and all others share one read.
		restarted, link := newCountedOffice(t, solo)
		if got := link.count(payAll(restarted)); got != 2 {
			t.Errorf("got %d requests to repeat them in another process, want 2", got)
		}
		o.expectPaid(names * wage.Amount)
	})
}
