package join

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/pkg/pause"
)

// replaceStateAfter is how long the next block must be missing from all peers before a node replaces its blocks by a
// snapshot: a peer that has the block may be about to connect.
const replaceStateAfter = 10 * time.Second

// WatcherConfig is what a [Watcher] needs.
type WatcherConfig struct {
	Height      func() uint64            // the height of the node's last final block
	Peers       func() []gossip.Peer     // the connected peers
	Trust       func() *snapshot.Trust   // the block that the settings name as trusted, or nil
	Prunes      func() bool              // whether the settings allow the node to remove old blocks
	NotBackedUp func(last uint64) uint64 // how many of its blocks up to a height the backup lacks; 0 without a backup
	HasOperator bool                     // the operator manages this node, and names its trusted block
	Log         *slog.Logger
}

// Watcher notices when all connected peers have removed the block that the node needs next.
type Watcher struct {
	cfg     WatcherConfig
	missing atomic.Pointer[string] // the result of the last check
}

// NewWatcher returns a watcher that reports nothing until it runs.
func NewWatcher(cfg WatcherConfig) *Watcher {
	w := &Watcher{cfg: cfg}
	w.missing.Store(new(""))
	return w
}

// Missing describes which block is missing and what helps, or returns "". It may be called from any goroutine.
func (w *Watcher) Missing() string { return *w.missing.Load() }

// Run checks once a second, until ctx ends. It returns [ErrReplaceState] when the block has been missing for long and
// the node may download a snapshot instead. That deletes its blocks, so it never does while the backup lacks one.
func (w *Watcher) Run(ctx context.Context) error {
	var since time.Time    // when the block began to be missing
	var loggedAt time.Time // when that was first logged, or zero; unlike since, it outlasts a time without peers
	var height uint64      // of the node at that time
	return pause.Every(ctx, time.Second, func() error {
		before := w.Missing()
		missing := w.check()
		w.missing.Store(&missing)
		if !loggedAt.IsZero() && w.cfg.Height() > height {
			w.cfg.Log.Info("missing block received", "height", height+1, "duration", time.Since(loggedAt))
			loggedAt = time.Time{}
		}
		if missing == "" {
			return nil
		}

		if missing != before {
			w.cfg.Log.Warn("block missing", "detail", missing)
		}
		if loggedAt.IsZero() {
			loggedAt, height = time.Now(), w.cfg.Height()
		}
		if before == "" {
			since = time.Now()
		}
		if time.Since(since) >= replaceStateAfter && w.obstacle() == "" {
			return ErrReplaceState
		}
		return nil
	})
}

// check returns what is missing and what helps, or "" if the next block is not missing.
func (w *Watcher) check() string {
	next := w.cfg.Height() + 1
	first, missing := gapBefore(next, w.cfg.Peers())
	if !missing {
		return ""
	}
	return fmt.Sprintf("no connected peer has block %d, their blocks begin at height %d: %s", next, first,
		cmp.Or(w.obstacle(), "if this lasts, the node replaces its state with a peer's snapshot"))
}

// gapBefore reports whether some peers have passed the height next and none of them has its block. first is then the
// lowest height that one of them has.
func gapBefore(next uint64, peers []gossip.Peer) (first uint64, missing bool) {
	for _, p := range peers {
		if p.Height < next {
			continue
		}
		if p.Base <= next {
			return 0, false
		}
		if first == 0 || p.Base < first {
			first = p.Base
		}
	}
	return first, first != 0
}

// obstacle says what keeps the node from replacing its state and its blocks by a newer state of its peers, and what helps.
// It is empty if nothing does.
func (w *Watcher) obstacle() string {
	const flags = "--trust-height and --trust-hash of a newer block, as a node that you trust shows it"
	trust, height := w.cfg.Trust(), w.cfg.Height()
	keepsAll := height > 0 && !w.cfg.Prunes()

	switch {
	case keepsAll && w.cfg.HasOperator:
		return fmt.Sprintf("the node keeps its blocks up to %d, which a snapshot would delete: see the status of the network", height)
	case keepsAll:
		return fmt.Sprintf("connect to one that has it, or start with --keep-blocks and with %s: "+
			"it then deletes its blocks up to %d for good, unless you back them up first, and keeps its keys", flags, height)
	case w.cfg.NotBackedUp(height) > 0:
		return "the node waits until the backup has its blocks, and then replaces its state with a peer's snapshot: " +
			"repair the backup if this lasts"
	case trust != nil && trust.Height > height:
		return ""
	case w.cfg.HasOperator:
		return "the node replaces its state with a peer's snapshot once the operator has named a trusted block"
	}
	return "connect to one that has it, or start with " + flags
}
