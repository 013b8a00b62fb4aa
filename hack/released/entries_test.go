package released

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/httpapi"
)

// These tests take the steps of "Move programs to entries" in docs/upgrading.md.

// The libraries of 0.11.0 stored the cursors in this directory, while they read the payments to storedShop. Orders 2 and 5
// were paid in deals. The followers stopped within a block, between orders 3 and 4, and the other calls after that block.
const (
	storedCursors = "../../client/internal/withnode/testdata/0.11.0/cursors"
	storedShop    = "pos1fmd02f6lpkzamvelxw6z52n3kyyj9ruj7erfzdemkn8h52lfw2lqarfute"
)

func TestStoredCursorsContinueWithTheEntriesOfTheCurrentClients(t *testing.T) {
	t.Parallel()
	interpreter(t)
	solo := httpapitest.NewVersion3(t)
	solo.ForgeStored([]byte(fileText(t, storedCursors+"/blocks.txt")))
	server, err := httpapi.New(solo, httpapi.Options{})
	must(t, err)
	node := httptest.NewServer(server.Handler())
	defer node.Close()

	var stored map[string]struct{ Cursor string }
	must(t, json.Unmarshal([]byte(fileText(t, storedCursors+"/cursors.json")), &stored))
	m := mover{url: node.URL, shop: storedShop, python: "../../clients/python", typeScript: "../../clients/typescript"}

	for call, want := range map[string]string{
		"TypeScript follow":  "order-4 order-5 order-6",
		"TypeScript history": "order-5 order-6",
		"Python follow":      "order-4 order-5 order-6",
		"Python history":     "order-5 order-6",
	} {
		language, _, _ := strings.Cut(call, " ")
		expectMemos(t, "after "+call, m.after(t, language, stored[call].Cursor, "order-6"), want)
	}
	for _, call := range []string{"Go Follow", "Python receive"} {
		expectMemos(t, "missed by "+call, m.missed(t, stored[call].Cursor), "order-2")
	}

	database := filepath.Join(t.TempDir(), "posnet.db")
	const restore = "import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.argv[2])"
	m.runPython(t, restore, database, fileText(t, "../../clients/python/tests/released-0.11.0-received.sql"))
	expectMemos(t, "received", m.receive(t, database, "order-6"), "order-1 order-3 order-4 order-5 order-6")
}

// oldReceiver stores payments with posnet.receive, from the chain's beginning to order 3. It prints that cursor, and the
// one of a history's second page, newest first.
const oldReceiver = `
import sys, posnet
node, shop, database = sys.argv[1:]
net, db = posnet.connect(node), posnet.open_database(database)
db.execute("INSERT INTO position VALUES (?, ?)", [shop, f"1.0.{net.genesis_hash[:8]}"])
next(entry for entry in posnet.receive(net, db, shop, asset="POS") if entry.tx.memo == b"order-3")
print(db.execute("SELECT cursor FROM position").fetchone()[0], net.history(shop, limit=1).next)
`

func TestProgramsMoveToEntriesBeforeAnythingIsUpgraded(t *testing.T) {
	r := lastRelease(t)
	url, faucet := process.StartDevnet(t, r.posnet)
	n := &network{url: url, faucet: faucet}
	shop := newAddress(t)
	n.balance(t, shop) // the command waits until the node is ready
	m := mover{url: url, shop: shop, python: filepath.Join(r.tree, "clients/python"), typeScript: r.buildTypeScript(t, "build")}

	t.Setenv("XDG_STATE_HOME", t.TempDir()) // for the outbox
	send := func(args ...string) {
		run(t, "", r.posnet, slices.Concat([]string{"tx"}, args, []string{"--asset", "POS", "--key-file", faucet, "--node", url, "--wait"})...)
	}
	transfer := func(memo string) { send("transfer", shop, "1", "--memo", memo) }
	payTwiceInADeal := func(memo string) {
		file := filepath.Join(t.TempDir(), "bills.csv")
		must(t, os.WriteFile(file, fmt.Appendf(nil, "to,amount,memo\n%[1]s,2,%[2]sa\n%[1]s,3,%[2]sb\n", shop, memo), 0o600))
		send("deal", "--parts", file, "--once", memo)
	}

	transfer("order-1")
	payTwiceInADeal("order-2")
	transfer("order-3")
	database := filepath.Join(t.TempDir(), "posnet.db")
	cursor, secondPage, _ := strings.Cut(m.runPython(t, oldReceiver, url, shop, database), " ")
	payTwiceInADeal("order-4")
	transfer("order-5")

	expectMemos(t, "missed", m.missed(t, cursor), "order-2b order-2a")
	for _, language := range []string{"TypeScript", "Python"} {
		expectMemos(t, "in "+language, m.after(t, language, cursor, "order-5"), "order-4a order-4b order-5")
	}
	expectMemos(t, "received", m.receive(t, database, "order-5"), "order-1 order-3 order-4a order-4b order-5")

	const listOlder = `
import sys, posnet
pages = posnet.connect(sys.argv[1]).entries(sys.argv[2], order="desc", cursor=sys.argv[3].partition("~")[0])
print(*(entry.memo.decode() for page in pages for entry in page.entries))`
	expectMemos(t, "older", m.runPython(t, listOlder, url, shop, secondPage), "order-2b order-2a order-1")
}

