package datadir

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/wal"
	"github.com/posnet/posnet/pkg/files/durable"
)

// IsPrivate reports whether a data directory records that its chain is private.
func IsPrivate(dataDir string) (bool, error) {
	_, err := os.Stat(filepath.Join(dataDir, privateFile))
	if ignoreMissing(err) != nil {
		return false, fmt.Errorf("check whether the chain is private: %w", err)
	}
	return err == nil, nil
}

// MarkPrivate records that the chain is private, unless that is recorded already. A crash leaves the previous setting.
func MarkPrivate(dataDir string) error {
	marked, err := IsPrivate(dataDir)
	if marked || err != nil {
		return err
	}

	const note = "This node is private until it is started with --private-chain=false.\n"
	if err := durable.Replace(filepath.Join(dataDir, privateFile), []byte(note)); err != nil {
		return fmt.Errorf("record that the chain is private: %w", err)
	}
	return nil
}

// MarkOpen removes the record of [MarkPrivate], which must exist. After a crash, the chain may still be private.
func MarkOpen(dataDir string, log *slog.Logger) error {
	if err := os.Remove(filepath.Join(dataDir, privateFile)); err != nil {
		return fmt.Errorf("record that the chain is open: %w", err)
	}
	log.Warn("the node is no longer private: it serves the chain to any peer, " +
		"and its API needs a token only with --api-token-file")
	return wal.SyncDir(vfs.Default, dataDir)
}
