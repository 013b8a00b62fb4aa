package archivecmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive/closing"
	"github.com/posnet/posnet/internal/archive/replay"
	"github.com/posnet/posnet/node/statement"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/pkg/program/flagvalue"
)

// balancesOptions are the flags of posnet archive balances.
type balancesOptions struct {
	readOptions
	zoneName string
}

func newBalancesCommand() *cobra.Command {
	o := &balancesOptions{}
	cmd := &cobra.Command{
		Use:   "balances URL",
		Short: "List all balances at a given time from an archive, as CSV",
		Long: `Balances writes the closing list: what each account has of each asset before an instant, and each asset's total.
It verifies and executes the blocks of an archive, asks no node, and trusts only the genesis hash and --recovery.

A balance is the one with which the account's statement closes, if that has the same time as --until. Stake, unbonding
stake and uncollected earnings have columns of their own. An issuer's balance is minus the outstanding amount.

For a time, the archive must have a block of that time or later. Nothing else proves that no payment is missing.
The state is kept in a temporary directory, below TMPDIR. Standard error names the last block that counts.`,
		Example: `  posnet archive balances /mnt/backup --genesis-hash $HASH --before 2027-01-01 --time-zone Europe/Berlin > 2026.csv
  posnet archive balances s3://books/web --genesis-hash $HASH --identity backup.key --since latest --before 81000`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd, args[0]) },
	}

	o.addStartFlags(cmd, "the start of the archive, or the end of its last gap")
	f := cmd.Flags()
	f.StringVar(&o.before, "before", "", "count the blocks before this `point`: a time such as 2027-01-01, or a height (required)")
	f.StringVar(&o.zoneName, "time-zone", "UTC", "the `zone` of days and times, such as Europe/Berlin")
	flagvalue.RefuseEmpty(f.Lookup("time-zone"), "use UTC")
	return cmd
}

func (o *balancesOptions) run(cmd *cobra.Command, url string) (err error) {
	if o.before == "" {
		return errors.New("--before is required: name the first day of the next period, such as 2027-01-01")
	}
	o.zone, err = statement.ParseZone(o.zoneName)
	if err != nil {
		return fmt.Errorf("--time-zone: %w", err)
	}
	m := newMeter(cmd)
	cfg, err := o.replayConfig(url, false, m)
	if err != nil {
		return err
	}

	dir, err := makeStateDir()
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	period := statement.Period{Until: cfg.Before.Time, Zone: o.zone}
	result, err := replay.Inspect(cmd.Context(), cfg, filepath.Join(dir, "db"), func(state *store.View) error {
		m.stop() // the list may go to the terminal that shows the progress
		return closing.WriteCSV(cmd.Context(), cmd.OutOrStdout(), state, period)
	})
	took := m.stop()
	if errors.Is(err, replay.ErrEndsEarly) {
		return fmt.Errorf("%w; wait until the archive has a later block, for which an idle chain may need a payment", err)
	}
	if err != nil {
		return o.adviseReader(err)
	}

	return cli.Render(cmd.ErrOrStderr(), "table", summarise(cfg.Archive, result, took), func(w io.Writer, s summary) {
		cli.Row(w, "genesis hash", s.GenesisHash)
		showSummary(w, s)
	})
}
