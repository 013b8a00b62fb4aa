package bench

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"sort"
	"sync"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/pause"
)

// chainWatch reads the blocks of a node in order. It knows which transfers are in flight, sent and not yet seen in a block, and records
// what became final and when.
type chainWatch struct {
	node    *client.Client
	height  uint64        // of the last block that was read
	timeout time.Duration // how long the chain may make no block while transfers are in flight
	began   time.Time     // by the monotonic clock too: the wall clock may be set during a measurement

	mu    sync.Mutex
	limit int                      // of transfers in flight; 0: none
	sent  map[uint64]time.Duration // by txTag, of transfers in flight only, since a large map would disturb the measurement: when they were sent, after began
	fewer *sync.Cond               // fewer are in flight

	blocks []seenBlock // since record was called
	final  uint64      // transactions in them
	goal   uint64      // final transactions that end the recording
	done   func()      // is called then
}

// seenBlock is a block that was read.
type seenBlock struct {
	at     time.Time
	height uint64
	txs    int
	times  []time.Duration // to finality, of own transfers
}

// period is what became final in a part of a load.
type period struct {
	Seconds     float64 `json:"seconds"`
	Final       uint64  `json:"final"` // transactions in blocks of the first node
	TxPerSecond float64 `json:"txPerSecond"`
	Finality    spread  `json:"finalityMs"`
	own         int     // of Final, transfers of this load
}

func newChainWatch(node *client.Client, height uint64, timeout time.Duration) *chainWatch {
	w := &chainWatch{node: node, height: height, timeout: timeout, began: time.Now(), goal: math.MaxUint64, sent: map[uint64]time.Duration{}}
	w.fewer = sync.NewCond(&w.mu)
	return w
}

// blockWait is how long a node waits for a block before it answers that there is none.
const blockWait = 100 * time.Millisecond

// run reads blocks until ctx ends. It fails if the chain makes no block for the timeout.
func (w *chainWatch) run(ctx context.Context) error {
	last := time.Now()
	for ctx.Err() == nil {
		raw, err := w.node.RawBlock(ctx, w.height+1, blockWait)
		switch code := client.Code(err); {
		case code == api.CodeTooManyWaiters:
			pause.For(ctx, blockWait)
			fallthrough
		case code == api.CodeBlockNotFound:
			if w.inFlight() == 0 {
				last = time.Now()
			}
			if time.Since(last) > w.timeout {
				return fmt.Errorf("no block %d within --timeout %s: has the chain halted? look at `posnet query status`", w.height+1, w.timeout)
			}
			continue
		case ctx.Err() != nil:
			return nil //nolint:nilerr // the end of ctx is no failure
		case err != nil:
			return err
		}
		block, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
		if err != nil {
			return fmt.Errorf("block %d: %w", w.height+1, err)
		}
		w.add(block.Txs, time.Time{})
		last = time.Now()
	}
	return nil
}

// add records the next block, which was seen at a time; zero: now.
func (w *chainWatch) add(txs [][]byte, at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.height++
	b := seenBlock{at: cmp.Or(at, time.Now()), height: w.height, txs: len(txs)} // under the lock, so that no block is older than a result
	now := b.at.Sub(w.began)
	for _, raw := range txs {
		if sent, own := w.sent[txTag(raw)]; own {
			delete(w.sent, txTag(raw))
			b.times = append(b.times, now-sent)
		}
	}
	w.fewer.Broadcast()
	if w.final >= w.goal {
		return
	}
	w.blocks = append(w.blocks, b)
	w.final += uint64(len(txs))
	if w.final >= w.goal {
		w.done()
	}
}

// record begins a new recording. With a goal, it ends when so many transactions are final, and calls done.
func (w *chainWatch) record(goal uint64, done func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.blocks, w.final, w.goal, w.done = nil, 0, cmp.Or(goal, math.MaxUint64), done
}

// seen returns the recorded blocks that were seen after a time and until another.
func (w *chainWatch) seen(from, to time.Time) []seenBlock {
	w.mu.Lock()
	defer w.mu.Unlock()
	blocks := w.blocks[:sort.Search(len(w.blocks), func(i int) bool { return w.blocks[i].at.After(to) })]
	return blocks[sort.Search(len(blocks), func(i int) bool { return blocks[i].at.After(from) }):]
}

// between returns what became final between two times of the recording.
func (w *chainWatch) between(from, to time.Time) period {
	p := period{Seconds: to.Sub(from).Seconds()}
	var times []time.Duration
	for _, b := range w.seen(from, to) {
		p.Final += uint64(b.txs)
		times = append(times, b.times...)
	}
	p.TxPerSecond, p.Finality, p.own = float64(p.Final)/p.Seconds, spreadOf(times), len(times)
	return p
}

// minutes divides a load into minutes, to compare the last with the first. A rest of less than half a minute belongs to the minute before
// it. A load of less than two minutes has none.
func (w *chainWatch) minutes(from, to time.Time) (all []period) {
	for from.Before(to) {
		end := from.Add(time.Minute)
		if to.Sub(end) < time.Minute/2 {
			end = to
		}
		all = append(all, w.between(from, end))
		from = end
	}
	if len(all) < 2 {
		return nil
	}
	return all
}

// sentBetween returns the times to finality of own transfers that were sent between two times.
func (w *chainWatch) sentBetween(from, to time.Time) (times []time.Duration) {
	for _, b := range w.seen(from, time.Now()) {
		for _, took := range b.times {
			if sent := b.at.Add(-took); !sent.Before(from) && !sent.After(to) {
				times = append(times, took)
			}
		}
	}
	return times
}

func (w *chainWatch) inFlight() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.sent)
}

// waitForAll waits until no transfer is in flight. It fails if their number does not fall for twice the timeout: run has then reported a chain
// without blocks.
func (w *chainWatch) waitForAll(ctx context.Context) error {
	for least, since := w.inFlight(), time.Now(); least > 0 && ctx.Err() == nil; pause.For(ctx, 5*time.Millisecond) {
		if n := w.inFlight(); n < least {
			least, since = n, time.Now()
		} else if time.Since(since) > 2*w.timeout {
			return fmt.Errorf("%s came into no block", cli.Plural(n, "transfer"))
		}
	}
	return context.Cause(ctx)
}

// markSent waits until the limit allows for some transfers, and records when they are sent; at zero: now. Call it before sending, since
// they may be final before the answer arrives. It returns false if ctx ends.
func (w *chainWatch) markSent(ctx context.Context, txs [][]byte, at time.Time) bool {
	defer context.AfterFunc(ctx, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.fewer.Broadcast()
	})()
	w.mu.Lock()
	defer w.mu.Unlock()
	for w.limit > 0 && len(w.sent)+len(txs) > w.limit && ctx.Err() == nil {
		w.fewer.Wait()
	}
	if ctx.Err() != nil {
		return false
	}
	sent := cmp.Or(at, time.Now()).Sub(w.began)
	for _, tx := range txs {
		w.sent[txTag(tx)] = sent
	}
	return true
}

// forget removes a transfer that will not be in a block.
func (w *chainWatch) forget(tx []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.sent, txTag(tx))
	w.fewer.Broadcast()
}

// txTag identifies a transfer by the last bytes of its signature, with which its encoding ends.
func txTag(tx []byte) uint64 { return binary.BigEndian.Uint64(tx[len(tx)-8:]) }
