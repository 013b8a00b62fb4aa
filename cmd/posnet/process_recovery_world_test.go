package main

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// owners is a chain of protocol version 3 with one validator for each owner, and a shell in its directory.
type owners struct {
	*processNet
	env []string
}

func newOwners(t *testing.T, count int) *owners {
	t.Helper()
	if testing.Short() {
		t.Skip("halts a network of real processes")
	}
	require.Programs(t, "bash", "curl", "jq")

	o := &owners{processNet: newProcessNet(t, filepath.Join(t.TempDir(), "net"), count)}
	o.set("PATH", filepath.Dir(o.Program)+":"+os.Getenv("PATH"))
	o.set("XDG_STATE_HOME", o.Dir)
	o.set("POSNET_NODE", o.Nodes[0].URL())
	o.set("PAYEE", o.payee().String())
	for i, p := range o.Nodes {
		o.set(fmt.Sprint("NODE", i), p.URL())
		o.above(p, 2, patience)
	}
	return o
}

// runbook returns the shell blocks below a heading of a page of the manual, which must be as many as the test runs.
func runbook(t *testing.T, name, heading string, count int) (blocks []string) {
	t.Helper()
	page, err := os.ReadFile(filepath.Join("../../docs", name))
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n#")

	for _, rest := range strings.Split(section, "```sh\n")[1:] {
		block, _, _ := strings.Cut(rest, "```")
		blocks = append(blocks, strings.TrimSpace(block))
	}
	if len(blocks) != count {
		t.Fatalf("%q has %d shell blocks, want %d", heading, len(blocks), count)
	}
	return blocks
}

// set gives later scripts a variable.
func (o *owners) set(name, value string) { o.env = append(o.env, name+"="+value) }

func (o *owners) shell(ctx context.Context, script string) *exec.Cmd {
	cmd := process.Command(ctx, "bash", "-euo", "pipefail", "-c", script)
	cmd.Dir = o.Dir
	cmd.Env = append(cmd.Env, o.env...)
	return cmd
}

func (o *owners) try(script string) (string, error) {
	ctx, cancel := context.WithTimeout(o.t.Context(), patience)
	defer cancel()
	cmd := o.shell(ctx, script)
	cmd.WaitDelay = patience
	out, err := cmd.CombinedOutput()
	o.t.Logf("$ %s\n%s", script, out)
	return string(out), err
}

// run returns the output of a script that must succeed, and print some texts.
func (o *owners) run(script string, prints ...string) string {
	o.t.Helper()
	out, err := o.try(script)
	if err != nil {
		o.t.Fatalf("%s: %v", script, err)
	}
	clitest.Shows(o.t, out, prints...)
	return strings.TrimSpace(out)
}

// refused runs a script that must fail, and print some texts.
func (o *owners) refused(script string, prints ...string) {
	o.t.Helper()
	out, err := o.try(script)
	if err == nil {
		o.t.Fatalf("%s succeeded, want an error", script)
	}
	clitest.Shows(o.t, out, prints...)
}

// background starts one command, and appends its output to a file. It runs until stop or the end of the test.
func (o *owners) background(command, outputFile string) (stop func()) {
	o.t.Helper()
	cmd := o.shell(context.Background(), "exec >>"+outputFile+" 2>&1; exec "+command)
	if err := cmd.Start(); err != nil {
		o.t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = cmd.Wait()
	})
	o.t.Cleanup(stop)
	return stop
}

// setFlags puts the usual flags of a node into FLAGS.
func (o *owners) setFlags(p *process.Node) {
	port := netip.MustParseAddrPort(p.Address()).Port()
	o.set("FLAGS", fmt.Sprintf("--data-dir %s --ip 127.0.0.1 --api-port %d --node-port %d --private-port %d %s",
		p.Name, port, port+1, port+2, strings.Join(p.Flags, " ")))
}

// restartWith kills a node, runs a command with its FLAGS instead, and waits until that serves the chain.
func (o *owners) restartWith(p *process.Node, command string) (stop func()) {
	o.t.Helper()
	p.Kill()
	o.setFlags(p)
	stop = o.background(command, p.Name+".log")
	o.report(p)
	return stop
}

// adopt restarts a node with a recovery file, which later starts do without.
func (o *owners) adopt(p *process.Node, file string) {
	o.t.Helper()
	p.Kill()
	usual := p.Flags
	p.Flags = append(slices.Clone(usual), "--recovery", filepath.Join(o.Dir, file))
	o.Start(p)
	p.Flags = usual
	o.report(p)
}

// report waits until a node answers.
func (o *owners) report(p *process.Node) (report *recovery.Report) {
	o.t.Helper()
	o.Until(patience, p.Name+" reports", func(ctx context.Context) (err error) {
		report, err = p.Client.Recovery(ctx, false)
		return err
	})
	return report
}

// lose kills validators, and puts their addresses into LOST.
func (o *owners) lose(lost ...*process.Node) {
	o.t.Helper()
	var addresses []string
	for _, p := range lost {
		addresses = append(addresses, o.report(p).Address.String())
	}
	for _, p := range lost {
		p.Kill()
	}
	o.set("LOST", strings.Join(addresses, ","))
}

// awaitHalt waits until the survivors hear only each other, and have the same last block.
func (o *owners) awaitHalt(survivors ...*process.Node) (height uint64, block chain.Hash) {
	o.t.Helper()
	o.Until(patience, "the chain has halted", func(ctx context.Context) error {
		for i, p := range survivors {
			report, err := p.Client.Recovery(ctx, false)
			switch {
			case err != nil:
				return err
			case report.HasQuorum || len(report.Online) != len(survivors)-1:
				return fmt.Errorf("%s hears %v", p.Name, report.Online)
			case i > 0 && report.Block != block:
				return errors.New("the survivors have different last blocks")
			}
			height, block = report.Height, report.Block
		}
		return nil
	})
	return height, block
}

// awaitText waits until a file of the directory has a text, and returns all of it.
func (o *owners) awaitText(file, text string) (content string) {
	o.t.Helper()
	o.Until(patience, file+" has "+text, func(context.Context) error {
		b, err := os.ReadFile(filepath.Join(o.Dir, file))
		content = string(b)
		if err != nil || !strings.Contains(content, text) {
			return fmt.Errorf("it has %q (%v)", content, err)
		}
		return nil
	})
	return content
}

// continues waits until nodes are past a halt, and checks that they have kept its last block and are unharmed.
func (o *owners) continues(height uint64, block chain.Hash, nodes ...*process.Node) {
	o.t.Helper()
	for _, p := range nodes {
		o.above(p, height+3, patience)
		kept, err := p.Client.Block(o.t.Context(), fmt.Sprint(height))
		if err != nil || kept.Hash != block {
			o.t.Errorf("block %d of %s is %+v (%v), want %s", height, p.Name, kept, err, block)
		}
		if err := p.CheckIntegrity(o.t.Context()); err != nil {
			o.t.Error(err)
		}
	}
}
