package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
)

// Tests named TestProcess… end real processes and fill real disks. They are the
// kind "process" of hack/scripts/gotest.sh (make process-test), take about a
// minute each, and are skipped with -short.

const patience = process.Patience

// builtPosnet is the program as users run it, with posnet-lab beside it: the one that POSNET names, or built once.
var builtPosnet = sync.OnceValues(func() (string, error) {
	if bin := os.Getenv("POSNET"); bin != "" {
		return bin, nil
	}
	dir, err := os.MkdirTemp("", "posnet-process-")
	if err != nil {
		return "", err
	}
	builtDir = dir // removed when all tests have ended: see TestMain
	bin := filepath.Join(dir, "posnet")
	build := exec.Command("go", "build", "-o", dir, ".", "../posnet-lab")
	build.Env = append(os.Environ(), "CGO_ENABLED=0") // as released; with the cgo of a race test, it would compile all again
	out, err := build.CombinedOutput()
	if err != nil {
		return "", errors.Join(fmt.Errorf("build posnet: %w: %s", err, out), os.RemoveAll(dir))
	}
	return bin, nil
})

// builtDir is where the program was built; empty: no test needed it.
var builtDir string

// processNet is a network with a faucet.
type processNet struct {
	*process.Network
	t      *testing.T
	faucet keys.PrivateKey
	hash   chain.Hash
	minFee uint64
	seen   map[*process.Node]uint64 // the highest height that each node called final
}

func (n *processNet) faucetFile() string { return filepath.Join(n.Dir, "faucet.pem") }

// lockedBuffer is the output of a process, which others read meanwhile.
type lockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lockedBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *lockedBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// newProcessNet makes the data of a network in dir and starts all its nodes, with some flags more.
func newProcessNet(t *testing.T, dir string, nodes int, flags ...string) *processNet {
	t.Helper()
	n := prepareProcessNet(t, dir, nodes, "1s", flags...)
	n.Start(n.Nodes...)
	return n
}

// prepareProcessNet makes the data of a network that makes an empty block after maxIdle.
func prepareProcessNet(t *testing.T, dir string, nodes int, maxIdle string, flags ...string) *processNet {
	t.Helper()
	bin, err := builtPosnet()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	faucet, err := keys.Generate(nil)
	if err != nil {
		t.Fatal(err)
	}

	network := process.NewNetwork(t, process.Config{
		Program: bin, Dir: dir, Validators: nodes, NodeFlags: flags,
		GenesisFlags: []string{"--account", chain.Address(faucet.Public()).String() + "=1000000", "--max-idle", maxIdle},
	})
	n := &processNet{
		Network: network, t: t, faucet: faucet, hash: network.Genesis.Hash(), minFee: network.Genesis.Params.MinFee,
		seen: map[*process.Node]uint64{},
	}
	if err := keys.SavePrivateFile(n.faucetFile(), faucet); err != nil {
		t.Fatal(err)
	}
	return n
}

// above waits until a node has a height that is final.
func (n *processNet) above(p *process.Node, height uint64, limit time.Duration) {
	n.t.Helper()
	n.Until(limit, fmt.Sprintf("node %s reaches height %d", p.Name, height), func(ctx context.Context) error {
		if at := n.height(ctx, p); at < height {
			return fmt.Errorf("it is at height %d", at)
		}
		return nil
	})
}

// height is what a node calls final, 0 when it does not answer. What it once
// called final it must have ever after.
func (n *processNet) height(ctx context.Context, p *process.Node) uint64 {
	ctx, cancel := context.WithTimeout(ctx, patience/10)
	defer cancel()
	s, err := p.Client.Status(ctx)
	if err != nil {
		return 0
	}
	if s.Height < n.seen[p] {
		n.t.Errorf("node %s called height %d final and is at height %d now", p.Name, n.seen[p], s.Height)
	}
	n.seen[p] = max(n.seen[p], s.Height)
	return s.Height
}

// sameChain fails the test unless all nodes have one block at each height up to
// the lowest of their tips, and none has evidence in it.
func (n *processNet) sameChain() (height uint64) {
	t := n.t
	t.Helper()
	ctx := t.Context()
	height = ^uint64(0)
	for _, p := range n.Nodes {
		height = min(height, n.height(ctx, p))
	}
	for h := uint64(1); h <= height; h++ {
		var first chain.Hash
		for _, p := range n.Nodes {
			b, err := p.Client.Block(ctx, fmt.Sprint(h))
			if err != nil {
				t.Fatalf("node %s has no block %d: %v", p.Name, h, err)
			}
			if first.IsZero() {
				first = b.Hash
			}
			if b.Hash != first {
				t.Errorf("two blocks of height %d: %s, and %s on node %s", h, first, b.Hash, p.Name)
			}
			if b.Evidence != 0 {
				t.Errorf("block %d carries %d pieces of evidence", h, b.Evidence)
			}
		}
	}
	return height
}

