package query

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/ledger"
)

// FindFinal implements httpapi.Chain.
func (c *Chain) FindFinal(ctx context.Context, txs []httpapi.TxRef) (*httpapi.Finality, error) {
	view, err := c.from.Store.View()
	if err != nil {
		return nil, err
	}
	defer view.Close()
	tip, err := view.Tip()
	if err != nil {
		return nil, err
	}

	state := view.StateReader()
	found := &httpapi.Finality{Height: tip.Height, Blocks: make([]uint64, len(txs))}
	for i := range txs {
		if chain.IsTicket(txs[i].Nonce) {
			found.Blocks[i], err = blockOfTicket(state, &txs[i])
		} else {
			found.Blocks[i], err = c.blockOfNonce(ctx, state, &txs[i])
		}
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

// blockOfTicket returns the height at which a transaction has used its ticket, or 0.
func blockOfTicket(state ledger.Reader, tx *httpapi.TxRef) (uint64, error) {
	_, record, err := ledger.FindTicket(state, tx.From, tx.Nonce, tx.Name)
	if err != nil || record == nil || record.ID != tx.ID {
		return 0, err
	}
	return record.Height, nil
}

// blockOfNonce returns the height at which a transaction has used its ordinary nonce, or 0 if no block here has it.
func (c *Chain) blockOfNonce(ctx context.Context, state ledger.Reader, tx *httpapi.TxRef) (uint64, error) {
	account, err := ledger.ReadAccount(state, tx.From)
	if err != nil || account.Nonce < tx.Nonce {
		return 0, err
	}
	if err := ctx.Err(); err != nil { // each transaction may be in another block
		return 0, err
	}

	final, err := c.finalTx(tx.ID)
	if errors.Is(err, httpapi.ErrNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	return final.Height, nil
}

// WaitAnyFinal implements httpapi.Chain.
func (c *Chain) WaitAnyFinal(ctx context.Context, txs []httpapi.TxRef) (*httpapi.Finality, error) {
	waiter := c.batchWaiters.add(txs)
	defer c.batchWaiters.remove(waiter)

	// A transaction leaves the pool before its block is announced. So the state is read only if one is not there.
	pool := c.from.Pool()
	if slices.ContainsFunc(txs, func(tx httpapi.TxRef) bool { return pool.Get(tx.ID) == nil }) {
		found, err := c.FindFinal(ctx, txs)
		if err != nil {
			return nil, err
		}
		if slices.Max(found.Blocks) > 0 {
			return found, nil
		}
	}

	select {
	case <-waiter.done:
		return &waiter.found, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// batchWaiters are the requests that wait for the first block with any of their transactions.
type batchWaiters struct {
	mu sync.Mutex
	of map[chain.Hash][]awaitedTx
}

// awaitedTx is one transaction of a waiter.
type awaitedTx struct {
	waiter *batchWaiter
	index  int // in its txs
}

type batchWaiter struct {
	txs   []httpapi.TxRef
	found httpapi.Finality // its Height is 0 until a block has one of txs
	done  chan struct{}    // is closed after that block; found does not change any more
}

func newBatchWaiters() *batchWaiters { return &batchWaiters{of: map[chain.Hash][]awaitedTx{}} }

// add registers a waiter, which the caller must remove.
func (b *batchWaiters) add(txs []httpapi.TxRef) *batchWaiter {
	waiter := &batchWaiter{txs: txs, found: httpapi.Finality{Blocks: make([]uint64, len(txs))}, done: make(chan struct{})}

	b.mu.Lock()
	defer b.mu.Unlock()
	for i := range txs {
		id := txs[i].ID
		b.of[id] = append(b.of[id], awaitedTx{waiter: waiter, index: i})
	}
	return waiter
}

func (b *batchWaiters) remove(waiter *batchWaiter) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for i := range waiter.txs {
		id := waiter.txs[i].ID
		others := slices.DeleteFunc(b.of[id], func(tx awaitedTx) bool { return tx.waiter == waiter })
		if len(others) > 0 {
			b.of[id] = others
		} else {
			delete(b.of, id)
		}
	}
}

// notify answers the waiters that have a transaction in the block of a height.
func (b *batchWaiters) notify(height uint64, ids []chain.Hash) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.of) == 0 {
		return
	}

	var answered []*batchWaiter
	for _, id := range ids {
		for _, tx := range b.of[id] {
			found := &tx.waiter.found
			if found.Height == 0 {
				found.Height = height
				answered = append(answered, tx.waiter)
			}
			if found.Height == height { // otherwise an earlier block has answered it
				found.Blocks[tx.index] = height
			}
		}
	}
	for _, waiter := range answered {
		close(waiter.done)
	}
}
