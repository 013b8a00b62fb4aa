package peers

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/pkg/pause"
)

// BlockServer serves blocks, headers and states to other nodes. Close it before its store.
type BlockServer struct {
	*snapshot.Source
	store      *store.Store
	genesis    *chain.Genesis
	recoveries func() *recovery.List
}

var _ gossip.SnapshotSource = BlockServer{}

// NewBlockServer returns a server of what is in a store. recoveries returns those that the node has adopted, or nil.
func NewBlockServer(db *store.Store, g *chain.Genesis, recoveries func() *recovery.List, log *slog.Logger) BlockServer {
	source := snapshot.NewSource(snapshot.SourceConfig{
		Store: db,
		Log:   log,
		Seed: func(height uint64) (chain.Hash, error) {
			past, err := replica.DrawInputOf(db, height)
			return past.Seed, err
		},
	})
	return BlockServer{Source: source, store: db, genesis: g, recoveries: recoveries}
}

// Run releases the states that were kept for joining nodes and are no longer requested, until ctx ends.
func (s BlockServer) Run(ctx context.Context) error {
	return pause.Every(ctx, 10*time.Second, func() error {
		s.ReleaseExpired()
		return nil
	})
}

// BlockAndCertificate implements gossip.BlockSource.
func (s BlockServer) BlockAndCertificate(height uint64) (block, cert []byte, err error) {
	block, err = s.store.Block(height)
	if err == nil {
		cert, err = s.store.Certificate(height)
	}
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil, nil
	}
	return block, cert, err
}

// Base implements gossip.SnapshotSource.
func (s BlockServer) Base() uint64 { return s.store.Base() }

// Header implements gossip.SnapshotSource.
func (s BlockServer) Header(height uint64, known chain.Hash) (*gossip.CertifiedHeader, error) {
	block, cert, err := s.BlockAndCertificate(height)
	if err != nil || block == nil {
		return nil, err
	}
	header, err := chain.CutHeader(block)
	if err != nil {
		return nil, err
	}
	past, err := replica.DrawInputOf(s.store, height)
	if err != nil {
		return nil, err
	}

	out := &gossip.CertifiedHeader{Header: header, Certificate: cert, SetHash: past.Set, Read: len(block) + len(cert)}
	if past.Set != known {
		out.Set, err = past.SetBytes(s.store)
	}
	return out, err
}

// Proof implements gossip.SnapshotSource. If the block is removed it proves the first one, and if that has no proof the last one.
func (s BlockServer) Proof(height uint64) ([]byte, error) {
	v, err := s.store.View()
	if err != nil {
		return nil, err
	}
	defer v.Close()
	tip, err := v.Tip()
	if err != nil || tip.Height < max(height, 1) {
		return nil, err
	}
	history, err := replica.ProofHistory(v, s.recoveries())
	if err != nil {
		return nil, err
	}

	ctx := context.Background() // the search reads few blocks
	path, err := notary.ProveBlock(ctx, s.genesis, history, max(height, history.First))
	if errors.Is(err, notary.ErrGap) {
		path, err = notary.ProveBlock(ctx, s.genesis, history, tip.Height)
	}
	if errors.Is(err, notary.ErrGap) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	encoded := path.Encode()
	if len(encoded) > notary.MaxPathBytes { // the peer would ban this node for it
		return nil, nil
	}
	return encoded, nil
}
