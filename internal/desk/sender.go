package desk

import (
	"context"
	"fmt"
	"sync"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/quorum"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// sender sends each complete request in a goroutine of its own, so that a cancellation overtakes a long run. The limit
// of open requests bounds them.
type sender struct {
	desk    *Desk
	running sync.WaitGroup

	mu       sync.Mutex
	sending  map[chain.Hash]context.CancelFunc // stops the attempt
	refusals map[chain.Hash]string             // why the last attempt has failed
}

func newSender(d *Desk) *sender {
	return &sender{desk: d, sending: map[chain.Hash]context.CancelFunc{}, refusals: map[chain.Hash]string{}}
}

// start begins an attempt, unless one is running. It owns the entry's opened request afterwards.
func (s *sender) start(ctx context.Context, e *Entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	id, o, losses := e.ID, e.Opened, e.losses.Mark()
	if s.sending[id] != nil {
		return
	}

	ctx, stop := context.WithCancel(ctx)
	s.sending[id] = stop
	stopAfterLoss := func(int) {
		if current, known := s.desk.Nodes().LossMark(); known && current != losses {
			stop()
		}
	}
	s.running.Go(func() {
		defer stop()
		stopAfterLoss(0)
		s.finish(id, s.attempt(ctx, id, o, stopAfterLoss))
		if !o.IsOpen() {
			s.desk.wake(id)
		}
	})
}

// stopAll ends the running attempts.
func (s *sender) stopAll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, stop := range s.sending {
		stop()
	}
}

// attempt sends a request, and returns an error only if its status does not say why it is not final.
func (s *sender) attempt(ctx context.Context, id chain.Hash, o *request.Opened, afterDeal func(number int)) error {
	guard := quorum.Guard{Nodes: s.desk.Nodes(), Warn: func(format string, args ...any) {
		s.desk.config.Log.Warn("a request changes the validators", "id", id, "warning", fmt.Sprintf(format, args...))
	}}
	err := o.Send(ctx, payer.Terms{KeepsQuorum: guard.Check}, afterDeal)
	if err != nil && ctx.Err() == nil && o.Status == request.Complete {
		return s.desk.Explain(ctx, err)
	}
	return nil
}

// finish records the end of an attempt, and logs a refusal once.
func (s *sender) finish(id chain.Hash, refusal error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.sending, id)
	if refusal == nil {
		delete(s.refusals, id)
		return
	}

	if s.refusals[id] != refusal.Error() {
		s.desk.config.Log.Warn("failed to send a request, retrying until it expires", "id", id, "error", refusal)
	}
	s.refusals[id] = refusal.Error()
}

// refusal is why the last attempt of this process has failed, or "".
func (s *sender) refusal(id chain.Hash) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.refusals[id]
}

// clearRefusal drops the refusal of a request that is not to be sent any more.
func (s *sender) clearRefusal(id chain.Hash) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.refusals, id)
}
