package plugin

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
)

func newOpen(c *cluster) *cobra.Command {
	cmd := &cobra.Command{
		Use: "open [NETWORK]", Short: "Let clients and desks use a restored network",
		Long: `Open a network after its restore and its recovery. This puts the API's old tokens back, lets declared clients and
desks in, and deletes the Secret with the key of the backup. It refuses before the chain is fit, and is safe to repeat.
Lost transactions are valid again, so first repeat lost cancellations, freezes and changes of keys.
See docs/recovery.md#after-a-loss.`,
		Example: "  kubectl posnet open web", Args: cobra.MaximumNArgs(1),
	}
	newToken := cmd.Flags().Bool("new-token", false,
		"keep the API's token of the restore instead of the old ones, as if an old validator could still run")
	wait := cmd.Flags().Duration("wait", 10*time.Minute, "how long to wait until clients and desks are served; 0 does not wait")

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		n, err := c.findWhole(cmd.Context(), args)
		if err != nil {
			return err
		}
		result, err := c.forSaving(cmd).Open(cmd.Context(), n.Metadata.Name, *newToken, *wait)
		if err != nil {
			return explainForbidden(err, "get, update and delete secrets, and to patch posnetworks")
		}
		return cli.Render(cmd.OutOrStdout(), c.output, result, showResult)
	}
	return cmd
}
