package withnode_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/posnet/posnet/client"
)

// expectEarlier makes a call, and checks whether it runs the hook.
func expectEarlier(t *testing.T, want bool, call func(context.Context) (*client.Receipt, error)) {
	t.Helper()
	var got, expected []client.Receipt
	receipt := must(call(client.OnEarlier(t.Context(), func(r client.Receipt) { got = append(got, r) })))
	if want {
		expected = append(expected, *receipt)
	}
	if !slices.Equal(got, expected) {
		t.Errorf("the hook got %v, want %v", got, expected)
	}
}

func TestOnlyARepeatedCallReportsAnEarlierPayment(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	key := o.solo.Faucet
	oldBox, file := o.holding("nonce", o.withNonce(1)), o.file("file")

	for _, call := range []func(context.Context) (*client.Receipt, error){
		func(ctx context.Context) (*client.Receipt, error) { return o.net.Pay(ctx, key, "nonce", wage, oldBox) },
		func(ctx context.Context) (*client.Receipt, error) { return o.net.Pay(ctx, key, "ticket", wage, nil) },
		func(ctx context.Context) (*client.Receipt, error) { return o.net.Send(ctx, file) },
		func(ctx context.Context) (*client.Receipt, error) {
			return o.net.PayDeal(ctx, client.KeySigner(key), "deal", o.deal(), nil)
		},
	} {
		expectEarlier(t, false, call)
		expectEarlier(t, true, call)
	}
}

func TestThePaymentOfAnotherMachineIsEarlierOnlyIfItWasFinal(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.commit(o.named("final", wage.Amount))
	o.submit(o.named("pending", wage.Amount))
	o.forgeFirst.Store(true)

	expectEarlier(t, false, func(ctx context.Context) (*client.Receipt, error) {
		return o.net.Pay(ctx, o.solo.Faucet, "pending", wage, nil)
	})
	expectEarlier(t, true, func(ctx context.Context) (*client.Receipt, error) {
		return o.net.Pay(ctx, o.solo.Faucet, "final", wage, nil)
	})
}

func TestAPaymentWhoseAnswerIsLostIsNotEarlier(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	must(o.pay("first", nil))
	o.answerSubmissions(func(w http.ResponseWriter, r *http.Request, node http.Handler) {
		node.ServeHTTP(httptest.NewRecorder(), r)
		_, _ = w.Write([]byte("the page of a proxy"))
	})

	expectEarlier(t, false, func(ctx context.Context) (*client.Receipt, error) {
		return o.net.Pay(ctx, o.solo.Faucet, "second", wage, nil)
	})
}
