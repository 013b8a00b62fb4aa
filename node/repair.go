package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/pruning"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/telemetry"
	"github.com/posnet/posnet/node/wal"
)

// ReasonDataDamaged is the reason of a node that waits for [Config.RequestRepair].
const ReasonDataDamaged = "DataDamaged"

const (
	repairRequest = "repair"  // the file that requests a repair
	asideDir      = "damaged" // what a repair has moved aside
)

// RequestRepair has a node that reports [ReasonDataDamaged] replace its damaged data. It works from another process.
func (c *Config) RequestRepair() error {
	return os.WriteFile(filepath.Join(c.DataDir, repairRequest), nil, 0o600)
}

// damagedDir is the directory below the data directory whose damage has ended a node; "": it ended for another reason. Other nodes have what is
// in these. Damaged keys and a damaged sign-state are never replaced.
func damagedDir(err error) string {
	switch {
	case errors.Is(err, store.ErrCorrupt):
		return databaseDir
	case errors.Is(err, wal.ErrConsensusLog):
		return walDir
	}
	return ""
}

// awaitRepair waits for a request, and moves the damaged directory aside. A person decides, since all nodes may have the same fault at once,
// such as a new release that cannot read its data, and would remove every copy. Without the database the node fetches the chain again; without the
// consensus log its validator signs nothing in the height that was undecided. The sign-state stays, so it never signs twice.
func (p *process) awaitRepair(ctx context.Context, name string) error {
	dir, request, aside := filepath.Join(p.cfg.DataDir, name), filepath.Join(p.cfg.DataDir, repairRequest), filepath.Join(p.cfg.DataDir, asideDir)
	_ = os.Remove(request) // an old one
	p.waits.Store(&telemetry.Reason{Code: ReasonDataDamaged, Message: dir + " is damaged"})
	p.log.Error("damaged data: the node waits for 'posnet doctor --repair'", "dir", dir)
	defer p.waits.Store(nil)
	for os.Remove(request) != nil {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(genesisPoll):
		}
	}
	if err := errors.Join(os.RemoveAll(aside), os.Rename(dir, aside), wal.SyncDir(vfs.Default, p.cfg.DataDir)); err != nil {
		return fmt.Errorf("move the damaged data aside: %w", err)
	}
	if used, free, _ := pruning.DiskSpace(aside); free < 2*used { // the new data needs the room
		_ = os.RemoveAll(aside)
	}
	p.log.Warn("damaged data removed: the node fetches it again from its peers", "dir", dir)
	return nil
}

// removeDamaged removes what a repair has moved aside, once the node has caught up.
func (c *chainNode) removeDamaged(ctx context.Context) error {
	return every(ctx, pruning.CheckInterval, func() error {
		if len(c.ready(ctx)) == 0 {
			_ = os.RemoveAll(filepath.Join(c.cfg.DataDir, asideDir)) // else the next time
		}
		return nil
	})
}
