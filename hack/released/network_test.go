package released

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	_ "github.com/posnet/posnet/hack/testing/cleanenv"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// network is a devnet of the current version, with one node.
type network struct {
	url    string
	faucet string // key file
	asset  string // issued by the faucet; empty before protocol version 3
}

func startNetwork(t *testing.T, flags ...string) *network {
	t.Helper()
	url, faucet := process.StartDevnet(t, os.Getenv("POSNET"), flags...)
	n := &network{url: url, faucet: faucet}
	n.balance(t, newAddress(t)) // the command waits until the node is ready
	return n
}

// send has the current command line send a transaction of the faucet, and returns its JSON when it is final.
func (n *network) send(t *testing.T, args ...string) []byte {
	t.Helper()
	t.Setenv("XDG_STATE_HOME", t.TempDir()) // for the outbox
	args = append(args, "--key-file", n.faucet, "--node", n.url, "--wait", "-o", "json")
	return []byte(run(t, "", os.Getenv("POSNET"), args...))
}

func (n *network) issueAsset(t *testing.T) {
	t.Helper()
	n.send(t, "tx", "transfer", newAddress(t), "1") // version 3 begins with the first block

	var issued struct{ Asset string }
	must(t, json.Unmarshal(n.send(t, "tx", "issue", "EURB", "--decimals", "6"), &issued))
	if issued.Asset == "" {
		t.Fatal("the issue names no asset")
	}
	n.asset = issued.Asset

	n.send(t, "tx", "transfer", newAddress(t), "1", "--asset", "POS", "--once", "with-a-name")
}

// newReceiver returns an account without POS. If the network has an asset, a deal has paid the account some of it.
func (n *network) newReceiver(t *testing.T) string {
	t.Helper()
	receiver := newAddress(t)
	if n.asset != "" {
		n.send(t, "tx", "transfer", receiver, "7", "--asset", n.asset)
	}
	return receiver
}

// balance reads with the current command line.
func (n *network) balance(t *testing.T, address string) string {
	t.Helper()
	out := run(t, "", os.Getenv("POSNET"), "query", "account", address, "--node", n.url, "--timeout", "5m", "-o", "json")
	var account struct{ Balance string }
	must(t, json.Unmarshal([]byte(out), &account))
	return account.Balance
}

func newAddress(t *testing.T) string {
	t.Helper()
	key, err := keys.Generate(nil)
	must(t, err)
	return chain.Address(key.Public()).String()
}

// run returns the standard output of a command that has to succeed.
func run(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	defer cancel()

	var stderr bytes.Buffer
	command := exec.CommandContext(ctx, name, args...)
	command.Dir = dir
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		must(t, fmt.Errorf("%s: %w\n%s%s", command, err, out, &stderr))
	}
	return strings.TrimSpace(string(out))
}

var must = require.NoError
