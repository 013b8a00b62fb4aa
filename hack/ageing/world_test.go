//go:build unix

package ageing

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger/reference"
)

var must = require.NoError

const (
	// keptBlocks is the smallest pruning window that a node accepts.
	keptBlocks = 100
	// backupLag is the number of blocks after which the backup is written, before nodes may prune what it lacks.
	backupLag = 80
)

// nodeFlags give each node a disk that is always too full, and the protocol version that the rewritten genesis lacks.
var nodeFlags = []string{"--upgrade", "4@1", "--keep-blocks", fmt.Sprint(keptBlocks), "--disk-size", "1Ki", "--cache-mib", "16"}

// world is one chain with its files. Only the test's goroutine may use it.
type world struct {
	t       *testing.T
	program string
	dir     string
	files   int // how many names [world.newPath] has made

	net       *process.Network
	genesis   string        // its hash
	node      *process.Node // which commands ask; it is not replaced this year
	reference *reference.Ledger
	tip       chain.Hash // of the last block in reference

	owners        []*owner
	handover      *handover // nil unless the stake of an owner that has left is on its way back
	issuer        *account
	euro          chain.AssetName
	customer      *account // makes most blocks
	originalFiles []string // the first keys and volumes

	backupKeys []string // files; the last is in use, and the others are in the safe
	recipient  string   // the public key of the last
	backedUp   uint64   // the height that the backup has at least
}

// owner stakes from its treasury, as the operator does.
type owner struct {
	treasury  *account
	node      *process.Node
	validator chain.Address
}

// account has the one key that signs for it now.
type account struct {
	address chain.Address
	key     keys.PrivateKey
	keyFile string
}

func newWorld(t *testing.T, program string) *world {
	w := &world{t: t, program: program, dir: t.TempDir()}
	w.net = process.NewNetwork(t, process.Config{
		Program: program, Dir: w.dir, Validators: 4, NodeFlags: nodeFlags,
		GenesisFlags: []string{"--max-idle", "0", "--set-delay", "2", "--unbonding", "1s", "--block-reward", "1"},
	})
	w.issuer, w.customer = w.newAccount(), w.newAccount()
	for _, n := range w.net.Nodes {
		w.owners = append(w.owners, &owner{treasury: w.newAccount(), node: n, validator: w.validatorOf(n)})
	}
	w.completeGenesis()
	must(t, os.Mkdir(w.path("archive"), 0o700))
	w.replaceBackupKey()

	w.net.Start(w.net.Nodes...)
	for _, n := range w.net.Nodes {
		w.use(n)
	}
	w.payUntil("the chain has protocol version 4", func() bool { return w.reference.Version >= chain.Version4 })
	var issued struct{ Asset string }
	must(t, json.Unmarshal([]byte(w.send(w.issuer, "issue", "EURO", "-o", "json")), &issued))
	euro, err := chain.ParseAssetName(issued.Asset)
	must(t, err)
	w.euro = euro
	return w
}

// completeGenesis funds the accounts, gives the stake to the treasuries, and lets stake return within a year.
func (w *world) completeGenesis() {
	g := w.net.Genesis
	g.Params.EvidenceMaxAge = keptBlocks / 2
	accounts := []*account{w.issuer, w.customer}
	for _, o := range w.owners {
		accounts = append(accounts, o.treasury)
		w.originalFiles = append(w.originalFiles, o.node.Dir)
		bond := slices.IndexFunc(g.Bonds, func(b chain.GenesisBond) bool { return b.Validator == o.validator })
		g.Bonds[bond].Staker = o.treasury.address
	}
	for _, a := range accounts {
		g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: a.address, Balance: 100 * chain.UnitsPerPOS})
		w.originalFiles = append(w.originalFiles, a.keyFile)
	}
	g.Sort()

	file, err := g.MarshalFile()
	must(w.t, err)
	must(w.t, os.WriteFile(w.path("genesis.json"), file, 0o600))
	w.genesis = g.Hash().String()
	w.reference, err = reference.Open(g)
	must(w.t, err)
}

func (w *world) path(name string) string { return filepath.Join(w.dir, name) }

// newPath returns a path that is not in use.
func (w *world) newPath(kind string) string {
	w.files++
	return w.path(fmt.Sprintf("%s-%d", kind, w.files))
}

