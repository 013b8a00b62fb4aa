package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// CreateTransaction submits a signed transaction.
func (s *Server) CreateTransaction(c echo.Context, p api.CreateTransactionParams) error {
	wait, err := s.waitTime(p.Wait, p.Timeout)
	if err != nil {
		return err
	}
	raw, err := s.readTransaction(c)
	if err != nil {
		return err
	}
	if wait > 0 {
		// The slot is acquired before the transaction is submitted, so that a
		// client that gets no slot knows that nothing was sent.
		release, err := s.acquireWaiter(c)
		if err != nil {
			return err
		}
		defer release()
	}
	ctx := c.Request().Context()
	id, err := s.backend.Chain().Submit(ctx, raw)
	if err != nil {
		e := asAPIError(fmt.Errorf("submit transaction: %w", err))
		if !id.IsZero() {
			e = e.with("id", id)
		}
		if e.body.Code == api.CodeInternal {
			return err
		}
		return e
	}
	where := BasePath + "/transactions/" + id.String()
	c.Response().Header().Set(echo.HeaderLocation, forwardedPrefix(c.Request())+where)
	if wait == 0 {
		outcomesOf(c)[api.OutcomePending]++
		return c.JSON(http.StatusAccepted, api.Accepted{Id: id, Status: api.Pending})
	}
	if err := s.waitFinal(ctx, id, wait); err != nil {
		return err
	}
	return s.answerTx(c, id)
}

// GetTransaction serves the status of a transaction, now or when it is final.
func (s *Server) GetTransaction(c echo.Context, p api.GetTransactionParams) error {
	id, err := txIDParam(c)
	if err != nil {
		return err
	}
	wait, err := s.waitTime(p.Wait, p.Timeout)
	if err != nil {
		return err
	}
	if wait > 0 {
		if err := s.awaitTx(c, id, wait); err != nil {
			return err
		}
	}
	return s.answerTx(c, id)
}

// awaitTx waits until a transaction is final. The node need not know it yet: behind a load balancer, another node may
// have accepted it a moment ago.
func (s *Server) awaitTx(c echo.Context, id chain.Hash, wait time.Duration) error {
	ctx := c.Request().Context()
	tx, err := s.backend.Chain().Tx(ctx, id)
	if err != nil && !errors.Is(err, ErrNotFound) {
		return err
	}
	if err == nil && tx.Final {
		return nil
	}

	release, err := s.acquireWaiter(c)
	if err != nil {
		return err
	}
	defer release()
	waitErr := s.waitFinal(ctx, id, wait)
	if waitErr == nil || asAPIError(waitErr).body.Code != api.CodeWaitTimeout {
		return waitErr
	}

	// "Not final yet" is the answer only for a transaction that the node has by now.
	tx, err = s.findTx(ctx, id)
	if err != nil || tx.Final {
		return err
	}
	return waitErr
}

// GetTransactionProof serves a proof that a transaction is final, which can be checked without a node.
func (s *Server) GetTransactionProof(c echo.Context) error {
	id, err := txIDParam(c)
	if err != nil {
		return err
	}
	ctx := c.Request().Context()
	tx, err := s.findTx(ctx, id)
	if err != nil {
		return err
	}
	if !tx.Final {
		return fail(api.CodeWaitTimeout, "it is not final yet, so nothing can be proven: wait for it first").with("id", id)
	}
	p, err := s.backend.Chain().Proof(ctx, tx)
	return respond(c, p, err)
}

// ListPool serves a page of the waiting transactions.
func (s *Server) ListPool(c echo.Context, p api.ListPoolParams) error {
	limit, err := pageSize(p.Limit, defaultPage, maxPage)
	if err != nil {
		return err
	}
	after, err := numberCursor(p.Cursor, 0)
	if err != nil {
		return err
	}
	page, err := s.readPool(p.From, after, limit+1) // one more shows whether there is a next page
	if err != nil {
		return err
	}
	out := api.PoolPage{Total: page.Total, Bytes: page.Bytes, Transactions: []api.Tx{}}
	for i, tx := range page.Txs {
		if i == limit {
			out.Next = new(strconv.FormatUint(page.Txs[i-1].Seq, 10))
			break
		}
		row, err := Describe(s.backend.Chain(), &Tx{Raw: tx.Raw})
		if err != nil {
			return fmt.Errorf("pool: %w", err)
		}
		out.Transactions = append(out.Transactions, row)
	}
	return c.JSON(http.StatusOK, out)
}

