package join

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/pkg/pause"
)

const (
	// headerPause is the pause before each request for a header. Peers ban a node that sends over 20 requests a second, and
	// catching up needs most of them.
	headerPause = 200 * time.Millisecond
	// peerPatience is how long one peer may take to bring a proof.
	peerPatience = 5 * time.Minute
)

// ProofPeers are the peers that are asked for a proof. [gossip.Network] implements it.
type ProofPeers interface {
	Peers() []gossip.Peer
	FetchPart(ctx context.Context, id gossip.PeerID, part gossip.Part, height, index uint64, limit int) ([]byte, error)
	FetchHeaders(ctx context.Context, id gossip.PeerID, from uint64, count int, known chain.Hash) ([]gossip.CertifiedHeader, error)
}

// proofSearch looks for a path from the genesis to the blocks of a node that lacks the earlier ones.
type proofSearch struct {
	genesis *chain.Genesis
	own     *notary.History
	net     ProofPeers
	pace    time.Duration // see headerPause
	log     *slog.Logger
}

// proofSource returns the unverified path that a peer has, or nil.
type proofSource func(context.Context, gossip.Peer) (*notary.Path, error)

// ask returns a verified path that lets the node prove more than it can, or nil if none of these peers has one.
func (s *proofSearch) ask(ctx context.Context, peers []gossip.Peer) *notary.Path {
	for _, source := range []proofSource{s.fetchProof, s.searchHeaders} {
		for _, peer := range peers {
			path, err := s.try(ctx, source, peer)
			if path != nil || ctx.Err() != nil {
				return path
			}
			if err != nil {
				s.log.Debug("no proof of the validators from a peer", "peer", peer.ID.String(), "error", err)
			}
		}
	}
	return nil
}

func (s *proofSearch) try(ctx context.Context, source proofSource, peer gossip.Peer) (*notary.Path, error) {
	ctx, cancel := context.WithTimeout(ctx, peerPatience)
	defer cancel()

	offered, err := source(ctx, peer)
	if err != nil || offered == nil {
		return nil, err
	}
	path, height, err := s.own.Inherit(ctx, s.genesis, offered)
	if err != nil {
		return nil, err
	}

	// A path to a block that has a proof already must not replace the path to an earlier one.
	if _, err := notary.ProveBlock(ctx, s.genesis, s.own, height); !errors.Is(err, notary.ErrGap) {
		return nil, err
	}
	s.log.Info("proof of the validators received", "peer", peer.ID.String(), "height", height, "blocks", len(path.Blocks))
	return path, nil
}

// fetchProof is a [proofSource].
func (s *proofSearch) fetchProof(ctx context.Context, peer gossip.Peer) (*notary.Path, error) {
	raw, err := s.net.FetchPart(ctx, peer.ID, gossip.PartProof, s.own.First, 0, notary.MaxPathBytes)
	if err != nil || raw == nil {
		return nil, err
	}
	return notary.DecodePath(raw)
}

// searchHeaders is a [proofSource] that makes the path from the peer's older blocks and the node's own records before them.
// It finds a path that neither of them has alone.
func (s *proofSearch) searchHeaders(ctx context.Context, peer gossip.Peer) (*notary.Path, error) {
	joint := *s.own
	joint.First = max(peer.Base, 1)
	if joint.First >= s.own.First {
		return nil, nil
	}
	below, _ := slices.BinarySearch(s.own.Kept, joint.First)
	joint.Kept = s.own.Kept[:below]

	received := 0 // bytes
	joint.Read = func(height uint64) (*notary.Block, error) {
		if height < joint.First || height == s.own.First {
			return s.own.Read(height)
		}
		b, err := s.fetchHeader(ctx, peer, height)
		if err != nil {
			return nil, err
		}
		received += len(b.Header) + len(b.Certificate) + len(b.Validators)
		if received > notary.MaxPathBytes {
			return nil, errors.New("its headers are too large for a proof")
		}
		return b, nil
	}
	return notary.ProveBlock(ctx, s.genesis, &joint, s.own.First)
}

func (s *proofSearch) fetchHeader(ctx context.Context, peer gossip.Peer, height uint64) (*notary.Block, error) {
	if !pause.For(ctx, s.pace) {
		return nil, ctx.Err()
	}
	headers, err := s.net.FetchHeaders(ctx, peer.ID, height, 1, chain.Hash{})
	if err != nil {
		return nil, err
	}
	if len(headers) == 0 {
		return nil, fmt.Errorf("it does not have block %d", height)
	}
	h := headers[0]
	return &notary.Block{Header: h.Header, Certificate: h.Certificate, Validators: h.Set}, nil
}
