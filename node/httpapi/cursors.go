package httpapi

import (
	"errors"
	"fmt"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// cursorWait is how long a request waits for the node to reach its cursor. [Chain.EndsBelow] relies on its length.
const cursorWait = 2 * time.Second

// ErrCursorPastBlock means that a cursor is behind a transaction that its block does not have. It was made before the
// chain was restored from an older copy.
var ErrCursorPastBlock = errors.New("the block of the cursor has fewer transactions")

// CursorAhead means that a cursor is behind a block that this node does not have yet.
type CursorAhead struct {
	Height uint64 // of that block
}

// Error names the missing block.
func (e CursorAhead) Error() string { return fmt.Sprintf("the cursor needs block %d", e.Height) }

// OtherBlock means that the last block before a cursor is not the one that the client has read. The cursor was made
// before the chain was restored from an older copy.
type OtherBlock struct {
	Height uint64
	Hash   chain.Hash // of the block that the chain has
}

// Error names the block.
func (e OtherBlock) Error() string {
	return fmt.Sprintf("the chain has another block at height %d, with hash %s", e.Height, e.Hash)
}

// LostCursor means that a cursor is behind a block that the chain has replaced, after a restore or a recovery.
type LostCursor struct {
	Height uint64 // of that block
	Resume string // the cursor before the first block that a recovery has replaced; "": not known
}

// Error names the block.
func (e LostCursor) Error() string {
	return fmt.Sprintf("the chain no longer has the block that was read at height %d", e.Height)
}

// answer says how the client continues.
func (e LostCursor) answer() *apiError {
	if e.Resume == "" {
		return fail(api.CodeCursorAhead, "cursor: "+e.Error()+"; "+restoredAdvice).with("height", e.Height)
	}
	text := fmt.Sprintf("cursor: %v; a recovery has accepted its loss: undo what you have read after %s, and resume there", e, e.Resume)
	return fail(api.CodeCursorAhead, text).with("height", e.Height).with("resume", e.Resume)
}

// restoredAdvice ends the message of cursor_ahead.
const restoredAdvice = "the chain may have been restored from an older copy: " +
	"reconcile your records, and resume from a position that the chain has"

// awaitCursor repeats a read that fails with [CursorAhead], once the node has the missing block. A cursor from another
// node is often a little ahead. To accept it unchecked would skip the transactions before it, if the chain was restored.
func (s *Server) awaitCursor(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		err := next(c)
		ahead, isAhead := errors.AsType[CursorAhead](err)
		if !isAhead {
			return err
		}

		now, err := s.awaitHeight(c, ahead.Height, cursorWait)
		if err != nil {
			return askToReconnect(c, err)
		}
		if now.Height >= ahead.Height {
			return next(c)
		}

		// Clients stop at cursor_ahead, so a node that may only be lagging must not answer with it.
		waitWasCut := s.closing.Err() != nil || c.Request().Context().Err() != nil
		if waitWasCut || !now.Synced || !s.backend.Chain().EndsBelow(ahead.Height) {
			return askToReconnect(c, behind(c, ahead.Height, now.Height))
		}
		text := fmt.Sprintf("cursor: it needs block %d, and the chain ends at %d; ", ahead.Height, now.Height)
		return fail(api.CodeCursorAhead, text+restoredAdvice).with("height", now.Height)
	}
}

// askToReconnect returns a temporary error, except to a browser that resumes a stream. That would give up permanently
// after an error, so it gets an empty stream with the time after which to reconnect.
func askToReconnect(c echo.Context, temporary error) error {
	if !wantsStream(c.Request()) || c.Request().Header.Get(lastEventID) == "" {
		return temporary
	}
	return newEventWriter(c).retryAfter(time.Second)
}
