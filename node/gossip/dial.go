package gossip

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/node/gossip/internal/address"
	"github.com/posnet/posnet/node/gossip/internal/admission"
	"github.com/posnet/posnet/node/gossip/internal/relay"
)

// nextDialDelay is the time after which the next way to a peer is tried too.
const nextDialDelay = 500 * time.Millisecond

// dialer connects to the peers that discovery has found, directly or through a relay.
type dialer struct {
	self      PeerID
	peers     *peerTable
	gate      *admission.Gate
	roster    *roster
	seedPeers *seedPeers
	circuits  *relay.Client // nil before Start
	log       *slog.Logger
}

// dial connects to a peer directly, unless it is connected so or is this node.
func (d *dialer) dial(ctx context.Context, info peer.AddrInfo) error {
	if info.ID == d.self || d.peers.isDirect(info.ID) {
		return nil
	}

	var err error
	if d.peers.isConnected(info.ID) {
		err = d.dialRelayed(ctx, info)
	} else {
		err = d.dialUnconnected(ctx, info)
	}
	if err != nil {
		d.log.Debug("dial failed", slog.String("peer", info.ID.String()), slog.Any("error", err))
	}
	return err
}

func (d *dialer) dialUnconnected(ctx context.Context, info peer.AddrInfo) error {
	// Discovery has its own backoff, which is shorter than that of libp2p. network.WithForceDirectDial would skip it too,
	// and dial a relayed peer, but with that libp2p 0.54 dereferences nil when the host is closed just then, and the whole
	// process crashes.
	d.peers.host.Network().(*swarm.Swarm).Backoff().Clear(info.ID)
	return d.peers.host.Connect(ctx, info)
}

// dialRelayed adds a direct connection to a peer that is connected through a relay.
func (d *dialer) dialRelayed(ctx context.Context, info peer.AddrInfo) error {
	addrs := slices.DeleteFunc(slices.Clone(info.Addrs), func(a ma.Multiaddr) bool { return !address.IsTCP(a) })
	return dialAny(ctx, addrs, func(ctx context.Context, at ma.Multiaddr) error {
		return d.circuits.DialDirect(ctx, at, info.ID)
	})
}

// reach connects to a peer directly, or else through a relay. It does not wait for addresses where nothing answers, such
// as the private ones of another cluster.
func (d *dialer) reach(ctx context.Context, info peer.AddrInfo) error {
	var direct *link // the way without a relay
	ways := append([]*link{direct}, d.relaysTo(info.ID)...)
	return dialAny(ctx, ways, func(ctx context.Context, via *link) error {
		switch {
		case via == direct:
			return d.dial(ctx, info)
		case d.peers.isConnected(info.ID):
			return nil
		}
		return d.circuits.DialThrough(ctx, via.id, info.ID)
	})
}

// dialAny tries ways in order until one works. The next begins when one has failed, or after nextDialDelay.
func dialAny[T any](ctx context.Context, ways []T, dial func(context.Context, T) error) error {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	results := make(chan error, len(ways))
	failures := []error{errors.New("no way leads to the peer")}
	for begun, ended := 0, 0; ended < len(ways); {
		if begun < len(ways) {
			way := ways[begun]
			running.Go(func() { results <- dial(ctx, way) })
			begun++
		}
		select {
		case err := <-results:
			if err == nil {
				return nil
			}
			ended++
			failures = append(failures, err)
		case <-time.After(nextDialDelay):
		}
	}
	return errors.Join(failures...)
}
