package txcmd_test

import (
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/chain"
)

func checkFaucet(t *testing.T, solo *httpapitest.Solo, balance, nonce uint64) {
	t.Helper()
	a, err := solo.Account(t.Context(), solo.Faucet.Public(), false)
	if err != nil || uint64(a.Balance) != balance || a.Nonce != nonce {
		t.Fatalf("the payer has %d units after %d transactions, want %d after %d: %v", a.Balance, a.Nonce, balance, nonce, err)
	}
}

// transferrer returns the command line of a transfer to the spare account, with an outbox of its own.
func transferrer(t *testing.T, solo *httpapitest.Solo, node, key string) func(args ...string) []string {
	box := t.TempDir()
	return func(args ...string) []string {
		return append([]string{"tx", "--key-file", key, "--node", node, "--outbox", box, "transfer", solo.Spare.String()}, args...)
	}
}

func TestTransferAllLeavesOnlyWhatPendingPaymentsNeed(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	transfer, elsewhere := transferrer(t, solo, node, faucet), transferrer(t, solo, node, faucet)

	exits(t, 0, transfer("7")...)
	exits(t, 0, elsewhere("5", "--fee", "0.5")...)
	exits(t, 0, transfer("all", "--fee", "0.25")...)
	clitest.Refused(t, commands.New(), "nothing to send", transfer("all")...)
	solo.Forge()
	checkFaucet(t, solo, 0, 3)
	clitest.Refused(t, commands.New(), "nothing to send", transfer("all")...)
}

func TestANamedTransferOfAllHappensOnce(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	solo.UpgradeToVersion4()
	transfer := transferrer(t, solo, node, faucet)
	all := transfer("all", "--once", "close", "--fee", "1")
	exits(t, 0, all...)
	exits(t, 0, all...)
	solo.Forge()

	// The payer gets new funds, so that it could pay again.
	refill := chain.Tx{Kind: chain.TxTransfer, Nonce: 1, To: solo.Faucet.Public(), Amount: 5 * chain.UnitsPerPOS, Fee: 1000}
	if _, err := solo.Submit(t.Context(), solo.Sign(solo.Validator, refill)); err != nil {
		t.Fatal(err)
	}
	solo.Forge()
	clitest.Shows(t, exits(t, 0, all...), "final", "999 POS", "transfer all to "+solo.Spare.String())
	solo.Forge()
	checkFaucet(t, solo, refill.Amount, 0)

	clitest.Refused(t, commands.New(), `it was made for "transfer all to`, append(all, "--memo", "other")...)
	clitest.Refused(t, commands.New(), `it was made for "transfer all to`, transfer("999", "--once", "close")...)
}

func TestARefusedTransferOfAllIsRepeatedWithTheBalanceOfThen(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	solo.UpgradeToVersion4()
	var refuses atomic.Bool
	transfer := transferrer(t, solo, proxytest.Start(t, node, func(w http.ResponseWriter, r *http.Request, pass http.Handler) {
		if r.Method == http.MethodPut && refuses.Load() {
			refuseAsALaggingNode(w, solo.GenesisHash())
			return
		}
		pass.ServeHTTP(w, r)
	}), faucet)

	refuses.Store(true)
	fails(t, "insufficient_balance", transfer("all", "--once", "close")...)
	refuses.Store(false)
	exits(t, 0, transferrer(t, solo, node, faucet)("7", "--fee", "1")...)

	exits(t, 0, transfer("all", "--once", "close")...)
	solo.Forge()
	checkFaucet(t, solo, 0, 1)
}
