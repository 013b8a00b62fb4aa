package query

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/replica"
)

// Proof implements httpapi.Chain.
func (c *Chain) Proof(ctx context.Context, tx *httpapi.Tx) (*notary.Proof, error) {
	v, err := c.from.Store.View()
	if err != nil {
		return nil, err
	}
	defer v.Close()
	block, err := readBlock(v, tx.Height)
	if err != nil {
		return nil, c.absent(tx.Height, err)
	}
	history := &notary.History{Read: func(height uint64) (*notary.Block, error) {
		header, certificate, set, err := replica.Certified(v, height)
		return &notary.Block{Header: header, Certificate: certificate, Validators: set}, err
	}}
	history.Recoveries = c.View().Recoveries
	history.Kept, err = replica.KeptBlocks(v)
	if err == nil {
		history.First, err = v.Base()
	}
	if err != nil {
		return nil, fmt.Errorf("read what proofs need: %w", err)
	}
	return notary.Prove(ctx, c.from.Genesis, history, tx.Height, block.Txs, tx.Index)
}
