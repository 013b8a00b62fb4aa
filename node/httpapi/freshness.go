package httpapi

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/httpapi/api"
)

// minHeightWait is how long a request waits for the block of its minHeight.
const minHeightWait = time.Second

// describeNode adds the headers that tell a client which chain an answer is about, and how recent it is.
func (s *Server) describeNode(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		if s.needChain() == nil {
			s.setNodeHeaders(c)
			s.recheckSyncAfterWait(c)
		}
		return next(c)
	}
}

// recheckSyncAfterWait corrects the header of a request that waits. A node that has just started may learn of a missed
// recovery between receiving a payment and reporting it as final.
func (s *Server) recheckSyncAfterWait(c echo.Context) {
	if c.QueryParam("wait") == "" {
		return
	}
	c.Response().Before(func() {
		if !s.backend.Chain().Freshness().Synced {
			c.Response().Header().Set(api.HeaderSynced, "false")
			c.Response().Header().Set(echo.HeaderConnection, "close") // behind a Service, another pod may be synced
		}
	})
}

// setNodeHeaders describes the node as it is now. There must be a chain.
func (s *Server) setNodeHeaders(c echo.Context) {
	now := s.backend.Chain().Freshness()

	// The names are canonical, and one array holds the four values: this runs for every request.
	values := []string{now.GenesisHash, strconv.FormatUint(now.Height, 10), strconv.FormatBool(now.Synced), now.Losses.String()}
	header := c.Response().Header()
	header[api.HeaderGenesisHash] = values[0:1:1]
	header[api.HeaderFinalHeight] = values[1:2:2]
	header[api.HeaderSynced] = values[2:3:3]
	header[api.HeaderLosses] = values[3:4:4]
}

// requireMinHeight holds a request about the chain until the node has the block of its minHeight. If the block does not
// arrive in time, the handler never runs, so nothing is submitted.
func (s *Server) requireMinHeight(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		given := c.QueryParams()[api.ParamMinHeight]
		if len(given) == 0 || !s.isAboutChain(c) {
			return next(c)
		}
		height, err := strconv.ParseUint(given[0], 10, 64)
		if err != nil || len(given) > 1 {
			return fail(api.CodeBadParameter, api.ParamMinHeight+": write one height, a whole number from 0")
		}

		now, err := s.awaitHeight(c, height, minHeightWait)
		if err != nil {
			return err
		}
		if now.Height < height {
			return behind(c, height, now.Height)
		}
		return next(c)
	}
}

// awaitHeight waits until the node has a block, the time is over, or the node stops. It returns the state of the node
// after the wait, and updates the headers. It fails only if there is no slot for another waiting request.
func (s *Server) awaitHeight(c echo.Context, height uint64, wait time.Duration) (Freshness, error) {
	reader := s.backend.Chain()
	if reader.Tip() < height {
		release, err := acquire(c, s.waiterSlots, "too many requests wait for a block already; ask another node, or retry")
		if err != nil {
			return Freshness{}, err
		}
		defer release()

		_ = s.awaitBlock(c.Request().Context(), height, wait) // the caller compares the heights
	}

	now := reader.Freshness()
	s.setNodeHeaders(c) // afterwards, so that the header is not below the height that the caller checks
	return now, nil
}

// awaitBlock is [Server.await] for the block of a height.
func (s *Server) awaitBlock(ctx context.Context, height uint64, wait time.Duration) error {
	return s.await(ctx, wait, func(ctx context.Context) error { return s.backend.Chain().WaitBlock(ctx, height) })
}

// behind is the error of a node that lacks a block which the client knows. It closes the connection, because a
// Kubernetes Service chooses a pod for each connection, and the retry should reach another one.
func behind(c echo.Context, minHeight, height uint64) *apiError {
	c.Response().Header().Set(echo.HeaderConnection, "close")
	c.Response().Header().Set(echo.HeaderRetryAfter, "1")

	text := fmt.Sprintf("this node is at height %d, and the request needs %d; ask another node, or retry", height, minHeight)
	return fail(api.CodeUnavailable, text).with(api.ParamMinHeight, minHeight).with("height", height)
}
