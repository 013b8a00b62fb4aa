// Package plugin is "kubectl posnet": posnet under the name kubectl-posnet. It runs kubectl to reach the cluster, because the program
// that runs validators must not link a Kubernetes client.
package plugin

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
)

// Select returns the plugin if program, the first word of the command line, names it, and otherwise the result of fallback.
func Select(program string, fallback func() *cobra.Command) *cobra.Command {
	if strings.TrimSuffix(strings.ToLower(filepath.Base(program)), ".exe") != "kubectl-posnet" {
		return fallback()
	}
	return newRoot(&cluster{run: runKubectl})
}

func newRoot(c *cluster) *cobra.Command {
	root := &cobra.Command{
		Use: "kubectl-posnet", Short: "Inspect posnet networks. NETWORK is optional if the namespace has only one.",
		Annotations:       map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl posnet"},
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true}, // its scripts would replace those of kubectl
	}
	c.flags.StringP("namespace", "n", "", "namespace of the network (default: that of the context)")
	c.flags.String("context", "", "kubeconfig context to use")
	c.flags.String("kubeconfig", "", "path to the kubeconfig file")
	root.PersistentFlags().AddFlagSet(&c.flags)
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
	root.AddCommand(newStatus(c), newLogs(c), doctor, draw)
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
	if pod == "" {
		if pod = cmp.Or(n.running...); pod == "" {
			return errors.New("no node is running: name a pod, or see " + c.hint("status", n.Metadata.Name))
		}
		cmd.PrintErrln("using pod " + pod)
	}
	if command[0] == "query" && n.Spec.API.TokenSecret != "" {
		command = append(command, "--api-token-file="+podTokenFile)
	}
	out, err := c.kubectl(cmd.Context(), slices.Concat([]string{"exec", pod, "--container=node", "--", "posnet"}, command, changed(cmd.LocalFlags()),
		[]string{"--output=" + c.output})...)
	if exit, ok := errors.AsType[*cli.ExitError](err); ok {
		exit.Answered = len(out) > 0
	}
	fmt.Fprintf(cmd.OutOrStdout(), "%s", out)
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

// cluster is a namespace that is reached through kubectl.
type cluster struct {
	run    func(ctx context.Context, stdout io.Writer, args []string) error
	flags  pflag.FlagSet // passed to every call
	output string
}

// runKubectl runs the kubectl on PATH. If it fails, the error has its exit code and its standard error.
func runKubectl(ctx context.Context, stdout io.Writer, args []string) error {
	var messages bytes.Buffer
	cmd := exec.CommandContext(ctx, "kubectl", args...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = stdout, &messages, time.Second
	err := cmd.Run()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		text, _, _ := strings.Cut(strings.TrimPrefix(messages.String(), "posnet: "), "\ncommand terminated with exit code")
		return cmp.Or[error](ctx.Err(), &cli.ExitError{Code: max(exit.ExitCode(), 1), Err: errors.New(cmp.Or(strings.TrimSpace(text), "kubectl: "+err.Error()))})
	}
	return err
}

func (c *cluster) kubectl(ctx context.Context, args ...string) ([]byte, error) {
	var out bytes.Buffer
	err := c.run(ctx, &out, append(changed(&c.flags), args...))
	return out.Bytes(), err
}

// hint returns a command of the plugin for the same cluster and namespace.
func (c *cluster) hint(args ...string) string {
	return "kubectl posnet " + cli.ShellCommand(append(args, changed(&c.flags)...)...)
}

// find returns the network that args names, or the only one if args is empty. If args names a pod, it also returns that name.
func (c *cluster) find(ctx context.Context, args []string) (found *network, pod string, err error) {
	var list struct{ Items []*network }
	out, err := c.kubectl(ctx, "get", "posnetworks.posnet.dev", "--output=json")
	if err = cmp.Or(err, json.Unmarshal(out, &list)); err != nil {
		return nil, "", fmt.Errorf("list networks: %w", err)
	}
	name, names := strings.TrimPrefix(strings.Join(args, ""), "pod/"), []string{}
	for _, n := range list.Items {
		healthy := 0
		for i, v := range n.Status.Validators {
			if n.Status.Validators[i].Pod = fmt.Sprintf("%s-%d", n.Metadata.Name, v.Ordinal); n.Status.Validators[i].Pod == name {
				found = n
			}
			if v.State == "Running" && v.Message == "" { // others may lag, such as while they join by snapshot
				n.running = slices.Insert(n.running, healthy, n.Status.Validators[i].Pod)
				healthy++
			} else if v.State == "Running" {
				n.running = append(n.running, n.Status.Validators[i].Pod)
			}
		}
		if n.Metadata.Name == name || name == "" && len(list.Items) == 1 {
			return n, "", nil
		}
		names = append(names, n.Metadata.Name)
	}
	switch {
	case len(names) == 0:
		err = errors.New("no network in this namespace: choose another with -n; 'kubectl get posnet -A' lists all networks")
	case name == "":
		err = fmt.Errorf("this namespace has several networks: name one of %s", strings.Join(names, ", "))
	case found == nil:
		err = fmt.Errorf("no network or pod %q in this namespace; its networks: %s", name, strings.Join(names, ", "))
	}
	return found, name, err
}

// network is what the plugin reads of a PoSNetwork. Importing api/v1alpha1 would link Kubernetes.
type network struct {
	Metadata struct {
		Name, Namespace string
		Generation      int64
	}
	Spec   struct{ API struct{ TokenSecret string } }
	Status struct {
		status
		ObservedGeneration int64
		Reason             string
	}
	running []string // pods, the healthy ones first
}
