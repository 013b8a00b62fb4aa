package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// measureDelay measures how long payments are final before the bucket has them.
func (b *backupBench) measureDelay(t *testing.T) {
	accounts := benchSize(t, "ACCOUNTS")
	peak := b.measurePeak(t, accounts)

	n := b.newNet(t, 4, "10s")
	watch := n.watchDelays("delay")
	rate, duration := fmt.Sprintf("%.0f", peak/2), fmt.Sprint(benchSize(t, "LOAD_SECONDS"), "s")
	var load benchLoad
	ended := make(chan error, 1)
	go func() {
		var err error
		load, err = n.runLoad(accounts, "--rate", rate, "--warmup", "0s", "--duration", duration)
		ended <- err
	}()

	// The load funds each account with one transfer. The writer starts after these, so its first snapshot is under load.
	n.Until(benchPatience, "the load begins", func(context.Context) error {
		if len(ended) == 0 && watch.transactions() <= accounts {
			return errors.New("it funds its accounts")
		}
		return nil
	})
	first := n.height(t.Context(), n.Nodes[0]) + 1
	writer := n.startWriter("delay")
	mustSucceed(t, <-ended)

	atEnd, err := writer.status(t.Context())
	mustSucceed(t, err)
	writer.await(load.LastBlock, 1)
	delays := watch.delays(first, load.LastBlock)

	b.row("peak of four validators", fmt.Sprintf("%.0f tx/s", peak))
	b.row("load with the writer", fmt.Sprintf("%.0f tx/s", load.TxPerSecond))
	b.row("  first snapshot stored during the load", fmt.Sprint(atEnd.SnapshotHeight > 0))
	b.row("  from a final payment to the bucket, p50", fmt.Sprintf("%.1f s", delayAtPercentile(delays, 50).Seconds()))
	b.row("  from a final payment to the bucket, p99", fmt.Sprintf("%.1f s", delayAtPercentile(delays, 99).Seconds()))
	b.row("  archive per payment", fmt.Sprint(n.segmentBytes("delay")/watch.transactions(), " bytes"))
}

// measurePeak uses a network of its own, so that the writer later has few blocks to catch up with.
func (b *backupBench) measurePeak(t *testing.T, accounts uint64) float64 {
	n := b.newNet(t, 4, "10s")
	defer n.killNodes()

	duration := fmt.Sprint(benchSize(t, "PEAK_SECONDS"), "s")
	load, err := n.runLoad(accounts, "--in-flight", "10000", "--warmup", "1s", "--duration", duration)
	mustSucceed(t, err)
	return load.TxPerSecond
}

// watchedBlock is the way of one block to the bucket.
type watchedBlock struct {
	transactions int
	final        time.Time
	delay        time.Duration // until the bucket listed it
}

// delayWatch asks a node and the bucket, and not the writer. Its slices begin at height 1.
type delayWatch struct {
	net *benchNet

	mu     sync.Mutex
	blocks []watchedBlock
	listed []time.Time
}

// watchDelays watches until the test ends.
func (n *benchNet) watchDelays(name string) *delayWatch {
	w := &delayWatch{net: n}
	a := n.openArchive(name)

	var watchers sync.WaitGroup
	n.t.Cleanup(watchers.Wait)
	repeat := func(step func(context.Context) error) {
		ctx := n.t.Context()
		for ctx.Err() == nil {
			if err := step(ctx); err != nil && ctx.Err() == nil {
				n.t.Error(err)
				return
			}
		}
	}
	watchers.Go(func() { repeat(w.readBlock) })
	watchers.Go(func() { repeat(func(ctx context.Context) error { return w.listBucket(ctx, a) }) })
	return w
}

// readBlock waits for the next final block.
func (w *delayWatch) readBlock(ctx context.Context) error {
	raw, err := w.net.Nodes[0].Client.RawBlock(ctx, uint64(len(w.blocks))+1, time.Second)
	final := time.Now()
	if client.Code(err) == api.CodeBlockNotFound {
		return nil
	}
	if err != nil {
		return err
	}
	block, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
	if err != nil {
		return err
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.blocks = append(w.blocks, watchedBlock{transactions: len(block.Txs), final: final})
	return nil
}

// listBucket notes the blocks that are new in the bucket.
func (w *delayWatch) listBucket(ctx context.Context, a *archive.Archive) error {
	pause(ctx, 100*time.Millisecond)
	last, err := a.LastSegment(ctx, math.MaxUint64)
	if err != nil || last == nil {
		return err
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	for uint64(len(w.listed)) < last.Last {
		w.listed = append(w.listed, time.Now())
	}
	return nil
}

func (w *delayWatch) transactions() (total uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, b := range w.blocks {
		total += uint64(b.transactions)
	}
	return total
}

// delays waits until the blocks of a range are listed, and returns them with the shortest delay first.
func (w *delayWatch) delays(first, last uint64) []watchedBlock {
	if first > last {
		w.net.t.Fatal("the load ended before the writer started: raise LOAD_SECONDS")
	}
	w.net.Until(patience, "the bucket lists the last block", func(context.Context) error {
		w.mu.Lock()
		defer w.mu.Unlock()
		if seen := min(len(w.blocks), len(w.listed)); uint64(seen) < last {
			return fmt.Errorf("it lists block %d", seen)
		}
		return nil
	})

	w.mu.Lock()
	defer w.mu.Unlock()
	var blocks []watchedBlock
	for height := first; height <= last; height++ {
		b := w.blocks[height-1]
		b.delay = w.listed[height-1].Sub(b.final)
		blocks = append(blocks, b)
	}
	slices.SortFunc(blocks, func(x, y watchedBlock) int { return cmp.Compare(x.delay, y.delay) })
	return blocks
}

// delayAtPercentile is the delay that a percentage of the payments in sorted blocks do not exceed.
func delayAtPercentile(sorted []watchedBlock, percent int) time.Duration {
	total := 0
	for _, b := range sorted {
		total += b.transactions
	}

	counted := 0
	for _, b := range sorted {
		counted += b.transactions
		if 100*counted >= percent*total {
			return b.delay
		}
	}
	return 0
}

func TestTheBackupsDelayIsWeightedByPayments(t *testing.T) {
	t.Parallel()
	blocks := []watchedBlock{
		{transactions: 1, delay: time.Second},
		{transactions: 97, delay: 2 * time.Second},
		{transactions: 2, delay: 3 * time.Second},
		{transactions: 0, delay: time.Minute},
	}
	for percent, want := range map[int]time.Duration{1: time.Second, 50: 2 * time.Second, 99: 3 * time.Second, 100: 3 * time.Second} {
		if got := delayAtPercentile(blocks, percent); got != want {
			t.Errorf("p%d is %s, want %s", percent, got, want)
		}
	}
}
