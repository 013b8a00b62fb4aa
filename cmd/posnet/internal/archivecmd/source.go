package archivecmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/pkg/program/flagvalue"
)

// Source is the flags --archive, --identity, --recovery and --ignore-branch, with which a command that has a node reads
// lost blocks.
type Source struct {
	URL        string // "" if --archive was not given
	identities []string
	recovery   string
	ignored    ignoredBranches
}

// AddFlags declares the flags.
func (s *Source) AddFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&s.URL, "archive", "", "`URL` of an archive with the lost blocks: s3://BUCKET/PREFIX, or a directory")
	flagvalue.RefuseEmpty(f.Lookup("archive"), "read no archive")
	addIdentityFlag(cmd, &s.identities)
	s.ignored.addFlag(cmd)
	cli.PathVar(f, &s.recovery, "recovery", "", "`file` of the newest recovery, if the nodes have pruned the blocks before the loss")
}

// ReadLost is [archive.Archive.ReadLost] for the losses of a node, which tells the last kept blocks. Warnings go to the
// command's standard error.
func (s *Source) ReadLost(
	ctx context.Context, cmd *cobra.Command, node *client.Client, genesis chain.Hash, losses api.Losses,
	visit func(*archive.LostBlock) error,
) ([]archive.LostRange, error) {
	b, err := openBucket(s.URL, bucket.Options{})
	if err != nil {
		return nil, err
	}
	kept := func(ctx context.Context, height uint64) (chain.Hash, error) {
		block, err := node.Block(ctx, strconv.FormatUint(height, 10))
		if err != nil {
			return chain.Hash{}, err
		}
		return block.Hash, nil
	}
	if s.recovery != "" {
		recoveries, err := recovery.ReadFile(s.recovery)
		if err != nil {
			return nil, err
		}
		var inFile api.Losses
		if inFile, kept = archive.LossesOf(recoveries); len(losses.Since(inFile)) > 0 {
			return nil, fmt.Errorf("--recovery: %s lacks a recovery of this chain: give the newest file", s.recovery)
		}
	}

	cfg := archive.Config{Bucket: b, Genesis: genesis, Log: slog.New(newMeter(cmd))}
	cfg.Ignored, err = s.ignored.parse()
	if err != nil {
		return nil, err
	}
	a, err := openToRead(cfg, s.identities)
	if err != nil {
		return nil, err
	}
	ranges, err := a.ReadLost(ctx, losses, kept, visit)
	return ranges, adviseLost(err)
}

// openToRead returns an archive with the keys in the files of --identity.
func openToRead(cfg archive.Config, identities []string) (_ *archive.Archive, err error) {
	cfg.Keys.Identities, err = readIdentities(identities)
	if err != nil {
		return nil, err
	}
	return archive.New(cfg)
}

// adviseLost is advise for a command without --since.
func adviseLost(err error) error {
	if errors.Is(err, archive.ErrWrongIdentity) {
		return fmt.Errorf("%w: add the right file with --identity", err)
	}
	return advise(err)
}
