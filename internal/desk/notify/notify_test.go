package notify

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

const secretPath = "/services/the-secret"

// chat is a receiver with a notifier that never waits.
type chat struct {
	*Notifier
	t      *testing.T
	config Config
	log    strings.Builder
	ahead  time.Duration // of the notifier's clock

	mu       sync.Mutex
	failures []http.HandlerFunc // answer the next posts
	texts    []string
}

func newChat(t *testing.T) *chat {
	t.Helper()
	c := &chat{t: t}
	receiver := httptest.NewServer(http.HandlerFunc(c.receive))
	t.Cleanup(receiver.Close)

	url := func() string { return receiver.URL + secretPath }
	c.config = Config{Dir: t.TempDir(), URL: url, Format: Slack, Log: slog.New(slog.NewTextHandler(&c.log, nil))}
	c.restart()
	return c
}

func (c *chat) receive(w http.ResponseWriter, r *http.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.failures) > 0 {
		fail := c.failures[0]
		c.failures = c.failures[1:]
		fail(w, r)
		return
	}
	var message struct{ Text string }
	json.NewDecoder(r.Body).Decode(&message)
	c.texts = append(c.texts, message.Text)
}

func (c *chat) restart() {
	c.t.Helper()
	var err error
	c.Notifier, err = Open(c.config)
	require.NoError(c.t, err)
	c.now = func() time.Time { return time.Now().Add(c.ahead) }
	c.pause = func(context.Context, time.Duration) bool { return true }
}

// hears posts what waits, and checks that each new message has its part.
func (c *chat) hears(parts ...string) {
	c.t.Helper()
	for len(c.queue) > 0 {
		c.deliver(c.t.Context(), <-c.queue)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.EqualFunc(c.texts, parts, strings.Contains) {
		c.t.Errorf("got the messages %q, want %q", c.texts, parts)
	}
	c.texts = nil
}

// item is a request that is valid for seven days.
func item(name, status string) deskapi.Item {
	until := uint64(time.Now().Add(7 * day).UnixMilli())
	return deskapi.Item{ID: chain.Sum([]byte(name)), Name: name, Rows: 1, Status: status, ValidUntil: until}
}

func TestEachEventIsAnnouncedOnceThoughTheDeskRestarts(t *testing.T) {
	t.Parallel()
	c := newChat(t)
	held := item("a", request.Complete)
	held.Refusal = "the funds are missing"
	overtaken := held
	overtaken.Refusal, overtaken.RefusalCode = "row 1 is paid", deskapi.CodeInvoicePaid
	partly := item("run", request.Complete)
	partly.Rows, partly.PaidRows, partly.Refusal = 150, 100, "a payee is frozen"

	for _, step := range []struct {
		item  deskapi.Item
		ahead time.Duration
		want  []string
	}{
		{item("a", request.Incomplete), 0, []string{"“a” waits for approval"}},
		{item("a", request.Complete), 0, nil},
		{held, 0, []string{"“a” is held up: the funds are missing"}},
		{overtaken, 0, []string{"“a” is held up, because an invoice is already paid"}},
		{partly, 0, []string{"with 150 rows is held up after 100 of its rows: a payee is frozen"}},
		{item("a", request.Final), 0, []string{"“a” is paid"}},
		{item("approved elsewhere", request.Complete), 0, nil},
		{item("approved elsewhere", request.Final), 0, []string{"is paid"}},
		{item("old", request.Final), 0, nil},
		{item("old", request.Expired), 0, nil},
		{item("wrong", request.Incomplete), 0, []string{"waits"}},
		{item("wrong", deskapi.Rejected), 0, nil},
		{item("b", request.Incomplete), 0, []string{"waits"}},
		{item("b", request.Incomplete), 6*day + time.Hour, []string{"“b” is still open, and expires at"}},
		{item("b", request.Expired), 0, []string{"“b” has expired"}},
		{item("urgent", request.Incomplete), 6*day + time.Hour, []string{"waits"}},
	} {
		for range 2 {
			c.ahead = step.ahead
			c.Observe(step.item)
			c.ahead = 0 // the files have the real time
			c.restart()
		}
		c.hears(step.want...)
	}
}

func TestDesksThatShareADirectoryAnnounceOnce(t *testing.T) {
	t.Parallel()
	c := newChat(t)
	other, err := Open(c.config)
	require.NoError(t, err)

	c.Observe(item("a", request.Incomplete))
	other.Observe(item("a", request.Incomplete))
	if len(other.queue) > 0 {
		t.Error("both desks post the notice")
	}
	c.hears("waits")
}

func TestAFailingReceiverGetsTheNoticesInOrderAndTheLogLacksItsURL(t *testing.T) {
	t.Parallel()
	c := newChat(t)
	status := func(code int) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Location", r.URL.Path)
			w.WriteHeader(code)
		}
	}
	garbles := func(w http.ResponseWriter, r *http.Request) {
		conn, _, _ := http.NewResponseController(w).Hijack()
		conn.Write([]byte(r.URL.Path + "\r\n\r\n"))
		conn.Close()
	}
	c.failures = []http.HandlerFunc{status(400), status(500), status(429), status(302), garbles}

	for _, name := range []string{"refused", "first", "second"} {
		c.Observe(item(name, request.Incomplete))
	}
	c.hears("first", "second")
	if n := strings.Count(c.log.String(), "webhook delivery resumed"); n != 1 {
		t.Errorf("the end of the failures is logged %d times", n)
	}
	if log := c.log.String(); strings.Count(log, "WARN") != 5 || strings.Contains(log, "secret") {
		t.Errorf("the log is:\n%s", log)
	}
}

