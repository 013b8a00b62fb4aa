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
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
)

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
