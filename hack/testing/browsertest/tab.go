// Package browsertest uses pages in a real Chromium, as people do. The variable CHROMIUM names the program, or else
// it is found on PATH. Without one, tests are skipped, except in CI. The browser reaches only loopback.
// [OpenFirefox] drives a second browser, for what differs there.
package browsertest

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/posnet/posnet/hack/testing/require"
)

// actionTimeout ends a test that is stuck in one action. Between actions, a tab may be idle for any time.
const actionTimeout = 3 * time.Minute

// HostName is a name other than localhost at which the browser reaches loopback.
const HostName = "desk.example.com"

// end ends the browser, if there is one.
var end = func() {}

// End ends the browser. TestMain must call it.
func End() { end() }

// program returns the browser that the tests use, or "" if none is named or installed.
func program() string {
	if named := os.Getenv("CHROMIUM"); named != "" {
		return named
	}
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	return ""
}

// chromium is the one browser of all tests, each of which has a profile of its own in it.
var chromium = sync.OnceValues(func() (context.Context, error) {
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(program()), chromedp.NoSandbox, chromedp.StartTimeout(time.Minute),
		// Its own calls home find no host either.
		chromedp.Flag("host-resolver-rules", "MAP localhost 127.0.0.1, MAP "+HostName+" 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"))
	allocator, _ := chromedp.NewExecAllocator(context.Background(), options...) // End ends it
	browser, _ := chromedp.NewContext(allocator)
	end = func() { _ = chromedp.Cancel(browser) } // with its profile
	return browser, chromedp.Do(browser)
})

// Tab looks at one site.
type Tab struct {
	t     *testing.T
	url   string
	ctx   context.Context
	stuck *time.Timer // cancels ctx; it runs only during an action

	mu       sync.Mutex
	problems []string // what the console said, and requests to other hosts
}

// Open opens a tab for the site at a URL. The test fails if a page says anything in the console, or asks another host
// for anything.
func Open(t *testing.T, url string) *Tab {
	t.Helper()
	if program() == "" {
		require.Missing(t, "these tests need Chromium (on Debian: apt-get install chromium)")
	}
	browser, err := chromium()
	if err != nil {
		t.Fatalf("%s does not start (CHROMIUM names another browser): %v", program(), err)
	}

	target, closeTab := chromedp.NewContext(browser, chromedp.WithNewBrowserContext())
	ctx, cancel := context.WithCancel(target)
	tab := &Tab{t: t, url: url, ctx: ctx, stuck: time.AfterFunc(actionTimeout, cancel)}
	t.Cleanup(func() {
		tab.stuck.Stop()
		cancel()
		closeTab()
		for _, problem := range tab.TakeProblems() {
			t.Error(problem)
		}
	})

	if err := chromedp.Listen(target, tab.watch); err != nil {
		t.Fatal(err)
	}
	Call(tab, network.Enable, network.EnableParams{})
	return tab
}

// userInfo matches the scheme of a URL with its user and password.
var userInfo = regexp.MustCompile(`^(https?://)[^/@]*@`)

// watch notes what a page must not do.
func (tab *Tab) watch(event any) {
	tab.mu.Lock()
	defer tab.mu.Unlock()
	switch e := event.(type) {
	case *runtime.EventConsoleAPICalled:
		tab.problems = append(tab.problems, "the console says "+string(e.Type))
	case *runtime.EventExceptionThrown:
		tab.problems = append(tab.problems, "the script fails: "+e.ExceptionDetails.Text)
	case *log.EventEntryAdded:
		// The browser asks for the icon when it likes, which may be after a test has stopped its server.
		isLateIcon := strings.HasSuffix(e.Entry.URL, "icon.svg") && strings.Contains(e.Entry.Text, "net::ERR_")
		// An open page keeps asking for its notices, also while a test has stopped its server.
		if !isLateIcon && !strings.HasSuffix(e.Entry.URL, "/notices") {
			tab.problems = append(tab.problems, "the console says: "+e.Entry.Text+" "+e.Entry.URL)
		}
	case *network.EventRequestWillBeSent:
		target := userInfo.ReplaceAllString(e.Request.URL, "$1")
		if !strings.HasPrefix(target, tab.url) && !strings.HasPrefix(target, "data:") {
			tab.problems = append(tab.problems, "a request to another host: "+e.Request.URL)
		}
	}
}

// Expect drops a problem that the test is about.
func (tab *Tab) Expect(part string) {
	tab.t.Helper()
	tab.mu.Lock()
	defer tab.mu.Unlock()
	at := slices.IndexFunc(tab.problems, func(problem string) bool { return strings.Contains(problem, part) })
	if at < 0 {
		tab.t.Errorf("no problem with %q: %v", part, tab.problems)
		return
	}
	tab.problems = slices.Delete(tab.problems, at, at+1)
}

// TakeProblems drops and returns all problems so far.
func (tab *Tab) TakeProblems() []string {
	tab.mu.Lock()
	defer tab.mu.Unlock()
	problems := tab.problems
	tab.problems = nil
	return problems
}

// Visit loads a path of the site.
func (tab *Tab) Visit(path string) {
	tab.t.Helper()
	tab.Do(chromedp.Navigate(tab.url + path))
}

// Do runs actions of the user.
func (tab *Tab) Do(actions ...chromedp.Action[chromedp.Void]) {
	tab.t.Helper()
	tab.stuck.Reset(actionTimeout)
	defer tab.stuck.Stop()

	if err := chromedp.Do(tab.ctx, actions...); err != nil {
		tab.t.Fatal(err)
	}
}

// Follow runs actions that lead to another page, waits for it, and returns its HTTP status.
func (tab *Tab) Follow(actions ...chromedp.Action[chromedp.Void]) int {
	tab.t.Helper()
	tab.stuck.Reset(actionTimeout)
	defer tab.stuck.Stop()

	response, err := chromedp.RunResponse(tab.ctx, actions...)
	if err != nil || response == nil {
		tab.t.Fatalf("no other page was loaded: %v", err)
	}
	return int(response.Status)
}

// Until waits for a JavaScript expression to be true.
func (tab *Tab) Until(expression string) {
	tab.t.Helper()
	tab.Do(chromedp.Poll[chromedp.Void](expression, chromedp.WithPollingInterval(5*time.Millisecond)))
}

// Run runs an action that returns something.
func Run[T any](tab *Tab, action chromedp.Action[T]) T {
	tab.t.Helper()
	tab.stuck.Reset(actionTimeout)
	defer tab.stuck.Stop()

	value, err := chromedp.Run(tab.ctx, action)
	if err != nil {
		tab.t.Fatal(err)
	}
	return value
}

// Eval returns what a JavaScript expression is, in the type that is asked for.
func Eval[T any](tab *Tab, expression string, opts ...chromedp.EvaluateOption) T {
	tab.t.Helper()
	return Run(tab, chromedp.Evaluate[T](expression, opts...))
}

// Call gives the browser a command.
func Call[P, R any](tab *Tab, command cdp.Command[P, R], params P) R {
	tab.t.Helper()
	tab.stuck.Reset(actionTimeout)
	defer tab.stuck.Stop()

	result, err := chromedp.Call(tab.ctx, command, params)
	if err != nil {
		tab.t.Fatal(err)
	}
	return result
}
