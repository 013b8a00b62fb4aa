package gossip

import (
	"context"
	"sync"

	"github.com/libp2p/go-libp2p/core/connmgr"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/transport"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	quic "github.com/libp2p/go-libp2p/p2p/transport/quic"
	"github.com/libp2p/go-libp2p/p2p/transport/quicreuse"
	ma "github.com/multiformats/go-multiaddr"
)

// quicTransport is libp2p's, with a Close that waits for dials. Otherwise a late dial opens a UDP socket that is never closed.
type quicTransport struct {
	transport.Transport
	dials  sync.RWMutex
	closed bool
}

func newQUIC(key crypto.PrivKey, sockets *quicreuse.ConnManager, gate connmgr.ConnectionGater, limits network.ResourceManager) (*quicTransport, error) {
	t, err := quic.NewTransport(key, sockets, nil, gate, limits)
	return &quicTransport{Transport: t}, err
}

func (t *quicTransport) Dial(ctx context.Context, at ma.Multiaddr, id PeerID) (transport.CapableConn, error) {
	t.dials.RLock()
	defer t.dials.RUnlock()
	if t.closed {
		return nil, swarm.ErrSwarmClosed
	}
	return t.Transport.Dial(ctx, at, id)
}

func (t *quicTransport) Close() error {
	t.dials.Lock()
	defer t.dials.Unlock()
	t.closed = true
	return nil
}
