// This program decodes a block with the package node/chain, and prints the IDs of its transactions.
//
//	blocks NODE HEIGHT
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

func main() {
	if err := run(context.Background(), os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, url, digits string) error {
	height, err := strconv.ParseUint(digits, 10, 64)
	if err != nil {
		return err
	}
	node, err := client.New(url, nil)
	if err != nil {
		return err
	}
	defer node.Close()

	raw, err := node.RawBlock(ctx, height, 0)
	if err != nil {
		return err
	}
	block, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
	if err != nil {
		return err
	}
	for _, raw := range block.Txs {
		signed, err := chain.DecodeTx(raw)
		if err != nil {
			return err
		}
		fmt.Println(signed.Tx.ID())
	}
	return nil
}
