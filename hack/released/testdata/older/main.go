// This program needs the package client of 0.11.0. It reads the payments to an account with a call that misses deals,
// and prints the error with which that ends.
//
//	older CALL ACCOUNT NODE...
package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func main() {
	fmt.Println(read(context.Background(), os.Args[1], os.Args[2], os.Args[3:]))
}

func read(ctx context.Context, call, address string, nodes []string) error {
	account, err := chain.ParseAddress(address)
	if err != nil {
		return err
	}
	network, err := client.Connect(ctx, nodes...)
	if err != nil {
		return err
	}
	defer network.Close()

	if call == "history" {
		_, err := network.RetryingNode().History(ctx, account, nil)
		return err
	}
	start := api.CursorAt(network.Genesis(), 1)
	return network.Follow(ctx, []chain.Address{account}, start, func(client.Event) error { return errors.New("an event came") })
}