// mover takes the steps for one account. Its methods return memos, separated by spaces.
type mover struct {
	url, shop          string
	python, typeScript string // the directories of the clients
}

const (
	typeScriptFollower = `
import { connect } from "@posnet/client";
const [node, shop, cursor, last] = process.argv.slice(1);
const net = await connect([node]);
const memos = [];
for await (const page of net.followEntries({ accounts: [shop], assets: ["POS"], cursor })) {
  memos.push(...page.entries.map(({ memo }) => memo));
  if (memos.includes(last)) break;
}
console.log(memos.join(" "));`

	pythonFollower = `
import sys, posnet
node, shop, cursor, last = sys.argv[1:]
memos = []
for page in posnet.connect(node).follow_entries(shop, assets="POS", cursor=cursor):
    memos += [entry.memo.decode() for entry in page.entries]
    if last in memos:
        break
print(*memos)`
)

// after follows the entries from a cursor, until the memo last has come.
func (m mover) after(t *testing.T, language, cursor, last string) string {
	t.Helper()
	if language == "Python" {
		return m.runPython(t, pythonFollower, m.url, m.shop, cursor, last)
	}
	return run(t, m.typeScript, "node", "--input-type=module", "--eval", typeScriptFollower, m.url, m.shop, cursor, last)
}

// missed runs the manual's script, with pages of one transaction.
func (m mover) missed(t *testing.T, cursor string) string {
	t.Helper()
	require.Programs(t, "curl", "jq")
	_, section, _ := strings.Cut(fileText(t, "../../docs/upgrading.md"), "## Move programs to entries")
	script := regexp.MustCompile("(?s)```sh\n(.*?)```").FindStringSubmatch(section)[1]
	script = strings.ReplaceAll(script, "order=desc", "order=desc&limit=1")

	var memos []string
	for line := range strings.Lines(run(t, "", "sh", "-c", script, "missed.sh", m.url, m.shop, "POS", cursor, "2020-01-01T00:00:00Z")) {
		var entry struct{ Memo string }
		must(t, json.Unmarshal([]byte(line), &entry))
		memos = append(memos, entry.Memo)
	}
	return strings.Join(memos, " ")
}

// receive runs the example until it has printed the memo last, and returns what its table has then.
func (m mover) receive(t *testing.T, database, last string) string {
	t.Helper()
	ctx, kill := context.WithTimeout(t.Context(), process.Patience)
	defer kill()

	// With -c, Python imports the client of the working directory, not the one beside the example.
	example := fileText(t, "../../clients/python/receive.py")
	args := []string{"-B", "-c", example, m.shop, "--asset", "POS", "--database", database, "--nodes", m.url}
	command := exec.CommandContext(ctx, interpreter(t), args...)
	command.Dir, command.Stderr = m.python, t.Output()
	out, err := command.StdoutPipe()
	must(t, err)
	must(t, command.Start())

	for lines := bufio.NewScanner(out); lines.Scan(); {
		if strings.Contains(lines.Text(), last) {
			break
		}
	}
	kill()
	_ = command.Wait() // it was killed

	const list = `
import sqlite3, sys
print(*(memo for memo, in sqlite3.connect(sys.argv[1]).execute("SELECT memo FROM received ORDER BY rowid")))`
	return m.runPython(t, list, database)
}

func (m mover) runPython(t *testing.T, program string, args ...string) string {
	t.Helper()
	return run(t, m.python, interpreter(t), append([]string{"-B", "-c", program}, args...)...)
}

func expectMemos(t *testing.T, what, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %q, want %q", what, got, want)
	}
}

func fileText(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}
