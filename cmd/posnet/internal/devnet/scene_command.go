package devnet

import (
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"
)

// newSceneCommand returns the command with which 'make up' plays the scene of --demo on its cluster. It is hidden,
// because only that script may rely on it. The last line of its output is the command that approves the invoice.
func newSceneCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "scene URL FAUCET DIR",
		Short:   "Give a test network the companies and payments of --demo, and keep their keys in a directory",
		Example: "  posnet devnet scene http://127.0.0.1:8050 faucet.pem demo",
		Hidden:  true,
		Args:    cobra.ExactArgs(3),
		RunE: func(cmd *cobra.Command, args []string) error {
			faucet, err := filepath.Abs(args[1])
			if err != nil {
				return err
			}

			s := &scene{node: args[0], faucet: faucet, dir: args[2]}
			if err := s.prepare(); err != nil {
				return err
			}
			if err := s.play(cmd.Context()); err != nil {
				return err
			}
			if err := s.proposeInvoice(cmd.Context()); err != nil {
				return err
			}

			s.tell(cmd.OutOrStdout())
			_, err = fmt.Fprintln(cmd.OutOrStdout(), s.approveCommand())
			return err
		},
	}
}
