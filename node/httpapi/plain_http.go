package httpapi

import (
	"net/http"
	"net/netip"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/httpapi/api"
)

// PlainHTTP is who may use an API without TLS although it has a certificate.
type PlainHTTP int

// The values of [PlainHTTP].
const (
	// PlainHTTPNone serves only TLS.
	PlainHTTPNone PlainHTTP = iota
	// PlainHTTPLocal serves clients on loopback. Others get only what peer discovery and health checks need.
	PlainHTTPLocal
	// PlainHTTPAll serves every client.
	PlainHTTPAll
)

// discoveryRoutes are those of seeds and probes. They need no token on any chain.
var discoveryRoutes = map[string]bool{"/ping": true, BasePath + "/ping": true, BasePath + "/node": true}

func (s *Server) plainHTTP() PlainHTTP {
	if s.opts.PlainHTTP == nil {
		return PlainHTTPNone
	}
	return s.opts.PlainHTTP()
}

// requireTLS refuses the plain requests that [Options.PlainHTTP] does not allow. It checks each request, because a
// connection may be older than the setting.
func (s *Server) requireTLS(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		if c.Request().TLS != nil || s.allowsPlain(c) {
			return next(c)
		}

		header := c.Response().Header()
		header.Set(echo.HeaderUpgrade, "TLS/1.2, HTTP/1.1") // status 426 requires both
		header.Set(echo.HeaderConnection, "Upgrade")
		return fail(api.CodeHTTPSRequired,
			"this node requires TLS: use https:// instead of http:// in its URL, and in any proxy that forwards to it")
	}
}

func (s *Server) allowsPlain(c echo.Context) bool {
	switch s.plainHTTP() {
	case PlainHTTPAll:
		return true
	case PlainHTTPLocal:
		return discoveryRoutes[c.Path()] || fromLoopback(c.Request())
	}
	return false
}

// fromLoopback looks only at the connection. No header counts, not even that of a trusted proxy.
func fromLoopback(r *http.Request) bool {
	remote, err := netip.ParseAddrPort(r.RemoteAddr)
	return err == nil && remote.Addr().IsLoopback()
}
