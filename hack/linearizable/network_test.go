//go:build linux

package linearizable

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

// patience is how long anything may take on an overloaded machine.
const patience = 3 * time.Minute

// until waits for a condition, and fails the test with its last error.
func until(t *testing.T, what string, try func(context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()

	for {
		err := try(ctx)
		if err == nil {
			return
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatalf("waited until %s: %v", what, err)
		}
	}
}

// network is four validators, and a balancer that sends each request to a random one, even if that one is down.
type network struct {
	t       *testing.T
	program string
	dir     string
	nodes   []*node
	url     string // of the balancer
}

// node is a validator. It keeps its ports when it restarts.
type node struct {
	name              string
	apiPort, peerPort int
	process           *exec.Cmd // nil while it is not running
}

func (n *node) address() string { return fmt.Sprintf("127.0.0.1:%d", n.apiPort) }

// startNetwork starts a chain on which some accounts have funds, and stops it at the end of the test.
func startNetwork(t *testing.T, program string, funded []chain.Address) *network {
	t.Helper()
	w := &network{t: t, program: program, dir: t.TempDir()}
	t.Cleanup(w.stop)

	ports := freePorts(t, 8)
	create := []string{"genesis", "create"}
	for i := range 4 {
		n := &node{name: fmt.Sprintf("node-%d", i), apiPort: ports[2*i], peerPort: ports[2*i+1]}
		w.nodes = append(w.nodes, n)
		w.run("init", "--data-dir", n.name)
		create = append(create, "--validator", n.name+"=25")
	}
	for _, account := range funded {
		create = append(create, "--account", account.String()+"=1000000")
	}
	w.run(create...)

	for _, n := range w.nodes {
		w.start(n)
	}
	w.awaitHealthy()
	w.startBalancer()
	return w
}

// freePorts finds ports below those that the kernel assigns, so that no connection takes that of a killed node.
func freePorts(t *testing.T, wanted int) (ports []int) {
	t.Helper()
	const first, size = 12000, 1000
	for _, offset := range rand.Perm(size) {
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", first+offset))
		if err != nil {
			continue
		}
		_ = l.Close()
		ports = append(ports, first+offset)
		if len(ports) == wanted {
			return ports
		}
	}
	t.Fatalf("only %d ports from %d on are free, want %d", len(ports), first, wanted)
	return nil
}

// command prepares a posnet process that is free of the user's settings.
func (w *network) command(args ...string) *exec.Cmd {
	cmd := exec.Command(w.program, args...)
	cmd.Dir = w.dir
	cmd.Env = []string{"HOME=" + w.dir}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} // a test that times out runs no cleanup
	return cmd
}

func (w *network) run(args ...string) {
	w.t.Helper()
	output, err := w.command(args...).CombinedOutput()
	if err != nil {
		w.t.Fatalf("posnet %v: %v\n%s", args, err, output)
	}
}

func (w *network) logFile(n *node) string { return filepath.Join(w.dir, n.name+".log") }

func (w *network) start(n *node) {
	w.t.Helper()
	output, err := os.OpenFile(w.logFile(n), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		w.t.Fatal(err)
	}
	defer output.Close()

	cmd := w.command("node", "--data-dir", n.name, "--genesis", "genesis.json", "--ip", "127.0.0.1", "--log-level", "warn",
		"--api-port", strconv.Itoa(n.apiPort), "--node-port", strconv.Itoa(n.peerPort), "--private-port", "-1")
	for _, other := range w.nodes {
		if other != n {
			cmd.Args = append(cmd.Args, "--peers", other.address())
		}
	}
	cmd.Stdout = output
	cmd.Stderr = output
	if err := cmd.Start(); err != nil {
		w.t.Fatalf("start %s: %v", n.name, err)
	}
	n.process = cmd
}

func (w *network) kill(n *node) {
	_ = n.process.Process.Kill() // fails only if it has exited
	_ = n.process.Wait()
	n.process = nil
}

func (w *network) pause(n *node)  { w.signal(n, syscall.SIGSTOP) }
func (w *network) resume(n *node) { w.signal(n, syscall.SIGCONT) }

func (w *network) signal(n *node, signal syscall.Signal) {
	if err := n.process.Process.Signal(signal); err != nil {
		w.t.Fatalf("signal %s: %v", n.name, err)
	}
}

// stop kills the nodes, and shows their logs if the test has failed.
func (w *network) stop() {
	for _, n := range w.nodes {
		if n.process != nil {
			w.kill(n)
		}
		if w.t.Failed() {
			output, _ := os.ReadFile(w.logFile(n))
			w.t.Logf("the log of %s ends with:\n%s", n.name, output[max(0, len(output)-2000):])
		}
	}
}

// awaitHealthy waits until every node has caught up and hears all validators, so that the chain can lose one.
func (w *network) awaitHealthy() {
	w.t.Helper()
	for _, n := range w.nodes {
		c, err := client.New("http://"+n.address(), nil)
		if err != nil {
			w.t.Fatal(err)
		}
		until(w.t, n.name+" is healthy", func(ctx context.Context) error {
			status, err := c.Status(ctx)
			if err == nil && (status.CatchingUp || status.OnlineStake < status.TotalStake) {
				return fmt.Errorf("its status is %+v", status)
			}
			return err
		})
		c.Close()
	}
}

func (w *network) startBalancer() {
	balancer := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			chosen := w.nodes[rand.IntN(len(w.nodes))]
			r.SetURL(&url.URL{Scheme: "http", Host: chosen.address()})
		},
		Transport: &http.Transport{MaxIdleConnsPerHost: 32},
		ErrorLog:  slog.NewLogLogger(slog.DiscardHandler, slog.LevelError), // nodes are down on purpose
	})
	w.t.Cleanup(balancer.Close)
	w.url = balancer.URL
}
