package query

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/httpapi/client"
)

func TestTheTimeoutOfALongQueryLimitsEachRequest(t *testing.T) {
	t.Parallel()
	for name, perRequest := range map[string]bool{"history": true, "statement": true, "blocks": true, "account": true, "tx": false} {
		synctest.Test(t, func(t *testing.T) {
			cmd, _, err := NewCommand().Find([]string{name})
			if err != nil {
				t.Fatal(err)
			}
			cmd.SetContext(t.Context())
			remote := &cli.Remote{Nodes: []string{"127.0.0.1:1"}, Timeout: time.Second}
			c, ctx, done, err := remote.Dial(cmd)
			if err != nil {
				t.Fatal(err)
			}
			defer done()

			time.Sleep(time.Hour) // of the fake clock
			if got := ctx.Err() == nil && c.CallTimeout == time.Second; got != perRequest {
				t.Errorf("%s: the command's context has ended with %v, and a call may take %s", name, ctx.Err(), c.CallTimeout)
			}
		})
	}
}

func TestALongQueryEndsAtANodeThatDoesNotAnswer(t *testing.T) {
	t.Parallel()
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	defer silent.Close()

	cmd := NewCommand()
	cmd.SetArgs([]string{"blocks", "--node", silent.URL, "--timeout", "20ms"})
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	if err := cmd.ExecuteContext(t.Context()); !errors.Is(err, client.ErrCallTimeout) {
		t.Errorf("got %v", err)
	}
}
