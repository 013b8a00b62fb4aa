package cluster

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/posnet/posnet/hack/localkube/internal/layout"
	"github.com/posnet/posnet/hack/localkube/internal/netplan"
	"github.com/posnet/posnet/hack/localkube/internal/render"
	"github.com/posnet/posnet/hack/localkube/internal/supervise"
)

func TestTheSourceIsFoundFromAnywhereInTheRepository(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	deep := filepath.Join(root, "node", "chain")
	for _, dir := range []string{deep, filepath.Join(root, "hack", "localkube", "kube")} {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(root, "hack", "localkube", "kube", "go.mod"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{root, deep, filepath.Join(root, "hack", "localkube")} {
		source, repo, err := FindSource(dir)
		if err != nil || repo != root || source != filepath.Join(root, "hack", "localkube") {
			t.Errorf("from %s: %s, %s, %v", dir, source, repo, err)
		}
	}
	if _, _, err := FindSource(t.TempDir()); err == nil || !strings.Contains(err.Error(), "--repo") {
		t.Errorf("outside of a repository: error %v, want one naming --repo", err)
	}
}

func TestTrouble(t *testing.T) {
	t.Parallel()
	well := Status{Servers: []Server{{Name: "etcd", PID: 1}}}
	if !well.Healthy() || !strings.Contains(well.String(), "healthy: node ready") {
		t.Errorf("a healthy cluster is shown as\n%s", well)
	}
	for name, c := range map[string]struct {
		status Status
		want   string
	}{
		"a dead server": {Status{Servers: []Server{{Name: "etcd"}}}, "etcd does not run"},
		"a sick node":   {Status{Node: "no network"}, "no network"},
		"silent DNS":    {Status{DNS: "timeout"}, "timeout"},
	} {
		if c.status.Healthy() || c.status.Trouble() != c.want || !strings.Contains(c.status.String(), "not healthy: "+c.want) {
			t.Errorf("%s: trouble %q, shown as\n%s", name, c.status.Trouble(), c.status)
		}
	}
}

func TestTwoCommandsCannotChangeTheClusterAtOnce(t *testing.T) {
	// Not parallel: the lock is the machine's.
	unlock, err := tryLock()
	if err != nil {
		t.Fatal(err)
	}
	if unlock == nil {
		t.Skip("a cluster is being started or ended on this machine")
	}
	if second, err := tryLock(); second != nil || err != nil {
		t.Errorf("the lock can be taken twice (%v)", err)
	}
	unlock()
	again, err := tryLock()
	if again == nil || err != nil {
		t.Fatalf("the lock cannot be taken again: %v", err)
	}
	again()
}

func TestWithoutAClusterEverythingSaysSo(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c := &Cluster{Layout: layout.Layout{State: filepath.Join(dir, "s"), Run: filepath.Join(dir, "r"), Home: filepath.Join(dir, "h")}}
	if _, err := c.Status(t.Context()); !errors.Is(err, ErrDown) {
		t.Errorf("status: %v", err)
	}
	if err := c.LoadImage(t.Context(), "x.tar"); !errors.Is(err, ErrDown) {
		t.Errorf("load-image: %v", err)
	}
	if err := c.Exec([]string{"true"}); !errors.Is(err, ErrDown) {
		t.Errorf("exec: %v", err)
	}
	if err := c.Kill(t.Context(), "machine-1", true); !errors.Is(err, ErrDown) {
		t.Errorf("machine kill: %v", err)
	}
}

// recorded returns a cluster that has the configuration of its supervisors, and no process.
func recorded(t *testing.T, machines int) *Cluster {
	t.Helper()
	plan, err := netplan.Choose(nil)
	if err != nil {
		t.Fatal(err)
	}
	plan = plan.WithMachines(machines)

	c := &Cluster{Layout: layout.Layout{State: t.TempDir(), Run: t.TempDir()}}
	for _, m := range plan.Machines() {
		l := c.Layout.Of(m.Name)
		config := supervise.Config{Layout: l, Plan: plan, Servers: []render.Server{{Name: "kubelet"}}}
		if err := errors.Join(makeDirs(l.Config("")), config.Save(l.Supervisor())); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

func TestOnlyAWorkerCanBeKilled(t *testing.T) {
	t.Parallel()
	c := recorded(t, 2)
	for _, name := range []string{"", layout.NodeName, "machine-3", ".."} {
		if err := c.Kill(t.Context(), name, true); err == nil || !strings.Contains(err.Error(), "machine-1 to machine-2") {
			t.Errorf("killing %q: %v", name, err)
		}
	}
	if err := recorded(t, 1).Kill(t.Context(), "machine-1", true); err == nil || !strings.Contains(err.Error(), "--machines") {
		t.Errorf("in a cluster of one machine: %v", err)
	}
}

func TestTheServersOfAWorkerAreNamedAfterIt(t *testing.T) {
	t.Parallel()
	var s Status
	if err := s.addServers(recorded(t, 2).Layout.Of("machine-2")); err != nil {
		t.Fatal(err)
	}
	if got := s.Trouble(); got != "machine-2/supervisor does not run; machine-2/kubelet does not run" {
		t.Errorf("the trouble is %q", got)
	}
}

func TestTheClusterInheritsNoOpenFile(t *testing.T) {
	t.Parallel()
	fd, err := unix.Dup(2) // as flock(1) leaves its lock: open for every program that is started
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(fd)
	if err := closeFilesOnExec(); err != nil {
		t.Fatal(err)
	}
	if flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0); err != nil || flags&unix.FD_CLOEXEC == 0 {
		t.Errorf("flags of the file %#x, %v; want that it is closed in other programs", flags, err)
	}
}
