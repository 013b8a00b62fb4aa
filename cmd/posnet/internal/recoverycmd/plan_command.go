package recoverycmd

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/archivecmd"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/pkg/program/flagvalue"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// SurveyTimeout is how long a plan waits for an archive. One that does not answer must not hold up a recovery.
const SurveyTimeout = 20 * time.Second

// keepOnMachines takes the command that restores the archive.
const keepOnMachines = `To keep them, adopt nothing yet. Restore them into a new directory, with --identity if the backup is encrypted:
  %s
Start a node there, with the surviving nodes as --peers. Then plan again, with that node in --node too.`

const rehearseOnMachines = "A rehearsal must reach no real node, client or archive.\n" +
	"If you have stopped the old chain, or have restored with --before on purpose, this is expected."

// planCommand is posnet recovery plan.
type planCommand struct {
	flags   *PlanFlags
	remote  *cli.Remote
	archive string // "" without --archive
}

func newPlanCommand() *cobra.Command {
	p := &planCommand{}
	cmd := &cobra.Command{
		Use:   "plan [--replace-all [DIRECTORY...]]",
		Short: "Create a recovery file for the remaining validators",
		Long: `Ask nodes about the end of the halted chain, and write a recovery file. This changes no node. Without --drop, the
command lists the validators that are missing.

Every node of --node must answer. The nodes of one owner are usually enough, because they hear the other validators.
If a node refuses the file, plan again with that node in --node, or with its 'posnet recovery report'.

Nothing final is lost if the remaining validators hold a third of the stake. Below that, --accept-loss is required.
With --archive, the command names the blocks of the backup that the plan would give up, and says how to keep them.

If no validator survives, --replace-all takes the new ones from the data directories or identity files that follow it,
or else from the nodes of --node.`,
		Example: `  posnet recovery plan --node http://10.0.0.1:8050,http://10.0.0.2:8050
  posnet recovery plan --node http://10.0.0.1:8050,http://10.0.0.2:8050 --drop ADDRESS --reason "Acme has closed"
  posnet recovery plan --accept-loss --replace-all new --archive s3://books/web`,
		Args: func(cmd *cobra.Command, args []string) error {
			if p.flags.replaceAll {
				return nil
			}
			return cobra.NoArgs(cmd, args)
		},
		RunE: p.run,
	}
	p.remote = addNodeFlags(cmd)
	p.flags = AddPlanFlags(cmd, "new validators")
	cmd.Flags().StringVar(&p.archive, "archive", "",
		"`URL` of the backup to compare the plan with: s3://BUCKET/PREFIX, or a directory")
	flagvalue.RefuseEmpty(cmd.Flag("archive"), "ask no backup")
	return cmd
}

func (p *planCommand) run(cmd *cobra.Command, args []string) error {
	facts, err := p.gather(cmd, args)
	if err != nil {
		return err
	}
	proposal, err := p.flags.Plan(cmd, facts)
	if err != nil {
		return err
	}

	if err := proposal.Write(cmd); err != nil {
		return err
	}
	if err := proposal.Show(cmd); err != nil {
		return err
	}
	for _, line := range nextOnMachines(proposal, facts.Succession.Heirs) {
		cmd.PrintErrln(terminal.Line(line))
	}
	proposal.Remind(cmd)
	return nil
}

// gather reads the identities of args, and asks the nodes and the archive.
func (p *planCommand) gather(cmd *cobra.Command, args []string) (facts Facts, err error) {
	facts.Succession.Heirs, err = readHeirs(args)
	if err != nil {
		return facts, err
	}

	namesNodes := cmd.Flag("node").Changed || cli.EnvironmentNamesNodes()
	asksNodes := namesNodes || len(p.flags.reportFiles) == 0
	if asksNodes {
		facts.Reports, err = askNodes(cmd, p.remote, p.flags.replaceAll || len(p.flags.replace) > 0)
		if err != nil {
			return facts, err
		}
	}
	if asksNodes && p.flags.replaceAll && len(args) == 0 {
		facts.Succession.Heirs, err = askHeirs(cmd, p.remote)
		if err != nil {
			return facts, err
		}
	}

	facts.Reports, err = p.flags.AddReportFiles(facts.Reports)
	if err != nil {
		return facts, err
	}
	facts.Backup = p.askArchive(cmd.Context(), highest(facts.Reports))
	return facts, nil
}

// readHeirs takes paths that are separate arguments, or have commas between them.
func readHeirs(args []string) (heirs []Heir, _ error) {
	for _, arg := range args {
		for path := range strings.SplitSeq(arg, ",") {
			heir, err := readHeir(path)
			if err != nil {
				return nil, fmt.Errorf("--replace-all: %w", err)
			}
			heirs = append(heirs, heir)
		}
	}
	return heirs, nil
}

// askArchive lists the archive of --archive, if there is one, for the chain of a report.
func (p *planCommand) askArchive(ctx context.Context, report *recovery.Report) Backup {
	b := Backup{
		Location: "of --archive", // until it is known that the URL has no secret
		IsSource: true, HowToRehearse: rehearseOnMachines,
		HowToAsk: "To compare, plan again with --archive and the URL of 'posnet archive write'.",
	}
	if p.archive == "" {
		return b
	}

	store, err := archivecmd.OpenBucket(p.archive)
	if err != nil {
		b.Err = err
		return b
	}
	b.Location = store.String()
	b.Survey, b.Err = survey(ctx, store, report.Genesis)

	restore := terminal.Command("posnet", "archive", "restore", terminal.Path(b.Location),
		"--genesis-hash", report.Genesis.String(), "--data-dir", "from-backup")
	b.HowToKeep = fmt.Sprintf(keepOnMachines, restore)
	if len(report.Records) > 0 {
		b.HowToKeep += "\nThe restore needs --recovery with the file of the chain's last recovery."
	}
	return b
}

// survey ends after [SurveyTimeout], also if a directory is on a mount that hangs.
func survey(ctx context.Context, store bucket.Bucket, genesis chain.Hash) (*progress.Survey, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, SurveyTimeout, fmt.Errorf("no answer within %s", SurveyTimeout))
	defer cancel()

	type result struct {
		survey *progress.Survey
		err    error
	}
	listed := make(chan result, 1)
	go func() {
		s, err := archive.SurveyChain(ctx, store, genesis)
		listed <- result{s, err}
	}()

	select {
	case r := <-listed:
		if r.err != nil {
			return nil, r.err
		}
		return r.survey, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// nextOnMachines says how the nodes adopt a file.
func nextOnMachines(p *Proposal, heirs []Heir) []string {
	adopt := terminal.Command("--recovery", terminal.Path(p.File))
	record := p.List.Newest()
	if len(record.Heirs) == 0 {
		return []string{
			"Next, send the file to every owner. Each restarts all its nodes, and 'posnet archive write', with " + adopt,
		}
	}

	lines := []string{"Next, keep the file with the backup's key. Stop each node, and start it with its other flags and " + adopt}
	for _, heir := range heirs {
		if heir.dataDir != "" && record.HasMember(heir.Address) {
			lines = append(lines, "  "+terminal.Command("posnet", "node", "--data-dir", terminal.Path(heir.dataDir))+" "+adopt)
		}
	}
	return append(lines, "Then 'posnet query status' shows when the chain pays again. "+
		"Start 'posnet archive write' with the same flag.")
}
