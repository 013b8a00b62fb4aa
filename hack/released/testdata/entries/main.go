// This program uses the package client. It prints the memos of the payments to an account, and fails unless the account's
// history has their transactions.
//
//	entries NODE ACCOUNT
package main

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func main() {
	if err := run(context.Background(), os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, node, address string) error {
	account, err := chain.ParseAddress(address)
	if err != nil {
		return err
	}
	network, err := client.Connect(ctx, node)
	if err != nil {
		return err
	}
	defer network.Close()

	history, err := network.Node().History(ctx, account, url.Values{"kinds": {"all"}, "payouts": {"all"}})
	if err != nil {
		return err
	}
	var memos []string
	for page, err := range network.Entries(ctx, api.EntryQuery{Accounts: []chain.Address{account}}) {
		if err != nil {
			return err
		}
		for _, e := range page.Entries {
			if !slices.ContainsFunc(history.Transactions, func(final api.HistoryTx) bool { return final.Tx.Id == *e.Transaction }) {
				return fmt.Errorf("the history lacks the transaction of %+v", e)
			}
			memos = append(memos, e.Memo)
		}
	}
	fmt.Println(strings.Join(memos, " "))
	return nil
}
