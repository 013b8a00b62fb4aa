package replica_test

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/store"
)

// filling is a disk that has no room for one file while full is set. (A file
// system that copies on write needs room even to overwrite.)
func filling(mem *vfs.MemFS, file string, full *atomic.Bool) vfs.FS {
	return errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if full.Load() && op.Kind == errorfs.OpFileWriteAt && strings.HasSuffix(op.Path, file) {
			return syscall.ENOSPC
		}
		return nil
	}))
}

func TestOnAFullDiskAReplicaWaitsAndThenContinues(t *testing.T) {
	t.Parallel()
	for _, file := range []string{"sign-state", "consensus.wal", "the database"} {
		for _, crash := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, crash %v", file, crash), func(t *testing.T) {
				t.Parallel()
				mem, w := newDisk(t), newRecorder()
				var log strings.Builder
				w.logger = slog.New(slog.NewTextHandler(&log, nil))
				var full atomic.Bool
				fill := func(yes bool) {
					if full.Store(yes); file == "the database" {
						free := uint64(1 << 30)
						if yes {
							free = 1 << 20
						}
						mem.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: free, TotalBytes: 1 << 30})
					}
				}
				fill(false)
				m, err := boot(filling(mem, file, &full), w, true)
				must(t, err)
				must(t, m.reach(2))
				fill(true)
				must(t, m.pay())
				m.pass(20_000) // many times every timeout of consensus
				if v := m.replica.View(); m.replica.Err() != nil || !v.DiskFull || !v.Due || v.Height != 2 || v.Online != 0 {
					t.Fatalf("height %d, disk full %v, error %v; want it to wait at height 2", v.Height, v.DiskFull, m.replica.Err())
				}
				w.lastState = chain.VoteState{}
				if m.pass(2000); w.lastState.Height != 0 {
					t.Error("it tells its vote state, by which others take it for online")
				}
				if crash {
					lost := mem.CrashClone(vfs.CrashCloneCfg{})
					must(t, m.close())
					m, err = boot(lost, w, true)
					must(t, err)
					must(t, m.pay())
				}
				fill(false)
				m.pass(2000) // the round that waited has run out of time: it takes another
				if v := m.replica.View(); v.DiskFull || v.Height < 3 {
					t.Errorf("with room again: height %d, disk full %v; want block 3 soon", v.Height, v.DiskFull)
				}
				must(t, m.reach(5))
				begins, ends := strings.Count(log.String(), "disk full:"), strings.Count(log.String(), "no longer full")
				if !crash && (begins != 1 || ends != 1) {
					t.Errorf("want one beginning and one end in the log:\n%s", &log)
				}
				if len(w.violations) > 0 {
					t.Error(w.violations)
				}
				must(t, m.close())
			})
		}
	}
}

func TestOnAFullDiskAFollowerStaysPausedAndBlamesNoPeer(t *testing.T) {
	t.Parallel()
	blocks := history(t, 1)
	for name, free := range map[string]uint64{"far too little": 1 << 20, "only the block is too much": store.MinFree + 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mem, w := newDisk(t), newRecorder()
			var log strings.Builder
			w.logger = slog.New(slog.NewTextHandler(&log, nil))
			mem.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: 1 << 30, TotalBytes: 1 << 30})
			m, err := boot(mem, w, false)
			must(t, err)

			mem.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: free, TotalBytes: 1 << 30})
			for range 3 {
				err := m.replica.ApplyCertified(blocks[0].raw(), blocks[0].rawCert())
				if !errors.Is(err, store.ErrNoSpace) || errors.Is(err, replica.ErrHostile) {
					t.Fatalf("a block on a full disk: %v, want %v", err, store.ErrNoSpace)
				}
				if m.pass(200); !m.replica.View().DiskFull {
					t.Fatal("between two attempts it says that the disk has space")
				}
			}

			mem.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: 1 << 30, TotalBytes: 1 << 30})
			if m.pass(200); m.replica.View().DiskFull {
				t.Error("with space it stays paused until a peer brings the block again")
			}
			must(t, m.replica.ApplyCertified(blocks[0].raw(), blocks[0].rawCert()))
			if got := m.height(); got != 1 {
				t.Errorf("height %d after the block was taken, want 1", got)
			}
			if strings.Count(log.String(), "disk full:") != 1 || strings.Count(log.String(), "no longer full") != 1 {
				t.Errorf("want one beginning and one end in the log:\n%s", &log)
			}
			must(t, m.close())
		})
	}
}
