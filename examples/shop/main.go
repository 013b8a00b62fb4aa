// Command shop is an example of a program that receives and makes payments: it records each payment whose memo has the number of an
// order, and pays a share of the price to a supplier. docs/payments.md explains it.
//
// It may be killed at any time and started again: every payment is counted once, and every share is paid once.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

func main() {
	nodes := flag.String("nodes", "http://127.0.0.1:8050", "`URLs` of nodes, with commas between them")
	keyFile := flag.String("key-file", "shop.pem", "the shop's key `file`")
	supplier := flag.String("supplier", "", "`address` that gets a tenth of each payment; default: no one")
	dir := flag.String("data", "shop-data", "`directory` for orders and signed payments")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, strings.Split(*nodes, ","), *keyFile, *supplier, *dir)
	ended := ctx.Err() != nil // by Ctrl-C
	stop()
	if err != nil && !ended {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// escape keeps a memo, which any customer can choose, on one line and free of control characters.
func escape(memo string) string {
	quoted := strconv.Quote(memo)
	return quoted[1 : len(quoted)-1]
}

func run(ctx context.Context, nodes []string, keyFile, supplierText, dir string) error {
	key, _, err := keys.LoadPrivateFile(keyFile)
	if err != nil {
		return err
	}
	var supplier chain.Address
	if supplierText != "" {
		if supplier, err = chain.ParseAddress(supplierText); err != nil {
			return err
		}
	}
	fmt.Fprintln(os.Stderr, "connecting to", strings.Join(nodes, ", "))
	net, err := client.Connect(ctx, nodes...)
	if err != nil {
		return err
	}
	defer net.Close()
	net.Node().Retrying = func(err error) { fmt.Fprintln(os.Stderr, err) } // while no node answers
	box := outbox{client.DirOutbox(filepath.Join(dir, "outbox"))}
	if err := os.MkdirAll(string(box.DirOutbox), 0o700); err != nil {
		return err
	}
	book, err := openBook(filepath.Join(dir, "orders"))
	if err != nil {
		return err
	}
	defer func() { _ = book.Close() }()
	shop := chain.Address(key.Public())
	if book.position == "" { // the shop opens: what is paid from now on counts
		if book.position, err = net.Position(ctx); err == nil {
			err = book.write(order{payment: opened}, book.position)
		}
		if err != nil {
			return err
		}
		fmt.Println("open: pay to", shop)
	}

	jobs, ctx := errgroup.WithContext(ctx)
	shares := &shares{net: net, key: key, supplier: supplier, box: box, slots: semaphore.NewWeighted(32)}
	share := func(o order) {
		if !supplier.IsZero() {
			jobs.Go(func() error { return shares.pay(ctx, o) })
		}
	}
	jobs.Go(func() error {
		return net.Follow(ctx, []chain.Address{shop}, book.position, func(e client.Event) error {
			if e.Tx.From == shop || e.Tx.Kind != chain.TxTransfer {
				return nil // a payment that it made itself, or stake
			}
			o := order{number: e.Tx.Memo, amount: uint64(e.Tx.Amount), payment: e.Tx.Id.String()}
			if err := book.write(o, e.Position); err != nil {
				return err
			}
			fmt.Printf("order %s: %s POS from %s\n", escape(o.number), chain.FormatPOS(o.amount), e.Tx.From)
			share(o)
			return nil
		})
	})
	for _, o := range book.orders { // some shares may have been under way
		if !box.settled(o.payment) {
			share(o)
		}
	}
	return jobs.Wait()
}
