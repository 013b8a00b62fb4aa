package amounts

import (
	"context"

	"github.com/posnet/posnet/node/chain"
)

// WrittenPart is a part of a deal as people write it. Its amount can be read only when the asset's decimals are known.
type WrittenPart struct {
	From, To      chain.Address
	Amount, Asset string
	Memo          []byte
}

// Part resolves and checks a written part.
func (c *Catalog) Part(ctx context.Context, w WrittenPart) (chain.Part, error) {
	asset, err := c.Named(ctx, w.Asset)
	if err != nil {
		return chain.Part{}, err
	}
	amount, err := asset.Parse(w.Amount)
	if err != nil {
		return chain.Part{}, err
	}

	part := chain.Part{From: w.From, To: w.To, Asset: asset.ID, Amount: amount, Memo: w.Memo}
	return part, part.Check()
}