// payments sends transfers from the faucet, one after the other, and remembers
// which were called final, and where.
type payments struct {
	net   *processNet
	nonce uint64
	final map[chain.Hash]uint64 // id -> height
}

// send sends one transfer and waits until some node calls it final, asking
// another one when the first does not answer.
func (y *payments) send(ctx context.Context, first int) error {
	n := y.net
	y.nonce++
	tx := chain.Tx{Kind: chain.TxTransfer, From: n.faucet.Public(), Nonce: y.nonce, To: n.payee(), Amount: y.nonce, Fee: n.minFee}
	signed := chain.Encode(&chain.SignedTx{Tx: tx, Signature: n.faucet.Sign(chain.TxMessage(n.hash, &tx))})
	id := tx.ID()
	last := errors.New("no node was asked")
	for i := first; ctx.Err() == nil; i++ {
		p := n.Nodes[i%len(n.Nodes)]
		_, err := p.Client.Submit(ctx, signed)
		refused := errors.As(err, new(*client.Error)) // it may have it already, or even in a block
		if err != nil && !refused {
			last = err
			pause(ctx, 20*time.Millisecond)
			continue
		}
		wait, cancel := context.WithTimeout(ctx, 4*time.Second)
		got, err := p.Client.WaitFinal(wait, id)
		cancel()
		if err == nil && got.Height > 0 {
			y.final[id] = got.Height
			return nil
		}
		if last = err; err == nil {
			last = fmt.Errorf("node %s calls it %s", p.Name, got.Status)
		}
		pause(ctx, 20*time.Millisecond)
	}
	return fmt.Errorf("transfer %d is not final: %w", y.nonce, last)
}

// pause lets time pass, or ctx end.
func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// payee is an account that sends nothing: its balance is the sum of all payments.
func (n *processNet) payee() chain.Address { return keys.FromSeed([32]byte{9}).Public() }

// arrived waits until every node has the blocks of all transfers that were called final by some node.
func (y *payments) arrived() {
	y.net.t.Helper()
	last := uint64(0)
	for _, height := range y.final {
		last = max(last, height)
	}
	for _, p := range y.net.Nodes {
		y.net.above(p, last, patience)
	}
}

// kept fails the test unless every node has every transfer that was ever called
// final, at its height, lists it once, and has the balance that they add up to.
func (y *payments) kept() {
	n := y.net
	n.t.Helper()
	for _, p := range n.Nodes {
		for id, height := range y.final {
			got, err := p.Client.Transaction(n.t.Context(), id)
			if err != nil || got.Height != height {
				n.t.Errorf("transfer %s was final at height %d, node %s knows %+v (%v)", id, height, p.Name, got, err)
			}
		}
		listed := n.received(p, n.payee())
		for id := range y.final {
			if !slices.Contains(listed, id) {
				n.t.Errorf("node %s does not list transfer %s", p.Name, id)
			}
		}
		if uint64(len(listed)) != y.nonce {
			n.t.Errorf("node %s lists %d transfers of %d", p.Name, len(listed), y.nonce)
		}
		a, err := p.Client.Account(n.t.Context(), n.payee(), false)
		if want := y.nonce * (y.nonce + 1) / 2; err != nil || uint64(a.Balance) != want {
			n.t.Errorf("node %s has a balance of %d after %d transfers (%v), want %d", p.Name, a.Balance, y.nonce, err, want)
		}
	}
}

// received is the history of who is paid.
func (n *processNet) received(p *process.Node, by chain.Address) (ids []chain.Hash) {
	n.t.Helper()
	for query := (url.Values{"direction": {"in"}}); ; {
		page, err := p.Client.History(n.t.Context(), by, query)
		if err != nil {
			n.t.Fatalf("node %s: %v", p.Name, err)
		}
		for _, tx := range page.Transactions {
			ids = append(ids, tx.Tx.Id)
		}
		if page.Next == nil {
			return ids
		}
		query.Set("cursor", *page.Next)
	}
}
