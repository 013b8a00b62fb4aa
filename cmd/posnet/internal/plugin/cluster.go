package plugin

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// cluster is a namespace that is reached through kubectl.
type cluster struct {
	run    func(ctx context.Context, stdout io.Writer, args []string) error
	feed   func(ctx context.Context, stdin io.Reader, stdout io.Writer, args []string) error // run, with an input
	flags  pflag.FlagSet                                                                     // passed to every call
	output string

	namespace  string        // of the network that was found; empty before that
	timeout    time.Duration // of each call, except those that follow a log
	atTerminal bool          // standard output is a terminal
}

// runKubectl runs the kubectl on PATH. If it fails, the error has its exit code and its standard error.
func runKubectl(ctx context.Context, stdout io.Writer, args []string) error {
	return feedKubectl(ctx, nil, stdout, args)
}

// feedKubectl is runKubectl with a standard input, which may be nil.
func feedKubectl(ctx context.Context, stdin io.Reader, stdout io.Writer, args []string) error {
	var messages bytes.Buffer
	cmd := exec.CommandContext(ctx, "kubectl", args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = stdin, stdout, &messages, time.Second
	err := cmd.Run()
	exit, ok := errors.AsType[*exec.ExitError](err)
	if !ok {
		return err
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}

	// Remove the prefix of posnet in the pod, and the line that kubectl exec appends.
	text := strings.TrimPrefix(messages.String(), "posnet: ")
	text, _, _ = strings.Cut(text, "\ncommand terminated with exit code")
	text = cmp.Or(strings.TrimSpace(text), "kubectl: "+err.Error())
	return &cli.ExitError{Code: max(exit.ExitCode(), 1), Err: kubectlError(text, args)}
}

// kubectlError returns the message of kubectl, unless that repeats the name of a missing kubeconfig, which has credentials.
func kubectlError(message string, args []string) error {
	setting, files := "KUBECONFIG", filepath.SplitList(os.Getenv("KUBECONFIG"))
	for _, arg := range args {
		if file, ok := strings.CutPrefix(arg, "--kubeconfig="); ok {
			setting, files = "--kubeconfig", []string{file}
		}
	}

	for _, file := range files {
		name := strings.TrimSpace(file)
		//nolint:gosec // users name their own files
		if _, err := os.Stat(file); err != nil && name != "" && strings.Contains(message, name) {
			return fmt.Errorf("%s: %w", setting, terminal.HideSecret(err))
		}
	}
	return errors.New(message)
}

func (c *cluster) runBounded(ctx context.Context, stdout io.Writer, args []string) error {
	return c.bounded(ctx, func(ctx context.Context) error { return c.run(ctx, stdout, args) })
}

// bounded stops a call after --timeout. kubectl itself waits forever for an API server or a kubelet that does not answer.
func (c *cluster) bounded(ctx context.Context, call func(context.Context) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, c.timeout,
		fmt.Errorf("kubectl got no answer within --timeout %s", c.timeout))
	defer cancel()

	err := call(ctx)
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

func (c *cluster) kubectl(ctx context.Context, args ...string) ([]byte, error) {
	var out bytes.Buffer
	err := c.runBounded(ctx, &out, append(changed(&c.flags), args...))
	return out.Bytes(), err
}

// kubectlJSON decodes the output of a call of kubectl.
func (c *cluster) kubectlJSON(ctx context.Context, into any, args ...string) error {
	out, err := c.kubectl(ctx, args...)
	if err != nil {
		return err
	}
	return json.Unmarshal(out, into)
}

// hint returns a command of the plugin for the same cluster and namespace.
func (c *cluster) hint(args ...string) string {
	return c.kubectlCommand(append([]string{"posnet"}, args...)...)
}

// kubectlCommand returns a command of kubectl for the same cluster and namespace. It names the namespace even if that
// came from the context, which may differ where the command is pasted.
func (c *cluster) kubectlCommand(args ...string) string {
	if c.namespace != "" && !c.flags.Changed("namespace") {
		args = append(slices.Clip(args), "--namespace="+c.namespace)
	}
	return "kubectl " + terminal.Command(append(args, changed(&c.flags)...)...)
}

// isForbidden reports whether the API server has refused a call for lack of a permission. The exit code of kubectl does
// not tell.
func isForbidden(err error) bool {
	return err != nil && strings.Contains(err.Error(), " is forbidden: User ")
}

// explainForbidden adds to such a refusal what the user must be allowed to do. Other errors stay as they are.
func explainForbidden(err error, needs string) error {
	if !isForbidden(err) {
		return err
	}
	return fmt.Errorf("%w; you need the permission to %s in this namespace, which the role edit has", err, needs)
}

// find returns the network that args names, or the only one if args is empty. If args names a pod, it also returns
// that name.
func (c *cluster) find(ctx context.Context, args []string) (n *network, pod string, err error) {
	networks, err := c.listNetworks(ctx)
	if err != nil {
		return nil, "", err
	}
	n, pod, err = choose(networks, strings.TrimPrefix(strings.Join(args, ""), "pod/"))
	if len(networks) == 0 {
		err = fmt.Errorf("%w; to list all networks, run %s", err, c.kubectlCommand("get", "posnet", "-A"))
	}
	return n, pod, err
}

// findWhole is find for commands that concern all pods of a network.
func (c *cluster) findWhole(ctx context.Context, args []string) (*network, error) {
	n, pod, err := c.find(ctx, args)
	if err != nil {
		return nil, explainForbidden(err, "list posnetworks")
	}
	if pod != "" {
		return nil, fmt.Errorf("%s is a pod: name its network, %s", pod, n.Metadata.Name)
	}
	return n, nil
}

// listNetworks returns the networks of the namespace, with the name of each validator's pod filled in.
func (c *cluster) listNetworks(ctx context.Context) ([]*network, error) {
	var list struct{ Items []*network }
	if err := c.kubectlJSON(ctx, &list, "get", "posnetworks.posnet.dev", "--output=json"); err != nil {
		return nil, fmt.Errorf("list networks: %w", err)
	}

	for _, n := range list.Items {
		c.namespace = n.Metadata.Namespace
		for i, v := range n.Status.Validators {
			n.Status.Validators[i].Pod = fmt.Sprintf("%s-%d", n.Metadata.Name, v.Ordinal)
		}
	}
	return list.Items, nil
}

// choose returns the network that has this name, or else the one with a pod of this name, and that pod. An empty name
// stands for the only network.
func choose(networks []*network, name string) (found *network, pod string, err error) {
	var names []string
	for _, n := range networks {
		names = append(names, n.Metadata.Name)
	}

	switch {
	case len(networks) == 0:
		return nil, "", errors.New("no network in this namespace: choose another with -n")
	case name == "" && len(networks) == 1:
		return networks[0], "", nil
	case name == "":
		return nil, "", fmt.Errorf("this namespace has several networks: name one of %s", strings.Join(names, ", "))
	}

	if i := slices.Index(names, name); i >= 0 {
		return networks[i], "", nil
	}
	for _, n := range networks {
		if n.hasPod(name) {
			return n, name, nil
		}
	}
	return nil, "", fmt.Errorf("no network or pod %q in this namespace; its networks: %s", name, strings.Join(names, ", "))
}

// Values in the status of a PoSNetwork that the operator defines, not the node.
const (
	reasonStopped    = "Stopped"     // of a network that runs no pods
	stateUnreachable = "Unreachable" // of a validator whose node does not answer
	statePending     = "Pending"     // of a validator without a running pod
)

// network is what the plugin reads of a PoSNetwork. Importing api/v1alpha1 would link Kubernetes.
type network struct {
	Metadata struct {
		Name, Namespace string
		Generation      int64
		Annotations     map[string]string
	}
	Spec struct {
		API           struct{ TokenSecret string }
		Recovery      struct{ ConfigMap, Fingerprint string }
		Validators    declaredStakes
		Join, Peering *struct{}
		Backup        *struct{}
	}
	Status struct {
		status
		ObservedGeneration int64
		Reason             string
		GenesisHash        string
		Treasury           string
		HeightTime         time.Time
	}
}

func (n *network) hasPod(name string) bool {
	for _, v := range n.Status.Validators {
		if v.Pod == name {
			return true
		}
	}
	return false
}

// runningPods lists the pods whose nodes run. Those with a message come last: they may lag, such as while they join by
// snapshot.
func (n *network) runningPods() []string {
	var healthy, lagging []string
	for _, v := range n.Status.Validators {
		if v.State != api.StateRunning {
			continue
		}
		if v.Message == "" {
			healthy = append(healthy, v.Pod)
		} else {
			lagging = append(lagging, v.Pod)
		}
	}
	return slices.Concat(healthy, lagging)
}
