package query

import (
	"context"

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
	history, err := replica.ProofHistory(v, c.View().Recoveries)
	if err != nil {
		return nil, err
	}
	return notary.Prove(ctx, c.from.Genesis, history, tx.Height, block.Txs, tx.Index)
}
