package node

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/adoption"
	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/store"
)

// adoptRecoveries adopts the recoveries that the node is given. The database is opened only if one of them is new.
func (p *process) adoptRecoveries(ctx context.Context, genesis *chain.Genesis) error {
	open := func() (replica.Config, error) {
		if err := store.ClearImport(vfs.Default, filepath.Join(p.cfg.DataDir, datadir.DatabaseDir)); err != nil {
			return replica.Config{}, err
		}
		db, err := p.openStore(ctx, genesis.Hash())
		if err != nil {
			return replica.Config{}, err
		}
		return p.replicaConfig(db, genesis), nil
	}
	return p.adopter.Adopt(open, p.cfg.recovery)
}

// keepPool returns what the next run takes over from one that has ended with err, or nil. The API must have stopped, so
// that it accepts no further transaction. c may be nil.
func keepPool(c *chainNode, err error) *adoption.KeptPool {
	if c == nil || !errors.Is(err, adoption.ErrOffered) {
		return nil
	}
	return adoption.KeepPool(c.loop.pool(), c.loop.view().Recoveries)
}

// FindRecovery returns the fingerprint of the recovery with which the node would start, or zero. It reads the data
// directory and [Config.Recovery], changes nothing, and does not check the file against the node's blocks.
func (c *Config) FindRecovery() (chain.Hash, error) {
	adopted, err := datadir.Recoveries(c.DataDir)
	if err != nil {
		return chain.Hash{}, err
	}
	if c.Recovery == "" {
		return adopted.Fingerprint(), nil
	}

	given, err := recovery.ReadFile(c.Recovery)
	if err != nil {
		return chain.Hash{}, err
	}
	if adopted.Includes(given) {
		return adopted.Fingerprint(), nil
	}
	return given.Fingerprint(), nil
}
