package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/posnet/posnet/hack/localkube/internal/cgroup"
	"github.com/posnet/posnet/hack/localkube/internal/kubeapi"
	"github.com/posnet/posnet/hack/localkube/internal/layout"
	"github.com/posnet/posnet/hack/localkube/internal/netplan"
	"github.com/posnet/posnet/hack/localkube/internal/render"
	"github.com/posnet/posnet/hack/localkube/internal/supervise"
)

// launch starts the supervisor of a machine in namespaces and a control group of its own, makes its link, and lets it
// run. The channel delivers its end, should it end while this process watches.
func (c *Cluster) launch(ctx context.Context, l layout.Layout, plan netplan.Plan) (<-chan error, error) {
	for _, b := range l.Binds() {
		if err := makeDirs(b.Source); err != nil {
			return nil, err
		}
	}
	trees, err := cgroup.Detect()
	if err != nil {
		return nil, err
	}
	if err := trees.Create(l.Cgroup(), l.ServersCgroup()); err != nil {
		return nil, err
	}

	log, err := os.OpenFile(l.Log("supervisor"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, fmt.Errorf("open the supervisor's log: %w", err)
	}
	defer log.Close()
	read, write, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("make a pipe to the supervisor: %w", err)
	}
	defer read.Close()
	defer write.Close()
	cmd := exec.Command(l.Bin("localkube"), "supervise", l.Supervisor())
	cmd.Dir = "/"
	cmd.Env = append(os.Environ(), "PATH="+os.Getenv("PATH")+":/usr/sbin:/sbin") // that of a user of sudo lacks iptables
	cmd.Stdin, cmd.Stdout, cmd.Stderr = read, log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Cloneflags: syscall.CLONE_NEWNS | syscall.CLONE_NEWNET}
	if err := closeFilesOnExec(); err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start the supervisor in namespaces of its own: %w", err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmp.Or(cmd.Wait(), errors.New("it was not asked to")) }()

	if err := trees.Add(l.ServersCgroup(), cmd.Process.Pid); err != nil {
		return nil, err
	}
	if err := c.join(ctx, render.Input{Layout: l, Plan: plan}, cmd.Process.Pid); err != nil {
		return nil, err
	}
	if _, err := write.WriteString(supervise.Go); err != nil {
		return nil, fmt.Errorf("let the supervisor run: %w", err)
	}
	return ended, nil
}

// closeFilesOnExec keeps the open files that this process was started with to this process. The cluster would otherwise hold them
// for as long as it runs: a pipe would not end, and a lock of flock(1) would not be released.
func closeFilesOnExec() error {
	files, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		return fmt.Errorf("list the open files of this process: %w", err)
	}
	for _, file := range files {
		if fd, err := strconv.Atoi(file.Name()); err == nil && fd > 2 {
			unix.CloseOnExec(fd)
		}
	}
	return nil
}

// join makes the link of a machine whose network namespace is that of process pid. That of the control plane leads to the
// host, which routes the cluster's addresses over it. All of it goes with the link.
func (c *Cluster) join(ctx context.Context, in render.Input, pid int) error {
	if in.Layout.Worker != "" {
		return c.atBridge(ctx, render.Link(in, pid)...)
	}
	for _, command := range render.Link(in, pid) {
		if err := run(ctx, strings.Fields(command)); err != nil {
			return err
		}
	}
	// The node has no route out. Should a pod with rights add one, this machine does not forward for it, whatever it does for
	// others.
	if err := os.WriteFile("/proc/sys/net/ipv4/conf/"+layout.HostLink+"/forwarding", []byte("0"), 0o644); err != nil {
		return fmt.Errorf("forbid forwarding from the cluster: %w", err)
	}
	err := os.WriteFile("/proc/sys/net/ipv6/conf/"+layout.HostLink+"/disable_ipv6", []byte("1"), 0o644)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("keep IPv6 off the link to the cluster: %w", err)
	}
	return nil
}

// run runs a short command, and puts what it wrote into its error.
func run(ctx context.Context, args []string) error {
	if out, err := exec.CommandContext(ctx, args[0], args[1:]...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %s: %w", strings.Join(args, " "), strings.TrimSpace(string(out)), err)
	}
	return nil
}

// loadPause gives the runtime of a machine the first container of every pod.
func loadPause(ctx context.Context, l layout.Layout) error {
	if _, err := os.Stat(l.Containerd()); err != nil {
		return errors.New("its socket is not there yet")
	}
	return importImage(ctx, l, l.Pause())
}

func (c *Cluster) apiReady(ctx context.Context, plan netplan.Plan) error {
	client, err := c.api(plan)
	if err != nil {
		return err
	}
	if _, err := client.Get(ctx, "/readyz"); err != nil {
		return err
	}
	return nil
}

func (c *Cluster) bootstrap(ctx context.Context, plan netplan.Plan) error {
	client, err := c.api(plan)
	if err != nil {
		return err
	}
	manifests, err := os.ReadFile(c.Layout.Config("bootstrap.yaml"))
	if err != nil {
		return fmt.Errorf("read the bootstrap manifests: %w", err)
	}
	return client.Apply(ctx, string(manifests))
}

func (c *Cluster) nodeReady(ctx context.Context, plan netplan.Plan, node string) error {
	client, err := c.api(plan)
	if err != nil {
		return err
	}
	if err := client.NodeReady(ctx, node); err != nil {
		return err
	}
	// A pod of the default namespace can be made only when its service account is.
	_, err = client.Get(ctx, "/api/v1/namespaces/default/serviceaccounts/default")
	var status *kubeapi.StatusError
	if errors.As(err, &status) && status.Code == http.StatusNotFound {
		return errors.New("the controller manager has not made the default service account")
	}
	return err
}

// dnsAnswers asks the cluster's DNS, by its service address, for the API server's.
func (c *Cluster) dnsAnswers(ctx context.Context, plan netplan.Plan) error {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	resolver := net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, net.JoinHostPort(plan.DNS.String(), "53"))
	}}
	addrs, err := resolver.LookupNetIP(ctx, "ip4", "kubernetes.default.svc."+layout.ClusterDomain+".")
	if err != nil {
		return fmt.Errorf("cluster DNS at %s does not answer: %w", plan.DNS, err)
	}
	if len(addrs) != 1 || addrs[0].Unmap() != plan.API {
		return fmt.Errorf("cluster DNS says kubernetes is at %v, not at %s", addrs, plan.API)
	}
	return nil
}
