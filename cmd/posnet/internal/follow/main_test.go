package follow

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spf13/cobra"
	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/books/follower"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/termination"
)

// patience ends a test that would otherwise hang.
const patience = 3 * time.Minute

func TestMain(m *testing.M) { clitest.Main(m, newRoot) }

func newRoot() *cobra.Command {
	root := &cobra.Command{Use: "posnet"}
	root.AddCommand(NewCommand())
	return cli.Complete(root)
}

var must = require.NoError

func writeFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// secretOf returns a secret whose 32 bytes repeat a letter.
func secretOf(letter string) string {
	return "whsec_" + base64.StdEncoding.EncodeToString([]byte(strings.Repeat(letter, 32)))
}

// testChain is a chain in memory, and its API.
type testChain struct {
	*httpapitest.Solo
	http.Handler
	nonce uint64
}

func newChain(t *testing.T, options httpapi.Options, changes ...func(*chain.Genesis)) *testChain {
	t.Helper()
	solo := httpapitest.New(t, changes...)
	server, err := httpapi.New(solo, options)
	must(t, err)
	return &testChain{Solo: solo, Handler: server.Handler()}
}

// block forges a block with a transfer of each amount. A transfer makes the entries sent, received and fee.
func (c *testChain) block(t *testing.T, amounts ...uint64) {
	t.Helper()
	for _, amount := range amounts {
		c.nonce++
		_, err := c.Submit(t.Context(), c.Transfer(c.nonce, amount))
		must(t, err)
	}
	c.Forge()
}

func (c *testChain) entries(t *testing.T, accounts ...chain.Address) []api.Entry {
	t.Helper()
	page, err := c.Entries(t.Context(), api.EntryQuery{Accounts: accounts, Limit: api.MaxEntries})
	must(t, err)
	return page.Entries
}

// scene is a node, a receiver, and the files of a follower between them.
type scene struct {
	t        *testing.T
	chain    *testChain
	node     atomic.Pointer[http.Handler]
	nodeURL  string
	receiver *receiver
	secret   string
	cursor   string
}

func newScene(t *testing.T) *scene {
	t.Helper()
	s := &scene{
		t:        t,
		chain:    newChain(t, httpapi.Options{}),
		receiver: newReceiver(t, secretOf("a")),
		secret:   writeFile(t, secretOf("a")+"\n"),
		cursor:   filepath.Join(t.TempDir(), "cursor"),
	}
	s.serve(s.chain)

	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		(*s.node.Load()).ServeHTTP(w, r)
	}))
	t.Cleanup(web.Close)
	s.nodeURL = web.URL
	return s
}

// serve changes what answers at the node's URL.
func (s *scene) serve(h http.Handler) { s.node.Store(&h) }

func (s *scene) printing(flags ...string) []string {
	return append([]string{"follow", "--node", s.nodeURL}, flags...)
}

// posting follows POS, unless the flags name assets.
func (s *scene) posting(flags ...string) []string {
	if !slices.Contains(flags, "--asset") {
		flags = append([]string{"--asset", api.AssetPOS}, flags...)
	}
	return s.postingWithoutDefault(flags...)
}

func (s *scene) postingWithoutDefault(flags ...string) []string {
	files := []string{"--post", s.receiver.url, "--secret-file", s.secret, "--cursor-file", s.cursor}
	return s.printing(append(files, flags...)...)
}

// begin starts a new sender at the next block, and returns when it has stored its position and waits for entries.
func (s *scene) begin(flags ...string) *running {
	s.t.Helper()
	node, waits := *s.node.Load(), newOutput()
	s.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(waits, r.URL.RawQuery)
		node.ServeHTTP(w, r)
	}))
	defer s.serve(node)

	run := start(s.t, s.posting(append(flags, "--from", strconv.FormatUint(s.chain.View().Height+1, 10))...))
	run.await(waits, "wait=")
	return run
}

func (s *scene) stored() (b follower.Checkpoint) {
	s.t.Helper()
	text, err := os.ReadFile(s.cursor)
	must(s.t, err)
	must(s.t, json.Unmarshal(text, &b))
	return b
}

// running is the command in this process.
type running struct {
	t              *testing.T
	stdout, stderr *output
	cancel         context.CancelFunc
	ended          chan struct{}
	err            error
}

