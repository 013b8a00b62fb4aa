package posnet

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"syscall"

	"github.com/posnet/posnet/hack/bench/internal/proc"
)

// A node's other ports are so far from that of its API.
const (
	peerOffset    = 40
	privateOffset = 80
)

const loopback = "127.0.0.1"

// Node is one node of a [Network].
type Node struct {
	Dir string // its data and keys
	Exe string // the program of its next start
	// Wrapper is a command that runs Exe at its next start, and leaves it its process id.
	Wrapper []string

	name         string
	host         proc.Host
	port         int // of the API
	api, private *api
	process      *proc.Process // nil: it is down, or a devnet owns it
	pid          int           // 0: it is down
}

// URL is that of its API.
func (n *Node) URL() string { return n.api.base }

// PID is its process id, or 0 if it is down.
func (n *Node) PID() int { return n.pid }

// Status asks for its height and its pool.
func (n *Node) Status(ctx context.Context) (Status, error) { return n.api.status(ctx) }

// Ready returns an error unless the node has heard a quorum and knows of no later block.
func (n *Node) Ready(ctx context.Context) error {
	_, err := n.private.fetch(ctx, "/readyz")
	return err
}

// Reached returns an error unless the node has the block of a height.
func (n *Node) Reached(ctx context.Context, height uint64) error {
	s, err := n.Status(ctx)
	if err == nil && s.Height < height {
		return fmt.Errorf("%s is at height %d of %d", n.name, s.Height, height)
	}
	return err
}

// Balances maps each account that holds an asset to its base units.
func (n *Node) Balances(ctx context.Context, asset string) (map[string]int, error) {
	return n.api.balances(ctx, asset)
}

// Metrics reads all its metrics.
func (n *Node) Metrics(ctx context.Context) (Metrics, error) {
	text, err := n.private.fetch(ctx, "/metrics")
	if err != nil {
		return nil, err
	}
	return parseMetrics(string(text))
}

// CPU is its CPU time since its start, in seconds. Unlike [Node.Usage], reading it costs the node nothing.
func (n *Node) CPU() (float64, error) { return proc.CPU(n.pid) }

// MiB is its resident memory.
func (n *Node) MiB() (float64, error) {
	bytes, err := proc.Memory(n.pid)
	return bytes / proc.MiB, err
}

// PeakMiB is its highest resident memory since its start.
func (n *Node) PeakMiB() (float64, error) {
	bytes, err := proc.PeakMemory(n.pid)
	return float64(bytes) / proc.MiB, err
}

// Usage counts from its start.
func (n *Node) Usage(ctx context.Context) (Usage, error) {
	m, err := n.Metrics(ctx)
	if err != nil {
		return Usage{}, err
	}
	cpu, err := n.CPU()
	return Usage{
		CPU:      cpu,
		Requests: m.Sum("posnet_http_requests_total"),
		Final:    m.Sum("posnet_transactions_final_total"),
		Heights:  m.Sum("posnet_consensus_rounds_per_height_count"),
		Rounds:   m.Sum("posnet_consensus_rounds_per_height_sum"),
	}, err
}

// Suspend stops its process until [Node.Resume], so that it does no work in the background.
func (n *Node) Suspend() error { return n.signal(syscall.SIGSTOP) }

// Resume lets a suspended node continue.
func (n *Node) Resume() error { return n.signal(syscall.SIGCONT) }

func (n *Node) signal(signal syscall.Signal) error {
	if n.process == nil || !n.process.Running() {
		return fmt.Errorf("%s is not running", n.name)
	}
	return syscall.Kill(n.pid, signal)
}

// Kill ends it with SIGKILL.
func (n *Node) Kill() {
	if n.process != nil {
		n.process.Kill()
	}
	n.process, n.pid = nil, 0
}

// Stop shuts it down with SIGTERM, and waits.
func (n *Node) Stop() error {
	if n.process == nil {
		return nil
	}
	err := n.process.Stop()
	n.process, n.pid = nil, 0
	return err
}

// portFlags are the same for a node and for a devnet that begins with it.
func (n *Node) portFlags() []string {
	return []string{
		"--api-port", strconv.Itoa(n.port),
		"--node-port", strconv.Itoa(n.port + peerOffset),
		"--private-port", strconv.Itoa(n.port + privateOffset),
	}
}

// checkPorts fails if another program would answer in the node's place.
func (n *Node) checkPorts() error {
	for _, port := range []int{n.port, n.port + peerOffset, n.port + privateOffset} {
		l, err := net.Listen("tcp", net.JoinHostPort(loopback, strconv.Itoa(port)))
		if err != nil {
			return fmt.Errorf("%w: end the program that uses the port, or choose another --port", err)
		}
		l.Close()
	}
	return nil
}
