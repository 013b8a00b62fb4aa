package explorer_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/chromedp"

	"github.com/posnet/posnet/hack/testing/browsertest"
	"github.com/posnet/posnet/node/httpapi"
)

// The tests in browser_*_test.go use the explorer in a real Chromium: see package browsertest.

func TestMain(m *testing.M) {
	code := m.Run()
	browsertest.End()
	os.Exit(code)
}

// site is an explorer on loopback and a tab of Chromium that looks at it.
type site struct {
	*browsertest.Tab
	t   *testing.T
	url string
}

// open serves the world and opens a tab.
func open(t *testing.T, w *world) *site {
	t.Helper()
	return openHandler(t, w.Serve(t, httpapi.Options{}).Handler())
}

func openHandler(t *testing.T, h http.Handler) *site {
	t.Helper()
	server := httptest.NewServer(h)
	t.Cleanup(func() {
		server.CloseClientConnections() // a stream would keep it open
		server.Close()
	})
	return &site{Tab: browsertest.Open(t, server.URL), t: t, url: server.URL}
}

// eval returns what a JavaScript expression is, in the type that is asked for.
func eval[T any](s *site, expression string, opts ...chromedp.EvaluateOption) T {
	s.t.Helper()
	return browsertest.Eval[T](s.Tab, expression, opts...)
}

// path is where the tab is.
func (s *site) path() string {
	s.t.Helper()
	at, err := url.Parse(eval[string](s, "location.href"))
	if err != nil {
		s.t.Fatal(err)
	}
	return at.Path
}

// The tests use these short forms of the tab's functions.

func (s *site) do(actions ...chromedp.Action[chromedp.Void]) { s.t.Helper(); s.Do(actions...) }
func (s *site) visit(path string)                            { s.t.Helper(); s.Visit(path) }
func (s *site) until(expression string)                      { s.t.Helper(); s.Until(expression) }

func inTab[T any](s *site, action chromedp.Action[T]) T {
	s.t.Helper()
	return browsertest.Run(s.Tab, action)
}

func call[P, R any](s *site, command cdp.Command[P, R], params P) {
	s.t.Helper()
	browsertest.Call(s.Tab, command, params)
}
