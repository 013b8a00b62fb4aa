package archivecmd

import (
	"errors"
	"fmt"
	"io"
	"log/slog"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/replay"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/program/flagvalue"
)

// restoreOptions are the flags of posnet archive restore.
type restoreOptions struct {
	readOptions
	node    node.Config
	desk    string
	movedTo []string
	ifEmpty bool
	anySize bool
}

// restored is the answer of restore.
type restored struct {
	summary
	DataDir       string        `json:"dataDir"`
	Address       chain.Address `json:"address"` // of the directory's validator
	SignerStopped bool          `json:"signerStopped"`

	// Next has the commands with which the chain pays again. It is empty for a period that was restored only to be read.
	Next []string `json:"next,omitempty"`
}

func newRestoreCommand() *cobra.Command {
	o := &restoreOptions{}
	cmd := &cobra.Command{
		Use:   "restore URL",
		Short: "Restore an archive into a new data directory",
		Long: `Restore verifies and executes the blocks of an archive into a data directory that has none, and generates its keys.
A node that starts there without peers serves statements and exports of the restored period.

To continue a chain that has lost all validators, restore one directory for each new validator, and then replace the old
ones with 'posnet recovery plan --accept-loss --replace-all'. Keys that the chain knows do not sign after a restore.

Without --since it keeps every block, also those that nodes prune. It refuses at once what clearly cannot fit the volume.

After an accepted loss, --until HEIGHT without --recovery restores the abandoned branch, with a warning. It is only for reading.

If the backup has moved, give the old archive as URL and the new one as --moved-to. Only both together restore the blocks
between the end of the old one and the first snapshot of the new one.

With --desk it restores no blocks, but adds the records of that approval desk to the desk's data directory.`,
		Example: `  posnet archive restore s3://books/web --genesis-hash $HASH --identity backup.key --data-dir new
  posnet archive restore /mnt/backup --genesis-hash $HASH --data-dir new --since latest --before 2026-12-24T18:00:00Z
  posnet archive restore /mnt/backup --genesis-hash $HASH --data-dir march --since 2026-03-01 --until 2026-04-01`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd, args[0]) },
	}

	o.addFlags(cmd, "the start of the archive, or the end of its last gap")
	f := cmd.Flags()
	cli.PathVar(f, &o.node.DataDir, "data-dir", "", "`directory` to fill (required)")
	cli.PathVar(f, &o.node.KeyFile, "key-file", "", "account key `file`, if the node will run with this flag")
	f.StringArrayVar(&o.movedTo, "moved-to", nil,
		"continue in the archive at this `URL`, to which the backup has moved; repeat for several moves, oldest first")
	f.StringVar(&o.desk, "desk", "", "restore only the records of the desk with this `name`, which must not run meanwhile")
	flagvalue.RefuseEmpty(f.Lookup("desk"), "restore the blocks")
	f.BoolVar(&o.ifEmpty, "if-empty", false, "succeed without reading the archive if the directory has blocks already")
	f.BoolVar(&o.anySize, "ignore-free-space", false, "begin even if the volume seems too small, as one that grows by itself does")
	return cli.LogsAs(logService, cmd)
}

// adviseRestore is adviseReader, and also says how to do without a damaged object.
func (o *restoreOptions) adviseRestore(err error) error {
	if space, ok := errors.AsType[*replay.SpaceError](err); ok && space.LatestFits {
		return fmt.Errorf("%w, or begin at the newest snapshot with --since latest, which needs less", err)
	}
	gap, isGap := errors.AsType[*replay.GapError](err)
	switch {
	case isGap && len(o.movedTo) > 0:
		return fmt.Errorf("%w; name every archive of the chain, oldest first, or restore a later period from its archive alone", err)
	case isGap && gap.First == 1:
		return fmt.Errorf("%w; if the backup has moved here, restore the old archive, with this one as --moved-to", o.adviseReader(err))
	}

	advised := o.adviseReader(err)
	if _, ofObject := errors.AsType[*archive.ObjectError](err); ofObject && advised.Error() == err.Error() {
		return fmt.Errorf("%w; put that object back, or avoid it with --since or --until", err)
	}
	return advised
}

func (o *restoreOptions) run(cmd *cobra.Command, url string) error {
	if o.node.DataDir == "" {
		return errors.New("--data-dir is required: name a new directory")
	}
	if o.desk != "" && len(o.movedTo) > 0 {
		return errors.New("--desk and --moved-to exclude each other: restore the records from one archive after the other")
	}
	if o.desk != "" {
		return o.restoreDesk(cmd, url)
	}
	m := newReplayMeter(cmd, o.output)
	cfg, err := o.replayConfig(url, false, m)
	if err != nil {
		return err
	}
	for _, next := range o.movedTo {
		moved, err := o.open(next, false, m)
		if err != nil {
			return fmt.Errorf("--moved-to: %w", err)
		}
		cfg.MovedTo = append(cfg.MovedTo, moved)
		url = next // a recovery must be compared with the archive that the last writer has used
	}

	if !o.anySize {
		cfg.FreeBytes = replay.FreeBytes
	}

	var probed *replay.Probed
	var result *replay.Result
	keys, err := o.node.Restore(node.Restoration{
		Genesis:    cfg.Archive.GenesisHash(),
		Recoveries: cfg.Archive.Recoveries(),
		Check: func() (err error) {
			probed, err = replay.Probe(cmd.Context(), cfg)
			return o.adviseRestore(err)
		},
		Fill: func(dir string) (_ *chain.Genesis, private bool, err error) {
			result, err = probed.Restore(cmd.Context(), dir)
			if err != nil {
				return nil, false, o.adviseRestore(err)
			}
			return result.Genesis, result.Private, nil
		},
		Archive: func() string {
			if !isToContinue(&cfg, result) {
				return ""
			}
			return url
		},
	}, slog.New(slog.DiscardHandler))
	took := m.stop()

	switch {
	case errors.Is(err, node.ErrHasChain) && o.ifEmpty:
		return cli.Printf(cmd.ErrOrStderr(), "%v", err)
	case errors.Is(err, node.ErrHasChain):
		return fmt.Errorf("%w: restore into a new directory", err)
	case err != nil:
		return err
	}

	if keys.SignerStopped {
		cli.Warn(cmd, "the chain knows this directory's validator keys, which may have signed later blocks: "+
			"the node only follows, and reports DoubleIdentity; a new validator needs a new directory")
	}
	if result.Abandoned != nil {
		cli.Warn(cmd, "unless that recovery was a rehearsal, a node on this directory calls lost payments final: start it "+
			"without peers and clients, only to read, and never plan a recovery from it; "+
			"the live chain needs --recovery and another directory")
	}
	answer := restored{
		summary: summarise(cfg.Archive, result, took),
		DataDir: o.node.DataDir, Address: keys.Identity.Address, SignerStopped: keys.SignerStopped,
	}
	if isToContinue(&cfg, result) {
		answer.Next = o.nextCommands(url, result)
	}
	return cli.Render(cmd.OutOrStdout(), o.output, answer, func(w io.Writer, r restored) {
		cli.Row(w, "restored", r.DataDir)
		showSummary(w, r.summary)
		cli.Row(w, "validator", r.Address)
		showNext(w, r.Next)
	})
}
