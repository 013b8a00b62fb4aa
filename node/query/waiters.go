package query

import (
	"context"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/chain"
)

// waiters are the requests that wait for transactions to become final.
type waiters struct {
	mu sync.Mutex
	of map[chain.Hash][]chan error
}

func newWaiters() *waiters { return &waiters{of: map[chain.Hash][]chan error{}} }

// add registers a waiter. The caller must call the returned function.
func (w *waiters) add(id chain.Hash) (<-chan error, func()) {
	ch := make(chan error, 1)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.of[id] = append(w.of[id], ch)
	return ch, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.of[id] = slices.DeleteFunc(w.of[id], func(other chan error) bool { return other == ch })
		if len(w.of[id]) == 0 {
			delete(w.of, id)
		}
	}
}

// notify answers the requests that wait for these transactions.
func (w *waiters) notify(err error, ids ...chain.Hash) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.of) == 0 {
		return
	}
	for _, id := range ids {
		for _, ch := range w.of[id] {
			select {
			case ch <- err:
			default: // answered before
			}
		}
	}
}

// heightWaiters are the requests that wait for the next block: all of them wait for one event.
type heightWaiters struct {
	mu     sync.Mutex
	height uint64
	next   chan struct{} // is closed when height changes
}

func newHeightWaiters() *heightWaiters { return &heightWaiters{next: make(chan struct{})} }

// reached wakes those that wait for this height or a lower one.
func (b *heightWaiters) reached(height uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if height == b.height {
		return
	}
	b.height = height
	close(b.next)
	b.next = make(chan struct{})
}

// wait returns nil once the chain is at a height or above, or the context's error.
func (b *heightWaiters) wait(ctx context.Context, height uint64) error {
	for {
		b.mu.Lock()
		at, next := b.height, b.next
		b.mu.Unlock()
		if at >= height {
			return nil
		}
		select {
		case <-next:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// followers are the readers of events and entries that follow accounts. Each sleeps until a block has a transaction or
// a payout of one of its accounts.
type followers struct {
	mu     sync.Mutex
	height uint64 // of the last block that was looked at
	of     map[chain.Address]map[*follower]struct{}
}

type follower struct {
	touched uint64 // the height of the first block with a transaction for it; 0: none yet
	awake   chan struct{}
}

func newFollowers() *followers { return &followers{of: map[chain.Address]map[*follower]struct{}{}} }

// look wakes the followers of the accounts that the transactions of the next block name, and of those that it has paid.
func (f *followers) look(height uint64, txs []*chain.SignedTx, paid ...chain.Address) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.height = height
	if len(f.of) == 0 {
		return
	}

	for _, tx := range txs {
		f.wake(tx.Tx.From)
		f.wake(tx.Tx.To)
		if tx.Tx.Kind == chain.TxDeal {
			paid = append(paid, tx.Tx.Accounts()...)
		}
	}
	for _, account := range paid {
		f.wake(account)
	}
}

// wake wakes the followers of an account, and forgets them there: the block may name it thousands of times. The caller
// holds f.mu.
func (f *followers) wake(account chain.Address) {
	for w := range f.of[account] {
		if w.touched == 0 {
			w.touched = f.height
			close(w.awake)
		}
	}
	delete(f.of, account)
}

// wait returns once a block above a height may have a transaction of the accounts, or the error of ctx. The blocks up to the height quiet have none.
func (f *followers) wait(ctx context.Context, accounts []chain.Address, above uint64) (quiet uint64, err error) {
	w := &follower{awake: make(chan struct{})}
	if !f.add(w, accounts, above) {
		return above, nil
	}
	select {
	case <-w.awake:
	case <-ctx.Done():
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, account := range accounts {
		delete(f.of[account], w)
		if len(f.of[account]) == 0 {
			delete(f.of, account)
		}
	}
	if w.touched > 0 {
		return max(above, w.touched-1), nil
	}
	return max(above, f.height), ctx.Err()
}

// add registers a follower, unless there were blocks above the height already.
func (f *followers) add(w *follower, accounts []chain.Address, above uint64) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.height > above {
		return false
	}
	for _, account := range accounts {
		if f.of[account] == nil {
			f.of[account] = map[*follower]struct{}{}
		}
		f.of[account][w] = struct{}{}
	}
	return true
}
