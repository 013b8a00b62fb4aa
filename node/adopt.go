package node

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/store"
)

// adoptRecoveries adopts the recovery of the flag, and then that of the live settings. If the first is refused, the
// node ends. If the second is, the node runs as before, so that owners can plan again.
func (p *process) adoptRecoveries(ctx context.Context, genesis *chain.Genesis) error {
	if err := p.adopter.readCopy(); err != nil {
		return err
	}
	if err := p.adopt(ctx, genesis, p.cfg.recovery); err != nil {
		return err
	}

	offer := p.adopter.newOffer()
	if offer == nil {
		return nil
	}
	err := p.adopt(ctx, genesis, offer.list)
	if errors.Is(err, replica.ErrRecoveryRefused) {
		p.adopter.refuse(offer, err)
		return nil
	}
	return err
}

// adopt opens the database to adopt a list, if that has a new record.
func (p *process) adopt(ctx context.Context, genesis *chain.Genesis, offered *recovery.List) (err error) {
	if p.adopter.adopted.Load().Includes(offered) {
		return nil
	}
	if err := store.ClearImport(vfs.Default, filepath.Join(p.cfg.DataDir, databaseDir)); err != nil {
		return err
	}
	db, err := p.openStore(ctx, genesis.Hash())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	if err := p.syncRecoveries(db, genesis); err != nil {
		return err
	}
	if err := replica.Adopt(p.replicaConfig(db, genesis), offered); err != nil {
		return err
	}
	p.log.Warn("recovery adopted", "fingerprint", offered.Fingerprint().String(), "height", offered.Newest().Height)
	return p.syncRecoveries(db, genesis)
}

func (p *process) syncRecoveries(db *store.Store, genesis *chain.Genesis) error {
	return p.adopter.syncWith(db, func() error { return replica.Initialize(db, genesis) })
}

// replicaConfig has the identity of the node's replica, and where its durable state is.
func (p *process) replicaConfig(db *store.Store, genesis *chain.Genesis) replica.Config {
	return replica.Config{
		Genesis: genesis,
		Self:    p.identity.Public.Address,
		Key:     p.identity.Public.Keys.Consensus,
		Peer:    p.identity.Public.Keys.Peer,
		Signer:  p.identity.Signer,
		Store:   db,
		FS:      vfs.Default,
		WALDir:  filepath.Join(p.cfg.DataDir, walDir),
		Logger:  p.log,
	}
}
