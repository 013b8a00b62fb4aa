package withnode_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// silent is the address of a node that has ended.
func silent(t *testing.T) string {
	t.Helper()
	web := httptest.NewServer(http.NotFoundHandler())
	web.Close()
	return web.URL
}

// answering is something that gives the same answer to everything, and counts how often.
func answering(t *testing.T, status int, body string) (url string, asked *atomic.Int32) {
	t.Helper()
	asked = &atomic.Int32{}
	url = serve(t, func(_ int, w http.ResponseWriter, _ *http.Request) {
		asked.Add(1)
		if !strings.HasPrefix(body, "{") { // the page of a proxy
			clear(w.Header())
		}
		w.WriteHeader(status)
		_, _ = w.Write([]byte(body))
	})
	return url, asked
}

func failover(t *testing.T, nodes ...string) *client.Client {
	t.Helper()
	c, err := client.NewFailover(nil, nodes...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestACallGoesOnAtTheNextNode(t *testing.T) {
	t.Parallel()
	_, good := open(t)
	proxy, _ := answering(t, http.StatusBadGateway, "<html>")
	busy, _ := answering(t, http.StatusServiceUnavailable, `{"error":{"code":"unavailable","message":"it starts"}}`)
	wrong, _ := answering(t, http.StatusNotFound, "<html>")
	page, _ := answering(t, http.StatusOK, "<html>")
	for name, bad := range map[string]string{
		"a node that has ended": silent(t), "a proxy without a node": proxy, "a busy node": busy, "another server": wrong, "a page for people": page,
	} {
		c := failover(t, bad, good.Address())
		if _, err := c.Status(t.Context()); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if c.Address() != good.Address() {
			t.Errorf("%s is asked first again", name)
		}
	}
}

func TestOnlyAnAnswerOrTheContextEndsACall(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	c := failover(t, silent(t), silent(t))
	rounds := 0
	c.Retrying = func(err error) {
		if rounds++; !strings.Contains(err.Error(), "refused") {
			t.Errorf("got %v", err)
		}
		cancel()
	}
	if _, err := c.Status(ctx); err == nil || !strings.Contains(err.Error(), "refused") || !strings.Contains(err.Error(), "canceled") || rounds != 1 {
		t.Errorf("after %d rounds: %v", rounds, err)
	}
}

func TestARefusalIsNotAskedForAgain(t *testing.T) {
	t.Parallel()
	_, good := open(t)
	for _, c := range []struct {
		status     int
		body, says string
		asked      int32 // each node
	}{
		{http.StatusNotFound, `{"error":{"code":"block_not_found","message":"no such block"}}`, "no such block", 1},
		{http.StatusUnauthorized, `{"error":{"code":"unauthorized","message":"a token is needed"}}`, "a token", 1},
		{http.StatusNotFound, "<html>", "is it a posnet node?", 1},
	} {
		url, asked := answering(t, c.status, c.body)
		if _, err := failover(t, url).Block(t.Context(), "7"); err == nil || !strings.Contains(err.Error(), c.says) || asked.Load() != c.asked {
			t.Errorf("asked %d times: %v", asked.Load(), err)
		}
	}
	pruned, _ := answering(t, http.StatusGone, `{"error":{"code":"pruned","message":"it joined later"}}`)
	if _, err := failover(t, pruned, pruned).Block(t.Context(), "7"); client.Code(err) != api.CodePruned {
		t.Errorf("of all nodes without history: %v", err)
	}
	if _, err := failover(t, pruned, good.Address()).Status(t.Context()); err != nil {
		t.Errorf("where one node has it: %v", err)
	}
}

func TestAPaymentIsSettledByTheNodeThatKnowsWhoTookItsNonce(t *testing.T) {
	t.Parallel()
	solo, good := open(t)
	first, second := solo.Transfer(1, 5), solo.Transfer(1, 6)
	if _, err := good.Submit(t.Context(), first); err != nil {
		t.Fatal(err)
	}
	solo.Forge()
	forgetful, _ := answering(t, http.StatusOK, `{"id":"`+idOf(t, second).String()+`","status":"replaced","height":1}`)
	out, err := failover(t, forgetful, good.Address()).Put(t.Context(), second, 0)
	if err != nil || out.Status != "replaced" || out.By == nil {
		t.Errorf("%+v, %v", out, err)
	}
	out, err = failover(t, forgetful).Put(t.Context(), second, 0)
	if err != nil || out.Status != "replaced" || out.By != nil {
		t.Errorf("where no node knows: %+v, %v", out, err)
	}
}

func idOf(t *testing.T, raw []byte) chain.Hash {
	t.Helper()
	tx, err := chain.DecodeTx(raw)
	if err != nil {
		t.Fatal(err)
	}
	return tx.Tx.ID()
}

// What does not say what became of a payment counted as "it did not happen", and the payment was signed again.
func TestOnlyAClearAnswerEndsAPayment(t *testing.T) {
	t.Parallel()
	solo, _ := open(t)
	raw := solo.Transfer(1, 5)
	for _, body := range []string{
		`{"status":"ok"}`, `{}`, `{"id":"` + idOf(t, raw).String() + `","status":"final"}`, `{"id":"` + chain.Hash{1}.String() + `","status":"expired","payAgain":true}`,
	} {
		url, _ := answering(t, http.StatusOK, body)
		for name, c := range map[string]*client.Client{"one node": single(t, url), "several": failover(t, url)} {
			if out, err := c.Put(t.Context(), raw, 0); err == nil || client.Refused(err) {
				t.Errorf("%s, answer %s: %+v, %v", name, body, out, err)
			}
		}
	}
	moved := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut {
			http.Redirect(w, r, "/elsewhere", http.StatusMovedPermanently) // which becomes a GET
			return
		}
		_, _ = w.Write([]byte(`{"id":"` + idOf(t, raw).String() + `","status":"expired","payAgain":true}`))
	}))
	t.Cleanup(moved.Close)
	if out, err := single(t, moved.URL).Put(t.Context(), raw, 0); err == nil || !strings.Contains(err.Error(), "redirect") {
		t.Errorf("after a redirect: %+v, %v", out, err)
	}
}