// acquireWaiter takes a slot for a request that waits for finality.
func (s *Server) acquireWaiter(c echo.Context) (release func(), err error) {
	return acquire(c, s.waiterSlots, "too many requests wait for finality already; come back, or ask without wait=final")
}

// waitFinal waits until the transaction is final, the time is over, the client
// disconnects, or the node stops.
func (s *Server) waitFinal(ctx context.Context, id chain.Hash, wait time.Duration) error {
	err := s.await(ctx, wait, func(ctx context.Context) error { return s.backend.Chain().WaitFinal(ctx, id) })
	var refusal *chain.Refusal
	switch {
	case err == nil:
		return nil
	case errors.As(err, &refusal):
		return asAPIError(err).with("id", id)
	case s.closing.Err() != nil:
		return shuttingDown().with("id", id)
	case errors.Is(err, context.DeadlineExceeded):
		text := fmt.Sprintf("not final within %s; it still waits and may become final: ask for it by its id", wait)
		if errors.Is(err, errStalled) {
			text = "this node makes no progress; the transaction may become final: ask another node for it by its id"
		}
		if delay := s.delay(); delay != "" {
			text += "; " + delay
		}
		missing := s.backend.Chain().MissingNonces(id)
		if len(missing) == 0 {
			return fail(api.CodeWaitTimeout, text).with("id", id)
		}
		return fail(api.CodeWaitTimeout, text+"; "+api.WaitsFor(missing)).with("id", id).with("missingNonces", missing)
	}
	return err
}

// delay is why no transaction becomes final through this node, or "".
func (s *Server) delay() string {
	status := s.backend.Chain().Status()
	return status.Delay()
}

func (s *Server) findTx(ctx context.Context, id chain.Hash) (*Tx, error) {
	tx, err := s.backend.Chain().Tx(ctx, id)
	if errors.Is(err, ErrNotFound) {
		const unknown = "this node knows no transaction with this id: it may not have arrived yet, was refused, or is pruned"
		failure := s.notInHistory(api.CodeTxNotFound, unknown)
		failure.body.Message += s.lostInRecovery()
		return nil, failure
	}
	return tx, err
}

// lostInRecovery ends the message about an unknown transaction with how a recovery may have removed it, or is "".
func (s *Server) lostInRecovery() string {
	status := s.backend.Chain().Status()
	switch {
	case len(status.Losses) > 0:
		return fmt.Sprintf("; a recovery has also dropped all pending transactions, and the blocks from the first lost height %d on: "+
			"only the sender can repeat those", status.Losses[len(status.Losses)-1].FirstHeight)
	case status.Recovery != nil:
		return "; a node also forgets its pending transactions if it restarts for a recovery, or if that accepts a loss: " +
			"only the sender can repeat those"
	}
	return ""
}

// answerTx serves a transaction, and what delays it while it is pending.
func (s *Server) answerTx(c echo.Context, id chain.Hash) error {
	ctx := c.Request().Context()
	tx, err := s.findTx(ctx, id)
	if err != nil {
		return err
	}
	out, err := s.describeTx(ctx, tx)
	if err != nil {
		return err
	}
	if !tx.Final {
		out.Delay = s.delay()
	}
	outcomesOf(c)[string(out.Status)]++
	return c.JSON(http.StatusOK, out)
}

// describeTx is a transaction with its proof when it is final.
func (s *Server) describeTx(ctx context.Context, tx *Tx) (*api.Transaction, error) {
	fields, err := Describe(s.backend.Chain(), tx)
	if err != nil {
		return nil, fmt.Errorf("describe a transaction: %w", err)
	}

	id := fields.Id
	out := &api.Transaction{Id: id, Status: api.Pending, Tx: fields}
	if fields.Kind == chain.TxIssue {
		out.Asset = fields.Asset
	}
	if !tx.Final {
		out.MissingNonces = s.backend.Chain().MissingNonces(id)
		return out, nil
	}
	block, proof, err := s.backend.Chain().Inclusion(ctx, tx)
	if err != nil {
		return nil, fmt.Errorf("block of transaction %s: %w", id, err)
	}
	out.Status, out.Height, out.Index = api.Final, tx.Height, &tx.Index
	out.BlockHash, out.Proof = &block, proof
	return out, nil
}
