package keyfile

import (
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// CompleteAccount completes the names in a command's address book. If none fits, the shell completes files.
func CompleteAccount(cmd *cobra.Command, _ []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
	book, _ := cli.AddressBook(cmd) // the command reports an invalid one
	var names []cobra.Completion
	for _, entry := range book.Entries() {
		if strings.HasPrefix(entry.Name, typed) {
			names = append(names, entry.Name)
		}
	}
	return names, cobra.ShellCompDirectiveDefault
}

// CompleteFirstAccount is [CompleteAccount] for a command whose first argument is its only account.
func CompleteFirstAccount(cmd *cobra.Command, args []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return CompleteAccount(cmd, args, typed)
}

// CompleteAssets makes a command's --asset complete POS and the assets of an account, with their balances. accountOf
// returns that account as [ReadAddress] takes it, or "".
func CompleteAssets(cmd *cobra.Command, remote *cli.Remote, accountOf func(args []string) string) {
	complete := func(cmd *cobra.Command, args []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
		var names []cobra.Completion
		for _, balance := range heldBy(cmd, remote, accountOf(args)).Balances {
			_, err := chain.ParseAssetName(balance.Asset) // the shell must get no other text of a node
			if err == nil && strings.HasPrefix(balance.Asset, typed) {
				amount := assets.UnitOfBalance(&balance).Number(balance.Amount)
				names = append(names, cobra.CompletionWithDesc(terminal.Line(balance.Asset), amount))
			}
		}
		if strings.HasPrefix(api.AssetPOS, typed) { //nolint:gocritic // what was typed is the prefix
			names = append(names, api.AssetPOS)
		}
		return names, cobra.ShellCompDirectiveNoFileComp
	}
	_ = cmd.RegisterFlagCompletionFunc("asset", complete) // it fails only without the flag
}

// heldBy returns no assets after any error, and does not wait for a key from a pipe or a terminal.
func heldBy(cmd *cobra.Command, remote *cli.Remote, written string) review.Held {
	written, _ = cli.ExpandHome(written)
	if info, err := os.Stat(written); written == "" || err == nil && !info.Mode().IsRegular() {
		return review.Held{}
	}
	account, err := ReadAddress(cmd, written)
	if err != nil {
		return review.Held{}
	}

	nodes, ctx, done, err := remote.Dial(cmd)
	if err != nil {
		return review.Held{}
	}
	defer done()
	return review.ReadHeld(ctx, nodes, account)
}
