package chainclient

import (
	"context"
	"slices"
	"strconv"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// The pages in which [Client.HasTransactions] reads blocks. The first is short, since a busy chain has large blocks.
const (
	firstBlockPage = 4
	blockPage      = 100
	maxBlockPages  = 16
)

// HasTransactions reports whether a block above the height after, and up to tip, has a transaction. It reads about
// 1,500 of the newest blocks at most.
func (c *Client) HasTransactions(ctx context.Context, host, token string, after, tip uint64) (bool, error) {
	size := uint64(firstBlockPage)
	for pages := 0; pages < maxBlockPages && tip > after; pages++ {
		size = min(size, tip-after)
		page, err := ask(c, host, token, maxSmall, func(node *client.Client) (*api.BlockPage, error) {
			return node.Blocks(ctx, strconv.FormatUint(tip, 10), int(size))
		})
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(page.Blocks, func(b api.BlockSummary) bool { return b.TxCount > 0 }) {
			return true, nil
		}
		if page.Next == nil {
			break // older blocks are pruned
		}

		tip -= size
		size = blockPage
	}
	return false, nil
}
