// Package recoverycmd is posnet recovery, with which owners continue a chain that has lost its quorum. Package recovery
// makes the record. This package asks the nodes, reads and writes the files, and explains the result. The kubectl plugin
// uses [PlanFlags], [Show] and [WriteReports] with the reports of its pods.
package recoverycmd

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/recovery"
)

// NewCommand returns posnet recovery.
func NewCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "recovery",
		Short: "Continue a chain that has lost a third of its stake",
		Long: `Continue a chain that has halted because validators with a third of the stake or more are permanently lost.

  1. One owner writes a recovery file with 'posnet recovery plan', and sends it to the others.
  2. Each owner reads it with 'posnet recovery show', and compares the fingerprint over another channel.
  3. Each owner restarts its nodes with 'posnet node --recovery FILE', and 'posnet archive write' with the same flag.

The same chain continues once every remaining validator has adopted the file. An adoption cannot be undone, so if the
validators can come back with their data, wait for them. Delete nothing. The runbook is docs/recovery.md.`,
		Example: "  posnet recovery plan --node http://10.0.0.1:8050\n  posnet recovery show recovery.json",
	}
	cmd.AddCommand(newPlanCommand(), newShowCommand(), newReportCommand())
	return cmd
}

func newShowCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "show FILE",
		Short: "Show the contents and fingerprint of a recovery file",
		Long: `Show the contents and fingerprint of a recovery file. No node is asked. Anyone can write such a file, so compare
the fingerprint with the other owners over another channel before you adopt it.`,
		Example: "  posnet recovery show recovery.json\n  posnet recovery show recovery.json -o json",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			list, err := recovery.ReadFile(args[0])
			if err != nil {
				return err
			}
			return Show(cmd, list)
		},
	}
	cli.AddOutputFlag(cmd, new(string))
	return cmd
}

func newReportCommand() *cobra.Command {
	var out string
	cmd := &cobra.Command{
		Use:   "report",
		Short: "Report the state of your nodes to the owner who plans a recovery",
		Long: `Write what each node of --node knows about the end of the chain. The owner who plans passes the file to
'posnet recovery plan --report'. It holds validators, their stakers and votes, but no transaction and no secret.`,
		Example: "  posnet recovery report --node http://10.0.0.1:8050,http://10.0.0.2:8050 --out acme-report.json",
		Args:    cobra.NoArgs,
	}
	remote := addNodeFlags(cmd)
	cmd.Flag("output").Hidden = true // it writes a file
	cli.PathVar(cmd.Flags(), &out, "out", "report.json", "`file` to write, or - for standard output")

	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if cmd.Flag("output").Changed {
			return errors.New("--output: a report is always JSON; --out names its file")
		}
		reports, err := askNodes(cmd, remote, true)
		if err != nil {
			return err
		}
		if out == "-" {
			return PrintReports(cmd.OutOrStdout(), reports)
		}
		if err := WriteReports(out, reports); err != nil {
			return err
		}
		return cli.Printf(cmd.OutOrStdout(), "%s: the reports of %s; send it to the owner who plans",
			out, cli.Plural(len(reports), "node"))
	}
	return cmd
}
