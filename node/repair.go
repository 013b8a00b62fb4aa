package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/pause"
	"github.com/posnet/posnet/node/pruning"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/telemetry"
	"github.com/posnet/posnet/node/wal"
)

// ReasonDataDamaged is the reason of a node that waits for [Config.RequestRepair].
const ReasonDataDamaged = api.ReasonDataDamaged

// RequestRepair has a node that reports [ReasonDataDamaged] replace its damaged data. It works from another process.
func (c *Config) RequestRepair() error {
	return os.WriteFile(filepath.Join(c.DataDir, repairRequestFile), nil, 0o600)
}

// damagedDir returns the directory below the data directory whose damage has ended a node, or "" if it ended for
// another reason. Other nodes have what is in these. Damaged keys and a damaged sign-state are never replaced.
func damagedDir(err error) string {
	switch {
	case errors.Is(err, store.ErrCorrupt):
		return databaseDir
	case errors.Is(err, wal.ErrConsensusLog):
		return walDir
	}
	return ""
}

// awaitRepair waits for a request, and moves the damaged directory aside. A person decides, since all nodes may have
// the same fault at once, such as a new release that cannot read its data, and would remove every copy.
//
// Without the database the node fetches the chain again. Without the consensus log its validator signs nothing in the
// height that was undecided. The sign-state stays, so it never signs twice.
func (p *process) awaitRepair(ctx context.Context, name string) error {
	dir := filepath.Join(p.cfg.DataDir, name)
	request := filepath.Join(p.cfg.DataDir, repairRequestFile)
	_ = os.Remove(request) // a request from before the damage does not count

	p.status.waiting.Store(&telemetry.Reason{Code: ReasonDataDamaged, Message: dir + " is damaged"})
	defer p.status.waiting.Store(nil)
	p.log.Error("damaged data: the node waits for 'posnet doctor --repair'", "dir", dir)
	if err := consumeFile(ctx, request); err != nil {
		return err
	}

	if err := moveAside(p.cfg.DataDir, dir); err != nil {
		return fmt.Errorf("move the damaged data aside: %w", err)
	}
	p.log.Warn("damaged data removed: the node fetches it again from its peers", "dir", dir)
	return nil
}

// consumeFile waits until a file appears, and removes it.
func consumeFile(ctx context.Context, path string) error {
	for {
		err := os.Remove(path)
		if err == nil {
			return nil
		}
		if !pause.For(ctx, filePollInterval) {
			return ctx.Err()
		}
	}
}

// moveAside renames a directory to asideDir, in place of an earlier one. It deletes the directory if the new data needs
// the room.
func moveAside(dataDir, dir string) error {
	aside := filepath.Join(dataDir, asideDir)
	removeErr := os.RemoveAll(aside)
	renameErr := os.Rename(dir, aside)
	syncErr := wal.SyncDir(vfs.Default, dataDir)
	if err := errors.Join(removeErr, renameErr, syncErr); err != nil {
		return err
	}

	// The new database needs as much room as the damaged one, and as much again for compactions.
	if used, free, _ := pruning.DiskSpace(aside); free < 2*used {
		_ = os.RemoveAll(aside)
	}
	return nil
}

// removeDamaged removes what a repair has moved aside, once the node has caught up. It runs until ctx ends.
func removeDamaged(ctx context.Context, dataDir string, isReady func(context.Context) bool) error {
	return pause.Every(ctx, pruning.CheckInterval, func() error {
		if isReady(ctx) {
			_ = os.RemoveAll(filepath.Join(dataDir, asideDir)) // the next check tries again
		}
		return nil
	})
}
