package node

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/posnet/posnet/node/catchup"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/telemetry"
)

// catchupConfig connects the catch-up with the peers and the replica.
func (c *chainNode) catchupConfig() catchup.Config {
	return catchup.Config{
		Height: func() uint64 { return c.reader.View().Height },
		Target: c.targetHeight,
		Peers: func() (out []catchup.Peer) {
			for _, p := range c.net.Peers() {
				out = append(out, catchup.Peer{ID: string(p.ID), Height: p.Height, Base: p.Base})
			}
			return out
		},
		Fetch: func(ctx context.Context, peer string, from uint64, count int) ([]catchup.Block, error) {
			fetched, err := c.net.FetchBlocks(ctx, gossip.PeerID(peer), from, count)
			out := make([]catchup.Block, len(fetched))
			for i, f := range fetched {
				out[i] = catchup.Block(f)
			}
			return out, err
		},
		Apply:   c.apply,
		Hostile: func(err error) bool { return errors.Is(err, replica.ErrHostile) },
		Blame: func(peer string, err error) {
			c.log.Warn("invalid block received", "peer", gossip.PeerID(peer).String(), "error", err)
			c.net.Misbehaved(gossip.PeerID(peer), gossip.OffenceInvalid)
		},
		Log: c.log,
	}
}

// targetHeight is the greatest height that validators with more than a third of the stake claim to have decided: at least one of them is
// honest.
func (c *chainNode) targetHeight() uint64 {
	peers, set := c.net.Peers(), c.reader.View().Set
	slices.SortFunc(peers, func(a, b gossip.Peer) int { return cmp.Compare(b.Height, a.Height) })
	sum := uint64(0)
	for _, p := range peers {
		if i, ok := set.ByPeer(p.Key); ok {
			if sum += set.At(i).Stake; set.BlockingMinority(sum) {
				return p.Height
			}
		}
	}
	return 0
}

// apply has the replica execute and commit a fetched block, on the loop. When the block needs a newer release it does not return before ctx ends.
func (c *chainNode) apply(ctx context.Context, b catchup.Block) error {
	err := c.checkTrustedBlock(b.Block, b.Certificate)
	if err != nil {
		return err
	}
	callErr := c.loop.call(ctx, func() {
		err = c.loop.replica.ApplyCertified(b.Block, b.Certificate)
		c.publish() // before returning: catch-up reads the height next
	})
	switch {
	case callErr != nil:
		return callErr
	case errors.Is(err, store.ErrNoSpace):
		return errors.Join(catchup.ErrLater, err) // not the fault of the peer, and temporary
	case errors.Is(err, replica.ErrUpgradeNeeded):
		return c.waitForUpgrade(ctx, err)
	case err == nil:
		c.metrics.Catchup.Blocks.Inc()
	}
	return err
}

// waitForUpgrade ends catch-up until the process is replaced by a newer release: it blocks until ctx ends, while the API continues to serve
// what the node has.
func (c *chainNode) waitForUpgrade(ctx context.Context, err error) error {
	c.log.Error("upgrade needed: the node cannot follow the chain", "error", err)
	c.halted.Store(&telemetry.Reason{Code: reasonUpgradeNeeded, Message: err.Error()})
	c.metrics.Validator.Stopped(reasonUpgradeNeeded)
	<-ctx.Done()
	return ctx.Err()
}

// reasonUpgradeNeeded is the reason of a node whose release is too old for the chain.
const reasonUpgradeNeeded = "UpgradeNeeded"
