package payment_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestFlagsThatContradictOrAreIncompletePayNothing(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	pay := []string{"tx", "transfer", solo.Spare.String(), "5", "--node", node, "--outbox", t.TempDir()}
	for says, flags := range map[string][]string{
		"--once is empty":  {"--key-file", faucet, "--once", " "},
		"not UTF-8":        {"--key-file", faucet, "--once", "\xff"},
		"not both":         {"--key-file", faucet, "--signer", faucet, "--signer-command", "true"},
		"needs both":       {"--signer", faucet},
		"not a signature":  {"--signer", faucet, "--signer-command", "echo hello"},
		"--memo or":        {"--key-file", faucet, "--memo", "a", "--memo-hex", "61"},
		"two hexadecimal":  {"--key-file", faucet, "--memo-hex", "f"},
		"belongs to chain": {"--key-file", faucet, "--genesis-hash", solo.GenesisHash().String()[1:] + "0"},
	} {
		clitest.Refused(t, commands.New(), says, slices.Concat(pay, flags)...)
	}
	if waiting := solo.Status().Mempool.Transactions; waiting != 0 {
		t.Errorf("%d transactions were sent", waiting)
	}
}

func TestAMemoInHexadecimalIsPaid(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	exits(t, 0, "tx", "transfer", solo.Spare.String(), "5", "--node", node, "--key-file", faucet, "--memo-hex", "ff019c")
	clitest.Shows(t, exits(t, 0, "query", "pool", "--node", node, "-o", "json"), `"memoHex": "ff019c"`)
}

func TestAMistakeInTheRetryOfAPaidOrderIsNoRefusal(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	pay := []string{"tx", "transfer", solo.Spare.String(), "5", "--node", node, "--outbox", t.TempDir(), "--once", "a", "--key-file"}
	exits(t, 1, append(pay, "missing.pem")...)
	exits(t, 0, append(pay, faucet)...)
	exits(t, cli.ExitUnknown, append(pay, "missing.pem")...)
}
