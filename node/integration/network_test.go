package integration

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/telemetry"
)

// testNet is a network of real nodes in this process, on loopback.
type testNet struct {
	t       *testing.T
	genesis *chain.Genesis
	file    string
	faucet  keys.PrivateKey
	dirs    []string
	nodes   []*testNode
	tune    func(i int, cfg *node.Config) // nil: nothing to change
}

type testNode struct {
	ports   node.Ports
	started chan node.Ports // gets the ports again if the node starts again by itself
	cancel  context.CancelFunc
	done    chan error
}

func quiet() *telemetry.Logging {
	return telemetry.NewLogging(telemetry.LogOptions{Output: io.Discard, Service: "test"})
}

func newTestNet(t *testing.T, n int, tune func(*chain.Params)) *testNet {
	t.Helper()
	network := &testNet{t: t, faucet: keys.FromSeed(chain.Sum([]byte(t.Name())))}
	params := chain.DefaultParams()
	params.MinFee = 0
	if tune != nil {
		tune(&params)
	}
	g := &chain.Genesis{ChainID: "test", Time: uint64(time.Now().UnixMilli()), Params: params,
		Accounts: []chain.GenesisAccount{{Address: network.faucet.Public(), Balance: 1 << 50}}}
	for range n {
		dir := t.TempDir()
		cfg := node.DefaultConfig()
		cfg.DataDir = dir
		id, err := node.OpenIdentity(&cfg, quiet().Logger)
		if err != nil {
			t.Fatal(err)
		}
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: id.Public.Address, Keys: id.Public.Keys})
		if err := id.Close(); err != nil {
			t.Fatal(err)
		}
		network.dirs = append(network.dirs, dir)
	}
	g.Sort()
	for _, v := range g.Validators {
		g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: network.faucet.Public(), Validator: v.Address, Amount: 100})
	}
	g.AdmitAll()
	network.genesis = g
	file, err := g.MarshalFile()
	if err != nil {
		t.Fatal(err)
	}
	network.file = filepath.Join(t.TempDir(), "genesis.json")
	if err := os.WriteFile(network.file, file, 0o600); err != nil {
		t.Fatal(err)
	}
	network.nodes = make([]*testNode, n)
	return network
}

// start runs node i, with those that run as its seeds, until it is ready.
func (network *testNet) start(i int) {
	network.t.Helper()
	cfg := node.DefaultConfig()
	cfg.DataDir, cfg.Genesis = network.dirs[i], network.file
	cfg.IP, cfg.APIPort, cfg.PeerPort, cfg.PrivatePort = "127.0.0.1", 0, 0, 0
	cfg.Log = quiet()
	for _, n := range network.nodes {
		if n != nil {
			cfg.Peers = append(cfg.Peers, fmt.Sprintf("127.0.0.1:%d", n.ports.API))
		}
	}
	if network.tune != nil {
		network.tune(i, &cfg)
	}
	ready := make(chan node.Ports, 1)
	cfg.Started = func(p node.Ports) { ready <- p }
	ctx, cancel := context.WithCancel(context.Background())
	n := &testNode{started: ready, cancel: cancel, done: make(chan error, 1)}
	go func() { n.done <- node.Run(ctx, cfg) }()
	select {
	case n.ports = <-ready:
	case err := <-n.done:
		network.t.Fatalf("node %d ended before it was ready: %v", i, err)
	case <-time.After(patience):
		network.t.Fatalf("node %d is not ready after %s", i, patience)
	}
	network.nodes[i] = n
	network.t.Cleanup(func() { network.stop(i) })
}

// stop ends node i as SIGTERM would, and sees that it ends cleanly in time.
func (network *testNet) stop(i int) {
	n := network.nodes[i]
	if n == nil {
		return
	}
	network.nodes[i] = nil
	n.cancel()

	const step = 10 * time.Millisecond // a stall of this process, and so of the node, counts as one step
	for range node.ShutdownTimeout / step {
		select {
		case err := <-n.done:
			if err != nil {
				network.t.Errorf("node %d: %v", i, err)
			}
			return
		case <-time.After(step):
		}
	}
	network.t.Errorf("node %d has not ended %s after its context", i, node.ShutdownTimeout)
}

