package payer

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// surveyInterval is how long [Engine.AskAllNodes] relies on the last answers before it asks the nodes again.
const surveyInterval = time.Minute

// survey remembers when all nodes were last asked.
type survey struct {
	mu sync.Mutex // held while they are asked, so that no call continues without their answers
	at time.Time
}

// AskAllNodes asks every node for its status, at most once a minute, so that the client learns of all losses. A loss is
// a range of blocks that a recovery of the chain has undone. A node that has missed the recovery may still serve or
// extend the old chain, and the client ignores that node only once another has reported the loss.
//
// Call it before paying, and before reporting that a transaction of an earlier call is final.
func (e *Engine) AskAllNodes(ctx context.Context) {
	e.survey.mu.Lock()
	defer e.survey.mu.Unlock()
	if time.Since(e.survey.at) < surveyInterval {
		return
	}

	limited := ctx
	// Give FindNewest half of the remaining time. It uses at most half of what it gets, so three quarters remain for the
	// payment.
	if deadline, ok := ctx.Deadline(); ok {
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

// readLosses updates c.losses. If the request fails, it keeps the older list. An outcome is then stored with that list,
// so a later call takes the missing losses for new ones and checks the outcome again.
func (c *call) readLosses(ctx context.Context) {
	if losses, err := c.engine.knownLosses(ctx); err == nil {
		c.losses = losses
	}
}

// learnsOfLoss reports whether any node has a loss that the call did not know, so that it must ask again.
func (c *call) learnsOfLoss(ctx context.Context) bool {
	nodes, listed := c.engine.config.Nodes, c.losses.Mark()
	shown, _ := nodes.LossMark()
	c.engine.AskAllNodes(ctx)
	nodes.AskFailedNodes(ctx)
	c.readLosses(ctx)

	// The request for the list can fail. The header of a node's answer is then the only sign of the loss.
	// Only its count is compared: one address that alternates between two branches would change the rest at every request.
	nowShown, _ := nodes.LossMark()
	return c.losses.Mark() != listed || nowShown.Count > shown.Count
}

// lossSince returns the loss that may have undone an answer that the outbox has stored. now is the chain's current list
// of losses, and seen is the list that was stored with the answer. height is that of the answer's block, or 0 if it is
// not known. If a loss is found, the caller must ask the chain whether the answer still holds.
func lossSince(now, seen api.Losses, height uint64) (loss api.Loss, found bool) {
	added := now.Since(seen)
	if loss, found = added.Covering(height); found {
		return loss, true
	}

	// No new loss has the height in its range, which ends with the empty blocks that its recovery has made. But a
	// recovery may have made too few to reach the old chain's last block, so any loss that begins at or below the height
	// counts. If the height is not known, take the loss that begins lowest.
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

// isBehind reports whether the node that returned account has not reached the height of a stored answer, while no new
// loss affects that height. The node then lags or has missed a recovery, so a transaction that it lacks is not
// necessarily lost. The other parameters are those of [lossSince].
func isBehind(account *api.Account, now, seen api.Losses, height uint64) bool {
	_, mayBeLost := lossSince(now, seen, height)
	return !mayBeLost && account.Height < height
}

// lostCancellation returns the error for an attempt to pay a name that the outbox has as cancelled, while the chain does
// not have the cancellation, as after a loss. The payment is not sent, and the outcome is [Refused]. It is [Unknown] if
// contested is set, which means that another transaction is pending with the same nonce.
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
