package txcmd_test

import (
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/chain"
)

func TestAPaymentOfAnAssetReadsNothingTwice(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	var seen sync.Map
	o.node = proxytest.Start(t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if _, repeated := seen.LoadOrStore(r.Method+r.URL.Path, true); repeated && r.Method == http.MethodGet {
			t.Errorf("%s is read again", r.URL.Path)
		}
		forward.ServeHTTP(w, r)
	})

	o.tx(0, "transfer @worker 1 --asset "+httpapitest.Euro+" --once wage --wait --key-file @bank --outbox @box", "final")
}

// Balances are read eight requests at a time. Any other request is a round trip of its own.
func TestALongRunTakesAFewRoundTripsAndNotSomeForEachDeal(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	var sequential atomic.Int64
	o.node = proxytest.Start(t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if !strings.HasSuffix(r.URL.Path, "/balances") {
			sequential.Add(1)
		}
		forward.ServeHTTP(w, r)
	})
	const deals = 40
	o.wages(0, strings.Repeat(o.Worker.Address.String()+";0,01;"+httpapitest.Euro+"\n", deals*chain.MaxParts))

	for _, line := range []string{
		wholeRun + " --outbox @box --dry-run", wholeRun + " --outbox @box --out @run --whole", "show @run",
		"approve @run --for @acme --key-file @alice --outbox @box",
	} {
		sequential.Store(0)
		started := time.Now()
		o.tx(0, line)
		rereads := 2 * int64(time.Since(started)/time.Second) // what is read ahead expires, also on a busy machine
		if got := sequential.Load(); got >= deals+rereads {
			t.Errorf("%s takes %d round trips for %d deals", line, got, deals)
		}
	}
}

func TestSendingARunTakesFewerRequestsThanItHasDeals(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	var requests atomic.Int64
	o.node = proxytest.Start(t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if strings.Contains(r.URL.Path, "/accounts/") || r.Method == http.MethodPut {
			requests.Add(1)
		}
		forward.ServeHTTP(w, r)
	})
	const deals = 30
	o.wages(0, strings.Repeat(o.Worker.Address.String()+";0,01;"+httpapitest.Euro+"\n", deals*chain.MaxParts))
	const ownRun = "deal --parts @wages.csv --key-file @bank --outbox @box" + equalWages
	o.tx(0, wholeRun+" --whole --out @run")
	o.tx(0, ownRun+" --once july --whole --out @unwanted")

	for _, line := range []string{
		"approve @run --wait" + asBob, ownRun + " --once june", ownRun + " --once june", "cancel @unwanted --key-file @bank --outbox @box",
	} {
		requests.Store(0)
		started := time.Now()
		o.tx(0, line)
		rereads := 2 * int64(time.Since(started)/time.Second) // what is read ahead expires, also on a busy machine
		if got := requests.Load(); got >= deals+rereads {
			t.Errorf("%s makes %d reads and submissions for %d deals", line, got, deals)
		}
	}
}

// A batch that fails may also hang, so a run does not try it again for each deal.
func TestARunIsSentThroughAProxyThatRefusesBatches(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	var batches atomic.Int64
	o.node = proxytest.Start(t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if strings.HasSuffix(r.URL.Path, "/tickets") || strings.HasSuffix(r.URL.Path, "/transactions") {
			batches.Add(1)
			http.Error(w, "forbidden", http.StatusForbidden)
			return
		}
		forward.ServeHTTP(w, r)
	})
	const deals = 10
	o.wages(0, strings.Repeat(o.Worker.Address.String()+";0,01;"+httpapitest.Euro+"\n", deals*chain.MaxParts))
	o.tx(0, wholeRun+" --whole --out @run")

	for _, line := range []string{"approve @run --wait" + asBob, "deal --parts @wages.csv --key-file @bank --once june" + equalWages} {
		batches.Store(0)
		o.tx(0, line, "1000 of 1000")
		if batches.Load() >= deals {
			t.Errorf("%s tries %d batches for %d deals", line, batches.Load(), deals)
		}
	}
}
