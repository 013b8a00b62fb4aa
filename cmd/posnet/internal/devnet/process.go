package devnet

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/pkg/pause"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// A node that ends is restarted after restartDelay, as a pod would be. One that fails within crashLoopTime of its start would
// fail again, and ends the devnet; one that was ended by a signal did not fail.
const (
	restartDelay  = 2 * time.Second
	crashLoopTime = 5 * time.Second
)

// child is a process of this program: a node, or the desk.
type child struct {
	name   string // of its log file, and before its lines with --logs
	title  string // in messages
	colour int    // any number; neighbours get different colours
	args   []string
}

// supervise runs a child, and restarts it, until ctx ends. If it fails before the network is ready, the devnet ends with its last log line.
func (d *devnet) supervise(ctx context.Context, fail context.CancelCauseFunc, c child) {
	for {
		started := time.Now()
		how, last, err := d.runChild(ctx, c)
		switch {
		case ctx.Err() != nil:
			return
		case err != nil:
			fail(err)
			return
		case how.ExitCode() > 0 && (!d.restart.Load() || time.Since(started) < crashLoopTime):
			fail(fmt.Errorf("%s exited (%v): %s", c.title, how, last))
			return
		}
		d.print(fmt.Sprintf("%s exited (%v): restarting it in %s\n", c.title, how, restartDelay))
		if !pause.For(ctx, restartDelay) {
			return
		}
	}
}

// runChild runs a child until it ends, and returns how it ended and its last log line. When ctx ends it stops
// the child, and kills it if that takes too long.
func (d *devnet) runChild(ctx context.Context, c child) (how *os.ProcessState, last string, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, "", fmt.Errorf("find this program: %w", err)
	}
	log, err := os.OpenFile(filepath.Join(d.dir, c.name+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, "", fmt.Errorf("open the log of %s: %w", c.title, err)
	}
	defer log.Close()
	cmd := exec.CommandContext(ctx, self, c.args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = node.ShutdownTimeout + time.Second
	cmd.Env = NodeEnvironment(os.Environ())
	cmd.SysProcAttr = ChildAttributes()
	output, err := cmd.StdoutPipe()
	cmd.Stderr = cmd.Stdout
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, "", fmt.Errorf("start %s: %w", c.title, err)
	}
	last = d.copyLog(c, log, output)
	_ = cmd.Wait() // ProcessState has how it ended
	return cmd.ProcessState, last, nil
}

// copyLog writes a child's lines to its file, and with --logs to the terminal. It returns the last line.
func (d *devnet) copyLog(c child, file io.Writer, from io.Reader) (last string) {
	name := c.name
	if cli.IsTerminal(d.out) {
		name = fmt.Sprintf("\x1b[%dm%s\x1b[0m", 31+c.colour%6, name)
	}
	r := bufio.NewReaderSize(from, 64<<10)
	for {
		line, _ := r.ReadString('\n')
		if line == "" { // the child has closed its output
			return last
		}
		last = strings.TrimSpace(line)
		_, _ = io.WriteString(file, line)
		if d.logs {
			d.print(name + " | " + terminal.Lines(strings.TrimRight(line, "\n")) + "\n")
		}
	}
}

func (d *devnet) print(line string) {
	d.outMu.Lock()
	defer d.outMu.Unlock()
	_, _ = io.WriteString(d.out, line)
}

// NodeEnvironment drops POSNET_ variables of the shell, which would override what the devnet decides.
func NodeEnvironment(env []string) []string {
	return slices.DeleteFunc(env, func(v string) bool {
		return strings.HasPrefix(v, "POSNET_") && !strings.HasPrefix(v, "POSNET_TEST_")
	})
}

func (d *devnet) logFormat() string {
	if d.logs {
		return "text"
	}
	return "json"
}

func (d *devnet) nodeChild(i int) child {
	var seeds []string
	for j := range d.nodes {
		if j != i {
			seeds = append(seeds, fmt.Sprintf("127.0.0.1:%d", d.apiPort+j))
		}
	}
	port := func(base int) string { return strconv.Itoa(base + i) }
	args := []string{
		"node", "--data-dir", d.node(i), "--genesis", d.genesis(), "--ordinal", strconv.Itoa(i), "--ip", d.ip,
		"--api-port", port(d.apiPort), "--node-port", port(d.peerPort), "--private-port", port(d.privatePort),
		"--peers", strings.Join(seeds, ","), "--log-format", d.logFormat(), "--cors-origin", "*",
	}
	if i == 0 { // one node: two would sign different gifts with the same nonce
		args = append(args, "--faucet-key-file", d.faucet())
	}
	if upgrade := d.nodeUpgrade(); upgrade != "" {
		args = append(args, "--upgrade", upgrade)
	}
	if d.debugPort > 0 {
		args = append(args, "--debug-address", "127.0.0.1:"+port(d.debugPort))
	}
	if d.demo {
		args = append(args, "--account-names-file", filepath.Join(d.dir, namesFile))
	}

	name := "n" + strconv.Itoa(i)
	return child{name: name, title: "node " + name, colour: i, args: args}
}
