package node

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/node/internal/pruning"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/pkg/pause"
)

// openStore opens the database. On a full disk it waits until there is room: restarting the process would not help.
func (p *process) openStore(ctx context.Context, genesis chain.Hash) (*store.Store, error) {
	dir := filepath.Join(p.cfg.DataDir, datadir.DatabaseDir)
	options := store.Options{
		Genesis:        genesis,
		Logger:         p.log,
		MaxOpenFiles:   p.files.store,
		MemTableBytes:  memTableBytes(&p.identity.Public.Address),
		TreeBufferSeed: binary.BigEndian.Uint64(p.identity.Public.Address[:]),
		AwaitRoom:      true,
		OnFatal: func(err error) {
			p.log.Error("the disk failed: the process ends, and the next start continues from what is durable", "error", err)
		},
	}.WithCaches(p.cfg.CacheBytes)

	db, err := store.Open(vfs.Default, dir, options)
	began := uptime()
	wasFull := errors.Is(err, store.ErrNoSpace)
	if wasFull {
		p.status.waiting.Store(new(diskFull))
		p.log.Error("disk full: the node pauses until space is free", "reason", diskFull.Code,
			"doing", "open the database", "error", err)
	}
	for errors.Is(err, store.ErrNoSpace) {
		if !pause.For(ctx, pruning.CheckInterval) {
			return nil, ctx.Err()
		}
		db, err = store.Open(vfs.Default, dir, options)
	}
	p.status.waiting.Store(nil)
	if err != nil {
		return nil, fmt.Errorf("open the database in %s: %w", p.cfg.DataDir, err)
	}

	if wasFull {
		p.log.Info("disk no longer full", "reason", diskFull.Code, "duration", uptime()-began)
	}
	return db, nil
}

// memTableBytes is the size of the database's memtable: 8 to 12 MiB, a little different for each node. Nodes of a
// network commit the same bytes at the same time; with equal sizes all validators would flush and compact at once, and
// consensus would pause.
func memTableBytes(self *chain.Address) uint64 {
	return 8<<20 + uint64(self[0])<<14 // 8 MiB, and 0 to 255 times 16 KiB
}