func (network *testNet) get(i int, path string, into any) int {
	network.t.Helper()
	resp, err := http.Get(fmt.Sprintf("http://127.0.0.1:%d/api/v1/%s", network.nodes[i].ports.API, path))
	if err != nil {
		network.t.Fatal(err)
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(into); err != nil {
		network.t.Fatalf("GET %s: %v", path, err)
	}
	return resp.StatusCode
}

func (network *testNet) height(i int) uint64 {
	var s struct{ Height uint64 }
	network.get(i, "status", &s)
	return s.Height
}

// transfer sends one unit from the faucet and waits until it is final.
func (network *testNet) transfer(i int, nonce uint64) (id string, took time.Duration) {
	network.t.Helper()
	began := time.Now()
	return network.send(i, nonce, "?wait=final&timeout=30s"), time.Since(began)
}

// submit sends one unit from the faucet and waits for nothing.
func (network *testNet) submit(i int, nonce uint64) {
	network.t.Helper()
	network.send(i, nonce, "")
}

func (network *testNet) send(i int, nonce uint64, query string) (id string) {
	network.t.Helper()
	return network.sign(i, chain.Tx{Kind: chain.TxTransfer, Nonce: nonce, To: network.genesis.Validators[0].Address, Amount: 1}, query)
}

// sign sends a transaction of the faucet.
func (network *testNet) sign(i int, tx chain.Tx, query string) (id string) {
	network.t.Helper()
	return network.signAs(i, network.faucet, tx, query)
}

func (network *testNet) signAs(i int, key keys.PrivateKey, tx chain.Tx, query string) (id string) {
	network.t.Helper()
	tx.From = key.Public()
	raw := chain.Encode(&chain.SignedTx{Tx: tx, Signature: key.Sign(chain.TxMessage(network.genesis.Hash(), &tx))})
	body, err := json.Marshal(map[string]string{"transaction": hex.EncodeToString(raw)})
	if err != nil {
		network.t.Fatal(err)
	}
	resp, err := http.Post(fmt.Sprintf("http://127.0.0.1:%d/api/v1/transaction/create%s", network.nodes[i].ports.API, query), "application/json", bytes.NewReader(body))
	if err != nil {
		network.t.Fatal(err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if bytes.Contains(answer, []byte(api.CodeWaitTimeout)) { // a node waits for less than a busy machine may need
		ctx, cancel := context.WithTimeout(network.t.Context(), patience)
		defer cancel()
		if _, err := network.client(i).WaitFinal(ctx, tx.ID()); err != nil {
			network.t.Fatalf("transaction with nonce %d: %v", tx.Nonce, err)
		}
	} else if err != nil || resp.StatusCode >= 300 {
		network.t.Fatalf("transaction with nonce %d: %d %s %v", tx.Nonce, resp.StatusCode, answer, err)
	}
	return tx.ID().String()
}

// patience is how long anything may take on a machine that has much else to do.
const patience = 3 * time.Minute

// eventually waits for a condition.
func (network *testNet) eventually(what string, ok func() bool) {
	network.t.Helper()
	deadline := time.Now().Add(patience)
	for tick := time.NewTicker(20 * time.Millisecond); ; <-tick.C {
		if ok() {
			tick.Stop()
			return
		}
		if time.Now().After(deadline) {
			tick.Stop()
			network.t.Fatalf("not so after %s: %s", patience, what)
		}
	}
}

func TestFourNodesFinaliseTransfersAndSurviveTheLossOfOne(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 4, nil)
	for i := range 4 {
		network.start(i)
	}
	network.eventually("every node has the first block", func() bool {
		return !slices.ContainsFunc([]int{0, 1, 2, 3}, func(i int) bool { return network.height(i) == 0 })
	})
	var times []time.Duration
	for nonce := uint64(1); nonce <= 10; nonce++ {
		_, took := network.transfer(int(nonce)%4, nonce)
		times = append(times, took)
	}
	slices.Sort(times)
	t.Logf("time to finality: median %s, longest %s", times[len(times)/2], times[len(times)-1])

	network.stop(3)
	for nonce := uint64(11); nonce <= 15; nonce++ {
		network.transfer(int(nonce)%3, nonce)
	}
	at := network.height(0)
	network.start(3)
	network.eventually("the node that was away caught up", func() bool { return network.height(3) >= at })
	if id, _ := network.transfer(3, 16); id == "" {
		t.Error("no id")
	}

	for i := range 4 {
		network.stop(i)
	}
	for i := range 4 {
		network.start(i)
	}
	if got := network.height(0); got < at {
		t.Errorf("after all nodes stopped the chain is at height %d, it was at %d", got, at)
	}
	network.transfer(2, 17)
}
