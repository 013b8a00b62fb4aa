package doctor

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node"
)

// isOnlyClient reports whether there is no sign of a node: neither a data directory nor a setting that every new node needs.
func isOnlyClient(cfg *node.Config) bool {
	_, err := os.Stat(cfg.DataDir)
	isConfigured := cfg.DataDir != node.DefaultConfig().DataDir || cfg.Genesis != "" || len(cfg.Peers) > 0
	return errors.Is(err, fs.ErrNotExist) && !isConfigured
}

// reportToClient writes the table for a machine without a node. It begins with the connection of commands.
func reportToClient(cmd *cobra.Command, s *subject) error {
	all := examine(s, slices.Concat([]check{connectionCheck}, checks))
	err := cli.Render(cmd.OutOrStdout(), "table", all, func(w io.Writer, all []Finding) {
		cli.Row(w, "This machine has no node. For commands and clients:")
		show(w, newReport(all[:1]))
		cli.Row(w)
		cli.Row(w, "Only if you want to run a node here:")
		show(w, newReport(all[1:]))
	})
	if err != nil {
		return err
	}

	if err := newReport(all[1:]).err(); err != nil {
		return fmt.Errorf("%w; a client needs only the connection", err)
	}
	return nil
}
