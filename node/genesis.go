package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/wal"
)

// genesisPoll is how often a node that waits for its genesis file checks whether it exists.
const genesisPoll = 250 * time.Millisecond

// loadGenesis returns the genesis of a data directory: its own copy, which must equal the configured file if there is one. At the first start
// it copies the file, and waits for it with [Config.AwaitGenesis].
func loadGenesis(ctx context.Context, c *Config, log *slog.Logger) (*chain.Genesis, error) {
	g, fieldWarnings, err := c.FindGenesis()
	if g == nil && err == nil && c.Genesis != "" {
		log.Info("waiting for the genesis", "path", c.Genesis)
	}
	for g == nil && err == nil && c.Genesis != "" {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(genesisPoll):
			g, fieldWarnings, err = c.FindGenesis()
		}
	}
	if fieldWarnings != nil {
		log.Warn("the genesis file has missing or duplicate fields: a missing field counts as 0, the last duplicate wins", "path", c.Genesis, "fields", fieldWarnings)
	}
	if err != nil {
		return nil, err
	}
	if g == nil {
		return nil, fmt.Errorf("%s has no genesis: give one with --genesis FILE or --invitation FILE", c.DataDir)
	}
	own := filepath.Join(c.DataDir, genesisFile)
	if _, err := os.Stat(own); err == nil {
		return g, nil
	}
	file, err := g.MarshalFile()
	if err != nil {
		return nil, err
	}
	if err := writeDurably(own, file); err != nil {
		return nil, fmt.Errorf("keep a copy of the genesis: %w", err)
	}
	log.Info("genesis stored", "chain_id", g.ChainID, "genesis", g.Hash().String())
	return g, nil
}

// FindGenesis reads the genesis that the node uses: the copy in the data directory, which must equal c.Genesis, or else c.Genesis itself. It
// is nil where the node has none yet. fieldWarnings are the missing and duplicate fields of c.Genesis. It writes nothing, and works while the
// node runs.
func (c *Config) FindGenesis() (g *chain.Genesis, fieldWarnings []string, err error) {
	own, _, _, err := invitation.ReadGenesis(filepath.Join(c.DataDir, genesisFile))
	if err := ignoreMissing(err); err != nil {
		return nil, nil, err
	}
	if c.Genesis == "" {
		return own, nil, nil
	}
	given, fieldWarnings, _, err := invitation.ReadGenesis(c.Genesis)
	if c.AwaitGenesis {
		err = ignoreMissing(err)
	}
	switch {
	case err != nil:
		return nil, nil, err
	case own == nil:
		return given, fieldWarnings, nil
	case given != nil && given.Hash() != own.Hash():
		return own, fieldWarnings, fmt.Errorf("%s belongs to genesis %s and %s is %s: one of them is of another network, and nothing was changed; start with the right file, or with another --data-dir and new keys",
			c.DataDir, own.Hash(), c.Genesis, given.Hash())
	}
	return own, fieldWarnings, nil
}

func ignoreMissing(err error) error {
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}

// writeDurably writes a file atomically: a crash leaves the old one, and at most a temporary file that the next call overwrites.
func writeDurably(path string, b []byte) error {
	tmp := path + ".tmp"
	f, err := os.OpenFile(tmp, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(b)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(tmp, path); err != nil {
		return err
	}
	return wal.SyncDir(vfs.Default, filepath.Dir(path))
}
