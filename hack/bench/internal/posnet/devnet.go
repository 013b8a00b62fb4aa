package posnet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// StartDevnet starts 'posnet devnet', and waits until its nodes are connected. They cannot be stopped one by one, and their
// CPU time and memory are in no particular order. It uses only the name, the program and the validators of spec.
func StartDevnet(ctx context.Context, w *workspace.Workspace, spec Spec) (*Network, error) {
	n, err := newNetwork(w, spec)
	if err != nil {
		return nil, err
	}
	if err := n.startDevnet(ctx); err != nil {
		n.Close()
		return nil, err
	}
	return n, nil
}

func (n *Network) startDevnet(ctx context.Context) (err error) {
	for range n.spec.Validators {
		if _, err := n.nextNode(); err != nil {
			return err
		}
	}
	args := append([]string{"devnet", "--nodes", strconv.Itoa(len(n.Nodes)), "--data", n.Dir}, n.Nodes[0].portFlags()...)
	if n.devnet, err = proc.Start(n.w.Records, n.spec.Name, n.spec.Exe, args...); err != nil {
		return err
	}
	if err := n.awaitPeers(ctx); err != nil {
		return err
	}

	pids, err := proc.Children(n.devnet.PID())
	if err != nil {
		return err
	}
	if len(pids) != len(n.Nodes) {
		return fmt.Errorf("the devnet has %d processes for %d nodes", len(pids), len(n.Nodes))
	}
	for i, pid := range pids {
		n.Nodes[i].pid = pid
		err = errors.Join(err, proc.Remember(n.w.Records, pid, n.spec.Exe))
	}
	return err
}

var readyLine = regexp.MustCompile(`ready in ([0-9.]+) s`)

// ReadySeconds is the time of its start, as the first devnet of its name has reported it.
func (n *Network) ReadySeconds(ctx context.Context) (seconds float64, err error) {
	err = n.AwaitWithin(ctx, time.Minute, func() error {
		log, err := os.ReadFile(n.devnet.Log())
		if err != nil {
			return err
		}
		match := readyLine.FindSubmatch(log)
		if match == nil {
			return errors.New("the devnet does not say that it is ready")
		}
		seconds, err = strconv.ParseFloat(string(match[1]), 64)
		return err
	})
	return seconds, err
}

// stopDevnet ends the devnet, if there is one. That ends its nodes, whose logs it keeps.
func (n *Network) stopDevnet() error {
	if n.devnet == nil {
		return nil
	}
	err := n.devnet.Stop()
	logs, _ := filepath.Glob(filepath.Join(n.Dir, "n*.log"))
	for _, f := range logs {
		err = errors.Join(err, os.Rename(f, filepath.Join(n.w.Records, n.spec.Name+"-"+filepath.Base(f))))
	}
	for _, node := range n.Nodes {
		err = errors.Join(err, proc.Forget(n.w.Records, node.pid))
	}
	return err
}
