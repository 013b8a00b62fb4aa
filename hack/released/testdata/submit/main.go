// This program uses the package node/httpapi/client. It transfers 1.5 POS, and prints the receiver's balance.
//
//	submit NODE KEY-FILE RECEIVER
package main

import (
	"context"
	"fmt"
	"os"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
)

func main() {
	if err := run(context.Background(), os.Args[1], os.Args[2], os.Args[3]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, url, keyFile, receiver string) error {
	key, _, err := keys.LoadPrivateFile(keyFile)
	if err != nil {
		return err
	}
	to, err := chain.ParseAddress(receiver)
	if err != nil {
		return err
	}
	node, err := client.New(url, nil)
	if err != nil {
		return err
	}
	defer node.Close()

	genesis, _, err := node.Genesis(ctx)
	if err != nil {
		return err
	}
	sender, err := node.Account(ctx, key.Public(), false)
	if err != nil {
		return err
	}
	tx := chain.Tx{
		Kind: chain.TxTransfer, From: key.Public(), Nonce: sender.Nonce + 1,
		To: to, Amount: 1_500_000, Fee: genesis.Params.MinFee,
	}
	signed := chain.SignedTx{Tx: tx, Signature: key.Sign(chain.TxMessage(genesis.Hash(), &tx))}
	id, err := node.Submit(ctx, chain.Encode(&signed))
	if err != nil {
		return err
	}
	if _, err := node.WaitFinal(ctx, id); err != nil {
		return err
	}

	account, err := node.Account(ctx, to, true)
	if err != nil {
		return err
	}
	fmt.Println(uint64(account.Balance))
	return nil
}
