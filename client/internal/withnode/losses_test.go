package withnode_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	nodeclient "github.com/posnet/posnet/node/httpapi/client"
)

// twoNodes connects to a chain by two URLs. The second answers GET /status with a handler.
func twoNodes(t *testing.T, solo *httpapitest.Solo, status http.HandlerFunc) *client.Network {
	node := must(httpapi.New(eager{solo}, httpapi.Options{})).Handler()
	routes := http.NewServeMux()
	routes.Handle("/", node)
	routes.Handle("/api/v1/status", status)

	first, second := httptest.NewServer(node), httptest.NewServer(routes)
	t.Cleanup(first.Close)
	t.Cleanup(second.Close)
	net := must(client.Connect(t.Context(), first.URL, second.URL))
	t.Cleanup(net.Close)
	return net
}

func TestLossesComeFromTheNodeThatHasTheMost(t *testing.T) {
	t.Parallel()
	want := api.Losses{{Recovery: chain.Sum([]byte("a recovery")), FirstHeight: 4, EmptyUntil: 9}}

	var net *client.Network
	net = twoNodes(t, newChain(t), func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set(api.HeaderGenesisHash, net.Genesis().String())
		w.Header().Set(api.HeaderLosses, want.Mark().String())
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(map[string]any{"height": 9, "losses": want})
	})

	if got, err := net.Losses(t.Context()); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v and %v, want %v", got, err, want)
	}
}

func TestAllNodesAreAskedOnceBeforePayingAndOnceAboutEarlierPayments(t *testing.T) {
	t.Parallel()
	var surveys atomic.Int64
	solo := newChain(t)
	net := twoNodes(t, solo, func(w http.ResponseWriter, r *http.Request) {
		surveys.Add(1)
		must(httpapi.New(solo, httpapi.Options{})).Handler().ServeHTTP(w, r)
	})

	for call, want := range []int64{1, 2, 2} {
		must(net.Pay(t.Context(), solo.Faucet, "wages", wage, nil))
		if got := surveys.Load(); got != want {
			t.Errorf("after call %d, the second node was asked %d times, want %d", call+1, got, want)
		}
	}
}

// withRecovery connects to the office's chain, and to a branch of it whose recovery has undone all transactions. That
// node's proxy fails until the returned flag is set.
func (o *office) withRecovery(recovered *httpapitest.Solo) (isUp *atomic.Bool) {
	isUp = new(atomic.Bool)
	recovered.Losses = api.Losses{{Recovery: chain.Sum([]byte("a recovery")), FirstHeight: 2, EmptyUntil: 2}}
	node := must(httpapi.New(eager{recovered}, httpapi.Options{})).Handler()

	first := httptest.NewServer(must(httpapi.New(eager{o.solo}, httpapi.Options{})).Handler())
	second := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !isUp.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		node.ServeHTTP(w, r)
	}))
	o.t.Cleanup(first.Close)
	o.t.Cleanup(second.Close)
	o.net = must(client.Connect(o.t.Context(), first.URL, second.URL))
	o.t.Cleanup(o.net.Close)
	return isUp
}

func TestANodeThatWasDownStopsNoPaymentAndRevealsItsLossAtOnce(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	recovered := newChain(t)
	isUp := o.withRecovery(recovered)
	box := o.holding("nonce", o.withNonce(1))
	payBoth := func() {
		must(o.pay("nonce", box))
		must(o.pay("ticket", box))
	}
	payBoth()
	payBoth()
	o.expectPaid(2 * wage.Amount)

	isUp.Store(true)
	payBoth()
	if got := balance(t, recovered, wage.To); got != 2*wage.Amount {
		t.Errorf("the mill has %d after the recovery, want both payments", got)
	}
}

func TestALossRevivesAStoredNonceThatWasReplaced(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	isUp := o.withRecovery(newChain(t))
	o.solo.Commit(o.solo.Transfer(1, 9))
	must(o.pay("earlier", nil))

	isUp.Store(true)
	tx := o.withNonce(1)
	receipt, err := o.pay("wages", o.holding("wages", tx))
	expectReceipt(t, receipt, err, tx.ID())
}

func TestAnInvoiceWhosePaymentIsLostIsOpenAgain(t *testing.T) {
	t.Parallel()
	for name, call := range map[string]func(o *office) error{
		"Pay":     func(o *office) error { return errorOf(o.net.Pay(o.t.Context(), o.solo.Faucet, "second", rent, nil)) },
		"Propose": func(o *office) error { return errorOf(o.net.Propose(o.t.Context(), "second", o.dealOf(rent), 0)) },
	} {
		o := newOffice(t)
		isUp := o.withRecovery(newChain(t))
		must(o.net.Pay(t.Context(), o.solo.Faucet, "first", rent, nil))

		isUp.Store(true)
		if err := call(o); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestALossOfTheSwitchToVersion4IsNoticedBeforeSigning(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	isUp := o.withRecovery(httpapitest.NewVersion3(t))
	must(o.pay("first", nil))
	isUp.Store(true)
	must(o.net.Losses(t.Context()))

	signer := stuckSigner{client.KeySigner(o.solo.Faucet), func() { t.Error("the signer was asked") }}
	expectRefusal(t, errorOf(o.net.PayWith(t.Context(), signer, "second", wage, nil)), "--upgrade 4@HEIGHT")
}

func TestACancelledCallDoesNotHideALossFromLaterCalls(t *testing.T) {
	t.Parallel()
	solo := newChain(t)
	var asked atomic.Bool
	net := twoNodes(t, solo, func(http.ResponseWriter, *http.Request) { asked.Store(true) })

	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := net.Pay(ended, solo.Faucet, "wages", wage, nil); err == nil {
		t.Fatal("a cancelled call has paid")
	}

	must(net.Pay(t.Context(), solo.Faucet, "wages", wage, nil))
	if !asked.Load() {
		t.Error("the second node was not asked")
	}
}

func TestFollowersEndWithTheFirstLostHeightAndTheCursorAtWhichToResume(t *testing.T) {
	t.Parallel()
	node := must(httpapi.New(newChain(t), httpapi.Options{})).Handler()
	net := connectTo(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !r.URL.Query().Has("cursor") {
			node.ServeHTTP(w, r)
			return
		}
		w.WriteHeader(api.StatusOf(api.CodeCursorAhead))
		_, _ = w.Write([]byte(`{"error":{"code":"cursor_ahead","details":{"firstLostHeight":4,"resume":"4.0"}}}`))
	}))

	ends := []error{errorOfFirst(net.Entries(t.Context(), api.EntryQuery{Cursor: "7.0"}))}
	for _, err := range net.FollowEntries(t.Context(), api.EntryQuery{Assets: []string{"POS"}, Cursor: "7.0"}) {
		ends = append(ends, err)
	}

	for _, err := range ends {
		loss, ok := errors.AsType[*client.LossError](err)
		if !ok || loss.FirstLostHeight != 4 || loss.Resume != "4.0" || !strings.Contains(err.Error(), "height 4") {
			t.Errorf("got %v, want a loss from height 4 with the cursor 4.0", err)
		}
		if code := nodeclient.Code(err); code != api.CodeCursorAhead {
			t.Errorf("got the code %q, want cursor_ahead", code)
		}
	}
}
