package node

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/pkg/telemetry"
)

// livenessTimeout is the longest time that an iteration of the loop may take before the liveness probe fails.
const livenessTimeout = 20 * time.Second

// healthy is the liveness probe. It returns why the process should be restarted. The progress of the chain does not
// matter to it.
func (s *status) healthy(context.Context) []telemetry.Reason {
	c := s.chain.Load()
	if c == nil {
		return nil
	}
	age := c.loop.publisher.age()
	if age <= livenessTimeout {
		return nil
	}
	message := fmt.Sprintf("the event loop has not answered for %s", age.Round(time.Second))
	return []telemetry.Reason{{Code: api.ReasonLoopStuck, Message: message}}
}

// ready is the readiness probe. It returns why the node is not ready.
//
// A node is ready when it is not behind, as package lag defines that, and since its start has heard enough validators to
// sign again. Validators that stop later do not change that: the nodes of a halted chain stay ready, but a node that
// starts during the halt does not become ready. A node whose own validator was stopped permanently is ready, too. One
// that lacks the block of its recovery is not, and neither is one whose loop hangs, whose account key is wrong, or whose
// validator is returning to the set.
func (s *status) ready(context.Context) []telemetry.Reason {
	if s.stopping.Load() {
		return []telemetry.Reason{{Code: "Stopping", Message: "the node is shutting down"}}
	}
	c := s.chain.Load()
	if c == nil {
		return []telemetry.Reason{s.startReason()}
	}

	if message := c.loop.stuck(); message != "" { // first: the view is outdated, and reading the state may hang too
		return []telemetry.Reason{{Code: api.ReasonLoopStuck, Message: message}}
	}

	v, progress := c.reader.View(), c.lag.progress()
	if message := c.account.problem(); message != "" {
		return withDiskFull(v, telemetry.Reason{Code: api.ReasonWrongAccountKey, Message: message})
	}
	if progress.Behind {
		return withDiskFull(v, telemetry.Reason{Code: api.StateCatchingUp, Message: describeCatchingUp(progress)})
	}
	if v.Recovery != nil {
		return withDiskFull(v, telemetry.Reason{Code: api.ReasonRecovering, Message: c.recovering(v)})
	}
	if v.AwaitsChain {
		return []telemetry.Reason{awaitingChain}
	}
	if !v.HeardQuorum {
		return withDiskFull(v, telemetry.Reason{Code: api.ReasonListening, Message: c.unheard(v)})
	}
	if since, resumed := c.loop.publisher.sinceResumed(); resumed && mayHaveMissedRemoval(v, since) {
		return withDiskFull(v, resuming)
	}
	if c.halt.reason() == nil && c.reentry.delaysReadiness() {
		return withDiskFull(v, entering)
	}
	return nil
}

// withDiskFull adds a full disk to the reason why a node waits for others: it handles no messages until there is room.
func withDiskFull(v *replica.View, waiting telemetry.Reason) []telemetry.Reason {
	if v.DiskFull {
		return []telemetry.Reason{waiting, diskFull}
	}
	return []telemetry.Reason{waiting}
}

func (s *status) isReady(ctx context.Context) bool { return len(s.ready(ctx)) == 0 }

// startReason names the stage of a node whose chain does not run yet.
func (s *status) startReason() telemetry.Reason {
	if s.genesis.Load() == nil {
		return telemetry.Reason{Code: api.StateAwaitingGenesis, Message: "the node waits for its genesis"}
	}
	if why, _ := s.startDelay(); why != nil {
		return *why
	}
	return telemetry.Reason{Code: api.StateStarting, Message: "the node opens its files"}
}
