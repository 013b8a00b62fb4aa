// Package plugin is "kubectl posnet": posnet under the name kubectl-posnet. It runs kubectl to reach the cluster, because the program
// that runs validators must not link a Kubernetes client.
package plugin

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/pkg/program/terminal"
	"github.com/posnet/posnet/pkg/telemetry"
)

// Select returns the plugin if program, the first word of the command line, names it, and otherwise the result of fallback.
func Select(program string, fallback func() *cobra.Command) *cobra.Command {
	if strings.TrimSuffix(strings.ToLower(filepath.Base(program)), ".exe") != "kubectl-posnet" {
		return fallback()
	}
	return newRoot(&cluster{run: runKubectl, feed: feedKubectl, atTerminal: telemetry.IsTerminal(os.Stdout)})
}

// defaultTimeout is longer than that of the commands in a pod, whose errors are more precise.
const defaultTimeout = 90 * time.Second

func newRoot(c *cluster) *cobra.Command {
	root := &cobra.Command{
		Use: "kubectl-posnet", Short: "Inspect, save and recover posnet networks. NETWORK is optional if the namespace has only one.",
		Annotations:       map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl posnet"},
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true}, // its scripts would replace those of kubectl
	}
	c.flags.StringP("namespace", "n", "", "namespace of the network (default: that of the context)")
	c.flags.String("context", "", "kubeconfig context to use")
	cli.PathVar(&c.flags, new(string), "kubeconfig", "", "kubeconfig `file` to use")
	root.PersistentFlags().AddFlagSet(&c.flags)
	root.PersistentFlags().DurationVar(&c.timeout, "timeout", defaultTimeout, "how long each call of kubectl may take")
	cli.AddOutputFlag(root, &c.output)
	doctor := &cobra.Command{
		Use: "doctor [NETWORK | POD]", Short: "Run posnet doctor in a pod, and exit with its exit code",
		Example: "  kubectl posnet doctor web-2", Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return c.delegate(cmd, args, "doctor") },
	}
	draw := &cobra.Command{
		Use: "draw HEIGHT [NETWORK | POD]", Short: "Show who won the lottery of a block, and why",
		Example: "  kubectl posnet draw 7", Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			return c.delegate(cmd, args[1:], "query", "draw", args[0])
		},
	}
	draw.Flags().Uint64("round", 0, "another `round` of that height")
	root.AddCommand(newStatus(c), newLogs(c), doctor, draw, newRecovery(c), newSave(c), newRestore(c), newOpen(c))
	root.InitDefaultHelpFlag() // or cobra takes the word after --help for its value
	return cli.Complete(root)
}

// podTokenFile is where the operator mounts spec.api.tokenSecret. A token on the command line would be in the cluster's audit log.
const podTokenFile = "/etc/posnet/api-token/token" //nolint:gosec // a path

// delegate runs a posnet command with the flags of cmd in the named pod, or else in a running one.
func (c *cluster) delegate(cmd *cobra.Command, name []string, command ...string) error {
	n, pod, err := c.find(cmd.Context(), name)
	if err != nil {
		return err
	}
	if reason := n.Status.brokenChain(); reason != "" { // one node cannot tell
		cmd.PrintErrln("the network reports " + reason + ": keep every volume, and see " + c.hint("status", n.Metadata.Name))
	}
	if pod == "" {
		running := n.runningPods()
		if len(running) == 0 {
			return errors.New("no node is running: name a pod, or see " + c.hint("status", n.Metadata.Name))
		}
		pod = running[0]
		cmd.PrintErrln("using pod " + pod)
	}

	if command[0] == "query" && n.Spec.API.TokenSecret != "" {
		command = append(command, "--api-token-file="+podTokenFile)
	}
	inPod := []string{"exec", pod, "--container=node", "--", "posnet"}
	args := slices.Concat(inPod, command, changed(cmd.LocalFlags()), []string{"--output=" + c.output})

	out, err := c.kubectl(cmd.Context(), args...)
	if exit, ok := errors.AsType[*cli.ExitError](err); ok {
		exit.Answered = len(out) > 0
	}
	if err != nil && len(out) == 0 && !slices.Contains(n.runningPods(), pod) {
		return fmt.Errorf("%w; the node in %s may not be running: see %s", err, pod, c.kubectlCommand("describe", "pod", pod))
	}

	escape := terminal.Lines // the pod may run a release that escapes nothing
	if c.output == "json" {
		escape = terminal.JSON
	}
	fmt.Fprint(cmd.OutOrStdout(), escape(string(out)))
	return err
}

// changed returns the flags that the user set, as arguments for another program.
func changed(flags *pflag.FlagSet) (args []string) {
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Changed {
			args = append(args, "--"+f.Name+"="+f.Value.String())
		}
	})
	return args
}
