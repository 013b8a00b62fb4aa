package explorer_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/posnet/posnet/node/httpapi"
)

// The tests in browser_*_test.go use the explorer in a real Chromium, as people do. They are skipped without one; on Debian:
// apt-get install chromium.

func TestMain(m *testing.M) {
	code := m.Run()
	end()
	os.Exit(code)
}

// site is an explorer on loopback and a tab of Chromium that looks at it.
type site struct {
	t     *testing.T
	url   string
	tab   context.Context
	stuck *time.Timer // cancels tab

	mu       sync.Mutex
	problems []string // what the console said, and requests to other hosts
}

// end ends the browser, if there is one.
var end = func() {}

// chromium is the one browser of all tests, each of which has a profile of its own in it.
var chromium = sync.OnceValues(func() (context.Context, error) {
	path := ""
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if p, err := exec.LookPath(name); err == nil {
			path = p
			break
		}
	}
	if path == "" {
		return nil, exec.ErrNotFound
	}
	// Its own calls home find no host either.
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(path), chromedp.NoSandbox, chromedp.StartTimeout(time.Minute),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"))
	allocator, _ := chromedp.NewExecAllocator(context.Background(), options...) // TestMain ends it
	browser, _ := chromedp.NewContext(allocator)
	end = func() { _ = chromedp.Cancel(browser) } // with its profile
	return browser, chromedp.Do(browser)
})

// open serves the world and opens a tab. The test fails if a page says anything in the console or asks another host for anything.
func open(t *testing.T, w *world) *site {
	t.Helper()
	return openHandler(t, w.Serve(t, httpapi.Options{}).Handler())
}

func openHandler(t *testing.T, h http.Handler) *site {
	t.Helper()
	browser, err := chromium()
	if err != nil {
		t.Skipf("these tests need Chromium (on Debian: apt-get install chromium): %v", err)
	}
	server := httptest.NewServer(h)
	s := &site{t: t, url: server.URL}
	tab, closeTab := chromedp.NewContext(browser, chromedp.WithNewBrowserContext())
	ctx, cancel := context.WithCancel(tab)
	s.tab = ctx
	s.stuck = time.AfterFunc(pageTimeout, cancel)
	t.Cleanup(func() {
		s.stuck.Stop()
		cancel()
		closeTab()
		server.CloseClientConnections() // a stream would keep it open
		server.Close()
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, p := range s.problems {
			t.Error(p)
		}
	})
	if err := chromedp.Listen(tab, s.watch); err != nil {
		t.Fatal(err)
	}
	call(s, network.Enable, network.EnableParams{})
	return s
}

// pageTimeout ends a test that is stuck. It begins again with each page, since a busy machine is slow with many pages.
const pageTimeout = 2 * time.Minute

// userInfo matches the scheme of a URL with its user and password.
var userInfo = regexp.MustCompile(`^(http://)[^/@]*@`)

// watch notes what a page must not do.
func (s *site) watch(event any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch e := event.(type) {
	case *runtime.EventConsoleAPICalled:
		s.problems = append(s.problems, "the console says "+string(e.Type))
	case *runtime.EventExceptionThrown:
		s.problems = append(s.problems, "the script fails: "+e.ExceptionDetails.Text)
	case *log.EventEntryAdded:
		s.problems = append(s.problems, "the console says: "+e.Entry.Text+" "+e.Entry.URL)
	case *network.EventRequestWillBeSent:
		target := userInfo.ReplaceAllString(e.Request.URL, "$1")
		if !strings.HasPrefix(target, s.url) && !strings.HasPrefix(target, "data:") {
			s.problems = append(s.problems, "a request to another host: "+e.Request.URL)
		}
	}
}

// expect drops a problem that the test is about.
func (s *site) expect(part string) {
	s.t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, p := range s.problems {
		if strings.Contains(p, part) {
			s.problems = append(s.problems[:i], s.problems[i+1:]...)
			return
		}
	}
	s.t.Errorf("no problem with %q: %v", part, s.problems)
}

// do runs actions of the user.
func (s *site) do(actions ...chromedp.Action[chromedp.Void]) {
	s.t.Helper()
	if err := chromedp.Do(s.tab, actions...); err != nil {
		s.t.Fatal(err)
	}
}

// inTab runs an action that returns something.
func inTab[T any](s *site, action chromedp.Action[T]) T {
	s.t.Helper()
	v, err := chromedp.Run(s.tab, action)
	if err != nil {
		s.t.Fatal(err)
	}
	return v
}

// call gives the browser a command.
func call[P, R any](s *site, command cdp.Command[P, R], params P) {
	s.t.Helper()
	if _, err := chromedp.Call(s.tab, command, params); err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) visit(path string) {
	s.t.Helper()
	s.stuck.Reset(pageTimeout)
	s.do(chromedp.Navigate(s.url + path))
}

// eval returns what a JavaScript expression is, in the type that is asked for.
func eval[T any](s *site, expression string, opts ...chromedp.EvaluateOption) T {
	s.t.Helper()
	return inTab(s, chromedp.Evaluate[T](expression, opts...))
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

// until waits for a JavaScript expression to be true.
func (s *site) until(expression string) {
	s.t.Helper()
	s.do(chromedp.Poll[chromedp.Void](expression, chromedp.WithPollingInterval(5*time.Millisecond)))
}
