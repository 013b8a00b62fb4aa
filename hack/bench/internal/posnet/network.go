package posnet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

const (
	// Faucet is the key of the account that has the POS, in the directory of a network.
	Faucet = "faucet.pem"
	// UserSettings is the prefix of the variables that give a client the node, the key and the token of another network.
	UserSettings = "POSNET_"
	// faucetPOS is the balance of the faucet, just below 2^53 base units.
	faucetPOS = "9000000000"
	// secondPorts is how far the ports of a second network are from those of the first.
	secondPorts = 8
	// patience is how long a node may take to start, join or catch up.
	patience = 30 * time.Minute
)

// Spec describes a new network.
type Spec struct {
	Name       string      // of its directory and logs
	Exe        string      // "": the workspace's program
	Validators int         // with equal stakes
	Second     bool        // it runs beside another network
	Hosts      []proc.Host // of the validators; none: loopback

	PortOffset int            // a multiple of 16, for networks that run beside a first and a second one
	Env        []string       // of its nodes, as NAME=VALUE
	Exes       map[int]string // programs that replace Exe for the nodes with these indexes
	Wrapper    []string       // the [Node.Wrapper] of all nodes
}

// Network is the nodes of one chain. Its methods are not safe for concurrent use.
type Network struct {
	Dir   string
	Nodes []*Node

	w      *workspace.Workspace
	spec   Spec
	devnet *proc.Process // nil: each node is a process of the benchmark
}

func newNetwork(w *workspace.Workspace, spec Spec) (*Network, error) {
	spec.Exe = cmp.Or(spec.Exe, w.Posnet)
	n := &Network{Dir: filepath.Join(w.Data, spec.Name), w: w, spec: spec}
	return n, os.Mkdir(n.Dir, 0o700)
}

// Start creates a network, and waits until its validators are ready and connected to each other.
func Start(ctx context.Context, w *workspace.Workspace, spec Spec) (*Network, error) {
	n, err := Create(ctx, w, spec)
	if err != nil {
		return nil, err
	}

	err = n.StartAll(ctx)
	if err == nil {
		err = n.awaitPeers(ctx)
	}
	if err != nil {
		n.Close()
		return nil, fmt.Errorf("start the network %s: %w", spec.Name, err)
	}
	return n, nil
}

// Create makes the keys and the genesis of a network, and starts nothing.
func Create(ctx context.Context, w *workspace.Workspace, spec Spec) (*Network, error) {
	n, err := newNetwork(w, spec)
	if err != nil {
		return nil, err
	}

	genesis := []string{"genesis", "create", "--private-chain=false", "--account", Faucet + "=" + faucetPOS, "--out", "genesis.json"}
	for range spec.Validators {
		node, err := n.AddNode(ctx)
		if err != nil {
			return nil, err
		}
		genesis = append(genesis, "--validator", filepath.Base(node.Dir)+"=25")
	}
	return n, n.Run(ctx, []string{"keys", "generate", "--out", Faucet}, genesis)
}

// AddNode makes the keys of one more node.
func (n *Network) AddNode(ctx context.Context) (*Node, error) {
	node, err := n.nextNode()
	if err != nil {
		return nil, err
	}
	return node, n.Run(ctx, []string{"init", "--data-dir", node.Dir})
}

func (n *Network) nextNode() (*Node, error) {
	i := len(n.Nodes)
	dir := "n" + strconv.Itoa(i)
	node := &Node{Dir: filepath.Join(n.Dir, dir), Exe: n.spec.Exe, name: n.spec.Name + "-" + dir, port: n.w.Port + i}
	node.Exe = cmp.Or(n.spec.Exes[i], node.Exe)
	node.Wrapper = n.spec.Wrapper
	node.port += n.spec.PortOffset
	if n.spec.Second {
		node.port += secondPorts
	}
	if i < len(n.spec.Hosts) {
		node.host = n.spec.Hosts[i]
	} else if err := node.checkPorts(); err != nil {
		return nil, err
	}

	ip := cmp.Or(node.host.IP, loopback)
	node.api = newAPI(fmt.Sprintf("http://%s:%d", ip, node.port))
	node.private = newAPI(fmt.Sprintf("http://%s:%d", ip, node.port+privateOffset))
	n.Nodes = append(n.Nodes, node)
	return node, nil
}

