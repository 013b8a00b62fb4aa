//go:build unix

package deskcmd_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/browsertest"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

func TestMain(m *testing.M) {
	clitest.Main(m, commands.New)
	browsertest.End()
}

const (
	token         = "token-of-the-office"
	auditorsToken = "token-of-the-auditor"
	euro          = httpapitest.Euro
)

// office is a `posnet desk` process for Acme of a market. Its node makes each transaction final before it answers.
type office struct {
	*httpapitest.Market
	t    *testing.T
	solo *httpapitest.Solo

	dir, node, url string
	port           int
	desk           *exec.Cmd    // nil after kill
	blocksLeft     atomic.Int64 // below 0, a transaction is pending
	isDown         atomic.Bool  // the node answers nothing but errors
	hangs          atomic.Bool  // the node answers nothing
}

func newOffice(t *testing.T) *office {
	t.Helper()
	o := &office{t: t, dir: t.TempDir(), port: process.Ports(t, 1)}
	o.url = fmt.Sprintf("http://localhost:%d", o.port) // passkeys refuse an IP address
	o.solo = httpapitest.New(t, func(g *chain.Genesis) { g.Time = uint64(time.Now().UnixMilli()) })
	o.Market = o.solo.Trade()
	o.solo.UpgradeToVersion4()
	o.solo.Commit(o.solo.Approve(httpapitest.Deal(
		o.Bank.Gives(o.Acme, 100*chain.UnitsPerPOS, chain.POS, ""), o.Bank.Gives(o.Acme, 500_000_000, o.EuroID, ""),
	), o.Bank.Own()))
	o.serveNode()

	for name, party := range map[string]httpapitest.Party{
		"alice": o.Alice, "bob": o.Bob, "carol": o.Carol, "mill": o.Mill, "stranger": o.Stranger,
	} {
		o.must(keys.SavePrivateFile(o.path(name+".pem"), party.Key))
	}
	o.write("tokens", token+" office\n"+auditorsToken+" auditor read-only\n")
	o.writeBook(nil)

	t.Cleanup(o.kill)
	o.start()
	return o
}

func (o *office) must(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

func (o *office) path(name string) string { return filepath.Join(o.dir, name) }

func (o *office) write(name, content string) string {
	o.t.Helper()
	o.must(os.WriteFile(o.path(name), []byte(content), 0o600))
	return o.path(name)
}

// writeBook names all of the market except Stranger, and more. A desk reads it at the latest when it starts.
func (o *office) writeBook(more map[chain.Address]string) {
	o.t.Helper()
	book := fmt.Sprintf("name,address\nAcme,%s\nEuro Bank,%s\nThe mill,%s\nNordic Freight,%s\nAlice,%s\nBob,%s\nCarol,%s\n",
		o.Acme.Address, o.Bank.Address, o.Mill.Address, o.Worker.Address, o.Alice.Address, o.Bob.Address, o.Carol.Address)
	for address, name := range more {
		book += fmt.Sprintf("%s,%s\n", name, address)
	}
	o.write("book.csv", book)
}

func (o *office) serveNode() {
	o.t.Helper()
	server, err := httpapi.New(o.solo, httpapi.Options{})
	o.must(err)
	node := server.Handler()
	o.blocksLeft.Store(math.MaxInt64)

	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if o.hangs.Load() {
			<-r.Context().Done()
			return
		}
		if o.isDown.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		if r.Method == http.MethodGet {
			node.ServeHTTP(w, r)
			return
		}
		r.URL.RawQuery = "" // the node must not wait for the block that is forged below
		answer := httptest.NewRecorder()
		node.ServeHTTP(answer, r)
		if strings.Contains(answer.Body.String(), `"pending"`) && o.blocksLeft.Add(-1) >= 0 {
			o.solo.Forge()
		}
		maps.Copy(w.Header(), answer.Header())
		w.WriteHeader(answer.Code)
		w.Write(answer.Body.Bytes())
	}))
	o.t.Cleanup(web.Close)
	o.node = web.URL
}

// command prepares a process of posnet.
func (o *office) command(args ...string) *exec.Cmd {
	o.t.Helper()
	program, err := os.Executable()
	o.must(err)
	cmd := process.Command(context.Background(), append([]string{program}, args...)...) // a desk must outlive the tabs
	cmd.Dir = o.dir
	cmd.Env = append(cmd.Env, clitest.AsPosnet+"=1", "XDG_STATE_HOME="+o.path("state"),
		"POSNET_NODE="+o.node, "POSNET_DESKS="+o.url, "POSNET_DESK_TOKEN="+token)
	return cmd
}

