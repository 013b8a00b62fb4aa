package bench

import (
	"context"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/pause"
)

// measure sends to all nodes and counts what is in the blocks of the first.
func (l *load) measure(ctx context.Context, into *loadResult) {
	began := time.Now()
	from := began.Add(l.warmup)
	sending, stop := context.WithDeadline(ctx, from.Add(l.duration))
	defer stop()
	finishing, done := context.WithCancel(ctx)
	defer done()
	senders := l.start(sending, l.clients, func(c *client.Client, stream int) error { return l.send(sending, finishing, c, stream, began) })
	warmup, warm := context.WithDeadline(sending, from)
	l.report(warmup, "warming up", began, func(time.Time) {})
	warm()
	if sending.Err() == nil {
		start, cpu := time.Now(), ownCPU()
		l.chain.record(l.total, stop)
		l.resetCounts()
		minutes := 0
		l.report(sending, "counting", began, func(now time.Time) { // notes the result of each minute of a long load
			if end := start.Add(time.Duration(minutes+1) * time.Minute); l.duration >= 2*time.Minute && !now.Before(end) {
				minutes++
				l.progress.Note(fmt.Sprintf("minute %d: %s", minutes, l.chain.between(end.Add(-time.Minute), end)))
			}
		})
		end, got := time.Now(), l.counts()
		into.Began, into.Ended, into.period, into.cpuUse = utcMillis(start), utcMillis(end), l.chain.between(start, end), cpuSince(start, cpu)
		if blocks := l.chain.seen(start, end); len(blocks) > 0 {
			into.FirstBlock, into.LastBlock, into.Blocks = blocks[0].height, blocks[len(blocks)-1].height, uint64(len(blocks))
		}
		into.Minutes = l.chain.minutes(start, end)
		into.Submitted, into.Refused, into.Full = got.taken, got.lost, got.full
	}
	into.Interrupted = ctx.Err() != nil // what fails later does not shorten the measurement
	defer time.AfterFunc(finishTimeout, done).Stop()
	senders.Wait()
	into.Waiting = l.drain(ctx, afterLoad)
}

// send sends the batches of one stream until ctx ends, at its share of the rate. The time of a late batch counts from when it was due, so
// that a slow node does not hide its latency. A batch that was begun is delivered until finishing ends, because later nonces would wait
// for its rest.
func (l *load) send(ctx, finishing context.Context, c *client.Client, stream int, began time.Time) (err error) {
	for sent := 0; err == nil; sent += l.queue.size {
		txs := l.queue.nextBatch(stream)
		if !l.chain.markSent(ctx, txs, l.queue.waitUntilDue(ctx, began, l.rate, stream, sent)) {
			break
		}
		err = l.deliver(finishing, c, txs)
	}
	return err
}

// drainPolicy is how long to wait for the pools to become empty.
type drainPolicy struct {
	timeout      time.Duration
	stallTimeout time.Duration // without progress: the rest depends on a refused transfer, or is not gossiped
	interval     time.Duration // between two requests
}

var afterLoad = drainPolicy{timeout: 30 * time.Second, stallTimeout: 3 * time.Second, interval: 100 * time.Millisecond}

// backlog is what pools still hold after a load.
type backlog struct {
	Transfers int  `json:"transfers"` // in the fullest pool
	Stuck     bool `json:"stuck"`     // their number did not fall for some seconds

	idle time.Duration // interval of empty blocks; 0: never
}

// drain waits until all pools are empty, and returns what is left; nil if that is unknown.
func (s *sender) drain(ctx context.Context, p drainPolicy) *backlog {
	began := time.Now()
	least, since := math.MaxInt, began // lowest count, and its time
	for ; ; pause.For(ctx, p.interval) {
		left := &backlog{idle: time.Duration(s.set.params.MaxIdle) * time.Millisecond}
		for _, c := range s.clients {
			status, err := c.Status(ctx)
			if err != nil {
				return nil
			}
			left.Transfers = max(left.Transfers, status.Mempool.Transactions)
		}
		if left.Transfers < least {
			least, since = left.Transfers, time.Now()
		}
		left.Stuck = left.Transfers > 0 && time.Since(since) >= p.stallTimeout
		if left.Transfers == 0 || left.Stuck || time.Since(began) >= p.timeout {
			return left
		}
		s.progress.Show(fmt.Sprintf("%d waiting", left.Transfers))
	}
}

// showBacklog shows nothing for empty pools.
func showBacklog(w io.Writer, left *backlog) {
	switch {
	case left == nil || left.Transfers == 0:
	case left.Stuck:
		when := "by the next block"
		if left.idle > 0 {
			when = fmt.Sprintf("by the next block, %s after the last at most", left.idle)
		}
		cli.Row(w, "left waiting", cli.Plural(left.Transfers, "transfer")+" that only some nodes have, or that wait for such: taken "+when)
		cli.Row(w, "", "or the one after it. One behind a permanently refused transfer stays until the pool needs its room")
	default:
		cli.Row(w, "left waiting", fmt.Sprintf("%s when this ended; they come into blocks by themselves", cli.Plural(left.Transfers, "transfer")))
	}
}
