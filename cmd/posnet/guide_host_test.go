//go:build !race || full

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
)

// A host stands for one machine of a recipe. It has a directory and loopback ports of its own, which variables make
// the defaults of its commands.
type host struct {
	t        *testing.T
	dir, bin string
	apiPort  int    // the peer port and the private port follow it
	profile  string // runs before each script, but not before a node
}

func newHost(t *testing.T) *host {
	t.Helper()
	require.Programs(t, "bash", "jq")
	return &host{t: t, dir: t.TempDir(), bin: posnetDir(t), apiPort: process.Ports(t, 3)}
}

// announcedExample matches the address that a recipe announces.
var announcedExample = regexp.MustCompile(`[a-z.]+\.example:8010`)

func (h *host) shell(ctx context.Context, script string) *exec.Cmd {
	script = announcedExample.ReplaceAllString(script, process.Loopback(h.apiPort+1))
	cmd := process.Command(ctx, "bash", "-euo", "pipefail", "-c", script)
	cmd.Dir = h.dir
	cmd.Env = append(cmd.Env,
		"PATH="+h.bin+":"+os.Getenv("PATH"),
		"XDG_STATE_HOME="+h.dir,
		"POSNET_NODE="+process.Loopback(h.apiPort),
		"POSNET_IP=127.0.0.1",
		fmt.Sprint("POSNET_API_PORT=", h.apiPort),
		fmt.Sprint("POSNET_NODE_PORT=", h.apiPort+1),
		fmt.Sprint("POSNET_PRIVATE_PORT=", h.apiPort+2),
	)
	return cmd
}

// try returns the standard output of a script. The error includes all its output.
func (h *host) try(ctx context.Context, script string) (string, error) {
	var complaints strings.Builder
	cmd := h.shell(ctx, h.profile+"\n"+script)
	cmd.Stderr, cmd.WaitDelay = &complaints, patience
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s\n%s%s%w", script, out, complaints.String(), err)
	}
	return strings.TrimSpace(string(out)), nil
}

// run returns the standard output of a script that must succeed.
func (h *host) run(script string) string {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(h.t.Context(), patience)
	defer cancel()

	out, err := h.try(ctx, script)
	if err != nil {
		h.t.Fatal(err)
	}
	return out
}

// repeat runs a script until it succeeds, and returns its standard output.
func (h *host) repeat(script string) (out string) {
	h.t.Helper()
	err := process.Poll(h.t.Context(), patience, func(ctx context.Context) (err error) {
		out, err = h.try(ctx, script)
		return err
	})
	if err != nil {
		h.t.Fatal(err)
	}
	return out
}

// start runs the command line of a node until the test ends or calls stop, which sends SIGTERM and waits.
func (h *host) start(line string) (stop func() error) {
	h.t.Helper()
	node := h.shell(h.t.Context(), "exec "+line)
	node.Stdout = h.t.Output()
	node.Stderr = node.Stdout
	if err := node.Start(); err != nil {
		h.t.Fatal(err)
	}

	stop = sync.OnceValue(func() error {
		_ = node.Process.Signal(syscall.SIGTERM) // Wait reports a node that has ended already
		return node.Wait()
	})
	h.t.Cleanup(func() { _ = stop() })
	return stop
}

func (h *host) awaitBlock() {
	h.t.Helper()
	h.repeat(`posnet query status -o json | jq -e '.height > 0 and (.catchingUp | not)'`)
}

// runsTheExample runs the example of Getting started at the host's node, with the POS of a key file.
func (h *host) runsTheExample(keyFile string) {
	h.t.Helper()
	h.awaitBlock()
	clitest.Shows(h.t, h.run("export POSNET_FAUCET_KEY="+keyFile+"\n"+firstExample(h.t)), exampleBalances)
}

// lineFrom returns the first line of a page that begins with the text.
func lineFrom(t *testing.T, page, text string) string {
	t.Helper()
	content, err := os.ReadFile("../../docs/" + page)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(content)) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, text) {
			return line
		}
	}
	t.Fatalf("no line of %s begins with %q", page, text)
	return ""
}
