package bench

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/pause"
)

// sender sends transfers in concurrent streams of requests, and counts the answers. Funding, load and overload share it.
type sender struct {
	*targets
	set   accountSet
	queue *txQueue
	chain *chainWatch             // of the first node
	fail  context.CancelCauseFunc // ends the run

	strict  bool // a permanent refusal is an error, also if others of its batch are accepted
	repeats bool // transfers are sent again after an answer was lost, and no refusal is an error

	mu            sync.Mutex
	tally         tally
	refusedBefore bool // permanently: only the first such refusal is an error
}

// tally counts transfers each time that they are sent.
type tally struct {
	offered, taken uint64
	full           uint64            // refused temporarily, for lack of room in the pool
	lost           uint64            // permanently refused, and not in a block
	codes          map[string]uint64 // of all refusals
}

func (s *sender) counts() tally {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := s.tally
	out.codes = maps.Clone(out.codes)
	return out
}

func (s *sender) resetCounts() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tally = tally{codes: map[string]uint64{}}
}

// start runs send for each stream, with some nodes in turn. An error before the end of ctx ends the run.
func (s *sender) start(ctx context.Context, clients []*client.Client, send func(c *client.Client, stream int) error) *sync.WaitGroup {
	var streams sync.WaitGroup
	for i := range s.queue.streams() {
		c := clients[i%len(clients)]
		streams.Go(func() {
			if err := send(c, i); err != nil && ctx.Err() == nil {
				s.fail(fmt.Errorf("%s: %w", c.Address(), err))
			}
		})
	}
	return &streams
}

// submit sends transfers once, and returns those to send again, in order: after an error, all.
func (s *sender) submit(ctx context.Context, c *client.Client, txs [][]byte) (again [][]byte, err error) {
	answer, err := c.SubmitSequence(ctx, bytes.Join(txs, nil))
	if err != nil && client.Code(err) == "" && ctx.Err() != nil {
		return txs, err // the outcome is unknown
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tally.offered += uint64(len(txs))
	if err != nil {
		s.tally.codes[cmp.Or(client.Code(err), "connection")] += uint64(len(txs))
		return txs, err
	}
	s.tally.taken += uint64(answer.Accepted)
	for _, r := range answer.Refused {
		if r.Index < 0 || r.Index >= len(txs) {
			return txs, fmt.Errorf("a node refuses transfer %d of %d", r.Index, len(txs))
		}
		code := chain.RefusalCode(r.Code)
		if code == chain.RefusedDuplicate {
			continue // accepted before: the answer was lost
		}
		s.tally.codes[r.Code]++
		switch {
		case code == chain.RefusedPoolFull || code == chain.RefusedNonceGap: // it may be accepted later
			s.tally.full++
			again = append(again, txs[r.Index])
		case code == chain.RefusedNonceUsed && s.repeats: // accepted before, and in a block by now
		default:
			s.chain.forget(txs[r.Index])
			s.tally.lost++
			if !s.repeats && !s.refusedBefore && (s.strict || answer.Accepted == 0) {
				return txs, errors.New(r.Message)
			}
			s.refusedBefore = true
		}
	}
	return again, nil
}

// deliver sends transfers until each is accepted or permanently refused, or ctx ends. Those that find the pool full are retried first, which
// keeps nonces in order.
func (s *sender) deliver(ctx context.Context, c *client.Client, txs [][]byte) (err error) {
	for len(txs) > 0 && ctx.Err() == nil {
		txs, err = s.submit(ctx, c, txs)
		switch code := client.Code(err); {
		case code == api.CodeRateLimited || code == api.CodeTooManyWaiters || code == string(chain.RefusedPoolFull):
			pause.For(ctx, 100*time.Millisecond)
		case err != nil:
			return err
		case len(txs) > 0:
			pause.For(ctx, poolFullBackoff)
		}
	}
	return nil
}

// poolFullBackoff is shorter than the second that nodes ask for, in which pools would run empty between the few senders here.
// Much less would make nodes spend their time on refusals.
const poolFullBackoff = 150 * time.Millisecond

// finishTimeout is how long transfers are still retried after a load: those of the same account with higher nonces depend on them.
const finishTimeout = 5 * time.Second

// report updates the progress line each second until ctx ends, and calls tick after it.
func (s *sender) report(ctx context.Context, phase string, began time.Time, tick func(now time.Time)) {
	for at, last := time.Now(), s.counts(); ctx.Err() == nil; {
		pause.For(ctx, time.Second)
		now, got := time.Now(), s.counts()
		p := s.chain.between(at, now)
		s.progress.Show(fmt.Sprintf("%3.0f s  %s  %6.0f offered  %6.0f taken  %6.0f final a second  %d refused  %d times a full pool%s", now.Sub(began).Seconds(), phase,
			float64(got.offered-last.offered)/p.Seconds, float64(got.taken-last.taken)/p.Seconds, p.TxPerSecond, got.lost, got.full, p.Finality.inProgress()))
		at, last = now, got
		tick(now)
	}
}
