package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/node/archive/wire"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/node/stake"
)

// doneNote is the content of the object that follows a manifest.
const doneNote = "The manifest of this snapshot was stored.\n"

// manifestObject is the content of the object that completes a snapshot.
type manifestObject struct {
	_      struct{} `cbor:",toarray"`
	Format uint64
	State  wire.State
}

// State describes a snapshot whose block its own validators have made final. Only importing the chunks shows that they
// are the state of that block.
type State struct {
	Snapshot
	Genesis  *chain.Genesis
	Block    *Block
	Set      *stake.Set
	Manifest *snapshot.Manifest
	// Proof has shown that those validators are the chain's. Nil: the reader must trust the block's hash.
	Proof []notary.Block

	described *wire.State
}

// CheckState verifies what a node or a manifest says about a state. The result is not a base.
func (a *Archive) CheckState(g *chain.Genesis, described *wire.State) (*State, error) {
	blocks, err := a.DecodeBlocks([][]byte{described.Block}, described.Certificate)
	if err != nil {
		return nil, err
	}
	s := &State{Genesis: g, Block: &blocks[0], described: described}
	height := s.Block.Header.Height
	s.Snapshot = Snapshot{Branch: a.branchAt(height).id, Height: height, Hash: s.Block.Hash, Time: s.Block.Time()}

	s.Set, err = stake.DecodeSet(described.Set)
	if err != nil {
		return nil, err
	}
	if err := a.CheckFinal(s.Block, s.Set); err != nil {
		return nil, err
	}

	s.Manifest, err = snapshot.DecodeManifest(described.Manifest)
	if err != nil {
		return nil, err
	}
	if described.Height != height || s.Manifest.Block != s.Hash {
		return nil, fmt.Errorf("the manifest is not that of block %d", height)
	}

	s.Proof, err = a.checkProof(s)
	return s, err
}

func (a *Archive) checkProof(s *State) ([]notary.Block, error) {
	if len(s.described.Proof) == 0 {
		return nil, nil
	}

	path := notary.Path{Recovery: s.described.Recovery}
	for _, step := range s.described.Proof {
		path.Blocks = append(path.Blocks, notary.Block{Header: step.Header, Certificate: step.Certificate, Validators: step.Set})
	}
	proven, err := path.Check(s.Genesis, a.cfg.Recoveries)
	if err != nil {
		return nil, fmt.Errorf("the proof of block %d: %w", s.Height, err)
	}
	if proven != s.Hash {
		return nil, fmt.Errorf("the proof is not that of block %d", s.Height)
	}
	return path.Blocks, nil
}

// CheckChunk compares a chunk with the manifest.
func (s *State) CheckChunk(index int, chunk []byte) error {
	if chain.Sum(chunk) != s.Manifest.Sum(index) {
		return errors.New("it is not the chunk that the manifest lists")
	}
	return nil
}

// WriteChunk stores a chunk of a snapshot.
func (a *Archive) WriteChunk(ctx context.Context, s *State, index int, chunk []byte) error {
	return a.put(ctx, s.Name()+chunkName(index), chunk)
}

// ReadChunk returns a chunk that the manifest lists.
func (a *Archive) ReadChunk(ctx context.Context, s *State, index int) ([]byte, error) {
	name := s.Name() + chunkName(index)
	o, err := a.get(ctx, name)
	if err != nil {
		return nil, err
	}
	if err := s.CheckChunk(index, o.content); err != nil {
		return nil, a.Blame(name, err)
	}
	return o.content, nil
}

// CompleteSnapshot stores the manifest of a snapshot whose chunks are stored. It adds a copy of the genesis, because
// the recipients may have changed since the archive began. A crash leaves the snapshot unfinished, or complete without
// the object that says so.
func (a *Archive) CompleteSnapshot(ctx context.Context, s *State) error {
	if err := a.writeGenesis(ctx, s.Name()+genesisName, s.Genesis); err != nil {
		return err
	}
	if err := (marks{archive: a, branch: s.Branch}).store(ctx, s.Snapshot); err != nil {
		return err
	}
	if err := a.put(ctx, s.ManifestName(), chain.Encode(&manifestObject{Format: format, State: *s.described})); err != nil {
		return err
	}
	return a.put(ctx, s.Name()+a.cfg.Keys.doneName(), []byte(doneNote))
}

// CheckDone reads the object that follows the manifest. Its absence is only a warning, because it has no data.
func (a *Archive) CheckDone(ctx context.Context, s Snapshot) error {
	names, err := a.partsOf(ctx, s, anyChunks)
	if err != nil {
		return err
	}
	name := doneName
	if i := slices.IndexFunc(names, isDoneName); i >= 0 {
		name = names[i]
	}

	err = a.checkNote(ctx, s.Name()+name, doneNote)
	if errors.Is(err, bucket.ErrNotFound) {
		a.Warn("%v; the snapshot is complete without it", err)
		return nil
	}
	return err
}

// ReadState reads and verifies everything of a snapshot except its chunks.
func (a *Archive) ReadState(ctx context.Context, named Snapshot) (*State, error) {
	o, err := a.get(ctx, named.ManifestName())
	if err != nil {
		return nil, err
	}
	g, err := a.readGenesis(ctx, named.Name()+genesisName)
	if err != nil {
		return nil, err
	}

	s, err := a.decodeState(g, named, o.content)
	if err != nil {
		return nil, a.Blame(named.ManifestName(), err)
	}
	_, err = a.partsOf(ctx, named, s.Manifest.Chunks()) // only to notice what is foreign
	return s, err
}

func (a *Archive) decodeState(g *chain.Genesis, named Snapshot, content []byte) (*State, error) {
	var decoded manifestObject
	if err := decode(content, &decoded); err != nil {
		return nil, err
	}
	s, err := a.CheckState(g, &decoded.State)
	if err != nil {
		return nil, err
	}

	s.Base, s.Periodic = named.Base, named.Periodic
	if s.Name() != named.Name() {
		return nil, fmt.Errorf("it describes block %d, %s, which is not what its name says", s.Height, s.Hash)
	}
	return s, nil
}