func start(t *testing.T, args []string) *running {
	ctx, cancel := context.WithCancel(t.Context())
	r := &running{t: t, stdout: newOutput(), stderr: newOutput(), cancel: cancel, ended: make(chan struct{})}
	root := newRoot()
	root.SetArgs(args)
	root.SetOut(r.stdout)
	root.SetErr(r.stderr)

	go func() {
		defer close(r.ended)
		r.err = root.ExecuteContext(ctx)
	}()
	t.Cleanup(func() { <-r.ended })
	return r
}

func (r *running) wait() error {
	r.t.Helper()
	select {
	case <-r.ended:
	case <-time.After(patience):
		r.t.Fatalf("the command does not end:\n%s", r.stderr)
	}
	return r.err
}

// stop does what a signal does.
func (r *running) stop() {
	r.t.Helper()
	r.cancel()
	must(r.t, r.wait())
}

func (r *running) expectFailure(says ...string) {
	r.t.Helper()
	err := r.wait()
	if err == nil {
		r.t.Fatal("the command has ended without an error")
	}
	clitest.Shows(r.t, err.Error(), says...)
}

// expectReason is expectFailure for an error that has a code for the operator. Its cause must name no flag.
func (r *running) expectReason(code string, height uint64, says ...string) {
	r.t.Helper()
	r.expectFailure(says...)
	got := termination.Parse(termination.Message(r.err))
	if got.Code != code || got.Height != height || strings.Contains(got.Cause, " --") {
		r.t.Errorf("the termination message has %+v, want the code %s and the height %d", got, code, height)
	}
}

// await waits until an output of the command has a text.
func (r *running) await(o *output, text string) {
	r.t.Helper()
	for !strings.Contains(o.String(), text) {
		select {
		case <-o.grown:
		case <-r.ended:
			r.t.Fatalf("the command has ended with %v before it wrote %q:\n%s", r.err, text, o)
		case <-time.After(patience):
			r.t.Fatalf("%q is missing from:\n%s", text, o)
		}
	}
}

type output struct {
	mu    sync.Mutex
	text  strings.Builder
	grown chan struct{}
}

func newOutput() *output { return &output{grown: make(chan struct{}, 1)} }

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	select {
	case o.grown <- struct{}{}:
	default:
	}
	return o.text.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

// receiver verifies each request with the library of Standard Webhooks, and holds it until the test answers.
type receiver struct {
	t        *testing.T
	url      string
	requests chan *delivery
}

type delivery struct {
	id     string
	body   follower.Message
	status chan int
}

func newReceiver(t *testing.T, secret string) *receiver {
	t.Helper()
	library, err := standardwebhooks.NewWebhook(secret)
	must(t, err)

	r := &receiver{t: t, requests: make(chan *delivery)}
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		body, err := io.ReadAll(request.Body)
		if err != nil {
			return // the sender was killed
		}
		if err := library.Verify(body, request.Header); err != nil {
			t.Errorf("the library refuses %s: %v", body, err)
		}
		d := &delivery{id: request.Header.Get("Webhook-Id"), status: make(chan int, 1)}
		if err := json.Unmarshal(body, &d.body); err != nil {
			t.Errorf("%s: %v", body, err)
		}

		select {
		case r.requests <- d:
		case <-request.Context().Done():
			return
		}
		select {
		case status := <-d.status:
			w.WriteHeader(status)
		case <-request.Context().Done():
		}
	}))
	t.Cleanup(web.Close)
	r.url = web.URL
	return r
}

func (r *receiver) next() *delivery {
	r.t.Helper()
	select {
	case d := <-r.requests:
		return d
	case <-time.After(patience):
		r.t.Fatal("no request arrives")
		return nil
	}
}

// expect returns the next request, which must be that of an entry.
func (r *receiver) expect(want api.Entry) *delivery {
	r.t.Helper()
	d := r.next()
	got, _ := json.Marshal(d.body)
	wanted, _ := json.Marshal(follower.Message{Type: "entry." + want.Kind, Timestamp: want.Time, Data: &want})
	if d.id != want.ID || string(got) != string(wanted) {
		r.t.Fatalf("got %s with the id %s, want %s", got, d.id, wanted)
	}
	return d
}

func (r *receiver) accept(entries ...api.Entry) {
	r.t.Helper()
	for _, entry := range entries {
		r.expect(entry).status <- http.StatusNoContent
	}
}
