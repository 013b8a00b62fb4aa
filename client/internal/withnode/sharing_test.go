package withnode_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	nodes "github.com/posnet/posnet/node/httpapi/client"
)

// newBusyOffice has a chain that forges whenever a submission is about to wait.
func newBusyOffice(t *testing.T) *office {
	o := newOffice(t)
	node := must(httpapi.New(o.solo, httpapi.Options{})).Handler()
	o.net = connectTo(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut {
			r.URL.RawQuery = "" // no wait
			defer o.solo.Forge()
		}
		node.ServeHTTP(w, r)
	}))
	return o
}

func TestEachOfManyConcurrentCallsHasItsOwnResult(t *testing.T) {
	t.Parallel()
	o := newBusyOffice(t)
	box := o.newOutbox()
	o.commit(o.payment("paid", wage.Amount))
	o.commit(o.payment("alias#1", wage.Amount))
	o.commit(o.payment("other", wage.Amount+1))
	o.commit(o.cancellation("cancelled"))

	want := map[string]error{"paid": nil, "alias": nil, "other": client.ErrOtherPayment, "cancelled": client.ErrCancelled}
	const fresh = 20
	for i := range fresh {
		want[fmt.Sprint("new-", i)] = nil
	}

	var calls sync.WaitGroup
	for name, result := range want {
		for range 2 {
			calls.Go(func() {
				_, err := o.pay(name, box)
				expectOnly(t, err, result)
			})
		}
	}
	calls.Wait()
	o.expectPaid((fresh+3)*wage.Amount + 1)
}

func TestFilesAndCancellationsShareRequestsToo(t *testing.T) {
	t.Parallel()
	o := newBusyOffice(t)
	var files []*approval.File
	for i := range 20 {
		files = append(files, o.file(fmt.Sprint("file-", i)))
	}

	var calls sync.WaitGroup
	for _, file := range files {
		calls.Go(func() {
			receipt, err := o.net.Send(t.Context(), file)
			expectReceipt(t, receipt, err, file.Tx.ID())
		})
		calls.Go(func() { expectError(t, o.cancel("not-"+file.Name, nil), nil) })
	}
	calls.Wait()
	o.expectPaid(uint64(len(files)) * wage.Amount)
}

func TestALonePaymentTakesTwoRequestsAfterTheFirst(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	node := must(httpapi.New(eager{o.solo}, httpapi.Options{})).Handler()
	var requests atomic.Int64
	o.net = connectTo(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		node.ServeHTTP(w, r)
	}))
	box := o.newOutbox()
	must(o.pay("first", box))

	requests.Store(0)
	receipt := must(o.pay("second", box))
	if got := requests.Load(); got != 2 {
		t.Errorf("got %d requests, want 2", got)
	}
	if nonce := o.nonceOf(receipt); nonce != o.ticket("second") {
		t.Errorf("got the nonce %d, want the ticket", nonce)
	}
}

func TestAPlainPaymentThatCannotReadItsAccountIsRefusedUnlessItMayBeSent(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	node := must(httpapi.New(eager{o.solo}, httpapi.Options{})).Handler()
	var beforeRefusal atomic.Pointer[func()] // nil: the token is valid
	o.net = connectTo(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		meanwhile := beforeRefusal.Load()
		if meanwhile == nil {
			node.ServeHTTP(w, r)
			return
		}
		(*meanwhile)()
		w.Header().Set(api.HeaderGenesisHash, o.net.Genesis().String())
		w.Header().Set(api.HeaderLosses, "0")
		w.WriteHeader(http.StatusUnauthorized)
		_, _ = w.Write([]byte(`{"error":{"code":"unauthorized","message":"the token is revoked"}}`))
	}))
	box := o.newOutbox()
	must(o.pay("first", box))

	beforeRefusal.Store(new(func() {}))
	_, err := o.pay("second", box)
	if nodes.Code(err) != api.CodeUnauthorized || errors.Is(err, client.ErrOutcomeUnknown) {
		t.Errorf("with a revoked token: got %v, want the refusal", err)
	}
	for _, name := range []string{"first", "first "} {
		_, err = o.pay(name, box)
		expectOnly(t, err, client.ErrOutcomeUnknown)
	}

	ofOtherProcess := o.sign(o.payment("third", wage.Amount))
	beforeRefusal.Store(new(func() { expectError(t, box.Put(t.Context(), "third", ofOtherProcess, nil), nil) }))
	_, err = o.pay("third", box)
	expectOnly(t, err, client.ErrOutcomeUnknown)

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	beforeRefusal.Store(new(func() { cancel() }))
	_, err = o.net.Pay(ctx, o.solo.Faucet, "fourth", wage, box)
	if err == nil || errors.Is(err, client.ErrOutcomeUnknown) {
		t.Errorf("without an answer: got %v, want a refusal", err)
	}
}

func TestAPlainPaymentTakesANonceOnAChainThatIsRestoredFromBeforeVersion3(t *testing.T) {
	t.Parallel()
	var chains []http.Handler
	for _, solo := range []*httpapitest.Solo{httpapitest.NewVersion3(t), httpapitest.New(t)} {
		chains = append(chains, must(httpapi.New(eager{solo}, httpapi.Options{})).Handler())
	}
	var current atomic.Int64
	o := newOffice(t)
	o.net = connectTo(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		chains[current.Load()].ServeHTTP(w, r)
	}))
	box := o.newOutbox()
	must(o.pay("before", box))

	current.Store(1)
	o.net.Node().ForgetHeight()
	if nonce := o.nonceOf(must(o.pay("after", box))); chain.IsTicket(nonce) {
		t.Errorf("the payment has the ticket %d, want an ordinary nonce", nonce)
	}
}

// Package errgroup cancels all calls of a group with the error of the first one that fails.
func TestTheErrorOfAnotherCallIsNotTheResultOfAPaymentThatItInterrupts(t *testing.T) {
	t.Parallel()
	refusal := &nodes.Error{Status: http.StatusUnprocessableEntity, Code: string(chain.RefusedBalance)}
	for _, cause := range []error{refusal, client.ErrCancelled, client.ErrOtherPayment} {
		for _, withTicket := range []bool{false, true} {
			o := newOffice(t)
			ctx, cancel := context.WithCancelCause(t.Context())
			node := must(httpapi.New(eager{o.solo}, httpapi.Options{})).Handler()
			o.net = connectTo(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Method != http.MethodPut {
					node.ServeHTTP(w, r)
					return
				}
				node.ServeHTTP(httptest.NewRecorder(), r)
				cancel(fmt.Errorf("payment other: %w", cause))
				<-r.Context().Done()
			}))

			payment := wage
			payment.Ticket = withTicket
			_, err := o.net.Pay(ctx, o.solo.Faucet, "wage", payment, o.oldOutbox())
			cancel(nil)

			expectOnly(t, err, client.ErrOutcomeUnknown)
			if code := nodes.Code(err); code != "" {
				t.Errorf("the error %q has the code %s", err, code)
			}
			o.expectPaid(wage.Amount)
		}
	}
}
