//go:build unix

package ageing

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger/reference"
)

// notarise makes a file with a name, and a proof of it that verifies.
func (w *world) notarise(name string) error {
	must(w.t, os.WriteFile(w.path(name), []byte(name), 0o600))
	_, err := w.ask(w.node, "notarise", w.path(name), "--key-file", w.customer.keyFile)
	w.follow()
	if err != nil {
		return err
	}
	return w.verifyProof(name)
}

func (w *world) verifyProof(name string) error {
	_, err := w.run("verify", w.path(name), w.path(name+".proof.json"), "--genesis-hash", w.genesis)
	return err
}

// verifyBalance lets each node prove the euros of an owner.
func (w *world) verifyBalance() error {
	holder := reference.Holder{Account: w.owners[0].treasury.address, Asset: w.euro.ID}
	want := api.SignedUnits(w.reference.Holdings[holder].Amount.Uint64())

	for _, n := range w.net.Nodes {
		w.awaitTip(n)
		out, err := w.ask(n, "query", "account", holder.Account.String(), "--verify", "--asset", w.euro.String(),
			"--genesis-hash", w.genesis, "-o", "json")
		if err != nil {
			return err
		}

		var proven struct{ Holding api.Balance }
		must(w.t, json.Unmarshal([]byte(out), &proven))
		if proven.Holding.Amount != want {
			return fmt.Errorf("the account has %d cents, and %s proves:\n%s", want, n.Name, out)
		}
	}
	return nil
}

// backUp stores the blocks that the archive lacks.
func (w *world) backUp() {
	w.t.Helper()
	_, err := w.ask(w.node, "archive", "write", w.path("archive"), "--genesis-hash", w.genesis, "--recipient", w.recipient, "--once")
	must(w.t, err)
	w.backedUp = w.reference.Height
}

// restore starts a node from the backup, the genesis hash and the newest key. It must have the chain's last block.
func (w *world) restore() error {
	w.backUp()
	n, err := process.NewNode(w.program, w.path("restored"))
	must(w.t, err)
	_, err = w.run("archive", "restore", w.path("archive"), "--genesis-hash", w.genesis, "--data-dir", n.Dir,
		"--identity", w.backupKeys[len(w.backupKeys)-1], "--since", "latest")
	if err != nil {
		return err
	}

	w.net.Nodes = append(w.net.Nodes, n)
	w.net.Start(n)
	w.awaitTip(n)
	block, err := n.Client.Block(w.t.Context(), fmt.Sprint(w.reference.Height))
	if err == nil && block.Hash != w.tip {
		return fmt.Errorf("the restored node has the block %s, and the chain has %s", block.Hash, w.tip)
	}
	return err
}
