package withnode_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// serve is a node of the chain of [open], whose answers a test writes.
func serve(t *testing.T, handle func(request int, w http.ResponseWriter, r *http.Request)) string {
	t.Helper()
	solo, _ := open(t)
	var requests atomic.Int64
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(api.HeaderGenesisHash, solo.GenesisHash().String())
		w.Header().Set(api.HeaderLosses, "0")
		handle(int(requests.Add(1)), w, r)
	}))
	t.Cleanup(web.Close)
	return web.URL
}

func TestAnAnswerHasNoFieldsOfOneThatWasSkipped(t *testing.T) {
	t.Parallel()
	balancer := serve(t, func(request int, w http.ResponseWriter, _ *http.Request) {
		if request == 1 {
			fmt.Fprint(w, `{"height":3,"stake":{"bonded":"1","earned":"9"}}`)
			return
		}
		fmt.Fprint(w, `{"height":4,"stake":{"bonded":"1"}}`)
	})
	c := failover(t, balancer)
	c.AtLeast(4)
	if a, err := c.Account(t.Context(), chain.Address{1}, false); err != nil || a.Height != 4 || a.Stake.Earned != 0 {
		t.Errorf("%+v, %v", a, err)
	}
}

func TestPutHasAnOutcomeOrAnErrorWhenOneNodeLacksHistoryAndOneHangs(t *testing.T) {
	t.Parallel()
	solo, _ := open(t)
	raw := solo.Transfer(1, 5)
	ctx, cancel := context.WithCancel(t.Context())
	forgetful, _ := answering(t, http.StatusOK, `{"id":"`+idOf(t, raw).String()+`","status":"replaced","height":1}`)
	hanging := serve(t, func(int, http.ResponseWriter, *http.Request) { cancel(); <-t.Context().Done() })

	if out, err := failover(t, forgetful, hanging).Put(ctx, raw, 0); out == nil && err == nil || client.NotAccepted(err) {
		t.Errorf("%+v, %v", out, err)
	}
}

func TestWaitFinalWaitsForATransactionThatTheNodeHasNotSeen(t *testing.T) {
	t.Parallel()
	for name, connect := range map[string]func(url string) *client.Client{
		"one node":           func(url string) *client.Client { return single(t, url) },
		"beside a dead node": func(url string) *client.Client { return failover(t, url, silent(t)) },
	} {
		slow := serve(t, func(request int, w http.ResponseWriter, _ *http.Request) {
			if request == 1 {
				w.WriteHeader(http.StatusNotFound)
				fmt.Fprint(w, `{"error":{"code":"tx_not_found","message":"not here"}}`)
				return
			}
			fmt.Fprint(w, `{"status":"final","height":2}`)
		})
		if tx, err := connect(slow).WaitFinal(t.Context(), chain.Hash{1}); err != nil || tx.Status != api.Final {
			t.Errorf("%s: %+v, %v", name, tx, err)
		}
	}
}

func TestAPasswordIsSentAndNeverShown(t *testing.T) {
	t.Parallel()
	proxy := serve(t, func(_ int, w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != "shop" || password != "s3cret/@" {
			w.WriteHeader(http.StatusUnauthorized)
		}
		fmt.Fprint(w, `{}`)
	})
	with := func(password, url string) string { return strings.Replace(url, "://", "://shop:"+password+"@", 1) }
	for _, c := range []*client.Client{single(t, with("s3cret%2F%40", proxy)), failover(t, with("s3cret%2F%40", proxy))} {
		if err := c.Ping(t.Context()); err != nil || c.Address() != proxy {
			t.Errorf("at %s: %v", c.Address(), err)
		}
	}

	for _, url := range []string{with("s3cret", proxy), with("s3cret", silent(t)), with("s3cret/x", proxy), with("1/s3cret", proxy), "ftp://shop:s3cret@host"} {
		c, err := client.New(url, nil)
		if err == nil {
			err = c.Ping(t.Context())
		}
		if err == nil || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s: %v", url, err)
		}
	}
}
