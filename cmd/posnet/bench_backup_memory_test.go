package main

import (
	"fmt"
	"testing"

	"github.com/minio/minio-go/v7"

	"github.com/posnet/posnet/hack/testing/s3test"
)

const writerLimitMiB = 128

// measureMemory measures each task of the writer in a process of its own, with a state and with ten times that state.
func (b *backupBench) measureMemory(t *testing.T) {
	n := b.newNet(t, 1, "10s")

	// Both archives get a snapshot now, so that a writer that continues them only stores blocks.
	n.writeOnce("followed")
	n.writeOnce("behind")

	small := benchSize(t, "ACCOUNTS")
	n.measureWriters(small, small)
	n.measureWriters(10*small, 9*small)
}

// measureWriters adds accounts, after which the state has about a total.
func (n *benchNet) measureWriters(total, added uint64) {
	report := func(task string, w *benchWriter) {
		memory := peakMiB(n.t, w.cmd.Process.Pid)
		w.kill()
		figure := fmt.Sprintf("writer's memory, %d accounts: %s", total, task)
		n.bench.row(figure, fmt.Sprint(memory, " MiB"))
		if memory > writerLimitMiB {
			n.t.Errorf("%s: %d MiB, want at most %d", figure, memory, writerLimitMiB)
		}
	}

	follower := n.startWriter("followed")
	load, err := n.runLoad(min(total, 5000), "--idle-accounts", fmt.Sprint(added),
		"--warmup", "0s", "--duration", "1h", "--transfers", "1000")
	mustSucceed(n.t, err)
	follower.await(load.LastBlock, 0)
	report("following", follower)

	catcher := n.startWriter("behind")
	catcher.await(load.LastBlock, 0)
	report("catching up", catcher)

	// A node offers the same state for ten minutes, unless it restarts.
	n.killNodes()
	n.Start(n.Nodes...)
	n.above(n.Nodes[0], load.LastBlock, benchPatience)

	n.deleteSnapshots("behind")
	copier := n.startWriter("behind")
	copier.await(load.LastBlock, load.LastBlock)
	report("storing a snapshot", copier)
}

// deleteSnapshots deletes the snapshots of an archive, so that a new one is due.
func (n *benchNet) deleteSnapshots(name string) {
	for _, object := range n.listObjects(name, "bases/") {
		err := n.bench.server.Client.RemoveObject(n.t.Context(), s3test.Bucket, object.Key, minio.RemoveObjectOptions{})
		mustSucceed(n.t, err)
	}
}
