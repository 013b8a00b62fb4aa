package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"

	"github.com/posnet/posnet/hack/localkube/internal/cleanup"
	"github.com/posnet/posnet/hack/localkube/internal/layout"
	"github.com/posnet/posnet/hack/localkube/internal/netplan"
	"github.com/posnet/posnet/hack/localkube/internal/preflight"
	"github.com/posnet/posnet/hack/localkube/internal/progress"
)

// Kill takes the power from a worker: no process can clean up, and no packet tells its peers. With disk, the worker also
// loses its volumes. Their PersistentVolumes and its Node stay.
func (c *Cluster) Kill(ctx context.Context, name string, disk bool) error {
	return c.onWorker(ctx, "kill", name, func(ctx context.Context, _ *progress.Step, l layout.Layout) error {
		if err := c.powerOff(ctx, l); err != nil || !disk {
			return err
		}
		if err := os.RemoveAll(l.Volumes()); err != nil {
			return fmt.Errorf("delete the volumes: %w", err)
		}
		return makeDirs(l.Volumes())
	})
}

// Start boots a worker that is off, and returns when its container runtime answers. Its node is ready a little later.
func (c *Cluster) Start(ctx context.Context, name string) error {
	return c.onWorker(ctx, "start", name, func(ctx context.Context, s *progress.Step, l layout.Layout) error {
		if _, err := supervisor(l); !errors.Is(err, ErrDown) {
			return err
		}
		// Servers and pods outlive a supervisor that has ended by itself.
		if err := c.powerOff(ctx, l); err != nil {
			return err
		}
		return c.boot(ctx, s, l)
	})
}

// Isolate drops all traffic between a worker and the rest of the cluster. Its processes continue.
func (c *Cluster) Isolate(ctx context.Context, name string) error {
	return c.onWorker(ctx, "isolate", name, func(ctx context.Context, _ *progress.Step, _ layout.Layout) error {
		return c.changeLink(ctx, "ip link set "+name+" down")
	})
}

// Reconnect undoes Isolate.
func (c *Cluster) Reconnect(ctx context.Context, name string) error {
	return c.onWorker(ctx, "reconnect", name, func(ctx context.Context, _ *progress.Step, _ layout.Layout) error {
		return c.changeLink(ctx, "ip link set "+name+" up")
	})
}

// onWorker takes one step on a worker of the running cluster, under the lock.
func (c *Cluster) onWorker(
	ctx context.Context, verb, name string, do func(context.Context, *progress.Step, layout.Layout) error,
) error {
	plan, err := c.plan()
	if err != nil {
		return err
	}
	if len(plan.Workers) == 0 {
		return errors.New("the local cluster has one machine: remove it, and start one with localkube up --machines 4")
	}
	if _, ok := plan.Machine(name); !ok || name == "" {
		return fmt.Errorf("%q is no worker: there are machine-1 to machine-%d", name, len(plan.Workers))
	}

	unlock, err := lock(ctx, c.Report)
	if err != nil {
		return err
	}
	defer unlock()
	return c.Report.Step(ctx, verb+" "+name, func(ctx context.Context, s *progress.Step) error {
		return do(ctx, s, c.Layout.Of(name))
	})
}

// startWorkers adds the workers to a control plane that is ready, and waits for their nodes.
func (c *Cluster) startWorkers(ctx context.Context, plan netplan.Plan) error {
	// A kubelet may give its node this taint, but not this label.
	client, err := c.api(plan)
	if err != nil {
		return err
	}
	role := map[string]any{"metadata": map[string]any{"labels": map[string]string{layout.ControlPlane: ""}}}
	if err := client.Send(ctx, http.MethodPatch, "/api/v1/nodes/"+layout.NodeName, role); err != nil {
		return fmt.Errorf("label the node of the control plane: %w", err)
	}

	for _, m := range plan.Workers {
		boot := func(ctx context.Context, s *progress.Step) error { return c.boot(ctx, s, c.Layout.Of(m.Name)) }
		if err := c.Report.Step(ctx, "start "+m.Name, boot); err != nil {
			return err
		}
	}
	return c.Report.Step(ctx, "wait for the workers", func(ctx context.Context, s *progress.Step) error {
		for _, m := range plan.Workers {
			ready := func(ctx context.Context) error { return client.NodeReady(ctx, m.Name) }
			if err := await(ctx, s, c.Layout.Of(m.Name), nil, "kubelet", ready); err != nil {
				return err
			}
		}
		return nil
	})
}

// boot starts the servers of a worker, and waits for its container runtime.
func (c *Cluster) boot(ctx context.Context, s *progress.Step, l layout.Layout) error {
	plan, err := c.plan()
	if err != nil {
		return err
	}
	alive, err := c.launch(ctx, l, plan)
	if err != nil {
		return err
	}
	return await(ctx, s, l, alive, "containerd", func(ctx context.Context) error { return loadPause(ctx, l) })
}

// powerOff removes a worker's link before it ends the processes, whose connections the kernel would otherwise close.
func (c *Cluster) powerOff(ctx context.Context, l layout.Layout) error {
	if err := c.changeLink(ctx, "ip link delete "+l.Worker); err != nil {
		return err
	}
	return cleanup.PowerOff(l)
}

// changeLink runs a command on the link of a worker, unless the worker is off and has none.
func (c *Cluster) changeLink(ctx context.Context, command string) error {
	err := c.atBridge(ctx, command)
	if err != nil && strings.Contains(err.Error(), "Cannot find device") {
		return nil
	}
	return err
}

// atBridge runs commands in the network namespace of the control plane, which has the bridge.
func (c *Cluster) atBridge(ctx context.Context, commands ...string) error {
	pid, err := supervisor(c.Layout)
	if err != nil {
		return err
	}
	nsenter, err := preflight.Find("nsenter")
	if err != nil {
		return err
	}

	for _, command := range commands {
		args := append([]string{nsenter, "--target", strconv.Itoa(pid), "--net", "--"}, strings.Fields(command)...)
		if err := run(ctx, args); err != nil {
			return err
		}
	}
	return nil
}
