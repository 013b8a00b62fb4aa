//go:build linux

package linearizable

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

const (
	// writersPerWorkload pay at the same time. The cost of the check grows exponentially with this number.
	writersPerWorkload = 4
	// pace is the time between two calls of one goroutine at least. It bounds the load.
	pace = 100 * time.Millisecond
)

// workload pays one account and reads its balance through one caller.
type workload struct {
	name      string
	caller    caller
	isControl bool // the caller may read stale balances; its result is only logged

	account chain.Address
	history history
	retries atomic.Int64 // calls that failed and were repeated
}

// run starts a writer for each key, and a reader. After stopping is closed, they finish their calls and end.
func (w *workload) run(t *testing.T, group *sync.WaitGroup, senders []keys.PrivateKey, stopping <-chan struct{}) {
	w.history.began = time.Now()
	for _, key := range senders {
		group.Go(func() {
			nonce := uint64(0)
			repeat(t, stopping, func() error {
				nonce++
				return w.payAndRead(t.Context(), transfer{key: key, to: w.account, nonce: nonce, amount: 1 + rand.Uint64N(1e6)})
			})
		})
	}
	group.Go(func() {
		repeat(t, stopping, func() error { return w.read(t.Context(), 0) })
	})
}

func repeat(t *testing.T, stopping <-chan struct{}, step func() error) {
	tick := time.NewTicker(pace)
	defer tick.Stop()
	for {
		if err := step(); err != nil {
			t.Error(err)
			return
		}
		select {
		case <-stopping:
			return
		case <-tick.C:
		}
	}
}

// payAndRead makes a transfer, and reads the balance at once, when other nodes are most likely to lack the block.
func (w *workload) payAndRead(ctx context.Context, t transfer) error {
	called := time.Now()
	var height uint64
	err := w.retry(ctx, func(ctx context.Context) (err error) {
		height, err = w.caller.pay(ctx, t)
		return err
	})
	if err != nil {
		return err
	}

	w.history.add(operation{isTransfer: true, value: t.amount, height: height}, called)
	return w.read(ctx, height)
}

func (w *workload) read(ctx context.Context, ownHeight uint64) error {
	return w.retry(ctx, func(ctx context.Context) error {
		called := time.Now()
		account, err := w.caller.read(ctx, w.account)
		if err != nil {
			return err
		}
		w.history.add(operation{value: uint64(account.Balance), height: account.Height, ownHeight: ownHeight}, called)
		return nil
	})
}

// retry repeats a call until it succeeds, so that the history has no operation with an unknown outcome.
func (w *workload) retry(ctx context.Context, call func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, process.Patience)
	defer cancel()
	tick := time.NewTicker(pace)
	defer tick.Stop()

	for {
		err := call(ctx)
		if err == nil {
			return nil
		}
		w.retries.Add(1)
		select {
		case <-tick.C:
		case <-ctx.Done():
			return fmt.Errorf("%s: %w", w.name, err)
		}
	}
}
