package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/pause"
)

// txQueue holds signed transfers for each stream. All transfers of an account go through one stream, in order of their nonces, so that
// streams share nothing that changes.
type txQueue struct {
	accounts *accountSet
	size     int // transfers in a batch
	queued   [][]*sequence
}

// plannedTx is a transfer that is not signed yet.
type plannedTx struct {
	from  int
	nonce uint64
}

// sequence is a signed batch: a CBOR sequence of byte strings. It has no pointers, which the garbage collector would follow.
type sequence []byte

func (s sequence) split() (txs [][]byte) {
	for len(s) > 0 {
		_, rest, err := chain.CutBytes(s, chain.MaxTxBytesV3)
		if err != nil {
			panic(err) // it was encoded here
		}
		txs, s = append(txs, s[:len(s)-len(rest)]), rest
	}
	return txs
}

func newTxQueue(c *accountSet, streams, size int) *txQueue {
	return &txQueue{accounts: c, size: size, queued: make([][]*sequence, streams)}
}

func (s *txQueue) streams() int { return len(s.queued) }

// accountsOf is how many accounts a stream has: of n streams, every n-th.
func (s *txQueue) accountsOf(stream int) int {
	return (len(s.accounts.keys) - stream + s.streams() - 1) / s.streams()
}

// waitUntilDue waits until the next batch of a stream is due after so many transfers, at a rate of all streams together, and returns that
// time; zero without a rate. The streams take turns.
func (s *txQueue) waitUntilDue(ctx context.Context, began time.Time, rate float64, stream, sent int) (due time.Time) {
	if rate > 0 {
		due = began.Add(time.Duration(float64(sent*s.streams()+s.size*stream) / rate * float64(time.Second)))
		pause.For(ctx, time.Until(due))
	}
	return due
}

// plan plans the next batch of a stream.
func (s *txQueue) plan(stream int) (orders []plannedTx) {
	for range s.size {
		from := stream + s.streams()*rand.IntN(s.accountsOf(stream))
		orders = append(orders, plannedTx{from, s.accounts.nonces[from]})
		s.accounts.nonces[from]++
	}
	return orders
}

func (s *txQueue) sign(orders []plannedTx) (batch sequence) {
	for _, o := range orders {
		batch = append(batch, s.accounts.randomPayment(o.from, o.nonce)...)
	}
	return batch
}

// signAhead signs n transfers on all CPUs, while no stream sends.
func (s *txQueue) signAhead(ctx context.Context, n int, line *cli.Progress) {
	var signers errgroup.Group
	signers.SetLimit(runtime.GOMAXPROCS(0))
	for planned := 0; planned < n && ctx.Err() == nil; planned += s.size {
		stream := planned / s.size % s.streams()
		orders, batch := s.plan(stream), new(sequence)
		s.queued[stream] = append(s.queued[stream], batch)
		signers.Go(func() error {
			*batch = s.sign(orders)
			return nil
		})
		if planned%50_000 < s.size {
			line.Show(fmt.Sprintf("%d of %d transfers signed", planned, n))
		}
	}
	_ = signers.Wait() // they return no errors
}

// nextBatch returns the next batch of a stream, which it signs now if the queue is empty.
func (s *txQueue) nextBatch(stream int) [][]byte {
	if q := s.queued[stream]; len(q) > 0 {
		batch := q[0]
		s.queued[stream], q[0] = q[1:], nil
		return batch.split()
	}
	return s.sign(s.plan(stream)).split()
}
