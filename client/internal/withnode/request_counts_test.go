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

func TestManyPaymentsTakeFewRequestsAndRepeatingThemTakesNoMore(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const names = 40
		solo := httpapitest.NewVersion3(t)
		node := must(httpapi.New(solo, httpapi.Options{})).Handler()

		payAll := func() (requests int64) {
			link := &countingLink{solo: solo, node: node}
			options := client.Options{Nodes: []string{"http://127.0.0.1"}, HTTP: &http.Client{Transport: link}}
			net := must(client.ConnectWith(t.Context(), options))
			defer net.Close()

			var calls sync.WaitGroup
			for i := range names {
				calls.Go(func() {
					_, err := net.Pay(t.Context(), solo.Faucet, fmt.Sprint("order-", i), wage, nil)
					expectError(t, err, nil)
				})
			}
			calls.Wait()
			return link.requests.Load()
		}

		toPay, toRepeat := payAll(), payAll()
		if toPay >= names/2 || toRepeat > toPay {
			t.Errorf("got %d requests to pay and %d to repeat, want fewer than %d and then no more", toPay, toRepeat, names/2)
		}
	})
}
