// Package genesis is 'posnet genesis', 'posnet init' and 'posnet invite': the file that a network begins with, the identities that go
// into it, and the invitation that passes it on.
package genesis

import (
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/ledger"
)

// NewCommand returns posnet genesis with its subcommands.
func NewCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "genesis",
		Short: "Create and inspect a network's genesis file",
		Example: `  posnet genesis create --validator n0=25 --account faucet.pem=1000
  posnet genesis show genesis.json`,
	}
	cmd.AddCommand(newGenesisCreate(), newGenesisShow(), newGenesisHash())
	return cmd
}

// Write sorts the lists of a genesis as it must have them, checks it and writes it to a new file.
func Write(w io.Writer, g *chain.Genesis, out string) error {
	g.Sort()
	if _, err := ledger.FromGenesis(g); err != nil {
		return err
	}
	file, err := g.MarshalNewFile()
	if err != nil {
		return err
	}
	file = chain.QuoteAmounts(file, chain.Inexact)
	if _, err := chain.ParseGenesis(file); err != nil {
		return fmt.Errorf("no node would accept this genesis: %w", err)
	}

	err = cli.WriteNew(out, file, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("write the genesis: %w; it is never overwritten: choose another --out or move the file away", err)
	}
	if err != nil {
		return fmt.Errorf("write the genesis: %w", err)
	}
	return cli.Printf(w, "%s: genesis %s", out, g.Hash())
}

// Read reads the genesis of an existing chain, as its nodes read it: from its file, or from an invitation.
func Read(path string) (*chain.Genesis, error) {
	g, _, _, err := invitation.ReadGenesis(path)
	return g, err
}
