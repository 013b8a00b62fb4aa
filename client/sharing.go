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
	"github.com/posnet/posnet/pkg/pause"
)

const (
	// gatherTime is the longest that a call is delayed so that concurrent calls can join its request.
	gatherTime = 10 * time.Millisecond

	// The limits of one shared request. The body stays below the 1 MiB that many proxies allow.
	maxSharedTickets = 256
	maxSharedTxs     = 500
	maxSharedBody    = 512<<10 - len(`{"transactions":[]}`)

	// A shared submission is a long poll: the node holds the request until one of its transactions is final, or until a
	// timeout. That timeout is half of the time until the calls' earliest deadline, but within these limits.
	shortestHold = 200 * time.Millisecond
	longestHold  = 2 * time.Second

	// sharingPause is how long sharing stays off after a node or a proxy has answered that it does not support batch
	// requests. Each call makes its own requests meanwhile.
	sharingPause = time.Minute
	// longestRepetition is for how long a group repeats its request while the nodes are busy.
	longestRepetition = 30 * time.Second
)

// sharing makes the requests that concurrent calls of a [Network] share: docs/client-rules.md, "Shared requests".
type sharing struct {
	node        func() *client.Client
	reads       gather.Queue[readKey, []uint64, shownTickets]
	submissions gather.Queue[submissionKey, submission, delivery]
	pausedAt    atomic.Pointer[time.Time] // nil: never
}

// readKey is what the calls of one shared read have in common.
type readKey struct {
	account chain.Address
	lane    lane
}

// shownTickets is one call's part of the answer to a shared read. It is zero if the read has failed or was not made.
type shownTickets struct {
	account *api.Account
	tickets map[uint64]*api.Ticket // by number; a ticket that the call has asked for may be missing
}

// submissionKey is what the calls of one shared submission have in common.
type submissionKey struct {
	lane lane
	// isPending means that a node has the transactions already. They become final a block before new ones. In one request,
	// they would cut the wait for those short, which would then be sent again with the next new ones, and so on for ever.
	isPending bool
}

// submission is a transaction with a ticket, on its way to a shared request.
type submission struct {
	raw      []byte
	deadline time.Time // zero: none
}

// delivery is one transaction's part of the result of a shared submission. The zero value means that nothing is known of
// its outcome, and that the shared request has not put it into any node's pool.
type delivery struct {
	client.Delivery
	cutShort bool // the node has answered early, because a transaction of the request was final
}

func newSharing(node func() *client.Client) *sharing {
	s := &sharing{node: node}

	s.reads.Send = s.readAll
	s.reads.SendsOne = true // it replaces three requests
	s.reads.Patience = gatherTime
	s.reads.AwaitsWaves = true
	s.reads.MaxSize = maxSharedTickets
	s.reads.Size = func(tickets []uint64) int { return len(tickets) }

	s.submissions.Send = s.submitAll
	s.submissions.Patience = gatherTime
	s.submissions.AwaitsWaves = true
	s.submissions.MaxItems = maxSharedTxs
	s.submissions.MaxSize = maxSharedBody
	s.submissions.Size = func(tx submission) int { return 2*len(tx.raw) + len(`"",`) }
	return s
}

// read reads an account and some of its tickets in one request, which concurrent calls share. The result is zero if this call
// may not share, or the request has failed. The error means that ctx has ended.
func (s *sharing) read(ctx context.Context, account chain.Address, tickets []uint64) (shownTickets, error) {
	s.node().AwaitBackoff(ctx) // the calls that arrive meanwhile then form one group
	if !s.admits(ctx) {
		return shownTickets{}, nil
	}

	turn, err := s.reads.Join(ctx, readKey{account, laneOf(ctx, s.node)}, tickets)
	turn.End()
	return turn.Result, err
}