func TestARefusalIsReportedWithItsReasonUntilAPostSucceeds(t *testing.T) {
	t.Parallel()
	for _, refusal := range []struct {
		format       Format
		status       int
		body, logged string
		isRetried    bool
	}{
		{Teams, 400, `{"error":{"code":"WorkflowTriggerIsNotEnabled"}}`, "WorkflowTriggerIsNotEnabled", true},
		{Slack, 410, "channel_is_archived", "410 Gone: channel_is_archived", true},
		{Slack, 400, "invalid_blocks", "invalid_blocks", false},
		{Slack, 404, "Cannot POST " + secretPath, "404", true},
		{Slack, 403, "the-secret is revoked", "403", true},
	} {
		c := newChat(t)
		c.config.Format = refusal.format
		c.restart()
		c.failures = append(c.failures, func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, refusal.body, refusal.status)
		})
		var failing []bool // after each post
		c.pause = func(context.Context, time.Duration) bool {
			failing = append(failing, c.IsFailing())
			return true
		}

		c.Observe(item("a", request.Incomplete))
		if !refusal.isRetried {
			c.Observe(item("b", request.Incomplete))
		}
		c.hears("")
		if !slices.Equal(failing, []bool{true, false}) {
			t.Errorf("%s: IsFailing was %v, want true and then false", refusal.body, failing)
		}
		if log := c.log.String(); !strings.Contains(log, refusal.logged) || strings.Contains(log, "secret") {
			t.Errorf("%s: the log is:\n%s", refusal.body, log)
		}
	}
}

// The names and contents of these files are a stored format.
func TestTheFilesOfAnEarlierDeskArePostedUntilTheyAreOld(t *testing.T) {
	t.Parallel()
	c := newChat(t)
	a, b := item("a", request.Incomplete), item("b", request.Incomplete)
	write := func(name, text string, age time.Duration) string {
		path := filepath.Join(c.config.Dir, name)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		require.NoError(t, os.Chtimes(path, time.Time{}, time.Now().Add(-age)))
		return path
	}
	write(a.ID.String()+".waits", "", 5*day)
	write(a.ID.String()+".held-up", "stale", 4*day)
	write(a.ID.String()+".expires", "earlier", 2*day)
	write(a.ID.String()+".expired", "later", day)
	old := write(b.ID.String()+".paid", "", 41*day)

	c.restart()
	c.Observe(a)
	c.hears("earlier", "later")
	if _, err := os.Stat(old); err == nil {
		t.Error("a file of 41 days is kept")
	}
}

func TestNamesStayTextInBothFormats(t *testing.T) {
	t.Parallel()
	const name = "<!channel> @here <at>Ann</at> [x](https://evil.example) {{DATE(1)}} *R&D*\n\u202e"
	const shown = `The request “‹!channel› ＠here ‹at›Ann‹/at› [x] (https∶//evil.example) ｛｛DATE(1)}} *R&D*\n\u202e” is paid.`
	text := paidText(item(name, request.Final))
	if text != shown {
		t.Errorf("got %s", text)
	}

	for format, want := range map[Format]string{
		Slack: `{"blocks":[{"text":{"emoji":false,"text":"R&amp;D","type":"plain_text"},"type":"section"},` +
			`{"text":{"text":"<https://desk/1|Open the request>","type":"mrkdwn"},"type":"section"}],` +
			`"mrkdwn":false,"text":"R&amp;D","unfurl_links":false}`,
		Teams: `{"attachments":[{"content":{"$schema":"http://adaptivecards.io/schemas/adaptive-card.json",` +
			`"actions":[{"title":"Open the request","type":"Action.OpenUrl","url":"https://desk/1"}],` +
			`"body":[{"inlines":[{"text":"R&D","type":"TextRun"}],"type":"RichTextBlock"}],"type":"AdaptiveCard","version":"1.2"},` +
			`"contentType":"application/vnd.microsoft.card.adaptive","contentUrl":null}],"type":"message"}`,
	} {
		var got strings.Builder
		encoder := json.NewEncoder(&got)
		encoder.SetEscapeHTML(false)
		require.NoError(t, encoder.Encode(format.body("R&D", "https://desk/1")))
		if got.String() != want+"\n" {
			t.Errorf("%s: got %s", format, &got)
		}
	}
}

func TestAnInvalidURLIsNotRepeated(t *testing.T) {
	t.Parallel()
	for _, written := range []string{"", "secret", "ftp://host/secret", "https://host/secret\nhttps://host/2", "https://host/%secret"} {
		if _, err := ParseURL([]byte(written)); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: got %v", written, err)
		}
	}
}

// Release 0.6.0 has posted the notices of the fixture, except that "a" is paid. Never change it.
func TestStoredNoticesAreNeitherRepeatedNorLost(t *testing.T) {
	t.Parallel()
	c := newChat(t)
	require.NoError(t, os.CopyFS(c.config.Dir, os.DirFS("testdata/0.6.0")))
	c.restart()
	c.hears("“a” is paid")

	held := item("b", request.Incomplete)
	held.Refusal = "the funds are missing"
	c.ahead = 6*day + time.Hour
	c.Observe(held)
	c.ahead = 0
	c.Observe(item("b", request.Expired))
	c.Observe(item("a", request.Final))
	c.hears()
}