// start runs the desk, with further flags.
func (o *office) start(flags ...string) {
	o.t.Helper()
	o.desk = o.command("desk", "--listen", process.Loopback(o.port), "--data-dir", "desk", "--accounts", o.Acme.Address.String(),
		"--token-file", "tokens", "--address-book", "book.csv")
	o.desk.Args = append(o.desk.Args, flags...)
	o.desk.Stderr = o.t.Output()
	o.must(o.desk.Start())
	o.until(func() error { return o.getJSON(deskapi.RequestsPath, &deskapi.List{}) })
}

func (o *office) kill() {
	if o.desk != nil && o.desk.Process != nil {
		o.desk.Process.Kill()
		o.desk.Wait()
		o.desk = nil
	}
}

func (o *office) until(check func() error) {
	o.t.Helper()
	o.must(process.Poll(o.t.Context(), time.Minute, func(context.Context) error { return check() }))
}

// posnet runs a command that must succeed.
func (o *office) posnet(args ...string) string {
	o.t.Helper()
	out, err := o.command(args...).CombinedOutput()
	if err != nil {
		o.t.Fatalf("posnet %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

var pagePath = regexp.MustCompile(`/requests/[0-9a-f]{64}`)

// propose runs a payment command with Alice's key at the desk, and returns the path of the request's page.
func (o *office) propose(name string, args ...string) string {
	o.t.Helper()
	args = append([]string{"tx"}, args...)
	args = append(args, "--once", name, "--for", o.Acme.Address.String(), "--key-file", "alice.pem", "--desk", o.url)
	links := pagePath.FindAllString(o.posnet(args...), -1)
	return links[len(links)-1] // a warning may name an earlier version
}

// invoice proposes 420.50 for the worker, with Alice's approval. The name "invoice-17" gives the memo "Invoice 17".
func (o *office) invoice(name string) string {
	o.t.Helper()
	memo := "Invoice " + name[strings.LastIndex(name, "-")+1:]
	return o.propose(name, "transfer", o.Worker.Address.String(), "420.50", "--asset", euro, "--memo", memo)
}

// answer is what the desk has sent, after redirects.
type answer struct {
	*http.Response
	text string
}

func (o *office) send(token, method, path, contentType, body string) (answer, error) {
	r, err := http.NewRequestWithContext(o.t.Context(), method, o.url+path, strings.NewReader(body))
	if err != nil {
		return answer{}, err
	}
	r.SetBasicAuth("any", token)
	r.Header.Set("Content-Type", contentType)
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return answer{}, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return answer{response, string(text)}, err
}

func (o *office) getJSON(path string, into any) error {
	a, err := o.send(token, http.MethodGet, path, "", "")
	if err != nil {
		return err
	}
	if a.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s: %s", path, a.Status, a.text)
	}
	return json.Unmarshal([]byte(a.text), into)
}

// awaits waits until the request of a page has a status.
func (o *office) awaits(page, status string) {
	o.t.Helper()
	o.until(func() error {
		var item deskapi.Item
		err := o.getJSON("/api"+page, &item)
		if err == nil && item.Status != status {
			err = fmt.Errorf("%s is %s, want %s: %s", item.Name, item.Status, status, item.Refusal)
		}
		return err
	})
}

// cents is what an account holds of the euro.
func (o *office) cents(account chain.Address) int {
	o.t.Helper()
	var page api.BalancePage
	response, err := http.Get(fmt.Sprintf("%s/api/v1/balances?accounts=%s&asset=%s", o.node, account, euro))
	o.must(err)
	defer response.Body.Close()
	o.must(json.NewDecoder(response.Body).Decode(&page))
	return int(page.Balances[0].Amount)
}

// hasPaid checks how many cents the worker has received since the market's history.
func (o *office) hasPaid(want int) {
	o.t.Helper()
	o.solo.Forge()
	if got := o.cents(o.Worker.Address) - 7000; got != want {
		o.t.Fatalf("the worker has received %d cents, want %d", got, want)
	}
}

// supplier is the address of one of many payees.
func supplier(n int) chain.Address {
	return keys.FromSeed([keys.SeedSize]byte{byte(n), byte(n >> 8), 1}).Public()
}