func (s *sharing) readAll(ctx context.Context, key readKey, calls [][]uint64) []shownTickets {
	results := make([]shownTickets, len(calls))
	if s.isPaused() {
		return results
	}

	var batch *api.TicketBatch
	s.repeatWhileBusy(ctx, func() (err error) {
		batch, err = s.node().TicketRecords(ctx, key.account, slices.Concat(calls...))
		return err
	})
	if batch == nil || batch.Account.Protocol < chain.Version3 { // such an answer says nothing about tickets
		return results
	}

	all := s.ticketsIn(batch)
	for i, numbers := range calls {
		results[i] = shownTickets{account: &batch.Account, tickets: map[uint64]*api.Ticket{}}
		for _, number := range numbers {
			if ticket := all[number]; ticket != nil {
				results[i].tickets[number] = ticket
			}
		}
	}
	return results
}

// ticketsIn returns the tickets of an answer by number. If the node has pruned the nameless transaction that used a ticket,
// and the client has other nodes, that ticket is left out. The call then reads it separately, and so asks those nodes.
func (s *sharing) ticketsIn(batch *api.TicketBatch) map[uint64]*api.Ticket {
	tickets := map[uint64]*api.Ticket{}
	for _, number := range batch.Unused {
		tickets[number] = &api.Ticket{Ticket: number, Status: api.TicketUnused}
	}

	hasOtherNodes := s.node().NodeCount() > 1
	for _, record := range batch.Records {
		isPruned := record.UsedBy != nil && record.UsedBy.Transaction == nil && record.UsedBy.Tag == ""
		if !isPruned || !hasOtherNodes {
			tickets[record.Ticket] = &record
		}
	}
	return tickets
}

// submit sends a transaction in one request with those of concurrent calls. If no other call joins, or if this one may
// not share, it sends nothing and sets Alone in the result: the caller then submits the transaction itself.
func (s *sharing) submit(ctx context.Context, raw []byte, isPending bool) (gather.Turn[delivery], error) {
	s.node().AwaitBackoff(ctx)
	if !s.admits(ctx) {
		return gather.Turn[delivery]{Alone: true}, nil
	}
	deadline, _ := ctx.Deadline()
	return s.submissions.Join(ctx, submissionKey{laneOf(ctx, s.node), isPending}, submission{raw, deadline})
}

func (s *sharing) submitAll(ctx context.Context, _ submissionKey, calls []submission) []delivery {
	results := make([]delivery, len(calls))
	if s.isPaused() {
		return results
	}

	raws := make([][]byte, len(calls))
	for i, call := range calls {
		raws[i] = call.raw
	}
	s.repeatWhileBusy(ctx, func() error {
		deliveries, err := s.node().PutBatch(ctx, raws, holdFor(calls))
		anyFinal := slices.ContainsFunc(deliveries, func(d client.Delivery) bool { return d.Status == api.OutcomeFinal })
		for i, d := range deliveries {
			d.MayBeAccepted = d.MayBeAccepted || results[i].MayBeAccepted
			results[i] = delivery{Delivery: d, cutShort: anyFinal}
		}
		return err
	})
	return results
}

// repeatWhileBusy makes a shared request, and retries it after a delay while the nodes are busy (see [client.Busy]). The
// calls would only add load if each continued alone. But a rate limit may be too low for any request of this size, so the
// retries stop after half of the remaining time, or after longestRepetition. The calls have the rest for their own
// requests.
func (s *sharing) repeatWhileBusy(ctx context.Context, request func() error) {
	until := time.Now().Add(min(timeLeft(ctx)/2, longestRepetition))
	for {
		err := request()
		if errors.Is(err, client.ErrNoBatches) {
			s.pausedAt.Store(new(time.Now()))
			return
		}

		delay, busy := client.Busy(err)
		if !busy || time.Now().After(until) || !pause.For(ctx, delay) {
			return
		}
	}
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

// admits reports whether a call may share a request: sharing is not paused, and the call has at least twice shortestHold
// until its deadline. A node may hold a shared submission for shortestHold, however little time a call has.
func (s *sharing) admits(ctx context.Context) bool {
	return !s.isPaused() && timeLeft(ctx) >= 2*shortestHold
}

func (s *sharing) isPaused() bool {
	since := s.pausedAt.Load()
	return since != nil && time.Since(*since) < sharingPause
}
