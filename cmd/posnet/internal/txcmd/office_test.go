package txcmd_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/connection"
	"github.com/posnet/posnet/node/keys"
)

// office is a market whose node forges a block when a command waits, and a directory with the keys of its parties.
type office struct {
	*httpapitest.Market
	t    *testing.T
	solo *httpapitest.Solo
	dir  string
	node string

	puts      atomic.Int64
	crashAt   atomic.Int64 // the submission after which the command is interrupted, without an answer or a block
	interrupt atomic.Pointer[context.CancelFunc]
}

func newOffice(t *testing.T, changes ...func(*chain.Genesis)) *office {
	t.Helper()
	o := newOfficeOfVersion3(t, changes...)
	o.solo.UpgradeToVersion4()
	return o
}

func newOfficeOfVersion3(t *testing.T, changes ...func(*chain.Genesis)) *office {
	t.Helper()
	o := &office{t: t, solo: httpapitest.New(t, changes...), dir: t.TempDir()}
	o.Market = o.solo.Trade()
	for name, party := range map[string]httpapitest.Party{
		"bank": o.Bank, "acme": o.Acme, "mill": o.Mill, "worker": o.Worker, "alice": o.Alice, "bob": o.Bob, "carol": o.Carol,
	} {
		o.must(keys.SavePrivateFile(filepath.Join(o.dir, name), party.Key))
	}

	server, err := httpapi.New(o.solo, httpapi.Options{})
	o.must(err)
	handler := server.Handler()
	var seen sync.Map
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, repeated := seen.LoadOrStore(r.Method+r.URL.Path, true)
		isSubmission := r.Method == http.MethodPut && !repeated
		if r.Method == http.MethodPut && repeated {
			o.solo.Forge() // the command waits for the outcome
		}
		if isSubmission && o.puts.Add(1) == o.crashAt.Load() {
			handler.ServeHTTP(httptest.NewRecorder(), r)
			(*o.interrupt.Load())()
			panic(http.ErrAbortHandler)
		}
		handler.ServeHTTP(w, r)
	}))
	t.Cleanup(web.Close)
	o.node = web.URL
	return o
}

func (o *office) must(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

func (o *office) write(name, text string) {
	o.t.Helper()
	o.must(os.WriteFile(filepath.Join(o.dir, name), []byte(text), 0o600))
}

// tx runs 'posnet tx', without an outbox unless the line names one, and checks its exit code and what it says. In the
// line and in the returned output, @ stands for the directory.
func (o *office) tx(code int, line string, says ...string) string {
	o.t.Helper()
	if code == 1 && len(says) == 0 {
		o.t.Fatal("any mistake exits with 1: require a text too")
	}

	out, err := o.run(line)
	if got := exitCode(err); got != code {
		o.t.Fatalf("%s exits with %d, want %d:\n%s", line, got, code, out)
	}
	clitest.Shows(o.t, out, says...)
	return strings.ReplaceAll(out, o.dir+string(filepath.Separator), "@")
}

// run is [office.tx] without a check. Its output includes the error.
func (o *office) run(line string) (string, error) {
	prefix := o.dir + string(filepath.Separator)
	args := []string{"tx", "--node", o.node}
	for arg := range strings.FieldsSeq(line) {
		args = append(args, strings.ReplaceAll(arg, "@", prefix))
	}
	ctx, cancel := context.WithCancel(o.t.Context())
	defer cancel()
	o.interrupt.Store(&cancel)

	var out strings.Builder
	cmd := commands.New()
	cmd.SetArgs(args)
	cmd.SetIn(strings.NewReader(""))
	cmd.SetOut(&out)
	cmd.SetErr(&out)
	err := cmd.ExecuteContext(connection.WithFirstTimeout(ctx, time.Minute)) // no node is late on a busy machine
	if err != nil {
		out.WriteString(err.Error())
	}
	return out.String(), err
}

// hasEuros checks a balance after all pending transactions.
func (o *office) hasEuros(account chain.Address, want string) {
	o.t.Helper()
	o.solo.Forge()
	out := clitest.Must(o.t, commands.New(), "query", "balances", account.String(), "--node", o.node)
	clitest.Shows(o.t, out, " "+want)
}
