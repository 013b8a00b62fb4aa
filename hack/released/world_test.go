package released

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

const apiPath = "/api/v1"

// world is a chain with one validator. It has the protocol version of the program that began it, until it is switched.
type world struct {
	*process.Network
	genesis   chain.Hash
	payers    []keys.PrivateKey
	validator *process.Node
	liveDir   string // of all nodes
	// cutOff has the first block and no peers, so a transaction stays in its pool. It is the survivor of a loss.
	cutOff *process.Node
}

func startWorld(t *testing.T, program string, accounts int) *world {
	w := &world{liveDir: t.TempDir()}
	genesisFlags := append(w.fund(t, accounts), "--max-idle", "1s")

	link := filepath.Join(t.TempDir(), "posnet")
	install(t, link, program)
	quiet := []string{"--log-level", "warn", "--api-rate", "-1", "--live-dir", w.liveDir}
	w.Network = process.NewNetwork(t, process.Config{Program: link, Validators: 1, GenesisFlags: genesisFlags, NodeFlags: quiet})
	w.validator = w.Nodes[0]
	follower := w.Add("survivor", quiet...)
	run(t, "", w.Program, "init", "--data-dir", follower.Dir) // a recovery needs its identity
	follower.AddPeers(w.validator)
	w.Start(w.validator, follower)
	w.genesis = w.reach(follower, 1).GenesisHash

	follower.Kill()
	must(t, os.RemoveAll(filepath.Join(follower.Dir, "peers.json")))
	w.cutOff = w.Add("survivor", quiet...) // on other ports, at which no peer finds it
	w.Start(w.cutOff)
	w.reach(w.cutOff, 1)
	return w
}

// fund generates the payers, and returns the flags that give them a balance in the genesis.
func (w *world) fund(t *testing.T, accounts int) (funding []string) {
	for range accounts {
		key, err := keys.Generate(nil)
		must(t, err)
		w.payers = append(w.payers, key)
		funding = append(funding, "--account", chain.Address(key.Public()).String()+"=100")
	}
	return funding
}

func (w *world) reach(n *process.Node, height uint64) (status api.Status) {
	w.Until(process.Patience, fmt.Sprint("block ", height), func(context.Context) error {
		err := w.ask(n, http.MethodGet, "/status", nil, &status)
		if err == nil && status.Height < height {
			return fmt.Errorf("the height is %d", status.Height)
		}
		return err
	})
	return status
}

// loseAllPayments recovers the chain from the node that was cut off, which takes the validator's place.
func (w *world) loseAllPayments(t *testing.T) {
	lost, survivor := w.validator, w.cutOff
	lost.Kill()
	kept := w.reach(survivor, 1).Height

	address := run(t, "", w.Program, "keys", "show", filepath.Join(lost.Dir, "account.pem"), "--address")
	file := filepath.Join(w.Dir, "recovery.json")
	run(t, "", w.Program, "recovery", "plan", "--node", survivor.URL(), "--accept-loss", "--skip", "3", "--reason", "a fire",
		"--replace", address+"="+filepath.Join(survivor.Dir, "identity.json"), "--out", file)

	survivor.Kill()
	survivor.Flags = append(survivor.Flags, "--recovery", file)
	w.Start(survivor)
	w.reach(survivor, kept+3)
	w.validator = survivor
}

// ask uses plain HTTP, so that a verdict depends on none of the clients.
func (w *world) ask(n *process.Node, method, path string, body []byte, into any) error {
	request, err := http.NewRequest(method, n.URL()+apiPath+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s %s: %s", method, path, response.Status)
	}
	return json.NewDecoder(response.Body).Decode(into)
}

// submission is a request with one or several transactions.
type submission struct {
	method, path string
	body         []byte
}

// deliver gives a submission to the validator, and returns when it is final or cannot become so.
func (w *world) deliver(s submission) {
	_ = w.ask(w.validator, s.method, s.path+"?wait=final", s.body, new(struct{})) // the audit reads what has become of it
}

// gateway is the node of one trial. It records all submissions.
type gateway struct {
	url   string
	world *world

	mu   sync.Mutex
	sent []submission
	// held says that the node that is cut off answers, and has a transaction that the validator lacks.
	held  bool
	reads map[string]int // how often each URL was read
	// kill, if set, ends the program at a submission, once that many other transactions have passed.
	kill    func()
	passing int
}

func newGateway(t *testing.T, w *world) *gateway {
	g := &gateway{world: w, reads: map[string]int{}}
	server := httptest.NewServer(g)
	t.Cleanup(server.Close)
	g.url = server.URL
	return g
}

// hold leaves the next transaction pending until a later program waits for it, or submits one.
func (g *gateway) hold(kill func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.held, g.kill = true, kill
}

func (g *gateway) dropFirst(kill func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.kill = kill
}

func (g *gateway) dropSecond(kill func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.kill, g.passing = kill, 1
}

// release ends a hold, and lets its transaction become final.
func (g *gateway) release() {
	g.mu.Lock()
	wasHeld := g.held
	g.held = false
	g.mu.Unlock()

	if wasHeld {
		g.deliverAll()
	}
}

// deliverAll gives the validator every transaction that a node may still hold.
func (g *gateway) deliverAll() {
	for _, s := range g.submissions() {
		g.world.deliver(s)
	}
}

func (g *gateway) submissions() []submission {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Clone(g.sent)
}

// record stores a submission, and returns the function that kills its program if that is due.
func (g *gateway) record(s submission) (kill func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !slices.ContainsFunc(g.sent, func(earlier submission) bool { return bytes.Equal(earlier.body, s.body) }) {
		g.sent = append(g.sent, s)
	}
	if len(g.sent) > g.passing {
		kill, g.kill = g.kill, nil
	}
	return kill
}

// isPolled counts a read, and reports whether a program repeats it to wait for a ticket.
func (g *gateway) isPolled(u *url.URL) bool {
	const polls = 8 // more than a lookup and a first attempt take together
	g.mu.Lock()
	defer g.mu.Unlock()
	g.reads[u.String()]++
	return strings.Contains(u.Path, "/tickets") && g.reads[u.String()] >= polls
}

func (g *gateway) node() *process.Node {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.held {
		return g.world.cutOff
	}
	return g.world.validator
}

func (g *gateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(body))

	submits := r.Method == http.MethodPut
	if submits {
		s := submission{r.Method, strings.TrimPrefix(r.URL.Path, apiPath), body}
		if kill := g.record(s); kill != nil {
			if n := g.node(); n == g.world.cutOff {
				_ = g.world.ask(n, s.method, s.path, s.body, new(struct{})) // checkForm finds it there
			}
			kill()
			<-r.Context().Done()
			return
		}
	}
	if submits || r.URL.Query().Has("wait") || g.isPolled(r.URL) {
		g.release()
	}

	target, _ := url.Parse(g.node().URL())
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	proxy.ServeHTTP(w, r)
}
