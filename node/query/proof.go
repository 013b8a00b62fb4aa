package query

import (
	"context"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/store"
)

// Proof implements httpapi.Chain.
func (c *Chain) Proof(ctx context.Context, tx *httpapi.Tx) (*notary.Proof, error) {
	v, err := c.from.Store.View() // first: if the block is still there afterwards, the view has it
	if err != nil {
		return nil, err
	}
	defer v.Close()
	_, included, err := c.Inclusion(ctx, tx)
	if err != nil {
		return nil, err
	}
	history, err := replica.ProofHistory(v, c.View().Recoveries)
	if err != nil {
		return nil, err
	}
	history.Read = c.withoutBodies(v, history)

	placed := notary.Transaction{Bytes: tx.Raw, Index: included.Index, Count: included.Count, Path: included.Path}
	return notary.Prove(ctx, c.from.Genesis, history, tx.Height, placed)
}

// BlockProof implements httpapi.Chain.
func (c *Chain) BlockProof(ctx context.Context, height uint64) (*notary.Path, error) {
	v, err := c.from.Store.View()
	if err != nil {
		return nil, err
	}
	defer v.Close()
	history, err := replica.ProofHistory(v, c.View().Recoveries)
	if err != nil {
		return nil, err
	}
	if height < history.First {
		return nil, httpapi.BeforeHistory{First: history.First}
	}

	history.Read = c.withoutBodies(v, history)
	return notary.ProveBlock(ctx, c.from.Genesis, history, height)
}

// withoutBodies returns a reader for a history of a view that takes headers from the cache.
func (c *Chain) withoutBodies(v *store.View, history *notary.History) func(height uint64) (*notary.Block, error) {
	readKept := history.Read
	return func(height uint64) (*notary.Block, error) {
		if height < history.First {
			return readKept(height)
		}
		head, err := c.head(v, height)
		if err != nil {
			return nil, err
		}
		certificate, err := v.Certificate(height)
		if err != nil {
			return nil, err
		}
		set, err := replica.PastSet(v, head.Header.Set)
		return &notary.Block{Header: chain.Encode(&head.Header), Certificate: certificate, Validators: set}, err
	}
}