func (w *world) newAccount() *account {
	key, err := keys.Generate(nil)
	must(w.t, err)
	a := &account{address: key.Public(), key: key, keyFile: w.newPath("key") + ".pem"}
	must(w.t, keys.SavePrivateFile(a.keyFile, key))
	return a
}

func (w *world) validatorOf(n *process.Node) chain.Address {
	key, _, err := keys.LoadPrivateFile(filepath.Join(n.Dir, "account.pem"))
	must(w.t, err)
	return key.Public()
}

// use makes a node that of the commands.
func (w *world) use(n *process.Node) {
	w.awaitTip(n)
	w.node = n
}

// awaitTip waits until a node has the blocks of the reference ledger.
func (w *world) awaitTip(n *process.Node) {
	w.t.Helper()
	w.net.Until(process.Patience, fmt.Sprintf("%s has block %d", n.Name, w.reference.Height), func(ctx context.Context) error {
		status, err := n.Client.Status(ctx)
		if err == nil && status.Height < w.reference.Height {
			return fmt.Errorf("its height is %d", status.Height)
		}
		return err
	})
}

// run runs posnet, and returns its standard output. The error has all that it has said.
func (w *world) run(args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(w.t.Context(), process.Patience)
	defer cancel()

	var stdout, stderr bytes.Buffer
	cmd := process.Command(ctx, append([]string{w.program}, args...)...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	cmd.Env = append(cmd.Env, "XDG_STATE_HOME="+w.dir, "XDG_CONFIG_HOME="+w.dir,
		fmt.Sprint("POSNET_TEST_FIRST_TIMEOUT_MS=", process.Patience.Milliseconds()))
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("posnet %s: %w\n%s%s", strings.Join(args, " "), err, &stdout, &stderr)
	}
	return stdout.String(), nil
}

// ask is run for a command that needs a node.
func (w *world) ask(n *process.Node, args ...string) (string, error) {
	return w.run(append(args, "--node", n.URL(), "--timeout", process.Patience.String())...)
}

// tx runs a command of posnet tx that must succeed, and follows its block.
func (w *world) tx(args ...string) string {
	w.t.Helper()
	out, err := w.ask(w.node, append([]string{"tx"}, args...)...)
	must(w.t, err)
	w.follow()
	return out
}

// signs are the flags with which the account's key signs.
func (a *account) signs() []string {
	return []string{"--for", a.address.String(), "--key-file", a.keyFile}
}

// send makes a transaction of an account final.
func (w *world) send(from *account, args ...string) string {
	w.t.Helper()
	return w.tx(slices.Concat(args, from.signs(), []string{"--wait"})...)
}

// payOneBlock lets the customer pay. It needs no process, because most blocks are made this way.
func (w *world) payOneBlock() {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), process.Patience)
	defer cancel()

	tx := chain.Tx{
		Kind: chain.TxTransfer, From: w.customer.address, To: w.issuer.address, Amount: w.reference.Height + 1,
		Nonce: w.reference.Accounts[w.customer.address].Nonce + 1, Fee: w.reference.Next.MinFee,
	}
	outcome, err := w.node.Client.Settle(ctx, chain.SignTx(w.net.Genesis.Hash(), &tx, w.customer.key.Sign))
	must(w.t, err)
	w.follow()
	if w.reference.Accounts[tx.From].Nonce != tx.Nonce {
		w.t.Fatalf("the customer's payment is not on the chain: %+v", outcome)
	}
}

// payUntil makes blocks until a condition holds.
func (w *world) payUntil(what string, holds func() bool) {
	w.t.Helper()
	w.net.Until(process.Patience, what, func(context.Context) error {
		if holds() {
			return nil
		}
		w.payOneBlock()
		return fmt.Errorf("not with block %d", w.reference.Height)
	})
}

// follow adds the new blocks to the reference ledger, and to the backup if that is due.
func (w *world) follow() {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), process.Patience)
	defer cancel()

	// The status may lag behind a block that a client was told of, and an account does not.
	seen, err := w.node.Client.Account(ctx, w.customer.address, false)
	must(w.t, err)
	for w.reference.Height < seen.Height {
		raw, err := w.node.Client.RawBlock(ctx, w.reference.Height+1, process.Patience/10)
		must(w.t, err)
		block, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
		must(w.t, err)
		must(w.t, w.reference.Add(block))
		w.tip = block.Header.Hash()
	}

	if w.reference.Height >= w.backedUp+backupLag {
		w.backUp()
	}
}
