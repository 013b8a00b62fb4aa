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

// slowBackup lacks three blocks until a time.
type slowBackup struct {
	completeAt time.Time
	overrun    uint64
}

func (b *slowBackup) Lacks(uint64) uint64 {
	if time.Now().Before(b.completeAt) {
		return 3
	}
	return 0
}

func (b *slowBackup) Overrun(blocks, _ uint64, _ string) { b.overrun += blocks }

func TestReplacingAStateWaitsTenMinutesForTheBackup(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		needs, waits time.Duration
		overrun      uint64
	}{
		"the backup has all blocks": {waits: replaceStateAfter},
		"the backup catches up":     {needs: time.Minute, waits: time.Minute},
		"the backup is broken":      {needs: time.Hour, waits: 10 * time.Minute, overrun: 3},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			backup := &slowBackup{completeAt: began.Add(c.needs)}
			w := NewWatcher(WatcherConfig{
				Height: func() uint64 { return 9 },
				Peers:  func() []gossip.Peer { return []gossip.Peer{{Base: 20, Height: 50}} },
				Trust:  func() *snapshot.Trust { return &snapshot.Trust{Height: 40} },
				Prunes: func() bool { return true },
				Backup: backup,
				Log:    slog.New(slog.DiscardHandler),
			})
			if reason := w.check(); strings.Contains(reason, "backup") != (c.needs > 0) {
				t.Errorf("%s: the reason is %q", name, reason)
			}

			err := w.Run(t.Context())
			waited := time.Since(began)
			if !errors.Is(err, ErrReplaceState) || (waited-c.waits).Abs() > time.Second || backup.overrun != c.overrun {
				t.Errorf("%s: got %v after %s, with %d blocks overrun", name, err, waited, backup.overrun)
			}
		})
	}
}
