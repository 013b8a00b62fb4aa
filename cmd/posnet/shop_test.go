//go:build !race || full

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	posnetclient "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

func TestClientsShopsTakeOnlyTheirAssetAndRefundOnce(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("builds the example of a shop")
	}
	d := startDevnet(t, filepath.Join(t.TempDir(), "net"), 1)
	faucet := filepath.Join(d.dir, "faucet.pem")
	euros, lookalike := issueEuros(t, d.urls[0], faucet), issueEuros(t, d.urls[0], faucet)

	for language, find := range map[string]func(*testing.T) exampleShop{"Go": goShop, "TypeScript": typeScriptShop, "Python": pythonShop} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			takesOnlyItsAssetAndRefundsOnce(t, find(t), d, euros, lookalike)
		})
	}
}

func takesOnlyItsAssetAndRefundsOnce(t *testing.T, shop exampleShop, d *testDevnet, euros, lookalike string) {
	dir := t.TempDir()
	data, backup, keyFile := filepath.Join(dir, "data"), filepath.Join(dir, "backup"), filepath.Join(dir, "shop.pem")
	c := newShopCustomer(t, d, address(t, keyFile))
	flags := []string{"--nodes", d.urls[0], "--key-file", keyFile, "--asset", euros}
	price := func(asset, memo string) posnetclient.Part {
		return posnetclient.Part{Asset: asset, Amount: shopPriceUnits, Memo: memo}
	}

	// The shop has no POS for the fee of a refund, and sells nevertheless.
	said := &lockedBuffer{}
	kill := shop.start(t, said, append(flags, "--data", data)...)
	awaitOutput(t, said, "open: ", 1)
	c.pay(price(lookalike, "order-9"))
	c.pay(posnetclient.Part{Asset: euros, Amount: 1, Memo: "order-0"})
	awaitOutput(t, said, "is still due: ", 1)
	c.pay(posnetclient.Part{Asset: euros, Amount: shopPriceUnits, Memo: "order-0", Again: true})
	awaitOutput(t, said, "order-0 is paid", 1)
	kill()
	if err := os.CopyFS(backup, os.DirFS(data)); err != nil {
		t.Fatal(err)
	}

	// It catches up, also on each part of a deal.
	c.pay(posnetclient.Part{Asset: "POS", Amount: chain.UnitsPerPOS}, price("POS", "order-8"), price(lookalike, "order-1"))
	c.pay(price(euros, "order-1"), price(euros, "order-2"), price(euros, "order-2"), price(euros, "refund-of-another-shop"))
	c.pay(price(euros, "order-7\n"), price(euros, "\x1b[2J\x00"), price(euros, "order-7\xff"))
	wantRefunds := []int64{1, shopPriceUnits, shopPriceUnits, shopPriceUnits, shopPriceUnits}

	// To the backup, these refunds are as after a crash between paying them and saving the book.
	for _, book := range []string{data, backup} {
		said := &lockedBuffer{}
		kill := shop.start(t, said, append(flags, "--data", book)...)
		awaitOutput(t, said, " is paid to "+chain.Address(c.key.Public()).String(), len(wantRefunds))
		kill()

		shop.hasOrders(t, book, 3)
		if strings.ContainsAny(said.String(), "\x1b\x00") {
			t.Errorf("the shop printed a hostile memo: %q", said.String())
		}
		if got := c.refunds(euros); !slices.Equal(got, wantRefunds) {
			t.Errorf("the shop has refunded %v, want %v", got, wantRefunds)
		}
	}
}

// shopCustomer pays a shop with the faucet's key.
type shopCustomer struct {
	t        *testing.T
	net      *posnetclient.Network
	key      keys.PrivateKey
	shop     chain.Address
	payments int
}

func newShopCustomer(t *testing.T, d *testDevnet, shop chain.Address) *shopCustomer {
	t.Helper()
	key, _, err := keys.LoadPrivateFile(filepath.Join(d.dir, "faucet.pem"))
	if err != nil {
		t.Fatal(err)
	}
	net, err := posnetclient.Connect(t.Context(), d.urls...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(net.Close)
	return &shopCustomer{t: t, net: net, key: key, shop: shop}
}

// pay sends the parts to the shop in one deal.
func (c *shopCustomer) pay(parts ...posnetclient.Part) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), patience)
	defer cancel()
	for i := range parts {
		parts[i].To = c.shop
	}

	c.payments++
	name := fmt.Sprintf("%s-%d", c.shop, c.payments)
	if _, err := c.net.PayDeal(ctx, posnetclient.KeySigner(c.key), name, posnetclient.Deal{Parts: parts}, nil); err != nil {
		c.t.Fatal(err)
	}
}

// refunds returns the sorted amounts that the shop has sent, which must all be of the asset.
func (c *shopCustomer) refunds(asset string) (amounts []int64) {
	c.t.Helper()
	for _, refund := range refundsOf(c.t, c.net, c.shop) {
		if refund.Asset != asset || *refund.Counterparty != c.key.Public() {
			c.t.Errorf("the shop has sent %s to %s", refund.Asset, refund.Counterparty)
		}
		amounts = append(amounts, -int64(refund.Amount))
	}
	slices.Sort(amounts)
	return amounts
}

// awaitOutput waits until a program has printed a text so many times.
func awaitOutput(t *testing.T, said *lockedBuffer, text string, times int) {
	t.Helper()
	err := process.Poll(t.Context(), patience, func(context.Context) error {
		if strings.Count(said.String(), text) < times {
			return fmt.Errorf("want %q %d times in:\n%s", text, times, said.String())
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
