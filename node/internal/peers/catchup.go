package peers

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/internal/catchup"
	"github.com/posnet/posnet/node/replica"
)

// CatchupConfig is what [NewCatchup] needs.
type CatchupConfig struct {
	Network *gossip.Network
	View    func() *replica.View                         // the state that the event loop published last
	Target  func() (height uint64, behind bool)          // for the log
	Apply   func(context.Context, []catchup.Block) error // verifies, executes and commits fetched blocks
	Log     *slog.Logger
}

// NewCatchup returns a catch-up that fetches blocks over a network, and reports the peers that send invalid ones.
func NewCatchup(cfg CatchupConfig) (*catchup.Catchup, error) {
	net := cfg.Network
	return catchup.New(catchup.Config{
		Height: func() uint64 { return cfg.View().Height },
		Target: cfg.Target,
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

// QuorumHeight returns the lowest height that present validators with more than two thirds of the stake do not exceed,
// by their claims. known is false without such validators. self is the node key of this node, which counts too.
func QuorumHeight(peers []gossip.Peer, v *replica.View, self chain.PublicKey) (height uint64, known bool) {
	claims := append(slices.Clone(peers), gossip.Peer{Key: self, Height: v.Height})
	slices.SortFunc(claims, func(a, b gossip.Peer) int { return cmp.Compare(a.Height, b.Height) })

	var claimed uint64
	for _, p := range claims {
		hasClaimed := p.Height > 0 || v.Height == 0 // a new connection begins with 0
		i, isValidator := v.Set.ByPeer(p.Key)
		if !hasClaimed || !isValidator || !v.IsPresent(v.Set.At(i).Address) {
			continue
		}
		claimed += v.Set.At(i).Stake
		if v.Set.Quorum(claimed) {
			return p.Height, true
		}
	}
	return 0, false
}
