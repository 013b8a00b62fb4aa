//go:build unix

package conformance

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

const (
	pos    = 1_000_000 // base units
	funds  = 1000 * pos
	minFee = 1000

	noFunds     = string(chain.RefusedBalance)
	invoicePaid = string(chain.RefusedInvoicePaid)
	lowFee      = string(chain.RefusedFee)
)

// world has the nodes that all tests share. No test changes them, other than by the transactions of its own accounts.
type world struct {
	dir    string
	payers chan keys.PrivateKey // unused accounts, with funds in the genesis of every chain

	main      *node // the only validator of the chain of most tests
	noHistory *node // follows main without an index of accounts
	cutOff    *node // has no peers, and so stays at block 1
	foreign   *node // the validator of another chain
	unborn    *node // waits for its genesis
	version2  *node // the validator of a chain of protocol version 2, which has no tickets
	version3  *node // the validator of a chain of protocol version 3, which has no names
}

func (w *world) start(accounts int) (err error) {
	w.dir, err = os.MkdirTemp("", "posnet-conformance-")
	if err != nil {
		return err
	}

	var funded []string
	w.payers = make(chan keys.PrivateKey, accounts)
	for range accounts {
		key := newKey()
		w.payers <- key
		funded = append(funded, funding(key)...)
	}

	// Blocks are a day ahead of the clock. A client that is not shown the time of the last block therefore signs a
	// transaction that has expired already. Such a chain also makes no empty blocks.
	flags := slices.Concat(funded, dayAhead())
	w.main, err = found(w.dir, "main", flags...)
	if err != nil {
		return err
	}
	w.foreign, err = found(w.dir, "foreign", flags...)
	if err != nil {
		return err
	}
	w.foreign.foreign = true
	w.version2, err = foundEarlier(w.dir, "version2", 2, flags...)
	if err != nil {
		return err
	}
	w.version3, err = foundEarlier(w.dir, "version3", 3, flags...)
	if err != nil {
		return err
	}

	w.noHistory = w.main.sibling(w.dir, "no-history", "--history=false", "--peers", w.main.running.Address())
	w.cutOff = w.main.sibling(w.dir, "cut-off", "--peers", w.main.running.Address())
	w.unborn = &node{
		name:  "unborn",
		dir:   filepath.Join(w.dir, "unborn"),
		flags: []string{"--await-genesis", "--genesis", filepath.Join(w.dir, "missing.json")},
	}
	if err := errors.Join(w.noHistory.start(), w.cutOff.start(), w.unborn.start()); err != nil {
		return err
	}
	if err := errors.Join(w.noHistory.reach(1), w.cutOff.reach(1)); err != nil {
		return err
	}

	w.cutOff.stop()
	w.cutOff = w.main.sibling(w.dir, "cut-off") // on other ports, at which no peer finds it
	return w.cutOff.startAt(1)
}

func (w *world) close() {
	for _, n := range []*node{w.main, w.noHistory, w.cutOff, w.foreign, w.unborn, w.version2, w.version3} {
		if n != nil {
			n.stop()
		}
	}
	os.RemoveAll(w.dir)
}

// dayAhead are the flags of `posnet genesis create` for a chain that begins tomorrow.
func dayAhead() []string {
	return []string{"--time", time.Now().Add(24 * time.Hour).UTC().Format(time.RFC3339)}
}

// create writes the genesis of a chain with one validator, which it does not start.
func create(dir, name string, genesisFlags ...string) (*node, error) {
	n := &node{name: name, dir: filepath.Join(dir, name)}
	n.flags = []string{"--genesis", n.genesisFile()}
	genesisFlags = append([]string{"--chain-id", name, "--account", n.dir + "=10"}, genesisFlags...)
	return n, process.CreateChain(posnet, n.genesisFile(), []string{n.dir}, genesisFlags...)
}

// found starts a chain with one validator.
func found(dir, name string, genesisFlags ...string) (*node, error) {
	n, err := create(dir, name, genesisFlags...)
	if err != nil {
		return n, err
	}
	return n, n.startAt(1)
}

// foundEarlier starts a chain from a genesis file as earlier releases wrote it.
func foundEarlier(dir, name string, version uint64, genesisFlags ...string) (*node, error) {
	n, err := create(dir, name, genesisFlags...)
	if err == nil {
		err = setProtocol(n.genesisFile(), version)
	}
	if err != nil {
		return n, err
	}
	return n, n.startAt(1)
}

func setProtocol(genesisFile string, version uint64) error {
	text, err := os.ReadFile(genesisFile)
	if err != nil {
		return err
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(text, &fields); err != nil {
		return err
	}

	fields["protocol"] = fmt.Append(nil, version)
	if version == 2 { // such a file names no version
		delete(fields, "protocol")
	}
	text, _ = json.Marshal(fields) // they were just decoded
	return os.WriteFile(genesisFile, text, 0o600)
}

func (n *node) genesisFile() string { return n.dir + ".json" }

// sibling prepares another node of the chain that n founded.
func (n *node) sibling(dir, name string, flags ...string) *node {
	return &node{name: name, dir: filepath.Join(dir, name), flags: append(flags, "--genesis", n.genesisFile())}
}

// funding are the flags of `posnet genesis create` that give an account its funds.
func funding(key keys.PrivateKey) []string {
	return []string{"--account", fmt.Sprintf("%s=%d", addressOf(key), funds/pos)}
}

func newKey() keys.PrivateKey {
	var seed [keys.SeedSize]byte
	rand.Read(seed[:])
	return keys.FromSeed(seed)
}

func addressOf(key keys.PrivateKey) chain.Address { return key.Public() }
