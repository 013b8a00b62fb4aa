package datadir

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/internal/pruning"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/wal"
	"github.com/posnet/posnet/pkg/pause"
)

// requestPollInterval is how often a node with damaged data looks for a request to repair it.
const requestPollInterval = 250 * time.Millisecond

// DamagedDir returns the directory below the data directory whose damage has ended a node, or "" if it ended for
// another reason. Other nodes have what is in these. Damaged keys and a damaged sign-state are never replaced.
func DamagedDir(err error) string {
	switch {
	case errors.Is(err, store.ErrCorrupt):
		return DatabaseDir
	case errors.Is(err, wal.ErrConsensusLog):
		return WALDir
	}
	return ""
}

// RequestRepair ends the wait of [Repair], which may run in another process.
func RequestRepair(dataDir string) error {
	return os.WriteFile(filepath.Join(dataDir, repairRequestFile), nil, 0o600)
}

// Repair waits for a request, and moves the damaged directory aside. A person decides, since all nodes may have
// the same fault at once, such as a new release that cannot read its data, and would remove every copy.
//
// Without the database the node fetches the chain again. Without the consensus log its validator signs nothing in the
// height that was undecided. The sign-state stays, so it never signs twice.
//
// dir is the path of the damaged directory. onWait is called as soon as a request would count.
func Repair(ctx context.Context, dataDir, dir string, onWait func()) error {
	request := filepath.Join(dataDir, repairRequestFile)
	_ = os.Remove(request) // a request from before the damage does not count

	onWait()
	if err := consumeFile(ctx, request); err != nil {
		return err
	}

	if err := moveAside(dataDir, dir); err != nil {
		return fmt.Errorf("move the damaged data aside: %w", err)
	}
	return nil
}

// consumeFile waits until a file appears, and removes it.
func consumeFile(ctx context.Context, path string) error {
	for {
		err := os.Remove(path)
		if err == nil {
			return nil
		}
		if !pause.For(ctx, requestPollInterval) {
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

// RemoveDamaged removes what a repair has moved aside, once the node has caught up. It runs until ctx ends.
func RemoveDamaged(ctx context.Context, dataDir string, isReady func(context.Context) bool) error {
	return pause.Every(ctx, pruning.CheckInterval, func() error {
		if isReady(ctx) {
			_ = os.RemoveAll(filepath.Join(dataDir, asideDir)) // the next check tries again
		}
		return nil
	})
}
