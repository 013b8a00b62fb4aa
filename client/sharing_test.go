package client

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// assetNode knows every asset and no other path. An answer takes a millisecond.
type assetNode struct{ requests atomic.Int64 }

func (n *assetNode) RoundTrip(r *http.Request) (*http.Response, error) {
	n.requests.Add(1)
	time.Sleep(time.Millisecond)

	status, body := http.StatusNotFound, `{"error":{"code":"not_found","message":"no such path"}}`
	if strings.Contains(r.URL.Path, "/assets/") {
		status, body = http.StatusOK, fmt.Sprintf(`{"asset":%q}`, path.Base(r.URL.Path))
	}
	header := http.Header{api.HeaderGenesisHash: {chain.Hash{1}.String()}, api.HeaderLosses: {"0"}}
	return &http.Response{StatusCode: status, Header: header, Body: io.NopCloser(strings.NewReader(body))}, nil
}

func (n *assetNode) client() *client.Client {
	c, _ := client.Options{Isolated: true, HTTP: &http.Client{Transport: n}}.NewFailover("node")
	return c
}

func (n *assetNode) expectRequests(t *testing.T, want int64) {
	t.Helper()
	if got := n.requests.Load(); got != want {
		t.Fatalf("got %d requests, want %d", got, want)
	}
}

// atOnce makes 20 concurrent calls.
func atOnce(t *testing.T, call func(context.Context) error) {
	var calls sync.WaitGroup
	for range 20 {
		calls.Go(func() {
			if err := call(t.Context()); err != nil {
				t.Error(err)
			}
		})
	}
	calls.Wait()
}

func TestOneLookupConfirmsAnAssetForAllCallsAndForTenSeconds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		node := new(assetNode)
		names := newAssetNames(node.client)
		confirm := func(ctx context.Context) error { return names.confirm(ctx, "EURB.8.0") }

		atOnce(t, confirm)
		time.Sleep(9 * time.Second)
		atOnce(t, confirm)
		node.expectRequests(t, 1)

		time.Sleep(time.Second)
		atOnce(t, confirm)
		node.expectRequests(t, 2)
	})
}

func TestTheConfirmedAssetsAreBounded(t *testing.T) {
	t.Parallel()
	names := newAssetNames(nil)
	for i := range maxAssetNames + 1 {
		names.remember(confirmation{name: fmt.Sprint(i)}, time.Now())
	}
	if got := len(names.askedAt); got > maxAssetNames {
		t.Errorf("%d names are kept, want at most %d", got, maxAssetNames)
	}
}

func TestSharingPausesForAMinuteAtAReleasedNode(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		node := new(assetNode)
		s := newSharing(node.client)
		read := func(ctx context.Context) error {
			_, err := s.read(ctx, chain.Address{1}, []uint64{chain.FirstTicket})
			return err
		}

		atOnce(t, read)
		time.Sleep(59 * time.Second)
		atOnce(t, read)
		node.expectRequests(t, 1)

		time.Sleep(time.Second)
		atOnce(t, read)
		node.expectRequests(t, 2)
	})
}

func TestTheShortestDeadlineShortensAHoldWithinLimits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for remaining, want := range map[time.Duration]time.Duration{
			time.Hour:        2 * time.Second,
			time.Second:      500 * time.Millisecond,
			time.Millisecond: 200 * time.Millisecond,
		} {
			if got := holdFor([]submission{{}, {deadline: time.Now().Add(remaining)}}); got != want {
				t.Errorf("with %s left, the hold is %s, want %s", remaining, got, want)
			}
		}
	})
}

func TestPendingTransactionsShareNoRequestWithNewOnes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSharing(new(assetNode).client)
		groups := make(chan string, 6)
		s.submissions.Send = func(_ context.Context, _ submissionKey, calls []submission) []delivery {
			var raws []byte
			for _, call := range calls {
				raws = append(raws, call.raw...)
			}
			groups <- string(raws)
			return make([]delivery, len(calls))
		}

		// The first of each kind goes alone, and stays in flight.
		for _, raw := range []string{"n", "p", "n", "p", "n", "p"} {
			go func() { _, _ = s.submit(t.Context(), []byte(raw), raw == "p") }()
			synctest.Wait()
		}
		if got := <-groups; got != "nn" && got != "pp" {
			t.Errorf("a request has the transactions %q", got)
		}
		<-groups
	})
}
