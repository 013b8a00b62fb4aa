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
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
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
	cmd := exec.CommandContext(ctx, "kubectl", args...) //nolint:gosec // the arguments are the user's own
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
		for i, v := range n.Status.Validators {
			if n.Status.Validators[i].Pod = fmt.Sprintf("%s-%d", n.Metadata.Name, v.Ordinal); n.Status.Validators[i].Pod == name {
				found = n
			}
			if v.State == "Running" {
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
	Status struct {
		status
		ObservedGeneration int64
	}
	running []string // pods
}

// status is the output of the command. Fields that the resource's status also has keep their names and units.
type status struct {
	Name       string `json:"name"`
	Namespace  string `json:"namespace"`
	Height     uint64 `json:"height"`
	LiveFrom   string `json:"liveFrom,omitempty"`  // the pod that reported height and shares
	LiveError  string `json:"liveError,omitempty"` // why they are the operator's last record instead
	Conditions []struct {
		Type    string    `json:"type"`
		Status  string    `json:"status"`
		Reason  string    `json:"reason"`
		Message string    `json:"message"`
		Since   time.Time `json:"lastTransitionTime"`
	} `json:"conditions,omitempty"`
	Validators []struct {
		Pod     string        `json:"pod"`
		Ordinal int           `json:"ordinal"`
		Address chain.Address `json:"address,omitzero"`
		Stake   string        `json:"stake,omitempty"`
		Share   string        `json:"share,omitempty"`
		State   string        `json:"state"`
		Message string        `json:"message,omitempty"`
	} `json:"validators,omitempty"`
	Next []string `json:"next,omitempty"`
}

// notable lists the conditions that status explains, as type=status. The others repeat these or are healthy.
var notable = []string{"Available=False", "Progressing=True", "Degraded=True", "FaultTolerant=False", "StakeSynced=False", "StorageSynced=False"}

func newStatus(c *cluster) *cobra.Command {
	return &cobra.Command{
		Use: "status [NETWORK]", Short: "Show height, shares, changes in progress and what to do next",
		Example: "  kubectl posnet status -n posnet-demo", Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			n, _, err := c.find(cmd.Context(), args)
			if err != nil {
				return err
			}
			s, pods := &n.Status.status, n.running
			s.Name, s.Namespace, s.Next, s.LiveError = n.Metadata.Name, n.Metadata.Namespace, c.nextSteps(n), "no node is running"
			for i := 0; i < min(len(pods), 3) && s.LiveFrom == ""; i++ { // limits the wait in a large network that is unreachable
				c.refresh(cmd.Context(), s, pods[i])
			}
			return cli.Render(cmd.OutOrStdout(), c.output, s, showStatus)
		},
	}
}

// refresh reads height and shares from a pod, because the operator's record can be five minutes old.
func (c *cluster) refresh(ctx context.Context, s *status, pod string) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	var live api.Validators
	out, err := c.kubectl(ctx, "exec", pod, "--container=node", "--", "posnet", "query", "validators", "--output=json")
	if err = cmp.Or(err, json.Unmarshal(out, &live)); err != nil {
		s.LiveError = pod + ": " + err.Error()
		return
	}
	s.Height, s.LiveFrom, s.LiveError = max(live.Height, 1)-1, pod, "" // the set is that of the next block
	for i, v := range s.Validators {
		if at := slices.IndexFunc(live.Validators, func(l api.Validator) bool { return l.Address == v.Address }); at >= 0 {
			s.Validators[i].Stake, s.Validators[i].Share = chain.FormatPOS(uint64(live.Validators[at].Stake)), live.Validators[at].Share+"%"
		}
	}
}

func (c *cluster) nextSteps(n *network) (steps []string) {
	if n.Status.ObservedGeneration < n.Metadata.Generation {
		steps = append(steps, "wait for the operator to read the spec; if it does not, see docs/troubleshooting.md#posnetoperatordown")
	}
	for _, k := range n.Status.Conditions {
		step := "see docs/troubleshooting.md#" + strings.ToLower(k.Reason)
		if (slices.Contains(notable, k.Type+"="+k.Status) || k.Reason == "NoAPI") && !slices.Contains(steps, step) {
			steps = append(steps, step)
		}
	}
	for _, v := range n.Status.Validators {
		if v.State == "Unreachable" || v.State == "Stopped" {
			return append(steps, c.hint("logs", v.Pod), c.hint("doctor", v.Pod))
		}
	}
	return steps
}

func showStatus(w io.Writer, s *status) {
	cli.Row(w, "network", s.Namespace+"/"+s.Name)
	cli.Row(w, "height", fmt.Sprintf("%d, from %s", s.Height, cmp.Or(s.LiveFrom, "the operator's last record ("+s.LiveError+")")))
	for _, k := range s.Conditions {
		if k.Type == "Ready" || k.Type == "Progressing" || slices.Contains(notable, k.Type+"="+k.Status) {
			cli.Row(w, k.Type, fmt.Sprintf("%s (%s) since %s\n\t  %s", k.Status, k.Reason, cli.Time(k.Since), k.Message))
		}
	}
	cli.Row(w, "\nPOD", "VALIDATOR", "STAKE", "SHARE", "STATE")
	for _, v := range s.Validators {
		cli.Row(w, v.Pod, cli.Short(v.Address), cmp.Or(v.Stake, "0")+" POS", cmp.Or(v.Share, "-"), strings.TrimSuffix(v.State+": "+v.Message, ": "))
	}
	cli.Row(w, "\nnext", cmp.Or(strings.Join(s.Next, "\n\t"), "no action needed"))
}
