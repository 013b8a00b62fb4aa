package released

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// shops returns the command of the example shop in each language. Each follows the transfers of POS to its account, and pays
// a tenth of them to a supplier.
func (r release) shops() map[string]func(*testing.T) []string {
	return map[string]func(*testing.T) []string{
		"Go": func(t *testing.T) []string {
			program := filepath.Join(t.TempDir(), "shop")
			run(t, r.tree, "go", "build", "-o", program, "./examples/shop")
			return []string{program}
		},
		"TypeScript": func(t *testing.T) []string {
			return []string{"node", filepath.Join(r.buildTypeScript(t), "examples/shop.js")}
		},
		"Python": func(t *testing.T) []string {
			return []string{interpreter(t), "-B", filepath.Join(r.tree, "clients/python/shop.py")}
		},
	}
}

func TestReleasedShopsSellForPOSOnANewNetwork(t *testing.T) {
	all := releases(t)
	n := startNetwork(t)
	n.issueAsset(t)

	for _, r := range all {
		if r.version == first || !r.hasShopsForPOS() {
			continue
		}
		for language, command := range r.shops() {
			t.Run(r.version+"/"+language, func(t *testing.T) { n.buysFrom(t, command(t)) })
		}
	}
}

// hasShopsForPOS reports whether the release's shops have the flag --supplier. The later ones accept an asset.
func (r release) hasShopsForPOS() bool { return !r.knowsAssets() || r.version == "0.4.0" }

// buysFrom pays a shop in an asset, which it must not see, and then in POS.
func (n *network) buysFrom(t *testing.T, command []string) {
	dir := t.TempDir()
	keyFile, supplier := filepath.Join(dir, "shop.pem"), newAddress(t)
	key, err := keys.Generate(nil)
	must(t, err)
	must(t, keys.SavePrivateFile(keyFile, key))
	account := chain.Address(key.Public()).String()

	output, err := os.Create(filepath.Join(dir, "output"))
	must(t, err)
	defer output.Close()
	flags := []string{"--nodes", n.url, "--key-file", keyFile, "--supplier", supplier, "--data", filepath.Join(dir, "data")}
	shop := process.Command(t.Context(), append(command, flags...)...)
	shop.Stdout, shop.Stderr = output, output
	must(t, shop.Start())
	t.Cleanup(func() { _ = shop.Wait() })

	await := func(what string, happened func(said []byte) bool) {
		t.Helper()
		must(t, process.Poll(t.Context(), process.Patience, func(context.Context) error {
			said, err := os.ReadFile(output.Name())
			if err == nil && !happened(said) {
				return fmt.Errorf("the shop has not %s:\n%s", what, said)
			}
			return err
		}))
	}

	await("opened", regexp.MustCompile(`(?m)^(open|following)`).Match)
	n.send(t, "tx", "transfer", account, "7", "--asset", n.asset, "--memo", "order-1")
	n.send(t, "tx", "transfer", account, "1.5", "--memo", "order-2", "--once", account)
	await("paid a tenth of the POS", func([]byte) bool { return n.balance(t, supplier) == "150000" })

	said, err := os.ReadFile(output.Name())
	must(t, err)
	if bytes.Contains(said, []byte("order-1")) {
		t.Errorf("the shop has taken the asset for POS:\n%s", said)
	}
}
