package join

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/snapshot"
)

func TestWhichNodeNeedsASnapshot(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		height          uint64
		prefer, replace bool
		want            bool
	}{
		"a new node fetches all blocks by default":     {},
		"a new node may prefer a snapshot":             {prefer: true, want: true},
		"a new node has found the first block missing": {replace: true, want: true},
		"a node with blocks keeps them by default":     {height: 99, prefer: true},
		"a state below the trusted block is replaced":  {height: 99, replace: true, want: true},
		"a state at the trusted block stays":           {height: 100, replace: true},
	} {
		cfg := Config{Trust: snapshot.Trust{Height: 100}, PreferSnapshot: c.prefer, ReplaceState: c.replace}
		if got := cfg.needsSnapshot(c.height); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestABlockIsMissingWhenAllPeersAheadHaveRemovedIt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		peers []gossip.Peer
		first uint64 // 0: block 10 is not missing
	}{
		"there are no peers":       {},
		"no peer is ahead":         {peers: []gossip.Peer{{Base: 1, Height: 9}}},
		"one peer has the block":   {peers: []gossip.Peer{{Base: 20, Height: 50}, {Base: 10, Height: 10}}},
		"all have removed it":      {peers: []gossip.Peer{{Base: 30, Height: 50}, {Base: 11, Height: 50}}, first: 11},
		"the only archive is late": {peers: []gossip.Peer{{Base: 1, Height: 9}, {Base: 20, Height: 50}}, first: 20},
	} {
		if first, missing := gapBefore(10, c.peers); first != c.first || missing != (c.first != 0) {
			t.Errorf("%s: got %d, %t, want %d", name, first, missing, c.first)
		}
	}
}

func TestAStateIsReplacedOnlyAfterAWaitAndWhereBlocksMayBeLost(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		height  uint64
		trust   *snapshot.Trust
		prunes  bool
		replace bool
	}{
		"a node that prunes":           {height: 9, trust: &snapshot.Trust{Height: 40}, prunes: true, replace: true},
		"a node without blocks":        {trust: &snapshot.Trust{Height: 40}, replace: true},
		"a node that keeps all blocks": {height: 9, trust: &snapshot.Trust{Height: 40}},
		"no trusted block":             {height: 9, prunes: true},
		"an old trusted block":         {height: 9, trust: &snapshot.Trust{Height: 9}, prunes: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := NewWatcher(WatcherConfig{
				Height:      func() uint64 { return c.height },
				Peers:       func() []gossip.Peer { return []gossip.Peer{{Base: 20, Height: 50}} },
				Trust:       func() *snapshot.Trust { return c.trust },
				Prunes:      func() bool { return c.prunes },
				NotBackedUp: func(uint64) uint64 { return 0 },
				Log:         slog.New(slog.DiscardHandler),
			})
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()

			began := time.Now()
			err := w.Run(ctx)
			lasted := time.Since(began)
			if errors.Is(err, ErrReplaceState) != c.replace || lasted < replaceStateAfter || w.Missing() == "" {
				t.Errorf("%s: got %v after %s with the message %q", name, err, lasted, w.Missing())
			}
		})
	}
}
