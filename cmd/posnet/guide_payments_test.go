//go:build !race || full

package main

import (
	"fmt"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/process"
)

// The guide to payments works as it is written: its commands are run in one shell, on a devnet with other ports.
func TestTheRecipeForCIGivesTestsANetworkWithAssets(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts a devnet")
	}
	runner := newHost(t)
	port := runner.apiPort
	script := strings.NewReplacer(
		"-n 1", fmt.Sprintf("-n 1 --api-port %d --node-port %d --private-port %d", port, port+1, port+2),
		"127.0.0.1:8050", process.Loopback(port),
		"npm test", firstExample(t),
	).Replace(codeBlocks(t, "payments.md", "bash")[0])

	clitest.Shows(t, runner.run(script), exampleBalances)
}

func TestTheGuideToPaymentsWorks(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("builds the example of a shop")
	}
	scripts, typed := guide(t, "payments.md")
	shop := `shop() { exec '` + goShop(t).program[0] + `' --nodes "$POSNET_NODE" "$@"; }`

	shell := typed(shop + "\n" + strings.Join(scripts, "\n") + "\nwait")
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	out, err := shell.CombinedOutput()
	if shell.Process != nil {
		_ = syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) // a shop that a failure has left running
	}
	if err != nil {
		t.Fatalf("%s\n%v", out, err)
	}

	// The page shows the whole log of the shop, and the balance after three orders.
	texts := codeBlocks(t, "payments.md", "text")
	variable := regexp.MustCompile(`pos1\S+|EURB\.[0-9.]+|refund-\S+`)
	clitest.Shows(t, variable.ReplaceAllString(string(out), "…"), variable.ReplaceAllString(texts[len(texts)-1], "…"))
	clitest.Shows(t, string(out), `"amount": "1250"`, `"memo": "order-4711"`)
	if !regexp.MustCompile(`closing balance +37\.50?\n`).Match(out) {
		t.Errorf("the statement does not close with 37.50:\n%s", out)
	}
}
