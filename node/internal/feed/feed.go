// Package feed answers GET /raw/blocks and GET /raw/state: blocks and states in the encodings of the chain, with what a
// reader needs to verify them. The writer of an archive reads these.
package feed

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/archive/wire"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/node/store"
)

// Feed implements [httpapi.Feed]. Set all fields before its first use.
type Feed struct {
	Genesis     *chain.Genesis
	GenesisHash chain.Hash
	Private     bool
	Store       *store.Store
	States      *snapshot.Source
	Synced      func() bool
	SyncTarget  func() (height uint64, behind bool)
	Recoveries  func() *recovery.List
}

// Blocks implements [httpapi.Feed].
func (f *Feed) Blocks(from uint64) ([]byte, error) {
	synced := f.Synced() // first, so that the tip is at least as recent
	target, _ := f.SyncTarget()
	v, err := f.Store.View()
	if err != nil {
		return nil, err
	}
	defer v.Close()

	tip, err := v.Tip()
	if err != nil {
		return nil, err
	}
	first, err := v.Base()
	if err != nil {
		return nil, err
	}

	// A writer concludes that its archive is complete, so even a node that keeps pace admits the blocks that it lacks.
	lacksBlocks := target > tip.Height
	answer := wire.Blocks{
		Genesis: f.GenesisHash, Private: f.Private, Synced: synced && !lacksBlocks, CatchingUp: lacksBlocks, First: first, Tip: tip.Height,
	}
	if first <= from && from <= tip.Height {
		if err := addBlocks(&answer, v, from); err != nil {
			return nil, fmt.Errorf("read the blocks from %d on: %w", from, err)
		}
	}
	return chain.Encode(&answer), nil
}

// addBlocks adds at least one block.
func addBlocks(answer *wire.Blocks, v *store.View, from uint64) error {
	sent := map[chain.Hash]bool{}
	size, height := 0, from
	for ; height <= answer.Tip && size < wire.BlocksBytes; height++ {
		raw, err := v.Block(height)
		if err != nil {
			return err
		}
		answer.Blocks = append(answer.Blocks, raw)
		size += len(raw)

		hash, err := setHashOf(raw)
		if err != nil {
			return err
		}
		if sent[hash] {
			continue
		}
		set, err := replica.PastSet(v, hash)
		if err != nil {
			return err
		}
		sent[hash] = true
		answer.Sets = append(answer.Sets, set)
		size += len(set)
	}

	var err error
	answer.Certificate, err = v.Certificate(height - 1)
	return err
}

func setHashOf(block []byte) (chain.Hash, error) {
	encoded, err := chain.CutHeader(block)
	if err != nil {
		return chain.Hash{}, err
	}
	var header chain.Header
	err = chain.Decode(encoded, &header, snapshot.MaxHeaderBytes)
	return header.Set, err
}

// State implements [httpapi.Feed].
func (f *Feed) State(ctx context.Context, height uint64) ([]byte, error) {
	if height == 0 {
		var err error
		height, err = f.States.Pin()
		if err != nil || height == 0 {
			return chain.Encode(&wire.State{}), err
		}
	}
	manifest, offered := f.States.EncodedManifest(height)
	if !offered {
		return nil, httpapi.ErrNotFound
	}

	answer := wire.State{Height: height, Manifest: manifest}
	if err := f.addProvenBlock(ctx, &answer); err != nil {
		return nil, err
	}
	return chain.Encode(&answer), nil
}

// addProvenBlock adds the block of the answer's height, and its proof if the node has the blocks for one.
func (f *Feed) addProvenBlock(ctx context.Context, answer *wire.State) error {
	v, err := f.Store.View()
	if err != nil {
		return err
	}
	defer v.Close()

	answer.Block, err = v.Block(answer.Height)
	if errors.Is(err, store.ErrNotFound) { // it was removed while the state was being pinned
		return httpapi.ErrNotFound
	}
	if err != nil {
		return err
	}
	_, answer.Certificate, answer.Set, err = replica.Certified(v, answer.Height)
	if err != nil {
		return err
	}

	history, err := replica.ProofHistory(v, f.Recoveries())
	if err != nil {
		return err
	}
	path, err := notary.ProveBlock(ctx, f.Genesis, history, answer.Height)
	if errors.Is(err, notary.ErrGap) {
		return nil
	}
	if err != nil {
		return err
	}
	addProof(answer, path)
	return nil
}

// addProof adds nothing if the proof is too large.
func addProof(answer *wire.State, path *notary.Path) {
	var steps []wire.Step
	size := 0
	for _, b := range path.Blocks {
		steps = append(steps, wire.Step{Header: b.Header, Certificate: b.Certificate, Set: b.Validators})
		size += len(b.Header) + len(b.Certificate) + len(b.Validators)
	}
	if size <= wire.MaxProofBytes {
		answer.Proof, answer.Recovery = steps, path.Recovery
	}
}

// Chunk implements [httpapi.Feed].
func (f *Feed) Chunk(height, index uint64) ([]byte, error) {
	chunk, err := f.States.Chunk(height, index)
	if err == nil && chunk == nil {
		return nil, httpapi.ErrNotFound
	}
	return chunk, err
}
