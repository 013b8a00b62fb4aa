package client

import "context"

type earlierKey struct{}

// OnEarlier returns a context with a hook for [Network.Pay], [Network.PayWith], [Network.PayDeal] and [Network.Send].
// A call that finds its payment already final, and so pays nothing, runs the hook once with the receipt before it
// returns. A call that waits for the pending payment of another need not run it, so several concurrent calls can all
// return without it. Do not rely on it to do something once, such as sending a remittance advice.
//
// The hook runs in the goroutine of the call, and replaces any that ctx has.
func OnEarlier(ctx context.Context, hook func(Receipt)) context.Context {
	return context.WithValue(ctx, earlierKey{}, hook)
}

func reportEarlier(ctx context.Context, receipt Receipt) {
	if hook, _ := ctx.Value(earlierKey{}).(func(Receipt)); hook != nil {
		hook(receipt)
	}
}
