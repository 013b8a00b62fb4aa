package released

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/httpapi/api"
)

// shopMemos are those of the payments to a shop, oldest first. The two in the middle come in one deal.
const shopMemos = "order-1 order-2a order-2b order-3"

// shop is an account on a devnet.
type shop struct {
	*network
	address, keyFile string
	start            string // the cursor of the first block
}

// startShop has a program run the node, and pay the shop.
func startShop(t *testing.T, program string) *shop {
	t.Helper()
	t.Setenv("XDG_STATE_HOME", t.TempDir()) // for the outbox
	url, faucet := process.StartDevnet(t, program)
	s := &shop{network: &network{url: url, faucet: faucet}, keyFile: filepath.Join(t.TempDir(), "shop.pem")}
	run(t, "", program, "keys", "generate", "--out", s.keyFile)
	s.address = run(t, "", program, "keys", "show", s.keyFile, "--address")
	s.balance(t, s.address) // the command waits until the node is ready

	bills := filepath.Join(t.TempDir(), "bills.csv")
	must(t, os.WriteFile(bills, fmt.Appendf(nil, "to,amount,memo\n%[1]s,2,order-2a\n%[1]s,3,order-2b\n", s.address), 0o600))
	for _, args := range [][]string{
		{"tx", "transfer", s.address, "1", "--memo", "order-1"},
		{"tx", "deal", "--parts", bills, "--once", "bills"},
		{"tx", "transfer", s.address, "4", "--memo", "order-3"},
	} {
		run(t, "", program, append(args, "--asset", "POS", "--key-file", faucet, "--node", url, "--wait")...)
	}

	var status api.Status
	must(t, json.Unmarshal([]byte(run(t, "", program, "query", "status", "--node", url, "-o", "json")), &status))
	s.start = api.CursorAt(status.GenesisHash, 1)
	return s
}

// expectAllPayments reads the shop's payments with the libraries of a tree, and with a command line.
func (s *shop) expectAllPayments(t *testing.T, tree, typeScriptDir, posnet string) {
	t.Helper()
	m := mover{url: s.url, shop: s.address, python: filepath.Join(tree, "clients/python"), typeScript: typeScriptDir}
	for _, language := range []string{"TypeScript", "Python"} {
		expectMemos(t, language, m.after(t, language, s.start, "order-3"), shopMemos)
	}
	expectMemos(t, "Go", runGo(t, tree, "entries", s.url, s.address), shopMemos)

	for _, query := range []string{"history --oldest", "statement", "statement -o csv"} {
		out := run(t, "", posnet, slices.Concat([]string{"query"}, strings.Fields(query), []string{s.address, "--node", s.url})...)
		expectMemos(t, query, memosIn(out), shopMemos)
	}
}

// memosIn returns those of the shop's memos that a text has.
func memosIn(text string) string {
	isMissing := func(memo string) bool { return !strings.Contains(text, memo) }
	return strings.Join(slices.DeleteFunc(strings.Fields(shopMemos), isMissing), " ")
}

func TestCurrentClientsReadEveryPaymentAtAReleasedNode(t *testing.T) {
	s := startShop(t, lastRelease(t).posnet)
	s.expectAllPayments(t, "../..", "../../clients/typescript", os.Getenv("POSNET"))
}

// Each of these programs prints the error with which a call of 0.11.0 ends. Its arguments are the call, the account
// and the nodes.
const (
	olderTypeScript = `
import { connect } from "@posnet/client";
const [call, shop, ...nodes] = process.argv.slice(1);
const net = await connect(nodes);
try {
  for await (const _ of call === "history" ? net.history(shop) : net.follow({ accounts: [shop] })) break;
} catch (error) {
  console.log(error.message);
}`

	olderPython = `
import sys, posnet
call, shop, *nodes = sys.argv[1:]
net = posnet.connect(nodes)
try:
    if call == "history":
        net.history(shop)
    elif call == "follow":
        next(net.follow(shop))
    else:
        next(posnet.receive(net, posnet.open_database(":memory:"), shop, asset="POS"))
except posnet.Refused as error:
    print(error)`
)

func TestReleasedClientsReadEveryPaymentOrNameTheEntries(t *testing.T) {
	r := lastRelease(t)
	s := startShop(t, os.Getenv("POSNET"))
	typeScriptDir := r.buildTypeScript(t, "build")

	s.expectAllPayments(t, r.tree, typeScriptDir, r.posnet)
	changes := run(t, "", r.posnet, "query", "history", s.address, "-o", "csv", "--node", s.url)
	if !strings.Contains(changes, "order-3") || !strings.Contains(changes, ",10,") {
		t.Errorf("the history as CSV does not end with the balance of 10 POS:\n%s", changes)
	}

	// A client that waited for another node would never end if that is down.
	python := mover{python: filepath.Join(r.tree, "clients/python")}
	for _, nodes := range [][]string{{s.url}, {s.url, failingNode(t, s.url, math.MaxInt64)}} {
		for _, call := range []string{"follow", "history"} {
			args := append([]string{call, s.address}, nodes...)
			what := fmt.Sprintf("%s with %d nodes", call, len(nodes))

			script := append([]string{"--input-type=module", "--eval", olderTypeScript}, args...)
			expectEntriesNamed(t, "TypeScript's "+what, run(t, typeScriptDir, "node", script...))
			expectEntriesNamed(t, "Go's "+what, runGo(t, r.tree, "older", args...))
			if call == "history" {
				expectEntriesNamed(t, "Python's "+what, python.runPython(t, olderPython, args...))
			}
		}
	}

	// Python's followers take no refusal before every node has answered, whatever its code. They yield nothing meanwhile.
	for _, call := range []string{"follow", "receive"} {
		for _, nodes := range [][]string{{s.url}, {s.url, failingNode(t, s.url, 3)}} {
			args := append([]string{call, s.address}, nodes...)
			expectEntriesNamed(t, fmt.Sprintf("Python's %s with %d nodes", call, len(nodes)), python.runPython(t, olderPython, args...))
		}
	}

	// The command line reads without kinds=all only where it looks for an older proof, which it can do without.
	contract := filepath.Join(t.TempDir(), "contract.txt")
	must(t, os.WriteFile(contract, []byte("a contract"), 0o600))
	notarise := exec.CommandContext(t.Context(), r.posnet, "notarise", contract, "--key-file", s.keyFile, "--node", s.url)
	out, err := notarise.CombinedOutput()
	if err != nil {
		t.Errorf("notarise: %v\n%s", err, out)
	}
	expectEntriesNamed(t, "notarise", string(out))
}

func expectEntriesNamed(t *testing.T, what, message string) {
	t.Helper()
	if !strings.Contains(message, apiPath+"/entries") {
		t.Errorf("%s ends with %q, want the refusal that names the entries", what, message)
	}
}

// failingNode returns the URL of a second node, which closes the connection of its first requests without an answer.
func failingNode(t *testing.T, node string, failures int64) string {
	var requests atomic.Int64
	return proxytest.Start(t, node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if requests.Add(1) <= failures {
			panic(http.ErrAbortHandler)
		}
		forward.ServeHTTP(w, r)
	})
}
