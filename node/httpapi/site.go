package httpapi

import (
	"net/http"
	"slices"
	"strings"

	"github.com/labstack/echo/v4"
)

// AssetsPath has the style and the scripts of a [Site], which are served without a chain too.
const AssetsPath = "/explorer"

// Site is the pages for people. The limits, the log and the metrics of the API include them.
type Site interface {
	// Pages lists its pages. One at "/" is for browsers only: other clients are redirected to the documentation of the API.
	Pages() []Page
	// ShowError answers with a page instead of the API's JSON.
	ShowError(c echo.Context, status int, message string) error
}

// Page is a page of a [Site].
type Page struct {
	Method, Path string // in Echo's form
	// Costs is how many requests a view counts for at the rate limit.
	Costs int
	// OnlyReads lets read-only tokens and HTTP Basic authentication use a page whose method is not GET.
	OnlyReads bool
	// IsLongRead reports whether a GET may take seconds, or have an answer of megabytes. Few of those are served at once,
	// and the others wait. Nil: none does.
	IsLongRead func(echo.Context) bool
	Serve      echo.HandlerFunc
}

func (p *Page) lane(c echo.Context) lane {
	if p.IsLongRead != nil && p.IsLongRead(c) {
		return longReads
	}
	return ordinary
}

// Fail is an error that is answered with a code of package api, its status, and the message.
func Fail(code, message string) error { return fail(code, message) }

// addSite adds the pages of Options.Site.
func (s *Server) addSite() {
	home := toDocs
	if s.opts.Site != nil {
		for _, p := range s.opts.Site.Pages() {
			counted := s.withCost(p.Costs, s.withLane(p.Method, p.lane, p.Serve))
			serve := func(c echo.Context) error {
				shortenParameters(c)
				return counted(c)
			}
			if p.Path != "/" {
				s.echo.Add(p.Method, p.Path, serve)
				continue
			}
			home = func(c echo.Context) error {
				c.Response().Header().Set(echo.HeaderVary, echo.HeaderAccept)
				if !wantsPage(c.Request()) {
					return toDocs(c)
				}
				if err := s.needChain(); err != nil {
					return err
				}
				return serve(c)
			}
		}
	}
	s.echo.GET("/", home)
}

// pageOnlyReads reports whether a route is that of a page with [Page.OnlyReads].
func (s *Server) pageOnlyReads(method, pattern string) bool {
	return s.opts.Site != nil && slices.ContainsFunc(s.opts.Site.Pages(), func(p Page) bool {
		return p.OnlyReads && p.Method == method && p.Path == pattern
	})
}

// toDocs redirects to the documentation of the API. Programs get an absolute path.
func toDocs(c echo.Context) error {
	root := forwardedPrefix(c.Request())
	if wantsPage(c.Request()) {
		root = Root(c.Request())
	}
	return c.Redirect(http.StatusFound, root+docsPath)
}

// wantsPage reports whether a browser requests a page, and not a program data.
func wantsPage(r *http.Request) bool {
	return strings.Contains(r.Header.Get(echo.HeaderAccept), echo.MIMETextHTML) && !strings.HasPrefix(r.URL.Path, BasePath+"/")
}
