package httpapi

import (
	"context"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/pkg/server/healthcheck"
)

// answerHealthChecks tells a load balancer whether the node is ready.
func (s *Server) answerHealthChecks(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		if !healthcheck.Serve(c.Response(), c.Request(), s.isReady) {
			return next(c)
		}
		c.SetPath("/") // for the metrics: the request is not routed
		return nil
	}
}

func (s *Server) isReady(ctx context.Context) bool {
	if s.needChain() != nil {
		return false
	}
	return s.opts.Ready == nil || s.opts.Ready(ctx)
}
