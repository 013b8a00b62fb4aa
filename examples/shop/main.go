// Command shop is an example of a program that accepts payments. It sells one article at one price, in one asset, and refunds
// every other payment of that asset. docs/payments.md explains it.
//
// It may be killed at any time and started again: every payment counts once, and every refund is paid once.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

var (
	nodesFlag = flag.String("nodes", "http://127.0.0.1:8050", "`URLs` of nodes, with commas between them")
	keyFlag   = flag.String("key-file", "shop.pem", "the shop's key `file`")
	assetFlag = flag.String("asset", "", "`ID` of the asset that the shop accepts, such as EURB.812.3")
	priceFlag = flag.String("price", "", "`amount` that an order costs, such as 12.50")
	dataFlag  = flag.String("data", "shop-data", "`directory` for the shop's book")
)

func main() {
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx)
	interrupted := ctx.Err() != nil
	stop()

	if err != nil && !interrupted {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	if *assetFlag == "" || *priceFlag == "" {
		return errors.New("give --asset and --price, such as --asset EURB.812.3 --price 12.50")
	}
	key, _, err := keys.LoadPrivateFile(*keyFlag)
	if err != nil {
		return fmt.Errorf("--key-file: %w", err)
	}

	fmt.Fprintln(os.Stderr, "connecting to", *nodesFlag)
	net, err := client.Connect(ctx, strings.Split(*nodesFlag, ",")...)
	if err != nil {
		return err
	}
	defer net.Close()
	net.Node().Retrying = func(err error) { fmt.Fprintln(os.Stderr, err) } // while no node answers

	price, err := baseUnits(ctx, net, *priceFlag, *assetFlag)
	if err != nil {
		return err
	}
	book, err := openBook(*dataFlag)
	if err != nil {
		return err
	}

	s := &shop{net: net, key: key, asset: *assetFlag, price: price, book: book}
	return s.serve(ctx)
}

// baseUnits converts an amount of an asset, such as 12.50, to an integer.
func baseUnits(ctx context.Context, net *client.Network, amount, asset string) (uint64, error) {
	if asset == "POS" {
		return chain.ParsePOS(amount)
	}

	record, err := net.Asset(ctx, asset)
	if err != nil {
		return 0, err
	}
	return chain.ParseAmount(amount, uint64(record.Decimals))
}
