// This program uses the package client. It pays 1.5 POS twice under one name, and prints the receiver's balance.
//
//	pay NODE KEY-FILE RECEIVER
package main

import (
	"context"
	"fmt"
	"os"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

type outbox map[string][]byte

func (o outbox) Get(_ context.Context, name string) ([]byte, error) { return o[name], nil }

func (o outbox) Put(_ context.Context, name string, signed, _ []byte) error {
	o[name] = signed
	return nil
}

func main() {
	if err := run(context.Background(), os.Args[1], os.Args[2], os.Args[3]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, node, keyFile, receiver string) error {
	key, _, err := keys.LoadPrivateFile(keyFile)
	if err != nil {
		return err
	}
	to, err := chain.ParseAddress(receiver)
	if err != nil {
		return err
	}
	network, err := client.Connect(ctx, node)
	if err != nil {
		return err
	}
	defer network.Close()

	box := outbox{}
	payment := client.Payment{To: to, Amount: 1_500_000, Asset: "POS"}
	for range 2 {
		if _, err := network.Pay(ctx, key, "order-"+to.String(), payment, box); err != nil {
			return err
		}
	}

	var entries []api.Entry
	for page, err := range network.Entries(ctx, api.EntryQuery{Accounts: []chain.Address{to}}) {
		if err != nil {
			return err
		}
		entries = append(entries, page.Entries...)
	}
	if len(entries) != 1 {
		return fmt.Errorf("the entries are %+v, want only the payment", entries)
	}

	account, err := network.Node().Account(ctx, to, true)
	if err != nil {
		return err
	}
	fmt.Println(uint64(account.Balance))
	return nil
}
