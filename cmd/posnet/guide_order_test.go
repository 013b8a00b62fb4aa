//go:build !race || full

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
)

// The guides continue each other, so their commands run in one shell, in the order in which a newcomer reads them.
func TestClientsPayAfterAllGuidesHaveRunOnOneDevnet(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts a devnet: run make clients-test")
	}
	const start = "getting-started.md"
	forPayers := []string{"paying.md", "books.md", "approvals.md"}

	script := []string{
		`shop() { exec '` + goShop(t).program[0] + `' --nodes "$POSNET_NODE" "$@"; }`,
		blockWith(t, start, "export POSNET_FAUCET_KEY"),
		blockWith(t, start, "posnet tx stake"),
		blockWith(t, start, "posnet query draw"),
		firstExample(t),
		"echo a contract > contract.pdf",
	}
	for _, page := range forPayers {
		script = append(script, codeBlocks(t, page, "sh")...)
	}
	script = append(script, `for name in bank acme mill; do
  balances=$(posnet query balances $name.pem -o json)
  echo "$name has $(jq -r --arg a "$EUR" '.balances[] | select(.asset == $a) | .amount' <<<"$balances")"
done`)
	script = append(script, scriptsOf(manualPage(t, "payments.md"))...)
	script = append(script, "wait", `echo "the clients use $POSNET_NODE $EUR"`)

	shell := shellOnDevnet(t)(strings.Join(script, "\n"))
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	printed, err := shell.CombinedOutput()
	if shell.Process != nil {
		_ = syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) // a shop that a failure has left running
	}
	out := string(printed)
	t.Log(out)
	mustSucceed(t, err)

	// The first two outputs are those of posnet devnet, and the last is from Kubernetes.
	shown := codeBlocks(t, start, "text")
	printsBlocks(t, out, start, shown[2:len(shown)-1])
	printsAsShown(t, out, forPayers...)
	clitest.Shows(t, out, "62.5000 %", exampleBalances, "The mill")
	clitest.Shows(t, out, "bank has -942500\n", "acme has 230450\n", "mill has 712050\n")
	shopSoldAsShown(t, out)

	used := regexp.MustCompile(`the clients use (\S+) (\S+)`).FindStringSubmatch(out)
	clientExamplesPay(t, shell.Dir, used[1], used[2])
}

// shopSoldAsShown checks the whole log of the shop in docs/payments.md, and its balance after three orders.
func shopSoldAsShown(t *testing.T, out string) {
	t.Helper()
	texts := codeBlocks(t, "payments.md", "text")
	variable := regexp.MustCompile(`pos1\S+|EURB\.[0-9.]+|refund-\S+`)
	clitest.Shows(t, variable.ReplaceAllString(out, "…"), variable.ReplaceAllString(texts[len(texts)-1], "…"))
	clitest.Shows(t, out, `"amount": "1250"`, `"memo": "order-4711"`)
	if !regexp.MustCompile(`closing balance +37\.50?\n`).MatchString(out) {
		t.Error("the shop's statement does not close with 37.50")
	}
}

// clientExamplesPay runs the first two examples of each client's README in dir, with only the nodes and the asset replaced. The
// first pays an order with one key, and the second an invoice from an account with several.
func clientExamplesPay(t *testing.T, dir, node, asset string) {
	t.Helper()
	clients, err := filepath.Abs("../../clients")
	mustSucceed(t, err)
	edits := strings.NewReplacer("http://127.0.0.1:8050", node, "http://127.0.0.1:8051", node, "EURB.812.3", asset)

	// check saves each example as a file of that name, and runs the command that prepare returns for it.
	check := func(t *testing.T, client, language, name, serial string, prepare func(file string) []string) {
		examples := codeBlocks(t, "../"+client+"/README.md", language)
		for i, want := range [][]string{
			{"paid in block", "received 12.5 for", "order-500" + serial},
			{"paid in block", "it pays 2000 base units", "invoice-600" + serial},
		} {
			file := filepath.Join(dir, name)
			mustSucceed(t, os.WriteFile(file, []byte(edits.Replace(examples[i])), 0o600))

			command := prepare(file)
			example := exec.CommandContext(t.Context(), command[0], command[1:]...)
			example.Dir = dir
			example.Env = append(os.Environ(), "PYTHONPATH="+filepath.Join(clients, "python"))
			out, err := example.CombinedOutput()
			if err != nil {
				t.Fatalf("example %d: %v: %s", i+1, err, out)
			}
			clitest.Shows(t, string(out), want...)
		}
	}

	t.Run("Go", func(t *testing.T) {
		check(t, "client", "go", "main.go", "1", func(file string) []string {
			program := filepath.Join(dir, "pay")
			if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, file).CombinedOutput(); err != nil {
				t.Fatalf("build the example: %v: %s", err, out)
			}
			return []string{program}
		})
	})
	t.Run("TypeScript", func(t *testing.T) {
		requireTypeScriptClient(t)
		scope := filepath.Join(dir, "node_modules", "@posnet")
		mustSucceed(t, os.MkdirAll(scope, 0o700))
		mustSucceed(t, os.Symlink(filepath.Join(clients, "typescript"), filepath.Join(scope, "client")))
		check(t, "clients/typescript", "js", "pay.mjs", "2", func(file string) []string { return []string{"node", file} })
	})
	t.Run("Python", func(t *testing.T) {
		python := pythonOfClients(t)
		check(t, "clients/python", "python", "example.py", "3", func(file string) []string { return []string{python, "-B", file} })
	})
}
