package txcmd_test

import (
	"bytes"
	"syscall"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
)

// failing is a full disk, or a pipe whose reader has ended.
type failing struct{ err error }

func (w failing) Write([]byte) (int, error) { return 0, w.err }

func TestAPaymentWhoseAnswerCannotBeWrittenIsNoFailure(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	for _, c := range []struct {
		err    error
		warned bool
	}{{syscall.ENOSPC, true}, {syscall.EPIPE, false}} {
		for _, format := range []string{"table", "json"} {
			var said bytes.Buffer
			cmd := commands.New()
			cmd.SetOut(failing{c.err})
			cmd.SetErr(&said)
			cmd.SetArgs([]string{"tx", "transfer", solo.Spare.String(), "1", "--key-file", faucet, "--node", node, "--outbox", t.TempDir(), "-o", format})
			if err := cmd.ExecuteContext(t.Context()); err != nil {
				t.Errorf("%v with %s: a script would pay again after %v", c.err, format, err)
			}
			if warned := bytes.Contains(said.Bytes(), []byte("could not be written")); warned != c.warned {
				t.Errorf("%v: it reported %q", c.err, said.String())
			}
			solo.Forge()
		}
	}
	if got := paidTo(t, solo); got != 4 {
		t.Errorf("%d POS were paid, want 4", got)
	}
}

func TestAMemoThatIsNotUTF8IsRefused(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	clitest.Refused(t, commands.New(), "not UTF-8", "tx", "transfer", solo.Spare.String(), "1", "--key-file", faucet, "--node", node, "--memo", "M\xfcller")
	if n := solo.Pool(0, 1).Total; n != 0 {
		t.Errorf("%d transactions wait", n)
	}
}
