// Package measure turns what a node's replica does into the metrics that package telemetry declares. It decides
// nothing, and writes to neither disk nor network.
package measure

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/internal/lag"
	"github.com/posnet/posnet/node/internal/metrics"
	"github.com/posnet/posnet/node/mempool"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/store"
)

// Config is what a [Recorder] needs.
type Config struct {
	Metrics *metrics.Metrics
	Log     *slog.Logger

	Self          chain.Address      // the address of this node's validator
	Signed        func() signer.Slot // what the validator has signed last
	SignedAtStart signer.Slot        // what the validator had signed last when the node started

	Store    *store.Store
	Pool     func() *mempool.Pool
	Progress func() lag.Progress    // it needs a published view
	Upgrade  func() replica.Upgrade // the version of the protocol that the node votes for

	// These take locks of the network, so each scrape calls them, and the event loop does not.
	Owners  func() []api.Owner
	Peers   func() []gossip.Peer
	Privacy func() *api.Privacy // returns nil if the node is not private

	// Each scrape also reads the accounts that Watched returns.
	Watched func() []chain.Address
	Account func(ctx context.Context, address chain.Address, proof bool) (*api.Account, error)
}

// Recorder updates the metrics of a node. Only the event loop may call its methods, except for SignedBlocks.
type Recorder struct {
	cfg Config

	step      consensus.StepName // the current step of the consensus
	stepSince time.Time          // when that step began
	lastFinal time.Time          // when the last block became final, or zero before the first
	version   uint64             // the protocol version of the last view, or 0 before the first
	published *replica.View      // the last view, or nil before the first
	stakes    stakeState

	signedBlocks atomic.Uint64
}

// NewRecorder returns a recorder that has seen nothing yet.
func NewRecorder(cfg Config) *Recorder { return &Recorder{cfg: cfg} }

// Stepped records that the consensus has entered a step, and how long the previous one took.
func (r *Recorder) Stepped(height, round uint64, step consensus.StepName) {
	m := &r.cfg.Metrics.Consensus
	now := time.Now()
	if r.step >= consensus.StepPropose && r.step <= consensus.StepPrecommit {
		m.StepDuration.WithLabelValues(r.step.String()).Observe(now.Sub(r.stepSince).Seconds())
	}
	r.step = step
	r.stepSince = now

	m.Height.Set(float64(height))
	m.Round.Set(float64(round))
}

// Synced records a durable write to "wal", "signer" or "store".
func (r *Recorder) Synced(file string, took time.Duration) {
	m := &r.cfg.Metrics.Storage
	m.Fsync(file, took)
	if file == "store" {
		m.Commit.Observe(took.Seconds())
	}
}

// Executed records the execution of a block.
func (r *Recorder) Executed(took time.Duration) {
	r.cfg.Metrics.Storage.Execute.Observe(took.Seconds())
}

// Equivocated counts a proof that a key signed two conflicting messages.
func (r *Recorder) Equivocated(e *chain.Evidence) {
	r.cfg.Metrics.Consensus.Equivocations.WithLabelValues(messageKind(e)).Inc()
}

// messageKind names the kind of the messages that conflict: proposal, prevote or precommit.
func messageKind(e *chain.Evidence) string {
	if e.Kind != chain.EvidenceVotes {
		return "proposal"
	}
	var v chain.SignedVote
	err := chain.Decode(e.A, &v, chain.MaxEvidenceBytes)
	if err == nil && v.Vote.Kind == chain.Precommit {
		return chain.Precommit.String()
	}
	return chain.Prevote.String()
}
