// Package join gives a node the state of a recent height from its peers, so that it need not execute all blocks.
//
// [Run] is a stage of the node's start. It decides whether the node needs a snapshot, and connects package snapshot,
// which downloads and verifies one, to the network and the database. Meanwhile the node serves nothing to its peers,
// accepts no transactions and signs nothing.
//
// A [Watcher] runs beside a node that has its chain. When no peer has the next block any more, it ends the node with
// [ErrReplaceState], and the node starts again with [Config.ReplaceState].
//
// A snapshot does not show how the validators changed before it, which proofs need. [Run] asks the peers for that, and a
// [ProofKeeper] continues to ask beside a node that still lacks it.
package join

import (
	"context"
	"errors"
	"log/slog"
	"os"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/internal/metrics"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/node/store"
)

// ErrReplaceState ends a node that must start again at once, with [Config.ReplaceState].
var ErrReplaceState = errors.New("the node must start again with a snapshot of its peers")

// Config is what [Run] needs.
type Config struct {
	Genesis     *chain.Genesis
	DatabaseDir string // of the node's database, which must not be open
	Memory      uint64 // see [snapshot.Config]

	// OpenDatabase opens that database. It is called before anything else, if the database exists.
	OpenDatabase func() (*store.Store, error)

	// Recoveries are those that the node has adopted, or nil.
	Recoveries *recovery.List
	// Trust is the block from which the snapshot is verified.
	Trust snapshot.Trust
	// CurrentTrust returns the block that the settings name now, or nil. It is polled during the download.
	CurrentTrust func() *snapshot.Trust
	// PreferSnapshot makes a node without blocks download a snapshot, even if its peers have the whole chain.
	PreferSnapshot bool
	// ReplaceState means that the last run ended with [ErrReplaceState]: a state below Trust is replaced.
	ReplaceState bool

	// Self is the public identity of the node.
	Self *chain.Identity
	// SignStateMissing reports whether the validator's keys were imported without their sign-state.
	SignStateMissing func() bool
	// StopSigning durably stops a validator whose sign-state is missing, before it gets the state of a height. If it is
	// nil, such a validator is refused the snapshot.
	StopSigning func(height uint64) error

	// Network returns the key, addresses and seeds for the connections to peers. Run sets the handlers.
	Network func() gossip.Config
	// OnProgress is called whenever the download advances.
	OnProgress func(snapshot.Stats)
	Metrics    metrics.Catchup
	Log        *slog.Logger
}

// Run downloads a snapshot into the database, if the node needs one. It returns the time of the trusted block in
// milliseconds since 1970, or 0 if the node keeps its state. It returns [ErrReplaceState] if the settings name another
// trusted block before the headers are verified.
func Run(ctx context.Context, cfg Config) (trustedTime uint64, err error) {
	needed, proofRecords, err := prepare(ctx, &cfg)
	if err != nil || !needed {
		return 0, err
	}
	d := &download{cfg: &cfg, proofRecords: proofRecords}
	return d.run(ctx)
}

// needsSnapshot reports whether a node whose state has this height downloads another. Height 0 means no blocks.
func (c *Config) needsSnapshot(height uint64) bool {
	if height == 0 {
		return c.ReplaceState || c.PreferSnapshot
	}
	return c.ReplaceState && c.Trust.Height > height
}

// prepare reports whether the node needs a snapshot. If that replaces a state, prepare makes room for it, and returns
// the records for proofs that the new database takes over.
func prepare(ctx context.Context, cfg *Config) (needed bool, proofRecords []store.KV, err error) {
	if _, err := os.Stat(cfg.DatabaseDir); errors.Is(err, os.ErrNotExist) {
		return cfg.needsSnapshot(0), nil, nil
	}

	db, err := cfg.OpenDatabase()
	if err != nil {
		return false, nil, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	tip, err := db.Tip()
	if err != nil && !errors.Is(err, store.ErrNoGenesis) {
		return false, nil, err
	}
	if tip.Height == 0 {
		return cfg.needsSnapshot(0), nil, nil
	}
	if !cfg.needsSnapshot(tip.Height) {
		cfg.Log.Info("not joining by snapshot: the node has a state already", "height", tip.Height)
		return false, nil, nil
	}

	if err := dropBlocks(ctx, db, tip.Height); err != nil {
		return false, nil, err
	}
	proofRecords, lost := replica.ProofRecords(db)
	if lost != nil {
		cfg.Log.Warn("the new state will lack records that proofs from the genesis need", "error", lost)
	}
	return true, proofRecords, nil
}

// dropBlocks removes the blocks below the tip of a database that will be replaced: until then, the new one needs
// room, too. It stops early, without an error, when ctx is cancelled.
func dropBlocks(ctx context.Context, db *store.Store, tip uint64) error {
	for db.Base() < tip && ctx.Err() == nil {
		if _, err := db.DropBlocks(tip, replica.History()); err != nil {
			return err
		}
	}

	err := db.FreeDropped(ctx)
	if errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}
