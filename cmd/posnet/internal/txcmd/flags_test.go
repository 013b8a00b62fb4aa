package txcmd_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/settlement"
)

func TestFlagsThatContradictOrAreIncompletePayNothing(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	pay := []string{"tx", "transfer", solo.Spare.String(), "5", "--node", node, "--outbox", t.TempDir()}
	for says, flags := range map[string][]string{
		"--once is empty":  {"--key-file", faucet, "--once", " "},
		"the flag --wait":  {"--key-file", faucet, "--once", "--wait"},
		"percent-encode":   {"--key-file", faucet, "--node", "http://shop:12,34@127.0.0.1:1"},
		"xxxxx@":           {"--key-file", faucet, "--node", `http://shop:a"b@127.0.0.1:1`},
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
	solo.UpgradeToVersion4()
	pay := []string{"tx", "transfer", solo.Spare.String(), "5", "--node", node, "--outbox", t.TempDir(), "--once", "a", "--key-file"}
	fails(t, "open key file", append(pay, "missing.pem")...)
	exits(t, 0, append(pay, faucet)...)
	exits(t, cli.ExitUnknown, append(pay, "missing.pem")...)
}

func TestARefusedFeeIsNotPaidByTheCorrectedCommand(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	solo.UpgradeToVersion4()
	pay := []string{"tx", "transfer", solo.Spare.String(), "5", "--node", node, "--outbox", t.TempDir(), "--once", "a", "--key-file", faucet}
	fails(t, "insufficient_balance", append(pay, "--fee", "5000")...)
	clitest.Shows(t, exits(t, 0, pay...), "0.001 POS")
}

func TestAFeeThatTheAccountCannotAffordIsNotStored(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	remote := []string{"--node", node, "--outbox", outboxWithNonce(t, solo, settlement.Signed), "--key-file", faucet}
	pay := slices.Concat([]string{"tx", "transfer", solo.Spare.String(), "5", "--once", "a"}, remote)
	exits(t, 0, pay...)
	clitest.Shows(t, exits(t, 0, append(pay, "--fee", "5000")...), "stays 0.001 POS")
	clitest.Shows(t, exits(t, 0, append(pay, "--fee", "0.05")...), "0.05 POS")

	exits(t, 0, slices.Concat([]string{"tx", "cancel", "a"}, remote)...)
	exits(t, cli.ExitUnknown, pay...)
}

func TestAPaymentWhoseFeeWasRaisedByHandFailsOnce(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	remote := []string{"--node", node, "--outbox", t.TempDir(), "--key-file", faucet}
	for _, flags := range [][]string{{"5"}, {"5", "--nonce", "1", "--fee", "0.01"}, {"6", "--nonce", "1", "--fee", "0.1"}} {
		exits(t, 0, slices.Concat([]string{"tx", "transfer", solo.Spare.String()}, flags, remote)...)
	}
	solo.Forge()
	if shown := exits(t, cli.ExitPayAgain, append([]string{"tx", "resume"}, remote...)...); strings.Count(shown, "replaced") != 1 {
		t.Errorf("want one failed payment:\n%s", shown)
	}
}

func TestANameInTheOutboxOfALibraryIsNotPaidAgain(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	box := t.TempDir()
	for _, file := range []string{"a", "posnet-tx-0123"} {
		if err := os.WriteFile(filepath.Join(box, file), solo.Transfer(1, 5), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	exits(t, cli.ExitUnknown, "tx", "transfer", solo.Spare.String(), "5", "--once", "a", "--node", node, "--outbox", box, "--key-file", faucet)
}

func TestAnEmptyOutboxIsRefused(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	for _, command := range [][]string{{"tx", "transfer", solo.Spare.String(), "5"}, {"tx", "resume"}, {"notarise", faucet}} {
		args := slices.Concat(command, []string{"--node", node, "--key-file", faucet, "--outbox", ""})
		clitest.Refused(t, commands.New(), "leave it out to use the default outbox", args...)
	}
}
