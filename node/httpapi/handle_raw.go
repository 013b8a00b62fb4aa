package httpapi

import (
	"context"
	"errors"
	"net/http"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/httpapi/api"
)

// Feed has the encoded answers from which an archive is written. Any goroutine may call it.
type Feed interface {
	// Blocks is the range of blocks from a height on, which is empty if the node lacks that block.
	Blocks(from uint64) ([]byte, error)
	// State describes the pinned state of a height, or with 0 pins a recent one. [ErrNotFound] if it is not pinned.
	State(ctx context.Context, height uint64) ([]byte, error)
	// Chunk is a part of a pinned state whose manifest is computed; otherwise [ErrNotFound].
	Chunk(height, index uint64) ([]byte, error)
}

// GetRawBlocks serves a range of blocks.
func (s *Server) GetRawBlocks(c echo.Context, p api.GetRawBlocksParams) error {
	if p.From == nil || *p.From < 1 {
		return fail(api.CodeBadParameter, "from: name the height of the first block, from 1")
	}
	return s.sendRaw(c, func(feed Feed) ([]byte, error) { return feed.Blocks(uint64(*p.From)) })
}

// GetRawState serves the description of a state, or one of its chunks.
func (s *Server) GetRawState(c echo.Context, p api.GetRawStateParams) error {
	switch {
	case p.Height != nil && *p.Height < 1:
		return fail(api.CodeBadParameter, "height: it must be 1 or more")
	case p.Chunk != nil && (p.Height == nil || *p.Chunk < 0):
		return fail(api.CodeBadParameter, "chunk: it counts from 0, and needs a height")
	}

	var height uint64
	if p.Height != nil {
		height = uint64(*p.Height)
	}
	err := s.sendRaw(c, func(feed Feed) ([]byte, error) {
		if p.Chunk != nil {
			return feed.Chunk(height, uint64(*p.Chunk))
		}
		return feed.State(c.Request().Context(), height)
	})
	if errors.Is(err, ErrNotFound) {
		return fail(api.CodeBlockNotFound, "this node does not offer that state or chunk now: ask without a height")
	}
	return err
}

func (s *Server) sendRaw(c echo.Context, read func(Feed) ([]byte, error)) error {
	if s.opts.Feed == nil {
		return fail(api.CodeUnavailable, "this node serves no raw blocks or states")
	}

	answer, err := read(s.opts.Feed())
	if err != nil {
		return err
	}
	return c.Blob(http.StatusOK, "application/cbor", answer)
}