func single(t *testing.T, url string) *client.Client {
	t.Helper()
	c, err := client.New(url, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// One node took the payment and its answer was lost. Another one, which is behind, refused it, and that passed for the end of it.
func TestARefusalProvesNothingOnceAnAnswerWasLost(t *testing.T) {
	t.Parallel()
	solo, good := open(t)
	loses := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, _ *http.Request) { panic(http.ErrAbortHandler) }))
	t.Cleanup(loses.Close)
	refuses, _ := answering(t, http.StatusUnprocessableEntity, `{"error":{"code":"insufficient_balance","message":"it has 0 POS"}}`)
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	_, err := failover(t, loses.URL, refuses).Put(ctx, solo.Transfer(1, 5), 0)
	if err == nil || client.Refused(err) {
		t.Errorf("it counts as refused: %v", err)
	}
	if _, err := failover(t, silent(t), refuses).Put(t.Context(), solo.Transfer(1, 5), 0); !client.Refused(err) {
		t.Errorf("a request that reached one node only, which refused it: %v", err)
	}
	if out, err := failover(t, loses.URL, refuses, good.Address()).Put(t.Context(), solo.Transfer(1, 5), 0); err != nil || out.Status != "pending" {
		t.Errorf("where a third node takes it: %+v, %v", out, err)
	}
}

// A command read the balance at one node and the stake at another, which was behind, and took stake back by that.
func TestAnswersDoNotGoBackInTime(t *testing.T) {
	t.Parallel()
	solo, good := open(t)
	solo.Forge()
	solo.Forge()
	behind, asked := answering(t, http.StatusOK, `{"height":1}`)
	c := failover(t, behind, good.Address())
	if a, err := c.Account(t.Context(), solo.Faucet.Public(), false); err != nil || a.Height != 1 {
		t.Fatalf("the first answer: %+v, %v", a, err)
	}
	c.AtLeast(2)
	if s, err := c.StakeOf(t.Context(), solo.Faucet.Public()); err != nil || s.Height != 2 || asked.Load() != 2 {
		t.Errorf("%+v, %v, after %d questions to the node that is behind", s, err, asked.Load())
	}
	if c.Address() != good.Address() {
		t.Error("the node that is behind is asked first again")
	}
}

func TestANodeThatAnswersNonsenseIsNoReasonToGiveUpOnTheOthers(t *testing.T) {
	t.Parallel()
	_, good := open(t)
	page, _ := answering(t, http.StatusNotFound, "<html>")
	web := httptest.NewUnstartedServer(nil)
	late := "http://" + web.Listener.Addr().String()
	if err := web.Listener.Close(); err != nil {
		t.Fatal(err)
	}
	c := failover(t, page, late)
	ctx, cancel := context.WithCancel(t.Context())
	rounds := 0
	c.Retrying = func(error) {
		if rounds++; rounds == 2 {
			cancel()
		}
	}
	if _, err := c.Status(ctx); err == nil || rounds != 2 {
		t.Errorf("after %d rounds: %v", rounds, err)
	}
	for _, genesis := range []string{"<html>", `{"chainID":"ha`} {
		half, _ := answering(t, http.StatusOK, genesis)
		if _, _, err := failover(t, half, good.Address()).Genesis(t.Context()); err != nil {
			t.Errorf("a node that answers %s: %v", genesis, err)
		}
	}
}

// Many load balancers cut a request after 30 s.
func TestNoRequestIsHeldForLongUnlessAsked(t *testing.T) {
	t.Parallel()
	solo, _ := open(t)
	held := make(chan string, 10)
	web := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		held <- r.URL.Query().Get("timeout")
		panic(http.ErrAbortHandler)
	}))
	t.Cleanup(web.Close)
	c, err := client.New(web.URL, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	ctx, cancel := context.WithCancel(t.Context())
	go func() { _, _ = c.Settle(ctx, solo.Transfer(1, 5)) }()
	_, _ = c.WaitFinal(t.Context(), chain.Hash{})
	for range 2 {
		if d, err := time.ParseDuration(<-held); err != nil || d > 20*time.Second {
			t.Errorf("a request is held for %s", d)
		}
	}
	cancel()
}
