package doctor

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

// checkBlocks looks for a second chain with the same genesis. It compares the newest block that the node shares with each
// seed, unless one of the two requires a token or has pruned that block. It also reports an unfinished restore.
func checkBlocks(s *subject) Finding {
	if err := s.cfg.CheckRestored(); err != nil {
		return fault("let the restore finish or repeat it, or use a new data directory", "%v", err)
	}
	me, others := s.self(), s.others()
	if me.node == nil {
		return ok("not compared: the node does not run")
	}
	ctx, cancel := context.WithTimeout(s.ctx, patience)
	defer cancel()

	compared := 0
	for _, id := range slices.Sorted(maps.Keys(others)) {
		other := others[id]
		height := min(me.node.Height, other.Height)
		if height == 0 || other.GenesisHash != me.node.GenesisHash {
			continue
		}

		here, there := blockHash(ctx, me.client, height), blockHash(ctx, other.client, height)
		if here.IsZero() || there.IsZero() {
			continue
		}
		if here != there {
			return fault("stop all payments, and delete no data: see docs/troubleshooting.md#nodesdisagree",
				"there are two chains: block %d is %s here, and %s at %s", height, here.Short(), there.Short(), other.client.Address())
		}
		compared++
	}

	if compared == 0 {
		return ok("not compared: no seed has a common block that can be read without a token")
	}
	return ok("the same as at %s", cli.Plural(compared, "other node"))
}

// blockHash is zero if the node does not serve that block.
func blockHash(ctx context.Context, node *client.Client, height uint64) chain.Hash {
	page, err := node.Blocks(ctx, strconv.FormatUint(height, 10), 1)
	if err != nil || len(page.Blocks) == 0 || page.Blocks[0].Height != height {
		return chain.Hash{}
	}
	return page.Blocks[0].Hash
}