// StartNode starts a node that is down, with the first node as its peer. It does not wait.
func (n *Network) StartNode(node *Node, flags ...string) error {
	command := slices.Concat(node.host.Launcher, node.Wrapper, []string{
		node.Exe, "node", "--ip", cmp.Or(node.host.IP, loopback),
		"--data-dir", node.Dir, "--genesis", filepath.Join(n.Dir, "genesis.json"),
	}, node.portFlags(), flags)
	if first := n.Nodes[0]; node != first {
		command = append(command, "--peers", fmt.Sprintf("%s:%d", cmp.Or(first.host.IP, loopback), first.port))
	}
	if node.host.IP != "" {
		command = append(command, "--private-ip", node.host.IP)
	}

	p, err := proc.Command{Name: node.name, Exe: command[0], Args: command[1:], Env: n.spec.Env}.Start(n.w.Records)
	if err != nil {
		return err
	}
	node.process, node.pid = p, p.PID()
	return nil
}

// StartAll starts all nodes, and waits until they are ready.
func (n *Network) StartAll(ctx context.Context) error {
	return n.StartReady(ctx, n.Nodes)
}

// StartReady starts some nodes at once, and waits until they are ready.
func (n *Network) StartReady(ctx context.Context, nodes []*Node, flags ...string) error {
	for _, node := range nodes {
		if err := n.StartNode(node, flags...); err != nil {
			return err
		}
	}
	for _, node := range nodes {
		if err := n.Await(ctx, func() error { return node.Ready(ctx) }); err != nil {
			return err
		}
	}
	return nil
}

// awaitPeers waits until every node is connected to all others.
func (n *Network) awaitPeers(ctx context.Context) error {
	for _, node := range n.Nodes {
		err := n.AwaitWithin(ctx, time.Minute, func() error {
			first, err := n.Nodes[0].Status(ctx)
			if err != nil {
				return err
			}
			return node.api.ready(ctx, first.ChainID, len(n.Nodes)-1)
		})
		if err != nil {
			return fmt.Errorf("%s is not ready: %w", node.name, err)
		}
	}
	return nil
}

// Await calls check until it succeeds, or a node ends by itself.
func (n *Network) Await(ctx context.Context, check func() error) error {
	return n.AwaitWithin(ctx, patience, check)
}

// AwaitWithin is [Network.Await] with a limit of its own.
func (n *Network) AwaitWithin(ctx context.Context, limit time.Duration, check func() error) error {
	return workspace.Await(ctx, limit, func() error {
		if err := n.Failure(); err != nil {
			return workspace.Fatal(err)
		}
		return check()
	})
}

// Failure returns an error if a node has ended by itself.
func (n *Network) Failure() error {
	if n.devnet != nil && !n.devnet.Running() {
		return n.devnet.Failure()
	}
	for _, node := range n.Nodes {
		if node.process != nil && !node.process.Running() {
			return node.process.Failure()
		}
	}
	return nil
}

// Command is a command of the network's program. It runs in the network's directory, and asks the first node.
func (n *Network) Command(args ...string) proc.Command {
	return proc.Command{
		Name: n.spec.Name + "-command", Exe: n.spec.Exe, Args: args, Dir: n.Dir,
		Env:   []string{"POSNET_NODE=" + n.Nodes[0].URL(), "XDG_STATE_HOME=" + n.Dir}, // not the user's outbox
		Unset: UserSettings,
	}
}

// Run runs one [Network.Command] after the other.
func (n *Network) Run(ctx context.Context, commands ...[]string) error {
	for _, args := range commands {
		if _, err := n.Command(args...).Run(ctx, n.w.Records); err != nil {
			return fmt.Errorf("posnet %s: %w", strings.Join(args, " "), err)
		}
	}
	return nil
}

// Stop shuts all nodes down at once.
func (n *Network) Stop() error {
	errs := make([]error, len(n.Nodes))
	var all sync.WaitGroup
	for i, node := range n.Nodes {
		all.Go(func() { errs[i] = node.Stop() })
	}
	all.Wait()
	return errors.Join(errs...)
}

// Kill ends all nodes with SIGKILL.
func (n *Network) Kill() {
	for _, node := range n.Nodes {
		node.Kill()
	}
}

// Close ends the nodes and removes their data. A failure is only noted, because it changes no figure.
func (n *Network) Close() {
	err := n.stopDevnet()
	n.Kill()
	if err := errors.Join(err, os.RemoveAll(n.Dir)); err != nil {
		n.w.Notef("remove the network %s: %v", n.spec.Name, err)
	}
}
