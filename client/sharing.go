package client

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/client/internal/gather"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

const (
	// gatherTime is the longest that a call waits for others.
	gatherTime = 10 * time.Millisecond

	// The limits of one shared request. The body stays below the 1 MiB that many proxies allow.
	maxSharedTickets = 256
	maxSharedTxs     = 500
	maxSharedBody    = 512<<10 - len(`{"transactions":[]}`)

	// A node holds a shared submission for half of the shortest remaining time, but within these limits.
	shortestHold = 200 * time.Millisecond
	longestHold  = 2 * time.Second

	// sharingPause is for how long calls make their own requests after an answer that batches are not available.
	sharingPause = time.Minute
)

// sharing makes the requests that concurrent calls of a [Network] share: docs/client-rules.md, "Shared requests".
type sharing struct {
	node        func() *client.Client
	reads       gather.Queue[readKey, []uint64, *api.Account]
	submissions gather.Queue[lane, submission, delivery]
	pausedAt    atomic.Pointer[time.Time] // nil: never
}

// readKey is what the calls of one shared read have in common.
type readKey struct {
	account chain.Address
	lane    lane
}

// submission is a transaction with a ticket, on its way to a shared request.
type submission struct {
	raw      []byte
	deadline time.Time // zero: none
}

// delivery is what a shared request has shown of one transaction. The zero value shows nothing, and has sent nothing.
type delivery struct {
	client.Delivery
	cutShort bool // the node has answered early, because a transaction of the request was final
}

func newSharing(node func() *client.Client) *sharing {
	s := &sharing{node: node}

	s.reads.Send = s.readAll
	s.reads.Patience = gatherTime
	s.reads.MaxSize = maxSharedTickets
	s.reads.Size = func(tickets []uint64) int { return len(tickets) }

	s.submissions.Send = s.submitAll
	s.submissions.Patience = gatherTime
	s.submissions.MaxItems = maxSharedTxs
	s.submissions.MaxSize = maxSharedBody
	s.submissions.Size = func(tx submission) int { return 2*len(tx.raw) + len(`"",`) }
	return s
}

// read has the account as its result, if a shared request has found all the tickets unused.
func (s *sharing) read(ctx context.Context, account chain.Address, tickets []uint64) (gather.Turn[*api.Account], error) {
	if !s.admits(ctx) {
		return gather.Turn[*api.Account]{Alone: true}, nil
	}
	return s.reads.Join(ctx, readKey{account, laneOf(ctx, s.node)}, tickets)
}

func (s *sharing) readAll(ctx context.Context, key readKey, calls [][]uint64) []*api.Account {
	results := make([]*api.Account, len(calls))
	if s.isPaused() {
		return results
	}

	batch, err := s.node().Tickets(ctx, key.account, slices.Concat(calls...))
	if err != nil {
		s.noteFailure(err)
		return results
	}

	unused := make(map[uint64]bool, len(batch.Unused))
	for _, ticket := range batch.Unused {
		unused[ticket] = true
	}
	mayBeTaken := func(ticket uint64) bool { return !unused[ticket] }
	for i, tickets := range calls {
		if !slices.ContainsFunc(tickets, mayBeTaken) {
			results[i] = &batch.Account
		}
	}
	return results
}

// submit sends a transaction with those of other calls, unless the call is alone.
func (s *sharing) submit(ctx context.Context, raw []byte) (gather.Turn[delivery], error) {
	if !s.admits(ctx) {
		return gather.Turn[delivery]{Alone: true}, nil
	}
	deadline, _ := ctx.Deadline()
	return s.submissions.Join(ctx, laneOf(ctx, s.node), submission{raw, deadline})
}

func (s *sharing) submitAll(ctx context.Context, _ lane, calls []submission) []delivery {
	results := make([]delivery, len(calls))
	if s.isPaused() {
		return results
	}

	raws := make([][]byte, len(calls))
	for i, call := range calls {
		raws[i] = call.raw
	}
	deliveries, err := s.node().PutBatch(ctx, raws, holdFor(calls))
	s.noteFailure(err)

	anyFinal := slices.ContainsFunc(deliveries, func(d client.Delivery) bool { return d.Status == api.OutcomeFinal })
	for i, d := range deliveries {
		results[i] = delivery{Delivery: d, cutShort: anyFinal}
	}
	return results
}

// holdFor is for how long a node may hold the request of some calls.
func holdFor(calls []submission) time.Duration {
	hold := longestHold
	for _, call := range calls {
		if !call.deadline.IsZero() {
			hold = min(hold, time.Until(call.deadline)/2)
		}
	}
	return max(hold, shortestHold).Round(time.Millisecond)
}

// noteFailure pauses sharing if an error, which may be nil, says that batches are not available.
func (s *sharing) noteFailure(err error) {
	if errors.Is(err, client.ErrNoBatches) {
		s.pausedAt.Store(new(time.Now()))
	}
}

// admits reports whether a call may share a request. The shortest hold must not take more than half of its time.
func (s *sharing) admits(ctx context.Context) bool {
	return !s.isPaused() && timeLeft(ctx) >= 2*shortestHold
}

func (s *sharing) isPaused() bool {
	since := s.pausedAt.Load()
	return since != nil && time.Since(*since) < sharingPause
}
