// Package cluster starts, looks at and ends the machine's local cluster.
//
// Up is a fixed row of steps, each shown with its time: find out whether it can work, install what is missing, clear what a
// killed run left, write configuration, start the supervisor in its namespaces, wait until the node is ready and names resolve.
// It keeps nothing from one run to the next but the installed programs; a cluster is either healthy, and then Up leaves it alone,
// or it is replaced.
package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"syscall"

	"github.com/posnet/posnet/hack/localkube/internal/kubeapi"
	"github.com/posnet/posnet/hack/localkube/internal/layout"
	"github.com/posnet/posnet/hack/localkube/internal/netplan"
	"github.com/posnet/posnet/hack/localkube/internal/proc"
	"github.com/posnet/posnet/hack/localkube/internal/progress"
	"github.com/posnet/posnet/hack/localkube/internal/supervise"
)

// Cluster is the local cluster of this machine, as used from one repository.
type Cluster struct {
	Layout layout.Layout
	Source string // hack/localkube, where binaries are built from
	Report *progress.Reporter

	// EnforceOwnerReferences applies to a cluster that Up starts; see [render.Input].
	EnforceOwnerReferences bool
}

// ErrDown says that no cluster runs.
var ErrDown = errors.New("the local cluster is not running: start it with localkube up")

// tryLock keeps two commands from changing the cluster at once. An abstract socket leaves nothing on the disk and is let go by the
// kernel however the process ends. It returns nil if another command holds the lock.
func tryLock() (unlock func(), err error) {
	l, err := net.Listen("unix", "@posnet-localkube-lock")
	if errors.Is(err, syscall.EADDRINUSE) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("take the lock of the cluster: %w", err)
	}
	return func() { l.Close() }, nil
}

// lock takes the lock as soon as no other command holds it.
func lock(ctx context.Context, report *progress.Reporter) (unlock func(), err error) {
	err = report.Await(ctx, "wait for another localkube", func() (bool, error) {
		unlock, err = tryLock()
		return unlock != nil, err
	})
	return unlock, err
}

// plan returns the addresses of the cluster that was started last.
func (c *Cluster) plan() (netplan.Plan, error) {
	config, err := supervise.Load(c.Layout.Supervisor())
	if errors.Is(err, os.ErrNotExist) {
		return netplan.Plan{}, ErrDown
	}
	return config.Plan, err
}

// supervisor returns the process that holds the namespaces of a machine; ErrDown if the machine is off.
func supervisor(l layout.Layout) (pid int, err error) {
	record, err := proc.Load(l.Processes())
	if err != nil {
		return 0, err
	}
	if record.Supervisor.PID == 0 || !record.Supervisor.Alive() {
		return 0, ErrDown
	}
	return record.Supervisor.PID, nil
}

// api returns a client with all rights, for starting and for looking.
func (c *Cluster) api(plan netplan.Plan) (*kubeapi.Client, error) {
	return kubeapi.New(plan.Server(), c.Layout.PKI("ca.crt"), c.Layout.PKI("bootstrap.crt"), c.Layout.PKI("bootstrap.key"))
}

// FindSource returns hack/localkube of the repository that dir is in, and that repository.
func FindSource(dir string) (source, repo string, err error) {
	dir, err = filepath.Abs(dir)
	if err != nil {
		return "", "", fmt.Errorf("find the current directory: %w", err)
	}
	for at := dir; ; at = filepath.Dir(at) {
		source := filepath.Join(at, "hack", "localkube")
		if _, err := os.Stat(filepath.Join(source, "kube", "go.mod")); err == nil {
			return source, at, nil
		}
		if at == filepath.Dir(at) {
			return "", "", fmt.Errorf("%s is not inside a posnet repository: change into one, or give --repo", dir)
		}
	}
}
