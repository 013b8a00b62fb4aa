package main

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/client"
)

// pay lets each caller pay until the time is over, and at least once.
func (p *payer) pay(ctx context.Context) (result, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)

	var begun atomic.Int64
	var callers sync.WaitGroup
	millis := make([][]float64, p.Callers)
	for caller := range p.Callers {
		callers.Go(func() {
			for len(millis[caller]) == 0 || p.hasTime() {
				began := time.Now()
				if err := p.payOne(ctx, int(begun.Add(1))); err != nil {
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

// payAtRate begins payments at the job's rate until the time is over, and at least one. Each counts from the time at
// which it was due, so a pause of the chain shows in all payments that it delays.
func (p *payer) payAtRate(ctx context.Context) (result, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)

	var calls sync.WaitGroup
	var mu sync.Mutex
	var millis []float64
	nextArrival := p.arrivals()
	for i := 0; ctx.Err() == nil && (i == 0 || p.hasTime()); i++ {
		due := p.began.Add(nextArrival())
		time.Sleep(time.Until(due))
		calls.Go(func() {
			if err := p.payOne(ctx, i); err != nil {
				fail(err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			millis = append(millis, millisSince(due))
		})
	}
	calls.Wait()
	return result{Paid: len(millis), Millis: millis}, context.Cause(ctx)
}

// arrivals returns a function that gives the time of each payment in turn, from the beginning of the job. Random times are
// the same in every run.
func (j *job) arrivals() func() time.Duration {
	random := rand.New(rand.NewPCG(1, 1))
	var next time.Duration
	return func() time.Duration {
		due, intervals := next, 1.0
		if j.Random {
			intervals = random.ExpFloat64()
		}
		next += time.Duration(intervals / float64(j.Rate) * float64(time.Second))
		return due
	}
}

func (p *payer) payOne(ctx context.Context, i int) error {
	payment := client.Payment{To: p.payee(i), Asset: p.Asset, Amount: p.Amount, Memo: p.name(i)}
	_, err := p.net.Pay(ctx, p.signer.key, p.name(i), payment, nil)
	return err
}
