package httpapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/labstack/echo/v4"
	"github.com/labstack/echo/v4/middleware"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/telemetry"
)

// access is the outermost middleware: it gives the request an id and a
// deadline, recovers panics, writes errors, logs and counts.
func (s *Server) access(next echo.HandlerFunc) echo.HandlerFunc {
	next = recoverPanic(next)
	return func(c echo.Context) error {
		began, method := time.Now(), methodOf(c)
		id := requestID(c.Request().Header.Get(echo.HeaderXRequestID))
		c.Response().Header().Set(echo.HeaderXRequestID, id)
		c.Response().Header().Set(echo.HeaderXContentTypeOptions, "nosniff")
		c.Response().Header().Set(echo.HeaderCacheControl, "no-store") // handlers of static files replace it
		err := checkQuery(c.Request())                                 // before timeoutOf parses it
		untimed := telemetry.WithAttrs(c.Request().Context(), slog.String("request_id", id))
		c.Set(untimedContext, untimed)
		ctx, cancel := context.WithTimeout(untimed, s.timeoutOf(c))
		defer cancel()
		c.SetRequest(c.Request().WithContext(ctx))
		if err == nil {
			err = next(c)
		}
		if err != nil {
			abandoned := isAbandoned(c, err)
			c.Error(err)
			if abandoned {
				c.Response().Status = statusClientLeft
			}
		}
		took, code := time.Since(began), c.Response().Status
		pattern := c.Path()
		if !s.routes[route{c.Request().Method, pattern}] {
			pattern = ""
		}
		if wantsStream(c.Request()) { // its length says nothing about the API's speed
			s.opts.Metrics.Answers(method, pattern, code).Inc()
		} else {
			s.opts.Metrics.Request(method, pattern, code, took)
		}
		s.countRefusal(c.Request(), code)
		s.logRequest(c, took)
		return nil
	}
}

// statusClientLeft is the status in the log and the metrics of a request whose client has disconnected, as in nginx. It is
// never sent.
const statusClientLeft = 499

// isAbandoned reports whether a handler has failed only because its client has disconnected. Any other error keeps its
// status, so that a client cannot hide a refusal by disconnecting.
func isAbandoned(c echo.Context, err error) bool {
	if failed, ok := errors.AsType[*net.OpError](err); ok && failed.Op == "write" {
		return c.Response().Committed
	}
	return errors.Is(c.Request().Context().Err(), context.Canceled) && errors.Is(err, context.Canceled)
}

// recoverPanic turns the panic of a handler into an error.
var recoverPanic = middleware.RecoverWithConfig(middleware.RecoverConfig{
	StackSize: 64 << 10, DisableStackAll: true, DisableErrorHandler: true,
	LogErrorFunc: func(_ echo.Context, err error, stack []byte) error { return fmt.Errorf("panic: %v\n%s", err, stack) },
})

var harmlessID = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,64}$`)

// requestID keeps the id of the client if it is harmless in a log, else makes one.
func requestID(given string) string {
	if harmlessID.MatchString(given) {
		return given
	}
	return fmt.Sprintf("%016x", rand.Uint64())
}

func trimSlash(path string) string { return strings.TrimRight(path, "/") }

// normalizeRequest removes the trailing slash and turns HEAD into GET before routing.
func normalizeRequest(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if path := trimSlash(r.URL.Path); path != "" && path != r.URL.Path {
			u := *r.URL
			u.Path, u.RawPath = path, trimSlash(u.RawPath)
			r = r.WithContext(r.Context()) // a copy
			r.URL = &u
		}
		if r.Method == http.MethodHead {
			r = r.WithContext(r.Context())
			r.Method = http.MethodGet
			w = headWriter{w}
		}
		next.ServeHTTP(w, r)
	})
}

// headWriter drops the body, for writers that do not know the method.
type headWriter struct{ http.ResponseWriter }

func (w headWriter) Write(b []byte) (int, error) { return len(b), nil }

// methodOf returns the method before [normalizeRequest].
func methodOf(c echo.Context) string {
	if _, head := c.Response().Writer.(headWriter); head {
		return http.MethodHead
	}
	return c.Request().Method
}

// timeoutOf is how long a request may take, including the wait that it asks for.
func (s *Server) timeoutOf(c echo.Context) time.Duration {
	if wantsStream(c.Request()) {
		return streamLife
	}
	if c.QueryParam("wait") != "" {
		return s.opts.Limits.Request + s.opts.Limits.Wait
	}
	return s.opts.Limits.Request
}

// routesBeforeGenesis need no chain.
var routesBeforeGenesis = map[string]bool{
	"/": true, "/ping": true, BasePath + "/ping": true, BasePath + "/node": true, BasePath + "/node/attest": true,
	BasePath + "/genesis": true, BasePath + "/openapi.json": true, BasePath + "/docs": true, BasePath + "/docs/*": true, AssetsPath + "/*": true,
}

// isAboutChain reports whether a request is for a route that needs a chain.
func (s *Server) isAboutChain(c echo.Context) bool {
	return !routesBeforeGenesis[c.Path()] && s.routes[route{c.Request().Method, c.Path()}]
}

// requireChain refuses requests for a chain that does not exist yet. If it has opened since describeNode looked, the headers
// are added now: a client takes a node that answers without them for too old.
func (s *Server) requireChain(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		isDescribed := len(c.Response().Header()[api.HeaderLosses]) > 0
		if isDescribed || !s.isAboutChain(c) {
			return next(c)
		}
		if err := s.needChain(); err != nil {
			return err
		}
		return s.describeNode(next)(c)
	}
}

// needChain fails until there is a chain.
func (s *Server) needChain() error {
	if s.open.Load() {
		return nil
	}
	switch node := s.backend.Node(); node.State {
	case api.StateAwaitingGenesis:
		return fail(api.CodeAwaitingGenesis, "this node has no genesis yet: its network's ceremony is not over, or no --genesis was given")
	case api.StateStarting:
		return fail(api.CodeUnavailable, "this node is starting: "+cmp.Or(node.Message, "ask again in a moment"))
	}
	s.open.Store(true)
	return nil
}
