package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/join"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/pause"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stopreason"
)

// Peers keep the connection of only one process for each node key, so a copy of a validator and its original take each
// other's connections. A node that has stopped for DoubleIdentity therefore follows the chain with a temporary key.
//
// There may be no other process, as after the restore of an old backup. Peers that can only dial this node by its peer
// ID would then lose it. So a node that is cut off returns to its own key, until the other process signs again.
//
// On a private chain a temporary key is a stranger's, so the node is always cut off with it. Once it has seen the other
// process sign, it waits much longer before it takes that process's connections again.

var (
	errChangePeerKey = errors.New("the node changes its peer ID")
	errYieldPeerKey  = fmt.Errorf("%w to a temporary one, because another process uses its keys", errChangePeerKey)
	errYieldAgain    = fmt.Errorf("%w and still signs", errYieldPeerKey)
	errRegainPeerKey = fmt.Errorf("%w back to its own, because it is cut off from the chain", errChangePeerKey)
)

const (
	peerKeyInterval    = 100 * time.Millisecond
	cutOffAfter        = 20 * time.Second // without a block, a quorum or a connection to the other process
	privateCutOffAfter = 10 * time.Minute // the same on a private chain, after errYieldAgain
)

// peerKeyMode is which node key a run connects with, and why.
type peerKeyMode int

const (
	ownPeerKey       peerKeyMode = iota // the validator has not stopped
	temporaryPeerKey                    // it has stopped
	regainedPeerKey                     // it has stopped, and was cut off with a temporary key
)

// choosePeerKey returns the node key for a run. lastErr is the error that ended the previous run, or nil.
func choosePeerKey(id *Identity, lastErr error) (keys.PrivateKey, peerKeyMode) {
	_, stopped := id.Signer.Stopped()
	switch {
	case !stopped:
		return id.Peer, ownPeerKey
	case errors.Is(lastErr, errRegainPeerKey):
		return id.Peer, regainedPeerKey
	}
	return newKey(), temporaryPeerKey
}

// cutOffPatience returns how long a run stays cut off with a temporary key. lastErr has ended the previous run.
func cutOffPatience(private bool, lastErr error) time.Duration {
	if private && errors.Is(lastErr, errYieldAgain) {
		return privateCutOffAfter
	}
	return cutOffAfter
}

// peerKeyWatcher ends a run that has the wrong node key.
type peerKeyWatcher struct {
	mode     peerKeyMode
	patience time.Duration // see [cutOffPatience]
	self     *chain.Identity
	started  time.Time
	halt     *halt
	view     func() *replica.View
	peers    func() []gossip.Peer

	signedElsewhere atomic.Bool // a block of this run has the validator's signature; only with regainedPeerKey

	height      uint64    // at the last check
	lastContact time.Time // when the node was last in contact with the chain; zero before the first check
}

func (w *peerKeyWatcher) run(ctx context.Context) error {
	return pause.Every(ctx, peerKeyInterval, func() error { return w.check(time.Now()) })
}

// check returns an [errChangePeerKey] if the node needs another key.
func (w *peerKeyWatcher) check(now time.Time) error {
	switch w.mode {
	case ownPeerKey:
		if why := w.halt.reason(); why != nil && why.Code == stopreason.DoubleIdentity {
			return errYieldPeerKey
		}
	case temporaryPeerKey:
		w.noteContact(now)
		if now.Sub(w.lastContact) >= w.patience {
			return errRegainPeerKey
		}
	case regainedPeerKey:
		if w.signedElsewhere.Load() {
			return errYieldAgain
		}
	}
	return nil
}

// carryOver completes the error that has ended a run. A node that was cut off with a temporary key keeps its own for
// the download of a snapshot, during which no watcher runs.
func (w *peerKeyWatcher) carryOver(err error) error {
	if w.mode == regainedPeerKey && errors.Is(err, join.ErrReplaceState) {
		return errors.Join(err, errRegainPeerKey)
	}
	return err
}

func (w *peerKeyWatcher) noteContact(now time.Time) {
	v := w.view()
	isOriginal := func(p gossip.Peer) bool { return p.Key == w.self.Keys.Peer }
	inContact := v.Height != w.height || v.Set.Quorum(v.Online) || slices.ContainsFunc(w.peers(), isOriginal)
	if inContact || w.lastContact.IsZero() {
		w.lastContact = now
	}
	w.height = v.Height
}

// decided is called on the loop with each final block.
func (w *peerKeyWatcher) decided(b *replica.FinalBlock) {
	isNew := b.Block.Header.Time >= uint64(w.started.UnixMilli())
	if w.mode != regainedPeerKey || !isNew {
		return
	}
	i, member := b.Set.Index(w.self.Address)
	if member && b.Certificate.Signers[i/8]&(1<<(i%8)) != 0 {
		w.signedElsewhere.Store(true)
	}
}
