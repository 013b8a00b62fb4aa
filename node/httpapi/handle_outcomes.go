package httpapi

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// PutTransactions submits signed transactions, and reports which of them are final. It is idempotent, at any node.
//
// To a client, errors such as too_many_waiters and rate_limited prove that nothing was submitted. So every limit is
// checked before the submission.
func (s *Server) PutTransactions(c echo.Context, p api.PutTransactionsParams) error {
	wait, err := s.waitTime(p.Wait, p.Timeout)
	if err != nil {
		return err
	}
	releaseBatch, err := s.acquireBatch(c, s.slotsOfPut(c))
	if err != nil {
		return err
	}
	defer releaseBatch()

	raws, err := s.readBatch(c, splitPutBatch)
	if err != nil {
		return err
	}
	if wait > 0 {
		release, err := s.acquireBatchWaiter(c, len(raws))
		if err != nil {
			return err
		}
		defer release()
	}

	batch, err := s.putBatch(c, raws)
	if err != nil {
		return err
	}
	if wait > 0 && batch.has(api.OutcomePending) && !batch.has(api.OutcomeFinal) {
		releaseBatch() // batch has nothing of the body, so its memory is free too
		if err := s.awaitBatch(c.Request().Context(), batch, wait); err != nil {
			return err
		}
	}

	outcomes := outcomesOf(c)
	for _, o := range batch.outcomes {
		outcomes[o.Status]++
	}
	return c.JSON(http.StatusOK, batch.answer())
}

// bytesPerSlot is how much of the body of a PUT takes one slot. It holds fewer than maxPutBatch/slotsPerBatch signed
// transactions, so small PUTs cannot queue more work than full ones.
const bytesPerSlot = 32 << 10

// slotsOfPut returns how many slots a PUT takes, by the size of its body.
//
// A busy client sends a small PUT every few milliseconds. If each counted as a full batch, a short delay in the node
// would use up the client's slots, and Retry-After would then stop all its payments for a second.
func (s *Server) slotsOfPut(c echo.Context) int {
	roundedUp := (s.batchSize(c) + bytesPerSlot - 1) / bytesPerSlot
	return int(min(max(1, roundedUp), slotsPerBatch))
}

// acquireBatchWaiter takes the slots of a request that waits for so many transactions.
func (s *Server) acquireBatchWaiter(c echo.Context, transactions int) (release func(), err error) {
	releaseWaiter, err := s.acquireWaiter(c)
	if err != nil {
		return nil, err
	}
	client := clientOf(c)
	if !s.waitingTxSlots.TryAcquireN(client, transactions) {
		releaseWaiter()
		return nil, fail(api.CodeTooManyWaiters, "too many transactions are waited for already; come back, or ask without wait=final")
	}
	return func() {
		s.waitingTxSlots.ReleaseN(client, transactions)
		releaseWaiter()
	}, nil
}

// putBatch submits transactions, and returns their outcomes before any wait.
func (s *Server) putBatch(c echo.Context, raws [][]byte) (*batchOutcomes, error) {
	height := s.backend.Chain().Tip() // first, so that what the pool accepts is not final at this height
	results, err := s.submitBatch(c, raws)
	if err != nil {
		return nil, err
	}
	batch := newBatchOutcomes(height, raws, results)
	if !batch.has(api.OutcomeRefused) {
		return batch, nil
	}

	// The pool refuses a final transaction, with any of several codes. The state is read afterwards, so it has the block.
	found, err := s.backend.Chain().FindFinal(c.Request().Context(), batch.txs)
	if err != nil {
		return nil, err
	}
	batch.update(found)
	s.charge(c, blocksRead(batch.txs, found))
	return batch, nil
}

// blocksRead counts the blocks in which transactions with ordinary nonces were found.
func blocksRead(txs []TxRef, found *Finality) int {
	heights := map[uint64]bool{}
	for i, height := range found.Blocks {
		if height > 0 && !chain.IsTicket(txs[i].Nonce) {
			heights[height] = true
		}
	}
	return len(heights)
}

// awaitBatch updates a batch once one of its transactions is final, or the time is over.
func (s *Server) awaitBatch(ctx context.Context, batch *batchOutcomes, wait time.Duration) error {
	var found *Finality
	err := s.await(ctx, wait, func(ctx context.Context) (err error) {
		found, err = s.backend.Chain().WaitAnyFinal(ctx, batch.txs)
		return err
	})
	if err != nil && s.closing.Err() != nil {
		return shuttingDown()
	}
	if errors.Is(err, context.DeadlineExceeded) {
		found, err = s.backend.Chain().FindFinal(ctx, batch.txs)
	}
	if err != nil {
		return err
	}

	batch.update(found)
	if !batch.has(api.OutcomeFinal) {
		batch.delay = s.delay()
	}
	return nil
}
