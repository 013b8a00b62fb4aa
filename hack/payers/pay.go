package main

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/client"
)

// pay lets each caller pay until the time is over, and at least once.
func (p *payer) pay(ctx context.Context) (result, error) {
	var outbox client.Outbox
	if p.Outbox != "" {
		outbox = client.DirOutbox(p.Outbox)
	}
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)

	var begun atomic.Int64
	var callers sync.WaitGroup
	millis := make([][]float64, p.Callers)
	for caller := range p.Callers {
		callers.Go(func() {
			for len(millis[caller]) == 0 || p.hasTime() {
				i := int(begun.Add(1))
				payment := client.Payment{To: p.payee(i), Asset: p.Asset, Amount: p.Amount, Memo: p.name(i)}

				began := time.Now()
				if _, err := p.net.Pay(ctx, p.signer.key, p.name(i), payment, outbox); err != nil {
					fail(err)
					return
				}
				millis[caller] = append(millis[caller], millisSince(began))
			}
		})
	}
	callers.Wait()

	all := slices.Concat(millis...)
	return result{Paid: len(all), Millis: all}, context.Cause(ctx)
}
