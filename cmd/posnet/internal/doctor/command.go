package doctor

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/nodecmd"
	"github.com/posnet/posnet/node"
)

// firstProcess has the command line of process 1, which in a container is the node.
const firstProcess = "/proc/1/cmdline"

// NewCommand returns posnet doctor.
func NewCommand() *cobra.Command {
	cfg := node.DefaultConfig()
	s := nodecmd.Settings{Log: io.Discard}
	var output string
	var timeout time.Duration
	var repair bool
	cmd := &cobra.Command{
		Use:   "doctor",
		Short: "Check whether this machine or pod can run a node",
		Long: `Check the machine, or the container, of a node before its first start and while it runs: its ports and addresses, the names of its
seeds, the seeds themselves, the clock, disk, memory, keys, tokens, genesis and blocks. Each line is ok, a warning or a fault,
with what was measured; the line below it says how to fix it. The exit code is 1 if there is a fault.

It takes the flags, the environment and the settings file of 'posnet node'. In a container whose first process is the node, it
uses the flags of that node. It changes nothing, unless --repair is given. If POSNET_CONNECTION_DIR is set, it also checks
that commands can reach a node with it. On a machine without a node, the report begins with that connection.`,
		Example: `  posnet doctor --data-dir n0 --genesis genesis.json --peers 127.0.0.1:8050     # as the node will be started
  kubectl exec web-0 -- posnet doctor`,
		Args: cobra.NoArgs,
	}
	flags := pflag.NewFlagSet("node", pflag.ContinueOnError)
	s.AddFlags(flags, &cfg)
	flags.VisitAll(func(f *pflag.Flag) { f.Hidden = f.Name != "config" && f.Name != "data-dir" }) // posnet node --help shows them
	cmd.Flags().AddFlagSet(flags)
	cmd.Flags().DurationVar(&timeout, "timeout", 10*time.Second, "how long all checks may take together")
	cmd.Flags().BoolVar(&repair, "repair", false, "have a node in a pod that reports DataDamaged fetch its data again from the others; its keys and sign-state stay")
	cli.AddOutputFlag(cmd, &output)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		flags.SetNormalizeFunc(cmd.Flags().GetNormalizeFunc())
		if err := takeFlags(flags, firstProcess); err != nil {
			return err
		}
		if err := s.Load(cmd, flags, &cfg); err != nil {
			return err
		}
		if err := cfg.Check(); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(cmd.Context(), timeout)
		defer cancel()
		s := newSubject(ctx, local(), &cfg)
		if repair {
			if err := s.repair(); err != nil {
				return err
			}
			cmd.Println("the node fetches its data again: posnet query status shows how far it is")
			return nil
		}
		if output != "json" && isOnlyClient(&cfg) {
			return reportToClient(cmd, s)
		}
		found := newReport(examine(s, slices.Concat(checks, connectionChecks())))
		if err := cli.Render(cmd.OutOrStdout(), output, found, show); err != nil {
			return err
		}
		return found.err()
	}
	return cmd
}

// takeFlags copies the flags of the node whose command line is in a file, except those that were given. Without such a file or node it does
// nothing.
func takeFlags(flags *pflag.FlagSet, file string) error {
	b, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, os.ErrNotExist) && !errors.Is(err, os.ErrPermission) {
		return fmt.Errorf("read the flags of the node: %w", err)
	}
	args := strings.Split(strings.TrimSuffix(string(b), "\x00"), "\x00")
	if len(args) < 2 || filepath.Base(args[0]) != "posnet" || args[1] != "node" {
		return nil
	}
	given := map[string]bool{}
	flags.VisitAll(func(f *pflag.Flag) { given[f.Name] = f.Changed })
	return flags.ParseAll(args[2:], func(f *pflag.Flag, value string) error {
		if given[f.Name] {
			return nil
		}
		return flags.Set(f.Name, value)
	})
}

// report is the result of all checks.
type report struct {
	Result Result    `json:"result"` // the worst of them
	Checks []Finding `json:"checks"`
}

func newReport(all []Finding) *report { return &report{worst(all).Result, all} }

// err is nil unless there is a fault.
func (r *report) err() error {
	n := 0
	for _, f := range r.Checks {
		if f.Result == Fault {
			n++
		}
	}
	if n == 0 {
		return nil
	}
	return &cli.ExitError{Code: 1, Answered: true, Err: fmt.Errorf("%s found: the line below each has the fix", cli.Plural(n, "fault"))}
}

// show writes a line for each check, and below it what to do.
func show(w io.Writer, r *report) {
	for _, f := range r.Checks {
		cli.Row(w, f.Result, f.Check, f.Found)
		if f.Do != "" {
			cli.Row(w, "", "", "-> "+f.Do)
		}
	}
}
