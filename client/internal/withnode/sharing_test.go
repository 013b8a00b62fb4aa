package withnode_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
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
	o.commit(o.payment("paid", wage.Amount))
	o.commit(o.payment("run#1", wage.Amount))
	o.commit(o.payment("other", wage.Amount+1))
	o.commit(o.cancellation("cancelled"))

	want := map[string]error{"paid": nil, "run": client.ErrOtherPayment, "other": client.ErrOtherPayment, "cancelled": client.ErrCancelled}
	const fresh = 20
	for i := range fresh {
		want[fmt.Sprint("new-", i)] = nil
	}

	var calls sync.WaitGroup
	for name, result := range want {
		for range 2 {
			calls.Go(func() {
				_, err := o.pay(name, nil)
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

func TestAPaymentThatCannotReadItsTicketIsUnknown(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	expectOnly(t, errorOf(o.net.Pay(ended, o.solo.Faucet, "wage", wage, nil)), client.ErrOutcomeUnknown)
}

// Package errgroup cancels all calls of a group with the error of the first one that fails.
func TestTheErrorOfAnotherCallIsNotTheResultOfAPaymentThatItInterrupts(t *testing.T) {
	t.Parallel()
	refusal := &nodes.Error{Status: http.StatusUnprocessableEntity, Code: string(chain.RefusedBalance)}
	for _, cause := range []error{refusal, client.ErrCancelled, client.ErrOtherPayment} {
		for _, name := range []string{"without a ticket", "with a ticket"} {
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

			box := o.holding("without a ticket", o.withNonce(1))
			_, err := o.net.Pay(ctx, o.solo.Faucet, name, wage, box)
			cancel(nil)

			expectOnly(t, err, client.ErrOutcomeUnknown)
			if code := nodes.Code(err); code != "" {
				t.Errorf("the error %q has the code %s", err, code)
			}
			o.expectPaid(wage.Amount)
		}
	}
}
