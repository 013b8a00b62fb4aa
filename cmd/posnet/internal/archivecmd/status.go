package archivecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/program/flagvalue"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// statusOptions are the flags of posnet archive status.
type statusOptions struct {
	genesisHash string // "": all chains
	summaryFile string // "": none is written
	output      string
}

func newStatusCommand() *cobra.Command {
	o := &statusOptions{}
	cmd := &cobra.Command{
		Use:   "status URL",
		Short: "List the archived chains and their heights",
		Long: `Status lists the names of a few objects. It needs no node, no identity, and only the permission to list.
Each recovery begins a branch, so a chain may have several.

Names prove nothing: anyone who can write to the bucket can add a chain, and a missing object goes unnoticed.
Take the genesis hash from your own records, and check the archive with 'posnet archive verify'.`,
		Example: `  posnet archive status /mnt/backup
  posnet archive status s3://books/web --genesis-hash $HASH -o json`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd, args[0]) },
	}

	cmd.Flags().StringVar(&o.genesisHash, "genesis-hash", "", "`hash` of the only chain to show (default: all)")
	flagvalue.RefuseEmpty(cmd.Flag("genesis-hash"), "show all chains")
	cli.RefuseRepeats(cmd, "genesis-hash")
	cli.PathVar(cmd.Flags(), &o.summaryFile, "summary-file", "",
		"`file` for the longest chains as JSON of at most 4 KiB, as the operator needs them; a missing directory then has none")
	cli.AddOutputFlag(cmd, &o.output)
	return cmd
}

func (o *statusOptions) run(cmd *cobra.Command, url string) error {
	b, err := openBucket(url, bucket.Options{})
	if err != nil {
		return err
	}
	survey, err := o.survey(cmd.Context(), b)
	directoryIsMissing := errors.Is(err, fs.ErrNotExist) && !strings.HasPrefix(url, "s3://")
	if o.summaryFile != "" && directoryIsMissing { // no writer has created it yet
		survey, err = &progress.Survey{URL: b.String(), Chains: []progress.Chain{}}, nil
	}
	if err != nil {
		return err
	}

	if o.summaryFile != "" {
		if err := writeSummary(o.summaryFile, survey); err != nil {
			return err
		}
	}
	return cli.Render(cmd.OutOrStdout(), o.output, survey, o.show)
}

func (o *statusOptions) survey(ctx context.Context, b bucket.Bucket) (*progress.Survey, error) {
	if o.genesisHash == "" {
		return archive.Survey(ctx, b)
	}

	var genesis chain.Hash
	if err := genesis.UnmarshalText([]byte(o.genesisHash)); err != nil {
		return nil, fmt.Errorf("--genesis-hash: %w", err)
	}
	return archive.SurveyChain(ctx, b, genesis)
}

func (o *statusOptions) show(w io.Writer, survey *progress.Survey) {
	url := terminal.Path(survey.URL)
	if len(survey.Chains) == 0 {
		o.showAbsence(w, url)
		return
	}

	for _, c := range survey.Chains {
		showChain(w, c)
		cli.Row(w)
	}

	genesis := "GENESIS_HASH"
	if len(survey.Chains) == 1 {
		genesis = survey.Chains[0].GenesisHash.String()
	}
	cli.Row(w, "Only the first and last blocks were listed: there may be gaps between them.")
	cli.Row(w, "This is what the names claim, and no proof. Compare the genesis hash with your own records. Then verify, or restore:")
	cli.Row(w, "  "+terminal.Command("posnet", "archive", "verify", url, "--genesis-hash", genesis))
	cli.Row(w, "  "+terminal.Command("posnet", "archive", "restore", url, "--genesis-hash", genesis, "--data-dir", "new"))
	cli.Row(w, "An encrypted archive also needs --identity backup.key.")
	if slices.ContainsFunc(survey.Chains, hasRecovery) {
		cli.Row(w, "If the owners have adopted a recovery, add --recovery with its file. Never give that of a rehearsal.")
	}
}

func (o *statusOptions) showAbsence(w io.Writer, url string) {
	var hash chain.Hash
	switch {
	case hash.UnmarshalText([]byte(filepath.Base(url))) == nil:
		cli.Row(w, "There is no archive below "+url+". Leave the genesis hash out of the location.")
	case o.genesisHash != "":
		cli.Row(w, url+" has no archive of this chain. To see which chains it has:")
		cli.Row(w, "  "+terminal.Command("posnet", "archive", "status", url))
	default:
		cli.Row(w, url+" has no archive. Check the location, or begin one:")
		cli.Row(w, "  "+terminal.Command("posnet", "archive", "write", url, "--genesis-hash", "GENESIS_HASH"))
	}
}

func hasRecovery(c progress.Chain) bool {
	return slices.ContainsFunc(c.Branches, func(b progress.Branch) bool { return b.ID != c.GenesisHash })
}

func showChain(w io.Writer, c progress.Chain) {
	cli.Row(w, "chain "+c.GenesisHash.String())
	if len(c.Branches) == 0 {
		cli.Row(w, "it has no blocks yet")
		return
	}

	cli.Row(w, "BLOCKS", "LAST STORED", "SNAPSHOT", "BRANCH")
	for _, b := range c.Branches {
		blocks, stored, snapshot, name := "none", "-", "none", "original"
		if b.Height > 0 {
			blocks = fmt.Sprintf("%d to %d", b.FirstHeight, b.Height)
		}
		if !b.WrittenAt.IsZero() {
			stored = cli.Time(b.WrittenAt)
		}
		if b.SnapshotHeight > 0 {
			snapshot = fmt.Sprint(b.SnapshotHeight)
		}
		if b.ID != c.GenesisHash {
			name = "recovery " + b.ID.String()
		}
		cli.Row(w, blocks, stored, snapshot, name)
	}
}
