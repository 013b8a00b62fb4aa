package join

import (
	"context"
	"errors"
	"log/slog"
	"slices"

	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/snapshot"
)

// network carries the requests of a download to the peers.
type network struct {
	net *gossip.Network
	log *slog.Logger
}

var errNoState = errors.New("this node has no state yet")

// newNetwork creates a network that ignores consensus frames and refuses transactions. It is not started yet.
func newNetwork(config gossip.Config, log *slog.Logger) (network, error) {
	config.OnFrame = func(gossip.PeerID, gossip.FrameKind, []byte) bool { return true }
	config.OnPeer = func(gossip.PeerID, bool) {}
	config.Admit = func(_ gossip.PeerID, raws [][]byte) []error { return slices.Repeat([]error{errNoState}, len(raws)) }
	config.Pending = func(bool, int) []gossip.Pending { return nil }

	net, err := gossip.New(config)
	return network{net: net, log: log}, err
}

// list returns the connected peers from which the node may take a snapshot.
func (n network) list() (peers []snapshot.Peer) {
	for _, p := range n.net.Peers() {
		if !p.Ignored {
			peers = append(peers, snapshot.Peer{ID: string(p.ID), Key: p.Key})
		}
	}
	return peers
}

// fetch sends a request to its peer, and waits for the answer.
func (n network) fetch(ctx context.Context, r snapshot.Request) (a snapshot.Answer, err error) {
	id := gossip.PeerID(r.Peer)
	switch r.Kind {
	case snapshot.AskOffer:
		a.Part, err = n.net.FetchPart(ctx, id, gossip.PartOffer, 0, 0, snapshot.MaxOfferBytes)
	case snapshot.AskManifest:
		a.Part, err = n.net.FetchPart(ctx, id, gossip.PartManifest, r.Height, 0, r.Limit)
	case snapshot.AskChunk:
		a.Part, err = n.net.FetchPart(ctx, id, gossip.PartChunk, r.Height, r.Index, snapshot.MaxChunkBytes)
	case snapshot.AskHeaders:
		a.Headers, err = n.fetchHeaders(ctx, id, r)
	case snapshot.AskBlock:
		a.Part, err = n.fetchBlock(ctx, id, r.Height)
	}
	return a, err
}

// fetchHeaders fails only if no header arrives: those before an error are useful.
func (n network) fetchHeaders(
	ctx context.Context, id gossip.PeerID, r snapshot.Request,
) ([]snapshot.CertifiedHeader, error) {
	fetched, err := n.net.FetchHeaders(ctx, id, r.Height, r.Count, r.Set)
	if len(fetched) == 0 {
		return nil, err
	}

	headers := make([]snapshot.CertifiedHeader, len(fetched))
	for i, h := range fetched {
		headers[i] = snapshot.CertifiedHeader{Header: h.Header, Certificate: h.Certificate, Set: h.Set}
	}
	return headers, nil
}

func (n network) fetchBlock(ctx context.Context, id gossip.PeerID, height uint64) ([]byte, error) {
	blocks, err := n.net.FetchBlocks(ctx, id, height, 1)
	if len(blocks) == 0 {
		return nil, err
	}
	return blocks[0].Block, nil
}

// blame reports a peer whose answer was invalid.
func (n network) blame(peer string, err error) {
	id := gossip.PeerID(peer)
	n.log.Warn("invalid snapshot chunk received", "peer", id.String(), "error", err)

	offence := gossip.OffenceInvalid
	if errors.Is(err, snapshot.ErrFalse) {
		offence = gossip.OffenceFalseState
	}
	n.net.Misbehaved(id, offence)
}
