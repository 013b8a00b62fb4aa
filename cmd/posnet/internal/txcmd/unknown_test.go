package txcmd_test

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
)

// expiring is a context whose deadline passes when over is closed.
type expiring struct {
	context.Context
	over chan struct{}
}

func (e expiring) Done() <-chan struct{} { return e.over }

func (e expiring) Err() error {
	select {
	case <-e.over:
		return context.DeadlineExceeded
	default:
		return nil
	}
}

// sendsAndStaysUnknown runs a command that must send a payment to its --node, and not learn what became of it.
// Its time begins to run out only when the node has dealt with the payment, however long the machine takes until then.
func sendsAndStaysUnknown(t *testing.T, args ...string) {
	t.Helper()
	ctx := expiring{Context: t.Context(), over: make(chan struct{})}
	sent := sync.OnceFunc(func() { time.AfterFunc(2*time.Second, func() { close(ctx.over) }) })

	args = append(slices.Clone(args), "--timeout", "3m")
	node := slices.Index(args, "--node") + 1
	args[node] = proxytest.Start(t, args[node], func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if r.Method == http.MethodPut {
			defer sent()
		}
		forward.ServeHTTP(w, r)
	}, proxytest.DropOnError())

	out, err := clitest.RunContext(ctx, commands.New(), args...)
	if exit, ok := errors.AsType[*cli.ExitError](err); !ok || exit.Code != cli.ExitUnknown {
		t.Fatalf("%v ends with %v, want exit code %d\n%s", args, err, cli.ExitUnknown, out)
	}
}
