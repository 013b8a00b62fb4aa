package query

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/mempool"
	"github.com/posnet/posnet/node/store"
)

// Submit implements httpapi.Chain.
func (c *Chain) Submit(ctx context.Context, raw []byte) (chain.Hash, error) {
	r := c.SubmitAll(ctx, [][]byte{raw})[0]
	if refusal, ok := errors.AsType[*chain.Refusal](r.Err); ok && refusal.Code == chain.RefusedNonceUsed {
		if tx, err := c.finalTx(r.ID); err == nil {
			return r.ID, chain.Refuse(chain.RefusedDuplicate, "transaction %s is final, in block %d: it happened once, and will not again", r.ID, tx.Height)
		}
	}
	return r.ID, r.Err
}

// NearCapacity implements httpapi.Chain.
func (c *Chain) NearCapacity() bool { return c.from.Pool().NearCapacity() }

// SubmitAll implements httpapi.Chain.
func (c *Chain) SubmitAll(_ context.Context, raws [][]byte) []httpapi.Submitted {
	results := c.from.Pool().AddOwn(raws)
	out := make([]httpapi.Submitted, len(results))
	fresh := make([][]byte, 0, len(raws))
	for i, r := range results {
		out[i] = httpapi.Submitted{ID: r.ID, Err: r.Err}
		switch {
		case r.Err == nil:
			fresh = append(fresh, r.Tx.Raw)
		case c.repeatsFinal(r.ID, r.Err):
			out[i].Final = true
		default:
			c.from.Refused(r.Err)
		}
	}
	c.from.Accepted(len(fresh))
	c.from.Network.PublishTxs(fresh...)
	return out
}

// repeatsFinal reports whether the pool has refused a transaction only because it is final. It reads no block, since a
// batch may repeat thousands: the 8 bytes of the id in the index are enough for a metric.
func (c *Chain) repeatsFinal(id chain.Hash, refused error) bool {
	refusal, ok := errors.AsType[*chain.Refusal](refused)
	if !ok || (refusal.Code != chain.RefusedNonceUsed && refusal.Code != chain.RefusedExpired) {
		return false
	}
	_, err := c.from.Store.Tx(id)
	return err == nil
}

// Tx implements httpapi.Chain.
func (c *Chain) Tx(_ context.Context, id chain.Hash) (*httpapi.Tx, error) {
	// A transaction enters the store before it leaves the pool. So the pool is read first, and the store decides.
	waiting := c.from.Pool().Get(id)
	final, err := c.finalTx(id)
	if waiting != nil && errors.Is(err, httpapi.ErrNotFound) {
		return &httpapi.Tx{Raw: waiting.Raw}, nil
	}
	return final, err
}

// MissingNonces implements httpapi.Chain.
func (c *Chain) MissingNonces(id chain.Hash) []uint64 {
	return c.from.Pool().MissingNonces(id)
}

// finalTx finds a transaction in the blocks, or fails with httpapi.ErrNotFound. The index stores only 8 bytes of an id, so each candidate is
// compared.
func (c *Chain) finalTx(id chain.Hash) (*httpapi.Tx, error) {
	places, err := c.from.Store.Tx(id)
	if err != nil {
		return nil, notFound(err)
	}
	for _, at := range places {
		block, err := c.block(c.from.Store, at.Height)
		if errors.Is(err, store.ErrNotFound) {
			continue // dropped meanwhile
		}
		if err != nil {
			return nil, err
		}
		if int(at.Index) >= len(block.Txs) {
			return nil, store.ErrCorrupt
		}
		if chain.Sum(chain.BodyOf(block.Txs[at.Index])) == id {
			return txAt(block, at), nil
		}
	}
	return nil, httpapi.ErrNotFound
}

// WaitFinal implements httpapi.Chain.
func (c *Chain) WaitFinal(ctx context.Context, id chain.Hash) error {
	outcome, done := c.txWaiters.add(id)
	defer done()
	if _, err := c.finalTx(id); err == nil {
		return nil // before we began to wait
	}
	select {
	case err := <-outcome:
		if dropped, ok := errors.AsType[*droppedError](err); ok {
			return c.explainDrop(dropped)
		}
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// droppedError ends the wait for a transaction that the pool has dropped.
type droppedError struct {
	tx  *chain.Tx
	why chain.RefusalCode
}

func (e *droppedError) Error() string {
	return fmt.Sprintf("transaction %s left the pool without being in a block: %s", e.tx.ID(), e.why)
}

// explainDrop returns the refusal of a dropped transaction. The pool gives only a code, so the part and the height of a
// paid invoice are read here, where no lock of the pool is held.
func (c *Chain) explainDrop(dropped *droppedError) error {
	if dropped.why == chain.RefusedInvoicePaid || dropped.why == chain.RefusedNotEntitled {
		view, err := c.from.Store.View()
		if err != nil {
			return err
		}
		defer view.Close()
		if err := checkInvoices(view.StateReader(), dropped.tx); err != nil {
			return err
		}
	}
	return chain.Refuse(dropped.why, "%s", dropped)
}

// Pool implements httpapi.Chain.
func (c *Chain) Pool(after uint64, limit int) httpapi.PoolPage {
	pool := c.from.Pool()
	return poolPage(pool.Stats(), pool.List(after, limit))
}

// PoolOf implements httpapi.Chain.
func (c *Chain) PoolOf(from chain.Address, after uint64, limit int) httpapi.PoolPage {
	pool := c.from.Pool()
	return poolPage(pool.Stats(), pool.ListOf(from, after, limit))
}

func poolPage(s mempool.Stats, txs []*mempool.Tx) httpapi.PoolPage {
	page := httpapi.PoolPage{Total: s.Transactions, Bytes: s.Bytes}
	for _, tx := range txs {
		page.Txs = append(page.Txs, httpapi.PoolTx{Raw: tx.Raw, Seq: tx.Seq})
	}
	return page
}
