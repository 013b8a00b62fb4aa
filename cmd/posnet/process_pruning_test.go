package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
)

func TestProcessPrunesExactlyUpToTheProgressOfItsWriter(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("runs real processes: run make process-test")
	}
	require.Long(t, "needs a long chain")
	p := newPruningNet(t)
	p.pay(10)
	if out, err := p.writer("--once").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	first := p.archived()
	p.Nodes[0].Kill() // otherwise it keeps the snapshot's state, and the blocks after it, for another minute
	p.Start(p.Nodes...)

	p.pay(115)
	p.fillTo(97)
	p.awaitWaitAt(first)

	writer := p.writer()
	var log lockedBuffer
	writer.Stderr = &log
	if err := writer.Start(); err != nil {
		t.Fatal(err)
	}
	p.Until(patience, "the writer continues", func(context.Context) error {
		if height := p.archived(); height < first+115 {
			return fmt.Errorf("it is at %d: %s", height, &log)
		}
		return nil
	})
	p.pay(1)
	if err := writer.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := writer.Wait(); err != nil {
		t.Fatalf("after SIGTERM: %v: %s", err, &log)
	}
	if err := process.Run(p.Program, "archive", "verify", p.bucket(), "--genesis-hash", p.hash.String(),
		"--min-height", fmt.Sprint(p.archived())); err != nil {
		t.Fatal(err)
	}
}

// pruningNet is one node that keeps 100 blocks, and reads the progress file of a writer.
type pruningNet struct {
	*processNet
	live     string
	payments *payments
}

func newPruningNet(t *testing.T) *pruningNet {
	t.Helper()
	live := t.TempDir()
	n := newProcessNet(t, t.TempDir(), 1, "--keep-blocks", "100", "--live-dir", live)
	n.above(n.Nodes[0], 1, patience)
	return &pruningNet{processNet: n, live: live, payments: &payments{net: n, final: map[chain.Hash]uint64{}}}
}

func (p *pruningNet) bucket() string { return filepath.Join(p.Dir, "bucket") }

// pay makes a block for each payment.
func (p *pruningNet) pay(count int) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), 4*patience)
	defer cancel()
	for range count {
		if err := p.payments.send(ctx, 0); err != nil {
			p.t.Fatal(err)
		}
	}
}

func (p *pruningNet) writer(flags ...string) *exec.Cmd {
	args := []string{
		p.Program, "archive", "write", p.bucket(), "--genesis-hash", p.hash.String(), "--node", p.Nodes[0].URL(),
		"--progress-file", filepath.Join(p.live, "archived"),
	}
	return process.Command(p.t.Context(), append(args, flags...)...)
}

// archived is the height in the progress file.
func (p *pruningNet) archived() (height uint64) {
	p.t.Helper()
	content, err := os.ReadFile(filepath.Join(p.live, "archived"))
	if err == nil {
		_, err = fmt.Sscan(strings.Replace(string(content), ":", " ", 1), &height)
	}
	if err != nil {
		p.t.Fatal(err)
	}
	return height
}

// fillTo adds a file beside which changes of the database hardly count, and gives the node a size of which it uses a share.
func (p *pruningNet) fillTo(percent uint64) {
	p.t.Helper()
	ballast := make([]byte, 192<<20) // the database grows in steps of about 9 MiB
	_, _ = rand.Read(ballast)        // a file system may compress zeros
	if err := os.WriteFile(filepath.Join(p.Nodes[0].Dir, "ballast"), ballast, 0o600); err != nil {
		p.t.Fatal(err)
	}

	used, _, _ := node.DiskSpace(p.Nodes[0].Dir)
	temporary := filepath.Join(p.live, "next") // the node must not read a part of the number
	err := os.WriteFile(temporary, fmt.Append(nil, used/percent*100), 0o600)
	if err := errors.Join(err, os.Rename(temporary, filepath.Join(p.live, "disk-size"))); err != nil {
		p.t.Fatal(err)
	}
}

func (p *pruningNet) awaitWaitAt(first uint64) {
	p.t.Helper()
	p.Until(patience, fmt.Sprint("pruning waits at block ", first), func(ctx context.Context) error {
		info, err := p.Nodes[0].Client.Node(ctx)
		if err != nil {
			return err
		}
		if info.FirstHeight != first || info.Disk == nil || info.Disk.WaitsForBackup == nil {
			return fmt.Errorf("the blocks begin at %d, and the disk is %+v", info.FirstHeight, info.Disk)
		}
		return nil
	})
}
