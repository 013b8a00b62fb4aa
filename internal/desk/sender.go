package desk

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/quorum"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// sender sends each complete request in a goroutine of its own, so that a cancellation overtakes a long run. The limit
// of open requests bounds them.
type sender struct {
	desk    *Desk
	running sync.WaitGroup
	// nameless has a value while a request without the field name is checked and sent. The chain lets two of those pay one
	// invoice, so the second must see what the first has paid.
	nameless chan struct{}

	mu       sync.Mutex
	sending  map[chain.Hash]context.CancelFunc // stops the attempt
	refusals map[chain.Hash]refusal            // why the last attempt has failed
}

// refusal is why an attempt has failed.
type refusal struct {
	text string
	// isInvoicePaid means that each attempt would fail so, for as long as the chain is at the position of this one.
	isInvoicePaid bool
	at            position
}

// position is all that can end the refusal of a paid invoice: a loss, or the same deal with again.
type position struct {
	losses   api.LossMark
	paidRows int
}

func newSender(d *Desk) *sender {
	return &sender{
		desk: d, nameless: make(chan struct{}, 1), sending: map[chain.Hash]context.CancelFunc{}, refusals: map[chain.Hash]refusal{},
	}
}

// start begins an attempt, unless one is running or would be in vain. It owns the entry's opened request afterwards.
func (s *sender) start(ctx context.Context, e *Entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	id, o, record, losses := e.ID, e.Opened, e.Record, e.losses.Mark()
	at := position{losses, o.PaidRows}
	if last := s.refusals[id]; s.sending[id] != nil || (last.isInvoicePaid && last.at == at) {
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
		s.finish(id, at, s.attempt(ctx, record, o, stopAfterLoss))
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
func (s *sender) attempt(ctx context.Context, record store.Record, o *request.Opened, afterDeal func(number int)) error {
	if first := &o.Request().Files()[0].Tx; len(first.Name) == 0 && o.Rows > 0 {
		select {
		case s.nameless <- struct{}{}:
			defer func() { <-s.nameless }()
		case <-ctx.Done():
			return nil
		}
	}

	// The chain would pay the other deals of a run, although nobody has approved it without the refused one.
	switch err := s.desk.checkBeforeSending(ctx, o, record); {
	case ctx.Err() != nil: // the attempt was stopped, which is no refusal
		return nil
	case err != nil:
		return err
	}

	guard := quorum.Guard{Nodes: s.desk.Nodes(), Warn: func(format string, args ...any) {
		s.desk.config.Log.Warn("a request changes the validators", "id", record.ID, "warning", fmt.Sprintf(format, args...))
	}}
	err := o.Send(ctx, payer.Terms{KeepsQuorum: guard.Check, Audience: audience.Form}, afterDeal)
	if err == nil || ctx.Err() != nil || o.Status != request.Complete {
		return nil // the status says it
	}
	refusal := s.desk.Explain(ctx, err)
	if o.Rows > 1 && ErrorOf(refusal).Code == CodeInvalid {
		return cmp.Or(s.desk.lackOfFunds(ctx, o), refusal)
	}
	return refusal
}

// finish records the end of an attempt, and logs a refusal once.
func (s *sender) finish(id chain.Hash, at position, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.sending, id)
	if err == nil {
		delete(s.refusals, id)
		return
	}

	refused := refusal{text: err.Error(), isInvoicePaid: ErrorOf(err).Code == deskapi.CodeInvoicePaid, at: at}
	switch {
	case refused.text == s.refusals[id].text:
	case refused.isInvoicePaid:
		s.desk.config.Log.Warn("a request has a paid invoice, and is not sent: cancel it", "id", id, "error", err)
	default:
		s.desk.config.Log.Warn("failed to send a request, retrying until it expires", "id", id, "error", err)
	}
	s.refusals[id] = refused
}

// refusal returns the [deskapi.Item.Refusal] of the last attempt of this process, and its code.
func (s *sender) refusal(id chain.Hash) (text, code string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	last := s.refusals[id]
	if last.isInvoicePaid {
		code = deskapi.CodeInvoicePaid
	}
	return last.text, code
}

// clearRefusal drops the refusal of a request that is not to be sent any more.
func (s *sender) clearRefusal(id chain.Hash) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.refusals, id)
}
