package payer

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/terminal"
)

// surveyInterval is for how long the answers of all nodes to [Engine.AskAllNodes] count.
const surveyInterval = time.Minute

// survey remembers when all nodes were last asked.
type survey struct {
	mu sync.Mutex // held while they are asked, so that no call continues without their answers
	at time.Time
}

// AskAllNodes lets every node show its losses, at most once a minute. The client then ignores nodes that have missed
// one. Call it before paying, and before reporting that something was final earlier: such a node may continue the
// abandoned branch.
func (e *Engine) AskAllNodes(ctx context.Context) {
	e.survey.mu.Lock()
	defer e.survey.mu.Unlock()
	if time.Since(e.survey.at) < surveyInterval {
		return
	}

	limited := ctx
	if deadline, ok := ctx.Deadline(); ok { // FindNewest halves the time again, which leaves a payment three quarters
		var cancel context.CancelFunc
		limited, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	e.config.Nodes.FindNewest(limited)
	if ctx.Err() == nil {
		e.survey.at = time.Now()
	}
}

// knownLosses returns the losses that the answers so far have shown. It makes no request on a chain without any.
func (e *Engine) knownLosses(ctx context.Context) (api.Losses, error) {
	if mark, _ := e.config.Nodes.LossMark(); mark.Count == 0 {
		return nil, nil
	}
	return e.config.Nodes.Losses(ctx)
}

// readLosses updates the call's losses. After a failure it keeps the older ones, so an answer is checked once more.
func (c *call) readLosses(ctx context.Context) {
	if losses, err := c.engine.knownLosses(ctx); err == nil {
		c.losses = losses
	}
}

// learnsOfLoss reports whether any node has a loss that the call did not know, so that it must ask again.
func (c *call) learnsOfLoss(ctx context.Context) bool {
	c.engine.AskAllNodes(ctx)
	before := c.losses.Mark()
	c.readLosses(ctx)
	return c.losses.Mark() != before
}

// lossSince returns the loss that may have undone a stored answer. seen are the losses that were stored with the answer,
// and height is that of its block, or 0 if that is not known. Only the chain can say whether the answer still holds.
func lossSince(now, seen api.Losses, height uint64) (loss api.Loss, found bool) {
	added := now.Since(seen)
	if loss, found = added.Covering(height); found {
		return loss, true
	}

	// The recovery has skipped too few blocks, or the height is not known.
	for _, candidate := range added {
		switch {
		case height == 0 && (!found || candidate.FirstHeight < loss.FirstHeight):
			loss, found = candidate, true
		case candidate.FirstHeight <= height:
			loss, found = candidate, true
		}
	}
	return loss, found
}

// isBehind reports whether a node may lack a stored block only because it lags, or has missed a recovery.
func isBehind(account *api.Account, now, seen api.Losses, height uint64) bool {
	_, mayBeLost := lossSince(now, seen, height)
	return !mayBeLost && account.Height < height
}

// lostCancellation is the error of paying a name whose cancellation the chain lacks. contested means that another
// transaction waits with its nonce.
func (c *call) lostCancellation(label string, seen api.Losses, height uint64, contested bool) error {
	cause := "the chain does not have the cancellation"
	if loss, found := lossSince(c.losses, seen, height); found {
		cause = fmt.Sprintf("the cancellation is lost (the first lost height is %d)", loss.FirstHeight)
	}
	err := fmt.Errorf("payment %s was cancelled, and is not sent. But %s, so it can still happen: repeat 'posnet tx cancel'",
		label, cause)
	if contested {
		return AsUnknown(err)
	}
	return AsRefused(err)
}

// LostCommand is the command that lists the lost payments of the outbox, to be pasted into a shell.
func (e *Engine) LostCommand() string {
	args := []string{"posnet", "tx", "lost"}
	if e.config.Outbox.Dir != "" {
		args = append(args, "--outbox", e.config.Outbox.Dir)
	}
	return terminal.Command(args...)
}
