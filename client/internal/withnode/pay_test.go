package withnode_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/keys"
)

// table is an outbox as a database has it.
type table struct {
	rows map[string][]byte
	err  error
}

func (t *table) Get(_ context.Context, name string) ([]byte, error) {
	return t.rows[name], t.err
}

// connect is to a chain that forges all the time.
func connect(t *testing.T) (*httpapitest.Solo, *client.Network) {
	t.Helper()
	solo := newChain(t)
	solo.Pace = 2 // ms, as fast as blocks are forged below: no payment expires while the machine is busy
	s, err := httpapi.New(solo, httpapi.Options{})
	if err != nil {
		t.Fatal(err)
	}
	web := httptest.NewServer(s.Handler())
	t.Cleanup(web.Close)
	net, err := client.Connect(t.Context(), web.URL)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(net.Close)
	forger, stop := sync.WaitGroup{}, make(chan struct{})
	forger.Go(func() {
		tick := time.NewTicker(2 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-stop:
				return
			case <-tick.C:
				solo.Forge()
			}
		}
	})
	t.Cleanup(func() { close(stop); forger.Wait() })
	return solo, net
}

func balance(t *testing.T, solo *httpapitest.Solo, who chain.Address) uint64 {
	t.Helper()
	a, err := solo.Account(t.Context(), who, false)
	if err != nil {
		t.Fatal(err)
	}
	return uint64(a.Balance)
}

func TestCallsWithOneNameAtTheSameTimeAreOnePayment(t *testing.T) {
	t.Parallel()
	solo, net := connect(t)
	to := httpapitest.Key(20).Public()
	var calls errgroup.Group
	for range 8 {
		calls.Go(func() error {
			_, err := net.Pay(t.Context(), solo.Faucet, "order", client.Payment{To: to, Asset: "POS", Amount: 1000}, nil)
			return err
		})
	}
	if err := calls.Wait(); err != nil {
		t.Fatal(err)
	}
	if got := balance(t, solo, to); got != 1000 {
		t.Errorf("%d were paid, not 1000 once", got)
	}
}

func TestAMemoNeedNotBeText(t *testing.T) {
	t.Parallel()
	solo, net := connect(t)
	const memo = "\xff\x01\x9c"
	payment := client.Payment{To: solo.Spare, Asset: "POS", Amount: 1000, Memo: memo}
	receipt, err := net.Pay(t.Context(), solo.Faucet, "order", payment, nil)
	if err != nil {
		t.Fatal(err)
	}
	found, err := net.Node().Transaction(t.Context(), receipt.ID)
	if err != nil || found.Tx.MemoHex == nil || string(*found.Tx.MemoHex) != memo {
		t.Errorf("the chain has %+v, %v", found, err)
	}
}

func TestEqualPaymentsWithTwoNamesAreTwo(t *testing.T) {
	t.Parallel()
	solo, net := connect(t)
	to := httpapitest.Key(20).Public()
	poor := httpapitest.Key(21)
	pay := func(key keys.PrivateKey, name string, to chain.Address, amount uint64) (*client.Receipt, error) {
		return net.Pay(t.Context(), key, name, client.Payment{To: to, Asset: "POS", Amount: amount}, nil)
	}
	if _, err := pay(poor, "january", to, 1000); err == nil {
		t.Fatal("who has nothing has paid")
	}
	if _, err := pay(solo.Faucet, "help", poor.Public(), chain.UnitsPerPOS); err != nil {
		t.Fatal(err)
	}
	february, err := pay(poor, "february", to, 1000)
	if err != nil {
		t.Fatal(err)
	}
	january, err := pay(poor, "january", to, 1000)
	if err != nil || january.ID == february.ID {
		t.Fatalf("january is paid by %v, and february by %v: %v", january, february, err)
	}
	if got := balance(t, solo, to); got != 2000 {
		t.Errorf("%d were paid, not 1000 twice", got)
	}
}

func TestANodeThatLacksBlocksIsPassedOver(t *testing.T) {
	t.Parallel()
	solo, net := connect(t)
	there := net.Node().Address()
	late := proxytest.Start(t, there, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if r.Method != http.MethodPut {
			forward.ServeHTTP(w, r)
			return
		}
		w.WriteHeader(http.StatusGone)
		_, _ = w.Write([]byte(`{"error":{"code":"pruned","message":"it joined later"}}`))
	})
	to := httpapitest.Key(20).Public()
	payment := client.Payment{To: to, Asset: "POS", Amount: 1000}
	for _, c := range []struct {
		urls []string
		paid bool
	}{{[]string{late}, false}, {[]string{late, there}, true}} {
		net, err := client.Connect(t.Context(), c.urls...)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(net.Close)
		if _, err := net.Pay(t.Context(), solo.Faucet, "order", payment, nil); (err == nil) != c.paid {
			t.Errorf("by %d nodes: %v", len(c.urls), err)
		}
	}
	if got := balance(t, solo, to); got != 1000 {
		t.Errorf("%d were paid, not 1000 once", got)
	}
}

func TestEveryOutboxGivesANameItsTicket(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	boxes := func() map[string]client.Outbox {
		return map[string]client.Outbox{"none": nil, "directory": client.DirOutbox(t.TempDir()), "own": o.holding("earlier", o.withNonce(1))}
	}

	for name, box := range boxes() {
		first := must(o.pay(name, box))
		if nonce := o.nonceOf(first); nonce != o.ticket(name) {
			t.Errorf("%s: the nonce is %d, want the ticket", name, nonce)
		}
		for _, other := range boxes() {
			receipt, err := o.pay(name, other)
			expectReceipt(t, receipt, err, first.ID)
		}
	}
	o.expectPaid(3 * wage.Amount)
}
