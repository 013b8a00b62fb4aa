//go:build unix

package process

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/posnet/posnet/node/httpapi/client"
)

// Node is a `posnet node`. It keeps its ports and its log when it restarts. Only one goroutine may control its process;
// any may send requests.
type Node struct {
	Name   string   // the last element of Dir
	Dir    string   // the data directory; the log is beside it
	Flags  []string // for the next start; they override those of this package
	Client *client.Client

	program string
	port    int           // of the API; those for peers and for metrics follow it
	cmd     *exec.Cmd     // nil before Start and after Kill
	exited  chan struct{} // closed when cmd has ended
}

// NewNode prepares a node with free ports.
func NewNode(program, dir string, flags ...string) (*Node, error) {
	port, err := freePorts(3)
	if err != nil {
		return nil, err
	}

	n := &Node{Name: filepath.Base(dir), Dir: dir, Flags: flags, program: program, port: port}
	n.Client, err = client.New(n.URL(), nil)
	return n, err
}

// Address is the host and port of the API, which --peers accepts too.
func (n *Node) Address() string { return Loopback(n.port) }

// URL is that of the API, without a path.
func (n *Node) URL() string { return "http://" + n.Address() }

// PrivateAddress is the host and port of the probes and metrics.
func (n *Node) PrivateAddress() string { return Loopback(n.port + 2) }

// AddPeers gives the node seeds from its next start on. It skips the node itself.
func (n *Node) AddPeers(peers ...*Node) {
	for _, peer := range peers {
		if peer != n {
			n.Flags = append(n.Flags, "--peers", peer.Address())
		}
	}
}

// Start starts the process, and does not wait until it answers.
func (n *Node) Start() error {
	log, err := os.OpenFile(n.logFile(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("start %s: %w", n.Name, err)
	}
	defer log.Close()

	args := []string{
		n.program, "node", "--data-dir", n.Dir, "--ip", "127.0.0.1", "--log-format", "json",
		"--api-port", strconv.Itoa(n.port),
		"--node-port", strconv.Itoa(n.port + 1),
		"--private-port", strconv.Itoa(n.port + 2),
	}
	cmd := Command(context.Background(), append(args, n.Flags...)...)
	cmd.Stdout = log
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", n.Name, err)
	}

	exited := make(chan struct{})
	go func() {
		defer close(exited)
		_ = cmd.Wait() // Crashed reports the result
	}()
	n.cmd = cmd
	n.exited = exited
	return nil
}

// Kill ends the process with SIGKILL, if there is one, and waits for it.
func (n *Node) Kill() {
	if n.cmd == nil {
		return
	}
	_ = n.cmd.Process.Kill() // fails only if it has exited
	<-n.exited
	n.cmd = nil
}

// Pause suspends a started node. Its connections stay open.
func (n *Node) Pause() error { return n.cmd.Process.Signal(syscall.SIGSTOP) }

// Resume continues a paused node.
func (n *Node) Resume() error { return n.cmd.Process.Signal(syscall.SIGCONT) }

// Crashed returns an error if the process has ended without [Node.Kill].
func (n *Node) Crashed() error {
	if n.cmd == nil {
		return nil
	}
	select {
	case <-n.exited:
		return fmt.Errorf("%s ended by itself: %s", n.Name, n.cmd.ProcessState)
	default:
		return nil
	}
}
