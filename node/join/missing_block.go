package join

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/pause"
	"github.com/posnet/posnet/node/snapshot"
)

// replaceStateAfter is how long the next block must be missing from all peers before a node replaces its blocks by a
// snapshot: a peer that has the block may be about to connect.
const replaceStateAfter = 10 * time.Second

// backupPatience is how long the next block may be missing before a node gives up blocks that the backup lacks.
const backupPatience = 10 * time.Minute

// Backup is the continuous backup of the node's blocks.
type Backup interface {
	// Lacks returns how many of the node's blocks up to a height the backup does not have.
	Lacks(last uint64) uint64
	// Overrun reports that the node removes a number of those, up to the height last.
	Overrun(blocks, last uint64, cause string)
}

// WatcherConfig is what a [Watcher] needs.
type WatcherConfig struct {
	Height      func() uint64          // the height of the node's last final block
	Peers       func() []gossip.Peer   // the connected peers
	Trust       func() *snapshot.Trust // the block that the settings name as trusted, or nil
	Prunes      func() bool            // whether the settings allow the node to remove old blocks
	Backup      Backup                 // may be nil
	HasOperator bool                   // the operator manages this node, and names its trusted block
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
// the node may download a snapshot instead. It waits for the backup first, because a node that downloads serves no blocks.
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
		return w.decide(time.Since(since))
	})
}

// decide returns [ErrReplaceState] if the block has been missing for long enough, and otherwise nil.
func (w *Watcher) decide(missingFor time.Duration) error {
	if missingFor < replaceStateAfter || !w.mayReplaceState() {
		return nil
	}

	lacking := w.notBackedUp()
	if lacking == 0 {
		return ErrReplaceState
	}
	if missingFor < backupPatience {
		return nil
	}
	w.cfg.Backup.Overrun(lacking, w.cfg.Height(), "the node replaces its state with a snapshot")
	return ErrReplaceState
}

// notBackedUp is the number of the node's blocks that the backup lacks.
func (w *Watcher) notBackedUp() uint64 {
	if w.cfg.Backup == nil {
		return 0
	}
	return w.cfg.Backup.Lacks(w.cfg.Height())
}

// check returns what is missing and what helps, or "" if the next block is not missing.
func (w *Watcher) check() string {
	next := w.cfg.Height() + 1
	first, missing := gapBefore(next, w.cfg.Peers())
	if !missing {
		return ""
	}
	return fmt.Sprintf("no connected peer has block %d, their blocks begin at height %d: %s", next, first, w.advice(next))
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

// advice says how a node gets past its missing block.
func (w *Watcher) advice(next uint64) string {
	const flags = "--trust-height and --trust-hash of a newer block, as a node that you trust shows it"
	mayJoin := next == 1 || w.cfg.Prunes()
	switch {
	case w.mayReplaceState() && w.notBackedUp() > 0:
		return "the node waits up to ten minutes until the backup has its blocks, and then replaces its state with a peer's snapshot"
	case w.mayReplaceState():
		return "if this lasts, the node replaces its state with a peer's snapshot"
	case mayJoin && w.cfg.HasOperator:
		return "the node replaces its state with a peer's snapshot once the operator has named a trusted block"
	case mayJoin:
		return "connect to one that has it, or start with " + flags
	}
	return "connect to one that has it, or start with --keep-blocks and with " + flags +
		": it then deletes its blocks and keeps its keys"
}

// mayReplaceState reports whether the node may replace its state and its blocks by a newer state of its peers.
func (w *Watcher) mayReplaceState() bool {
	trust, height := w.cfg.Trust(), w.cfg.Height()
	trustsNewerBlock := trust != nil && trust.Height > height
	mayLoseBlocks := height == 0 || w.cfg.Prunes()
	return trustsNewerBlock && mayLoseBlocks
}
