package withnode_test

import (
	"context"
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
	oldBox, newBox, file := o.holding("nonce", o.withNonce(1)), o.newOutbox(), o.file("file")

	for _, call := range []func(context.Context) (*client.Receipt, error){
		func(ctx context.Context) (*client.Receipt, error) { return o.net.Pay(ctx, key, "nonce", wage, oldBox) },
		func(ctx context.Context) (*client.Receipt, error) { return o.net.Pay(ctx, key, "ticket", wage, newBox) },
		func(ctx context.Context) (*client.Receipt, error) { return o.net.Send(ctx, file) },
		func(ctx context.Context) (*client.Receipt, error) {
			return o.net.PayDeal(ctx, client.KeySigner(key), "deal", o.deal(), nil)
		},
	} {
		expectEarlier(t, false, call)
		expectEarlier(t, true, call)
	}
}

func TestAnAliasIsEarlierOnlyIfItWasFinal(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.commit(o.payment("final#1", wage.Amount))
	o.submit(o.payment("pending#1", wage.Amount))
	o.forgeFirst.Store(true)

	for name, want := range map[string]bool{"final": true, "pending": false} {
		expectEarlier(t, want, func(ctx context.Context) (*client.Receipt, error) {
			return o.net.Pay(ctx, o.solo.Faucet, name, wage, o.newOutbox())
		})
	}
}
