package explorer

import (
	"errors"
	"math"
	"net/http"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/httpapi"
)

// pageBlocks is how many blocks a page of the list has.
const pageBlocks = 25

// blocksPage is a part of the list of all blocks.
type blocksPage struct {
	Blocks       []*summary // newest first
	Newer, Older uint64     // the parameter "before" of the neighbouring pages; 0: there is none
	First        uint64     // the oldest block of the node, if the page ends with it; else 0
}

// blocks lists the blocks below the height in the parameter "before", or else the newest.
func (e *Explorer) blocks(c echo.Context) error {
	ctx, ch := c.Request().Context(), e.backend.Chain()
	tip := ch.Tip()
	before, err := number(c, "before", tip+1, math.MaxInt64)
	if err != nil {
		return err
	}
	before = min(max(before, 1), tip+1)

	var body blocksPage
	for height := before - 1; height > 0 && len(body.Blocks) < pageBlocks; height-- {
		b, err := ch.HeadAt(ctx, height)
		if errors.Is(err, httpapi.ErrPruned) && body.Blocks != nil {
			break
		}
		if err != nil {
			return err
		}
		body.Blocks = append(body.Blocks, summaryOf(b))
	}

	if before <= tip {
		body.Newer = before + pageBlocks
	}
	oldest := before - uint64(len(body.Blocks))
	if first := max(e.backend.Node().FirstHeight, 1); oldest > first {
		body.Older = oldest
	} else {
		body.First = first
	}
	return e.show(c, http.StatusOK, "blocks.html", page{Title: "Blocks", Body: &body})
}
