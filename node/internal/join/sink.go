package join

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/node/store"
)

// errImportedKey refuses a snapshot for a validator that could sign twice. An imported key may sign only if its
// sign-state was imported, too, or if no block has a vote by it, which takes the blocks below the snapshot to check.
var errImportedKey = errors.New("this node's validator keys are registered on the chain and its sign-state is empty: " +
	"the blocks below the snapshot, which this node would not have, may contain its votes, " +
	"and new votes could conflict with them; copy the sign-state with the keys, " +
	"or start with an empty data directory and without --trust-height (0 overrides an invitation), " +
	"so that the node checks the whole chain")

// proofRecordsFor returns the records for proofs with which the database of a snapshot begins.
type proofRecordsFor func(snapshot.Result) []store.KV

// sink imports a state into a new database, which replaces the node's own at Commit.
type sink struct {
	*store.Import
	genesis          *chain.Genesis
	proofRecords     proofRecordsFor
	cancelled        func() error              // returns an error once the import must stop
	signStateMissing func() bool               // see [Config.SignStateMissing]
	stopSigning      func(height uint64) error // see [Config.StopSigning]

	ownKeys    [][]byte // the keys that the state has if this node's validator is registered
	registered bool     // the state has one of ownKeys
}

// newSink begins an import.
func newSink(ctx context.Context, cfg *Config, proofRecords proofRecordsFor) (snapshot.Sink, error) {
	options := store.Options{Genesis: cfg.Genesis.Hash(), Logger: cfg.Log}
	imported, err := store.NewImport(vfs.Default, cfg.DatabaseDir, options)
	if err != nil {
		return nil, err
	}
	return &sink{
		Import:           imported,
		genesis:          cfg.Genesis,
		proofRecords:     proofRecords,
		cancelled:        ctx.Err,
		signStateMissing: cfg.SignStateMissing,
		stopSigning:      cfg.StopSigning,
		ownKeys: [][]byte{
			ledger.OwnerKey(cfg.Self.Keys.Consensus),
			ledger.OwnerKey(cfg.Self.Keys.VRF),
			ledger.ValidatorKey(cfg.Self.Address),
		},
	}, nil
}

// Add implements snapshot.Sink.
func (s *sink) Add(key, value []byte) error {
	if slices.ContainsFunc(s.ownKeys, func(own []byte) bool { return bytes.Equal(key, own) }) {
		s.registered = true
	}
	return s.Import.Add(key, value)
}

// Build implements snapshot.Sink.
func (s *sink) Build(height uint64) (chain.Hash, error) {
	return s.Import.Build(height, s.cancelled)
}

// Commit implements snapshot.Sink.
func (s *sink) Commit(r snapshot.Result) error {
	if s.registered && s.signStateMissing() {
		if s.stopSigning == nil {
			return errImportedKey
		}
		if err := s.stopSigning(r.Height); err != nil { // a crash after it leaves a stopped validator without a state
			return err
		}
	}

	file, err := s.genesis.MarshalFile()
	if err != nil {
		return err
	}
	return s.Import.Commit(store.Base{
		Genesis:     s.genesis.Hash(),
		GenesisFile: file,
		Height:      r.Height,
		BlockHash:   r.Hash,
		Block:       r.Block,
		Certificate: r.Certificate,
		TxIDs:       r.TxIDs,
		Local:       append(replica.DrawRecords(r.Height, r.Seed, r.Set), s.proofRecords(r)...),
	})
}
