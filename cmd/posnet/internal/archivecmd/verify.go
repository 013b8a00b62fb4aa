package archivecmd

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive/replay"
)

func newVerifyCommand() *cobra.Command {
	o := &readOptions{}
	cmd := &cobra.Command{
		Use:   "verify URL",
		Short: "Verify an archive by replaying it, without a node",
		Long: `Verify reads every object of an archive. It checks all signatures, executes all blocks, and imports each snapshot.
It trusts only the genesis hash and --recovery. A missing, damaged or foreign object is an error that names it.

An archive that lacks its newest objects looks complete, so give --min-height or compare the last block with a node's.
The state is kept in a temporary directory, below TMPDIR.`,
		Example: `  posnet archive verify /mnt/backup --genesis-hash $HASH
  posnet archive verify s3://books/web --genesis-hash $HASH --identity backup.key --since 2026-12-01 --min-height 81000`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return verify(cmd, o, args[0]) },
	}
	o.addFlags(cmd, "the start of the archive")
	return cli.LogsAs(logService, cmd)
}

func verify(cmd *cobra.Command, o *readOptions, url string) error {
	m := newReplayMeter(cmd, o.output)
	cfg, err := o.replayConfig(url, true, m)
	if err != nil {
		return err
	}

	dir, err := makeStateDir()
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	result, err := replay.Verify(cmd.Context(), cfg, filepath.Join(dir, "db"))
	if err == nil {
		err = verifyRecords(cmd.Context(), cfg.Archive, o.since != "")
	}
	if err == nil && o.since == "" {
		err = cfg.Archive.CheckEarlier(cmd.Context())
	}
	took := m.stop()
	if err != nil {
		return o.adviseReader(err)
	}

	return cli.Render(cmd.OutOrStdout(), o.output, summarise(cfg.Archive, result, took), func(w io.Writer, s summary) {
		cli.Row(w, "verified", cfg.Archive.Location(""))
		showSummary(w, s)
	})
}

// makeStateDir makes a temporary directory for a replay.
func makeStateDir() (string, error) {
	dir, err := os.MkdirTemp("", "posnet-verify-")
	if err != nil {
		return "", fmt.Errorf("%w; TMPDIR names another place for the state", err)
	}
	return dir, nil
}
