package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/writer"
	"github.com/posnet/posnet/node/archive/wire"
	"github.com/posnet/posnet/node/chain"
)

// The ages at which verify is timed.
const (
	youngDays = 36
	oldDays   = 10 * youngDays
)

// agingChain is a chain with one block a day, and its archive. No node can make a year's blocks in a minute, so the chain is
// that of the tests, and the writer runs in this process. Each payment opens an account, so the state grows with the chain.
type agingChain struct {
	*archivetest.Chain
	bucket  *archivetest.Bucket
	archive *archive.Archive
}

// measureAge weighs the snapshots after each day, and compares the cost of verify at two ages.
func (b *backupBench) measureAge(t *testing.T) {
	c := &agingChain{Chain: archivetest.New(t, "age"), bucket: archivetest.NewBucket()}
	c.Pace, c.NewPayees = 24*time.Hour, int(max(benchSize(t, "TRANSFERS")/oldDays, 1))
	c.archive = c.WriteTo(c.bucket, b.identity.Recipient()).Archive

	var worst float64
	verifySeconds := map[uint64]float64{}
	for day := uint64(1); day <= oldDays; day++ {
		c.ForgetStates()
		c.GrowTo(day)
		worst = max(worst, c.backUp(t))
		if day == youngDays || day == oldDays {
			verifySeconds[day] = b.timeVerify(t, c)
		}
	}

	snapshots, err := c.archive.Snapshots(t.Context())
	mustSucceed(t, err)
	young, old := verifySeconds[youngDays], verifySeconds[oldDays]
	b.row(fmt.Sprint("chain of ", oldDays, " days"), fmt.Sprintf("%d payments a day; %d snapshots", c.NewPayees, len(snapshots)))
	b.row("  bytes of all snapshots but one, at the worst age", fmt.Sprintf("%.2f times those of the blocks", worst))
	b.row("  CPU time of verify at ten times the age", fmt.Sprintf("%.1f times (%.2f s, %.2f s)", old/young, young, old))
	if worst > 1 {
		t.Errorf("the snapshots have %.2f times the bytes of the blocks", worst)
	}
}

// backUp runs a writer, and returns the bytes of all snapshots but the newest, divided by those of the blocks.
func (c *agingChain) backUp(t *testing.T) float64 {
	synctest.Test(t, func(t *testing.T) { // the writer's pauses take no time
		w := writer.New(writer.Config{Archive: c.archive, Nodes: []writer.Node{c}, Once: true})
		mustSucceed(t, w.Run(t.Context()))
	})
	snapshots, err := c.archive.Snapshots(t.Context())
	mustSucceed(t, err)

	var blockBytes, snapshotBytes int
	newest := c.Key(snapshots[len(snapshots)-1].Name())
	for name, content := range c.bucket.Objects {
		isSnapshot := strings.HasPrefix(name, c.Key("bases/")) || strings.HasPrefix(name, c.Key("states/"))
		switch {
		case strings.HasPrefix(name, c.Key("blocks/")):
			blockBytes += len(content)
		case isSnapshot && !strings.HasPrefix(name, newest) && !strings.Contains(name, "/."):
			snapshotBytes += len(content)
		}
	}
	return float64(snapshotBytes) / float64(blockBytes)
}

// timeVerify returns the median CPU time of the program, in seconds.
func (b *backupBench) timeVerify(t *testing.T, c *agingChain) float64 {
	dir, key := c.bucket.Save(t), filepath.Join(t.TempDir(), "backup.key")
	mustSucceed(t, os.WriteFile(key, []byte(b.identity.String()), 0o600))

	var seconds []float64
	for range benchSize(t, "ROUNDS") {
		cmd := process.Command(t.Context(), os.Getenv("POSNET"), "archive", "verify", dir, "--genesis-hash", c.Hash.String(),
			"--identity", key, "--min-height", fmt.Sprint(c.Height()))
		cmd.Stderr = new(lockedBuffer)
		mustSucceed(t, runForJSON(cmd, new(archiveContent)))
		seconds = append(seconds, (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds())
	}
	return medianOf(seconds)
}

// The methods below make it a [writer.Node].

func (c *agingChain) Address() string { return "aging" }

func (c *agingChain) Genesis(context.Context) (*chain.Genesis, []byte, error) {
	return c.Chain.Genesis, nil, nil
}

func (c *agingChain) RawBlocks(_ context.Context, from uint64) ([]byte, error) {
	answer := wire.Blocks{Genesis: c.Hash, Private: true, Synced: true, First: 1, Tip: c.Height()}
	if 1 <= from && from <= answer.Tip {
		answer.Blocks, answer.Certificate = c.Blocks(from, answer.Tip)
		for height := from; height <= answer.Tip; height++ {
			answer.Sets = append(answer.Sets, c.State(height).Set)
		}
	}
	return chain.Encode(&answer), nil
}

func (c *agingChain) RawState(_ context.Context, height uint64) ([]byte, error) {
	return chain.Encode(c.State(cmp.Or(height, c.Height())).Described()), nil
}

func (c *agingChain) RawChunk(_ context.Context, height, index uint64) ([]byte, error) {
	return c.State(height).Chunks[index], nil
}
