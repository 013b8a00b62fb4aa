package replay

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/node/store"
)

// importer turns snapshots into databases.
type importer struct {
	archive *archive.Archive
	onChunk func(s *archive.State, done int)
}

// install makes a snapshot the database in dir.
func (im *importer) install(ctx context.Context, s *archive.State, dir string) error {
	return im.load(ctx, s, dir, func(imported *store.Import, block *chain.Block) error {
		base, err := baseOf(s, block)
		if err != nil {
			return err
		}
		return imported.Commit(base)
	})
}

// check does everything that install does, except that it leaves no database.
func (im *importer) check(ctx context.Context, s *archive.State, dir string) error {
	return im.load(ctx, s, dir, func(*store.Import, *chain.Block) error { return nil })
}

// load calls finish once the chunks have proven to be the state of the snapshot's block.
func (im *importer) load(
	ctx context.Context, s *archive.State, dir string, finish func(*store.Import, *chain.Block) error,
) (err error) {
	block, err := chain.DecodeBlock(s.Block.Raw, chain.MaxBlockBytes)
	if err != nil {
		return err
	}
	imported, err := store.NewImport(unsynced, dir, store.Options{Genesis: im.archive.GenesisHash()})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, imported.Abort()) }()

	system, err := im.addChunks(ctx, s, imported)
	if err != nil {
		return err
	}
	root, err := imported.Build(s.Height, ctx.Err)
	if err != nil {
		return err
	}

	if root != block.Header.State {
		return im.archive.Blame(s.ManifestName(), fmt.Errorf("its chunks are not the state after block %d", s.Height))
	}
	rules := consensus.Rules{Genesis: im.archive.GenesisHash(), Height: s.Height, Set: s.Set, Seed: s.Manifest.Seed}
	err = rules.VerifyHeader(block)
	if err == nil {
		err = snapshot.CheckSystem(system, &rules, &block.Header)
	}
	if err != nil {
		return im.archive.Blame(s.ManifestName(), err)
	}
	return finish(imported, block)
}

// addChunks returns the value of [ledger.SystemKey].
func (im *importer) addChunks(ctx context.Context, s *archive.State, imported *store.Import) (system []byte, err error) {
	var lastKey []byte
	var size uint64
	for i := range s.Manifest.Chunks() {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		chunk, err := im.archive.ReadChunk(ctx, s, i)
		if err != nil {
			return nil, err
		}

		var diskErr error
		lastKey, err = snapshot.DecodeChunk(chunk, lastKey, func(key, value []byte) error {
			if bytes.Equal(key, ledger.SystemKey()) {
				system = bytes.Clone(value)
			}
			diskErr = imported.Add(key, value)
			return diskErr
		})
		if diskErr != nil {
			return nil, diskErr
		}
		if err != nil { // the manifest lists this chunk
			return nil, im.archive.Blame(s.ManifestName(), fmt.Errorf("chunk %d: %w", i, err))
		}
		size += uint64(len(chunk))
		im.onChunk(s, i+1)
	}

	if size != s.Manifest.Bytes {
		return nil, im.archive.Blame(s.ManifestName(), fmt.Errorf("it lists %d bytes, and its chunks have %d", s.Manifest.Bytes, size))
	}
	return system, nil
}

// baseOf returns the first block of a database. It keeps the snapshot's proof, so that the node can prove later blocks.
func baseOf(s *archive.State, block *chain.Block) (store.Base, error) {
	file, err := s.Genesis.MarshalFile()
	if err != nil {
		return store.Base{}, err
	}
	base := store.Base{
		Genesis:     s.Genesis.Hash(),
		GenesisFile: file,
		Height:      s.Height,
		BlockHash:   s.Hash,
		Block:       s.Block.Raw,
		Certificate: s.Block.Certificate,
		Local:       replica.DrawRecords(s.Height, s.Manifest.Seed, s.Set),
	}
	for _, tx := range block.Txs {
		base.TxIDs = append(base.TxIDs, chain.Sum(chain.BodyOf(tx)))
	}

	for _, step := range s.Proof {
		records, err := replica.KeptRecords(step.Header, step.Certificate, step.Validators)
		if err != nil {
			return store.Base{}, err
		}
		base.Local = append(base.Local, records...)
	}
	return base, nil
}
