package withnode_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	nodes "github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
)

var mill = keys.FromSeed([32]byte{71})

func connectTo(t *testing.T, node http.Handler) *client.Network {
	web := httptest.NewServer(node)
	t.Cleanup(web.Close)
	net := must(client.Connect(t.Context(), web.URL))
	t.Cleanup(net.Close)
	return net
}

// connectEager is to a chain that makes a block for every transaction.
func connectEager(t *testing.T) (*httpapitest.Solo, *client.Network) {
	solo := newChain(t)
	return solo, connectTo(t, must(httpapi.New(eager{solo}, httpapi.Options{})).Handler())
}

func expectError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("got the error %v, want %v", got, want)
	}
}

func TestTheErrorsOfAUsedTicketNameItsTransaction(t *testing.T) {
	t.Parallel()
	solo, net := connectEager(t)
	receipt := must(net.Pay(t.Context(), solo.Faucet, "order", wage, nil))

	corrected := wage
	corrected.Amount++
	_, payErr := net.Pay(t.Context(), solo.Faucet, "order", corrected, nil)
	cancelErr := net.Cancel(t.Context(), client.KeySigner(solo.Faucet), "order", chain.Address{}, nil)

	expectError(t, payErr, client.ErrOtherPayment)
	expectError(t, cancelErr, client.ErrPaid)
	expectText(t, cancelErr, "it is already paid, by transaction "+receipt.ID.String())
	for _, err := range []error{payErr, cancelErr} {
		used, ok := errors.AsType[*client.TicketUsedError](err)
		if !ok || used.ID != receipt.ID || used.Height != receipt.Height {
			t.Errorf("%v does not name %+v", err, receipt)
		}
	}
}

// withPending connects to a chain whose pool has the payment wage. A block precedes the second submission.
func withPending(t *testing.T, name string) (*httpapitest.Solo, *client.Network, chain.Hash) {
	solo := newChain(t)
	node := must(httpapi.New(solo, httpapi.Options{})).Handler()
	var submissions atomic.Int64
	net := connectTo(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut {
			submissions.Add(1)
		}
		if submissions.Load() > 1 {
			solo.Forge()
		}
		r.URL.RawQuery = "" // no request waits
		node.ServeHTTP(w, r)
	}))

	deal := client.Deal{For: solo.Faucet.Public(), Fee: 50_000, Parts: []client.Part{{To: wage.To, Asset: "POS", Amount: wage.Amount}}}
	file := must(net.Propose(t.Context(), name, deal, 0))
	must(net.Approve(t.Context(), client.KeySigner(solo.Faucet), file, client.ApproveOptions{}))
	return solo, net, must(solo.Submit(t.Context(), file.Signed()))
}

func TestPayWaitsForThePendingTransactionOfAnotherMachine(t *testing.T) {
	t.Parallel()
	solo, net, pending := withPending(t, "order")

	receipt, err := net.Pay(t.Context(), solo.Faucet, "order", wage, nil)
	if err != nil || receipt.ID != pending {
		t.Errorf("got %+v and %v, want transaction %s", receipt, err, pending)
	}
}

func TestACancellationOutbidsAPendingPayment(t *testing.T) {
	t.Parallel()
	solo, net, _ := withPending(t, "order")

	expectError(t, net.Cancel(t.Context(), client.KeySigner(solo.Faucet), "order", chain.Address{}, nil), nil)
	_, err := net.Pay(t.Context(), solo.Faucet, "order", wage, nil)
	expectError(t, err, client.ErrCancelled)
}

func TestAProposedCancellationOutbidsAPendingPayment(t *testing.T) {
	t.Parallel()
	solo, net, _ := withPending(t, "order")

	file := must(net.ProposeCancellation(t.Context(), "order", solo.Faucet.Public()))
	must(net.Approve(t.Context(), client.KeySigner(solo.Faucet), file, client.ApproveOptions{}))
	must(net.Send(t.Context(), file))

	_, err := net.Pay(t.Context(), solo.Faucet, "order", wage, nil)
	expectError(t, err, client.ErrCancelled)
}

func TestALongExchangeNeedsConsentToItsExpiry(t *testing.T) {
	t.Parallel()
	solo, net := connectEager(t)
	ctx := t.Context()
	must(net.Pay(ctx, solo.Faucet, "funds", wage, nil))
	sender := solo.Faucet.Public()
	deal := client.Deal{For: sender, Parts: []client.Part{{From: mill.Public(), To: sender, Asset: "POS", Amount: 2}}}
	file := must(net.Propose(ctx, "trade", deal, 24*time.Hour))
	must(net.Approve(ctx, client.KeySigner(solo.Faucet), file, client.ApproveOptions{}))

	_, err := net.Approve(ctx, client.KeySigner(mill), file, client.ApproveOptions{})
	expectError(t, err, approval.ErrLongExpiry)
	if missing := must(net.Missing(ctx, file)); len(missing) != 1 || missing[0].Account != mill.Public() {
		t.Errorf("%+v are missing, want the mill", missing)
	}
	if _, err := net.Send(ctx, file); nodes.Code(err) != "not_agreed" {
		t.Errorf("got %v, want not_agreed", err)
	}

	consent := client.ApproveOptions{ValidUntil: time.UnixMilli(int64(file.Tx.ValidUntil))}
	must(net.Approve(ctx, client.KeySigner(mill), file, consent))
	must(net.Send(ctx, file))
	if got := balance(t, solo, mill.Public()); got != 3 {
		t.Errorf("the mill has %d, want 3", got)
	}
}

func TestAMalformedDealIsRefused(t *testing.T) {
	t.Parallel()
	solo, net := connectEager(t)
	good := client.Part{To: mill.Public(), Asset: "POS", Amount: 1}
	for name, parts := range map[string][]client.Part{
		"no parts":             nil,
		"no amount":            {good, {To: good.To, Asset: "POS"}},
		"no recipient":         {good, {Asset: "POS", Amount: 1}},
		"a short asset name":   {{To: good.To, Amount: 1, Asset: "EURB"}},
		"a long memo":          {good, {To: good.To, Asset: "POS", Amount: 1, Memo: strings.Repeat("x", 41)}},
		"a sum that overflows": {good, {To: good.To, Asset: "POS", Amount: 1<<64 - 1}},
		"only to the sender":   {{To: solo.Faucet.Public(), Asset: "POS", Amount: 1}},
	} {
		_, err := net.PayDeal(t.Context(), client.KeySigner(solo.Faucet), name, client.Deal{Parts: parts}, nil)
		if err == nil || errors.Is(err, client.ErrOutcomeUnknown) {
			t.Errorf("%s: got %v, want a refusal", name, err)
		}
	}
}
