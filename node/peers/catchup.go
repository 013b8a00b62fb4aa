package peers

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"

	"github.com/posnet/posnet/node/catchup"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

// CatchupConfig is what [NewCatchup] needs.
type CatchupConfig struct {
	Network *gossip.Network
	View    func() *replica.View                         // the state that the event loop published last
	Apply   func(context.Context, []catchup.Block) error // verifies, executes and commits fetched blocks
	Log     *slog.Logger
}

// NewCatchup returns a catch-up that fetches blocks over a network, and reports the peers that send invalid ones.
func NewCatchup(cfg CatchupConfig) (*catchup.Catchup, error) {
	net := cfg.Network
	return catchup.New(catchup.Config{
		Height: func() uint64 { return cfg.View().Height },
		Target: func() uint64 { return targetHeight(net.PeerHeights(), cfg.View().Set) },
		Peers: func() (out []catchup.Peer) {
			for _, p := range net.PeerHeights() {
				out = append(out, catchup.Peer{ID: string(p.ID), Height: p.Height, Base: p.Base})
			}
			return out
		},
		Fetch: func(ctx context.Context, peer string, from uint64, count int) ([]catchup.Block, error) {
			fetched, err := net.FetchBlocks(ctx, gossip.PeerID(peer), from, count)
			out := make([]catchup.Block, len(fetched))
			for i, f := range fetched {
				out[i] = catchup.Block(f)
			}
			return out, err
		},
		Apply:   cfg.Apply,
		Hostile: func(err error) bool { return errors.Is(err, replica.ErrHostile) },
		Blame: func(peer string, err error) {
			id := gossip.PeerID(peer)
			cfg.Log.Warn("invalid block received", "peer", id.String(), "error", err)
			net.Misbehaved(id, gossip.OffenceInvalid)
		},
		Log: cfg.Log,
	})
}

// targetHeight is the greatest height that validators with more than a third of the stake claim to have decided: at
// least one of them is honest. It sorts peers in place.
func targetHeight(peers []gossip.Peer, set *stake.Set) uint64 {
	slices.SortFunc(peers, func(a, b gossip.Peer) int { return cmp.Compare(b.Height, a.Height) })

	var claimed uint64
	for _, p := range peers {
		i, isValidator := set.ByPeer(p.Key)
		if !isValidator {
			continue
		}
		claimed += set.At(i).Stake
		if set.BlockingMinority(claimed) {
			return p.Height
		}
	}
	return 0
}

// ConfirmHeight reports whether validators with more than two thirds of the stake are online, and claim to be at most
// one block ahead of a view. self is the node key of this node, which counts too.
func ConfirmHeight(peers []gossip.Peer, v *replica.View, self chain.PublicKey) bool {
	heights := map[chain.PublicKey]uint64{self: v.Height}
	for _, p := range peers {
		hasClaimed := p.Height > 0 || v.Height == 0 // a new connection begins with 0
		if hasClaimed {
			heights[p.Key] = p.Height
		}
	}

	var confirming uint64
	for i := range v.Set.Len() {
		validator := v.Set.At(i)
		height, known := heights[validator.Keys.Peer]
		if known && height <= v.Height+1 && v.OnlineBy[validator.Address] {
			confirming += validator.Stake
		}
	}
	return v.Set.Quorum(confirming)
}
