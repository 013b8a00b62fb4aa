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
}

// Error names the block.
func (e LostCursor) Error() string {
	return fmt.Sprintf("the chain no longer has the block that was read at height %d", e.Height)
}

// CursorLoss adds the loss that explains it to one of the errors above.
type CursorLoss struct {
	Err         error
	FirstHeight uint64 // the first lost height
	Resume      string // the cursor before that height
	HasEarlier  bool   // the chain had a loss before, which the client may have missed too
}

// Error names the first lost height.
func (e CursorLoss) Error() string {
	return fmt.Sprintf("%v: the first lost height is %d", e.Err, e.FirstHeight)
}

// Unwrap returns what is wrong with the cursor.
func (e CursorLoss) Unwrap() error { return e.Err }

// cursorAhead is the answer to a cursor that the chain does not have. It adds to the text how the client continues.
func cursorAhead(text string, cause error) *apiError {
	loss, explained := errors.AsType[CursorLoss](cause)
	if !explained {
		return fail(api.CodeCursorAhead, text+"; the chain may have been restored from an older copy: "+
			"reconcile your records, and resume from a position that the chain has")
	}

	text += fmt.Sprintf("; a recovery has accepted a loss, and the first lost height is %d: "+
		"undo what you have read from that block on, and resume at %s", loss.FirstHeight, loss.Resume)
	if loss.HasEarlier {
		text += "; if you have missed an earlier one of the losses in /status too, begin there instead"
	}
	return fail(api.CodeCursorAhead, text).with(api.DetailFirstLostHeight, loss.FirstHeight).with(api.DetailResume, loss.Resume)
}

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

		// Clients stop at cursor_ahead, so a node that may only be lagging, or on an abandoned branch, must not answer with it.
		waitWasCut := s.closing.Err() != nil || c.Request().Context().Err() != nil
		if waitWasCut || !now.Synced || !s.backend.Chain().EndsBelow(ahead.Height) {
			return askToReconnect(c, behind(c, ahead.Height, now.Height))
		}

		err = next(c) // a loss that explains the cursor may have become final during the wait
		if _, isAhead := errors.AsType[CursorAhead](err); !isAhead {
			return err
		}
		text := fmt.Sprintf("cursor: it needs block %d, and the chain ends at %d", ahead.Height, now.Height)
		return cursorAhead(text, err).with("height", now.Height)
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
