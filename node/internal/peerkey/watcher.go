package peerkey

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/internal/join"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stopreason"
	"github.com/posnet/posnet/pkg/pause"
	"github.com/posnet/posnet/pkg/telemetry"
)

// Watcher ends a run that has the wrong node key.
type Watcher struct {
	Mode    Mode
	Timeout time.Duration // see [Timeout]
	Self    *chain.Identity
	Started time.Time                // when the run began
	Halted  func() *telemetry.Reason // why the validator has stopped, or nil
	View    func() *replica.View
	Peers   func() []gossip.Peer

	signedElsewhere atomic.Bool // a block of this run has the validator's signature; only in the mode Regained

	height      uint64    // at the last check
	lastContact time.Time // when the node was last in contact with the chain; zero before the first check
}

// Run checks regularly until ctx ends, and returns an [ErrChange] as soon as the node needs another key.
func (w *Watcher) Run(ctx context.Context) error {
	return pause.Every(ctx, checkInterval, func() error { return w.check(time.Now()) })
}

// check returns an [ErrChange] if the node needs another key.
func (w *Watcher) check(now time.Time) error {
	switch w.Mode {
	case Own:
		if why := w.Halted(); why != nil && why.Code == stopreason.DoubleIdentity {
			return ErrYield
		}
	case Temporary:
		w.noteContact(now)
		if now.Sub(w.lastContact) >= w.Timeout {
			return ErrRegain
		}
	case Regained:
		if w.signedElsewhere.Load() {
			return errYieldAgain
		}
	}
	return nil
}

// CarryOver completes the error that has ended a run. A node that was cut off with a temporary key keeps its own for
// the download of a snapshot, during which no watcher runs.
func (w *Watcher) CarryOver(err error) error {
	if w.Mode == Regained && errors.Is(err, join.ErrReplaceState) {
		return errors.Join(err, ErrRegain)
	}
	return err
}

func (w *Watcher) noteContact(now time.Time) {
	v := w.View()
	isOriginal := func(p gossip.Peer) bool { return p.Key == w.Self.Keys.Peer }
	inContact := v.Height != w.height || v.HasQuorumPresent() || slices.ContainsFunc(w.Peers(), isOriginal)
	if inContact || w.lastContact.IsZero() {
		w.lastContact = now
	}
	w.height = v.Height
}

// Decided is called on the loop with each final block.
func (w *Watcher) Decided(b *replica.FinalBlock) {
	isNew := b.Block.Header.Time >= uint64(w.Started.UnixMilli())
	if w.Mode != Regained || !isNew {
		return
	}
	i, member := b.Set.Index(w.Self.Address)
	if member && b.Certificate.Signers[i/8]&(1<<(i%8)) != 0 {
		w.signedElsewhere.Store(true)
	}
}
