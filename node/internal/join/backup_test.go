package join

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/snapshot"
)

func TestAStateIsReplacedOnlyOnceTheBackupHasItsBlocks(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ needs, waits time.Duration }{
		"the backup has all blocks":      {waits: replaceStateAfter},
		"the backup catches up":          {needs: time.Minute, waits: time.Minute},
		"the backup is broken for hours": {needs: 3 * time.Hour, waits: 3 * time.Hour},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			w := NewWatcher(WatcherConfig{
				Height: func() uint64 { return 9 },
				Peers:  func() []gossip.Peer { return []gossip.Peer{{Base: 20, Height: 50}} },
				Trust:  func() *snapshot.Trust { return &snapshot.Trust{Height: 40} },
				Prunes: func() bool { return true },
				NotBackedUp: func(uint64) uint64 {
					if time.Since(began) < c.needs {
						return 3
					}
					return 0
				},
				Log: slog.New(slog.DiscardHandler),
			})
			if reason := w.check(); strings.Contains(reason, "backup") != (c.needs > 0) {
				t.Errorf("%s: the reason is %q", name, reason)
			}

			err := w.Run(t.Context())
			if waited := time.Since(began); !errors.Is(err, ErrReplaceState) || (waited-c.waits).Abs() > time.Second {
				t.Errorf("%s: got %v after %s", name, err, waited)
			}
		})
	}
}
