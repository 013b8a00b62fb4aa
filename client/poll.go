package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/pause"
)

// A poll submits a transaction with a ticket, and waits briefly for its outcome, which may still be pending. Unless it has
// proof that no node has accepted the transaction, it leaves that in [inFlight].

// errUnanswered means that a shared submission has called a transaction neither final nor pending.
var errUnanswered = errors.New("a shared request has not settled it")

// pollAlone polls with a request of its own.
func (n *Network) pollAlone(ctx context.Context, s *stored) (*api.Outcome, error) {
	endSending := n.inFlight.beginSending(s.tx)
	defer endSending()

	outcome, err := n.RetryingNode().Poll(ctx, s.raw)
	if !client.NotAccepted(err) && (err != nil || outcome.Status == api.OutcomePending) {
		n.inFlight.add(s.tx)
	}
	return outcome, err
}

// pollShared polls in one request with concurrent calls, or alone if there are none.
func (n *Network) pollShared(ctx context.Context, s *stored) (*api.Outcome, error) {
	endSending := n.inFlight.beginSending(s.tx)
	defer endSending()

	began := time.Now()
	for isPending := false; ; isPending = true {
		outcome, cutShort, err := n.pollOnce(ctx, s, isPending)
		if !cutShort || time.Since(began) >= longestHold {
			return outcome, err
		}
	}
}

// pollOnce makes one request. A node answers a shared request as soon as one of its transactions is final. cutShort means
// that this happened for another call's transaction, and that s is still pending. isPending means that the last
// request was cut short.
func (n *Network) pollOnce(ctx context.Context, s *stored, isPending bool) (outcome *api.Outcome, cutShort bool, err error) {
	if ctx.Err() != nil {
		return nil, false, fmt.Errorf("it is not final yet: %w", context.Cause(ctx))
	}

	began := time.Now()
	turn, err := n.sharing.submit(ctx, s.raw, isPending)
	if err != nil {
		// ctx has ended, but the shared request may have sent the transaction. That holds even if err looks like a
		// refusal: it is the context's cause, which may be the error of another payment.
		n.inFlight.add(s.tx)
		return nil, false, fmt.Errorf("it is not final yet: %w", err)
	}
	defer turn.End()

	if turn.Alone {
		outcome, err = n.pollAlone(ctx, s)
		return outcome, false, err
	}
	shared := turn.Result
	if shared.MayBeAccepted {
		n.inFlight.add(s.tx)
	}

	switch shared.Status {
	case api.OutcomeFinal:
		used := &api.UsedBy{Id: shared.ID, Height: shared.Height}
		return &api.Outcome{Id: shared.ID, Status: api.OutcomeFinal, UsedBy: used}, false, nil
	case api.OutcomePending:
		if !shared.cutShort {
			pause.For(ctx, shortestHold-time.Since(began)) // some proxies answer at once
		}
		return &api.Outcome{Id: shared.ID, Status: api.OutcomePending, Delay: shared.Delay}, shared.cutShort, nil
	}
	return nil, false, errUnanswered
}
