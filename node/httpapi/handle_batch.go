package httpapi

import (
	"bytes"
	"context"
	"fmt"
	"mime"
	"net/http"
	"strconv"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// maxBatch is the most transactions of one batch. It is part of the specification.
const maxBatch = 10_000

// blockHeight is the header that names the height of a raw block.
const blockHeight = "X-Block-Height"

// perToken is how many transactions of a batch count as one request to the rate limit.
const perToken = 32

// bytesPerToken is how many bytes of its body do: about as many transactions.
const bytesPerToken = 8 << 10

// CreateTransactions submits many signed transactions.
func (s *Server) CreateTransactions(c echo.Context) error {
	if s.backend.Chain().NearCapacity() {
		// Refusing a batch transaction by transaction costs almost as much as admitting it, so one batch at a time is checked while
		// the pool is full: it may pay more than what waits.
		if !s.fullPoolSlots.TryAcquire(1) {
			return fail(string(chain.RefusedPoolFull), "too many transactions are waiting at this node: send the batch again later")
		}
		defer s.fullPoolSlots.Release(1)
	}
	release, err := acquire(c, s.batchSlots, "this node takes as many batches in as it can; send this one again in a moment")
	if err != nil {
		return err
	}
	defer release()
	size := s.opts.Limits.Batch // without a Content-Length, count the largest
	if n := c.Request().ContentLength; n >= 0 {
		size = min(n, size) // a larger one is refused
	}
	paid := int(size / bytesPerToken)
	if err := s.checkRate(c, paid); err != nil {
		return err
	}
	body, err := s.readBatch(c)
	if err != nil {
		return err
	}
	raws, err := splitBatch(c.Request().Header.Get(echo.HeaderContentType), body)
	if err != nil {
		return err
	}
	if err := s.checkRate(c, (len(raws)-1)/perToken-paid); err != nil {
		return err
	}
	// Verify no more batches at once than there are CPUs, so that consensus gets its share of them.
	if err := s.admissionSlots.Acquire(c.Request().Context(), 1); err != nil {
		return err
	}
	defer s.admissionSlots.Release(1)
	wrong := 0
	out := api.BatchResult{Refused: []api.RefusedTx{}}
	results := s.backend.Chain().SubmitAll(c.Request().Context(), raws)
	for i, r := range results {
		if r.Err == nil {
			out.Accepted++
			continue
		}
		e := asAPIError(fmt.Errorf("submit transaction %d of a batch: %w", i, r.Err))
		switch e.body.Code {
		case api.CodeInternal, api.CodeUnavailable:
			return r.Err
		case string(chain.RefusedSignature), string(chain.RefusedBadProof): // the most expensive checks
			wrong++
		}
		if wait := retryAfter[e.body.Code]; wait != "" {
			c.Response().Header().Set("Retry-After", wait)
		}
		refused := api.RefusedTx{Index: i, Code: e.body.Code, Message: e.body.Message}
		if !r.ID.IsZero() {
			refused.Id = &r.ID
		}
		if e.body.Details != nil {
			refused.Details = &e.body.Details
		}
		out.Refused = append(out.Refused, refused)
	}
	s.charge(c, wrong)
	return c.JSON(http.StatusOK, out)
}

// readBatch reads the body of a batch within a time limit, since it occupies one of few slots.
func (s *Server) readBatch(c echo.Context) ([]byte, error) {
	conn := http.NewResponseController(c.Response())
	_ = conn.SetReadDeadline(time.Now().Add(s.opts.Limits.BatchTime)) // fails without a connection, in tests
	body, err := readBody(c, s.opts.Limits.Batch)
	if err != nil {
		return nil, err
	}
	_ = conn.SetReadDeadline(time.Time{}) // else the server sees a read error and cancels the request while its transactions are verified
	return body, nil
}

// splitBatch reads the transactions of a body: all of them, or an error that names the first that cannot be read.
func splitBatch(contentType string, body []byte) ([][]byte, error) {
	kind, _, err := mime.ParseMediaType(contentType)
	read := splitLines
	if err == nil && kind == "application/cbor-seq" {
		read = splitSequence
	}
	raws, err := read(body)
	if err == nil && len(raws) == 0 {
		return nil, fail(api.CodeBadRequest, "the batch is empty")
	}
	return raws, err
}

func tooMany() error {
	return fail(api.CodeBodyTooLarge, fmt.Sprintf("a batch has at most %d transactions: send the rest in the next", maxBatch))
}

// splitSequence reads a CBOR sequence of byte strings (RFC 8742).
func splitSequence(body []byte) (raws [][]byte, err error) {
	for rest := body; len(rest) > 0; {
		if len(raws) == maxBatch {
			return nil, tooMany()
		}
		var raw []byte
		if raw, rest, err = chain.CutBytes(rest, chain.MaxTxBytesV3); err != nil {
			return nil, fail(api.CodeBadRequest, fmt.Sprintf("item %d of the CBOR sequence: %v", len(raws), err))
		}
		raws = append(raws, raw)
	}
	return raws, nil
}

// splitLines reads one JSON object per line, and skips empty lines.
func splitLines(body []byte) (raws [][]byte, err error) {
	number := 0
	for line := range bytes.Lines(body) {
		number++
		line = bytes.TrimSpace(line)
		if len(line) == 0 {
			continue
		}
		if len(raws) == maxBatch {
			return nil, tooMany()
		}
		raw, err := decodeTransaction(line)
		if err != nil {
			e := asAPIError(err)
			return nil, fail(e.body.Code, "line "+strconv.Itoa(number)+" of the batch: "+e.body.Message)
		}
		raws = append(raws, raw)
	}
	return raws, nil
}

// GetRawBlock serves a block as nodes exchange it.
func (s *Server) GetRawBlock(c echo.Context, p api.GetRawBlockParams) error {
	wait, err := s.waitTime(p.Wait, p.Timeout)
	if err != nil {
		return err
	}
	ctx := c.Request().Context()
	height, err := strconv.ParseUint(pathParam(c, "id"), 10, 64)
	named := err == nil && height > 0
	if wait > 0 {
		if !named {
			return fail(api.CodeBadParameter, "wait: only a height can be waited for")
		}
		if err := s.waitBlock(c, height, wait); err != nil {
			return err
		}
	}
	release, err := acquire(c, s.rawBlockSlots, "this node sends as many whole blocks as it can; ask again in a moment")
	if err != nil {
		return err
	}
	defer release() // after the client has received the answer
	if !named {
		b, err := s.blockParam(c)
		if err != nil {
			return err
		}
		height = b.Block.Header.Height
	}
	raw, err := s.backend.Chain().RawBlock(ctx, height)
	if err != nil {
		return s.blockError(height, err)
	}
	c.Response().Header().Set(blockHeight, strconv.FormatUint(height, 10))
	return c.Blob(http.StatusOK, "application/cbor", raw)
}

// waitBlock waits until the block of a height is final, or the time is over.
func (s *Server) waitBlock(c echo.Context, height uint64, wait time.Duration) error {
	if s.backend.Chain().Tip() >= height {
		return nil
	}
	release, err := s.acquireWaiter(c)
	if err != nil {
		return err
	}
	defer release()
	ctx := c.Request().Context()
	over, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	defer context.AfterFunc(s.closing, cancel)()
	if err := s.backend.Chain().WaitBlock(over, height); err != nil && over.Err() == nil {
		return err
	}
	if s.closing.Err() != nil {
		return shuttingDown()
	}
	return ctx.Err()
}
