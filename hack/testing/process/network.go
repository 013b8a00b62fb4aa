//go:build unix

package process

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// CreateChain initialises the data directories of validators with 25 POS of stake each, and writes the genesis file of an open chain.
// The flags are those of `posnet genesis create`.
func CreateChain(program, genesisFile string, dataDirs []string, flags ...string) error {
	create := []string{"genesis", "create", "--private-chain=false", "--out", genesisFile}
	for _, dir := range dataDirs {
		if err := Run(program, "init", "--data-dir", dir); err != nil {
			return err
		}
		create = append(create, "--validator", dir+"=25")
	}
	return Run(program, append(create, flags...)...)
}

// BeginWithVersion2 turns the genesis file of a new chain into that of a chain which has not been upgraded to protocol version 3.
func BeginWithVersion2(genesisFile string) error {
	file, err := os.ReadFile(genesisFile)
	if err != nil {
		return err
	}
	g, err := chain.ParseGenesis(file)
	if err != nil {
		return err
	}
	if file, err = g.MarshalFile(); err != nil { // it leaves the protocol out
		return err
	}
	return os.WriteFile(genesisFile, file, 0o600)
}

// Config describes a new chain.
type Config struct {
	Program      string   // the path of posnet
	Dir          string   // an existing directory for all files; empty: a temporary one
	Validators   int      // they are named n0, n1 and so on
	GenesisFlags []string // of `posnet genesis create`
	NodeFlags    []string // of each validator
	Version2     bool     // see [BeginWithVersion2]
}

// Network is the nodes of one chain. Its methods can fail the test, so only the test's goroutine may call them.
type Network struct {
	Config
	Genesis *chain.Genesis
	Nodes   []*Node // the validators, and then those of Add

	t testing.TB
}

// NewNetwork prepares validators that have each other as peers, and does not start them. At the end of the test it
// kills all nodes, and shows their logs if the test has failed.
func NewNetwork(t testing.TB, config Config) *Network {
	t.Helper()
	if config.Dir == "" {
		config.Dir = t.TempDir()
	}
	w := &Network{Config: config, t: t}
	t.Cleanup(w.stop)

	var dataDirs []string
	for i := range w.Validators {
		n := w.Add(fmt.Sprintf("n%d", i), w.NodeFlags...)
		dataDirs = append(dataDirs, n.Dir)
	}
	for _, n := range w.Nodes {
		n.AddPeers(w.Nodes...)
	}

	must(t, CreateChain(w.Program, w.genesisFile(), dataDirs, w.GenesisFlags...))
	if w.Version2 {
		must(t, BeginWithVersion2(w.genesisFile()))
	}
	file, err := os.ReadFile(w.genesisFile())
	must(t, err)
	w.Genesis, err = chain.ParseGenesis(file)
	must(t, err)
	return w
}

func (w *Network) genesisFile() string { return filepath.Join(w.Dir, "genesis.json") }

// Add prepares another node of the chain, without stake or peers.
func (w *Network) Add(name string, flags ...string) *Node {
	w.t.Helper()
	flags = append([]string{"--genesis", w.genesisFile()}, flags...)
	n, err := NewNode(w.Program, filepath.Join(w.Dir, name), flags...)
	must(w.t, err)
	w.Nodes = append(w.Nodes, n)
	return n
}

// Start starts nodes, and does not wait until they answer.
func (w *Network) Start(nodes ...*Node) {
	w.t.Helper()
	for _, n := range nodes {
		must(w.t, n.Start())
	}
}

// CheckRunning fails the test if a node has ended by itself.
func (w *Network) CheckRunning() {
	w.t.Helper()
	for _, n := range w.Nodes {
		must(w.t, n.Crashed())
	}
}

// CheckIntegrity reports the errors of [Node.CheckIntegrity] for all nodes.
func (w *Network) CheckIntegrity() {
	w.t.Helper()
	for _, n := range w.Nodes {
		if err := n.CheckIntegrity(w.t.Context()); err != nil {
			w.t.Error(err)
		}
	}
}

// Until waits until a check succeeds. It fails the test at the limit, or as soon as a node has ended by itself.
func (w *Network) Until(limit time.Duration, what string, check func(context.Context) error) {
	w.t.Helper()
	err := Poll(w.t.Context(), limit, func(ctx context.Context) error {
		w.CheckRunning()
		return check(ctx)
	})
	if err != nil {
		w.t.Fatalf("waited for %s until %s: %v", limit, what, err)
	}
}

func (w *Network) stop() {
	for _, n := range w.Nodes {
		n.Kill()
		n.Client.Close()
		if w.t.Failed() {
			w.t.Logf("the log of %s ends with:\n%s", n.Name, n.logTail())
		}
	}
}
