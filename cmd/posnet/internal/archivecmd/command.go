// Package archivecmd has posnet archive, which writes, verifies and restores the continuous backup of a chain.
package archivecmd

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/internal/archive/replay"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/pkg/program/flagvalue"
)

// NewCommand returns posnet archive.
func NewCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "archive",
		Short: "Back up a chain continuously, verify the backup, and restore it",
		Long: `An archive has every block of a chain and snapshots of its state, and no private key.
Its URL is s3://BUCKET/PREFIX, or a directory. Anyone who knows the genesis hash can verify it without trusting its owner.

A bucket takes its credentials from the usual variables and files of AWS, such as AWS_ACCESS_KEY_ID and
AWS_SECRET_ACCESS_KEY. For a server other than Amazon's, set AWS_ENDPOINT_URL.`,
		Example: `  posnet archive write /mnt/backup --genesis-hash $HASH
  posnet archive status /mnt/backup
  posnet archive verify /mnt/backup --genesis-hash $HASH
  posnet archive restore /mnt/backup --genesis-hash $HASH --data-dir new`,
	}
	cmd.AddCommand(newKeygenCommand(), newWriteCommand(), newStatusCommand(), newVerifyCommand(), newRestoreCommand(),
		newBalancesCommand(), newLostCommand())
	return cmd
}

// errNoGenesisHash does not repeat the URL, which may have a secret.
var errNoGenesisHash = errors.New("--genesis-hash is required: 'posnet query status -o json' shows it as genesisHash. " +
	"If the nodes are lost, take it from your own records, such as the file of 'kubectl posnet save' or a recovery file, " +
	"or from another owner. 'posnet archive status URL' shows which chains the bucket claims to have, which is no proof")

// location are the flags of all commands that say which archive is meant.
type location struct {
	genesisHash  string
	recoveryFile string
	ignored      ignoredBranches // only readers have this flag
}

func (l *location) addFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&l.genesisHash, "genesis-hash", cli.DefaultGenesisHash(),
		"`hash` of the chain (required, unless POSNET_CONNECTION_DIR has it)")
	cli.PathVar(f, &l.recoveryFile, "recovery", "", "`file` of the recovery that the owners have adopted, if there was one")
	flagvalue.RefuseEmpty(f.Lookup("recovery"), "trust no recovery")
	cli.RefuseRepeats(cmd, "genesis-hash", "recovery")
}

// config returns the settings of the archive at a URL, without keys.
func (l *location) config(url string, opts bucket.Options, log *slog.Logger) (cfg archive.Config, err error) {
	if l.genesisHash == "" {
		return cfg, cli.NoGenesisHash(errNoGenesisHash)
	}
	if err := cfg.Genesis.UnmarshalText([]byte(l.genesisHash)); err != nil {
		return cfg, fmt.Errorf("--genesis-hash: %w", err)
	}
	if l.recoveryFile != "" {
		cfg.Recoveries, err = recovery.ReadFile(l.recoveryFile)
		if err != nil {
			return cfg, err
		}
	}

	cfg.Ignored, err = l.ignored.parse()
	if err != nil {
		return cfg, err
	}

	cfg.Log = log
	cfg.Bucket, err = openBucket(url, opts)
	return cfg, err
}

func openBucket(url string, opts bucket.Options) (bucket.Bucket, error) {
	url, err := cli.ExpandHome(url)
	if err != nil {
		return nil, err
	}
	return bucket.Open(url, opts)
}

// advise adds to an error which flag helps.
func advise(err error) error {
	gap, isGap := errors.AsType[*replay.GapError](err)
	unknown, isUnknownBranch := errors.AsType[*archive.UnknownBranchError](err)
	overlap, isOverlap := errors.AsType[*archive.OverlapError](err)
	switch {
	case errors.Is(err, archive.ErrNoIdentity):
		return fmt.Errorf("%w: name its file with --identity", err)
	case errors.Is(err, archive.ErrWrongIdentity):
		return fmt.Errorf("%w: add the right file with --identity, or skip older objects with --since", err)
	case errors.Is(err, replay.ErrUnproven):
		return fmt.Errorf("%w: give the hash of that block or a later one with --trust-hash, from a source that you trust", err)
	case errors.Is(err, replay.ErrEndsEarly):
		return fmt.Errorf("%w; leave out --until for a period that has not ended", err)
	case isUnknownBranch:
		return fmt.Errorf("%w. %s", err, unknownBranchAdvice(unknown))
	case isOverlap:
		return fmt.Errorf("%w. %s", err, overlapAdvice(overlap))
	case isGap && gap.Snapshot > 0:
		return fmt.Errorf("%w; --since %d begins at the next snapshot", err, gap.Snapshot+1)
	}
	return err
}
